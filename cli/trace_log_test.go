package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/cli/internal/command"
	"eddy/cli/internal/slowest"
	"eddy/internal/test/eddytest"
	"eddy/internal/text/loggap"
	"eddy/testbench/stored"
	"eddy/trace"
)

// runOfHandler simulates a node that calls handle for each echo request, and returns the directory of the run.
func runOfHandler(t *testing.T, mode node.TraceMode, handle func(*tasks.Task)) string {
	t.Helper()
	type body struct {
		Echo string `json:"echo"`
	}
	o := eddytest.ShortOptions("echo", 1)
	o.Rate, o.LatencyMs = 2, 70
	s := eddytest.Simulation(t, o, "")
	s.Actors.Trace = node.TraceOptions{Mode: mode, BodyMax: 256}
	s.Actors.Service = func(n *node.Node) error {
		tasks.Handle(n, "echo", func(t *tasks.Task, b body) (body, error) {
			handle(t)
			return b, nil
		})
		return nil
	}
	return s.Record(t.TempDir(), nil).Meta.Dir
}

func TestOwnLogLinesAreListedAndNeverTakenForEvents(t *testing.T) {
	t.Parallel()
	messages := append(trace.Kinds(), "metrics", "overloaded", loggap.Event, "elected", "late, again")
	for _, mode := range []node.TraceMode{node.TraceOff, node.TraceFull} {
		dir := runOfHandler(t, mode, func(t *tasks.Task) {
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
		stuck, recovered := readWatchdog(run.Logs[0])
		if mishaps := stored.Mishaps(dir); len(mishaps)+len(panics)+len(gaps)+len(stuck)+len(recovered) > 0 {
			t.Errorf("%s: the run has the events %v", mode, []any{mishaps, panics, gaps, stuck, recovered})
		}
		for _, message := range messages {
			eddytest.ExpectMatches(t, eddytest.Output(t, "trace --node n0 --between 0s..3s --event", message, dir), "warn: "+message+` .*field_node="n9"`)
		}
		if mode == node.TraceFull {
			eddytest.ExpectMatches(t, eddytest.Output(t, "trace --actor handlers --event receive,elected", dir), `^\S+ s n0 handlers c\S+ echo .* warn: elected`)
		}
		misspelled := traceCommand{filter: trace.Filter{Event: "tick,electet"}}
		if err := misspelled.checkEvents(run); err == nil || !strings.Contains(err.Error(), "did you mean elected") {
			t.Errorf("%s: a misspelled event gives %v", mode, err)
		}
	}
}

func TestWrongCallIsReportedOnceAtItsCaller(t *testing.T) {
	t.Parallel()
	dir := runOfHandler(t, node.TraceFull, func(t *tasks.Task) { t.Node().Send("", "nowhere", nil) })
	eddytest.ExpectMatches(t, strings.Join(stored.Mishaps(dir), " "), `panics? at trace_log_test.go:`)
	if text := eddytest.Output(t, "trace --event panic", dir); !strings.Contains(text, "trace_log_test.go:") || strings.Contains(text, "error: panic") {
		t.Errorf("want the records without the log lines, got\n%s", text)
	}
}

func TestSlowestShowsWhatAHandlerDidUntilItsDeadline(t *testing.T) {
	t.Parallel()
	for _, sleep := range []time.Duration{0, time.Second, time.Hour} {
		run, err := trace.Open(runOfHandler(t, node.TraceFull, func(t *tasks.Task) {
			for t.Sleep(sleep); ; {
				_, _ = tasks.ReadOr(t, t.Node().LinKV(), "key", 0)
			}
		}))
		if err != nil {
			t.Fatal(err)
		}
		found, err := slowest.Find(run, 1, trace.Filter{})
		if err != nil {
			t.Fatal(err)
		}
		r := found.Requests[0]
		if slept := min(sleep, r.Latency); r.Parts[slowest.Timer] != slept || r.Parts[slowest.Network] != r.Latency-slept {
			t.Errorf("with a sleep of %v, the parts of %v are %v", sleep, r.Latency, r.Parts)
		}
	}
}

func TestFatalLogLineTerminatesOnlyTheSimulatedNode(t *testing.T) {
	t.Parallel()
	dir := runOfHandler(t, node.TraceOff, func(task *tasks.Task) {
		task.Log().Fatal("disk is gone", zap.Int("disk", 3))
		t.Error("Fatal returned")
	})
	results, _ := os.ReadFile(filepath.Join(dir, stored.ResultsFile))
	eddytest.ExpectMatches(t, string(results), `exited during the run with exit status 1 .*disk is gone.*disk\\":3`)
	if mishaps := stored.Mishaps(dir); len(mishaps) > 0 {
		t.Errorf("the run has the events %q", mishaps)
	}
	s := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "")
	s.Actors.Service = func(n *node.Node) error { n.Log().Fatal("no disk"); return nil }
	eddytest.ExpectMatches(t, fmt.Sprint(s.Run().Err), `n0 exited with exit status 1 before replying to init`, "no disk")
}

func TestLongNamesAreShortened(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 900)
	s := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "")
	s.Actors.Trace = node.TraceOptions{Mode: node.TraceFull, BodyMax: 256}
	s.Actors.Service = func(n *node.Node) error {
		failing := actor.Spawn(n, long, func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { panic("no") })
		})
		tasks.Handle(n, "echo", func(_ *tasks.Task, b node.None) (node.None, error) {
			failing.Send(1)
			n.Send("n0", long, nil)
			n.Send(long, "a", nil)
			return b, nil
		})
		return nil
	}
	dir := s.Record(t.TempDir(), nil).Meta.Dir
	texts := stored.Mishaps(dir)
	for _, command := range []string{"trace", "trace --node n0", "trace --type none", "trace --tail"} {
		texts = append(texts, eddytest.Output(t, command, dir))
	}
	for _, text := range texts {
		if strings.Contains(text, long) || !strings.Contains(text, "bytes omitted") {
			t.Error(strings.ReplaceAll(text, long, "LONG"))
		}
	}
}

func TestTailNoticesARunWithoutResults(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "")
	s.Actors.Service = func(*node.Node) error { panic("no") }
	out := s.Record(t.TempDir(), nil)
	now := time.Now()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(now))
		eddytest.ExpectMatches(t, awaitFailure(t.Context(), out.Meta.Dir).Error(), "seems to have stopped")
	})
	_ = command.Outputs{Reports: io.Discard}.Finish(&out)
	eddytest.ExpectMatches(t, eddytest.Stderr(t, "trace", "--tail", out.Meta.Dir), "it could not run")
}
