//go:build check

package overload

import (
	"cmp"
	"flag"
	"fmt"
	"strconv"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/network"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

var (
	runs     = flag.Uint64("runs", 0, "number of drawn runs; 0 for a sample")
	onlySeed = flag.Uint64("seed", 0, "draw only this seed")
)

const (
	// warmUp is the time at which the load begins. By then Raft has a leader.
	warmUp = 6 * time.Second
	// maxMailbox is the longest that a mailbox may get. Without admission, a backlog grows by thousands of messages.
	maxMailbox = 1100
	// minRecovered is the share of the requests that must be served two timeouts after the overload.
	minRecovered = 0.9
)

// seeds returns the seeds that the flags select, or else a sample with the sizes of [testscale.Sweep].
func seeds(short, usual, gate, deep uint64) (all []uint64) {
	if *onlySeed > 0 {
		return []uint64{*onlySeed}
	}
	for i := range cmp.Or(*runs, testscale.Size(short, usual, gate, deep)) {
		all = append(all, testscale.Offset()+i+1)
	}
	return all
}

func TestDrawnRunsKeepServing(t *testing.T) {
	var faultless, halfOfCapacity, recovered int
	for _, seed := range seeds(3, 5, 10, 60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := draw(seed)
			r := s.check(t, s.calibrate(t))
			if s.fault == "" {
				faultless++
				if r.goodput >= 0.5*min(s.load, 1) {
					halfOfCapacity++
				}
				if r.soonAfter >= 0.95 {
					recovered++
				}
			}
		})
	}
	t.Logf("Of %d runs without faults, %d served half of their capacity, or of a lower load; %d served 95 %% of the requests one timeout later.",
		faultless, halfOfCapacity, recovered)
}

// Each row of the strategy tables gets twice its capacity, which the actor that serves its clients limits.
func TestClaims(t *testing.T) {
	for _, row := range strategies.All() {
		t.Run(row.Workload+"/"+row.Name, func(t *testing.T) {
			s := scenario{
				workload: row.Workload, flags: row.Flag(), seed: 1 + testscale.Offset(), nodes: row.Nodes(3),
				distribution: network.Constant, overrides: []string{row.Actor + ":service-time=8ms"}, load: 2,
			}
			if row.Accepts("window") { // See subject.interval.
				s.flags += " --window 100ms"
			}
			s.check(t, s.calibrate(t))
		})
	}
}

// In this run, kafka's final polls name more keys than a node can read from lin-kv before a poll times out.
func TestPollOfManyKeysReturnsThemAll(t *testing.T) {
	s := scenario{
		workload: "kafka", flags: "--strategy cas", seed: 5, nodes: 5, latencyMs: 10, distribution: network.Exponential,
		serviceTime: 6900 * time.Microsecond, overrides: []string{"stdout:service-time=13.8ms"}, load: 4.5,
	}
	s.check(t, s.calibrate(t))
}

// table lists fixed clusters of three nodes, whose actors are equally slow.
var table = []struct {
	subject
	serviceTime time.Duration
}{
	{subject{workload: "broadcast", flags: "--strategy paced"}, 10 * time.Millisecond},
	{subject{workload: "g-counter", flags: "--strategy crdt"}, 10 * time.Millisecond},
	{subject{workload: "g-counter", flags: "--strategy seq-kv"}, 10 * time.Millisecond},
	{subject{workload: "kafka", flags: "--strategy leaderless"}, 10 * time.Millisecond},
	{subject{workload: "kafka", flags: "--strategy cas"}, 10 * time.Millisecond},
	{subject{workload: "kafka", flags: "--strategy raft --latency 100ms --batch 50ms"}, 10 * time.Millisecond},
	{subject{workload: "lin-kv"}, time.Millisecond},
	{subject{workload: "broadcast", flags: starter}, 10 * time.Millisecond},
	{subject{workload: "g-counter", flags: starter}, 10 * time.Millisecond},
	{subject{workload: "kafka", flags: starter}, 10 * time.Millisecond},
	{subject{workload: "lin-kv", flags: starter}, 2 * time.Millisecond},
}

// The gate runs each row at twice its capacity. With -v, the test also runs ten times the capacity.
func TestTableKeepsMostOfItsCapacity(t *testing.T) {
	loads := []float64{2}
	if testing.Verbose() {
		loads = append(loads, 10)
	}
	for _, row := range testscale.Cases(table, 3) {
		t.Run(row.workload+" "+row.flags, func(t *testing.T) {
			s := scenario{subject: row.subject, seed: 1, nodes: 3, distribution: network.Constant, serviceTime: row.serviceTime}
			s.overrides = []string{"stdout:service-time=0s"}
			c := s.calibrate(t)
			for _, s.load = range loads {
				if r := s.check(t, c); r.goodput < 0.85 {
					t.Errorf("at %v times the capacity, the goodput is %.0f %% of it", s.load, 100*r.goodput)
				}
			}
		})
	}
}

// capacity is what a cluster serves per second if it has a moderate number of clients that wait for their replies.
type capacity struct {
	requests   float64
	operations float64 // some operations of a workload need no request, or several
}

func (s scenario) calibrate(t *testing.T) capacity {
	service, o := s.build(t)
	const end = warmUp + 4*time.Second
	o.OpenLoop, o.Rate, o.Concurrency, o.TimeLimit, o.Recovery = false, 10, "20n", time.Minute, 0
	o.Actions = parse(t, fmt.Sprintf("%v rate 100000; %v end", warmUp-2*time.Second, end))
	seen := newRequests(&o)
	operations := &operationCounter{requests: seen, from: warmUp, to: end}
	config := sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}.Config(nil)
	s.runUntil(t, o, config, operations)
	offered, _ := seen.offered(warmUp, end)
	c := capacity{requests: seen.goodput(warmUp, end)}
	if c.requests == 0 {
		t.Fatalf("%v: the cluster serves nothing", s)
	}
	c.operations = c.requests * float64(operations.count) / (end - warmUp).Seconds() / offered
	return c
}

// runUntil runs a simulation until the end of the span in which operations are counted.
func (s scenario) runUntil(t *testing.T, o testbench.Options, config sim.Config, operations *operationCounter) {
	config.Recorder = operations
	config.Attend = func(c *testbench.Runner) {
		if operations.isOver {
			c.Interrupt() // The final reads and the verdict are not needed.
		}
	}
	if out := sim.Run(o, config); out.Err != nil {
		t.Fatalf("%v: %v", s, out.Err)
	}
}

// result holds the metrics of a run.
type result struct {
	goodput   float64 // towards the end of the load, as a share of the capacity
	soonAfter float64 // the share of the requests that were served one timeout after the load
}

// check runs a scenario: half of the capacity, then the load for three timeouts, and then less than the capacity.
func (s scenario) check(t *testing.T, c capacity) result {
	service, o := s.build(t)
	seen := newRequests(&o)
	timeout := seen.timeout
	calm := warmUp + 3*timeout
	calmRate := c.operations / 2
	if s.workload == "lin-kv" { // While most of its clients are idle, this workload uses only the first node.
		calmRate /= float64(s.nodes)
	}
	// A service that works in batches may still be busy at half of its capacity, so the recovery is checked at a quarter.
	script := fmt.Sprintf("%v rate %.1f; %v rate %.1f; %v rate %.1f; %v end",
		warmUp, s.load*c.operations, calm, calmRate, calm+timeout*8/5, calmRate/2, calm+3*timeout)
	if s.fault != "" {
		script += fmt.Sprintf("; %v %s; %v %s", warmUp+timeout/2, s.fault, warmUp+timeout*3/2, s.repair)
	}
	o.Actions, o.Rate, o.TimeLimit, o.Recovery = parse(t, script), calmRate, time.Minute, 20*time.Second
	// No request has to wait for a free client.
	clients := int(max(s.load, 1)*c.requests*timeout.Seconds()*1.2) / s.nodes
	o.Concurrency = strconv.Itoa(clients+clients%2+2) + "n"

	var nodes []*node.Simulated
	config := sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}.Config(nil)
	core, warnings := observer.New(zap.WarnLevel)
	start := startWith(service, node.Options{ClientTimeout: timeout, Actors: s.overrides, Log: zap.New(core)})
	config.Recorder, config.Start = seen, func(w *actor.Simulator, id string, out func([]byte)) sim.Process {
		p := start(w, id, out)
		nodes = append(nodes, p.(*node.Simulated))
		return p
	}
	var longest actor.Stats
	config.Simulator = func(w *actor.Simulator) {
		w.At(calm+3*timeout, func() {
			for _, n := range nodes {
				for _, stats := range n.Stats() {
					if stats.Deepest > longest.Deepest {
						longest = stats
					}
				}
			}
		})
	}
	out := sim.Run(o, config)
	if out.Err != nil {
		t.Fatalf("%v: %v", s, out.Err)
	}
	r := result{goodput: seen.goodput(calm-timeout, calm) / c.requests}
	_, r.soonAfter = seen.offered(calm+timeout, calm+timeout*8/5)
	t.Logf("%v: capacity %.0f/s, goodput %.0f %%, %.0f %% served one timeout later, longest mailbox %d",
		s, c.requests, 100*r.goodput, 100*r.soonAfter, longest.Deepest)

	if out.Results.Valid != checker.Valid {
		t.Errorf("the run is not valid: %.400s", fmt.Sprintf("%s %+v %+v", out.Results.Unjudged, out.Results.Problems, out.Results.Workload))
	}
	if longest.Deepest == 0 || longest.Deepest > maxMailbox {
		t.Errorf("the longest mailbox is that of %q, with %d messages", longest.Path, longest.Deepest)
	}
	if seen.late > 0 {
		t.Errorf("%d replies came after their client's timeout", seen.late)
	}
	if s.flags != starter {
		excused := droppedByOutput(warnings)
		seen.expectReplies(t, func(q request) bool { return q.hasReply || !excused[q.client] })
	}
	if _, share := seen.offered(calm+2*timeout, calm+3*timeout); share < minRecovered {
		t.Errorf("two timeouts after the load, only %.0f %% of the requests are served", 100*share)
	}
	return r
}

// droppedByOutput returns the clients to which the service replied in time, but whose reply the slow output could not
// write in time. That is a limit of docs/node.md. The warning about a reply that was late itself names its request.
func droppedByOutput(warnings *observer.ObservedLogs) map[string]bool {
	clients := make(map[string]bool)
	for _, w := range warnings.FilterMessageSnippet("reply dropped").All() {
		if fields := w.ContextMap(); fields["in_reply_to"] == nil {
			clients[fmt.Sprint(fields["dest"])] = true
		}
	}
	return clients
}

// startWith returns a function that starts simulated nodes with the given options.
func startWith(service node.Service, o node.Options) func(*actor.Simulator, string, func([]byte)) sim.Process {
	return func(w *actor.Simulator, id string, out func([]byte)) sim.Process {
		return node.Simulate(w, id, service, func(l node.Line) { out(l.Data[:len(l.Data)-1]) }, o)
	}
}

func parse(t *testing.T, script string) []action.Action {
	actions, err := action.Parse(script)
	if err != nil {
		t.Fatal(err)
	}
	return actions
}
