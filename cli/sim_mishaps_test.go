package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/command"
	"eddy/internal/cli/configurations"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/timeline"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/report"
)

type (
	carelessValue struct {
		Message int `json:"message"`
	}
	carelessValues struct {
		Messages []int `json:"messages"`
	}
	carelessMessage  interface{ handle(*careless) }
	carelessTopology struct {
		node.Request[node.None, node.None]
	}
	carelessAdd struct {
		node.Request[carelessValue, node.None]
	}
	carelessRead struct {
		node.Request[node.None, carelessValues]
	}
)

// careless is a broadcast node without peers. It panics at the value 5, and its restart discards all values.
type careless struct{ values []int }

func (m carelessTopology) handle(*careless) { m.Reply(node.None{}) }
func (m carelessRead) handle(s *careless)   { m.Reply(carelessValues{append([]int{}, s.values...)}) }
func (m carelessAdd) handle(s *careless) {
	if s.values = append(s.values, m.Body.Message); m.Body.Message == 5 {
		panic("five")
	}
	m.Reply(node.None{})
}

// carelessService also sends ten messages to a mailbox for three, and ignores the results.
func carelessService(n *node.Node) error {
	to := actor.Spawn(n, "set", func(*actor.Context[carelessMessage]) actor.Actor[carelessMessage] {
		s := &careless{}
		return actor.Func[carelessMessage](func(_ *actor.Context[carelessMessage], m carelessMessage) { m.handle(s) })
	})
	small := actor.Spawn(n, "small", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) {})
	}, actor.Capacity(3), actor.WhenFull(actor.Reject))
	for i := range 10 {
		small.Send(i)
	}
	node.Route[carelessTopology](n, "topology", to)
	node.Route[carelessAdd](n, "broadcast", to)
	node.Route[carelessRead](n, "read", to)
	return nil
}

func TestReportBeginsWithPanicsRestartsAndRejections(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("broadcast", 1), "")
	s.Actors.Service = carelessService
	const panicked = `1 panic at sim_mishaps_test.go:\d+ \(five\): 1 in set on n0 at \d`
	out := s.Run() // This run has no logs.
	var text bytes.Buffer
	if err := report.Terminal(&text, out.Results, out.Meta); err != nil {
		t.Fatal(err)
	}
	eddytest.ExpectMatches(t, text.String(), `What the actors did `+panicked+`.* 1 restart.* 1 in set on n0 .* dropped 7 messages: 7 in small on n0 .* ok fraction`)

	out = s.Record(t.TempDir(), nil)
	eddytest.ExpectMatches(t, strings.Join(stored.ActorProblems(out.Meta.Dir), " "), panicked, `\. 1 restart.* 1 in set on n0`, `at least 4 messages: 4 in small on n0`)
	command.ExplainRun(s, &out)
	eddytest.ExpectMatches(t, out.Meta.Cause, `actor set panicked at sim_mishaps_test.go:\d+: five`, `Restarts on n0 discarded the state of set at \d`)
	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	text.Reset()
	if err := timeline.List(&text, model.Of(run), trace.Filter{Event: trace.Panic}, 0, false); err != nil {
		t.Fatal(err)
	}
	eddytest.ExpectMatches(t, text.String(), `mishaps_test.go:\d+`)
}

func TestEachKindOfWarningOfTheRuntimeIsReportedOnce(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("broadcast", 3), "")
	s.Actors.Service = func(n *node.Node) error {
		n.Log().Warn("the program's own warning")
		tasks.Handle(n, "topology", func(*tasks.Task, node.None) (node.None, error) { return node.None{}, nil })
		tasks.Handle(n, "broadcast", func(*tasks.Task, struct{ Message bool }) (node.None, error) { return node.None{}, nil })
		return nil
	}
	out := s.Record(t.TempDir(), nil)
	for _, lines := range [][]string{out.Meta.Actors, stored.ActorProblems(out.Meta.Dir), s.Show(nil).Meta.Actors} {
		const warned = "The runtime warned on n0 and 2 other nodes: "
		eddytest.ExpectMatches(t, strings.Join(lines, " "),
			`^`+warned+`refused a request [^.]*type: broadcast[^.]*\)\. `+warned+`unknown type of message \(type: read[^.]*\.$`)
	}
}

func TestExitOfASlowActorAfterTheLastRequestIsFound(t *testing.T) {
	t.Parallel()
	t.Run("flag", func(t *testing.T) { expectLateExit(t, []string{"fragile:service-time=1ms"}, 0) })
	t.Run("option", func(t *testing.T) { expectLateExit(t, nil, time.Millisecond) })
}

// expectLateExit checks that a run is invalid if its last request makes the actor "fragile" exhaust its restarts.
func expectLateExit(t *testing.T, overrides []string, serviceTime time.Duration) {
	o := eddytest.ShortOptions("echo", 1)
	o.Stalls, o.Overrides = "off", overrides
	s := eddytest.Simulation(t, o, "")
	requests, fatal := 0, 0
	type body struct {
		Echo string `json:"echo"`
	}
	s.Actors.Service = func(n *node.Node) error {
		fragile := actor.Spawn(n, "fragile", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { panic("injected") })
		}, actor.Restarts(1, time.Hour), actor.ServiceTime(serviceTime))
		fragile.Send(0)
		tasks.Handle(n, "echo", func(_ *tasks.Task, b body) (body, error) {
			if requests++; requests == fatal {
				fragile.Send(0)
			}
			return b, nil
		})
		return nil
	}
	for want := range 2 { // The first run counts the requests.
		if out := s.Run(); out.Err != nil || len(out.Results.Problems) != want {
			t.Errorf("error %v, problems %+v, want %d", out.Err, out.Results.Problems, want)
		}
		requests, fatal = 0, requests
	}
}

func TestFaultThatNeverActsIsReported(t *testing.T) {
	t.Parallel()
	for _, fault := range slices.Concat(nemesis.Known(), nemesis.Maintenance()) {
		warned := func(o testbench.Options, target, nodeArgs string) bool {
			f, targets := &o.Faults, []string{target}
			f.Kill.Targets, f.Pause.Targets, f.Skew.Targets, f.Disk.Targets, f.Membership.Targets = targets, targets, targets, targets, targets
			o.Nemesis, o.NemesisInterval, o.LatencyMs = append(o.Nemesis, fault), 300*time.Millisecond, 5
			out := eddytest.Simulation(t, o, nodeArgs).Run()
			if out.Err != nil {
				t.Fatal(fault, out.Err)
			}
			return strings.Contains(strings.Join(out.Untested, " "), "--nemesis "+fault+", which affected no")
		}
		if warned(eddytest.ShortOptions("broadcast", 3), nemesis.TargetOne, "--data simulated") {
			t.Errorf("%s has acted, but is reported as untested", fault)
		}
		idle, nodeArgs := eddytest.ShortOptions("echo", 3), ""
		if fault == nemesis.FaultDisk {
			idle.Workload, nodeArgs = "broadcast", "--data simulated"
		}
		if fault == nemesis.FaultPartition {
			idle.Concurrency = "1" // Clients on both sides would test it.
		}
		idle.Nemesis = []string{nemesis.FaultRoll} // Its stops are no kills.
		if slices.Contains(nemesis.Known(), fault) && !warned(idle, nemesis.TargetMinorityThird, nodeArgs) {
			t.Errorf("%s has not acted, but is not reported", fault)
		}
	}
	o := eddytest.ShortOptions("echo", 3)
	o.Nemesis, o.NemesisInterval = []string{nemesis.FaultRoll, nemesis.FaultReplace}, time.Hour // There is only one window.
	eddytest.ExpectMatches(t, strings.Join(eddytest.Simulation(t, o, "").Run().Untested, " "), `^The run does not test --nemesis \w+, which affected no node\.$`)
}

func TestResultsFileListsFaultsThatNeverActed(t *testing.T) {
	t.Parallel()
	for target, want := range map[string]int{nemesis.TargetMinorityThird: 1, nemesis.TargetOne: 0} {
		o := eddytest.ShortOptions("echo", 3)
		o.Nemesis, o.NemesisInterval, o.Faults.Pause.Targets = []string{nemesis.FaultPause}, 300*time.Millisecond, []string{target}
		text, err := os.ReadFile(filepath.Join(eddytest.Simulation(t, o, "").Record(t.TempDir(), nil).Meta.Dir, stored.ResultsFile))
		if err != nil {
			t.Fatal(err)
		}
		var results struct{ Untested []string }
		if err := json.Unmarshal(text, &results); err != nil || len(results.Untested) != want {
			t.Errorf("%s: untested is %q (%v), want %d entries", target, results.Untested, err, want)
		}
	}
}

func TestSteadyLossThatLosesNothingIsReported(t *testing.T) {
	t.Parallel()
	for workload, want := range map[string]string{"echo": "The run does not test --p-loss, which affected no message.", "broadcast": ""} {
		o := eddytest.ShortOptions(workload, 3)
		o.Loss = 0.5
		if got := strings.Join(eddytest.Simulation(t, o, "").Run().Untested, " "); got != want {
			t.Errorf("%s: got %q, want %q", workload, got, want)
		}
	}
}

func TestTraceCountsAndFollowsStoreRequests(t *testing.T) {
	t.Parallel()
	o := eddytest.ShortOptions("kafka", 2)
	o.Concurrency, o.Rate, o.TimeLimit, o.LatencyMs = "4n", 200, time.Second, 5
	s := eddytest.Simulation(t, o, "--strategy cas")
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: 64}
	out := s.Record(t.TempDir(), nil)
	logs, _ := filepath.Glob(filepath.Join(out.Meta.Dir, stored.LogDir, "*.log"))
	for _, paths := range [][]string{{out.Meta.Dir}, logs} {
		run, err := trace.Open(paths...)
		if err != nil {
			t.Fatal(err)
		}
		summary, err := overview.Summarise(model.Of(run))
		if err != nil {
			t.Fatal(err)
		}
		var text bytes.Buffer
		if err := summary.WriteText(&text); err != nil || int(summary.Messages) != out.Results.Net.Servers.MsgCount {
			t.Errorf("%d messages, but the report has %d: %v", summary.Messages, out.Results.Net.Servers.MsgCount, err)
		}
		eddytest.ExpectMatches(t, text.String(), `lin-kv cas [\d,]+ \d.* ms - - \d+ with code 22`, `lin-kv read \d+ \d\S* ms \d\S* ms \d\S* ms - `)

		key, err := timeline.Follow(model.Of(run), "kafka/0/9")
		if err != nil || key.Empty() {
			t.Fatalf("the key has no records: %v", err)
		}
		for _, step := range key.Steps[len(key.Steps)*3/4:] {
			if step.Actor != trace.Stdout || step.Type != "read" {
				continue
			}
			text.Reset()
			if request, err := timeline.Follow(model.Of(run), step.ID); err != nil || request.WriteText(&text) != nil || !strings.Contains(text.String(), "from lin-kv") {
				t.Errorf("%s has no reply: %v\n%s", step.ID, err, text.String())
			}
		}
	}
}

func TestSearchForHeavierLoadStopsAtAnInterrupt(t *testing.T) {
	t.Parallel()
	axis := ranking.Axis{Flag: "gossip/link/*:mailbox", Values: []string{"2"}, OfTest: true}
	all := configurations.Set{Program: eddy, Options: eddytest.ShortOptions("broadcast", 3), NodeArgs: []string{"--strategy=flood"}, Axes: []ranking.Axis{axis}}
	light := &ranking.LightLoad{Values: axis.Values, Pattern: "gossip/link/*", Size: 2}
	interrupts := make(chan os.Signal, 1)
	interrupts <- os.Interrupt
	if flags, neverFills := all.HeavierLoad(light, interrupts); flags != nil || neverFills {
		t.Errorf("the search has continued, and found %v", flags)
	}
}
