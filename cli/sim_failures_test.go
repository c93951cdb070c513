package cli

import (
	"testing"

	"eddy/actor"
	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/internal/cli/command"
	"eddy/internal/test/eddytest"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// auditedEcho returns a correct echo service with a further actor, which calls audit for each request.
func auditedEcho(audit func(count int)) node.Service {
	return func(n *node.Node) error {
		auditor := actor.Spawn(n, "audit", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(_ *actor.Context[int], count int) { audit(count) })
		})
		count := 0
		tasks.Handle(n, "echo", func(_ *tasks.Task, body map[string]any) (map[string]any, error) {
			count++
			auditor.Send(count)
			return body, nil
		})
		return nil
	}
}

func TestPanicFailsARunThatMaelstromAccepts(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "")
	s.Actors.Service = auditedEcho(func(count int) {
		if count == 2 {
			panic("two")
		}
	})

	const headline = `actor audit on n0 panicked at sim_failures_test.go:\d+ \(two\)`
	store := t.TempDir()
	out := s.Record(store, nil)
	command.ExplainRun(s, &out)
	eddytest.ExpectMatches(t, report.Reasons(out.Results), "^"+headline+"$")
	if out.ExitStatus() != 1 || out.Results.Valid != checker.Valid || sim.Failure(&out) != "an actor panicked" {
		t.Errorf("got status %d, %v and %q, want a failure that is valid for Maelstrom",
			out.ExitStatus(), out.Results.Valid, sim.Failure(&out))
	}
	if out.Meta.Cause != "" {
		t.Errorf("the cause is %q, want none besides the panic", out.Meta.Cause)
	}

	expectOutput(t, []string{"check", out.Meta.Dir}, 1, "INVALID: actor audit on n0 panicked")
	expectOutput(t, []string{"check", out.Meta.Dir, "--lenient"}, 0, "echo: valid")
	expectOutput(t, []string{"runs", "--store", store}, 0, "invalid")

	s.Options.Lenient = true
	out = s.Record(store, nil)
	if out.ExitStatus() != 0 {
		t.Errorf("a lenient run has the status %d, want 0", out.ExitStatus())
	}
	expectOutput(t, []string{"check", out.Meta.Dir}, 0, "echo: valid")
	expectOutput(t, []string{"check", out.Meta.Dir, "--lenient=false"}, 1, "INVALID: actor audit on n0 panicked")
}

func TestNodesThatShareAVariableHaveNoVerdict(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "")
	s.Actors.SharedVariable = func() string { return "main.go:29" }
	out := s.Record(t.TempDir(), nil)
	if out.ExitStatus() != 1 || out.Results.Valid != checker.Unknown || sim.Vacuous(&out) {
		t.Errorf("got status %d and %v, want an unknown run that is not vacuous", out.ExitStatus(), out.Results.Valid)
	}
	expectOutput(t, []string{"check", out.Meta.Dir}, 1, "UNKNOWN: the nodes share a variable, which main.go:29 writes")
}

func TestHeadlineSaysThatTheRecoveryWasTooShort(t *testing.T) {
	t.Parallel()
	args := []string{"sim", "broadcast", "--seed", "1", "--time-limit", "2", "--recovery", "0.1s", "--no-store",
		"--quiet", "--", "--strategy", "push-pull", "--interval", "5s"}
	expectOutput(t, args, 1, "; --recovery 100ms is too short for nodes that can take")
}
