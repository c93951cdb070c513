package workers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/remote"
	"eddy/workload"
	"eddy/workload/report"
)

// Cluster holds the eddy serve flags that make a node join a cluster over NATS.
type Cluster struct {
	name     string
	id       string
	nodes    []string
	inMemory bool
	nats     Server
	names    []string // the names of all these flags

	ofServer *clusterDir // the default directory if the embedded server keeps its data there, and otherwise nil
	advice   string      // set while the node runs, if its service cannot start with the default directory
	warning  string      // about data in the node's directory that its strategy ignores; usually empty

	servesFromData bool // the embedded server has its data in the directory of --data
}

// DeclareCluster declares the flags of a [Cluster], except for those whose names the set already has.
func DeclareCluster(flags *pflag.FlagSet) *Cluster {
	c := &Cluster{}
	nodeflags.Add(flags, func(added *pflag.FlagSet) {
		added.StringVar(&c.name, "cluster", "", "join this cluster over NATS, instead of using stdin and stdout")
		added.StringVar(&c.id, "id", "", "with --cluster: this node's ID")
		added.StringSliceVar(&c.nodes, "nodes", nil,
			"with --cluster: the IDs of all nodes, in the same order on every node")
		added.BoolVar(&c.inMemory, "in-memory", false,
			"with --cluster: use no default directory, so that the data is lost once all nodes have stopped")
		c.nats.Declare(added, "nats-data")
		added.VisitAll(func(f *pflag.Flag) { c.names = append(c.names, f.Name) })
	})
	return c
}

// Given reports whether any of the cluster flags was set.
func (c *Cluster) Given(flags *pflag.FlagSet) bool {
	return slices.ContainsFunc(c.names, nodeflags.OfEddy(flags).Changed)
}

// check returns an error if a flag for the cluster is missing or invalid, or if the service has taken its name.
func (c *Cluster) check(flags, own *pflag.FlagSet, serviceName string) error {
	for _, name := range []string{"cluster", "id", "nodes"} {
		if flags.Lookup(name) != own.Lookup(name) {
			return fmt.Errorf("a node needs Eddy's flag --%s to join a cluster over NATS, but the service %s has "+
				"its own flag of that name: rename the service's flag", name, serviceName)
		}
	}

	if c.name == "" {
		return errors.New("--cluster is required to run a node over NATS, " +
			"as in --cluster demo --id n1 --nodes n1,n2,n3")
	}
	if len(c.nodes) == 0 {
		return errors.New("--nodes is missing: list all nodes of the cluster, in the same order on every node, " +
			"as in --nodes n1,n2,n3")
	}

	n := remote.Node{Cluster: c.name, ID: c.id, Nodes: c.nodes}
	if err := n.Validate(); err != nil {
		return err
	}
	return c.nats.check(own)
}

// Serve runs a node of the cluster until ctx is done, and then stops it in an orderly way. The service must be the
// result of [Cluster.KeepData], which also checks the flags.
func (c *Cluster) Serve(
	ctx context.Context, flags *pflag.FlagSet, s service.Service, built node.Service, options node.Options,
) error {
	var remains string // describes the data that only this node has when it stops
	options.Stop = ctx.Done()
	options.Stopped = func(text string) { remains = " " + text }
	n := remote.Node{
		Cluster:     c.name,
		Service:     s.Workload.Name,
		ID:          c.id,
		Nodes:       c.nodes,
		Log:         func(text string) { fmt.Fprintln(os.Stderr, text) },
		StopsItself: true,
		Run: func(in io.Reader, out io.Writer) error {
			if c.ofServer != nil {
				if err := c.ofServer.recordNodes(); err != nil {
					return err
				}
			}

			options.In = nodestate.ProcessInput{Reader: in}
			options.Out = out
			return node.Run(func(n *node.Node) error {
				n.RejectOverload() // The clients of a cluster have timeouts.
				return built(n)
			}, options)
		},
	}
	var err error
	n.Setup, err = SetupOf(s.Workload, c.id, c.nodes)
	if err != nil {
		return err
	}

	client := fmt.Sprintf("eddy node %s of %s", c.id, c.name)
	conn, end, err := c.nats.Connect(nodeflags.OfEddy(flags), client, "Other nodes join with --nats")
	if err != nil {
		return err
	}
	defer end()

	stats, err := conn.RunNode(ctx, n)
	if stored := c.describeStores(stats); stored != "" && remains != "" {
		// The service assumes that a store holds a second copy of its data.
		remains = strings.TrimSuffix(remains, " Nothing remains only on this node.") + " " + stored
	}
	if err != nil && c.advice != "" {
		return fmt.Errorf("%w\n%s", err, c.advice)
	}
	if err != nil && remains != "" {
		return fmt.Errorf("%w\nNode %s stopped.%s", err, c.id, remains)
	}
	if err != nil {
		return err
	}

	if options.Log != nil {
		_ = options.Log.Sync() // The summary must be the last line.
	}
	fmt.Fprintf(os.Stderr, "Node %s stopped: %s received, %d sent, %d rejected, %d lost, %s to services.%s\n",
		c.id, report.Plural(stats.Received, "message", "messages"), stats.Sent, stats.Refused, stats.Lost,
		report.Plural(stats.Requests, "request", "requests"), remains)
	return nil
}

// describeStores returns a sentence about the data in the embedded server, or "" if there is none.
func (c *Cluster) describeStores(stats remote.NodeStats) string {
	switch {
	case c.nats.temporary && stats.Requests > 0:
		return "The data in the key-value services is lost, because of --in-memory."
	case c.nats.data != "" && holdsData(c.nats.data):
		return fmt.Sprintf("The data in the key-value services is only in %s: keep that directory.", c.nats.data)
	}
	return ""
}

// SetupOf returns the bodies of the init and topology messages, in the form in which the test bench sends them.
func SetupOf(w workload.Workload, id string, nodes []string) ([][]byte, error) {
	setup := [][]byte{workload.InitRequest(id, nodes, 1)}
	if w.Topology {
		neighbours, err := workload.Topology("grid", nodes)
		if err != nil {
			return nil, err
		}
		setup = append(setup, workload.TopologyRequest(neighbours, 2))
	}
	return setup, nil
}
