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
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/replay"
)

// clusterDir is the default directory of a cluster on this machine, clusters/CLUSTER/SERVICE in the state directory. It
// has a directory for each node, and the two entries below, whose names cannot be IDs of nodes.
type clusterDir struct {
	path  string
	nodes string // the value of --nodes
}

const (
	nodesFile = "nodes.txt"   // the value of --nodes with which the data was written
	serverDir = "nats.server" // the data of the embedded server, whichever node starts it
)

// KeepData decides where a node of the cluster and its embedded server keep their data, and logs where the node does.
// It returns the service to pass to [Cluster.Serve], given the one that the strategy has built.
func (c *Cluster) KeepData(s service.Service, strategy cmdline.Strategy, built node.Service) (node.Service, error) {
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

	switch {
	case c.nats.url != "" || c.nats.data != "":
	case c.inMemory:
		c.nats.temporary = true
	case given != "":
		c.nats.data = filepath.Join(given, "nats-"+c.name+"-"+name)
		c.servesFromData = true
	case errNoHome != nil:
		return nil, errNoHome
	default:
		c.nats.data = filepath.Join(dir.path, serverDir)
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
	switch {
	case c.inMemory:
		fmt.Fprintf(os.Stderr, "Node %s has no default directory, because of --in-memory.\n", c.id)
	case !hasJournal:
		fmt.Fprintf(os.Stderr, "Node %s has no directory, because its service uses no disk with these flags.\n", c.id)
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

// acceptsData reports whether the service has Eddy's flag --data, and would use a directory with its other flags.
func acceptsData(strategy cmdline.Strategy, own *pflag.FlagSet) bool {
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

// Warnings returns the warnings of the strategy that hold in this cluster. A service without a journal ignores --data,
// but the embedded server keeps its stores there.
func (c *Cluster) Warnings(ofStrategy []string) []string {
	if !c.servesFromData {
		return ofStrategy
	}
	return slices.DeleteFunc(slices.Clone(ofStrategy), saysDataIsUnused)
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
			// The error may be damage, so the command deletes nothing, and leaves the other nodes' copies alone.
			//eddyvet:ignore globals a process runs only one node of a cluster
			c.advice = "The node has used the cluster's default directory, which --in-memory turns off. " +
				"To start this node without that data, as after an earlier trial: " +
				"mv " + shell.Quote(own) + " " + shell.Quote(own+".old")
		}
		return err
	}
}

// checkNodes returns an error if the directory has data that was written with another list of nodes.
func (d clusterDir) checkNodes() error {
	recorded := d.recordedNodes()
	if recorded == "" || recorded == d.nodes || !holdsData(d.path) {
		return nil
	}
	return fmt.Errorf("%s was made for --nodes %s, but this node has --nodes %s.\n"+
		"To continue with its data, give the same --nodes as before.\n"+
		"To start afresh, stop all nodes, and delete their data on each machine: rm -r %s\n"+
		"If you have changed the list on purpose and want to keep the data, remove only %s",
		d.path, recorded, d.nodes, shell.Quote(d.path), shell.Quote(filepath.Join(d.path, nodesFile)))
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

// holdsData reports whether there is a journal or a stream below a directory. Other than the list of nodes, only these
// have files that are not empty.
func holdsData(dir string) (found bool) {
	_ = fs.WalkDir(os.DirFS(dir), ".", func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == nodesFile {
			return nil
		}
		if info, err := entry.Info(); err == nil && info.Size() > 0 {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}
