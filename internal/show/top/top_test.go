package top

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/workload/report"
)

// runningCluster returns the directory of a run in progress, and a function that appends text to a node's log.
func runningCluster(t *testing.T) (dir string, log func(node, text string)) {
	dir = t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "node-logs"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "run.json"), []byte(`{"started":"2026-01-01T00:00:00Z"}`),
		0o644); err != nil {
		t.Fatal(err)
	}
	return dir, func(node, text string) {
		file, err := os.OpenFile(filepath.Join(dir, "node-logs", node+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY,
			0o644)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		if _, err := file.WriteString(text); err != nil {
			t.Fatal(err)
		}
	}
}

func metricsLine(node string, second int, actors string) string {
	at := time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC).UnixNano()
	return fmt.Sprintf(`{"level":"info","time":%d,"event":"metrics","node":%q,"interval_ns":1000000000,"actors":[%s]}`+"\n", at, node, actors)
}

func rowsOf(t *Table) (rows []string) {
	for _, r := range t.Rows {
		rows = append(rows, fmt.Sprintf("%s %s x%d %.0f/s %.0f%%", r.Node, r.Actor, r.Actors, r.PerSecond, 100*r.Busy))
	}
	return rows
}

func TestNearlyTiedRowsAlwaysHaveTheSameOrder(t *testing.T) {
	// The links of every node handle the same numbers of messages in three seconds. Their rates are not exact in
	// floating point, so the sums depend on the order of the additions.
	const nodes, links, seconds = 8, 20, 3
	dir, log := runningCluster(t)
	for node := range nodes {
		var actors []string
		for link := range links {
			actors = append(actors, fmt.Sprintf(`{"actor":"link/%d","handled":%d}`, link, link*link*link+1))
		}
		name := fmt.Sprint("n", node)
		log(name, metricsLine(name, 1, strings.Join(actors, ",")))
		for second := 2; second <= seconds; second++ {
			log(name, metricsLine(name, second, `{"actor":"link/0"}`))
		}
	}

	h, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	view := View{At: WholeRun, Sort: "rate", Fold: "links"}
	want := rowsOf(h.Table(view))
	if len(want) != nodes {
		t.Fatalf("the rows are %q, want one for each of %d nodes", want, nodes)
	}
	for range 20 {
		if got := rowsOf(h.Table(view)); !slices.Equal(got, want) {
			t.Fatalf("the rows are %q, but they were %q before", got, want)
		}
	}
}

func TestTablesFollowAGrowingLog(t *testing.T) {
	dir, log := runningCluster(t)
	h, err := Open(dir)
	if err != nil || !h.Running() || h.End() != 0 {
		t.Fatalf("before the first log: %v", err)
	}
	check := func(v View, want string) {
		t.Helper()
		if err := h.Update(); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(rowsOf(h.Table(v)), "; "); got != want {
			t.Errorf("%+v:\n got %s\nwant %s", v, got, want)
		}
	}
	now := View{At: Now, Sort: "busy", Fold: "links"}
	log("n0", metricsLine("n0", 1, `{"actor":"gossip","handled":10,"busy_ns":100000000},`+
		`{"actor":"gossip/link/n1","handled":20,"busy_ns":300000000},{"actor":"gossip/link/n2","handled":5,"busy_ns":200000000}`))
	log("n1", "not JSON\n"+metricsLine("n1", 1, `{"actor":"gossip","handled":30}`))
	second := metricsLine("n0", 5, `{"actor":"gossip","stuck_ns":2000000000},{"actor":"gossip/link/n1","handled":1}`)
	log("n0", second[:40]) // an incomplete line is left for later
	check(now, "n0 gossip/link/* x2 25/s 30%; n0 gossip x1 10/s 10%; n1 gossip x1 30/s 0%")
	check(View{At: Now, Sort: "rate", Fold: "nodes"}, "* gossip x2 40/s 10%; * gossip/link/* x2 25/s 30%")
	check(View{At: Now, Sort: "name", Fold: "none", Filter: "gossip/*/n2"}, "n0 gossip/link/n2 x1 5/s 20%")
	log("n0", second[40:])
	check(View{At: Now, Sort: "rate", Fold: "links"}, "n0 gossip x1 0/s 100%; n0 gossip/link/* x1 1/s 0%")
	if title := h.Table(now).title(); !strings.Contains(title, "no metrics from n1") {
		t.Errorf("title %q", title)
	}
	check(View{At: time.Second, Sort: "busy", Fold: "links", Nodes: "n1"}, "n1 gossip x1 30/s 0%")
	if err := os.WriteFile(filepath.Join(dir, "results.json"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	check(View{At: Now, Fold: "links", Filter: "link"}, "n0 gossip/link/* x2 13/s 15%")
}

func TestKeysChangeTheScreenAndNamesStayText(t *testing.T) {
	dir, log := runningCluster(t)
	log("n0", metricsLine("n0", 1, `{"actor":"quick","handled":9},{"actor":"slow\u001b[2J\n","handled":1,"busy_ns":500000000}`))
	h, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	d := &display{view: View{At: Now, Sort: Sorts[0], Fold: Folds[0]}}
	for _, c := range []struct{ keys, firstRow string }{
		{"", `slow\x1b[2J\n`}, {"s", "quick"}, {"/sq\x7f\r", "slow"}, {string(keyEscape), "quick"},
	} {
		for _, key := range c.keys {
			if !d.press(key, h) {
				t.Fatalf("%q closes the display", key)
			}
		}
		if lines := d.lines(h, 10); len(lines) != 10 || !strings.Contains(lines[3].Text, c.firstRow) {
			t.Errorf("after %q: %+v", c.keys, lines)
		}
	}
	if d.press('q', h) {
		t.Error("q does not close the display")
	}
}

func TestCrashReportsDoNotQuoteMetrics(t *testing.T) {
	if lines := report.LastLines([]byte("out of luck\n"+metricsLine("n0", 1, "")), 1); len(lines) != 1 ||
		lines[0] != "out of luck" {
		t.Errorf("the last lines are %q", lines)
	}
}

func TestALogFileIsRunningOnlyIfItGrows(t *testing.T) {
	for _, grows := range []bool{false, true} {
		dir, log := runningCluster(t)
		log("n0", metricsLine("n0", 1, ""))
		h, err := Open(filepath.Join(dir, "node-logs", "n0.log"))
		if err != nil {
			t.Fatal(err)
		}
		if grows {
			log("n0", metricsLine("n0", 2, ""))
		}
		if err := h.Settle(); err != nil || h.Running() != grows {
			t.Errorf("the file grows: %v; running: %v, error: %v", grows, h.Running(), err)
		}
	}
}

func TestTheInputOfARejectingNodeIsTheFirstRow(t *testing.T) {
	dir, log := runningCluster(t)
	const actors = `{"actor":"gossip","handled":100,"busy_ns":990000000}`
	for second, input := range []string{`"waiting":70,"rejected":5`, `"waiting":30,"rejected":7`} {
		log("n0", strings.Replace(metricsLine("n0", second+1, actors), `"actors"`,
			`"input":{`+input+`,"wait_max_ns":1250000000,"reason":"its actor gossip is busy"},"actors"`, 1))
	}
	log("n1", metricsLine("n1", 2, actors))
	h, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for at, want := range map[time.Duration]string{
		time.Second: "n0 stdin 1 - 0.0% 70 70 1.250 s 5 - - (its actor gossip is busy)",
		WholeRun:    "n0 stdin 1 - 0.0% 30 70 1.250 s 12 - - (its actor gossip is busy)",
	} {
		lines := h.Table(View{At: at, Sort: "busy", Fold: "links"}).lines()
		if got := strings.Join(strings.Fields(lines[1]), " "); got != want || len(lines) != 4 {
			t.Errorf("want %s:\n%s", want, strings.Join(lines, "\n"))
		}
	}
}

// The load lasts for two seconds. A ticker and the final reads follow it.
func TestFinishedRunIsDescribedUnderLoad(t *testing.T) {
	dir, log := runningCluster(t)
	const busy = `{"actor":"set","handled":40,"busy_ns":500000000,"deepest":2,"types":[{"type":"list","handled":40,"busy_ns":500000000}]}`
	const late = `{"actor":"set","handled":1,"busy_ns":900000000,"deepest":9,"wait_p99_ns":5000000,"restarts":1,"types":[{"type":"tick","handled":1,"busy_ns":900000000}]}`
	for second, actors := range []string{busy, busy, late, late} {
		log("n0", metricsLine("n0", second+1, actors))
	}
	h, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"results.json": "{}", "history.jsonl": `{"index":0,"type":"invoke","process":0,"f":"read","time":0}
{"index":1,"type":"ok","process":0,"f":"read","time":2000000000}
{"index":2,"type":"invoke","process":0,"f":"read","time":3500000000,"final?":true}
`} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := h.Update(); err != nil {
		t.Fatal(err)
	}
	table := h.Table(View{At: Now})
	got := table.title() + ": " + strings.Join(strings.Fields(table.lines()[1]), " ")
	if got != "1 node over 2 s under load, with the p99 of the worst second: n0 set 1 40.0 50.0% - 2 0 - 2 - 100% list" {
		t.Errorf("got %q, want the title and the row of n0 for the 2 s under load", got)
	}
	if types := table.Rows[0].Types; len(types) != 2 || types[0].Busy != 1800*time.Millisecond {
		t.Errorf("the totals of the types are %+v", types)
	}
}

func TestLoadCountsInFullWhenItsIntervalsAreNoLongerKept(t *testing.T) {
	dir, log := runningCluster(t)
	var lines strings.Builder
	for second := range 2 * linesMax {
		actors := `{"actor":"set"}`
		if second < linesMax {
			actors = `{"actor":"set","handled":40,"busy_ns":500000000}`
		}
		lines.WriteString(metricsLine("n0", second+1, actors))
	}
	log("n0", lines.String())
	history := fmt.Sprintf(`{"index":0,"type":"invoke","process":0,"f":"read","time":0}
{"index":1,"type":"ok","process":0,"f":"read","time":%d}
`, 2*linesMax*time.Second)
	for name, text := range map[string]string{"results.json": "{}", "history.jsonl": history} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	h, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := rowsOf(h.Table(View{At: Now}))[0], "n0 set x1 20/s 25%"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
