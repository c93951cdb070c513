package tracecmd

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/cli/cmdline"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/overview"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/checker"
)

func TestSummaryBeginsWithTheVerdictAndTheNameOfItsRun(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	args := append(strings.Fields("sim echo --node-count 1 --time-limit 1 --seed 1 --trace full --store"), store)
	eddytest.Output(t, "", args...)
	dir, err := filepath.EvalSymlinks(filepath.Join(store, "latest"))
	if err != nil {
		t.Fatal(err)
	}

	summary := eddytest.Output(t, "trace --store", store)
	want := "VALID: every reply echoed its request\n" +
		"Run: " + cmdline.Shell([]string{dir}) + "\nMade by: " + cmdline.Shell(args) + "\n"
	if !strings.HasPrefix(summary, want) {
		t.Errorf("the summary does not begin with %q:\n%s", want, summary)
	}

	var decoded struct {
		Run runName
		Ops int
	}
	if err := json.Unmarshal([]byte(eddytest.Output(t, "trace --json --store", store)), &decoded); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(decoded.Run.Paths, []string{dir}) || decoded.Ops == 0 {
		t.Errorf("the JSON has %+v, want the directory %s and some operations", decoded, dir)
	}

	log := filepath.Join(dir, "node-logs", "n0.log")
	summary = eddytest.Output(t, "trace", log)
	if want := "Run: " + cmdline.Shell([]string{log}) + "\n"; !strings.HasPrefix(summary, want) {
		t.Errorf("the summary of a log does not begin with %q:\n%s", want, summary)
	}
}

// section returns the lines of a text from the first that begins with heading up to the next empty one.
func section(t *testing.T, text, heading string) []string {
	t.Helper()
	start := strings.Index(text, "\n"+heading)
	if start < 0 {
		t.Fatalf("no line begins with %q:\n%s", heading, text)
	}
	lines, _, _ := strings.Cut(text[start+1:], "\n\n")
	return strings.Split(lines, "\n")
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestSummaryOfAnInvalidRunHasTheVerdictAndTheCauseOfItsReport(t *testing.T) {
	t.Parallel()
	const lossy = " --node-count 3 --rate 10 --time-limit 5 --stalls off --no-actor-checks "
	for name, command := range map[string]string{
		"wrong sum":  "sim g-counter --nemesis loss --seed 1" + lossy + "-- --strategy seq-kv --bug retry-adds-again",
		"lost value": "sim broadcast --nemesis partition --nemesis-interval 2 --latency 50 --seed 2" + lossy + "-- --bug gives-up",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			store := t.TempDir()
			report, _, _ := eddytest.Run(t, cmdline.With(strings.Fields(command), "--store", store)...)
			verdict := section(t, report, "INVALID: ")[0]
			explanation := section(t, report, "  What went wrong first")[1:]
			cause := strings.Join(explanation[:len(explanation)-1], " ") // The last line is a command.

			summary := eddytest.Output(t, "trace --store", store)
			if want := oneLine(verdict + " cause: " + cause); !strings.HasPrefix(oneLine(summary), want) {
				t.Errorf("the summary does not begin with %q:\n%s", want, summary)
			}
			eddytest.ExpectNone(t, summary, `What stands out nothing|does not show why|value \d+ is missing on n\d: `)
		})
	}
}

func TestSummaryBeginsWithTheMissedTargets(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	command := "sim broadcast --challenge 3d --time-limit 2 --rate 10 --latency 500 --seed 1 --no-actor-checks --store"
	eddytest.Run(t, cmdline.With(strings.Fields(command), store)...)

	summary := eddytest.Output(t, "trace --store", store)
	eddytest.ExpectMatches(t, summary,
		`^TARGETS MISSED, with flags that are not official: .*max stable latency < 600 ms, but it was [\d,]+ ms`,
		`The slowest value is \d+ .* passed in flight, over \d hops.* VALID: `)
	eddytest.ExpectNone(t, summary, `What stands out nothing`)
}

func TestMissedTargetForMessagesNamesTheirCommonestType(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	made := runfiles.Manifest{Warnings: []string{"Missed targets: server messages per op < 30."}}
	if err := made.Write(dir); err != nil {
		t.Fatal(err)
	}

	lines, err := describeMissedTargets(model.Open(dir), &overview.Summary{
		Results:  &checker.Results{Valid: checker.Valid},
		Messages: 500,
		Types:    []overview.Traffic{{Type: "sync", Messages: 400, PerOp: 40}, {Type: "ack", Messages: 100, PerOp: 10}},
	})
	if err != nil {
		t.Fatal(err)
	}
	eddytest.ExpectMatches(t, strings.Join(lines, " "),
		`^TARGETS MISSED: server messages per op < 30\. The commonest type of message is sync: 400 of 500, or 40 per op`)
}

func TestSummaryOfChallenge3dFitsAScreen(t *testing.T) {
	t.Parallel()
	const screenLines = 50

	// With a service time, the summary has a table of handlers, as it does for processes.
	store := t.TempDir()
	eddytest.Output(t, "sim broadcast --challenge 3d --time-limit 5 --seed 1 --service-time 50us --trace full --store", store)
	summary := eddytest.Output(t, "trace --store", store)
	if lines := strings.Count(summary, "\n"); lines > screenLines {
		t.Errorf("the summary has %d lines, want at most %d:\n%s", lines, screenLines, summary)
	}

	var rows []string
	for _, line := range section(t, summary, "  node ")[1:] {
		rows = append(rows, strings.Fields(line)[0])
	}
	if want := []string{"n0", "n1..n24"}; !slices.Equal(rows, want) {
		t.Errorf("the table of nodes has the rows %q, want %q:\n%s", rows, want, summary)
	}

	var decoded struct{ Nodes []struct{ Node string } }
	if err := json.Unmarshal([]byte(eddytest.Output(t, "trace --json --store", store)), &decoded); err != nil {
		t.Fatal(err)
	}
	if len(decoded.Nodes) != 25 {
		t.Errorf("the JSON has %d nodes, want all 25", len(decoded.Nodes))
	}
}

func TestRestartedNodeKeepsItsOwnRow(t *testing.T) {
	t.Parallel()
	_, dir := eddytest.ScriptedRun(t, "broadcast --node-count 5 --trace full", "2s kill n3; 2.1s restart n3")
	summary := eddytest.Output(t, "trace", dir)

	hasOwnRow := func(line string) bool { return strings.Fields(line)[0] == "n3" }
	if !slices.ContainsFunc(section(t, summary, "  node "), hasOwnRow) {
		t.Errorf("n3 has no row of its own:\n%s", summary)
	}
}

func TestTraceOfAnEmptyStoreExplainsHowToGetARunOfGlomers(t *testing.T) {
	t.Parallel()
	_, stderr, status := eddytest.Run(t, "trace", "--store", t.TempDir())
	if status != 2 || !strings.Contains(stderr, "glomers") {
		t.Errorf("status %d, want 2 and a hint about glomers:\n%s", status, stderr)
	}
}

func TestValueIsNotMissingOnANodeWhoseTraceWasCut(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	eddytest.Output(t, "sim broadcast --rate 100 --time-limit 12 --seed 1 --store-max 1 --trace full --store", store)

	text := eddytest.Output(t, "trace --follow 550 --store", store)
	for _, want := range []string{"value 550 is on 5 of 5 nodes", "records are missing from n1.log", "only a sample"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}
