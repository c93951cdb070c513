package maelstrom

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored"
	"eddy/internal/test/inputs"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

func fake(t *testing.T) string {
	t.Helper()
	return inputs.Declare("testdata/maelstrom")
}

func recording(t *testing.T, name string) string {
	t.Helper()
	path := inputs.Declare(filepath.Join("../../test/workloadtest/testdata/recordings", name))
	if _, err := os.Stat(filepath.Join(path, "history.edn")); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestNodeNamesBecomeAFlag(t *testing.T) {
	o := options("echo")
	o.NodeNames = []string{"a", "b"}
	args, err := arguments(o, "node")
	if err != nil || !strings.Contains(strings.Join(args, " "), "--nodes a,b") {
		t.Errorf("got %v, %v, want arguments with --nodes a,b", args, err)
	}
}

func options(workload string) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.Bin = workload, "/bin/sh"
	return o
}

func TestRecordedRunsBecomeOutcomes(t *testing.T) {
	cases := []struct {
		workload, recording, status string
		valid                       checker.Verdict
		exit                        int
	}{
		{"echo", "echo/valid", "0", checker.Valid, 0},
		{"broadcast", "broadcast/lost", "1", checker.Invalid, 1},
		{"g-set", "g-set/invalid", "1", checker.Invalid, 1},
		{"broadcast", "broadcast/valid-partition", "0", checker.Valid, 0},
		{"kafka", "kafka/inconsistent-offsets", "1", checker.Invalid, 1},
	}
	for _, c := range cases {
		t.Run(c.recording, func(t *testing.T) {
			t.Setenv("RECORDING", recording(t, c.recording))
			t.Setenv("STATUS", c.status)
			var output strings.Builder
			store := t.TempDir()
			out := Run(options(c.workload), Config{Program: fake(t), Store: store, Output: &output, Meta: report.Meta{Flags: []string{"--x"}}})
			if out.Err != nil {
				t.Fatal(out.Err)
			}
			if out.Results.Valid != c.valid || out.ExitStatus() != c.exit || len(out.History) == 0 {
				t.Errorf("verdict %v, exit status %d, %d operations", out.Results.Valid, out.ExitStatus(), len(out.History))
			}
			if out.Meta.Engine != "Maelstrom" || out.Meta.Workload != c.workload || len(out.Meta.Flags) != 1 {
				t.Errorf("got %+v, want the engine Maelstrom, the workload %s and one flag", out.Meta, c.workload)
			}
			if want := "called with: test -w " + c.workload + " --bin " + filepath.Join(out.Meta.Dir, launcherFile) + "\n"; output.String() != want {
				t.Errorf("output %q, want %q", output.String(), want)
			}
			h, err := history.ReadFile(filepath.Join(store, "latest", stored.HistoryFile))
			if err != nil || len(h) != len(out.History) {
				t.Errorf("history.jsonl has %d of %d operations, %v", len(h), len(out.History), err)
			}
			for _, name := range []string{stored.ResultsFile, stored.PlotFile, OutputFile, "node-logs/n0.log"} {
				if _, err := os.Stat(filepath.Join(out.Meta.Dir, name)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

func TestCrashOfMaelstromIsReportedWithItsLastOutput(t *testing.T) {
	t.Setenv("STATUS", "255")
	out := Run(options("echo"), Config{Program: fake(t), Store: t.TempDir()})
	if out.ExitStatus() != 2 || out.Err == nil || !strings.Contains(out.Err.Error(), "exit status 255") || !strings.Contains(out.Err.Error(), "Oh jeez, it broke.") {
		t.Errorf("exit status %d, %v", out.ExitStatus(), out.Err)
	}
}

func TestInterruptIsForwarded(t *testing.T) {
	hang := filepath.Join(t.TempDir(), "started")
	t.Setenv("HANG", hang)
	interrupts := make(chan os.Signal)
	go func() {
		for {
			if _, err := os.Stat(hang); err == nil {
				break
			}
			time.Sleep(10 * time.Millisecond)
		}
		interrupts <- os.Interrupt
	}()
	var output strings.Builder
	out := Run(options("echo"), Config{Program: fake(t), Store: t.TempDir(), Interrupts: interrupts, Output: &output})
	if !out.Interrupted || out.ExitStatus() != 2 || !strings.Contains(output.String(), "interrupted") {
		t.Errorf("%v, exit status %d, output %q", out.Err, out.ExitStatus(), output.String())
	}
}

func TestInterruptedRunHasAPartialReportAndKeepsItsClock(t *testing.T) {
	t.Setenv("HANG", filepath.Join(t.TempDir(), "started"))
	t.Setenv("LOG", strings.NewReplacer("T:", "2026-01-01 00:00:", " I ", "{GMT}\tINFO\t").Replace(
		`T:08,000 I [jepsen test runner] jepsen.core: Relative time begins now
T:08,100 I [jepsen worker 0] jepsen.util: 0	:invoke	:broadcast	1
T:08,130 I [jepsen worker 0] jepsen.util: 0	:ok	:broadcast	1
T:08,200 I [jepsen worker 1] jepsen.util: 1	:invoke	:read	nil
T:08,300 I [Jepsen shutdown hook] jepsen.core: Downloading DB logs before JVM shutdown...
T:13,200 I [jepsen worker 1] jepsen.util: 1	:fail	:read	nil	:net-timeout
`))
	store, interrupts, live := t.TempDir(), make(chan os.Signal), make(chan time.Time, 1)
	go func() {
		var made runfiles.Manifest
		for deadline := time.Now().Add(time.Minute); made.Started.IsZero() && time.Now().Before(deadline); {
			time.Sleep(10 * time.Millisecond)
			made, _, _ = runfiles.ReadManifest(filepath.Join(store, "latest"))
		}
		live <- made.Started
		interrupts <- os.Interrupt
	}()
	out := Run(options("broadcast"), Config{Program: fake(t), Store: store, Interrupts: interrupts})
	if out.Err != nil || !out.Results.Interrupted || out.ExitStatus() != 2 || len(out.History) != 3 {
		t.Fatalf("%v, exit status %d, history %v", out.Err, out.ExitStatus(), out.History)
	}
	if at, took := out.History[0].Time, out.Results.Latencies["broadcast"].MaxMs; at != 100*time.Millisecond || took != 30 {
		t.Errorf("the broadcast began at %v and took %v ms", at, took)
	}
	made, _, err := runfiles.ReadManifest(out.Meta.Dir)
	if during, want := <-live, time.Date(2026, 1, 1, 0, 0, 8, 0, time.UTC); err != nil || !during.Equal(want) || !made.Started.Equal(want) {
		t.Errorf("the start was %v during the run and %v after it (%v), want %v", during, made.Started, err, want)
	}
}

func TestFlagsAreMaelstroms(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = 25, "4n", 0.5, 20*time.Second
	o.LatencyMs, o.LatencyDist, o.Topology = 100, "exponential", "tree4"
	o.Nemesis, o.NemesisInterval = []string{"partition"}, 500*time.Millisecond
	o.Availability, o.ConsistencyModels = "total", []string{"a", "b"}
	o.Operations.KeyCount, o.Operations.MaxTxnLength, o.Operations.MaxWritesPerKey = 5, 3, 100
	o.LogStderr, o.LogNetSend, o.LogNetRecv = true, true, true
	o.Args, o.Seed = []string{"serve", "broadcast"}, 7
	got, err := arguments(o, "/x/eddy")
	want := []string{"test", "-w", "broadcast", "--bin", "/x/eddy", "--node-count", "25", "--concurrency", "4n",
		"--time-limit", "20", "--rate", "0.5", "--latency", "100", "--latency-dist", "exponential",
		"--nemesis", "partition", "--nemesis-interval", "0.5", "--topology", "tree4", "--availability", "total",
		"--consistency-models", "a , b", "--key-count", "5", "--max-txn-length", "3", "--max-writes-per-key", "100", "--log-stderr", "--log-net-send", "--log-net-recv", "--", "serve", "broadcast"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestUnsupportedOptionsAreRefused(t *testing.T) {
	cases := []struct {
		change func(o *testbench.Options)
		want   string
	}{
		{func(o *testbench.Options) { o.TimeLimit = 1500 * time.Millisecond }, "time-limit 1.5s: Maelstrom accepts only whole seconds"},
		{func(o *testbench.Options) { o.Recovery = time.Second }, "recovery 1s: Maelstrom always waits 10s"},
		{func(o *testbench.Options) { o.ClientTimeout = time.Second }, "client-timeout 1s"},
		{func(o *testbench.Options) { o.IdealDelivery = true }, "ideal-delivery true"},
		{func(o *testbench.Options) { o.LatencyDist = "uniform" }, "latency-dist uniform"},
		{func(o *testbench.Options) { o.Topology = "star" }, "topology star: expected one of line, grid"},
		{func(o *testbench.Options) { o.Bin = "/no/such/node" }, "bin /no/such/node: there is no such file"},
	}
	for _, c := range cases {
		o := options("broadcast")
		c.change(&o)
		out := Run(o, Config{Program: fake(t), Store: t.TempDir()})
		if out.Err == nil || !strings.Contains(out.Err.Error(), c.want) || out.ExitStatus() != 2 {
			t.Errorf("got %v, want %s", out.Err, c.want)
		}
	}
}

func TestMaelstromIsFoundByTheVariableThenOnThePath(t *testing.T) {
	program := fake(t)
	empty, eddy := t.TempDir(), filepath.Join(t.TempDir(), "maelstrom")
	self, err := os.Executable() // The test binary is built from this module.
	if err = errors.Join(err, os.Symlink(self, eddy)); err != nil {
		t.Fatal(err)
	}
	cases := []struct {
		variable, path string
		want           string
		wrong          string
	}{
		{program, "", program, ""},
		{filepath.Dir(program), "", program, ""},
		{"", filepath.Dir(program), program, ""},
		{"", empty, "", "no Maelstrom found"},
		{"", filepath.Dir(eddy), "", "no Maelstrom found"},
		{eddy, "", "", "no Maelstrom found"},
		{"/no/such", filepath.Dir(program), "", `$MAELSTROM is "/no/such": there is no /no/such`},
		{empty, filepath.Dir(program), "", "expected the maelstrom executable or the directory that contains it"},
	}
	for _, c := range cases {
		t.Setenv(Variable, c.variable)
		t.Setenv("PATH", c.path)
		got, err := Find()
		if got != c.want || (err == nil) != (c.wrong == "") || err != nil && !strings.Contains(err.Error(), c.wrong) {
			t.Errorf("variable %q, PATH %q: %q, %v", c.variable, c.path, got, err)
		}
		if (c.wrong == "no Maelstrom found") != errors.Is(err, ErrNotFound) {
			t.Errorf("got the error %v where %q is expected; want ErrNotFound only if no Maelstrom is found",
				err, c.wrong)
		}
	}
}

func TestFaultsDependOnTheVersionOfMaelstrom(t *testing.T) {
	run := func(faults string, nemesis ...string) testbench.Outcome {
		t.Setenv("FAULTS", faults)
		t.Setenv("RECORDING", recording(t, "echo/valid"))
		o := options("echo")
		o.Nemesis = nemesis
		return Run(o, Config{Program: fake(t), Store: t.TempDir()})
	}
	for _, c := range []struct {
		knows   string
		nemesis []string
		want    string
	}{
		{"partition", []string{"partition"}, ""},
		{"partition, kill, pause", []string{"partition", "kill", "pause"}, ""},
		{"partition", []string{"partition", "kill"}, "nemesis kill: this version of Maelstrom does not inject this fault; use a version from July 2026 or later"},
		{"partition, kill", []string{"pause"}, "nemesis pause: this version"},
		{"partition, kill", []string{"loss"}, "nemesis loss: no version of Maelstrom injects this fault"},
	} {
		out := run(c.knows, c.nemesis...)
		if (out.Err == nil) != (c.want == "") || out.Err != nil && !strings.Contains(out.Err.Error(), c.want) {
			t.Errorf("Maelstrom that injects %s, --nemesis %q: %v", c.knows, c.nemesis, out.Err)
		}
		if out.Err == nil && len(out.Results.Latencies) != 1 {
			t.Errorf("latencies %+v", out.Results.Latencies)
		}
	}
}

// The journal in testdata was written by Fressian's own library, from the history of the recording broadcast/lost.
func TestMessagesComeFromTheJournal(t *testing.T) {
	t.Setenv("RECORDING", recording(t, "broadcast/lost"))
	t.Setenv("JOURNAL", "1")
	t.Setenv("STATUS", "1")
	o := options("broadcast")
	o.LatencyMs, o.Rate, o.TimeLimit = 60, 10, 20*time.Second
	out := Run(o, Config{Program: fake(t), Store: t.TempDir()})
	if out.Err != nil || len(out.Meta.Warnings) > 0 {
		t.Fatalf("got the error %v and the warnings %q, want neither", out.Err, out.Meta.Warnings)
	}
	text, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.MessagesFile))
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, want := range []string{
		`"type":"send","id":0,"src":"c0","dest":"n0","body":{"type":"init","node_id":"n0","node_ids":["n0","n1","n2","n3","n4"],"msg_id":1}}`,
		// This message is sent at the time of its invocation in the history.
		`{"time":71264350,"type":"send","id":20,"src":"c6","dest":"n1","body":{"type":"broadcast","message":0,"msg_id":3}}`,
		`"type":"lost","id":`, `"why":"partition"}`,
	} {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, want) }) {
			t.Errorf("no line has %s", want)
		}
	}
	if sent, got, lost := strings.Count(string(text), `"type":"send"`), strings.Count(string(text), `"type":"recv"`), strings.Count(string(text), `"type":"lost"`); sent+got != 1203 || sent != got+lost {
		t.Errorf("%d were sent, %d received, %d lost", sent, got, lost)
	}
}
