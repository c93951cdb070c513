package search

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"eddy/testbench"
)

// model is a cluster in which the messages that a node sends depend on its entire history.
type model struct {
	nodes   int
	sends   int // a node sends messages only while its history is at most this long
	ticks   int
	history [][]string // the events at each node
	pending []testbench.Choice
	sent    map[[2]string]int
	steps   int
}

func newModel(nodes, sends, ticks int) *model {
	m := &model{nodes: nodes, sends: sends, ticks: ticks, history: make([][]string, nodes), sent: make(map[[2]string]int)}
	m.send(0, 1%nodes)
	m.send(0, 2%nodes)
	m.send(1, 0)
	return m
}

func (m *model) send(from, to int) {
	link := [2]string{fmt.Sprint("n", from), fmt.Sprint("n", to)}
	m.sent[link]++
	m.pending = append(m.pending, testbench.Choice{Step: testbench.StepDeliver, Src: link[0], Dest: link[1], Number: m.sent[link],
		Touches: 1 << to, Since: m.steps})
}

// happens appends an event to a node's history, and lets the node react to it.
func (m *model) happens(node int, what string) {
	m.history[node] = append(m.history[node], what)
	h := fnv.New32a()
	fmt.Fprint(h, node, m.history[node])
	for i := range int(h.Sum32()>>8) % 2 {
		if len(m.history[node]) <= m.sends {
			m.send(node, (node+1+i)%m.nodes)
		}
	}
}

// choices returns the possible next steps of a run, or nothing if the run has finished.
func (m *model) choices(faults bool) []testbench.Choice {
	for len(m.pending) == 0 && m.ticks > 0 {
		m.tick()
	}
	all := slices.Clone(m.pending)
	for _, c := range m.pending {
		if faults {
			lost := c
			lost.Step, lost.Touches = testbench.StepLose, 0
			all = append(all, lost)
		}
	}
	if faults && len(m.pending) > 0 && m.ticks > 0 {
		all = append(all, testbench.Choice{Step: testbench.StepWait, Touches: ^uint64(0)})
	}
	for i := range all {
		all[i].At = m.steps
	}
	return all
}

func (m *model) tick() {
	m.ticks--
	for node := range m.nodes {
		m.happens(node, "tick")
	}
}

func (m *model) do(c testbench.Choice) {
	m.steps++
	if c.Step == testbench.StepWait {
		m.tick()
		return
	}
	m.pending = slices.DeleteFunc(m.pending, func(p testbench.Choice) bool {
		return p.Src == c.Src && p.Dest == c.Dest && p.Number == c.Number
	})
	if c.Step == testbench.StepDeliver {
		m.happens(int(c.Dest[1]-'0'), fmt.Sprint(c.Src, c.Number))
	}
}

// outcome returns the sequence of events at each node, as text.
func (m *model) outcome() string {
	var all []string
	for _, h := range m.history {
		all = append(all, strings.Join(h, " "))
	}
	return strings.Join(all, "; ")
}

// everyOutcome collects the outcomes of all orders by brute force, without pruning any.
func everyOutcome(make func() *model, path []testbench.Choice, faults int, found map[string]int) {
	m := make()
	left := faults
	for _, c := range path {
		m.choices(faults > 0)
		m.do(c)
		if c.Fault() {
			left--
		}
	}
	next := m.choices(faults > 0)
	if len(next) == 0 {
		found[m.outcome()]++
	}
	for _, c := range next {
		if !c.Fault() || left > 0 {
			everyOutcome(make, append(path[:len(path):len(path)], c), faults, found)
		}
	}
}

// explored returns the outcomes that an exhaustive search finds, and the number of its runs.
func explored(make func() *model, faults int) (found map[string]int, runs int) {
	found = map[string]int{}
	e := NewExhaustive(faults)
	for more := true; more; more = e.Next() {
		runs++
		m := make()
		for {
			next := m.choices(faults > 0)
			if len(next) == 0 {
				found[m.outcome()]++
				break
			}
			i := e.Choose(next)
			if i < 0 {
				break
			}
			m.do(next[i])
		}
	}
	return found, runs
}

func TestAnExhaustiveSearchReachesEveryOutcome(t *testing.T) {
	for _, scope := range []struct{ nodes, sends, ticks, faults int }{
		{2, 2, 0, 0}, {3, 1, 0, 0}, {3, 1, 1, 0}, {2, 2, 1, 1}, {3, 1, 1, 1}, {3, 1, 0, 2}, {2, 1, 2, 2},
	} {
		create := func() *model { return newModel(scope.nodes, scope.sends, scope.ticks) }
		all := map[string]int{}
		everyOutcome(create, nil, scope.faults, all)
		found, runs := explored(create, scope.faults)
		orders := 0
		for _, n := range all {
			orders += n
		}
		t.Logf("%+v: %d outcomes of %d orders, in %d runs", scope, len(all), orders, runs)
		if !slices.Equal(slices.Sorted(maps.Keys(all)), slices.Sorted(maps.Keys(found))) {
			t.Errorf("%+v: %d outcomes of %d were found", scope, len(found), len(all))
		}
		if scope.faults == 0 && orders > 20 && runs >= orders {
			t.Errorf("%+v: %d runs were made for %d orders", scope, runs, orders)
		}
	}
}

func TestProbesEstimateTheNumberOfRuns(t *testing.T) {
	create := func() *model { return newModel(3, 1, 0) }
	_, runs := explored(create, 0)
	e, random, sum := NewExhaustive(0), rand.New(rand.NewPCG(1, 1)), 0.0
	const probes = 4000
	for range probes {
		e.Probe(random)
		m := create()
		for next := m.choices(false); len(next) > 0; next = m.choices(false) {
			i := e.Choose(next)
			if i < 0 {
				break
			}
			m.do(next[i])
		}
		sum += e.Estimate()
	}
	if about := sum / probes; about < 0.8*float64(runs) || about > 1.2*float64(runs) {
		t.Errorf("estimated %.0f runs of %d", about, runs)
	}
}
