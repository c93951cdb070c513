package cli

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/maelstromcmd"
	"eddy/internal/show/jepsen"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// maelstromProgram creates a directory that holds a link to eddy named maelstrom, and a node for the workload. It
// returns their paths.
func maelstromProgram(t *testing.T, workload string) (program, node string) {
	t.Helper()
	eddy := eddytest.Executable(t)
	program, node = filepath.Join(filepath.Dir(eddy), maelstromcmd.Name), filepath.Join(filepath.Dir(eddy), "node")
	script := "#!/bin/sh\nexec '" + eddy + "' serve " + workload + "\n"
	if err := errors.Join(os.Symlink(eddy, program), os.WriteFile(node, []byte(script), 0o755)); err != nil {
		t.Fatal(err)
	}
	return program, node
}

// callMaelstrom runs a command in the directory of the program.
func callMaelstrom(t *testing.T, program string, args ...string) (stdout, stderr string, status int) {
	t.Helper()
	command := exec.Command(program, args...)
	command.Dir = filepath.Dir(program)
	return eddytest.Finish(t, command)
}

func TestALinkNamedMaelstromRunsATestAndKeepsItsFiles(t *testing.T) {
	t.Parallel()
	program, _ := maelstromProgram(t, "echo")
	stdout, stderr, status := callMaelstrom(t, program, "test", "-w", "echo", "--bin", "./node", "--node-count", "1", "--time-limit", "1", "--rate", "20")
	if status != 0 || !strings.HasPrefix(stdout, "{:perf {") || !strings.HasSuffix(stdout, "\n :valid? true}\n\n\nEverything looks good! ヽ(‘ー`)ノ\n") {
		t.Errorf("status %d, output\n%s\n%s", status, stdout, stderr)
	}
	store := filepath.Join(filepath.Dir(program), "store")
	for _, name := range []string{
		"results.edn", "history.edn", "history.txt", "jepsen.log", "timeline.html", "messages.svg", "latency-raw.png",
		"latency-quantiles.png", "rate.png", "node-logs/n0.log", "results.json",
	} {
		for _, link := range []string{"latest", "current", "echo/latest"} {
			if info, err := os.Stat(filepath.Join(store, link, name)); err != nil || info.Size() == 0 && name != "node-logs/n0.log" {
				t.Errorf("%s: got the error %v, want the file to exist, and to have content unless it is a node's log",
					name, err)
			}
		}
	}
	for _, args := range []string{"analyze", "analyze -t 0", "check echo store/latest/history.edn", "check echo store/latest/history.txt", "check echo store/latest/jepsen.log"} {
		if stdout, stderr, status := callMaelstrom(t, program, strings.Fields(args)...); status != 0 || !strings.Contains(stdout, "VALID") {
			t.Errorf("%s: status %d\n%s%s", args, status, stdout, stderr)
		}
	}
}

func TestArgumentsOfMaelstromsTest(t *testing.T) {
	t.Parallel()
	hosts := filepath.Join(t.TempDir(), "hosts")
	if err := os.WriteFile(hosts, []byte("a1\na2\r\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	type test = cmdline.MaelstromTest
	for _, line := range []struct {
		args  string
		check func(*test) bool
	}{
		{"--bin ./node", func(t *test) bool {
			o := t.Options
			return o.Workload == "lin-kv" && slices.Equal(o.Nodes(), []string{"n1", "n2", "n3", "n4", "n5"}) && o.Rate == 5 && o.TimeLimit == time.Minute && t.Count == 1
		}},
		{"--bin ./node -w echo --rate 10 40", func(t *test) bool { return t.Options.Rate == 10 && slices.Equal(t.Options.Args, []string{"40"}) }},
		{"--bin ./node serve --log-stderr all -- --strategy flood", func(t *test) bool {
			return t.Options.LogStderr && slices.Equal(t.Options.Args, []string{"serve", "all", "--strategy", "flood"})
		}},
		{"--bin ./node -n a -n b", func(t *test) bool { return slices.Equal(t.Options.Nodes(), []string{"a", "b"}) }},
		{"--bin ./node --nodes a,b -n d --nodes-file " + hosts, func(t *test) bool { return slices.Equal(t.Options.Nodes(), []string{"a1", "a2", "a", "b", "d"}) }},
		{"--bin ./node --nodes n1,n2 --nodes n3 --consistency-models serializable --consistency-models read-uncommitted", func(t *test) bool {
			return slices.Equal(t.Options.Nodes(), []string{"n3"}) && slices.Equal(t.Options.ConsistencyModels, []string{"read-uncommitted"})
		}},
		{"--bin ./node --nodes a,b --node-count 2", func(t *test) bool { return slices.Equal(t.Options.Nodes(), []string{"n0", "n1"}) }},
		{"--bin ./node --nemesis-interval 5/2 --rate 1e2 --availability 1/2 --time-limit 20N", func(t *test) bool {
			o := t.Options
			return o.NemesisInterval == 2500*time.Millisecond && o.Rate == 100 && o.Availability == "0.5" && o.TimeLimit == 20*time.Second
		}},
		{"--bin ./node –-nemesis partition", func(t *test) bool {
			return slices.Equal(t.Options.Args, []string{"–-nemesis", "partition"}) && strings.Contains(t.Warnings[0], "write --nemesis. As in Maelstrom, it is passed to the node.")
		}},
		{"--bin ./node --no-ssh --username me --logging-json", func(t *test) bool {
			return slices.Equal(t.Warnings, []string{"--username, --no-ssh, --logging-json has no effect: Eddy does not use SSH, a database or a JVM."})
		}},
	} {
		parsed, err := cmdline.ParseMaelstromTest(eddy.Workloads, strings.Fields(line.args))
		if err != nil || !line.check(parsed) {
			t.Errorf("%s: got the options %+v and the error %v, want them to match the arguments",
				line.args, parsed.Options, err)
		}
	}
}

func TestWrongArgumentsOfMaelstromSayWhatIsWrong(t *testing.T) {
	t.Parallel()
	program, _ := maelstromProgram(t, "echo")
	for _, c := range []struct {
		args   string
		status int
		want   string
	}{
		{"", 254, "The commands are analyze, demo, doc,"},
		{"tset", 254, `unknown command "tset"; did you mean test?`},
		{"test -w echo", 254, "--bin is missing"},
		{"test -w ehco --bin ./node", 254, "did you mean echo?"},
		{"test -w echo --bin ./node --rate abc", 254, "--rate abc: expected a number"},
		{"test -w echo --bin ./node --nodecount 3", 254, "did you mean --node-count?"},
		{"test -w echo --bin ./node --time-limit 0", 254, "--time-limit 0"},
		{"test -w echo --bin ./missing", 255, "there is no such file"},
		{"test --bogus --help", 0, "Usage: maelstrom test"},
		{"runs", 2, "there is no store"},
		{"analyze", 255, "-t -1: the store has 0 runs"},
		{"serve --prot 1", 254, "did you mean --port?"},
		{"serve --port 99999", 255, "99999"},
		{"doc", 254, "https://github.com/jepsen-io/maelstrom/tree/main/doc"},
		{"demo", 254, "eddy glomers"},
		{"test -w echo --bin /usr/bin/false --time-limit 1", 255, "exit status 1"},
	} {
		stdout, stderr, status := callMaelstrom(t, program, strings.Fields(c.args)...)
		if status != c.status || !strings.Contains(stdout+stderr, c.want) {
			t.Errorf("maelstrom %s: status %d, want %d and %q:\n%s%s", c.args, status, c.status, c.want, stdout, stderr)
		}
	}
}

func TestANodeThatExitsLeavesNoResults(t *testing.T) {
	testscale.CheckOnly(t) // The test is slow because a client waits for the node's reply.
	t.Parallel()
	program, _ := maelstromProgram(t, "echo")
	dir := filepath.Dir(program)
	script := `#!/bin/sh
for i in 1 2 3 4; do read -r line; printf '%s\n' "$line"; done | '` + filepath.Join(dir, "eddy") + `' serve echo
kill -9 $$
`
	if err := os.WriteFile(filepath.Join(dir, "crash"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, status := callMaelstrom(t, program, "test", "-w", "echo", "--bin", "./crash", "--node-count", "1", "--time-limit", "1", "--rate", "20")
	if status != 255 || stdout != "" || !strings.HasSuffix(stderr, "\nmaelstrom: Node n0 crashed with signal: killed\n") {
		t.Errorf("status %d\n%s%s", status, stdout, stderr)
	}
	if _, err := os.Stat(filepath.Join(dir, "store", "latest", "results.edn")); err == nil {
		t.Error("there is a results.edn")
	}
	for name, want := range map[string]string{"history.edn": ":f :echo", "history.txt": ":echo", "jepsen.log": "Node n0 crashed"} {
		if text, err := os.ReadFile(filepath.Join(dir, "store", "latest", name)); !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %q: %v", name, want, err)
		}
	}
}

func TestStandInHasNoRecoveryAfterTransactionsUnlessAFlagAsks(t *testing.T) {
	t.Parallel()
	for line, recovers := range map[string]bool{
		"txn-list-append": false, "txn-rw-register": false, "txn-rw-register --strict": true,
		"txn-list-append --recovery 1s": true, "broadcast": true,
	} {
		test, err := cmdline.ParseMaelstromTest(eddy.Workloads, strings.Fields("--bin node -w "+line))
		if err != nil {
			t.Fatal(err)
		}
		if w, _ := test.Options.Workloads.Named(test.Options.Workload); (w.Final != nil) != recovers {
			t.Errorf("%s: has a final phase: %v", line, w.Final != nil)
		}
		if w, _ := eddy.Workloads.Named(test.Options.Workload); w.Final == nil {
			t.Errorf("%s: the workload of other commands has lost its final phase", line)
		}
	}
}

// publicLines returns the arguments that public projects pass to `maelstrom test`, with the program's path replaced by
// "node".
func publicLines(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile("testdata/maelstrom-test.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if len(lines) < 100 {
		t.Fatalf("only %d command lines", len(lines))
	}
	return lines
}

func TestCommandLinesOfPublicProjectsAreAccepted(t *testing.T) {
	t.Parallel()
	for _, line := range publicLines(t) {
		if _, err := cmdline.ParseMaelstromTest(eddy.Workloads, strings.Fields(line)); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// TestCommandLinesOfPublicProjectsRun runs the command lines with correct nodes and a shorter time limit. It uses
// virtual time, so that a busy machine cannot delay the runs. The EDN files must agree with Eddy's own files.
func TestCommandLinesOfPublicProjectsRun(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t)
	// Many command lines differ only in the rate, the time limit, the node names and the logging flags.
	tried := make(map[string]bool)
	for _, line := range publicLines(t) {
		parsed, err := cmdline.ParseMaelstromTest(eddy.Workloads, strings.Fields(line))
		if err != nil {
			t.Fatal(err)
		}
		o := parsed.Options
		o.Bin, o.Args, o.Seed = "", nil, 1
		o.TimeLimit, o.Recovery, o.NemesisInterval, o.Rate = 2*time.Second, 3*time.Second, 500*time.Millisecond, 200
		o.LogStderr, o.LogNetSend, o.LogNetRecv = false, false, false
		o.NodeCount, o.NodeNames = len(o.Nodes()), nil
		if run := strings.Join(cmdline.Arguments(o, nil), " "); tried[run] {
			continue
		} else {
			tried[run] = true
		}
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			s := eddytest.Simulation(t, o, "")
			outcome := sim.Record(t.TempDir(), s.Options, s.Config(nil), nil)
			if outcome.Err != nil || outcome.Results.Valid != checker.Valid {
				t.Fatalf("got the error %v and the reasons %q, want a valid run",
					outcome.Err, report.Reasons(outcome.Results))
			}
			if _, err := jepsen.Save(&outcome); err != nil {
				t.Fatal(err)
			}
			again, err := history.ReadFile(filepath.Join(outcome.Meta.Dir, "history.edn"))
			if err != nil || len(again) != len(outcome.History) {
				t.Fatalf("%d of %d operations: %v", len(again), len(outcome.History), err)
			}
			for i, op := range outcome.History {
				op.Extra = nil
				if op.Process == history.Nemesis {
					op.Value, again[i].Value = nil, nil // The order of a set of nodes is unspecified.
				}
				if got, want := history.Canonical(again[i].AppendJSON(nil)), history.Canonical(op.AppendJSON(nil)); got != want {
					t.Fatalf("history.edn has %s, want %s", got, want)
				}
			}
		})
	}
}
