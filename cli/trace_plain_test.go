package cli

import (
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.uber.org/zap"

	"eddy/actor/node"
	tasks "eddy/actor/node/task"
	"eddy/cli/testdata/ownnode/services"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/tracetest"
	"eddy/trace"
)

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
	dir := eddytest.RunWithLines(t, `mine: "a\b" 5%d`, `Received {c1 n0 {"type":"echo"}}`, "\x1b[31mred\x1b[2J\x00\xff", `{"mine":1}`, strings.Repeat("x", 1<<20))
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --node n0", dir),
		`init from .* 0.001 s n0 mine: "a\\b" 5%d .* echo from`, `0.003 s n0 red\\x1b\[2J\\x00\x{FFFD} `, `n0 {"mine":1}`, `x\.\.\. \(1048576 bytes\)`)
	expectOmitted(t, "Received", dir, "trace --node n0", "trace")
	expectOmitted(t, "mine", dir, "trace --node n0 --json", "trace --json", "trace --actor stdin", "trace --follow "+firstEcho(t, dir))
	expectOmitted(t, "echo", dir, "trace --event log")
	if text := eddytest.Stderr(t, "trace", "--node=n0", dir); text != "" {
		t.Errorf("the listing warns: %s", text)
	}
}

func TestLinesWithoutTimesAreListedNodeByNode(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunWithLines(t, "first", "WARNING:root:second")
	if err := os.RemoveAll(filepath.Join(dir, "log-times")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, trace.LogDir, "n1.log"), []byte("third\n"), 0o644); err != nil {
		t.Fatal(err)
	}

	for command, want := range map[string]string{
		"trace --event log":                 `^n0 first n0 WARNING:root:second n1 third Lines without a time`,
		"trace --event log --list 1":        `^n0 first and 2 more`,
		"trace --event third":               `^n1 third Lines without a time`,
		"trace --grep ir":                   `^n0 first n1 third Lines without a time`,
		"trace --level warn":                `^n0 WARNING:root:second Lines without a time`,
		"trace --tail --grep third":         `^n1 third$`,
		"trace --node n0":                   `echo_ok.* Not shown: 2 log lines without a time. --event log lists`,
		"trace --grep third --between 0s..": `^No line .* Not shown: 1 log line without a time. .* if --between is not given`,
		"trace":                             `warn: second \(once on n0\)`,
	} {
		eddytest.ExpectMatches(t, strings.TrimSpace(eddytest.Output(t, command, dir)), want)
	}
	expectOmitted(t, "first", dir, "trace --node n0", "trace --event log --json")

	single := filepath.Join(dir, trace.LogDir, "n1.log")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event log", single), `^n1 third Lines without a time`)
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
	dir := eddytest.RunWithLines(t, lines...)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir),
		`1,200 times on n0: n0 has lost \[\] 3 times on n0: early 1 (2 times|twice) on n0: info: own n=1 --event log`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event log --between 12.205s..", dir), `^12.205 s n0 n1199 has lost`)
}

func TestPlainLinesWithCausesAreFollowedButAreNotRecords(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunOfHandler(t, node.TraceFull, func(t *tasks.Task) {
		log.Print(`mine: "a"`)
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
	dir := eddytest.RunWithLines(t, "gave up, sorry", "other")
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event", "gave up, sorry", dir), `^0.001 s n0 gave up, sorry\s*$`)
}

func TestSkippedPlainLinesAreReportedOnlyIfTheyCouldMatch(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunWithLines(t, "mine")
	for flag, want := range map[string]bool{"--node=n0": true, "--type=echo": false, "--actor=stdin": false} {
		if text := eddytest.Stderr(t, "trace", "--json", flag, dir); strings.Contains(text, "Skipped") != want {
			t.Errorf("%s prints %q", flag, text)
		}
	}
}

func TestGrepAndLevelSelectLines(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunWithLines(t,
		"2025/01/02 10:20:30 INFO table opened",
		"2025/01/02 10:20:30 WARN table is large",
		"an error in the table",
		`{"level":"error","time":1735689600004000000,"msg":"full","of":"`+strings.Repeat("x", 400)+` table"}`,
		"2025/01/02 10:20:30 ERROR \x1b[31mdisk\x1b[0m failed",
	)

	for _, c := range []struct {
		flags string
		want  []string
	}{
		{"--level warn", []string{"large", "full", "failed"}},
		{"--level ERROR", []string{"full", "failed"}},
		{"--level info --grep table", []string{"opened", "large", "full"}},
		{"--grep table --between 2ms..3ms", []string{"large", "an error"}},
		{"--grep ^an", []string{"an error"}},
		{"--grep disk.failed$", []string{"failed"}},
		{"--grep (?i)INIT_OK|opened --node n0", []string{"init_ok", "opened"}},
		{"--grep n0.*opened", []string{"opened"}},
		{"--grep init --event receive", []string{"init from"}},
		{"--level error --json", []string{`"msg":"full"`}},
		{"--grep init_ok --json", []string{`"type":"init_ok"`}},
	} {
		for _, mode := range []string{"", "--tail"} {
			if mode != "" && strings.Contains(strings.ToLower(c.flags), "init") {
				continue // An untraced node's log has no messages.
			}
			lines := strings.Split(strings.TrimSpace(eddytest.Output(t, "trace "+c.flags+" "+mode, dir)), "\n")
			if !slices.EqualFunc(lines, c.want, strings.Contains) {
				t.Errorf("%s %s: got %q, want lines with %q", c.flags, mode, lines, c.want)
			}
		}
	}

	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --level fatal", dir), `^No log line in this run has the level fatal`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --grep 0.001", dir), `^No line in this run matches.*the table logs`)
	eddytest.ExpectMatches(t, eddytest.Stderr(t, "trace", "--level=warn", "--json", dir), `Skipped 2 lines of plain text`)
}

func TestGrepFindsLostMessagesAndOnlyMatchingFaults(t *testing.T) {
	t.Parallel()
	dir := eddytest.TracedRun(t, "broadcast --nemesis partition --nemesis-interval 1", "--strategy batch")
	for pattern, other := range map[string]string{"LOST": "---- fault", "healed": "stdout"} {
		listing := eddytest.Output(t, "trace --list 0 --grep "+pattern, dir)
		if lines := strings.Count(listing, "\n"); lines == 0 || strings.Count(listing, pattern) != lines || strings.Contains(listing, other) {
			t.Errorf("--grep %s lists:\n%s", pattern, listing)
		}
	}
}

func TestBadSearchesAreRejected(t *testing.T) {
	t.Parallel()
	dir := eddytest.RunWithLines(t, "mine")
	for flags, want := range map[string]string{
		"--grep (":                 `--grep: missing closing \).*expected a regular expression`,
		"--level loud":             `--level "loud": unknown level; expected debug, info, warn`,
		"--level=":                 `unknown level`,
		"--level warn --slowest 1": `--level and --slowest cannot be combined`,
		"--grep x --sql select":    `--grep.*--sql`,
	} {
		_, text, status := eddytest.Run(t, append(strings.Fields("trace "+flags), dir)...)
		if eddytest.ExpectMatches(t, text, want); status != 2 {
			t.Errorf("%s: status %d, want 2", flags, status)
		}
	}
}

func TestLevelFindsAPanicThatTheTraceAlsoRecords(t *testing.T) {
	t.Parallel()
	log := `{"time":1000,"event":"panic","node":"n0","actor":"set","text":"boom"}` + "\n" +
		`{"level":"error","time":1000,"event":"panic","node":"n0","actor":"set","error":"boom","runtime":true}` + "\n"
	dir := tracetest.RunOf(t, map[string]string{"n0": log}, "").Dir
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --level error", dir), `n0 set error: panic error="boom"`)
	expectOmitted(t, "error: panic", dir, "trace --node n0")
}

func TestSummaryShowsErrorsOfAnyLoggerBeforeCommonerLines(t *testing.T) {
	t.Parallel()
	lines := []string{"ERROR:root:the table is full", "goroutine 1 [running]:"}
	for i := range 8 {
		for range 3 {
			lines = append(lines, fmt.Sprintf("2025/01/02 10:20:30 WARN slow %c", 'a'+i), "main.main()", "\t/src/main.go:9 +0x1d")
		}
	}
	dir := eddytest.RunWithLines(t, append(lines, "progress")...)

	summary := eddytest.Output(t, "trace", dir)
	eddytest.ExpectMatches(t, summary, `24 warnings and 1 error: error: the table is full \(once on n0, from 0.001 s\) `+
		`warn: slow a \(3 times.* and 4 other messages .*commonest kinds.* once on n0: progress --event log`)
	expectOmitted(t, "main.", dir, "trace", "trace --event log")
	expectOmitted(t, "table", dir, "trace --json")
	if hasSQLite() {
		query := `select level, count(*) from logs group by 1 order by 2`
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --sql", query, dir), `error 1 warn 24 null 50`)
	}
}

func TestLoggerNamedLogKeepsItsLevelsAndFields(t *testing.T) {
	t.Parallel()
	o := eddytest.ShortOptions("echo", 1)
	s := eddytest.Simulation(t, o, "")
	s.Actors.LogLevel = zap.InfoLevel
	s.Actors.Service = func(n *node.Node) error {
		n.Log().Named("log").Warn("offset reused", zap.Int("offset", 4711))
		n.Log().Named("log").Info("opened")
		return services.Named["echo"](n)
	}
	dir := s.Record(t.TempDir(), nil).Meta.Dir

	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event log", dir), `warn: offset reused .*offset=4711 .* info: opened`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event log --json", dir), `"offset":4711.*"event":"opened"`)
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", dir), `warn: offset reused`)
}

func TestSummaryGroupsSimilarErrorsAndKeepsTheCommonestWarning(t *testing.T) {
	t.Parallel()
	lines := []string{"WARNING:root:retry 1", "WARNING:root:retry 2"}
	for i := range 6 {
		lines = append(lines, fmt.Sprintf(`{"level":"error","time":5,"msg":"stored %d"}`, i), fmt.Sprintf("ERROR:root:kind %c", 'a'+i))
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace", eddytest.RunWithLines(t, lines...)),
		`2 warnings and 12 errors: error: stored 0 \(6 times.* warn: retry 1 \((2 times|twice).* and 2 other messages`)
}
