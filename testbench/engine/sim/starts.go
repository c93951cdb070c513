package sim

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/machine"
	"eddy/internal/cluster/network"
	"eddy/internal/nodekit/crashmodel"
	"eddy/testbench"
)

// In a run with jitter, the nodes start and get their topology at different times, as processes do. Otherwise their
// tickers run in lockstep, and a message either always just catches the receiver's tick, or always just misses it.
// Faults and actions wait until all nodes are set up, so they never meet a node without a process.

// startsOf returns the delays with which the nodes of a run are set up, or nil if the run has exact timing.
func startsOf(o *testbench.Options) []machine.Start {
	if o.Jitter == 0 || o.Ordered() {
		return nil
	}

	starts := machine.Starts(o.Seed, len(o.Nodes()))
	if w, err := o.Workloads.Named(o.Workload); err == nil && !w.Topology {
		for i := range starts {
			starts[i].Topology = 0
		}
	}
	return starts
}

// setupTime returns the time by which the nodes' starts postpone the first operation.
func setupTime(o *testbench.Options) time.Duration {
	var last machine.Start
	for _, s := range startsOf(o) {
		last.Process = max(last.Process, s.Process)
		last.Topology = max(last.Topology, s.Topology)
	}
	return last.Process + last.Topology
}

// lagMargin allows for jitter, stalls and pauses during a node's setup. It is far below the timeouts of the setup.
const lagMargin = 250 * time.Millisecond

// SetupLag returns how far the setup of another node may lag behind this node's. It is 0 with exact timing.
func (n *host) SetupLag() time.Duration { return n.run.setupLag }

// startNodes starts the first process of each node, or schedules its start.
func (s *Session) startNodes(o *testbench.Options) {
	starts := startsOf(o)
	if starts != nil {
		s.setupLag = setupTime(o) + lagMargin
	}

	for i, n := range s.nodes {
		begin := func() {
			n.begin()
			if files := n.files(); files != nil {
				files.Model = crashmodel.Model(o.CrashModel)
			}
		}
		if starts == nil {
			begin()
			continue
		}
		n.start = starts[i]
		s.simulator.At(n.start.Process, begin)
	}
}

// heldUntil reports whether a message must wait because the node is being set up, and until when.
func (n *host) heldUntil(m *network.Message) (until time.Duration, held bool) {
	now := n.run.Now()
	switch {
	case n.start.Process == 0:
		return 0, false
	case !wire.IsClient(m.Src):
		// A library that found this message together with init might handle it first.
		until = n.start.Process + machine.Jitter
		return until, now <= until
	case n.start.Topology > 0 && string(jsontext.Field(m.Body, "type")) == `"topology"`:
		until = now + n.start.Topology
		n.start.Topology = 0 // Only the first topology is sent to all nodes together.
		return until, true
	}
	return n.start.Process, n.process == nil
}
