package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// needSQLite skips a test if sqlite3 is missing, except in the gate, which installs it.
func needSQLite(t *testing.T) {
	t.Helper()
	if !hasSQLite() {
		t.Skip("sqlite3 is not installed")
	}
}

func hasSQLite() bool {
	_, err := exec.LookPath("sqlite3")
	return err == nil || testscale.IsLong()
}

// queried returns the rows of a query.
func queried[Row any](t *testing.T, dir, query string) []Row {
	t.Helper()
	out, remarks, status := eddytest.Run(t, "trace", "--json", "--sql", query, dir)
	if status != 0 {
		t.Fatalf("%s: the exit status is %v, want 0: %s", query, status, remarks)
	}
	return jsonLines[Row](t, out)
}

func TestPlausibleQueriesAreRightOrGetANote(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	needSQLite(t)
	const actions = "1s cut n1 n0,n2; 2s heal; 3s kill n2; 3.5s restart n2; 4s pause n0,n1; 5.5s resume n0,n1"
	runs := make(map[string]string)
	for _, workload := range []string{"broadcast", "g-counter", "kafka", "lin-kv"} {
		_, runs[workload] = eddytest.ScriptedRun(t, workload+" --rate 60 --trace full --trace-body 64", actions)
	}
	for _, c := range testscale.Cases([]struct{ workload, holds, note string }{
		{"lin-kv", "(select count(*) = 1 and ended = 3.5 and ready >= ended from faults where kind = 'kill' and nodes = 'n2')", ""},
		{"lin-kv", "(select count(*) from faults where kind = 'pause') = 2", "a row for each"},
		{"kafka", "(select count(distinct type) from requests) = 4", ""},
		{"kafka", "(select min(c.op = p.op and c.t = p.ended) from requests c, requests p where c.type = 'commit_offsets' and p.type = 'poll' and p.op = c.op)", ""},
		{"broadcast", "(select count(*) from records where about = 'learned' and number = 7 and value = 7 and value = '7') >= 3", ""},
		{"lin-kv", "(select count(*) > 0 and sum(late) > 0 and min(error = 'net-timeout') from requests where reply is null)", ""},
		{"g-counter", "(select count(*) from requests where error = 'net-timeout') > 0", ""},
		{"g-counter", "(select count(*) from records where event = 'receive') > 0", ""},
		{"g-counter", "(select count(*) = 0 from handled where actor = 'stdin') and (select count(*) > 0 from handled where actor = 'stdout')", ""},
		{"g-counter", "(select max(value) > 10 and min(value >= coalesce(last, 0)) from " +
			"(select value, lag(value) over (order by t) last from records where about = 'sum' and node = 'n1'))", ""},
		{"g-counter", "(select max(reply->'value') from requests) is not null", ""},
		{"broadcast", "(select count(*) from records l join records r on r.id = l.cause where l.about = 'learned') > 0", ""},
		{"broadcast", "(select count(*) = count(src) from facts where about = 'learned')", ""},
		{"lin-kv", "(with recursive c(id) as (select 'c7/1' union select r.id from records r, c where r.cause = c.id) select count(*) from c) > 0", ""},
		{"broadcast", "(select max(json_array_length(body, '$.values')) from records) > 0", "is shortened"},
		{"kafka", "(select count(*) from requests where key = 9 and key = '9') > 0", ""},
		{"kafka", "(select count(*) from requests where body->>'key' = 9) = 0", ""},
		{"kafka", "(select count(*) from requests where body->'type' = 'poll') = 0", "Use ->>"},
		{"kafka", "(select count(*) from requests where body -> '$.type' IN ('poll', 'send')) = 0", "Use ->>"},
		{"kafka", `(select count(*) from requests where body->'type' = '"poll"' and body->>'type' = 'poll' or body->'x' = 'true') > 0`, ""},
		{"kafka", "(select count(*) from requests /* not body->'type' = 'poll' */) > 0", ""},
		{"kafka", "(select avg(ms) from requests where type = 'poll') > 0", ""},
		{"broadcast", "(select count(distinct src || ' -> ' || dest) from messages) > 0", ""},
		{"broadcast", "(select count(*) from messages where lost) = 0", "lost is not null"},
		{"broadcast", "(select count(*) from messages m where between_nodes and not m.lost group by 'x') > 0", "lost is not null"},
		{"broadcast", "(select sum(lost) from messages) = 0", "lost is not null"},
		{"broadcast", "(select count(*) from messages where lost = 1) = 0", "lost is not null"},
		{"broadcast", "(select count(lost) > 0 from messages where lost is not null and lost = 'partition' group by src, lost order by lost)", ""},
		{"broadcast", "(select min(1) from (select count(lost) as lost from messages) where lost)", ""},
		{"broadcast", "(select count(*) from logs where text like '%where lost and found%') = 0", ""},
		{"lin-kv", "(select count(*) from requests where outcome in ('ok', 'timeout')) > 0", "outcomes are"},
		{"lin-kv", "(select count(*) from requests where outcome in ('ok', 'unknown') and error is not 'info') > 0", ""},
		{"kafka", "(select avg(ms) from requests where type = 'poll' and not final) > 0", ""},
	}, 8) {
		out, notes, _ := eddytest.Run(t, "trace", "--json", "--sql", "select "+c.holds+" as holds", runs[c.workload])
		if out != `{"holds":1}`+"\n" || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s: %s: want the condition to hold, with the note %q, got:\n%s%s",
				c.workload, c.holds, c.note, out, notes)
		}
	}
}

func TestDatabaseHasEveryColumnAndAgreesWithQueries(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It takes seconds.
	needSQLite(t)
	_, dir := eddytest.ScriptedRun(t, "kafka --trace full", "1s cut n1 n0,n2; 2s heal")
	file := filepath.Join(t.TempDir(), "-run.db")
	for range 2 { // The second call replaces the file.
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --db", file, dir), "requests, messages, records, logs and faults in")
	}
	for _, table := range []string{"requests", "messages", "records", "faults", "handled", "facts"} {
		var counts []string
		for _, column := range queried[struct{ Name string }](t, dir, "select name from pragma_table_info('"+table+"')") {
			counts = append(counts, fmt.Sprintf("count(distinct %q) as %[1]q", column.Name))
		}
		query := "select " + strings.Join(counts, ", ") + " from " + table
		stored, err := exec.Command("sqlite3", "-json", file, query).Output()
		if err != nil {
			t.Fatal(err)
		}
		for column, want := range decoded[[]map[string]int](t, string(stored))[0] {
			// A query that names one column fills only that.
			if table == "faults" || column == "cause" || column == "src" || column == "offset" {
				if got := queried[struct{ N int }](t, dir, fmt.Sprintf("select count(distinct %q) n from %s", column, table))[0].N; got != want {
					t.Errorf("%s.%s has %d values in the file, and %d in a query", table, column, want, got)
				}
			}
			// This strategy makes no calls. The tests of package tables cover their columns.
			mayBeEmpty := []string{"error", "code", "number", "call", "callee", "timed_out"}
			if want == 0 && !slices.Contains(mayBeEmpty, column) {
				t.Errorf("%s.%s is empty", table, column)
			}
		}
	}
}

func TestTextOfLogsStaysText(t *testing.T) {
	t.Parallel()
	needSQLite(t)
	dir := t.TempDir()
	texts := []string{"it's \"quoted\"", "a\n.shell touch " + filepath.Join(dir, "made") + "\n", ".quit", "a\x00b'); drop table records; --", "\r\ngo\n/\n", "é\\n\x1b[2J"}
	var log strings.Builder
	for i, text := range texts {
		quoted, _ := json.Marshal(text)
		fmt.Fprintf(&log, `{"level":"warn","time":%d,"event":%s,"error":%[2]s}`+"\n", 1735689600000000000+i, quoted)
	}
	file := filepath.Join(dir, "n0.log")
	if err := os.WriteFile(file, []byte(log.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	rows := queried[struct{ Event, Text string }](t, file, "select event, text from records")
	for i, text := range texts {
		if want := strings.ReplaceAll(text, "\x00", "\u2400"); len(rows) != len(texts) || rows[i].Event != want || rows[i].Text != want {
			t.Fatalf("%q is not row %d of %q", want, i, rows)
		}
	}
	if table := eddytest.Output(t, "trace --sql", "select text from records", file); strings.Count(table, "\n") != len(texts)+1 || strings.Contains(table, "\x1b") {
		t.Errorf("the table is %q", table)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("the directory has %v", files)
	}
}

func TestQueryChangesNothingAndAWrongOneNamesTheTables(t *testing.T) {
	t.Parallel()
	needSQLite(t)
	_, dir := eddytest.ScriptedRun(t, "echo", "1s end")
	history := filepath.Join(dir, "history.jsonl")
	before, _ := os.ReadFile(history)
	made := filepath.Join(dir, "made")
	for query, want := range map[string]string{
		"select * from request": "no such table: request",
		"selec 1":               "syntax error",
		"delete from requests":  "readonly",
		"select writefile('" + history + "', 'x')":  "writefile",
		"attach '" + made + "' as other":            "ATTACH",
		"vacuum into '" + made + "'":                "ATTACH",
		".once " + made + "\nselect 1":              "syntax error",
		"select 1;\n.shell touch " + made + "\n;--": "syntax error",
	} {
		if _, message, status := eddytest.Run(t, "trace", "--sql", query, dir); status != 2 || !strings.Contains(message, want) || !strings.Contains(message, "requests, messages, records, logs and faults") {
			t.Errorf("%s: status %d, %s", query, status, message)
		}
	}
	for args, want := range map[string]string{
		"--db " + history: "the command reads this file", "--sql 1 --node n0": "where clause", "--sql 1 --follow 1": "cannot be combined", "--sql=": "expected a query",
	} {
		if _, message, status := eddytest.Run(t, strings.Fields("trace "+args+" "+dir)...); status != 2 || !strings.Contains(message, want) {
			t.Errorf("%s: status %d, %s", args, status, message)
		}
	}
	after, _ := os.ReadFile(history)
	if _, err := os.Stat(made); err == nil || string(after) != string(before) {
		t.Error("the run has changed")
	}
	for query, want := range map[string]string{
		"-- a comment\nselect 1 where 0":                       "0 rows\n",
		"select 0.1 + 0.2 a, null b, 'x' c union select 9,9,9": "  a     b  c\n0.3  null  x\n  9     9  9\n",
		"select 1 a union select 2 union select 3":             "a\n1\n2\nand 1 more: --list 0 shows all\n",
	} {
		if got := eddytest.Output(t, "trace --list 2 --sql", query, dir); got != want {
			t.Errorf("%s: got:\n%s\nwant:\n%s", query, got, want)
		}
	}
}

func TestMissingSQLiteSaysHowToInstallIt(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	_, dir := eddytest.ScriptedRun(t, "echo", "1s end")
	t.Setenv("PATH", t.TempDir())
	if _, message, status := eddytest.Run(t, "trace", "--sql", "select 1", dir); status != 2 || !strings.Contains(message, "apt install sqlite3") {
		t.Errorf("status %d, %s", status, message)
	}
	eddytest.ExpectMatches(t, printedBy(t, eddy, "trace --help"), "eddy help sql")
	eddytest.ExpectMatches(t, printedBy(t, eddy, "help sql"), "create table requests .* create table faults")
}

func TestRunsOfEarlierReleasesHaveTables(t *testing.T) {
	t.Parallel()
	needSQLite(t)
	runs, _ := filepath.Glob("../internal/test/released/testdata/*/run")
	for _, dir := range runs {
		row := queried[struct{ Requests, Joined, Records int }](t, dir,
			"select count(*) requests, count(op) joined, (select count(*) from records where body->>'type' is not null) records from requests")[0]
		if row.Requests == 0 || row.Joined != row.Requests || row.Records == 0 {
			t.Errorf("%s: got %+v, want some records and some requests, each joined to its operation", dir, row)
		}
	}
	if len(runs) == 0 {
		t.Error("there are no stored runs")
	}
}

func TestDatabaseReplacesOnlyAnUnchangedOneOfItsOwn(t *testing.T) {
	t.Parallel()
	needSQLite(t)
	_, dir := eddytest.ScriptedRun(t, "echo", "1s end")
	own, other := filepath.Join(t.TempDir(), "run.db"), filepath.Join(t.TempDir(), "mine.db")
	for range 2 {
		eddytest.Output(t, "trace --db", own, dir)
	}
	for path, change := range map[string]string{own: "pragma journal_mode = wal", other: "create table precious (x)"} {
		if output, err := exec.Command("sqlite3", path, change).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		if _, message, status := eddytest.Run(t, "trace", "--db", path, dir); status != 2 || !strings.Contains(message, "the file exists") {
			t.Errorf("after %s: status %d, %s", change, status, message)
		}
	}
}

func TestHelpKeepsTheLinesOfTheSchema(t *testing.T) {
	t.Parallel()
	if text := eddytest.Output(t, "help sql"); !strings.Contains(text, "\n  create table requests (\n") {
		t.Errorf("want \"create table requests (\" on a line of its own, got:\n%s", text)
	}
}

func TestPlainLogLinesOfAProcessHaveTheirTimes(t *testing.T) {
	// Not parallel, because its nodes run in real time.
	needSQLite(t)
	store, script := t.TempDir(), filepath.Join(t.TempDir(), "node.sh")
	const text = "printf 'cache is cold\\n\\377\\n' >&2; exec \"$1\" serve echo\n"
	if err := os.WriteFile(script, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	eddytest.Output(t, "test echo --engine builtin --node-count 1 --time-limit 0.2 --rate 50 --quiet --bin sh --store", store, "--", script, eddytest.Executable(t))
	const query = "select text, t > 0 and t <= (select max(ended) + 60 from requests) timed from logs where node = 'n0' and level is null order by line"
	if got := eddytest.Output(t, "trace --json --sql", query, filepath.Join(store, "latest")); got != `{"text":"cache is cold","timed":1}`+"\n"+`{"text":"`+"\uFFFD"+`","timed":1}`+"\n" {
		t.Errorf("want both lines of the log, each with a time, got:\n%s", got)
	}
}

// withSQLite returns a value for PATH in which sqlite3 is a script. The real program is its variable $real.
func withSQLite(t *testing.T, script string) string {
	needSQLite(t)
	real, _ := exec.LookPath("sqlite3")
	dir := t.TempDir()
	// Another process writes the file, because a child of this one could inherit it while it is open for writing.
	write := exec.Command("sh", "-c", "cat > sqlite3 && chmod +x sqlite3")
	write.Dir, write.Stdin = dir, strings.NewReader("#!/bin/sh\nreal='"+real+"'\n"+script+"\n")
	if err := write.Run(); err != nil {
		t.Fatal(err)
	}
	return dir + string(os.PathListSeparator) + os.Getenv("PATH")
}

func TestQueryAccessesNoFileEvenIfSafeModeAllowsIt(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	t.Setenv("PATH", withSQLite(t, `[ "$1" = -version ] && exec echo 3.38.0
for arg; do shift; [ "$arg" = -safe ] || set -- "$@" "$arg"; done; exec "$real" "$@"`))
	_, dir := eddytest.ScriptedRun(t, "echo", "1s end")
	made := filepath.Join(dir, "made")
	for _, name := range []string{"writefile", `"WriteFile" `, "[writefile]/**/", "`writefile`--\n"} {
		_, message, status := eddytest.Run(t, "trace", "--sql", "select "+name+"('"+made+"', 'x')", dir)
		if _, err := os.Stat(made); err == nil || status != 2 || !strings.Contains(message, "must not access files") {
			t.Fatalf("%s: status %d, %s", name, status, message)
		}
	}
	eddytest.ExpectMatches(t, eddytest.Output(t, "trace --sql", "select count(*) n from logs where text like '%edit%'", dir), "n 0")
}
