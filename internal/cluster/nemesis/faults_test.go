package nemesis

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/network"
)

// rules is a fake network that records only the rule passed to Divide.
type rules struct {
	cut   func(dest, src string) bool
	links int
}

func (*rules) Cut(dest, src string) { panic("a large cluster is cut pair by pair") }
func (r *rules) Heal()              { *r = rules{} }
func (r *rules) Divide(cut func(dest, src string) bool, links int) {
	r.cut, r.links = cut, links
}

func TestLargeClustersAreDividedInTheSameShapes(t *testing.T) {
	nodes := cluster(pairsNodesMax + 1)
	n := len(nodes)
	// Each entry gives the minimum and maximum number of peers that a node
	// receives from.
	for shape, hears := range map[string][2]int{
		One: {0, n - 2}, MinorityThird: {84, n - 86}, Majority: {n/2 - 1, n / 2}, OneWay: {n/2 - 1, n - 1}, MajoritiesRing: {128, 128},
	} {
		r := &rules{}
		p := newPartition(nodes, r, rand.New(rand.NewPCG(3, 3)))
		value := done(t, p, Op{F: "start-partition", Value: quote(shape)})
		if !json.Valid(value) || len(value) > 10*n {
			t.Errorf("%s: %d bytes in the history: %.80s", shape, len(value), value)
		}
		var counts []int
		cut := 0
		for _, node := range nodes {
			hears := 0
			for _, src := range nodes {
				if r.cut(node, src) {
					cut++
				} else if node != src {
					hears++
				}
			}
			counts = append(counts, hears)
			if r.cut(node, "lin-kv") || r.cut("c1", node) || r.cut(node, node) {
				t.Fatalf("%s cuts %s from a service, a client or itself", shape, node)
			}
		}
		if got := [2]int{slices.Min(counts), slices.Max(counts)}; got != hears || cut != r.links {
			t.Errorf("%s: nodes hear %v others, want %v; %d links are cut and %d told", shape, got, hears, cut, r.links)
		}
		if done(t, p, Op{F: "stop-partition"}); r.cut != nil {
			t.Error("not healed")
		}
	}
}

func TestPartitionDrawsFromTheShapesAskedFor(t *testing.T) {
	p := newPartition(cluster(4), cuts{}, rand.New(rand.NewPCG(1, 1)), OneWay)
	for range 20 {
		if a := p.Next(); a.F == "start-partition" && string(a.Value) != `"one-way"` {
			t.Fatalf("drew %s", a.Value)
		}
	}
}

// on is a fake cluster that provides only a network.
type on struct {
	Cluster
	network *network.Network
}

func (c on) Network() *network.Network { return c.network }

func TestMessageFaultTurnsOnAndOff(t *testing.T) {
	c := on{network: network.New(network.Config{}, nil, nil, nil)}
	o := Defaults()
	f := lossFault(&o.Loss)
	s, err := f.New(c)
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		for _, want := range []string{"start-loss 0.2", "stop-loss "} {
			op := s.Next()
			if got := op.F + " " + string(op.Value); got != want || string(done(t, s, op)) != string(op.Value) {
				t.Errorf("operation %q, want %q", got, want)
			}
			if active := op.F == "start-loss"; active != (c.network.Faults().Loss == 0.2) {
				t.Errorf("after %s the network loses %v", op.F, c.network.Faults().Loss)
			}
		}
	}
	c.network.SetFaults(network.Faults{Loss: 1})
	if done(t, s, s.Final()[0]); c.network.Faults().Loss != 0 {
		t.Error("Final does not end the fault")
	}
	if s.Apply(Op{F: "stop-partition"}, nil) {
		t.Error("performed the operation of another fault")
	}
}

func TestNodeFaultHitsItsTargetAndEndsForAll(t *testing.T) {
	nodes := cluster(7)
	down := map[string]bool{}
	s := newNodeFault(asked{nodes: nodes, rng: rand.New(rand.NewPCG(1, 1))}, "kill", "start", nil,
		func(node string) json.RawMessage { down[node] = true; return quote("killed") },
		func(done func(map[string]json.RawMessage)) {
			states := map[string]json.RawMessage{}
			for node := range down {
				states[node] = quote("started")
			}
			clear(down)
			done(states)
		})
	for target, want := range map[string]int{TargetOne: 1, TargetMinorityThird: 2, TargetMinority: 3, TargetMajority: 4, TargetAll: 7} {
		value := string(done(t, s, Op{F: "kill", Value: quote(target)}))
		if len(down) != want || strings.Count(value, `:"killed"`) != want {
			t.Errorf("%s: %v are down, the history shows %s", target, down, value)
		}
		if value := done(t, s, s.Final()[0]); strings.Count(string(value), `:"started"`) != want {
			t.Errorf("restarted %s", value)
		}
	}
	seen := map[string]bool{}
	for i := range 200 {
		op := s.Next()
		if want := []string{"kill", "start"}[i%2]; op.F != want {
			t.Fatalf("operation %d is %s", i, op.F)
		}
		seen[string(op.Value)] = true
	}
	if len(seen) != len(Targets()) {
		t.Errorf("targets drawn: %v", seen)
	}
}

// alternating is an injector that alternates between start and stop but has no
// effect.
type alternating struct {
	Injector
	name   string
	active bool
}

func (f *alternating) Next() Op {
	if f.active = !f.active; f.active {
		return Op{F: "start-" + f.name}
	}
	return Op{F: "stop-" + f.name}
}

func TestFaultsWithADurationLastForIt(t *testing.T) {
	n := New(10*time.Second, rand.New(rand.NewPCG(5, 5)))
	n.Add(&alternating{name: FaultLoss}, 700*time.Millisecond)
	now, began, longest := time.Duration(0), time.Duration(0), time.Duration(0)
	for i := range 100 {
		now, _ = n.Due(now)
		if n.Take(now); i%2 == 0 {
			longest, began = max(longest, now-began), now
		} else if now-began != 700*time.Millisecond {
			t.Fatalf("a fault lasted %v", now-began)
		}
	}
	if longest < 12*time.Second {
		t.Errorf("at most %v between faults of an interval of 10 s", longest)
	}
}

// Each fault has its own schedule, so the operations of two faults interleave
// in many ways.
func TestEachFaultHasItsOwnSchedule(t *testing.T) {
	n := New(time.Second, rand.New(rand.NewPCG(9, 9)))
	n.Add(&alternating{name: "a"}, 0)
	n.Add(&alternating{name: "b"}, 0)
	on := map[byte]bool{}
	states := map[[2]bool]int{}
	now := time.Duration(0)
	for range 400 {
		now, _ = n.Due(now)
		f := n.Take(now).F
		on[f[len(f)-1]] = strings.HasPrefix(f, "start")
		states[[2]bool{on['a'], on['b']}]++
	}
	for _, state := range [][2]bool{{true, true}, {true, false}, {false, true}, {false, false}} {
		if states[state] < 40 {
			t.Errorf("faults on %v after %d of 400 operations", state, states[state])
		}
	}
}

// asked is a fake cluster whose replies come from the replies function.
type asked struct {
	Cluster
	nodes   []string
	rng     *rand.Rand
	replies func(node, request, about string) string
}

func (a asked) Nodes() []string  { return a.nodes }
func (a asked) Rand() *rand.Rand { return a.rng }
func (a asked) Request(node, request, about string, done func(string)) {
	done(a.replies(node, request, about))
}

func TestMembershipAsksMembersAndRemembersWhoIsOut(t *testing.T) {
	out := map[string]bool{}
	c := asked{nodes: cluster(5), rng: rand.New(rand.NewPCG(1, 1))}
	c.replies = func(node, request, about string) string {
		if out[node] && len(out) < 5 {
			t.Errorf("%s of %s is asked of %s, which is no member", request, about, node)
		}
		if request == "remove_member" {
			out[about] = true
		} else {
			delete(out, about)
		}
		return request + "_ok"
	}
	o := NodeOptions{}
	f := membershipFault(&o)
	p, err := f.New(c)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 40 {
		a := p.Next()
		if want := []string{"remove-members", "add-members"}[i%2]; a.F != want {
			t.Fatalf("act %d is %s, want %s", i, a.F, want)
		}
		value := string(done(t, p, a))
		if removing := a.F == "remove-members"; removing && (len(out) == 0 || len(out) > 2 || strings.Count(value, "removed") != len(out)) || !removing && len(out) > 0 {
			t.Errorf("act %d, %s %s: %v are out, told %s", i, a.F, a.Value, out, value)
		}
	}
}

// waiting is a cluster that calls expire when the injector waits for the clients' timeout.
type waiting struct {
	asked
	expire func()
}

func (w waiting) AfterClientTimeout(done func()) {
	w.expire()
	done()
}

func TestMembershipFinallyUndoesARemovalThatTookEffectLate(t *testing.T) {
	pending, out := "", map[string]bool{}
	c := waiting{nodes: cluster(3), rng: rand.New(rand.NewPCG(1, 1))}
	c.expire = func() { out[pending], pending = true, "" }
	c.replies = func(_, request, about string) string {
		if request == removeMember {
			pending = about
			return NoReply
		}
		delete(out, about)
		return request + "_ok"
	}
	p, err := membershipFault(&NodeOptions{Targets: []string{TargetOne}}).New(c)
	if err != nil {
		t.Fatal(err)
	}
	done(t, p, p.Next())
	done(t, p, p.Next())
	done(t, p, p.Final()[0])
	if pending != "" || len(out) > 0 {
		t.Errorf("the removal of %q is pending, and %v are not members", pending, out)
	}
}

func TestMembershipGivesUpOnAServiceThatKnowsNoSuchRequest(t *testing.T) {
	times := 0
	c := asked{nodes: cluster(3), rng: rand.New(rand.NewPCG(1, 1)), replies: func(string, string, string) string { times++; return NotSupported }}
	o := NodeOptions{Targets: []string{TargetOne}}
	f := membershipFault(&o)
	p, err := f.New(c)
	if err != nil {
		t.Fatal(err)
	}
	done(t, p, p.Next())
	if value := string(done(t, p, p.Final()[0])); times != 2 || !strings.Contains(value, NotSupported) {
		t.Errorf("asked %d times, told %s", times, value)
	}
}
