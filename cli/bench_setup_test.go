package cli

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/cli/cmdline"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestTheCommandOfEachRowGivesItsMetrics(t *testing.T) {
	t.Parallel()
	node, err := filepath.Abs("../examples/nodes/go")
	if err != nil {
		t.Fatal(err)
	}

	const small = "broadcast --node-count 4 --rate 40 --time-limit 3 "
	for name, c := range map[string]struct {
		args string
		rows int
	}{
		"challenge": {"--challenge 3d --node-count 5 --time-limit 3 --vary strategy=paced,batch", 2},
		"timing":    {"--challenge 3e --node-count 5 --time-limit 3 --config '' --config '--latency-target 500ms'", 2},
		"vary":      {small + "--vary topology=star,line --vary interval=50ms,300ms -- --interval 1s", 4},
		"vary-test": {small + "--vary-test latency=0,80 --vary-test topology=line,total -- --topology given", 4},
		"config": {small + "--config '--strategy flood' --config '--actor gossip/ticker:mailbox=9' " +
			"-- --actor gossip:service-time=30ms", 2},
		"bin": {small + "--vary topology=line,total --vary-test latency=0,80 " +
			cmdline.Shell([]string{"--bin", node}), 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == "bin" {
				testscale.CheckOnly(t) // It builds a program for the simulator.
			}

			run := eddytest.Shell(t)
			report, status := run("'my tools/eddy' bench --seeds 1 --seed 4 --quiet --json rows.json " + c.args)
			if status != 0 {
				t.Fatalf("the exit status is %d:\n%s", status, report)
			}

			table, _, _ := strings.Cut(report, "\nTo run ")
			eddytest.ExpectNone(t, table, `jitter=|pauses=|same-world=|stalls=`) // These have their usual values.

			var file struct{ Rows []benchRow }
			decodeOutput(t, run, "cat rows.json", &file)
			if len(file.Rows) != c.rows {
				t.Fatalf("got %d rows, want %d:\n%s", len(file.Rows), c.rows, report)
			}
			namesFirstRow := !strings.Contains(table, "Too few runs to choose") && !strings.Contains(table, "No effect")
			if got := strings.Contains(report, ":\n  "+file.Rows[0].Command+"\n"); got != namesFirstRow {
				t.Errorf("the report ends with %s: %t, want %t:\n%s", file.Rows[0].Command, got, namesFirstRow, report)
			}

			for _, row := range file.Rows {
				row.expectFromCommand(t, run)
			}
		})
	}
}

// benchRow is a row in the JSON file of a broadcast benchmark.
type benchRow struct {
	Command       string  `json:"run_command"`
	MessagesPerOp float64 `json:"messages_per_op"`
	BytesPerOp    float64 `json:"bytes_per_op"`
	MedianMs      float64 `json:"median_ms"`
	MaxMs         float64 `json:"max_ms"`
}

// expectFromCommand runs the command of a row that had one seed, and compares the results with the row.
func (row benchRow) expectFromCommand(t *testing.T, run func(string) (string, int)) {
	t.Helper()
	var results struct {
		Net struct {
			Servers struct {
				MessagesPerOp float64 `json:"msgs-per-op"`
			}
			BytesPerOp float64 `json:"server-bytes-per-op"`
		}
		Workload struct {
			Latencies map[string]float64 `json:"stable-latencies"`
		}
	}
	command := strings.Replace(row.Command, " sim broadcast ", " sim broadcast --no-store --json - ", 1)
	decodeOutput(t, run, command+" 2>/dev/null", &results)

	expect := func(metric string, got, want float64) {
		if math.Abs(got-want) > want*1e-6 { // The results have the precision of a float32.
			t.Errorf("%s: %s is %v, but the row has %v", row.Command, metric, got, want)
		}
	}
	expect("messages per op", results.Net.Servers.MessagesPerOp, row.MessagesPerOp)
	expect("bytes per op", results.Net.BytesPerOp, row.BytesPerOp)
	expect("the median latency", results.Workload.Latencies["0.5"], row.MedianMs)
	expect("the maximum latency", results.Workload.Latencies["1"], row.MaxMs)
	if row.MessagesPerOp == 0 {
		t.Errorf("%s: the row has no messages", row.Command)
	}
}

func decodeOutput(t *testing.T, run func(string) (string, int), command string, into any) {
	t.Helper()
	text, _ := run(command)
	if err := json.Unmarshal([]byte(text), into); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, text)
	}
}

// benchFiles are the arguments that write every kind of file to the current directory, and benchFileNames the files.
const benchFiles = " --csv b.csv --json b.json --markdown b.md --html b.html --svg b.svg --benchstat b.txt "

var benchFileNames = []string{"b.csv", "b.json", "b.md", "b.html", "b.svg", "b.txt"}

func TestBenchShowsTheIntervalThatARowRanWith(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const bench = "'my tools/eddy' bench "
	report, _ := run(bench + "--challenge 3d --node-count 5 --time-limit 4 --seeds 2 --quiet" + benchFiles +
		"--vary strategy=paced,batch")
	stored, _ := run(bench + "b.csv")

	for _, text := range []string{report, stored} {
		eddytest.ExpectMatches(t, text,
			`In all rows, the nodes have ack=cumulative topology=star, and the test has node-count=5 .*latency=100\.`,
			`rank strategy msgs/op .* interval \(nodes\) .* \(nodes\) 1`, ` paced [^a]*baseline [\d. ]+ 482ms 2`, ` batch [\d.± ]+ 250ms `)
		eddytest.ExpectNone(t, text, `150ms`)
	}
	for _, name := range benchFileNames {
		text, _ := run("cat " + name)
		eddytest.ExpectMatches(t, text, `482ms`, `250ms`, `topology=star`)
	}
}

func TestBenchHeadlineNamesTheImpliedSettingsOfTheWinner(t *testing.T) {
	t.Parallel()
	const bench = "bench broadcast --node-count 5 --rate 100 --time-limit 3 --seeds 4 --quiet "
	eddytest.ExpectMatches(t, eddytest.Output(t, bench+"--vary strategy=flood,paced,push-pull"),
		`Use strategy=paced \(ack=cumulative topology=star interval=482ms\)\.`, `In all rows, the test has`,
		`rank strategy msgs/op ratio median max bytes/op`, // The settings would not fit too, so they get a second table.
		`other settings`, `flood ack=each topology=grid`, `push-pull topology=mesh interval=60ms`)
}

func TestBenchSaysWhoseFlagItVaries(t *testing.T) {
	t.Parallel()
	const bench = "bench broadcast --node-count 5 --rate 50 --time-limit 2 --seeds 4 --quiet "
	const note = `Varying the nodes' --topology\. To vary the test's, use --vary-test\.`
	eddytest.ExpectMatches(t, eddytest.Output(t, bench+"--vary topology=star,mesh"),
		note, `Use topology=star for the nodes\.`, `rank topology .* \(nodes\) `)
	eddytest.ExpectMatches(t, eddytest.Output(t, bench+"--vary-test topology=line,total -- --topology given"),
		`Use the test's topology=line\.`, `the nodes have [^,]*topology=given`, `rank topology .* \(test\) `)

	for args, want := range map[string]string{
		"g-set --vary-test interval=1s,2s":    `this flag is the nodes', not the test's; use --vary interval=1s,2s`,
		"lin-kv --vary latency=5,50":          `Varying the nodes' --latency\. To vary the test's, use --vary-test\.`,
		"broadcast --vary-test topology=star": `Varying the test's --topology\. To vary the nodes', use --vary\.`,
	} {
		_, failure, _ := eddytest.Run(t, strings.Fields("bench "+args)...)
		eddytest.ExpectMatches(t, failure, want)
	}
}

const shortBench = "bench broadcast --seeds 2 --quiet --time-limit 3 "

func TestTheSettingsOfARowIncludeOverridesAndTestFlags(t *testing.T) {
	t.Parallel()
	report := eddytest.Output(t, shortBench+"--actor **:mailbox=2 --latency 5 --latency-dist exponential "+
		"--vary interval=1s,2s -- --mailbox 100")
	eddytest.ExpectMatches(t, report, `topology=star \*\*:mailbox=2, and the test has .* latency=5 latency-dist=exponential\.`)
	eddytest.ExpectNone(t, report, `mailbox=100`)

	file := eddytest.Output(t, shortBench+"--vary gossip/link/*:mailbox=1,64 --p-loss 0.01 --csv - -- --strategy flood")
	eddytest.ExpectMatches(t, file, `grid gossip/link/\*:mailbox=1,`, `grid gossip/link/\*:mailbox=64,`, `p-loss=0\.01,`)
	eddytest.ExpectNone(t, file, `mailbox=256`)
}

func TestAHeadlineBeginsWithAMissedTarget(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t) // It takes seconds.
	bench := func(args ...string) string {
		report, _, _ := eddytest.Run(t, append(strings.Fields("bench --challenge 3d --seeds 1 --quiet"), args...)...)
		return report
	}

	report := bench("--config", "--strategy flood", "--config", "--strategy flood --topology mesh")
	eddytest.ExpectMatches(t, report, `No row is acceptable\. The best, .* mesh, misses messages-per-op < 30`)
	eddytest.ExpectNone(t, report, `Use `)

	eddytest.ExpectMatches(t, bench("--config", "--strategy flood", "--config", "--strategy batch --interval 2s"),
		`The best, --strategy flood, misses median .* and messages-per-op < 30 with`)
}

func TestARowIsNotNamedAfterAnOverriddenFlag(t *testing.T) {
	t.Parallel()
	report := eddytest.Output(t, shortBench+"--rate 100 --config --interval=1s --config --interval=2s "+
		"--vary interval=100ms,200ms")
	eddytest.ExpectMatches(t, report, `\(default\) 100ms `, `\(default\) 200ms `, `interval=100ms`)
	eddytest.ExpectNone(t, report, `interval=[12]s`)
}

func TestAHeadlineSaysWhichSettingsAreTheTests(t *testing.T) {
	t.Parallel()
	const bench = "bench broadcast --seeds 4 --quiet --time-limit 3 --rate 100 "
	eddytest.ExpectMatches(t, eddytest.Output(t, bench+"--vary-test latency=50,100 --vary interval=100ms,480ms"),
		`The test's latency=50: Use interval=480ms\. `, `The test's latency=100: Use interval=480ms\. `)
	eddytest.ExpectMatches(t, eddytest.Output(t, bench+"--vary topology=star,mesh --vary-test topology=tree4,total"),
		`topology=star under the test's topology=total`)
}

func TestBenchPutsADoubtInTheHeadlineAndInEveryFile(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	dir := t.TempDir()
	report, _ := runForm(t, "Func", dir, "bench"+smallCluster+"--seeds 2 --config= --config --interval=LONG"+benchFiles)
	const doubt = `Eddy cannot reset --interval between runs`
	if n := strings.Count(strings.Join(strings.Fields(report), " "), doubt); n != 1 {
		t.Errorf("the report has the doubt %d times, want once:\n%s", n, report)
	}

	for _, name := range append(benchFileNames, "b-seeds.csv") {
		eddytest.ExpectMatches(t, eddytest.FileText(t, filepath.Join(dir, name)), doubt)
	}

	markdown, _ := os.ReadFile(filepath.Join(dir, "b.md"))
	stored := filepath.Join(dir, "b.csv")
	for _, text := range []string{
		string(markdown), eddytest.Output(t, "bench", stored), eddytest.Output(t, "bench", stored, stored),
	} {
		eddytest.ExpectMatches(t, text, `^Caution[^.]*(\.csv)?: .*`+doubt)
	}
}

func TestAShortRecoveryIsNamedAndRanksNoRow(t *testing.T) {
	t.Parallel()
	const counter = " g-counter --node-count 3 --rate 50 --time-limit 2 --seed 1 "
	const hint = `--recovery 1s is too short: .* can take 3s to converge, .* Use --recovery 4s`
	output := func(line string) string {
		report, _, _ := eddytest.Run(t, strings.Fields(line)...)
		return report
	}

	report := output("bench" + counter + "--seeds 2 --quiet --recovery 1s --vary interval=100ms,1500ms")
	eddytest.ExpectMatches(t, report, `Caution: `+hint+`\. The rows are not ranked`)
	eddytest.ExpectNone(t, report, `Use interval|rank |To run the`)

	for _, args := range []string{"--vary-test recovery=1s,4s", "--vary-test recovery=1s,1100ms", "--vary interval=1s,20s"} {
		report = output("bench" + counter + "--seeds 2 --quiet " + args)
		eddytest.ExpectMatches(t, report, `Caution: --recovery \w+ is too short: .* The rows are not ranked`)
		eddytest.ExpectNone(t, report, `(?s)converge.*converge|Use interval|best with`)
	}
	eddytest.ExpectMatches(t, output("bench"+counter+"--seeds 2 --quiet --vary interval=1s,20s --json -"),
		`"doubt": ?"--recovery 10s is too short`)

	// A challenge fixes the recovery, so a row that needs more has failed.
	report = output("bench --challenge 4 --seeds 2 --quiet --vary interval=1s,60s -- --strategy crdt")
	eddytest.ExpectMatches(t, report, `Use interval=1s`, `but the challenge waits only 10s`)
	eddytest.ExpectNone(t, report, `Caution|Use --recovery`)

	eddytest.ExpectMatches(t, output("sim"+counter+"--no-store --recovery 1s"), `INVALID.* warning: `+hint)
}

func TestTheRecommendedRecoveryIsEnough(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	advice := regexp.MustCompile(`Use --recovery (\w+)`)
	for _, c := range []struct{ workload, nodeArgs string }{
		{"g-counter", ""},
		{"pn-counter", "--topology mesh --interval 3s"},
		{"g-counter", "--strategy seq-kv --write behind --interval 2s"},
		{"broadcast", "--interval 3s"},
		{"broadcast", "--interval 1s --topology line"},
		{"broadcast", "--interval 1s --topology grid"},
		{"broadcast", "--interval 1s --topology tree:2"},
		{"broadcast", "--interval 2s --topology clusters:3"},
		{"broadcast", "--interval 3s --strategy paced"},
		{"g-set", "--interval 1s --strategy push-pull"},
		{"txn-rw-register --consistency-models read-committed", "--interval 3s"},
	} {
		sim := func(recovery string) (report string, status int) {
			line := fmt.Sprintf("sim %s --node-count 9 --latency 20 --rate 40 --time-limit 4 --seed 1 --seeds 3 "+
				"--strict --stalls off --no-store --recovery %s -- %s", c.workload, recovery, c.nodeArgs)
			stdout, stderr, status := eddytest.Run(t, strings.Fields(line)...)
			return stdout + stderr, status
		}

		report, status := sim("100ms")
		found := advice.FindStringSubmatch(report)
		if found == nil || status != 1 {
			t.Errorf("%v: got status %d, want 1 and advice:\n%s", c, status, report)
			continue
		}

		report, status = sim(found[1])
		if status != 0 || strings.Contains(report, "too short") {
			t.Errorf("%v with --recovery %s: got status %d, want 0 and no warning:\n%s", c, found[1], status, report)
		}
	}
}

func TestShardsOfEddysServicesAreRejectedBeforeAnyRun(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"bench kafka --engine builtin --vary kafka:shards=1,2",
		"bench g-counter --vary counter:shards=1,2",
		"sim g-counter --no-store -- --actor **:shards=2",
		"test kafka --engine builtin --no-store --actor kafka:shards=2",
	} {
		report, failure, status := eddytest.Run(t, strings.Fields(line)...)
		eddytest.ExpectMatches(t, failure, `own services have no group of shards`, `task bench-shards`)
		if status != 2 || report != "" {
			t.Errorf("%s: got status %d, want 2 and no report:\n%s", line, status, report)
		}
	}
}
