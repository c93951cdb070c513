package wasi

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// misbehave runs a cluster whose nodes misbehave in the way that do selects.
func misbehave(t *testing.T, do string) testbench.Outcome {
	t.Helper()
	o := options("echo")
	o.NodeCount, o.TimeLimit = 1, time.Second
	return run(o, program(t, "rogue"), "-do", do)
}

func TestCrashIsReportedWithItsText(t *testing.T) {
	for _, c := range []struct{ do, want string }{
		{"panic", "exit status 2 (panic: assignment to entry in nil map"},
		{"exit", "exit status 3 (had enough) (at "},
	} {
		t.Run(c.do, func(t *testing.T) {
			t.Parallel()
			out := misbehave(t, c.do)
			if got := problem(out); !strings.Contains(got, "exited during the run with ") || !strings.Contains(got, c.want) {
				t.Errorf("problem %q (err %v), want one with %q", got, out.Err, c.want)
			}
		})
	}
}

// problem returns the first problem of a run, as it appears in the report.
func problem(out testbench.Outcome) string {
	if len(out.Results.Problems) == 0 {
		return ""
	}
	p := out.Results.Problems[0]
	return p.Node + ": " + p.Kind + ": " + p.Text + strings.Join(p.Stderr, "\n")
}

func TestEndlessStepIsCutAndNamesItsMessage(t *testing.T) {
	const limit = 50_000_000
	for _, do := range []string{"loop", "spin"} {
		t.Run(do, func(t *testing.T) {
			t.Parallel()
			o := options("echo")
			o.NodeCount, o.TimeLimit = 1, time.Second
			limited := *program(t, "rogue")
			limited.loopsMax, limited.callsMax = limit, 100_000
			wantLimit(t, run(o, &limited, "-do", do), `\d+ .* without waiting; the last message that it read: .*"type":"echo"`)
		})
	}
}

func TestExhaustedResourceGivesAnUnknownVerdict(t *testing.T) {
	wantLimit(t, misbehave(t, "line"), "64 MiB for a line")
	wantLimit(t, misbehave(t, "memory"), "512 MiB of memory")
	wantLimit(t, misbehave(t, "files"), "1024 open files")
	wantLimit(t, misbehave(t, "disk"), "256 MiB of files")
	wantLimit(t, misbehave(t, "names"), "100000 files in a directory")
}

func wantLimit(t *testing.T, out testbench.Outcome, pattern string) {
	t.Helper()
	named := regexp.MustCompile("the simulator's limit of " + pattern).MatchString(out.Results.Unjudged)
	if out.Results.Valid != checker.Unknown || !named || problem(out) != "" {
		t.Errorf("verdict %v (%s), problem %q, error %v", out.Results.Valid, out.Results.Unjudged, problem(out), out.Err)
	}
}

func TestGuestReachesNothingOfTheMachine(t *testing.T) {
	t.Setenv("EDDY_SECRET", "1")
	out := misbehave(t, "reach")
	wantValid(t, out)
	named := strings.Join(out.Meta.Warnings, "\n")
	if strings.Count(named, "path_symlink") != 1 {
		t.Errorf("the report does not name path_symlink once: %q", named)
	}
}

func TestTemporaryDirectoryExists(t *testing.T) { wantValid(t, misbehave(t, "temporary")) }

func TestSyncedValuesOutliveKills(t *testing.T) {
	o := options("broadcast")
	o.NodeCount, o.Concurrency = 1, "100"
	o.Nemesis, o.NemesisInterval, o.TimeLimit = []string{"kill"}, time.Second, 5*time.Second
	for seed := range testscale.Seeds(1, 1, 5) {
		o.Seed = seed
		wantValid(t, run(o, program(t, "flood"), "-keep", "sync"))
	}
}

func TestValuesThatWereNotSyncedAreLost(t *testing.T) {
	o := options("broadcast")
	o.NodeCount, o.Concurrency = 1, "100"
	o.Nemesis, o.NemesisInterval, o.TimeLimit = []string{"kill"}, time.Second, 5*time.Second
	for seed := range uint64(5) {
		o.Seed = seed
		out := run(o, program(t, "flood"), "-keep", "write")
		if out.Results.Valid == checker.Invalid && sim.Failure(&out) == "values lost" {
			return
		}
	}
	t.Error("no run lost a value")
}

func TestPausedNodeTakesNoStep(t *testing.T) {
	o := options("echo")
	o.NodeCount, o.Nemesis, o.NemesisInterval, o.TimeLimit = 2, []string{"pause"}, time.Second, 5*time.Second
	out := run(o, program(t, "echo"))
	wantValid(t, out)
	longest := time.Duration(0)
	began := map[int]time.Duration{}
	for _, op := range out.History {
		if at, open := began[op.Process]; open && op.Type != history.Invoke {
			longest = max(longest, op.Time-at)
		}
		began[op.Process] = op.Time
	}
	if longest < 100*time.Millisecond {
		t.Errorf("the longest operation took %v: no node was ever held up", longest)
	}
}

func TestServiceTimeDelaysAnswers(t *testing.T) {
	o := options("echo")
	o.NodeCount, o.LatencyMs = 1, 0
	measure := func(service time.Duration) float64 {
		nodes := guest.NewCluster(o.Nodes(), []guest.Executable{program(t, "echo")}, guest.Config{ServiceTime: service})
		out := sim.Run(o, nodes.Config())
		wantValid(t, out)
		var total time.Duration
		var began time.Duration
		for _, op := range out.History {
			if op.Type == history.Invoke {
				began = op.Time
			} else {
				total += op.Time - began
			}
		}
		return float64(total/time.Duration(len(out.History)/2)) / float64(time.Millisecond)
	}
	if free, charged := measure(0), measure(7*time.Millisecond); free > 1 || charged < 7 || charged > 8 {
		t.Errorf("mean latency %v ms without a service time, %v ms with one of 7 ms", free, charged)
	}
}
