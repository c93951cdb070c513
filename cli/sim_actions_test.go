package cli

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/history"
)

const everyAction = `1s drop 60; 1.1s delay 80 300ms; 2s cut n0,n1 n2,n3,n4; 3s heal n0 n2; 4s heal; 4.5s kill n2,n3; 5s restart n2,n3; 6s pause n1; 7s resume n1; ` +
	`7s skew n4 -2s; 8s rate 50; 8.5s latency 10; 9.5s end`

func TestActionsMakeTheSameRunAgain(t *testing.T) {
	t.Parallel()
	s := eddytest.ByHand(t, "broadcast", "", everyAction+"; 3s ask n4 broadcast 7777")
	first, second := eddytest.Files(t, s), eddytest.Files(t, s)
	for name, text := range first {
		if !bytes.Equal(text, second[name]) {
			t.Errorf("%s differs", name)
		}
	}
	if history := string(first["history.jsonl"]); !strings.Contains(history, "7777") || !strings.Contains(history, `["isolated",{"n0":["n2","n3","n4"]`) {
		t.Errorf("the history lacks what was done by hand:\n%.2000s", history)
	}
}

func TestWhatActionsBreakIsMendedBeforeTheRunIsJudged(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, actions string }{
		{"broadcast", everyAction}, {"broadcast", "2s kill n0; 2s restart n0; 2s kill n0"}, {"broadcast", "2s cut n0 n1,n2,n3,n4; 3s pause n4; 3s skew n1 1h"}, {"kafka", "2s cut n0,n1 n2,n3,n4; 3s pause n2"},
		{"g-set", "2s cut n0 n1,n2,n3,n4; 5s end"}, {"lin-kv", "5s cut n0,n1 n2,n3,n4; 6s kill n3; 7s pause n4"},
	} {
		s := eddytest.ByHand(t, c.workload, "", c.actions)
		s.Options.KillsForget = true
		if out := s.Run(); out.Err != nil || out.Results.Valid != checker.Valid {
			t.Errorf("%s with %s: %v, %v %v", c.workload, c.actions, out.Results.Valid, out.Err, out.Results.Problems)
		}
	}
}

func TestTheExampleOfEachOperationCanBeAsked(t *testing.T) {
	t.Parallel()
	for _, w := range eddy.Workloads {
		for _, c := range w.Calls {
			if c.Example == "" {
				continue
			}
			s := eddytest.ByHand(t, w.Name, "", "1s ask n0 "+c.F+" "+c.Example+"; 2s end")
			s.Options.NodeCount, s.Options.Recovery = 3, time.Second
			out := s.Run()
			if asked := slices.ContainsFunc(out.History, func(op history.Op) bool { return op.F == c.F && string(op.Value) == c.Example }); !asked || out.Err != nil {
				t.Errorf("%s %s %s: asked %v, %v", w.Name, c.F, c.Example, asked, out.Err)
			}
		}
	}
}

func TestACutLosesWhatIsNotSentAgain(t *testing.T) {
	t.Parallel()
	const unacknowledged = "--strategy flood --ack none"
	if out := eddytest.ByHand(t, "broadcast", unacknowledged, "").Run(); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Fatalf("without an action: %v %v", out.Results.Valid, out.Err)
	}
	out := eddytest.ByHand(t, "broadcast", unacknowledged, "2s cut n0 n1,n2,n3,n4; 4s heal").Run()
	if sim.Failure(&out) != "values lost" {
		t.Errorf("it fails as %q", sim.Failure(&out))
	}
}

func TestAActionThatDoesNothingIsTold(t *testing.T) {
	t.Parallel()
	out := eddytest.ByHand(t, "broadcast", "", "2s restart n0; 3s resume n1; 4s drop 999999; 5s pause n0; 5s pause n0; 15s kill n0").Run()
	for _, want := range []string{
		`"15s kill n0" had no effect: the workload had already finished`, `"2s restart n0" had no effect: none of its nodes was down`, `"3s resume n1" had no effect: none of its nodes was paused`,
		`"4s drop 999999" had no effect: the message was not in flight`, `"5s pause n0" had no effect: none of its nodes was running`,
	} {
		if text := strings.Join(out.Meta.Warnings, "\n"); !strings.Contains(text, want) {
			t.Errorf("the warnings lack %q:\n%s", want, text)
		}
	}
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Actions = "echo", []action.Action{{Do: action.DoKill, Nodes: []string{"n9"}}}
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), `unknown node "n9"`) {
		t.Errorf("an action to a node that is not there: %v", err)
	}
}

// The hub of a star of counters is killed after its last client request. Unless it starts the handshake itself, its
// neighbours assume that it still has the state of its earlier incarnation.
func TestAHubThatNoClientComesToGreetsItsNeighbours(t *testing.T) {
	t.Parallel()
	s := eddytest.ByHand(t, "g-counter", "--data simulated", "0s kill n0; 0s restart n0; 900ms kill n1; 900ms restart n1; 1.1s kill n0; 1.1s restart n0")
	o := &s.Options
	o.Seed, o.IndependentStreams, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs, o.LatencyDist = 1000001, true, 4, 10, 1100*time.Millisecond, 10, "exponential"
	if out := s.Run(); out.Err != nil || out.Results.Valid != checker.Valid {
		t.Errorf("got %v, %v, want a valid run", out.Results.Valid, out.Err)
	}
}

func TestAActionAfterTheRunIsWarnedOf(t *testing.T) {
	t.Parallel()
	out := eddytest.ByHand(t, "broadcast", "", "9h kill n0").Run()
	if out.Err != nil || len(out.Run.Ineffective) != 1 || !strings.Contains(out.Run.Ineffective[0], `"9h0m0s kill n0" had no effect: the run had already ended`) {
		t.Errorf("got the error %v and the warnings %q, want one warning that the kill came after the run",
			out.Err, out.Run.Ineffective)
	}
}

func TestActionOnAMessageThatIsNeverSentIsReported(t *testing.T) {
	t.Parallel()
	// The hub n0 exchanges messages with every leaf, but the leaves exchange none.
	const idle = "1s lose n2 n3; 1s late n3 n4 1s; 1s twice n4 n2 30ms; 1s lose n0 n1 100000"
	out := eddytest.ByHand(t, "broadcast", "", idle+"; 1s lose n0 n1; 1s late n0 n2 1s; 1s twice n3 n0 30ms").Run()
	if out.Err != nil || len(out.Untested) != 4 {
		t.Fatalf("got the error %v and the notes %q, want 4 notes about what was not tested", out.Err, out.Untested)
	}
	for i, text := range strings.Split(idle, "; ") {
		if !strings.Contains(out.Untested[i], `"`+text+`" had no effect`) {
			t.Errorf("got %q, want a warning about %q", out.Untested[i], text)
		}
	}
}

func TestANodeIsNotCutFromItself(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Actions = "broadcast", 3, []action.Action{{Do: action.DoCut, Nodes: []string{"n0", "n1"}, Others: []string{"n1", "n2"}}}
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), "n1 is on both sides") {
		t.Errorf("got the error %v, want one that says that n1 is on both sides", err)
	}
}

func TestASessionThatStopsOftenMakesTheRunOfOneThatDoesNot(t *testing.T) {
	t.Parallel()
	s := eddytest.ByHand(t, "broadcast", "", everyAction)
	want := s.Run()
	session, err := sim.Begin(s.Options, s.Config(nil))
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	for at := time.Duration(0); session.To(at); at += 777 * time.Microsecond {
		session.Stats(0)
	}
	run, err := session.Run()
	if err != nil {
		t.Fatal(err)
	}
	if len(run.History) != len(want.History) || run.Net != want.Run.Net || run.Elapsed != want.Run.Elapsed {
		t.Errorf("%d entries, %+v, in %v, where the whole run has %d, %+v, in %v", len(run.History), run.Net, run.Elapsed, len(want.History), want.Run.Net, want.Run.Elapsed)
	}
}
