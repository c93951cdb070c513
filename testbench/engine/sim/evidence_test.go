package sim_test

import (
	"slices"
	"strings"
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/findings/goroutines"
	"eddy/internal/stored"
	"eddy/internal/sweeps"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// reportOf returns the report of a run on one line.
func reportOf(t *testing.T, out *testbench.Outcome) string {
	t.Helper()
	var text strings.Builder
	if err := report.Terminal(&text, out.Results, out.Meta); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

// serveSharing is an echo node that modifies a map which it has just sent.
func serveSharing(n *node.Node) error {
	type seen = map[string]bool
	reader := actor.Spawn(n, "reader", func(*actor.Context[seen]) actor.Actor[seen] {
		return actor.Func[seen](func(*actor.Context[seen], seen) {})
	})
	task.Handle(n, "echo", func(_ *task.Task, body echoBody) (echoBody, error) {
		texts := seen{}
		reader.Send(texts)
		texts[body.Echo] = true
		return body, nil
	})
	return nil
}

func TestWriteToSharedMemoryFailsARun(t *testing.T) {
	out := echoes(serveSharing).Run()

	if got, want := sim.Failure(&out), "an actor broke a rule: shared memory"; got != want {
		t.Errorf("the failure is %q, want %q", got, want)
	}
	if r := out.Results; r.Valid != checker.Valid || len(r.Failures) != 1 || len(r.StrictFindings) > 0 {
		t.Errorf("got %v, the failures %v and the findings %q, want true and one failure",
			r.Valid, r.Failures, r.StrictFindings)
	}

	text := reportOf(t, &out)
	for _, want := range []string{"INVALID: a breach of the first rule for actors", "evidence_test.go:", `eddy:"-"`} {
		if !strings.Contains(text, want) {
			t.Errorf("the report does not contain %q: %s", want, text)
		}
	}
	if strings.Contains(text, "race") {
		t.Errorf("the report calls the write a race: %s", text)
	}
}

func TestLenientAllowsAWriteToSharedMemoryUnlessActorsAreStrict(t *testing.T) {
	s := echoes(serveSharing)
	s.Options.Lenient = true
	if out := s.Run(); out.ExitStatus() != 0 || len(out.Results.StrictFindings) != 1 {
		t.Errorf("got status %d and the findings %q, want 0 and one", out.ExitStatus(), out.Results.StrictFindings)
	}

	s.Options.StrictActors = true
	if out := s.Run(); out.ExitStatus() != 1 || len(out.Results.Problems) != 1 {
		t.Errorf("got status %d and the problems %v, want 1 and one", out.ExitStatus(), out.Results.Problems)
	}
}

func TestStrictRunFailsInTheSameWords(t *testing.T) {
	for _, kind := range []string{checker.DataRace, checker.SharedMemory} {
		found := []checker.Problem{{Kind: kind, Text: "Text."}}
		usual := testbench.Outcome{Results: checker.Results{Valid: checker.Valid, Failures: found}}
		strict := testbench.Outcome{Results: checker.Results{Valid: checker.Invalid, Problems: found}}
		if got, want := sim.Failure(&strict), sim.Failure(&usual); got != want {
			t.Errorf("the failure is %q, want %q", got, want)
		}
	}
}

func TestBlockedHandlerMakesARunInvalid(t *testing.T) {
	t.Parallel()
	out := echoes(func(n *node.Node) error {
		stuck := actor.Spawn(n, "stuck", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { select {} })
		})
		task.Handle(n, "echo", func(_ *task.Task, body echoBody) (echoBody, error) {
			stuck.Send(1)
			return body, nil
		})
		return nil
	}).Run()

	if got := sim.Failure(&out); got != sim.Blocked || out.ExitStatus() != 1 {
		t.Fatalf("got the failure %q, status %d and the error %v, want a blocked handler and 1",
			got, out.ExitStatus(), out.Err)
	}
	text := reportOf(t, &out)
	for _, want := range []string{"INVALID: actor stuck on n", "has not returned", "evidence_test.go:", "actor.Do"} {
		if !strings.Contains(text, want) {
			t.Errorf("the report does not contain %q: %s", want, text)
		}
	}
}

// habit describes what an echo node does for each request.
type habit struct {
	messages int  // sent to the first node
	isWrong  bool // the reply has another text
}

// pausable stands in for a program whose behaviour depends on whether it is paused. It counts its runs.
type pausable struct {
	paused, unpaused habit
	runs             *int
}

func (pausable) Identity() string { return "" }

func (p pausable) Config(o *testbench.Options, _ []string, _ func(string, []byte)) sim.Config {
	*p.runs++
	does := p.paused
	if o.Pauses == goroutines.PausesNever {
		does = p.unpaused
	}

	service := func(n *node.Node) error {
		node.Acknowledge(n, "hello")
		task.Handle(n, "echo", func(_ *task.Task, body echoBody) (echoBody, error) {
			for range does.messages {
				n.Send("n0", "hello", node.None{})
			}
			if does.isWrong {
				body.Echo = "something else"
			}
			return body, nil
		})
		return nil
	}
	return sim.Actors{Service: service}.Config(report.Meta{})
}

// withTarget returns a simulation with pauses, in which the nodes must send fewer than two messages per operation.
func withTarget(p pausable) sim.Simulation {
	s := echoes(nil)
	s.Programs = p
	s.Options.Pauses = goroutines.PausesOften
	s.Meta.Targets = []report.Target{report.ServerMessagesPerOp(2)}
	s.Written = func(testbench.Options, []string, []string) ([]string, string) { return []string{"sim"}, "sim" }
	return s
}

func TestTargetThatIsMissedWithPausesIsMeasuredWithoutThem(t *testing.T) {
	const second = "from a second run"
	quiet := habit{}
	noisy := habit{messages: 3}
	for _, c := range []struct {
		name             string
		paused, unpaused habit
		runs             int
		verdict          checker.Verdict
		isMissed         bool
		says             string
	}{
		{"met with pauses", quiet, noisy, 1, checker.Valid, false, "met"},
		{"missed only with pauses", noisy, quiet, 2, checker.Valid, false, second},
		{"missed in both", noisy, noisy, 2, checker.Valid, true, second},
		{"invalid with pauses", habit{3, true}, quiet, 2, checker.Invalid, false, second},
		{"invalid without pauses", noisy, habit{0, true}, 2, checker.Valid, true, "--pauses never has failed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			runs := 0
			s := withTarget(pausable{c.paused, c.unpaused, &runs})
			out := s.Record(t.TempDir(), nil)
			s.RemeasureTargets(&out, nil)

			if runs != c.runs {
				t.Errorf("there were %d runs, want %d", runs, c.runs)
			}
			if got := out.Results.Verdict(); got != c.verdict {
				t.Errorf("the verdict is %v, want %v", got, c.verdict)
			}
			if missed := report.Missed(out.Results, out.Meta); (missed != nil) != c.isMissed {
				t.Errorf("the missed targets are %q, want any: %v", missed, c.isMissed)
			}
			if text := reportOf(t, &out); !strings.Contains(text, c.says) {
				t.Errorf("the report does not contain %q: %s", c.says, text)
			}

			manifest, _, err := runfiles.ReadManifest(out.Meta.Dir)
			missed := runfiles.FindMissedTargets(manifest.Warnings).Bounds
			if err != nil || (missed != nil) != c.isMissed {
				t.Errorf("the manifest has the missed targets %q and the error %v, want any: %v", missed, err, c.isMissed)
			}
			results, err := stored.Results(out.Meta.Dir, s.Options.Workloads)
			if err != nil || !slices.Equal(results.WithoutPauses, out.Results.WithoutPauses) {
				t.Errorf("the stored metrics are %v with the error %v, want %v",
					results.WithoutPauses, err, out.Results.WithoutPauses)
			}
		})
	}
}

func TestSweepMeasuresAMissedTargetWithoutPauses(t *testing.T) {
	for unpaused, want := range map[habit]int{{}: 0, {messages: 3}: 1} {
		sweep, err := sweeps.NewSweep(withTarget(pausable{habit{messages: 3}, unpaused, new(int)}), 2, "random")
		if err != nil {
			t.Fatal(err)
		}
		sweep.Alone = true
		r, err := sweep.Run(t.Context(), func(int, int) {})
		if err != nil {
			t.Fatal(err)
		}

		if r.Status() != want {
			t.Errorf("%+v without pauses: the status is %d, want %d", unpaused, r.Status(), want)
		}
		if got := sweep.File(&r, nil).Runs[0].WithoutPauses; len(got) != 1 {
			t.Errorf("%+v without pauses: the file has the metrics %v, want one", unpaused, got)
		}
	}
}
