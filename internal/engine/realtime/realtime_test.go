package realtime

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/set"
)

var nodeProgram string

func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "node" {
		runProgram()
		return
	}
	flag.Parse()
	if err := flag.Set("test.parallel", "16"); err != nil { // Most tests wait for nodes and use little CPU.
		panic(err)
	}
	os.Exit(withNode(m.Run))
}

func withNode(run func() int) int {
	dir, err := os.MkdirTemp("", "bench-node")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	nodeProgram = filepath.Join(dir, "node")
	own, err := os.Executable()
	if err == nil {
		err = os.Symlink(own, nodeProgram)
	}
	if err != nil {
		panic(err)
	}
	return run()
}

// recovery is long enough for every value to reach all nodes on a busy machine, since the nodes never retransmit.
const recovery = 3 * time.Second

// quick returns options for a run of less than a second. mode selects what the test node does wrong.
func quick(mode string) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Bin, o.Args = nodeProgram, []string{mode}
	o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = 3, 50, 700*time.Millisecond, 5
	o.Recovery = 200 * time.Millisecond
	return o
}

func runIn(t *testing.T, store string, o testbench.Options) testbench.Outcome {
	t.Helper()
	out := Run(o, Config{Store: store})
	if out.Meta.Dir != "" {
		t.Cleanup(func() {
			if t.Failed() {
				logs(t, out.Meta.Dir)
			}
		})
	}
	return out
}

func logs(t *testing.T, dir string) {
	names, _ := filepath.Glob(filepath.Join(dir, stored.LogDir, "*.log"))
	for _, name := range names {
		text, _ := os.ReadFile(name)
		t.Logf("%s: %.2000s", name, text)
	}
}

func measure(t *testing.T, o testbench.Options) testbench.Outcome {
	t.Helper()
	out := runIn(t, t.TempDir(), o)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	return out
}

// Relative paths among a node's arguments must work.
func TestNodesRunInTheCurrentDirectory(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "start.sh"), []byte("exec "+nodeProgram+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	o := quick("")
	o.Workload, o.Bin, o.Args = "echo", "/bin/sh", []string{"start.sh"}
	if out := measure(t, o); out.Results.Valid != checker.Valid {
		t.Errorf("%v, problems %+v", out.Results.Valid, out.Results.Problems)
	}
}

func TestCorrectNodesAreValid(t *testing.T) {
	t.Parallel()
	for _, workload := range []string{"broadcast", "echo", "unique-ids", "g-set"} {
		t.Run(workload, func(t *testing.T) {
			t.Parallel()
			o := quick("")
			o.Workload, o.Availability, o.Recovery = workload, "total", recovery
			out := measure(t, o)
			if out.Results.Valid != checker.Valid || out.ExitStatus() != 0 || out.Results.Stats.OKCount == 0 {
				t.Errorf("got %+v, want a valid run with successful operations and the exit status 0", out.Results)
			}
		})
	}
}

func TestRunLeavesItsFiles(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	out := runIn(t, store, quick(""))
	h, err := history.ReadFile(filepath.Join(out.Meta.Dir, stored.HistoryFile))
	if err != nil || len(h) != len(out.History) {
		t.Errorf("%d entries of %d, %v", len(h), len(out.History), err)
	}
	latest, err := filepath.EvalSymlinks(filepath.Join(store, "latest"))
	here, _ := filepath.EvalSymlinks(out.Meta.Dir)
	store, _ = filepath.EvalSymlinks(store) // On macOS, the temporary directory is behind a link.
	if err != nil || latest != here || !strings.HasPrefix(here, filepath.Join(store, "broadcast")) {
		t.Errorf("latest points to %s, %v; the run is in %s", latest, err, here)
	}
	messages, err := os.ReadFile(filepath.Join(out.Meta.Dir, stored.MessagesFile))
	if err != nil {
		t.Fatal(err)
	}
	for what, want := range map[string]int{"send": out.Results.Net.All.SendCount, "recv": out.Results.Net.All.RecvCount} {
		if got := strings.Count(string(messages), `"type":"`+what+`","id"`); got != want {
			t.Errorf("%d messages of type %s on disk, %d counted", got, what, want)
		}
	}
	for _, name := range []string{stored.ResultsFile, "node-logs/n0.log", "node-logs/n2.log"} {
		if _, err := os.Stat(filepath.Join(out.Meta.Dir, name)); err != nil {
			t.Error(err)
		}
	}
}

func TestNodesThatDoNotForwardValuesLoseThem(t *testing.T) {
	t.Parallel()
	out := measure(t, quick("keeps-to-itself"))
	set := out.Results.Workload.(*set.Results)
	if out.Results.Valid != checker.Invalid || set.LostCount == 0 || out.ExitStatus() != 1 || len(out.Results.Problems) != 0 {
		t.Errorf("verdict %v, %d lost", out.Results.Valid, set.LostCount)
	}
}

func TestProblemsOfNodesAreExplained(t *testing.T) {
	t.Parallel()
	cases := []struct{ mode, kind, node, text string }{
		{"garbage", "malformed line", "n0", "printed a line to stdout that is not a message: the line is not JSON"},
		{"unknown-client", "unknown address", "n0", `sent a message to client "c999", which does not exist`},
		{"unknown-node", "unknown address", "n0", `sent a message to "n77", which does not exist`},
		{"late", "unknown address", "n0", "which had already closed (clients wait at most 2s for a reply)"},
		{"exits", "exit", "n0", "panic: index out of range\ngoroutine 1 [running]"},
		{"half-line", "malformed line", "", "unexpected end of JSON input"},
	}
	for _, c := range cases {
		t.Run(c.mode, func(t *testing.T) {
			t.Parallel()
			o := quick(c.mode)
			o.ClientTimeout = 2 * time.Second // Setup can be slow on a busy machine.
			out := measure(t, o)
			if out.Results.Valid != checker.Invalid || out.ExitStatus() != 1 {
				t.Errorf("verdict %v, exit status %d", out.Results.Valid, out.ExitStatus())
			}
			for _, p := range out.Results.Problems {
				if p.Kind == c.kind && (p.Node == c.node || c.node == "") && strings.Contains(p.Text+strings.Join(p.Stderr, "\n"), c.text) {
					return
				}
			}
			t.Errorf("no such problem in %+v", out.Results.Problems)
		})
	}
}

func TestExtraFieldInAReplyIsAWarning(t *testing.T) {
	t.Parallel()
	out := measure(t, quick("extra-field"))
	if len(out.Results.Problems) != 0 || out.Results.Stats.InfoCount == 0 || !strings.Contains(strings.Join(out.Meta.Warnings, "\n"), `"count" is not an allowed field`) {
		t.Errorf("%d unknown, warnings %q, problems %+v", out.Results.Stats.InfoCount, out.Meta.Warnings, out.Results.Problems)
	}
}

func TestNodeThatStopsReadingDoesNotStopTheOthers(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	o := quick("stuck-later")
	o.TimeLimit, o.ClientTimeout = 2*time.Second, 10*time.Second
	o.Rate, o.Concurrency = 1000, "10n"
	out := measure(t, o)
	for _, op := range out.History {
		if op.Process%3 != 0 && op.Type != history.Invoke && op.Type != history.OK {
			t.Fatalf("an operation on another node than n0 ended %v: %s", op.Type, op.Error)
		}
	}
}

func TestFloodOfStderrStaysInTheLog(t *testing.T) {
	t.Parallel()
	o := quick("flood-stderr")
	o.Workload = "echo"
	out := measure(t, o)
	if out.Results.Valid != checker.Valid {
		t.Errorf("got %+v, want a valid run", out.Results)
	}
	if info, err := os.Stat(filepath.Join(out.Meta.Dir, stored.LogDir, "n1.log")); err != nil || info.Size() < 100_000 {
		t.Errorf("log of n1: %v, %v", info, err)
	}
	if err := os.RemoveAll(filepath.Join(out.Meta.Dir, stored.LogDir)); err != nil {
		t.Error(err)
	}
}

func TestStderrAndMessagesAreShownOnRequest(t *testing.T) {
	t.Parallel()
	o := quick("child")
	o.LogStderr, o.LogNetSend, o.LogNetRecv = true, true, true
	var seen strings.Builder
	out := Run(o, Config{Store: t.TempDir(), Progress: &seen, Quiet: true})
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	for _, want := range []string{"\nn1: child ", `send {"id":0,"src":"c0","dest":"n0","body":{"type":"init",`, `recv {"id":`} {
		if !strings.Contains("\n"+seen.String(), want) { // The first line may come from a node.
			t.Errorf("%q is not shown", want)
		}
	}
}

// This test is not parallel, because a program cannot be executed while a process started by another test holds an
// inherited descriptor for its file.
func TestProgramThatCannotRunIsExplained(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string, mode os.FileMode) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), mode); err != nil {
			t.Fatal(err)
		}
		return path
	}
	cases := []struct{ name, bin, want string }{
		{"no program", "", "bin: expected the path of a program"},
		{"no such file", dir + "/nothing", "/nothing: there is no such file"},
		{"no such command", "no-such-program-anywhere", "in the current directory or on the PATH"},
		{"directory", t.TempDir(), "this is a directory: expected a program that runs a node, or a Go package"},
		{"source", file("node.txt.go", "", 0o644), "node.txt.go: this is a source file: specify its directory, " + dir},
		{"script", file("node.py", "", 0o644), "is not executable: run it with bin python3 -- " + dir + "/node.py"},
		{"not executable", file("plain", "#!/bin/sh\n", 0o644), "is not executable: run chmod +x"},
		{"wrong format", file("noise", "\x01\x02\x03\x04", 0o755), "cannot run on this machine"},
		{"no interpreter", file("script", "#!/no/such/interpreter\n", 0o755), "the interpreter named in its first line (#!)"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			o := quick("")
			o.Bin = c.bin
			wantError(t, o, c.want)
		})
	}
}

// Most Go users pass the package's directory, as they do for the simulator.
func TestAGoPackageIsBuilt(t *testing.T) {
	dir := t.TempDir()
	write := func(main string) {
		for name, text := range map[string]string{"go.mod": "module node\n\ngo 1.27.0\n", "main.go": "package main\n\nfunc main() {" + main + "}\n"} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	o := quick("")
	o.Bin = dir
	write(`panic("built")`)
	wantError(t, o, "panic: built")
	write(`undefined()`)
	wantError(t, o, "this Go package does not build for this machine. Output of go build:")
}

func TestNodeThatDoesNotCompleteTheSetupIsExplained(t *testing.T) {
	t.Parallel()
	cases := []struct{ mode, want string }{
		{"exit-at-once", "exited with exit status 7 before replying to init; last lines on stderr:\n  config file not found"},
		{"no-newline", `bytes of output do not end with a newline: {"body":{"in_reply_to":1`},
		{"mute-topology", "did not reply to topology within 400ms"},
	}
	for _, c := range cases {
		t.Run(c.mode, func(t *testing.T) {
			t.Parallel()
			o := quick(c.mode)
			o.ClientTimeout = 400 * time.Millisecond
			wantError(t, o, c.want)
		})
	}
}

func TestWrongOptionIsExplained(t *testing.T) {
	o := quick("")
	o.Topology = "star"
	wantError(t, o, "topology star: expected one of")
}

// wantError checks that a run with options o fails with exit status 2 and an error that contains want.
func wantError(t *testing.T, o testbench.Options, want string) {
	t.Helper()
	out := runIn(t, t.TempDir(), o)
	if out.Err == nil || !strings.Contains(out.Err.Error(), want) || out.ExitStatus() != 2 {
		t.Errorf("exit status %d, error %v", out.ExitStatus(), out.Err)
	}
}

func TestInterruptStopsTheRunAndKeepsItsHistory(t *testing.T) {
	t.Parallel()
	o := quick("")
	o.TimeLimit = time.Hour
	interrupts := make(chan os.Signal, 1)
	progress := writerFunc(func(p []byte) (int, error) {
		if strings.Contains(string(p), " running ") {
			select {
			case interrupts <- os.Interrupt:
			default:
			}
		}
		return len(p), nil
	})
	out := Run(o, Config{Store: t.TempDir(), Progress: progress, Terminal: true, Interrupts: interrupts})
	if out.Err != nil || !out.Interrupted || out.ExitStatus() != 2 {
		t.Fatalf("interrupted %v, exit status %d, %v", out.Interrupted, out.ExitStatus(), out.Err)
	}
	h, err := history.ReadFile(filepath.Join(out.Meta.Dir, stored.HistoryFile))
	if err != nil || len(h) == 0 || len(h) != len(out.History) {
		t.Errorf("%d entries on disk, %d measured, %v", len(h), len(out.History), err)
	}
}

func TestSecondInterruptEndsTheProgramAtOnce(t *testing.T) {
	t.Parallel()
	o := quick("")
	o.TimeLimit = time.Hour
	interrupts := make(chan os.Signal, 2)
	interrupts <- os.Interrupt
	interrupts <- os.Interrupt
	aborted := make(chan struct{})
	Run(o, Config{Store: t.TempDir(), Interrupts: interrupts, Abort: func() { close(aborted) }})
	<-aborted
}

func TestClosedStdoutIsAProblem(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	o := quick("close-stdout")
	o.TimeLimit = 4 * time.Second
	out := measure(t, o)
	p := out.Results.Problems
	if out.Results.Valid != checker.Invalid || len(p) != 1 || p[0].Node != "n0" || !strings.Contains(p[0].Text, "closed its stdout but keeps running") {
		t.Errorf("got %v, %+v, want an invalid run whose only problem is that n0 closed its stdout",
			out.Results.Valid, p)
	}
}

type writerFunc func(p []byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
