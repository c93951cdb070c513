package action

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/workloadkit/faults"
)

// Hands applies manually scheduled actions to a cluster, injecting and ending
// their faults.
type Hands struct {
	Cluster *cluster.Cluster
	Record  func(f string, value json.RawMessage) // records a nemesis operation in the history
	// Cause is the value with which those operations are invoked. The default is "by hand".
	Cause string

	Open        []string // faults that must end before the recovery
	Ineffective []string // one sentence for each action that had no effect
}

// Do applies an action to the cluster. If the action has no effect, Do returns
// the reason.
func (m *Hands) Do(a Action) (reason string) { return a.kind().inject(m, a) }

// Reject rejects an action: it records the reason why the action had no effect.
func (m *Hands) Reject(a Action, reason string) {
	m.Ineffective = append(m.Ineffective, fmt.Sprintf("The action %q had no effect: %s.", a, reason))
}

// setOutcome assigns a delivery outcome to the future message that an action selects. The action
// counts as ineffective until that message is sent, and is then recorded with its effect.
func (m *Hands) setOutcome(a Action, outcome network.Fate, effect string) {
	src := a.Nodes[0]
	dest := a.Others[0]
	m.Reject(a, fmt.Sprintf("%s sent no such message to %s", src, dest))
	sentence := m.Ineffective[len(m.Ineffective)-1]

	m.Cluster.Network.SetFate(src, dest, int(a.Message), outcome, func() {
		if i := slices.Index(m.Ineffective, sentence); i >= 0 {
			m.Ineffective = slices.Delete(m.Ineffective, i, i+1)
		}
		m.record(a.Do, map[string]string{src: "sends a message to " + dest + " that " + effect})
	})
}

// record adds an action to the history as a nemesis operation, with an
// invocation and a completion.
func (m *Hands) record(f string, value any) { m.recordAfter(0, f, value) }

// recordAfter is like record for an action that took some time.
func (m *Hands) recordAfter(took time.Duration, f string, value any) {
	if m.Cluster.Ending.Over {
		return
	}
	text, err := json.Marshal(value)
	if err != nil {
		panic("actions: " + err.Error()) // cannot happen: values are names and raw JSON
	}

	cause := cmp.Or(m.Cause, faults.ByHand)
	if took >= faults.SlowRestart {
		cause += faults.Took + took.String()
	}
	m.Record(f, fmt.Appendf(nil, "%q", cause))
	m.Record(f, text)

	fault, _, begins := nemesis.Begins(f)
	if !begins {
		fault, _ = nemesis.Ends(f)
	}
	m.Open = slices.DeleteFunc(m.Open, func(other string) bool { return other == fault })
	if begins {
		m.Open = append(m.Open, fault)
	}
}

// recordEnd records the operation f, which has ended a fault on some nodes. It marks the operation as partial if any
// node is still affected.
func (m *Hands) recordEnd(
	took time.Duration, f string, states map[string]json.RawMessage, affected func(*cluster.Node) bool,
) {
	if m.Cluster.Any(affected) {
		f = faults.Partly + f
	}
	m.recordAfter(took, f, states)
}

// skew sets the clock offset of the action's nodes.
func (m *Hands) skew(a Action) (reason string) {
	states := cluster.ChangeEach(a.Nodes, func(node string) json.RawMessage { return m.Cluster.Skew(node, a.For) })

	f := "stop-skew"
	if m.Cluster.Any(func(n *cluster.Node) bool { return n.Ahead != 0 }) {
		f = "start-skew"
	}
	m.record(f, states)
	return ""
}

// change injects a fault into nodes and records it as the nemesis operation f.
// It returns noEffect if no node changed.
func (m *Hands) change(
	f string, nodes []string, noEffect string, inject func(node string) json.RawMessage,
) (reason string) {
	states := cluster.ChangeEach(nodes, inject)
	if len(states) == 0 {
		return noEffect
	}
	m.record(f, states)
	return ""
}

// changeLinks cuts or heals the links between two sets of nodes, or heals all links.
func (m *Hands) changeLinks(a Action) (reason string) {
	change := m.Cluster.Network.Cut
	if a.Do == DoHeal {
		change = m.Cluster.Network.Mend
	}

	isolated := make(map[string][]string)
	for _, dest := range a.Nodes {
		for _, src := range a.Others {
			if dest == src {
				continue
			}
			change(dest, src)
			isolated[dest] = append(isolated[dest], src)
			if a.Do != DoDeafen {
				change(src, dest)
				isolated[src] = append(isolated[src], dest)
			}
		}
	}

	if a.Do != DoHeal {
		m.record("start-partition", []any{"isolated", isolated})
		return ""
	}

	if len(a.Nodes) == 0 {
		m.Cluster.Network.Heal()
	}
	if m.Cluster.Network.Cuts() == 0 {
		m.record("stop-partition", "network-healed")
	} else {
		m.record(faults.Partly+"stop-partition", []any{"isolated", isolated})
	}
	return ""
}

// slowdownDefault is the slowdown factor of a slow disk if the action does not
// specify one.
const slowdownDefault = 100

// repairDisks repairs the disks of nodes and restarts the nodes that need it.
func (m *Hands) repairDisks(nodes []string) (reason string) {
	states, killed := m.Cluster.RepairDisks(nodes)
	if len(states) == 0 {
		return "none of its nodes had a disk fault"
	}
	m.recordEnd(0, "stop-disk", states, func(n *cluster.Node) bool { return n.Harmed })
	m.restart(killed)
	return ""
}

// restart restarts killed nodes.
func (m *Hands) restart(nodes []string) (reason string) {
	reason = "none of its nodes was down"
	began := m.Cluster.Now()
	for _, id := range nodes {
		n := m.Cluster.ByID[id]
		if n.Retired && reason != "" {
			reason = id + " was retired"
		}
		if n.State == cluster.NodeKilled && !n.Retired {
			reason = ""
			m.Cluster.Setup.Restart(n, func(state json.RawMessage) {
				isDown := func(n *cluster.Node) bool { return n.State != cluster.NodeUp && !n.Retired }
				m.recordEnd(m.Cluster.Now()-began, "start", map[string]json.RawMessage{id: state}, isDown)
			})
		}
	}
	return reason
}

func (m *Hands) resume(nodes []string) (reason string) {
	states := cluster.ChangeEach(nodes, m.Cluster.Resume)
	if len(states) == 0 {
		return "none of its nodes was paused"
	}
	m.recordEnd(0, "resume", states, func(n *cluster.Node) bool { return n.Paused })
	return ""
}
