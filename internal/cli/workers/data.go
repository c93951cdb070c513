package workers

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/base/shell"
	"eddy/internal/base/statedir"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/serve"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/replay"
)

// clusterDir is the default directory of a cluster on this machine, clusters/CLUSTER/SERVICE in the state directory. It
// has a directory and some files of a [placeRecord] for each node, and the two entries below, whose names cannot be IDs
// of nodes.
type clusterDir struct {
	path  string
	nodes string // the value of --nodes
}

const (
	nodesFile = "nodes.txt"   // the value of --nodes with which the data was written
	serverDir = "nats.server" // the data of the embedded server, whichever node starts it
)

// secondCluster is the advice for a node whose directory is in use. Moving that directory would damage its journal.
const secondCluster = "To run a second cluster on this machine, give it another --cluster name, " +
	"its own --data, or --in-memory."

// KeepData decides where a node of the cluster and its embedded server keep their data, and logs where the node does.
// It returns the service to pass to [Cluster.Serve], given the one that the strategy has built, or an error if the node
// would ignore or misread the data that is there.
func (c *Cluster) KeepData(s service.Service, strategy serve.Strategy, built node.Service) (node.Service, error) {
	own := nodeflags.OfEddy(strategy.Set)
	if err := c.check(strategy.Set, own, s.Workload.Name); err != nil {
		return nil, err
	}
	given, _ := own.GetString("data") // A flag of a user's service with that name may not be a path.
	if c.inMemory && given != "" {
		return nil, errors.New("--in-memory cannot be used with --data: remove one of them")
	}

	name := url.PathEscape(s.Workload.Name)
	path, errNoHome := statedir.Path(filepath.Join("clusters", c.name, name))
	dir := clusterDir{path, strings.Join(c.nodes, ",")}
	if os.Getenv(replay.Variable) != "" { // A replay touches no file.
		return c.withDefaultDir(built, dir, func() error { return nil }), nil
	}
	if errNoHome != nil {
		errNoHome = fmt.Errorf("the cluster has no default directory, because %w", errNoHome)
	}

	server := filepath.Join(dir.path, serverDir)
	if given != "" {
		server = filepath.Join(given, "nats-"+c.name+"-"+name)
	}
	switch {
	case c.nats.url != "" || c.nats.data != "":
	case c.inMemory:
		c.nats.temporary = true
	case given != "":
		c.nats.data = server
		c.servesFromData = true
	case errNoHome != nil:
		return nil, errNoHome
	default:
		c.nats.data = server
		c.ofServer = &dir
	}

	// Only Eddy's own services are known to have a journal or none before they run.
	isKnown := s.Builtin || own.Lookup("data") != nil
	hasJournal := !c.inMemory && (!isKnown || acceptsData(strategy, own))
	isDefault := hasJournal && given == ""
	if isDefault && isKnown && errNoHome != nil {
		return nil, errNoHome
	}
	if errNoHome == nil && (isDefault || c.ofServer != nil) {
		if err := dir.checkNodes(); err != nil {
			return nil, err
		}
	}

	nodeDir := cmp.Or(given, filepath.Join(dir.path, c.id))
	places, hasPlaces := placesOf(s.Workload.Name, own, hasJournal)
	if hasDirectory := given != "" || errNoHome == nil; hasPlaces && hasDirectory && !c.inMemory {
		record := placeRecord{
			cluster: c.name, node: c.id, service: name, dir: nodeDir, server: server, embedded: c.nats.data,
		}
		afresh := dir.afresh
		if given != "" { // The directory may have other files of the user, so it must stay where it is.
			afresh = func() string {
				return "To start afresh, use another --cluster name, and give each node a new directory with --data."
			}
		}

		var err error
		c.warning, err = record.check(places, afresh)
		if err != nil {
			return nil, err
		}
		built = recording(built, record, places)
	}

	switch {
	case c.inMemory:
		fmt.Fprintf(os.Stderr, "Node %s has no default directory, because of --in-memory.\n", c.id)
	case !hasJournal:
		fmt.Fprintf(os.Stderr, "Node %s has no journal, because its service uses none with these flags.\n", c.id)
	case isKnown:
		fmt.Fprintf(os.Stderr, "Node %s keeps its data in %s.\n", c.id, nodeDir)
	case errNoHome == nil:
		fmt.Fprintf(os.Stderr, "Node %s keeps its journal in %s, unless its service has none or names a directory.\n",
			c.id, nodeDir)
	}

	return c.withDefaultDir(built, dir, func() error {
		if errNoHome != nil {
			return errNoHome
		}
		return dir.recordNodes()
	}), nil
}

// recording returns a service that records its places once it has started, which is before it serves a request. A start
// that fails thus leaves the record as it was.
func recording(built node.Service, record placeRecord, places []place) node.Service {
	return func(n *node.Node) error {
		if err := built(n); err != nil {
			return err
		}

		// The node starts anyway, because it can serve reads on a full disk, and may need no disk at all.
		if err := record.write(places); err != nil {
			n.Log().Warn("the node cannot record where its data is, so it may not notice a change of strategy: " +
				err.Error())
		}
		return nil
	}
}

// acceptsData reports whether the service has Eddy's flag --data, and would use a directory with its other flags.
func acceptsData(strategy serve.Strategy, own *pflag.FlagSet) bool {
	data := own.Lookup("data")
	if data == nil {
		return false
	}
	defer data.Value.Set(data.Value.String())

	_ = data.Value.Set("any") // A string flag accepts every value.
	nodes, err := strategy.Build()
	return err == nil && !slices.ContainsFunc(nodes.Warnings, saysDataIsUnused)
}

func saysDataIsUnused(warning string) bool { return strings.HasPrefix(warning, "--data ") }

// Warnings returns the warnings of the strategy that hold in this cluster, and any about the node's directory.
func (c *Cluster) Warnings(ofStrategy []string) []string {
	all := slices.Clone(ofStrategy)
	if c.servesFromData { // A service without a journal ignores --data, but the embedded server keeps its stores there.
		all = slices.DeleteFunc(all, saysDataIsUnused)
	}
	if c.warning != "" {
		all = append(all, c.warning)
	}
	return all
}

// withDefaultDir returns a service whose journal is in the node's part of dir, unless the service names another
// directory. It calls prepare before the journal is opened there.
func (c *Cluster) withDefaultDir(built node.Service, dir clusterDir, prepare func() error) node.Service {
	if c.inMemory {
		return built
	}

	return func(n *node.Node) error {
		own := filepath.Join(dir.path, c.id)
		isUsed := false
		nodestate.Of(n).DefaultDir = func() (string, error) {
			err := prepare()
			isUsed = err == nil
			return own, err
		}

		err := built(n)
		if err != nil && isUsed {
			//eddyvet:ignore globals a process runs only one node of a cluster
			c.advice = adviceAfter(err, own, c.id)
		}
		return err
	}
}

// adviceAfter returns the advice for a node whose service could not start with its default directory.
func adviceAfter(err error, own, id string) string {
	// The text is compared, because a user's service may report the error of its journal without wrapping it.
	if strings.Contains(err.Error(), disk.ErrLocked.Error()) {
		return "Node " + id + " is already running with this directory. " + secondCluster
	}

	// The error may be damage, so the command deletes nothing, and leaves the other nodes' copies alone.
	return "The node has used the cluster's default directory, which --in-memory turns off. " +
		"To start this node without that data, as after an earlier trial: " + moveAside(own)
}

// moveAside returns a command that renames a directory. The new name is unused, or mv would move it into that one.
func moveAside(dir string) string {
	aside := dir + ".old"
	for i := 2; exists(aside); i++ {
		aside = fmt.Sprint(dir, ".old", i)
	}
	return "mv " + shell.Quote(dir) + " " + shell.Quote(aside)
}

// afresh returns the sentence that explains how to start without the data in the directory. It advises no command while
// a node or a server is running there, because those may be another cluster with the same name.
func (d clusterDir) afresh() string {
	isInUse := anyFile(d.path, func(name string, _ fs.DirEntry) bool {
		return strings.HasSuffix(name, lockSuffix) && isLocked(filepath.Join(d.path, name))
	})
	if isInUse {
		return "To start afresh, use another --cluster name, because running nodes use this directory."
	}
	return "To start afresh, use another --cluster name. Unless the data is in an external NATS server or in " +
		"--nats-data, you can instead stop all nodes, and run this on each machine: " + moveAside(d.path)
}

// lockSuffix ends the name of the file that [disk.Lock] locks.
const lockSuffix = ".lock"

// isLocked reports whether a process holds the lock in a file. It does not create that file.
func isLocked(path string) bool {
	if !exists(path) {
		return false
	}

	lock, err := disk.Lock(filepath.Dir(path), strings.TrimSuffix(filepath.Base(path), lockSuffix))
	if err == nil {
		_ = lock.Close() // Nothing was written.
	}
	return errors.Is(err, disk.ErrLocked)
}

// checkNodes returns an error if the directory has data that was written with another list of nodes.
func (d clusterDir) checkNodes() error {
	recorded := d.recordedNodes()
	if recorded == "" || recorded == d.nodes || !holdsData(d.path) {
		return nil
	}
	return fmt.Errorf("%s was made for --nodes %s, but this node has --nodes %s.\n"+
		"To continue with its data, give the same --nodes as before.\n"+
		"%s\n"+
		"If you have changed the list on purpose and want to keep the data, remove only %s",
		d.path, recorded, d.nodes, d.afresh(), shell.Quote(filepath.Join(d.path, nodesFile)))
}

// recordedNodes returns the list of nodes in the directory, or "" if there is none.
func (d clusterDir) recordedNodes() string {
	text, _ := os.ReadFile(filepath.Join(d.path, nodesFile))
	return strings.TrimSpace(string(text))
}

// recordNodes creates the directory, and stores the list of nodes in it. A node calls it only after its running peers
// have agreed with the list, so that a typing error leaves nothing behind.
func (d clusterDir) recordNodes() error {
	if d.recordedNodes() == d.nodes {
		return nil
	}

	err := disk.MakeDirectory(d.path)
	if err == nil {
		err = os.WriteFile(filepath.Join(d.path, nodesFile), []byte(d.nodes+"\n"), 0o600)
	}
	if err != nil {
		return fmt.Errorf("the cluster's default directory cannot be used: %w; set %s to a writable directory",
			err, statedir.Variable)
	}
	return nil
}

// holdsData reports whether there is a journal or a stream below a directory.
func holdsData(dir string) bool {
	return anyFile(dir, func(name string, entry fs.DirEntry) bool {
		isData := strings.Contains(entry.Name(), disk.Suffix) || slices.Contains(strings.Split(name, "/"), "jetstream")
		info, err := entry.Info()
		return isData && err == nil && info.Size() > 0
	})
}

// anyFile reports whether a file below dir matches. The name is relative to dir, and has slashes on every system.
func anyFile(dir string, matches func(name string, entry fs.DirEntry) bool) (found bool) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !matches(name, entry) {
			return nil
		}
		found = true
		return fs.SkipAll
	})
	return found
}
