package glomers

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/mattn/go-shellwords"

	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli/builtin"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// stuckKafka returns a project whose nodes acknowledge all messages with one offset. Each node gets it from offset.
func stuckKafka(t *testing.T, offset func() int64) *program.Program {
	type body = map[string]any
	return projectOf(t, builtin.Kafka(), func(n *node.Node) error {
		for kind, reply := range map[string]body{
			"send":                   {"offset": offset()},
			"poll":                   {"msgs": body{}},
			"commit_offsets":         {},
			"list_committed_offsets": {"offsets": body{}},
		} {
			task.Handle(n, kind, func(*task.Task, struct{}) (body, error) { return reply, nil })
		}
		return nil
	})
}

func TestGlomersStopsAnInvalidRunEarlyAndItsCommandGivesTheSameCause(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	p := stuckKafka(t, func() int64 { return 0 })
	for _, challenge := range []string{"5a", "5b"} {
		c := glomersCommand{program: p, engine: "sim", seed: glomersSeed, only: []string{challenge}}
		rows, table := glomersRows(t, c)
		eddytest.ExpectMatches(t, table, `invalid`, `cause: Offset 0 of key \S+ was given to two messages`,
			`stopped the run early`, `reproduce: .* --stop-early`, `These runs are not stored`)

		words, err := shellwords.Parse(rows[0].Command)
		if err != nil {
			t.Fatal(err)
		}
		of, err := p.Challenge(challenge)
		if err != nil {
			t.Fatal(err)
		}
		a, err := c.attemptWith(of, command.Predict, words[3:]) // The flags follow "eddy sim kafka".
		if err != nil {
			t.Fatal(err)
		}
		s, err := p.NewSimulation(a.options, a.nodeArgs, a.meta)
		if err != nil {
			t.Fatal(err)
		}
		out := s.Record(t.TempDir(), nil)
		command.ExplainRun(s, &out)
		if !out.Run.Storm.Early || out.Meta.Cause != rows[0].Cause {
			t.Errorf("%s stopped with %q and the cause %q, want an early stop and %q",
				rows[0].Command, out.Run.Storm.Text, out.Meta.Cause, rows[0].Cause)
		}
	}
}

func TestRunThatGlomersStopsEarlyIsStillCheckedForDeterminism(t *testing.T) {
	t.Parallel()
	var started atomic.Int64
	p := stuckKafka(t, func() int64 { return started.Add(1) })

	_, table := glomersRows(t, glomersCommand{program: p, engine: "sim", seed: glomersSeed, only: []string{"5a"}})
	eddytest.ExpectMatches(t, table, `stopped the run early`, `finding: not deterministic`)
}

func TestCheapInvalidSimulationRunsToItsEnd(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	const flags = "sim kafka --node-count 3 --rate 500 --time-limit 3 --seed 1 --no-store"
	const bug = " -- --strategy cas --bug blind-append"
	for more, wantStopped := range map[string]bool{"": false, " --stop-early": true} {
		report, _, status := eddytest.Run(t, strings.Fields(flags+more+bug)...)
		stopped := strings.Contains(report, "stopped the run early")
		if status != 1 || stopped != wantStopped {
			t.Errorf("%q: status %d, stopped %v, want 1 and %v:\n%s", more, status, stopped, wantStopped, report)
		}
	}
}
