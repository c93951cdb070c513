package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/bench"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/configurations"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
)

// swept runs `eddy bench` with the given arguments and returns the contents of the CSV file that it writes.
func swept(t *testing.T, args ...string) (ranking.Sweep, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "sweep.csv")
	cmd := bench.New(eddy).Cobra()
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs(append([]string{"--quiet", "--csv", path}, args...))
	if err := cmd.Execute(); err != nil {
		t.Fatal(err)
	}
	s, err := ranking.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return s, string(text)
}

func TestSweepCoversTheGridAndLeavesOutUselessFlags(t *testing.T) {
	t.Parallel()
	s, _ := swept(t, "broadcast", "--time-limit", "3", "--rate", "20", "--seeds", "3",
		"--vary", "strategy=batch,flood", "--vary-test", "node-count=2,5", "--vary", "interval=50ms,100ms")
	if len(s.Rows) != 6 {
		t.Fatalf("%d rows", len(s.Rows))
	}
	for _, r := range s.Rows {
		switch {
		case (r.Values[0] == "flood") != (r.Values[2] == ranking.NotApplicable):
			t.Errorf("there is a point %v", r.Values)
		case r.Runs != 3 || r.Failed != 0 || !r.Measured() || !(r.Metrics[ranking.MessagesPerOp].Mean > 0):
			t.Errorf("got the row %+v, want 3 valid, measured runs that sent messages", r)
		}
	}
	small, large := s.Rows[0].Metrics[ranking.MessagesPerOp].Mean, s.Rows[2].Metrics[ranking.MessagesPerOp].Mean
	if small >= large {
		t.Errorf("2 nodes cost %v messages per op, 5 cost %v: the flag of the test does not reach the run", small, large)
	}
}

func TestReplayedSweepIsTheSame(t *testing.T) {
	t.Parallel()
	s, text := swept(t, "broadcast", "--challenge", "3b", "--time-limit", "3", "--seeds", "2", "--vary", "topology=star,line", "--", "--interval", "70ms")
	if strings.Join(s.Command, " ") != "broadcast --seed=1 --seeds=2 --challenge=3b --jitter=50us --time-limit=3 --vary topology=star,line -- --interval 70ms" {
		t.Errorf("the command is %q", s.Command)
	}
	path := filepath.Join(t.TempDir(), "first.csv")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, again := swept(t, "--replay", path, "--against", path); again != text {
		t.Errorf("first\n%s\nagain\n%s", text, again)
	}
}

// compared sets up a comparison from the given arguments, without running it.
func compared(args ...string) error {
	c := bench.New(eddy)
	cmd := c.Cobra()
	if err := cmd.ParseFlags(args); err != nil {
		return err
	}
	own, given := command.SplitAtDash(cmd, cmd.Flags().Args())
	return c.Prepare(cmd.Flags(), own, given)
}

func TestAValueThatDoesNotFitTheStrategyOfAChallengeNamesTheRemedy(t *testing.T) {
	t.Parallel()
	for arg, remedy := range map[string]bool{"topology=star,tree:4": true, "topology=star,tre:4": false} {
		if err := compared("--challenge", "3d", "--vary", arg); err == nil || strings.Contains(err.Error(), "--vary strategy=") != remedy {
			t.Errorf("--vary %s: %v", arg, err)
		}
	}
}

func TestAResumedComparisonWritesTheSameFiles(t *testing.T) {
	t.Parallel()
	cmd := bench.New(eddy).Cobra()
	if err := cmd.ParseFlags(strings.Fields("--csv a.csv --svg plot.svg --quiet --seeds 9 --vary topology=star,line")); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(bench.SameFiles(cmd.Flags(), strings.Fields("broadcast --seed=1 --seeds=9 --vary topology=star,line -- --interval 70ms")), " ")
	if want := "bench broadcast --seed=1 --seeds=9 --vary topology=star,line --csv=a.csv --quiet=true --svg=plot.svg -- --interval 70ms"; got != want {
		t.Errorf("it is resumed by %s, want %s", got, want)
	}
}

func TestConfigurationsAreComparedAsWholes(t *testing.T) {
	t.Parallel()
	s, text := swept(t, "broadcast", "--challenge", "3b", "--time-limit", "3", "--seeds", "2",
		"--config", "", "--config", "--strategy flood --topology line", "--vary", "mailbox=8,64")
	var points []string
	for _, r := range s.Rows {
		points = append(points, strings.Join(r.Values, " | "))
	}
	want := "(default) | 8, (default) | 64, --strategy flood --topology line | 8, --strategy flood --topology line | 64"
	if got := strings.Join(points, ", "); got != want {
		t.Errorf("the points are %s", got)
	}
	if batch, flood := s.Rows[0].Metrics[ranking.MessagesPerOp].Mean, s.Rows[2].Metrics[ranking.MessagesPerOp].Mean; batch >= flood {
		t.Errorf("batches cost %v messages per op, flooding %v: the configuration does not reach the nodes", batch, flood)
	}
	path := filepath.Join(t.TempDir(), "first.csv")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, again := swept(t, "--replay", path); again != text {
		t.Errorf("first\n%s\nagain\n%s", text, again)
	}
}

func TestFlagsToVaryAreFoundByName(t *testing.T) {
	t.Parallel()
	options := testbench.Options{Workload: "broadcast"}
	for _, c := range []struct {
		flag, value  string
		ofTest       bool
		wantOfTest   bool
		wantMistaken string
	}{
		{flag: "interval", value: "1s"},
		{flag: "topology", value: "star"},
		{flag: "topology", value: "line", ofTest: true, wantOfTest: true},
		{flag: "node-count", value: "5", wantOfTest: true},
		{flag: "intervall", wantMistaken: "--vary intervall: neither a strategy flag"},
		{flag: "seed", wantMistaken: "--vary seed: neither a strategy flag"},
		{flag: "interval", ofTest: true, wantMistaken: "--vary-test interval"},
	} {
		axes, err := cmdline.PlaceAxes(eddy.Services, eddy.Workloads, &options, []ranking.Axis{{Flag: c.flag, Values: []string{c.value}, OfTest: c.ofTest}})
		switch {
		case c.wantMistaken != "":
			if err == nil || !strings.Contains(err.Error(), c.wantMistaken) {
				t.Errorf("%s: got the error %v, want one that contains %q", c.flag, err, c.wantMistaken)
			}
		case err != nil || axes[0].OfTest != c.wantOfTest:
			t.Errorf("%s: got %+v, %v, want an axis whose OfTest is %v", c.flag, axes, err, c.wantOfTest)
		}
	}
	options.Bin = "./mynode"
	if axes, err := cmdline.PlaceAxes(eddy.Services, eddy.Workloads, &options, []ranking.Axis{{Flag: "every", Values: []string{"1s", "2s"}}}); err != nil || axes[0].OfTest {
		t.Errorf("a flag of another program: %v", err)
	}
	if _, err := cmdline.PlaceAxes(eddy.Services, eddy.Workloads, &options, []ranking.Axis{{Flag: "node-cuont", Values: []string{"1"}}}); err == nil || !strings.Contains(err.Error(), "did you mean the test flag node-count?") {
		t.Errorf("a misspelt flag of the test: %v", err)
	}
	trace := []ranking.Axis{{Flag: "trace", Values: []string{"off", "full"}}}
	if axes, err := cmdline.PlaceAxes(eddy.Services, eddy.Workloads, &options, trace); err != nil || axes[0].OfTest {
		t.Errorf("a flag of the nodes that resembles the test's --race: %+v, %v", axes, err)
	}
	options.Bin = ""
	twice := []ranking.Axis{{Flag: "interval"}, {Flag: "interval"}}
	if _, err := cmdline.PlaceAxes(eddy.Services, eddy.Workloads, &options, twice); err == nil || !strings.Contains(err.Error(), "twice") {
		t.Errorf("the same flag twice: %v", err)
	}
}

func TestPointLeavesTheBaseAlone(t *testing.T) {
	t.Parallel()
	base := testbench.Defaults(eddy.Workloads)
	base.Workload, base.Nemesis, base.Rate = "broadcast", []string{"partition"}, 33
	all := []ranking.Axis{{Flag: "rate", OfTest: true}, {Flag: "mailbox"}}
	c := (&configurations.Set{Program: eddy, Options: base, NodeArgs: []string{"--strategy", "flood"}, Axes: all}).At([]string{"7", "2"})
	if c.Wrong != "" || c.Options.Rate != 7 || base.Rate != 33 || len(c.Options.Nemesis) != 1 || strings.Join(c.NodeArgs, " ") != "--strategy flood --mailbox=2" {
		t.Errorf("the point is %+v", c)
	}
}

func TestReplayTakesNoOtherFlags(t *testing.T) {
	t.Parallel()
	cmd := bench.New(eddy).Cobra()
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs([]string{"--replay", "x.csv", "--rate", "5"})
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), "--rate cannot be used with --replay") {
		t.Errorf("got the error %v, want one that rejects --rate with --replay", err)
	}
}

func TestSmallMailboxesRefuseMessagesWhileHandlersAreBusy(t *testing.T) {
	t.Parallel()
	s, _ := swept(t, "broadcast", "--node-count", "5", "--rate", "100", "--time-limit", "2", "--seeds", "2", "--vary", "service-time=0s,5ms", "--vary", "mailbox=1,256")
	rejected := func(row int) float64 { return s.Rows[row].Metrics[ranking.RejectedMessages].Mean }
	if rejected(1) != 0 || !(rejected(2) > rejected(0)) || rejected(3) != 0 {
		t.Errorf("refused are %v, %v, %v and %v messages", rejected(0), rejected(1), rejected(2), rejected(3))
	}
	if idle, busy := s.Rows[1].Metrics[ranking.DeepestMailbox].Mean, s.Rows[3].Metrics[ranking.DeepestMailbox].Mean; busy <= idle {
		t.Errorf("the deepest mailbox has %v messages without and %v with a service time", idle, busy)
	}
}

func TestValuesThatAreNeverValidAreErrors(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{"strategy=bach", "--vary strategy=bach: --strategy bach: unknown value; did you mean batch?"},
		{"strategy=bach,paced", "--vary strategy=bach: --strategy bach: unknown value; did you mean batch?"},
		{"interval=1s,2x", "--vary interval=2x"},
		{"node-count=3,many", "--vary-test node-count=many"},
	} {
		cmd := bench.New(eddy).Cobra()
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs([]string{"broadcast", "--vary", c[0]})
		if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s: got the error %v, want one that contains %q", c[0], err, c[1])
		}
	}
}

func TestAStrategyWithoutAFlagIsComparedWithoutIt(t *testing.T) {
	t.Parallel()
	s, _ := swept(t, "broadcast", "--time-limit", "1", "--seeds", "1", "--vary", "strategy=batch,flood", "--vary", "interval=50ms,100ms", "--vary", "topology=line,star")
	var flood []string
	for _, r := range s.Rows {
		if r.Values[0] == "flood" && r.Skipped == "" {
			flood = append(flood, strings.Join(r.Values[1:], " "))
		}
	}
	if strings.Join(flood, ", ") != "- line, - star" {
		t.Errorf("flood was run with %q", flood)
	}
	s, _ = swept(t, "broadcast", "--time-limit", "1", "--seeds", "1", "--vary", "strategy=flood", "--vary", "interval=50ms,100ms")
	if len(s.Rows) != 1 || strings.Join(s.Rows[0].Values, " ") != "flood -" {
		t.Errorf("flood alone was run as %+v", s.Rows)
	}
}

func TestASearchEndsWithTheCommandOfTheFirstRow(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	text, status := run("'my tools/eddy' bench broadcast --node-count 5 --latency 50 --rate 50 --time-limit 2 --quiet --seeds 8" +
		" --vary interval=50ms..1s --vary strategy=batch,flood --goal 'messages-per-op, median < 300ms, lost = 0'")
	if status != 0 || !strings.Contains(strings.Join(strings.Fields(text), " "), "Too few runs to choose among interval=520ms and ") {
		t.Fatalf("exit status %d\n%s", status, text)
	}
	lines := strings.Split(strings.TrimSpace(text), "\n")
	last := strings.TrimSpace(lines[len(lines)-1])
	if again, status := run(last + "\n"); status != 0 || !strings.Contains(last, " --same-world ") || !strings.Contains(again, "broadcast: valid") {
		t.Errorf("%s\nends with exit status %d and\n%s", last, status, again)
	}
}

func TestASearchWithoutFlagsVariesWhatTheServiceRecommends(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	text, status := run("'my tools/eddy' bench broadcast --node-count 3 --latency 20 --time-limit 1 --quiet --seeds 2 --goal messages-per-op -- --topology star")
	if status != 0 || !regexp.MustCompile(`strategy +interval(.|\n)* batch +110ms `).MatchString(text) {
		t.Errorf("exit status %d\n%s", status, text)
	}
	if text, status := run("'my tools/eddy' bench echo --goal request-median"); status != 2 || !strings.Contains(text, "specify the flags to vary, such as --vary interval=50ms..1s") {
		t.Errorf("exit status %d\n%s", status, text)
	}
}

func TestVaryTakesTheFlagsOfAnotherProgram(t *testing.T) {
	t.Parallel()
	program, node := maelstromProgram(t, "echo")
	script := "#!/bin/sh\necho \"$*\" >> given\nexec '" + filepath.Join(filepath.Dir(program), "eddy") + "' serve echo\n"
	if err := os.WriteFile(node, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, status := callMaelstrom(t, program, "bench", "echo", "--engine", "builtin", "--bin", "./node", "--vary", "flavour=sweet,sour",
		"--node-count", "1", "--time-limit", "0.2", "--rate", "50", "--seeds", "1", "--quiet", "--", "--size", "3")
	given, err := os.ReadFile(filepath.Join(filepath.Dir(program), "given"))
	lines := strings.Fields(strings.NewReplacer("=", " ").Replace(string(given)))
	if slices.Sort(lines); status != 0 || err != nil || strings.Join(lines, " ") != "--flavour --flavour --size --size 3 3 sour sweet" || !strings.Contains(stdout, "sour") {
		t.Errorf("status %d, %v, the nodes got %q\n%s%s", status, err, given, stdout, stderr)
	}
}

func TestBenchNamesItsStrategyAndACommandThatRepeatsARow(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	text, status := run("'my tools/eddy' bench --challenge 3c --time-limit 3 --rate 100 --vary interval=100ms,482ms --seeds 1 --seed 2 --quiet --json a.json")
	row := regexp.MustCompile(`(?m)^1\S* +\d+ms +([\d.]+) `).FindStringSubmatch(text)
	if status != 0 || row == nil || !strings.Contains(text, "In all rows, the nodes have strategy=paced ") {
		t.Fatalf("exit status %d\n%s", status, text)
	}
	command := commandIn(t, text, "sim")
	if again, status := run(command); status != 0 || !regexp.MustCompile(`messages per op +`+row[1]+` `).MatchString(again) {
		t.Errorf("%s ends with exit status %d, and does not repeat the first row of\n%s\n%s", command, status, text, again)
	}
}

func TestBenchWarnsOfSettingsThatNoRowHeeds(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	for flags, want := range map[string]string{
		"--vary retry-max=3s,60s -- --strategy paced":             "--retry-max has no effect with --strategy paced",
		"--vary key-count=1,2":                                    "--key-count has no effect on the workload broadcast",
		"--vary pauses=never,often":                               "--pauses has no effect without --bin",
		"--vary-test topology=line,grid":                          "--topology line,grid has no effect",
		"--vary interval=1s,2s --log-stderr":                      "--log-stderr has no effect in eddy bench",
		"--vary latency=0,10 --latency-dist uniform":              "",
		"--vary-test topology=line,grid -- --topology given":      "",
		"--vary retry-max=3s,60s --vary strategy=batch,push-pull": "",
	} {
		text, status := run("'my tools/eddy' bench broadcast --node-count 2 --time-limit 1 --seeds 1 --quiet " + flags)
		if status != 0 || strings.Count(text, "has no effect") != min(1, len(want)) || !strings.Contains(text, want) {
			t.Errorf("%s: exit status %d\n%s", flags, status, text)
		}
	}
}
