package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/machine"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/broadcast"
)

// greeter is a broadcast node that greets all nodes at init. It notes when each event first occurs.
type greeter struct {
	Process
	simulator *actor.Simulator
	out       func([]byte)
	first     map[string]time.Duration
	greetings int
	err       error
}

func (g *greeter) Err() error { return g.err }
func (g *greeter) Pause()     { g.first["pause"] = g.simulator.Elapsed() }
func (g *greeter) Resume()    {}

func (g *greeter) Feed(line []byte) {
	var m struct {
		Src, Dest string
		Body      struct {
			Type  string
			ID    int      `json:"msg_id"`
			Nodes []string `json:"node_ids"`
		}
	}
	g.err = json.Unmarshal(line, &m)
	if _, seen := g.first[m.Body.Type]; !seen {
		g.first[m.Body.Type] = g.simulator.Elapsed()
	}
	if m.Body.Type == "hello" {
		g.greetings++
		return
	}
	for _, peer := range m.Body.Nodes {
		g.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"hello"}}`, m.Dest, peer))
	}
	g.out(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"%s_ok","in_reply_to":%d}}`, m.Dest, m.Src, m.Body.Type, m.Body.ID))
}

func jitteredOptions() testbench.Options {
	o := testbench.Defaults(workload.Workloads{broadcast.New()})
	o.NodeCount, o.TimeLimit, o.Seed, o.Jitter = 5, time.Second, 1, machine.Jitter
	return o
}

// runGreeters runs nodes that have failed from the start, unless failure is nil.
func runGreeters(o testbench.Options, failure error) (map[string]*greeter, testbench.Outcome) {
	nodes := make(map[string]*greeter)
	return nodes, Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
		nodes[id] = &greeter{simulator: w, out: out, first: map[string]time.Duration{"start": w.Elapsed()}, err: failure}
		return nodes[id]
	}})
}

func timesOf(nodes map[string]*greeter, event string) (times []time.Duration) {
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		times = append(times, nodes[id].first[event])
	}
	return times
}

func TestNodesAreSetUpAtDifferentTimesOnlyWithJitter(t *testing.T) {
	for jitter, want := range map[time.Duration]int{0: 1, machine.Jitter: 5} {
		o := jitteredOptions()
		o.Jitter = jitter
		nodes, _ := runGreeters(o, nil)
		o.Rate, o.LatencyMs = 50, 20
		others, _ := runGreeters(o, nil)
		for _, event := range []string{"start", "init", "topology"} {
			if times := timesOf(nodes, event); len(slices.Compact(slices.Sorted(slices.Values(times)))) != want {
				t.Errorf("jitter %v: %s at %v, want %d different times", jitter, event, times, want)
			}
		}
		if got, want := timesOf(others, "start"), timesOf(nodes, "start"); !slices.Equal(got, want) {
			t.Errorf("jitter %v: another configuration starts at %v instead of %v", jitter, got, want)
		}
	}
}

func TestMessagesAndActionsWaitUntilANodeHasStarted(t *testing.T) {
	o := jitteredOptions()
	o.Actions = []action.Action{{Do: action.DoPause, Nodes: o.Nodes()}}
	nodes, _ := runGreeters(o, nil)
	for _, id := range o.Nodes() {
		n := nodes[id]
		late := n.first["pause"] - setupTime(&o) // The topology may have waited behind a greeting.
		if n.greetings != 5 || n.first["hello"] <= n.first["init"] || late < 0 || late > time.Millisecond {
			t.Errorf("%s got %d of 5 greetings, and the events %v; the setup takes %v", id, n.greetings, n.first, setupTime(&o))
		}
	}
}

func TestNodesThatFailFromTheStartAreReportedTogether(t *testing.T) {
	_, out := runGreeters(jitteredOptions(), errors.New("no such flag"))
	if text := fmt.Sprint(out.Err); !strings.HasPrefix(text, "node n0 exited") || !strings.HasSuffix(text, "did the same.") {
		t.Errorf("got %q, want one error that says that n0 exited and that the others did the same", text)
	}
}

// crasher is a node that exits some time after it has received a request of one type, and logs the time.
type crasher struct {
	*scripted
	bench   Bench
	request string
	delay   time.Duration
}

func (n *crasher) Close()         {}
func (n *crasher) Attach(b Bench) { n.bench = b }

func (n *crasher) Feed(line []byte) {
	if !strings.Contains(string(line), n.request) {
		n.scripted.Feed(line)
		return
	}
	n.after(n.delay, func() { n.bench.Exited("exit status 1", []string{fmt.Sprintf("%d no luck", n.simulator.Elapsed())}) })
}

func TestCrashDuringSetupIsBlamedOnTheSameNodesWithEitherTiming(t *testing.T) {
	for _, c := range []struct {
		request, nodes string
		delay          time.Duration
		want           string
	}{
		{"init", "n", 0, `^node n0 .* to init.*\n.*\n24 other nodes did the same.$`},
		{"init", "n", time.Second, `^node n0 .* to init.*\n.*\n24 other nodes did the same.$`},
		{"topology", "n", 0, `^node n0 .* to topology.*\n.*\n24 other nodes did the same.$`},
		{"init", "n7", 0, `^node n7 .* to init.*\n.*no luck$`},
	} {
		for _, jitter := range []time.Duration{0, machine.Jitter} {
			o := jitteredOptions()
			o.NodeCount, o.Jitter = 25, jitter
			out := Run(o, Config{Start: func(w *actor.Simulator, id string, out func([]byte)) Process {
				n := &scripted{simulator: w, id: id, out: out}
				if strings.HasPrefix(id, c.nodes) {
					return &crasher{scripted: n, request: c.request, delay: c.delay}
				}
				return n
			}})
			if !regexp.MustCompile(c.want).MatchString(fmt.Sprint(out.Err)) {
				t.Errorf("%+v, jitter %v: %v", c, jitter, out.Err)
			}
		}
	}
}
