package workers

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/shell"
	"eddy/internal/nodekit/disk"
)

// This file keeps a node from starting next to data that its strategy would ignore. A journal rejects the other
// strategies that have one, but neither a journal nor a store can notice that it is not opened at all.

// A place is where a strategy keeps data. Its value is the end of the name of the file that records it.
type place string

const (
	inJournal place = "in-journal"
	inStores  place = "in-stores" // lin-kv, seq-kv and lww-kv
)

func describePlaces(places []place) string {
	names := map[place]string{inJournal: "the node's journal", inStores: "the key-value services"}
	var words []string
	for _, p := range places {
		words = append(words, names[p])
	}
	return strings.Join(words, " and ")
}

// storeStrategies lists the services whose clients read what they have written, each with its strategies that keep data
// in the stores. Whether a strategy has a journal follows from its flag --data. A test in package clusters compares
// this table with what every strategy of every service does.
var storeStrategies = map[string][]string{
	"broadcast":       nil,
	"g-set":           nil,
	"g-counter":       {"seq-kv"},
	"pn-counter":      {"seq-kv"},
	"kafka":           {"cas", "fallback"},
	"lin-kv":          nil,
	"lock":            nil,
	"txn-list-append": {"chunks"},
	"txn-rw-register": nil,
}

// placesOf returns the places of the strategy that Eddy's own flags select. isKnown is false for a service that has no
// data, and for a user's service, which may read any place, even if it has the name of one of Eddy's.
func placesOf(service string, own *pflag.FlagSet, hasJournal bool) (places []place, isKnown bool) {
	strategies, isListed := storeStrategies[service]
	if !isListed || own.Lookup("data") == nil {
		return nil, false
	}

	if hasJournal {
		places = append(places, inJournal)
	}
	if f := own.Lookup("strategy"); f != nil && slices.Contains(strategies, cmp.Or(f.Value.String(), f.DefValue)) {
		places = append(places, inStores)
	}
	return places, true
}

// placeRecord is the record of the places in which a node has data. It consists of an empty file for each place, so a
// crash cannot tear it, and earlier releases ignore it. The names include the service, because services may share the
// directory of --data.
type placeRecord struct {
	node, service string
	dir           string // the node's directory
	server        string // the directory in which the cluster's embedded server has its data by default
}

func (r placeRecord) file(p place) string {
	return filepath.Join(r.dir, r.node+"."+r.service+"."+string(p))
}

// marker returns the file that distinguishes a record that the user has removed from a directory of an earlier release,
// which never had one. It is next to the server's data, so that it outlasts the replacement of a default directory.
func (r placeRecord) marker() string {
	return filepath.Join(filepath.Dir(r.server), r.node+"."+r.service+".recorded")
}

// read returns the places in which the node has data. If there has never been a record, it infers them from the files.
func (r placeRecord) read() (places []place, isInferred bool) {
	for _, p := range []place{inJournal, inStores} {
		if exists(r.file(p)) {
			places = append(places, p)
		}
	}
	if places != nil || exists(r.marker()) {
		return places, false
	}

	if r.hasJournal() {
		places = append(places, inJournal)
	}
	// Other clusters may use the server too, so its data is no evidence for a service that never uses the stores.
	if storeStrategies[r.service] != nil && holdsData(r.server) {
		places = append(places, inStores)
	}
	return places, true
}

// hasJournal reports whether the directory has a journal whose header names the service.
func (r placeRecord) hasJournal() bool {
	f, err := os.Open(filepath.Join(r.dir, r.node+disk.Suffix))
	if err != nil {
		return false
	}
	defer f.Close()

	header, _ := io.ReadAll(io.LimitReader(f, 1<<10))
	return strings.Contains(string(header), `"holds":"`+r.service)
}

// write durably adds places to the record. The marker comes last, because it ends the inference from the files.
func (r placeRecord) write(places []place) error {
	for _, p := range places {
		if err := createEmpty(r.file(p)); err != nil {
			return err
		}
	}
	return createEmpty(r.marker())
}

// check returns an error if a strategy that uses the given places would ignore data of the node. afresh returns the
// sentence that explains how to start without that data.
func (r placeRecord) check(used []place, afresh func() string) (warning string, err error) {
	found, isInferred := r.read()
	ignored := slices.DeleteFunc(slices.Clone(found), func(p place) bool { return slices.Contains(used, p) })
	if len(ignored) == 0 {
		return "", nil
	}
	if isInferred && len(found) > 1 { // Either place may hold only the remains of a trial.
		return fmt.Sprintf("an earlier version has left data in %s, and these flags ignore the data in %s: "+
			"to return to that data, restart with the --strategy that wrote it, and follow the node's advice",
			describePlaces(found), describePlaces(ignored)), nil
	}

	if isLocked(filepath.Join(r.dir, r.node+lockSuffix)) { // The data belongs to a node that is running.
		return "", fmt.Errorf("%s: %w\n%s", filepath.Join(r.dir, r.node+disk.Suffix), disk.ErrLocked, secondCluster)
	}
	// This stores only what was found, so that there is a file to remove, and so that its removal has an effect.
	if err := r.write(found); err != nil {
		return "", fmt.Errorf("node %s has data in %s, which these flags would ignore, and it cannot record that: %w",
			r.node, describePlaces(ignored), err)
	}

	var files []string
	for _, p := range ignored {
		files = append(files, shell.Quote(r.file(p)))
	}
	return "", fmt.Errorf("node %s has kept data in %s, which its strategy would ignore with these flags.\n"+
		"To continue with that data, give the same --strategy and other flags as before%s.\n"+
		"%s\n"+
		"If you have changed the strategy on purpose and do not need that data, remove only %s",
		r.node, describePlaces(ignored), r.hint(found), afresh(), strings.Join(files, " "))
}

// hint names the strategies that may have written to the places, if it can.
func (r placeRecord) hint(found []place) string {
	strategies := strings.Join(storeStrategies[r.service], " or ")
	if !slices.Contains(found, inStores) || strategies == "" {
		return ""
	}
	return " (--strategy " + strategies + ")"
}

// createEmpty durably creates an empty file and its directory, unless the file exists.
func createEmpty(path string) error {
	if exists(path) {
		return nil
	}
	dir := filepath.Dir(path)
	if err := disk.MakeDirectory(dir); err != nil {
		return err
	}

	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return err
	}
	if runtime.GOOS == "windows" { // It cannot sync a directory.
		return nil
	}

	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
