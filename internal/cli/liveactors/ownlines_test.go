package liveactors

import (
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/internal/logformat/loggap"
	"eddy/internal/stored/actorevents"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/trace"
)

func TestOwnLogLinesAreListedAndNeverTakenForEvents(t *testing.T) {
	t.Parallel()
	messages := append(trace.Kinds(), "metrics", "overloaded", loggap.Event, "elected", "late, again")
	for _, mode := range []node.TraceMode{node.TraceOff, node.TraceFull} {
		dir := eddytest.RunOfHandler(t, mode, func(t *tasks.Task) {
			for _, message := range messages {
				t.Log().Sugar().With("node", "n9", "time", 2).Warnw(message, "event", "e", "record", true, "runtime", true,
					"count", 1, "error", "actor handlers panicked: no", "state", "select", "reason", "its actor a is busy",
					"waited_ns", 5, "interval_ns", 5, "actors", []actor.Metrics{{Path: "a", Rejected: 1}})
			}
		})
		run, err := trace.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		panics, _ := run.Panics()
		gaps, _ := run.Incomplete()
		logs := actorevents.Read(dir, time.Time{})
		stuck, recovered := logs.Blocked(nil)
		if events := logs.Lines(); len(events)+len(panics)+len(gaps)+len(stuck)+len(recovered) > 0 {
			t.Errorf("%s: the run has the events %v", mode, []any{events, panics, gaps, stuck, recovered})
		}
		for _, message := range messages {
			eddytest.ExpectMatches(t, eddytest.Output(t, "trace --node n0 --between 0s..3s --event", message, dir), "warn: "+message+` .*field_node="n9"`)
		}
		if mode == node.TraceFull {
			eddytest.ExpectMatches(t, eddytest.Output(t, "trace --actor handlers --event receive,elected", dir), `^\S+ s n0 handlers c\S+ echo .* warn: elected`)
		}
		_, stderr, status := eddytest.Run(t, "trace", "--event", "tick,electet", dir)
		if status != testbench.ExitCouldNot || !strings.Contains(stderr, "did you mean elected") {
			t.Errorf("%s: a misspelled event gives status %d and %q", mode, status, stderr)
		}
	}
}
