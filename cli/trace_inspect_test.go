package cli

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/zaplog"
	"eddy/internal/show/top"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/slowest"
	"eddy/trace"
)

func TestSlowestRequestsAreExplainedByTheRightParts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		flags, strategy string
		parts           []critical.Part
	}{
		{"g-counter", "--strategy seq-kv", []critical.Part{critical.Network}},
		{"broadcast", "--strategy flood", []critical.Part{critical.HeadOfLine}},
		{"broadcast --service-time 5ms", "--data simulated",
			[]critical.Part{critical.Mailbox, critical.Handler, critical.Disk}},
		{"lin-kv --concurrency 2n", "--data simulated", []critical.Part{critical.Network, critical.Timer, critical.Disk}},
		{"echo --nemesis pause --pause-targets all --nemesis-interval 0.3", "", []critical.Part{critical.Pipe}},
	} {
		report := decoded[slowest.Report](t,
			eddytest.Output(t, "trace --slowest 10 --json", eddytest.TracedRun(t, c.flags, c.strategy)))
		if len(report.Requests) != 10 {
			t.Fatalf("%s: %d requests", c.flags, len(report.Requests))
		}
		total := make(map[critical.Part]time.Duration)
		for i, r := range report.Requests {
			var sum time.Duration
			for part, took := range r.Parts {
				sum, total[part] = sum+took, total[part]+took
			}
			if sum != r.Latency || r.Parts[critical.Unexplained] > r.Latency/10 || i > 0 &&
				r.Latency > report.Requests[i-1].Latency {
				t.Errorf("%s: %s took %v, with the parts %v", c.flags, r.ID, r.Latency, r.Parts)
			}
		}
		for _, part := range c.parts {
			if total[part] == 0 {
				t.Errorf("%s: no time is assigned to %s: %v", c.flags, part, total)
			}
		}
	}
}

func TestLinesRemovedFromALogAreNoticed(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"echo", "broadcast --trace-sample 3", "kafka --nemesis kill --nemesis-interval 1 --kills-forget"} {
		run, err := trace.Open(eddytest.TracedRun(t, flags, ""))
		if err != nil {
			t.Fatal(err)
		}
		if logs, err := run.Incomplete(); err != nil || logs != nil {
			t.Errorf("%s: the whole logs %v are incomplete: %v", flags, logs, err)
		}
		whole, _ := os.ReadFile(run.Logs[1])
		lines := strings.SplitAfter(string(whole), "\n")
		if err := os.WriteFile(run.Logs[1], []byte(strings.Join(slices.Delete(lines, 30, 45), "")), 0o644); err != nil {
			t.Fatal(err)
		}
		if logs, err := run.Incomplete(); err != nil || !slices.Equal(logs, run.Logs[1:2]) {
			t.Errorf("%s: the incomplete logs are %v: %v", flags, logs, err)
		}
	}
}

func TestTruncatedMessagesAreNoticed(t *testing.T) {
	t.Parallel()
	run := eddytest.TracedRun(t, "echo", "")
	path := filepath.Join(run, trace.MessagesFile)
	whole, _ := os.ReadFile(path)
	for _, cut := range []int{0, 10} {
		if err := os.Truncate(path, int64(len(whole)-cut)); err != nil {
			t.Fatal(err)
		}
		if text := eddytest.Stderr(t, "trace", "--slowest", "1", run); strings.Contains(text, "later messages are missing") != (cut > 0) {
			t.Errorf("without the last %d bytes, the warnings are %q", cut, text)
		}
	}
}

func TestServiceTimeShowsAsBusyTimeAndNamesTheBottleneck(t *testing.T) {
	t.Parallel()
	run := eddytest.TracedRun(t, "echo --node-count 1 --concurrency 10 --rate 200 --service-time 4ms", "")
	summary := decoded[overview.Summary](t, eddytest.Output(t, "trace --json", run))
	if b := summary.Busiest; b == nil || b.TookMax != 4*time.Millisecond || b.BusyPeak < 0.6 || b.BusyPeak > 1 {
		t.Fatalf("the busiest actor is %+v", b)
	}
	if text := eddytest.Output(t, "trace", run); !strings.Contains(text, "The bottleneck is n0 ") {
		t.Errorf("the summary:\n%s", text)
	}
	table := decoded[top.Table](t, eddytest.Output(t, "top --json --at 2s --actor echo", run))
	if len(table.Rows) != 1 || table.Rows[0].Busy < 0.6 || table.Rows[0].PerSecond < 150 {
		t.Errorf("top shows %+v", table.Rows)
	}
}

func TestPerfettoSlicesDoNotOverlapAndFlowsEndInsideThem(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "run.json")
	eddytest.Output(t, "trace --perfetto", file, eddytest.TracedRun(t, "broadcast", ""))
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	type event struct {
		Ph, Name     string
		Pid, Tid, ID int
		Ts, Dur      float64
		Args         map[string]any
	}
	byPhase, tracks := make(map[string][]event), make(map[int][]event)
	for _, e := range decoded[struct{ TraceEvents []event }](t, string(text)).TraceEvents {
		if byPhase[e.Ph] = append(byPhase[e.Ph], e); e.Ph == "X" {
			tracks[e.Tid] = append(tracks[e.Tid], e)
		}
	}
	for _, track := range tracks {
		slices.SortFunc(track, func(a, b event) int { return int(a.Ts*1000 - b.Ts*1000) })
		for i := 1; i < len(track); i++ {
			if track[i].Ts < track[i-1].Ts+track[i-1].Dur-0.0005 {
				t.Fatalf("%+v overlaps %+v", track[i], track[i-1])
			}
		}
	}
	acrossNodes := 0
	for i, start := range byPhase["s"] {
		finish := byPhase["f"][i]
		for _, end := range []event{start, finish} {
			if !slices.ContainsFunc(tracks[end.Tid],
				func(s event) bool { return s.Ts < end.Ts && end.Ts < s.Ts+s.Dur }) {
				t.Fatalf("%+v lies in no slice", end)
			}
		}
		if finish.ID != start.ID || finish.Ts <= start.Ts {
			t.Fatalf("a flow from %+v to %+v", start, finish)
		}
		if finish.Pid != start.Pid {
			acrossNodes++
		}
	}
	named := slices.ContainsFunc(byPhase["M"], func(e event) bool {
		return e.Name == "thread_name" && e.Args["name"] == "gossip"
	})
	if acrossNodes == 0 || len(byPhase["C"]) == 0 || !named {
		t.Errorf("%d flows across nodes, %d counter events, a track named gossip: %v", acrossNodes, len(byPhase["C"]),
			named)
	}
}

func TestToolsReadTheZapLogOfAProgramWithoutANode(t *testing.T) {
	t.Parallel()
	type order struct{ Item string }
	iso := zap.NewProductionEncoderConfig()
	iso.TimeKey, iso.EncodeTime = "time", zapcore.ISO8601TimeEncoder
	for name, config := range map[string]zapcore.EncoderConfig{
		"production": zap.NewProductionEncoderConfig(), "development": zap.NewDevelopmentEncoderConfig(),
		"ISO 8601": iso,
	} {
		path := filepath.Join(t.TempDir(), "shop.log")
		file, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		core := zapcore.NewCore(zapcore.NewJSONEncoder(config), file, zap.InfoLevel)
		log := zap.New(zapcore.NewSamplerWithOptions(core, time.Second, 100, 100)) // as zap.NewProduction does
		log.Info("the shop opens")
		simulator := actor.NewSimulator(1)
		till := actor.Spawn(actor.NewSystem("shop", simulator, zaplog.Trace(log), actor.WithObserver(nil)), "till",
			func(*actor.Context[order]) actor.Actor[order] {
				return actor.Func[order](func(_ *actor.Context[order], m order) {
					if m.Item == "" {
						panic("no item")
					}
				})
			})
		for range 300 {
			till.SendWait(order{"\x1b[2Jtea</script>"})
		}
		till.SendWait(order{})
		simulator.Run(time.Second)
		file.Close()

		s := decoded[overview.Summary](t, eddytest.Output(t, "trace --json", path))
		if len(s.Actors) != 1 || s.Actors[0].Handled != 301 || s.LogLines != 1 || s.Foreign != 0 ||
			len(s.Panics) != 1 || s.Panics[0].Type != "cli.order" {
			t.Errorf("%s: the summary is %+v", name, s)
		}
		if text := eddytest.Output(t, "trace --event receive --list 1", path); !strings.Contains(text,
			`{"Item":"\u001b[2Jtea`) {
			t.Errorf("%s: the list is %q", name, text)
		}
		if text := eddytest.Output(t, "trace --html", filepath.Join(t.TempDir(), "shop.html"), path); !strings.Contains(text,
			" events") {
			t.Errorf("%s: --html prints %q", name, text)
		}
		old := time.Now().Add(-time.Hour)
		if err := os.Chtimes(path, old, old); err != nil {
			t.Fatal(err)
		}
		if table := decoded[top.Table](t, eddytest.Output(t, "top --json", path)); len(table.Rows) != 1 ||
			table.Rows[0].Restarts != 1 {
			t.Errorf("%s: top shows %+v", name, table)
		}
	}
}

func TestProcessesLogMetricsAndProfilesAndLiveRunsAreCompared(t *testing.T) {
	testscale.CheckOnly(t) // It takes seconds.
	// Not parallel, because its nodes run in real time.
	run := eddytest.Shell(t)
	const test = "./my*/eddy test echo --engine builtin --node-count 1 --time-limit 3 --recovery 0s --rate 50 --quiet --trace full --profile --store "
	dirs := []string{filepath.Join(t.TempDir(), "a"), filepath.Join(t.TempDir(), "b")}
	output, _ := run(test + dirs[0] + " --seed 1 & " + test + dirs[1] + " --seed 2 --rate 10 >/dev/null; wait")
	for _, want := range []string{"echo: valid", " --slowest 5", " top ", "jq -Rr", "go tool pprof -tags"} {
		if !strings.Contains(output, want) {
			t.Fatalf("no %q in the report:\n%s", want, output)
		}
	}
	a, b := filepath.Join(dirs[0], "latest"), filepath.Join(dirs[1], "latest")
	r, err := trace.Open(a)
	if err != nil {
		t.Fatal(err)
	}
	metrics, err := r.Metrics(0, 0)
	if i := slices.IndexFunc(metrics, func(m trace.ActorMetrics) bool { return m.Path == "echo" }); err != nil ||
		i < 0 || metrics[i].Handled == 0 || metrics[i].Busy == 0 {
		t.Errorf("metrics %+v, %v", metrics, err)
	}
	if output, status := run("./my*/eddy trace --diff " + a + " " + b); status != 1 ||
		!strings.Contains(output, "echo echo") || !strings.Contains(output, "Order") {
		t.Errorf("--diff exits with %d:\n%s", status, output)
	}
	if output, status := run("./my*/eddy trace --tail --actor echo " + a); status != 0 ||
		strings.Count(output, "Please echo") != 10 {
		t.Errorf("--tail exits with %d:\n%s", status, output)
	}
}

func TestComparingRunsWarnsAboutDifferentFaults(t *testing.T) {
	t.Parallel()
	const faults = "broadcast --nemesis partition --nemesis-interval 1"
	first := eddytest.TracedRun(t, faults, "")
	for other, warns := range map[string]bool{eddytest.TracedRun(t, faults, ""): false,
		eddytest.TracedRun(t, faults+" --seed 2", ""): true} {
		if text := eddytest.Output(t, "runs compare", first, other); strings.Contains(text, "different faults") != warns {
			t.Errorf("want a warning: %v, got\n%s", warns, text)
		}
	}
}

// The program runs on the fake clock of package synctest, so the true times are known exactly.
func TestSummaryAndTopMatchAProgramWithKnownTimes(t *testing.T) {
	t.Parallel()
	type (
		slow struct{}
		fast struct{}
		job  struct{}
	)
	path := filepath.Join(t.TempDir(), "pool.log")
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		log := zap.New(zapcore.NewCore(zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig()), file, zap.InfoLevel))
		sys := actor.NewSystem("s", actor.Live(), zaplog.Trace(log))
		handlers := func(*actor.Context[any]) actor.Actor[any] {
			return actor.Func[any](func(c *actor.Context[any], m any) {
				switch m.(type) {
				case slow:
					time.Sleep(900 * time.Millisecond)
				case fast:
					time.Sleep(225 * time.Millisecond)
				case job:
					work := func(context.Context) (int, error) { time.Sleep(400 * time.Millisecond); return 0, nil }
					actor.Do(c, work, func(actor.Answer[int]) any { return nil })
				}
			})
		}
		pool, mixed := actor.Spawn(sys, "pool", handlers, actor.Workers(1)), actor.Spawn(sys, "mixed", handlers)
		for _, m := range []any{slow{}, fast{}, slow{}, fast{}} {
			pool.Send(job{})
			mixed.Send(m)
		}
		time.Sleep(2500 * time.Millisecond)
		_ = sys.Stop(time.Second)
	})
	if old := time.Now().Add(-time.Hour); file.Close() != nil || os.Chtimes(path, old, old) != nil {
		t.Fatal("cannot finish", path)
	}

	s := decoded[overview.Summary](t, eddytest.Output(t, "trace --json", path))
	if mixed, worker := s.Actors[0], s.Actors[2]; mixed.Busy != 0.9 || mixed.Handled != 4 || mixed.WaitMax != 2025*time.Millisecond ||
		worker.Busy != 0.64 || worker.Handled != 4 || worker.WaitMax != 1200*time.Millisecond {
		t.Errorf("the actors are %+v", s.Actors)
	}
	if text := eddytest.Output(t, "trace", path); !strings.Contains(text, "Messages of type cli.slow took 80.0 % of its handler time") ||
		!regexp.MustCompile(`mixed cli.fast +2 +450 ms +20.0 %`).MatchString(text) {
		t.Errorf("the summary:\n%s", text)
	}
	if text := eddytest.Output(t, "trace", path); s.Actors[2].Deepest != 0 || !strings.Contains(text, "pool/work/1: jobs waited up to 1.200 s for this worker\n") {
		t.Errorf("the worker has a depth, although its jobs wait elsewhere:\n%s", text)
	}
	// The last line of metrics covers half a second, and is written before Stop returns.
	if text := eddytest.Output(t, "top --once", path); !regexp.MustCompile(`mixed +1 +1.6 +90.0% .* 80% cli.slow\n.*work/\* +1 +1.6 +64.0% +- +- `).MatchString(text) {
		t.Errorf("top:\n%s", text)
	}
}
