package maelstrom

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/recheck"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// writeFile writes an executable file and the directories above it.
func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}

// finished runs a stand-in for Maelstrom that leaves the given history and results.
func finished(t *testing.T, o testbench.Options, history, results string) testbench.Outcome {
	t.Helper()
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "history.edn"), history)
	writeFile(t, filepath.Join(dir, "results.edn"), results)
	t.Setenv("RECORDING", dir)
	return Run(o, Config{Program: fake(t), Store: t.TempDir()})
}

// broadcastHistory returns a history of two nodes, in which one value is added and n0 and n1 finally read the given
// lists.
func broadcastHistory(n0, n1 string) string {
	return fmt.Sprintf(`{:type :invoke, :f :broadcast, :value 7, :time 1000000, :process 1, :index 0}
{:type :ok, :f :broadcast, :value 7, :time 2000000, :process 1, :index 1}
{:type :invoke, :f :read, :value nil, :time 3000000, :process 0, :final? true, :index 2}
{:type :ok, :f :read, :value %s, :time 4000000, :process 0, :final? true, :index 3}
{:type :invoke, :f :read, :value nil, :time 5000000, :process 1, :final? true, :index 4}
{:type :ok, :f :read, :value %s, :time 6000000, :process 1, :final? true, :index 5}
`, n0, n1)
}

func shortBroadcast() testbench.Options {
	o := options("broadcast")
	o.NodeCount, o.TimeLimit = 2, time.Second
	return o
}

func warns(out testbench.Outcome, text string) bool {
	return slices.ContainsFunc(out.Meta.Warnings, func(w string) bool { return strings.Contains(w, text) })
}

const validResults = `{:net {:servers {:msg-count 3, :msgs-per-op 1.0}, :all {:msgs-per-op 3.0}, :valid? true}, :workload {:valid? true}, :valid? true}`

func TestViolationThatMaelstromOverlooksFailsUnlessLenient(t *testing.T) {
	o := shortBroadcast()
	out := finished(t, o, broadcastHistory("[]", "[7]"), validResults)
	reasons := report.Reasons(out.Results)
	if out.ExitStatus() != 1 || out.Results.Valid != checker.Valid || !strings.Contains(reasons, "n0 is missing 7") {
		t.Errorf("exit status %d, %v, %v: %s", out.ExitStatus(), out.Err, out.Results.Valid, reasons)
	}
	o.Lenient = true
	out = finished(t, o, broadcastHistory("[]", "[7]"), validResults)
	if r := out.Results; out.ExitStatus() != 0 || len(r.StrictFindings) != 1 || !strings.Contains(r.StrictFindings[0], "n0 is missing 7") {
		t.Errorf("exit status %d, %v, findings %q", out.ExitStatus(), out.Err, r.StrictFindings)
	}
	o.Strict = true
	out = finished(t, o, broadcastHistory("[]", "[7]"), validResults)
	if out.ExitStatus() != 1 || !strings.Contains(report.Reasons(out.Results), "n0 is missing 7") || !warns(out, "Maelstrom's own verdict is valid") {
		t.Errorf("exit status %d, %v, %s, warnings %q", out.ExitStatus(), out.Err, report.Reasons(out.Results), out.Meta.Warnings)
	}
	if net := out.Results.Net; net == nil || net.Servers.MsgCount != 3 {
		t.Errorf("the message counts are %+v, want Maelstrom's", net)
	}
	if imported := checkTest(t, resultsDir(out.Meta.Dir), o, recheck.ListedVerdict); imported.Results.Valid != checker.Valid {
		t.Errorf("the imported run is %v (%v), want Maelstrom's verdict", imported.Results.Valid, imported.Err)
	}
}

func TestDataRaceFailsARunUnlessLenient(t *testing.T) {
	const race = "WARNING: DATA RACE\nWrite at 0x1 by goroutine 7:\n  main.f()\n      /src/main.go:3 +0x1\n\n" +
		"Previous read at 0x1 by goroutine 8:\n  main.g()\n      /src/main.go:9 +0x1\n==================\n"
	for _, c := range []struct {
		strict, lenient bool
		want            int
	}{{false, false, 1}, {false, true, 0}, {true, false, 1}, {true, true, 1}} {
		o := shortBroadcast()
		out := finished(t, o, broadcastHistory("[7]", "[7]"), validResults)
		writeFile(t, filepath.Join(out.Meta.Dir, "node-logs", "n0.log"), race)
		out.Options.Strict = c.strict
		out.Options.Lenient = c.lenient
		err := readTest(&out, o.Bin, ending{})
		r := out.Results
		if err != nil || out.ExitStatus() != c.want || len(r.StrictFindings)+len(r.Problems)+len(r.Failures) != 1 {
			t.Errorf("%+v: exit status %d, %v, %+v", c, out.ExitStatus(), err, r)
		}
	}
}

func TestLoggedPanicFailsARun(t *testing.T) {
	const want = "actor audit on n0 panicked at main.go:17 (full)"
	for line, fails := range map[string]bool{
		`{"level":"error","event":"panic","runtime":true,"actor":"audit","error":"actor audit panicked: full",` +
			`"stack":"goroutine 1:\npanic({})\n\t/go/panic.go:1\nmain.f()\n\t/src/main.go:17 +0x1\n"}`: true,
		"actor audit panicked at /my course/main.go:17: full":                                      true,
		`{"level":"error","event":"panic","runtime":false,"error":"actor audit panicked: a joke"}`: false,
		"nobody has panicked: good":                                                                false,
	} {
		o := shortBroadcast()
		out := finished(t, o, broadcastHistory("[7]", "[7]"), validResults)
		writeFile(t, filepath.Join(out.Meta.Dir, "node-logs", "n0.log"), line+"\n")
		err := readTest(&out, o.Bin, ending{})
		got := report.Reasons(out.Results)
		hasFailed := out.ExitStatus() == 1
		if err != nil || hasFailed != fails || (got == want) != fails || out.Results.Valid != checker.Valid {
			t.Errorf("%s: exit status %d, %v, %v: %s", line, out.ExitStatus(), err, out.Results.Valid, got)
		}
	}
}

func TestVerdictCombinesTheCheckersThatWorked(t *testing.T) {
	const (
		noGnuplot = `{:valid? :unknown, :error {:via [{:type java.lang.IllegalStateException, :message "Error rendering plot, verify gnuplot is installed and reachable"}]}}`
		noDot     = `{:valid? :unknown, :error "java.io.IOException: Cannot run program \"dot\": error=2\n\tat java.lang.ProcessBuilder.start"}`
		noMessage = `{:valid? :unknown, :error {:via [{:type java.lang.NullPointerException}]}}`
		noPlots   = `:perf {:latency-graph ` + noGnuplot + `, :valid? :unknown}, `
	)
	good, lost := broadcastHistory("[7]", "[7]"), broadcastHistory("[7]", "[]")
	foreign := `{:type :invoke, :f :echo, :value "a", :time 1, :process 1, :index 0}`
	for _, c := range []struct {
		name, history, checkers, overall string
		want                             checker.Verdict
		warning                          string
	}{
		{"no plots", good, noPlots + `:workload {:valid? true}`, ":unknown", checker.Valid, "Install gnuplot"},
		{"no plots of an invalid run", good, noPlots + `:workload {:valid? false}`, "false", checker.Invalid, "Install gnuplot"},
		{"no plots of an unknown run", good, noPlots + `:workload {:valid? :unknown}`, ":unknown", checker.Unknown, "Install gnuplot"},
		{"no timeline", good, `:timeline ` + noMessage + `, :workload {:valid? true}`, ":unknown", checker.Valid, "timeline checker failed (java.lang.NullPointerException)"},
		{"no Graphviz, invalid", lost, `:workload ` + noDot, ":unknown", checker.Invalid, `program "dot": error=2). Eddy's checker has taken its place. Install Graphviz`},
		{"exception for one key", good, `:workload {:valid? :unknown, :results {3 ` + noMessage + `}}`, ":unknown", checker.Valid, "NullPointerException"},
		{"only Maelstrom objects", good, `:workload {:valid? false}`, "false", checker.Invalid, "That of Eddy's checker is valid"},
		{"only Eddy objects", lost, `:workload {:valid? true}`, "true", checker.Invalid, "Maelstrom's own verdict is valid"},
		{"only Maelstrom can check", foreign, `:workload {:valid? true}`, "true", checker.Valid, "The verdict is only Maelstrom's"},
		{"neither can check", foreign, `:workload ` + noMessage, ":unknown", checker.NotJudged, "NullPointerException"},
	} {
		out := finished(t, shortBroadcast(), c.history, "{"+c.checkers+", :valid? "+c.overall+"}")
		if out.Results.Valid != c.want || (out.Err != nil) != (c.want == checker.NotJudged) || !warns(out, c.warning) {
			t.Errorf("%s: verdict %v, %v, warnings %q", c.name, out.Results.Valid, out.Err, out.Meta.Warnings)
		}
	}
}

func TestFarTooFewOperationsCauseAWarning(t *testing.T) {
	t.Setenv("RECORDING", recording(t, "broadcast/valid-partition"))
	for rate, want := range map[float64]bool{10: false, 100: true} {
		o := options("broadcast")
		o.Rate, o.TimeLimit = rate, 20*time.Second
		if out := Run(o, Config{Program: fake(t), Store: t.TempDir()}); warns(out, "operations that --rate asks for") != want {
			t.Errorf("rate %v: %v, warnings %q", rate, out.Err, out.Meta.Warnings)
		}
	}
}

func TestNodesStartInTheCurrentDirectoryUnderTheirOwnName(t *testing.T) {
	// Like Maelstrom, this script resolves the symlinks of --bin, and runs it in another directory.
	program := writeFile(t, filepath.Join(t.TempDir(), "maelstrom"), "#!/bin/sh\nbin=$(readlink -f \"$5\"); shift 6; cd / && exec \"$bin\" \"$@\"\n")
	dir := filepath.Join(t.TempDir(), "it's $HOME")
	writeFile(t, filepath.Join(dir, "interpreter"), "#!/bin/sh\necho \"${0##*/}: $(cat \"$1\")\"\n")
	writeFile(t, filepath.Join(dir, "my script"), "found")
	t.Chdir(dir)
	if err := os.Symlink("interpreter", "link"); err != nil {
		t.Fatal(err)
	}
	o := options("echo")
	o.Bin, o.Args = "./link", []string{"my script"}
	var output strings.Builder
	if out := Run(o, Config{Program: program, Store: "store", Output: &output}); output.String() != "link: found\n" {
		t.Errorf("the node printed %q (%v)", output.String(), out.Err)
	}
}

func TestMaelstromThatCannotStartGivesTheCauseAndTheRemedy(t *testing.T) {
	for output, remedy := range map[string]string{
		"maelstrom: line 6: exec: java: not found":                           "Install Java 11 or later",
		"java.lang.UnsupportedClassVersionError: class file version 55.0":    "Install Java 11 or later",
		`java.io.IOException: Cannot run program "git": error=2, No such...`: "Install Git",
		"Error: Unable to access jarfile":                                    "Download maelstrom.tar.bz2",
	} {
		program := writeFile(t, filepath.Join(t.TempDir(), "maelstrom"), "#!/bin/sh\necho '"+output+"' >&2\nexit 127\n")
		for _, faults := range [][]string{nil, {"kill"}} {
			o := options("echo")
			o.Nemesis = faults
			out := Run(o, Config{Program: program, Store: t.TempDir()})
			for _, want := range []string{output, remedy, "use engine builtin"} {
				if out.Err == nil || !strings.Contains(out.Err.Error(), want) {
					t.Errorf("faults %v: got %v, want %q", faults, out.Err, want)
				}
			}
		}
	}
}

func TestUnpackedReleaseIsNamedWithTheSettingThatSelectsIt(t *testing.T) {
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, location := range []string{"my project/maelstrom", "my project", "home/maelstrom"} {
		root := t.TempDir()
		release := writeFile(t, filepath.Join(root, location, "maelstrom"), "#!/bin/sh\n")
		game := writeFile(t, filepath.Join(root, "games", "maelstrom"), "#!/bin/sh\n")
		t.Chdir(filepath.Dir(writeFile(t, filepath.Join(root, "my project", "node"), "")))
		t.Setenv("HOME", filepath.Join(root, "home"))
		t.Setenv("PATH", filepath.Dir(game))
		t.Setenv(Variable, "")
		_, err := Find()
		_, command, _ := strings.Cut(fmt.Sprint(err), "run: ")
		value, _ := exec.Command(shell, "-c", command+`; printf %s "$MAELSTROM"`).Output()
		t.Setenv(Variable, string(value))
		if found, _ := Find(); found != release {
			t.Errorf("%s: the advice %q leads to %q", location, err, found)
		}
		t.Setenv(Variable, "")
		t.Setenv("PATH", filepath.Dir(game)+":"+filepath.Join("..", location))
		if found, err := Find(); found != release {
			t.Errorf("%s: a relative directory on the PATH leads to %q, %v", location, found, err)
		}
	}
}

func TestFieldNameThatIsNotEDNLeavesEddysVerdict(t *testing.T) {
	const data = `:data {:type :malformed-rpc-response, :body {:type "read_ok", :a [1st 1}}`
	out := finished(t, shortBroadcast(), broadcastHistory("[]", "[]")+`{:type :invoke, :f :read, :time 7000000, :process 0, :index 6}
{:type :info, :f :read, :time 8000000, :process 0, :index 7, :exception {:via [{:message "m", `+data+`, :at [f]}], `+data+`}, :error "m"}
`, "{"+data+"}")
	if out.Err != nil || out.ExitStatus() != 1 || len(out.History) != 8 || !warns(out, "only Eddy's") {
		t.Errorf("exit status %d, %v, warnings %q", out.ExitStatus(), out.Err, out.Meta.Warnings)
	}
}
