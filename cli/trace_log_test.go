package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/slowest"
	"eddy/trace"
)

func TestWrongCallIsReportedOnceAtItsCaller(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunOfHandler(t, node.TraceFull, func(t *tasks.Task) { t.Node().Send("", "nowhere", nil) })
	eddytest.ExpectMatches(t, strings.Join(stored.ActorProblems(dir), " "), `panics? at trace_log_test.go:`)
	if text := eddytest.Output(t, "trace --event panic", dir); !strings.Contains(text, "trace_log_test.go:") || strings.Contains(text, "error: panic") {
		t.Errorf("want the records without the log lines, got\n%s", text)
	}
}

func TestSlowestShowsWhatAHandlerDidUntilItsDeadline(t *testing.T) {
	t.Parallel()
	for _, sleep := range []time.Duration{0, time.Second, time.Hour} {
		run, err := trace.Open(eddytest.RunOfHandler(t, node.TraceFull, func(t *tasks.Task) {
			for t.Sleep(sleep); ; {
				_, _ = tasks.ReadOr(t, t.Node().LinKV(), "key", 0)
			}
		}))
		if err != nil {
			t.Fatal(err)
		}
		found, err := slowest.Find(model.Of(run), 1, trace.Filter{})
		if err != nil {
			t.Fatal(err)
		}
		r := found.Requests[0]
		if slept := min(sleep, r.Latency); r.Parts[critical.Timer] != slept || r.Parts[critical.Network] != r.Latency-slept {
			t.Errorf("with a sleep of %v, the parts of %v are %v", sleep, r.Latency, r.Parts)
		}
	}
}

func TestFatalLogLineTerminatesOnlyTheSimulatedNode(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunOfHandler(t, node.TraceOff, func(task *tasks.Task) {
		task.Log().Fatal("disk is gone", zap.Int("disk", 3))
		t.Error("Fatal returned")
	})
	results, _ := os.ReadFile(filepath.Join(dir, stored.ResultsFile))
	eddytest.ExpectMatches(t, string(results), `exited during the run with exit status 1 .*disk is gone.*disk\\":3`)
	if events := stored.ActorProblems(dir); len(events) > 0 {
		t.Errorf("the run has the events %q", events)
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
	texts := stored.ActorProblems(dir)
	for _, command := range []string{"trace", "trace --node n0", "trace --type none", "trace --tail"} {
		texts = append(texts, eddytest.Output(t, command, dir))
	}
	for _, text := range texts {
		if strings.Contains(text, long) || !strings.Contains(text, "bytes omitted") {
			t.Errorf("want the long name to be shortened, with \"bytes omitted\", got:\n%s",
				strings.ReplaceAll(text, long, "LONG"))
		}
	}
}
