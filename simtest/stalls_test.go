package simtest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/stalls"
	"eddy/internal/sweeps/search"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/broadcast"
)

type (
	stagerMessage interface {
		handle(*stager, *actor.Context[stagerMessage])
	}
	oneValue struct {
		Message int64 `json:"message"`
	}
	allValues struct {
		Messages []int64 `json:"messages"`
	}
	stage struct {
		node.Request[oneValue, node.None]
	}
	readAll struct {
		node.Request[node.None, allValues]
	}
	neighbour struct {
		node.Request[node.None, node.None]
	}
	fromPeer struct {
		node.Request[oneValue, node.None]
	}
	commit struct{}
)

// stager is a broadcast node that stages a value before it commits it. If it overwrites, it loses a value whenever two
// requests share its mailbox.
type stager struct {
	node       *node.Node
	overwrites bool
	accepted   int
	staged     []int64
	own        []int64
	values     []int64
}

func (s *stager) Receive(c *actor.Context[stagerMessage], m stagerMessage) { m.handle(s, c) }

func (m stage) handle(s *stager, c *actor.Context[stagerMessage]) {
	if s.overwrites {
		s.staged = nil
	}
	s.staged, s.accepted = append(s.staged, m.Body.Message), s.accepted+1
	c.Self().Send(commit{})
	m.Reply(node.None{})
}

func (commit) handle(s *stager, _ *actor.Context[stagerMessage]) {
	for _, value := range s.staged {
		for _, id := range s.node.IDs() {
			if id != s.node.ID() {
				s.node.Send(id, "value", oneValue{value})
			}
		}
	}
	s.own, s.values, s.staged = append(s.own, s.staged...), append(s.values, s.staged...), nil
}

func (m fromPeer) handle(s *stager, _ *actor.Context[stagerMessage]) {
	s.values = append(s.values, m.Body.Message)
}
func (m neighbour) handle(*stager, *actor.Context[stagerMessage]) { m.Reply(node.None{}) }
func (m readAll) handle(s *stager, _ *actor.Context[stagerMessage]) {
	m.Reply(allValues{append([]int64{}, s.values...)})
}

func staging(overwrites, invariant bool) Cluster {
	return Cluster{Workload: broadcast.New(), Nodes: 2, TimeLimit: 2 * time.Second, Seeds: 200, Service: func(n *node.Node) error {
		to := actor.Spawn(n, "store", func(c *actor.Context[stagerMessage]) actor.Actor[stagerMessage] {
			s := &stager{node: n, overwrites: overwrites}
			if invariant {
				actor.Invariant(c, "every value is kept", func() error {
					if kept := len(s.staged) + len(s.own); kept != s.accepted {
						return fmt.Errorf("%d of %d are", kept, s.accepted)
					}
					return nil
				})
			}
			return s
		})
		node.Route[stage](n, "broadcast", to)
		node.Route[readAll](n, "read", to)
		node.Route[neighbour](n, "topology", to)
		node.Route[fromPeer](n, "value", to)
		return nil
	}}
}

// failsWith runs a test that must fail and say the given things. It checks that the printed command fails too.
func failsWith(t *testing.T, c Cluster, run func(testing.TB, Cluster), patterns ...string) {
	t.Helper()
	r := record(t, func(tb testing.TB) { run(tb, c) })
	text := r.output.String()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(strings.Join(strings.Fields(text), " ")) {
			t.Errorf("the failure does not match %q:\n%s", pattern, text)
		}
	}
	flags := regexp.MustCompile(`-eddy.seed=(\d+) -eddy.smaller=(\S+)`).FindStringSubmatch(text)
	if !r.failed || flags == nil {
		t.Fatal("the test has not failed with a smaller run")
	}
	defer func() { *seedFlag, *smallerFlag = 0, "" }()
	_, _ = fmt.Sscan(flags[1], seedFlag)
	*smallerFlag = flags[2]
	if again := record(t, func(tb testing.TB) { run(tb, c) }); !again.failed || !strings.Contains(again.output.String(), "INVALID") {
		t.Errorf("the replay: %s", again.output.String())
	}
}

func TestTheDefaultSweepFindsABugThatNeedsTwoRequestsInAMailbox(t *testing.T) {
	failsWith(t, staging(true, false), Run, "values lost", `In this run, n\d store was stalled for \S+ at \d\.\d+ s\. replay`)
	Run(t, staging(false, true))
}

func TestASweepWithoutStallsSaysThatNoRequestWaited(t *testing.T) {
	for name, change := range map[string]func(*Cluster){
		"StallsOff":    func(c *Cluster) { c.Stalls = StallsOff },
		"Also":         func(c *Cluster) { c.Also = func(*testbench.Outcome) error { return nil } },
		"availability": func(c *Cluster) { c.Options = func(o *testbench.Options) { o.Availability = "total" } },
	} {
		c := staging(true, false)
		change(&c)
		if r := record(t, func(tb testing.TB) { Run(tb, c) }); r.failed || !strings.Contains(r.output.String(), "no request ever waited") {
			t.Errorf("%s: want a test that passes and says that no request ever waited, got:\n%s",
				name, r.output.String())
		}
		if c.Stalls = StallsOn; !record(t, func(tb testing.TB) { Run(tb, c) }).failed {
			t.Errorf("%s: StallsOn has no effect", name)
		}
	}
}

func TestAServicesInvariantStopsTheRunAtTheWrongStep(t *testing.T) {
	c := staging(true, true)
	failsWith(t, c, Run, "invariant every value is kept is broken", `when store of n\d handled broadcast`, `That step changed these fields: accepted: \d+ → \d+; staged: \[\d+\] → \[\d+\]`)
	Finds(t, c, "invariant every value is kept is broken")
	Finds(t, c, "values lost")
}

func TestChecksReadTheStateOfActors(t *testing.T) {
	c := staging(false, false)
	service := c.Service
	c.Service, c.Start = nil, func(k *Checks) node.Service {
		k.Sometimes("two values are staged", func() bool {
			s, found := StateOf[*stager](k, "n1", "store")
			return found && len(s.staged) > 1
		})
		return service
	}
	Run(t, c)
}

// twoBroadcasts returns a cluster for an exhaustive search whose two operations are broadcasts.
func twoBroadcasts(overwrites bool) Cluster {
	c := staging(overwrites, false)
	c.Seeds, c.TimeLimit, c.Options = 0, 0, func(o *testbench.Options) { o.Seed = 3 }
	return c
}

func TestAnExhaustiveSearchVariesTheActorsOnRequest(t *testing.T) {
	c := twoBroadcasts(true)
	Exhaustive(t, c)
	c.Stalls = StallsOn
	failsWith(t, c, Exhaustive, "values lost", `a client sends broadcast \d to n\d before n\d store handles `)
	c = twoBroadcasts(false)
	c.Stalls = StallsOn
	Exhaustive(t, c)
	if c.Seeds = 3; !record(t, func(tb testing.TB) { Exhaustive(tb, c) }).failed {
		t.Error("an incomplete search passes")
	}
}

func TestTheSearchAmongActorsReachesEveryOutcomeOfRandomOrders(t *testing.T) {
	c := twoBroadcasts(true)
	for seed := range testscale.Seeds(1, 1, 6) {
		o := c.options(seed)
		o.Seed, o.OperationCount, o.Stalls, o.TimeLimit = seed, 3, stalls.ForEveryOrder(StallsOn), 100*time.Millisecond
		outcome := func(e *search.Exhaustive) string {
			config, _ := c.config(o, nil)
			config.Choose, config.Steps = e.Choose, e.Steps()
			var ops []string
			for _, op := range sim.Run(o, config).History {
				ops = append(ops, fmt.Sprint(op.Process, op.Type, op.F, string(op.Value)))
			}
			return strings.Join(ops, "\n")
		}
		var all []string
		e := search.NewExhaustive(0)
		for more := true; more; more = e.Next() {
			all = append(all, outcome(e))
		}
		distinct := make(map[string]bool)
		for probe := range uint64(300) {
			e.Probe(rand.New(rand.NewPCG(probe, 0)))
			if got := outcome(e); !e.Blocked() && !slices.Contains(all, got) {
				t.Fatalf("seed %d: %d runs have missed the history\n%s", seed, len(all), got)
			} else if !e.Blocked() {
				distinct[got] = true
			}
		}
		if t.Logf("seed %d: %d runs; %d histories at random", seed, len(all), len(distinct)); len(distinct) < 2 {
			t.Errorf("seed %d: the random orders do not differ", seed)
		}
	}
}
