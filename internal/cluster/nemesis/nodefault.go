package nemesis

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/internal/base/setting"
)

// A target specifies the set of nodes that a fault affects. The names are the
// same as in Jepsen's histories.
const (
	TargetOne           = "one"
	TargetMinorityThird = "minority-third" // fewer than a third of the nodes, so none in a cluster of three
	TargetMinority      = "minority"       // the largest set that leaves a majority unaffected
	TargetMajority      = "majority"
	TargetAll           = "all"
)

// Targets returns the targets that a node fault chooses from by default.
func Targets() []string {
	return []string{TargetOne, TargetMinorityThird, TargetMinority, TargetMajority, TargetAll}
}

// NodeOptions are the options of [FaultKill], [FaultPause] and [FaultMembership].
type NodeOptions struct {
	Targets  []string // if empty, all targets that the fault supports are used
	Duration time.Duration
}

// newNodeFault creates the injector for a fault that affects a random set of
// nodes and later ends for all of them together, such as a kill, a pause or
// clock skew. If targets is empty, it chooses from [Targets]. The history shows
// the new state of each node that changed.
//
// inject injects the fault into a node and returns the node's new state as
// JSON, or nil if nothing changed. repair ends the fault on all nodes and calls
// done, immediately or later, with their new states.
func newNodeFault(
	c Cluster, begins, ends string, targets []string,
	inject func(string) json.RawMessage, repair func(func(map[string]json.RawMessage)),
) *toggle {
	if len(targets) == 0 {
		targets = Targets()
	}

	var aimed []string // the nodes that aim has picked for the next injection, or nil
	t := &toggle{
		begins: begins,
		ends:   Op{F: ends, Value: quote(TargetAll)},
		draw:   func() json.RawMessage { return quote(one(c.Rand(), targets)) },
		begin: func(target json.RawMessage, done func(json.RawMessage)) {
			states := make(map[string]json.RawMessage)
			if aimed == nil {
				aimed = pick(c.Rand(), c.Nodes(), unquote(target))
			}
			for _, node := range aimed {
				states[node] = inject(node)
			}
			aimed = nil
			done(stateObject(c.Nodes(), states))
		},
		end: func(done func(json.RawMessage)) {
			repair(func(states map[string]json.RawMessage) { done(stateObject(c.Nodes(), states)) })
		},
	}

	if begins == FaultKill {
		t.aim = func(target json.RawMessage, inject func()) {
			if len(syncingPorts(c, c.Nodes())) > 0 {
				aimed = append([]string{}, pick(c.Rand(), c.Nodes(), unquote(target))...)
			}
			aimAtSync(c, aimed, inject)
		}
	}
	return t
}

// pick chooses random nodes for a target and returns them in cluster order.
func pick(rng *rand.Rand, cluster []string, target string) []string {
	n := len(cluster)
	order := rng.Perm(n)
	switch target {
	case TargetOne:
		order = order[:1]
	case TargetMinorityThird:
		order = order[:(n-1)/3]
	case TargetMinority:
		order = order[:majority(n)-1]
	case TargetMajority:
		order = order[:majority(n)]
	}

	slices.Sort(order)
	var nodes []string
	for _, i := range order {
		nodes = append(nodes, cluster[i])
	}
	return nodes
}

// stateObject returns a JSON object that maps nodes to their states, in cluster
// order.
func stateObject(cluster []string, states map[string]json.RawMessage) json.RawMessage {
	out := []byte{'{'}
	for _, node := range cluster {
		if states[node] == nil {
			continue
		}
		if len(out) > 1 {
			out = append(out, ',')
		}
		out = append(out, quote(node)...)
		out = append(out, ':')
		out = append(out, states[node]...)
	}
	return append(out, '}')
}

// FaultKill kills nodes and restarts them.
const FaultKill = "kill"

// Killable is the port of a node that can be killed.
type Killable interface {
	// Kill stops the node immediately and discards its memory. The run receives
	// no further output from the node and is not notified of its exit.
	Kill()
	// Start restarts the node after a Kill. It calls started once, on the run's
	// goroutine, either with nil when the node is ready for input or with the
	// reason why it cannot start.
	Start(started func(error))
}

// ProcessKillable is the port of a simulated node. Its Kill method is a power
// cut: unsynced writes are lost, and peers are not notified.
type ProcessKillable interface {
	Killable
	// KillProcess terminates only the node's process, as kill -9 does: files
	// keep what was written, and the kernel resets the connections.
	KillProcess()
}

func killFault(o *NodeOptions) Fault {
	return Fault{
		Name:     FaultKill,
		Begins:   "kill",
		Ends:     "start",
		Duration: &o.Duration,
		Colours:  [2]string{"#cf222e", "#f85149"},
		Settings: setting.List{targetsSetting(FaultKill, &o.Targets)},
		New: func(c Cluster) (Injector, error) {
			injector := newNodeFault(c, "kill", "start", o.Targets, c.Kill, c.Restart)
			return injector, requirePorts[Killable](c, FaultKill)
		},
		Vary:    func(rng *rand.Rand) { some(rng, &o.Targets, Targets()) },
		Ordered: []string{FaultKill},
		PerNode: true,
		Label:   func(json.RawMessage) string { return "killed" },
	}
}

// FaultPause pauses nodes and resumes them.
const FaultPause = "pause"

// Pausable is the port of a node that can be paused. Lines delivered during a
// pause are queued until the node resumes.
type Pausable interface {
	Pause()
	Resume()
}

func pauseFault(o *NodeOptions) Fault {
	return Fault{
		Name:          FaultPause,
		Begins:        "pause",
		Ends:          "resume",
		Duration:      &o.Duration,
		Colours:       [2]string{"#6e7781", "#9ea7b3"},
		DelaysReplies: true,
		Settings:      setting.List{targetsSetting(FaultPause, &o.Targets)},
		New: func(c Cluster) (Injector, error) {
			injector := newNodeFault(c, "pause", "resume", o.Targets, c.Pause, c.Resume)
			return injector, requirePorts[Pausable](c, FaultPause)
		},
		Vary:    func(rng *rand.Rand) { some(rng, &o.Targets, Targets()) },
		Ordered: []string{FaultLatency},
		PerNode: true,
		Label:   func(json.RawMessage) string { return "paused" },
	}
}
