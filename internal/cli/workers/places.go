package workers

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/shell"
	"eddy/internal/nodekit/disk"
)

// This file keeps a node from starting next to data that its strategy would ignore, or without data that it once had. A
// journal rejects the other strategies that have one, but neither a journal nor a store can notice that it is not
// opened at all, or that it has been created again.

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
	cluster, node, service string

	dir      string // the node's directory
	server   string // the directory in which the cluster's embedded server has its data by default
	embedded string // the directory of the server that this node is about to start; empty if it starts none
}

// file returns the file that records a place. The stores outlast the replacement of a node's default directory, so
// their file is next to the server's data.
func (r placeRecord) file(p place) string {
	dir := r.dir
	if p == inStores {
		dir = filepath.Dir(r.server)
	}
	return filepath.Join(dir, r.node+"."+r.service+"."+string(p))
}

// journal returns the file that lists the segments of the node's journal.
func (r placeRecord) journal() string {
	return filepath.Join(r.dir, r.node+disk.Suffix)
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

	if strings.HasPrefix(journalOwner(r.journal()), r.service) {
		places = append(places, inJournal)
	}
	if holdsKeys(r.server, r.cluster, r.service) || holdsKeys(r.embedded, r.cluster, r.service) {
		places = append(places, inStores)
	}
	return places, true
}

// write durably adds places to the record. The marker comes last, because it ends the inference from the files.
func (r placeRecord) write(places []place) error {
	// The manual's steps for a node's directory then also work for a strategy that has no journal.
	if err := disk.MakeDirectory(r.dir); err != nil {
		return err
	}

	for _, p := range places {
		if err := createEmpty(r.file(p)); err != nil {
			return err
		}
	}
	return createEmpty(r.marker())
}

// check returns an error if a strategy that uses the given places would ignore data of the node, or would not find it.
// afresh returns the sentence that explains how to start without that data.
func (r placeRecord) check(used []place, afresh func() string) (warning string, err error) {
	found, isInferred := r.read()
	isRequired := !isInferred && slices.Contains(used, inJournal) // Its absence is then an error.
	if !isRequired && isBlankJournal(r.journal(), r.service) {
		found = slices.DeleteFunc(found, func(p place) bool { return p == inJournal })
	}

	ignored := slices.DeleteFunc(slices.Clone(found), func(p place) bool { return slices.Contains(used, p) })
	missing := slices.DeleteFunc(slices.Clone(found), func(p place) bool { return !r.isMissing(p) })
	var problem string
	var abandoned []place
	switch {
	case len(ignored) > 0 && isInferred && len(found) > 1: // Either place may hold only the remains of a trial.
		return fmt.Sprintf("an earlier version has left data in %s, and these flags ignore the data in %s: "+
			"to return to that data, restart with the --strategy that wrote it, and follow the node's advice",
			describePlaces(found), describePlaces(ignored)), nil
	case len(ignored) > 0:
		abandoned = ignored
		problem = "which its strategy would ignore with these flags.\n" +
			"To continue with that data, give the same --strategy and other flags as before" + r.hint(found) + "."
	case len(missing) > 0:
		abandoned = missing
		problem = r.describeMissing(missing)
	default:
		return "", nil
	}

	if isLocked(filepath.Join(r.dir, r.node+lockSuffix)) { // The data belongs to a node that is running.
		return "", fmt.Errorf("%s: %w\n%s", r.journal(), disk.ErrLocked, secondCluster)
	}
	// This stores only what was found, so that there is a file to remove, and so that its removal has an effect.
	if err := r.write(found); err != nil {
		return "", fmt.Errorf("node %s has data in %s, which it would not use, and it cannot record that: %w",
			r.node, describePlaces(abandoned), err)
	}

	var files []string
	for _, p := range abandoned {
		files = append(files, shell.Quote(r.file(p)))
	}
	return "", fmt.Errorf("node %s has kept data in %s, %s\n%s\n"+
		"If no client has written anything yet, or if you do not need that data, remove only %s",
		r.node, describePlaces(abandoned), problem, afresh(), strings.Join(files, " "))
}

// isMissing reports whether the node would have to create a place. A store may have no keys yet, but every server
// leaves the directory jetstream. The node asks no server that it does not start.
func (r placeRecord) isMissing(p place) bool {
	if p == inJournal {
		return !exists(r.journal())
	}
	return r.embedded != "" && !exists(filepath.Join(r.embedded, "jetstream"))
}

// describeMissing names the files that are missing, and explains how to return to their data.
func (r placeRecord) describeMissing(missing []place) string {
	var facts, advice []string
	if slices.Contains(missing, inJournal) {
		facts = append(facts, r.journal()+" is missing")
		advice = append(advice, "To continue with the journal, put its files back, or restore them from a backup.")
	}
	if slices.Contains(missing, inStores) {
		facts = append(facts, "its embedded server would start empty in "+r.embedded)
		advice = append(advice, "To continue with the key-value services, give the same --nats or --nats-data as "+
			"before, or put the server's directory back. If another node ran the server, start that node first, "+
			"and join it with --nats.")
	}
	return "but " + strings.Join(facts, ", and ") + ".\n" + strings.Join(advice, "\n")
}

// hint names the strategies that may have written to the places, if it can.
func (r placeRecord) hint(found []place) string {
	owner := journalOwner(r.journal())
	strategies := strings.Join(storeStrategies[r.service], " or ")
	switch {
	case slices.Contains(found, inJournal) && owner != "" && !isBlankJournal(r.journal(), r.service):
		return " (the journal is from eddy serve " + owner + ")"
	case slices.Contains(found, inStores) && strategies != "":
		return " (--strategy " + strategies + ")"
	}
	return ""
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
