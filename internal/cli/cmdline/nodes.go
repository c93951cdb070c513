package cmdline

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/cli/flagset"
	"eddy/internal/cli/serve"
	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// actorsOf returns the description of the nodes that the simulator needs.
func actorsOf(n serve.Nodes) sim.Actors {
	return sim.Actors{
		Service:   n.Service,
		LineMax:   n.LineMax,
		LogLevel:  n.LogLevel,
		Trace:     n.Trace,
		Overrides: n.Overrides,
		Hold:      n.Hold,
	}
}

// checkDisks returns an error if the run has disk faults and the nodes have no disks.
func checkDisks(n serve.Nodes, o *testbench.Options) error {
	if slices.Contains(o.Nemesis, nemesis.FaultDisk) && n.Data == "" {
		return fmt.Errorf("--nemesis %s: the nodes have no disks: "+
			"add -- --data simulated if the service has that flag, or remove the fault", nemesis.FaultDisk)
	}
	return nil
}

func checkMembers(n serve.Nodes, o *testbench.Options) error {
	// Validate rejects a node count that is out of range.
	if len(n.Members) == 0 || o.NodeCount < 0 || o.NodeCount > testbench.NodesMax {
		return nil
	}

	all := o.Nodes()
	for _, name := range n.Members {
		if !slices.Contains(all, name) {
			return fmt.Errorf("--members %s: there is no such node; choose from %s", name, strings.Join(all, ", "))
		}
	}
	return nil
}

// isNodeFlag reports whether [serve.DeclareNode] declares a flag of this name.
func isNodeFlag(name string) bool {
	flags := flagset.New("node")
	serve.DeclareNode(flags)
	return flags.Lookup(name) != nil
}
