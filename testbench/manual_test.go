package testbench

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/cluster/network"
	"eddy/workload"
	"eddy/workload/builtin"
)

// obedientNode replies to each request with the request's type followed by _ok. It can be paused.
type obedientNode struct {
	id      string
	network *network.Network
}

func (n *obedientNode) Pause()  {}
func (n *obedientNode) Resume() {}
func (n *obedientNode) Deliver(m *network.Message, _ time.Duration) {
	r := workload.ParseReply(m.Body)
	if err := n.network.Send(n.id, m.Src, fmt.Appendf(nil, `{"type":"%s_ok","in_reply_to":1}`, r.Type)); err != nil {
		panic(err)
	}
}

// twoNodes returns a two-node run that has not been started.
func twoNodes(t *testing.T, clock *virtualClock) *Runner {
	o := Defaults(builtin.Workloads())
	o.NodeCount = 2
	a, b := &obedientNode{id: "n0"}, &obedientNode{id: "n1"}
	c, err := New(o, Environment{Clock: clock, Rand: rand.New(rand.NewPCG(1, 1)), Nodes: []Node{a, b}, Ended: func() {}})
	if err != nil {
		t.Fatal(err)
	}
	a.network, b.network = c.network, c.network
	return c
}

func TestSetupContinuesWhenAllNodesHaveAnswered(t *testing.T) {
	clock, ready := &virtualClock{}, false
	c := twoNodes(t, clock)
	c.cluster.Setup.SendInit(func() { c.cluster.Setup.SendTopology(true, func() { ready = true }) })
	if ready {
		t.Error("no node had answered")
	}
	if clock.run(&ready); !ready || !c.cluster.Nodes[0].Ready || !c.cluster.Nodes[1].Ready || c.cluster.Ending.Err() != nil {
		t.Errorf("ready: %v, failures: %v", ready, c.cluster.Ending.Err())
	}
}

func TestManualFaultsEndTogether(t *testing.T) {
	clock := &virtualClock{}
	run := twoNodes(t, clock)
	for _, c := range []struct{ action, reason string }{
		{"1s cut n0 n1", ""}, {"1s pause n1", ""}, {"1s pause n1", "none of its nodes was running"}, {"1s drop 7", "the message was not in flight"},
	} {
		actions, err := action.Parse(c.action)
		if err != nil {
			t.Fatal(err)
		}
		if reason := run.hands.Do(actions[0]); reason != c.reason {
			t.Errorf("%s: %q, want %q", c.action, reason, c.reason)
		}
	}
	run.phase = phaseHeal
	run.step()
	ended := false
	clock.At(time.Second, func() { ended = true }) // Stop before the recovery period is over.
	clock.run(&ended)
	var fs []string
	for _, op := range run.entries.history {
		fs = append(fs, op.F)
	}
	if want := []string{"start-partition", "pause", "stop-partition", "resume"}; run.phase != phaseRecovery || run.network.Cuts() > 0 || !slices.Equal(slices.Compact(fs), want) {
		t.Errorf("phase: %v, cuts: %d, faults: %v", run.phase, run.network.Cuts(), fs)
	}
}
