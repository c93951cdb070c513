package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/internal/test/eddytest"
	"eddy/internal/text/logtimes"
	"eddy/trace"
	"eddy/trace/tracetest"
)

// runWithLines returns the directory of an untraced run in which n0 has written a line every millisecond.
func runWithLines(t *testing.T, lines ...string) string {
	t.Helper()
	dir := runOfHandler(t, node.TraceOff, func(*tasks.Task) {})
	if err := os.WriteFile(filepath.Join(dir, trace.LogDir, "n0.log"), []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	var now time.Duration
	times := logtimes.NewWriter(dir, "n0", func() time.Duration { return now })
	for range lines {
		now += time.Millisecond
		_, _ = times.Write([]byte("\n"))
	}
	times.Flush()
	return dir
}

func expectOmitted(t *testing.T, text, dir string, commands ...string) {
	t.Helper()
	for _, command := range commands {
		if output := eddytest.Output(t, command, dir); strings.Contains(output, text) {
			t.Errorf("%s shows %q:\n%s", command, text, output)
		}
	}
}

// firstEcho returns the ID of the first echo request of a run.
func firstEcho(t *testing.T, dir string) string {
	t.Helper()
	return strings.Fields(eddytest.Output(t, "trace --actor stdin --type echo", dir))[4]
}

func TestPlainLinesAreListedAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	dir := runWithLines(t, `mine: "a\b" 5%d`, `Received {c1 n0 {"type":"echo"}}`, "\x1b[31mred\x1b[2J\x00\xff", `{"mine":1}`, strings.Repeat("x", 1<<20))
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --node n0", dir),
		`init from .* 0.001 s n0 mine: "a\\b" 5%d .* echo from`, `0.003 s n0 red\\x1b\[2J\\x00\x{FFFD} `, `n0 {"mine":1}`, `x\.\.\. \(1048576 bytes\)`)
	expectOmitted(t, "Received", dir, "trace --node n0", "trace")
	expectOmitted(t, "mine", dir, "trace --node n0 --json", "trace --json", "trace --actor stdin", "trace --follow "+firstEcho(t, dir))
	expectOmitted(t, "echo", dir, "trace --event log")
	if text := eddytest.Stderr(t, "trace", "--node=n0", dir); text != "" {
		t.Errorf("the listing warns: %s", text)
	}
}

func TestPlainLinesWithoutTimesAreLocated(t *testing.T) {
	t.Parallel()
	dir := runWithLines(t, "mine", `Received {c1 n0 {"type":"echo"}}`)
	if err := os.RemoveAll(filepath.Join(dir, "log-times")); err != nil {
		t.Fatal(err)
	}
	eddytest.ExpectMatches(t, eddytest.Stderr(t, "trace", "--node=n0", dir), `Skipped 1 line .*node-logs/n0.log`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir), `on n0: mine .*node-logs/n0.log`)
}

func TestSummaryCountsTheCommonestKindsOfLine(t *testing.T) {
	t.Parallel()
	lines := []string{"early 1", "early 2", "early 3", `{"level":"info","time":5,"msg":"own","n":1}`, `{"level":"info","time":6,"msg":"own","n":2}`}
	for i := range 11_000 { // There are more kinds than the summary keeps.
		lines = append(lines, strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, fmt.Sprint(i)))
	}
	for i := range 1200 {
		lines = append(lines, fmt.Sprintf("n%d has lost %v", i, make([]int, i%3)))
	}
	dir := runWithLines(t, lines...)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir),
		`at least 1,200 times on n0: n0 has lost \[\] 3 times on n0: early 1 (2 times|twice) on n0: info: own n=1 --event log`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event log --between 12.205s..", dir), `^12.205 s n0 n1199 has lost`)
}

func TestPlainLinesWithCausesAreFollowedButAreNotRecords(t *testing.T) {
	t.Parallel()
	dir := runOfHandler(t, node.TraceFull, func(t *tasks.Task) {
		t.Log().Warn(`mine: "a"`, zap.String("logger", "log"))
		t.Log().Warn("second")
	})
	id := firstEcho(t, dir)
	for _, command := range []string{"trace --actor handlers", "trace --follow " + id} {
		eddytest.ExpectMatches(t, eddytest.Output(t, command, dir), `n0 handlers mine: "a" because of `+id+` \S+ s n0 handlers warn: second`)
		expectOmitted(t, "mine", dir, command+" --json")
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir), `on n0: mine: "a"`)
	expectOmitted(t, "mine", dir, "trace --json", "trace --tail --event log --json")
	if !hasSQLite() {
		return
	}
	query := `select (select count(*) from records where event like 'mine%') n, text from logs where level is null`
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --sql", query, dir), `n text 0 mine: "a"`)
}

func TestTraceIsFoundAfterManyLogLines(t *testing.T) {
	t.Parallel()
	log := strings.Repeat("starting\n", 100) + `{"time":1000,"event":"spawn","node":"n0","actor":"set"}` + "\n"
	dir := tracetest.RunOf(t, map[string]string{"n0": log}, "\n").Dir
	if err := os.WriteFile(filepath.Join(dir, trace.RunFile), []byte(`{"flags":["--trace","full"]}`), 0o644); err != nil {
		t.Fatal(err)
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --actor set", dir), `n0 set spawn`)
}

// Eddy traces a failed simulation by itself, so the command line does not show that there is a trace.
func TestTraceWithoutAFlagIsFoundAfterManyLogLines(t *testing.T) {
	t.Parallel()
	log := strings.Repeat(`{"level":"info","time":1000,"logger":"log","event":"starting","node":"n0"}`+"\n", 100) +
		`{"time":1000,"event":"spawn","node":"n0","actor":"set"}` + "\n"
	dir := tracetest.RunOf(t, map[string]string{"n0": log}, "\n").Dir
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --actor set", dir), `n0 set spawn`)
}

func TestEventSelectsAPlainLineByItsText(t *testing.T) {
	t.Parallel()
	dir := runWithLines(t, "gave up, sorry", "other")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event", "gave up, sorry", dir), `^0.001 s n0 gave up, sorry\s*$`)
}

func TestSkippedPlainLinesAreReportedOnlyIfTheyCouldMatch(t *testing.T) {
	t.Parallel()
	dir := runWithLines(t, "mine")
	for flag, want := range map[string]bool{"--node=n0": true, "--type=echo": false, "--actor=stdin": false} {
		if text := eddytest.Stderr(t, "trace", "--json", flag, dir); strings.Contains(text, "Skipped") != want {
			t.Errorf("%s prints %q", flag, text)
		}
	}
}

func TestSingleLogWithPlainLinesPointsToItsRun(t *testing.T) {
	t.Parallel()
	path := filepath.Join(runWithLines(t, "mine"), trace.LogDir, "n0.log")
	eddytest.ExpectMatches(t, eddytest.Stderr(t, "trace", "--event=log", path), `Skipped 1 line .* directory of its run`)
}
