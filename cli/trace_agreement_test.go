package cli

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/show/top"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/traceview/slowest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// TestAllViewsOfARunAgree draws runs, and compares the verdict, the summary, --follow, --slowest, the page and the
// tables with each other and with the run's files, which it reads without Eddy's readers. It skips the
// tables if sqlite3 is missing.
func TestAllViewsOfARunAgree(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t) // It sweeps over all services.
	workloads := eddy.Workloads.Names()
	seen := make(map[string]int)
	for seed := range testscale.Sweep(2, 4, 2*uint64(len(workloads)), 300) {
		rng := rand.New(rand.NewPCG(seed, 135))
		flags := workloads[seed%uint64(len(workloads))] + drawnFaults(rng, "partition", "kill", "pause", "loss", "duplicate")
		if seed/uint64(len(workloads))%2 == 1 {
			flags += " --trace full"
		}
		if strings.HasPrefix(flags, "broadcast") { // Some of these lose values.
			flags += " -- --strategy " + []string{"paced", "flood", "push-pull", "batch --bug gives-up", "batch"}[seed/uint64(len(workloads))%5]
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkAgreement(t, seed, flags, seen) })
	}
	// These nodes pass each value through a chain of actors. Most lose values, and some crash.
	mistakes := []string{"ack-clears", "crash", "", "gives-up", "panic", "no-ticks", "short-batch"}
	for seed := range testscale.Sweep(2, 3, uint64(len(mistakes)), 140) {
		mistake, flags := mistakes[seed%uint64(len(mistakes))], drawnFaults(rand.New(rand.NewPCG(seed, 144)), "partition", "pause", "loss", "duplicate")
		t.Run(fmt.Sprint("chain", seed), func(t *testing.T) {
			a := checkRun(t, chainRun(t, mistake, fmt.Sprint("--service-time 100us --seed ", seed, flags)), "broadcast", seen)
			a.checkChains()
			a.checkBusyShare()
		})
	}
	// These nodes forward requests to shards on one node, or to a store.
	sharded := [][2]string{{"kafka", ""}, {"g-counter", "store"}, {"g-counter", "get-put"}, {"kafka", "get-push"}}
	for seed := range testscale.Sweep(3, 3, 4, 80) {
		c, flags := sharded[seed%4], drawnFaults(rand.New(rand.NewPCG(seed, 151)), "partition", "pause", "loss")
		t.Run(fmt.Sprint("shards", seed), func(t *testing.T) {
			dir, _ := shardedRun(t, c[0], c[1], fmt.Sprint("--trace full --service-time 100us --seed ", seed, flags))
			a := checkRun(t, dir, c[0], seen)
			a.checkClocks()
			a.checkBusyShare()
		})
	}
	if testscale.Offset() == 0 {
		expectSeen(t, seen, "handler", "timeout", "crash", "missing value", "trail", "hop", "reply", "awaited step")
	}
	if testscale.Seeds(0, 0, 1) == 1 && testscale.Offset() == 0 {
		expectSeen(t, seen, "failed", "unknown", "late", "lost message", "missing value", "slowest value", "warning")
	}
}

func TestAllViewsAgreeForAProgramWithCountsAndSequenceNumbers(t *testing.T) {
	t.Parallel()
	testscale.WideOnly(t) // It builds a program for the simulator.
	needSQLite(t)
	seen := make(map[string]int)
	for seed := range testscale.Sweep(8, 8, 8, 200) {
		rng := rand.New(rand.NewPCG(seed, 135))
		workload := [][2]string{{"broadcast", "messages"}, {"g-set", "value"}}[rng.IntN(2)]
		flags := fmt.Sprintf("%s%s --bin testdata/numbered --pauses never -- -form %s -repair=%t %s", workload[0], drawnFaults(rng, "partition", "loss", "duplicate"),
			[]string{"values", "batch", "nested", "singly"}[seed%4], seed/4%2 == 1, workload[1])
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dir := checkAgreement(t, seed, flags, seen)
			// The program logs each value that it gets, and Eddy infers the same from the messages alone.
			row := queried[struct{ Logged, Inferred, Both, Plain int }](t, dir, `with got as (select node, body->>'got' value, t from records where event = 'got')
				select (select count(*) from got) logged, (select count(*) from facts) inferred,
				  (select count(*) from got join facts f on f.node = got.node and f.value = got.value and abs(f.t - got.t) < 0.002) both,
				  (select count(*) from got join logs l on l.node = got.node and l.text = 'plain ' || got.value and abs(l.t - got.t) < 0.002) plain`)[0]
			if seen["arrival"] += row.Both; row.Both != row.Logged || row.Both != row.Inferred || row.Both != row.Plain {
				t.Errorf("%s: the numbers of arrivals differ: %+v", flags, row)
			}
		})
	}
	expectSeen(t, seen, "lost message", "missing value", "lost value", "slowest value", "arrival")
}

func drawnFaults(rng *rand.Rand, kinds ...string) string {
	rng.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	return fmt.Sprintf(" --node-count %d --concurrency 2n --rate %d --latency %d --time-limit 6 --nemesis-interval 1.5 --nemesis %s",
		2+rng.IntN(3), 10+rng.IntN(50), []int{0, 5, 50}[rng.IntN(3)], strings.Join(kinds[:2+rng.IntN(2)], ","))
}

func expectSeen(t *testing.T, seen map[string]int, kinds ...string) {
	t.Helper()
	for _, kind := range kinds {
		if seen[kind] == 0 {
			t.Errorf("no run had a %s, so that was not compared: %v", kind, seen)
		}
	}
}

// agreement holds the views of one run.
type agreement struct {
	*testing.T
	dir, workload string
	seen          map[string]int
	hasSQL        bool

	records    []rawRecord          // with the log lines
	operations map[int]rawOperation // by the index of the invocation
	messages   map[int64]*rawMessage
	results    struct {
		Stats struct {
			Count   int `json:"count"`
			Failed  int `json:"fail-count"`
			Unknown int `json:"info-count"`
		}
		Net struct {
			Servers struct {
				Count int `json:"msg-count"`
			}
		}
		Workload json.RawMessage
		Problems []struct{ Kind string }
	}
	summary struct {
		Records, Ops, Failed, Unknown, Messages, Missed int
		AfterTest                                       int `json:"after_test"`
		Lost                                            map[string]int
		Missing, Slowest                                []struct {
			Value   string
			Took    time.Duration `json:"took_ns"`
			Without []string
			Path    []struct{ Node string }
		}
		Logged   []struct{ Count int }
		Crashes  []struct{ Node string }
		Requests []struct {
			TimedOut int `json:"timed_out"`
		}
		Busiest struct {
			Node, Path string
			Share      float64 `json:"busy_share"`
		}
	}
	page struct {
		Values struct {
			Rows []struct {
				Value string
				Lost  bool
				At    []int64
				Has   []int
			}
		}
		Charts []struct{ Title, Note string }
	}
	requests []requestRow
}

type rawEntry struct {
	Index        int
	Time         time.Duration
	Type, F      string
	Process      any
	Value, Error json.RawMessage
	Final        bool `json:"final?"`
}

type rawOperation struct{ invoked, completed rawEntry }

type rawMessage struct {
	Type, Src, Dest, Why string
	ID                   int64
	Body                 json.RawMessage
	delivered            bool
}

type rawRecord struct {
	Time                          int64
	Level, Event, Node, Actor, ID string
	Cause, Src, Dest, Type        string
	Clock                         uint64
	Body                          json.RawMessage
	Runtime                       bool
	Took                          time.Duration `json:"took_ns"`
}

type requestRow struct {
	ID, Node, Type, Outcome, Error, Body, Reply string
	T, Ms                                       float64
	Op                                          *int
	Late                                        int
}

func jsonLines[T any](t *testing.T, text string) (all []T) {
	t.Helper()
	for line := range strings.Lines(text) {
		all = append(all, decoded[T](t, line))
	}
	return all
}

func checkAgreement(t *testing.T, seed uint64, flags string, seen map[string]int) (dir string) {
	store := t.TempDir()
	t.Log("eddy sim --seed", seed, flags)
	eddytest.Output(t, fmt.Sprintf("sim --seed %d --quiet --store %s %s", seed, store, flags))
	return checkRun(t, filepath.Join(store, "latest"), strings.Fields(flags)[0], seen).dir
}

func checkRun(t *testing.T, dir, workload string, seen map[string]int) *agreement {
	a := &agreement{T: t, dir: dir, workload: workload, seen: seen, hasSQL: hasSQLite()}
	a.read()
	a.checkCounts()
	a.checkWarnings()
	if a.hasSQL {
		a.checkRequests()
	}
	a.checkSlowest()
	a.checkFollowedRequests()
	if (workload == "broadcast" || workload == "g-set") && a.summary.Crashes == nil { // Otherwise, a final read is missing.
		a.checkValues()
	}
	return a
}

func (a *agreement) file(name string) string {
	text, err := os.ReadFile(filepath.Join(a.dir, name))
	if err != nil {
		a.Fatal(err)
	}
	return string(text)
}

func (a *agreement) into(result any, text string) {
	if err := json.Unmarshal([]byte(text), result); err != nil {
		a.Fatalf("%v in %.300s", err, text)
	}
}

func (a *agreement) read() {
	a.operations, a.messages = make(map[int]rawOperation), make(map[int64]*rawMessage)
	open := make(map[any]rawEntry)
	for _, e := range jsonLines[rawEntry](a.T, a.file(stored.HistoryFile)) {
		if e.Type == "invoke" {
			open[e.Process] = e
		} else if e.Process != "nemesis" {
			a.operations[open[e.Process].Index] = rawOperation{open[e.Process], e}
		}
	}
	for _, line := range jsonLines[rawMessage](a.T, a.file(stored.MessagesFile)) {
		switch line.Type {
		case "send":
			a.messages[line.ID] = &line
		case "recv":
			a.messages[line.ID].delivered = true
		case "lost":
			a.messages[line.ID].Why = line.Why
		}
	}
	a.into(&a.results, a.file(stored.ResultsFile))
	summary, warnings, _ := eddytest.Run(a.T, "trace", "--json", a.dir)
	if a.into(&a.summary, summary); warnings != "" {
		a.Errorf("the files are complete, but the summary warns: %s", warnings)
	}
	logs, _ := filepath.Glob(filepath.Join(a.dir, stored.LogDir, "*.log"))
	for _, log := range logs {
		for line := range strings.Lines(a.file(filepath.Join(stored.LogDir, filepath.Base(log)))) {
			record := rawRecord{Level: "plain"}
			if line[0] == '{' {
				record = decoded[rawRecord](a.T, line)
			}
			a.records = append(a.records, record)
		}
	}
	if a.hasSQL {
		a.requests = queried[requestRow](a.T, a.dir, "select * from requests order by t, rowid")
	}

	readPage(a.T, a.dir, &a.page)
}

// readPage draws the page of a run, and decodes its data.
func readPage(t *testing.T, dir string, page any) {
	path := filepath.Join(dir, "page.html")
	eddytest.Output(t, "trace --html", path, dir)
	data := regexp.MustCompile(`<script id="data"[^>]*>([^<]*)<`).FindStringSubmatch(eddytest.FileText(t, path))[1]
	plain, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(data)))
	if err == nil {
		err = json.NewDecoder(plain).Decode(page)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// equal checks that all views have the same number, and notes that it was compared unless it is 0.
func (a *agreement) equal(what string, views ...int) {
	a.Helper()
	views = slices.DeleteFunc(views, func(n int) bool { return n == skipped })
	if a.seen[what] += views[0]; slices.Min(views) != slices.Max(views) {
		a.Errorf("%s: the views have %v", what, views)
	}
}

// skipped is the result of a query if sqlite3 is missing.
const skipped = math.MinInt

func (a *agreement) count(query string) int {
	if !a.hasSQL {
		return skipped
	}
	return queried[struct{ N int }](a.T, a.dir, "select count(*) n from "+query)[0].N
}

func (a *agreement) checkCounts() {
	outcomes, lost, between := make(map[string]int), make(map[string]int), 0
	unserved, added := make(map[string]int), make(map[string]int)
	for _, op := range a.operations {
		outcomes[op.completed.Type]++
		if op.invoked.Final && a.workload == "txn-rw-register" { // Maelstrom has no such reads, so the verdict does not count them.
			added[""]++
			added[op.completed.Type]++
		}
		if e := op.completed.Error; e != nil && !regexp.MustCompile(`^\["(key-|precondition-|txn-conflict)`).Match(e) {
			unserved[op.completed.Type]++
		}
	}
	for _, m := range a.messages {
		if m.Why != "" && !m.delivered {
			lost[m.Why]++
		}
		if m.Src[0] != 'c' && m.Dest[0] != 'c' {
			between++
		}
	}
	a.equal("operation", len(a.operations), a.results.Stats.Count+added[""], a.summary.Ops)
	a.equal("failed", outcomes["fail"], a.results.Stats.Failed+added["fail"], a.summary.Failed)
	a.equal("unknown", outcomes["info"], a.results.Stats.Unknown+added["info"], a.summary.Unknown)
	a.equal("message", between, a.summary.Messages, a.count("messages where between_nodes"))
	a.equal("message in the report", a.results.Net.Servers.Count, a.summary.Messages-a.summary.AfterTest, a.count("messages where between_nodes and not after_test"))
	for _, why := range []string{"partition", "loss", "killed"} {
		a.equal("lost message", lost[why], a.summary.Lost[why], a.count("messages where lost = '"+why+"' and fault in (select id from faults)"))
	}
	a.equal("record", a.summary.Records, a.count("records where level is null"))
	var all, failed, unknown int
	for _, c := range a.page.Charts {
		if strings.HasPrefix(c.Title, "requests that failed") {
			fmt.Sscanf(c.Note, "%d in all: %d failed, and %d unknown", &all, &failed, &unknown)
		}
	}
	a.equal("failed without a result", unserved["fail"], failed)
	a.equal("unknown without a result", unserved["info"], unknown)
}

// checkRequests checks that each request has the right operation, and that the last one has its outcome and its times.
func (a *agreement) checkRequests() {
	byOperation, late := make(map[int][]requestRow), 0
	for _, q := range a.requests {
		if q.Op == nil {
			a.Fatalf("%+v has no operation", q)
		}
		late, byOperation[*q.Op] = late+q.Late, append(byOperation[*q.Op], q)
	}
	a.equal("late", late, a.count("messages where late and dest in (select client from requests)"))
	for index, op := range a.operations {
		rows := byOperation[index]
		if needsNone := op.invoked.F == "crash" || op.invoked.F == "assign" && op.invoked.Final; needsNone != (rows == nil) {
			a.Errorf("%+v has the requests %+v", op, rows)
		}
		if rows == nil {
			continue
		}
		first, last := rows[0], rows[len(rows)-1]
		for _, number := range regexp.MustCompile(`\w*\d`).FindAllString(string(op.invoked.Value), -1) {
			if !regexp.MustCompile(`\b` + number + `\b`).MatchString(first.Body) {
				a.Errorf("%s is the request of %s %s", first.Body, op.invoked.F, op.invoked.Value)
			}
		}
		timedOut := bytes.Contains(op.completed.Error, []byte("net-timeout")) || bytes.Contains(op.completed.Error, []byte("no reply within"))
		want := map[string]string{"ok": "ok", "fail": "failed", "info": "unknown"}[op.completed.Type]
		if last.Outcome != want || timedOut != (last.Error == "net-timeout") || timedOut != (last.Reply == "") ||
			math.Abs(first.T-op.invoked.Time.Seconds()) > 1e-9 || math.Abs(last.T+last.Ms/1000-op.completed.Time.Seconds()) > 1e-9 {
			a.Errorf("%+v has the requests %+v", op, rows)
		}
	}
}

func (a *agreement) checkSlowest() {
	var report slowest.Report
	a.into(&report, eddytest.Output(a.T, "trace --slowest 30 --json", a.dir))
	a.equal("answered", report.Answered, a.count("requests where reply is not null"))
	a.equal("unanswered", report.Unanswered, a.count("requests where reply is null"))
	a.equal("late", report.Late, a.count("requests where late"))
	for _, r := range report.Requests {
		if !a.hasSQL { // These are then the requests to follow.
			row := requestRow{ID: r.ID, Outcome: string(r.Outcome)}
			if r.Late {
				row.Late, row.Error = 1, "net-timeout"
			}
			a.requests = append(a.requests, row)
			continue
		}
		q := a.requests[slices.IndexFunc(a.requests, func(q requestRow) bool { return q.ID == r.ID })]
		if string(r.Outcome) != q.Outcome || r.Late != (q.Late == 1) || !r.Late && math.Abs(r.Latency.Seconds()*1000-q.Ms) > 1e-6 {
			a.Errorf("--slowest has %+v for %+v", r, q)
		}
	}
}

// checkFollowedRequests follows one request of each kind of result.
func (a *agreement) checkFollowedRequests() {
	done := make(map[string]bool)
	for _, q := range a.requests {
		if kind := fmt.Sprint(q.Outcome, q.Error, q.Late); !done[kind] {
			done[kind] = true
			text := strings.Join(decoded[timeline.Timeline](a.T, eddytest.Output(a.T, "trace --json --follow", q.ID, a.dir)).Conclusion, "\n")
			sentence, _, _ := strings.Cut(text, "\n")
			for word, want := range map[string]bool{
				"succeeded": q.Outcome == "ok", " failed": q.Outcome == "failed", " unknown": q.Outcome == "unknown", "client timed out": q.Error == "net-timeout",
			} {
				if claim, _, _ := strings.Cut(sentence, " with error"); strings.Contains(claim, word) != want || strings.Contains(text, "too late") != (q.Late == 1) {
					a.Errorf("%+v is described as\n%s", q, text)
				}
			}
		}
	}
}

// missingValues returns the nodes whose final read did not return each value that some client has seen.
func (a *agreement) missingValues() (missing map[string][]string, nodes int) {
	run := model.Open(a.dir)
	if _, err := run.HasManifest(); err != nil {
		a.Fatal(err)
	}
	known, finals := make(map[string]bool), make(map[string][]json.RawMessage)
	for i, index := range slices.Sorted(maps.Keys(a.operations)) {
		if op := a.operations[index]; op.completed.Type == "ok" && op.invoked.F != "read" {
			known[string(op.invoked.Value)] = true
		} else if op.completed.Type == "ok" && i >= len(a.operations)-2*run.Manifest().Nodes { // Each worker has one.
			finals[run.Layout().NodeOf()(int(op.invoked.Process.(float64)))] = decoded[[]json.RawMessage](a.T, string(op.completed.Value))
		}
	}
	if len(finals) != run.Manifest().Nodes {
		a.Fatalf("only %d nodes have a final read", len(finals))
	}
	for _, value := range slices.Concat(slices.Collect(maps.Values(finals))...) {
		known[string(value)] = true
	}
	missing = make(map[string][]string)
	for value := range known {
		for _, node := range run.Layout().Nodes() {
			if !slices.ContainsFunc(finals[node], func(read json.RawMessage) bool { return string(read) == value }) {
				missing[value] = append(missing[value], node)
			}
		}
	}
	return missing, run.Manifest().Nodes
}

func (a *agreement) checkValues() {
	missing, nodes := a.missingValues()
	for _, value := range decoded[struct{ Lost []json.RawMessage }](a.T, string(a.results.Workload)).Lost {
		if a.seen["lost value"]++; missing[string(value)] == nil {
			a.Errorf("the verdict has lost %s, which every node has", value)
		}
	}
	onPage, spans := 0, make(map[string]int64)
	for _, row := range a.page.Values.Rows {
		if row.Lost {
			onPage++
		} else {
			spans[row.Value] = row.At[len(row.At)-1] - row.At[0]
		}
		if row.Has[len(row.Has)-1] != nodes-len(missing[row.Value]) {
			a.Errorf("the page has %+v, which is missing on %v", row, missing[row.Value])
		}
	}
	a.equal("missing value", len(missing), a.summary.Missed, onPage, a.count(`(
		select distinct a.value from requests a, requests r
		where r.final and r.outcome = 'ok' and a.type != 'read'
		  and a.value not in (select value from json_each(coalesce(r.reply->'messages', r.reply->'value')))
		  and (a.outcome = 'ok' or a.value in (
		    select j.value from requests f, json_each(coalesce(f.reply->'messages', f.reply->'value')) j where f.final)))`))
	for _, spread := range a.summary.Missing {
		followed := decoded[timeline.Timeline](a.T, eddytest.Output(a.T, "trace --json --follow", spread.Value, a.dir))
		a.checkConclusion(spread.Value, &followed)
		var without []string
		for _, cause := range followed.Missing {
			without = append(without, cause.Node)
		}
		if want := missing[spread.Value]; !slices.Equal(spread.Without, want) || !slices.Equal(without, want) || followed.Has != nodes-len(want) {
			a.Errorf("%s is missing on %v; the summary has %v, and --follow %v", spread.Value, want, spread.Without, without)
		}
	}
	for _, spread := range a.summary.Slowest {
		a.seen["slowest value"]++
		for i, hop := range spread.Path[1:] {
			a.expectMessage("hop", spread.Path[i].Node, hop.Node, func(m *rawMessage) bool { return m.delivered })
		}
		text := eddytest.Output(a.T, "trace --follow", spread.Value, a.dir)
		var took time.Duration
		if found := regexp.MustCompile(`It took ([\d.]+) (\w+)`).FindStringSubmatch(text); found != nil {
			took, _ = time.ParseDuration(found[1] + found[2])
		}
		// The page also shows when a restarted node got the value again.
		if missing[spread.Value] != nil || (took-spread.Took).Abs() > spread.Took/100 || spans[spread.Value]+1 < spread.Took.Microseconds() {
			a.Errorf("the summary has %+v, the page %d µs, and --follow\n%s", spread, spans[spread.Value], text)
		}
	}
}

// isFromCheckForProgress reports whether the causes of a record lead to a request that came after the last operation.
func (a *agreement) isFromCheckForProgress(r rawRecord) bool {
	var end time.Duration
	for _, op := range a.operations {
		end = max(end, op.completed.Time)
	}
	end += time.Duration(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano())
	for time.Duration(r.Time) >= end && r.Cause != "" && (r.Event != "tick" || r.Actor == "rpc") {
		i := slices.IndexFunc(a.records, func(cause rawRecord) bool { return cause.ID == r.Cause && cause.Node == r.Node })
		if i < 0 {
			return false
		}
		r = a.records[i]
	}
	return time.Duration(r.Time) >= end && strings.HasPrefix(r.ID, "c")
}

// checkWarnings compares what stands out with the records, the log lines and the results.
func (a *agreement) checkWarnings() {
	raw := make(map[string]int)
	isTraced := slices.ContainsFunc(a.records, func(r rawRecord) bool { return r.Level == "" })
	for _, r := range a.records {
		switch repeatsRecord := isTraced && r.Runtime && slices.Contains(trace.Kinds(), r.Event); {
		case r.Level == "" && r.Event == "timeout" && r.Actor == "rpc" && !a.isFromCheckForProgress(r):
			raw["timeout"]++
		case (r.Level == "warn" || r.Level == "error") && !repeatsRecord:
			raw["warning"]++
		}
		if r.Level != "" {
			raw["log line"]++
		}
	}
	logged, timedOut := 0, 0
	for _, l := range a.summary.Logged {
		logged += l.Count
	}
	for _, r := range a.summary.Requests {
		timedOut += r.TimedOut
	}
	a.equal("warning", raw["warning"], logged, a.count(fmt.Sprintf("records where level in ('warn', 'error') and not (%t and event in ('%s'))",
		isTraced, strings.Join(trace.Kinds(), "','"))))
	a.equal("log line", raw["log line"], a.count("logs where t is not null"))
	a.equal("timeout", raw["timeout"], timedOut)
	exited := slices.ContainsFunc(a.results.Problems, func(p struct{ Kind string }) bool { return p.Kind == "exit" })
	if a.seen["crash"] += len(a.summary.Crashes); exited && a.summary.Crashes == nil {
		a.Error("the summary has no crash")
	}
	for _, crash := range a.summary.Crashes {
		if !slices.ContainsFunc(a.records, func(r rawRecord) bool { return r.Node == crash.Node && r.Event == "escalate" }) {
			a.Errorf("the summary has a crash of %s, but its log has none", crash.Node)
		}
	}
}

// expectMessage checks that the network had a message on a link, with some property.
func (a *agreement) expectMessage(what, src, dest string, holds func(*rawMessage) bool) {
	a.Helper()
	a.seen[what]++
	for _, m := range a.messages {
		if m.Src == src && m.Dest == dest && holds(m) {
			return
		}
	}
	a.Errorf("%s: there is no such message from %s to %s", what, src, dest)
}

// checkConclusion looks up what --follow says about a missing value in the messages and the records.
func (a *agreement) checkConclusion(value string, followed *timeline.Timeline) {
	hasValue := regexp.MustCompile(`[\[,:]` + value + `[\],}]`).Match
	for _, cause := range followed.Missing {
		if strings.Contains(cause.Text, ", but the message was lost") {
			a.expectMessage("lost transfer", cause.Src, cause.Dest, func(m *rawMessage) bool { return !m.delivered && hasValue(m.Body) })
		}
		for _, m := range a.messages {
			if cause.Kind == timeline.NotSent && m.Src == cause.Src && m.Dest == cause.Dest && m.delivered && regexp.MustCompile(`"messages":\[(\d+,)*`+value+`\b`).Match(m.Body) {
				a.Errorf("%s, but the network has %s", cause.Text, m.Body)
			}
		}
	}
	var node, actor string
	for _, line := range followed.Conclusion {
		if found := regexp.MustCompile(`^Its trail ends at (\S+) (\S+)\. `).FindStringSubmatch(line); found != nil {
			node, actor = found[1], found[2]
		} else if id := regexp.MustCompile(`^ +[\d.]+ s .*? (n\d\S*:[\d.]+) `).FindStringSubmatch(line); id != nil {
			a.seen["trail"]++
			if !slices.ContainsFunc(a.records, func(r rawRecord) bool { return r.ID == id[1] && r.Node == node && r.Actor == actor }) {
				a.Errorf("%s %s has no record for: %s", node, actor, line)
			}
		}
	}
}

// checkChains checks the views of [services.Chain] that depend on its actors.
func (a *agreement) checkChains() {
	a.equal("fact without its sender", 0, a.count(`facts f where about = 'learned' and not exists (select 1 from messages m
		where m.id = f.origin and m.src = f.src and m.dest = f.node
		  and (m.body->>'message' = f.value or f.value in (select value from json_each(m.body, '$.messages'))))`))
}

// checkClocks checks that a record has a later clock than its cause, and a reply a later one than its request and all
// work for it. The nodes' handlers must await all that they begin.
func (a *agreement) checkClocks() {
	type call struct {
		node, peer string
		msgID      int64
	}
	handled, sent, replies := make(map[[2]string]rawRecord), make(map[call]rawRecord), make(map[[2]string]rawRecord)
	numbers := func(r rawRecord) (n struct {
		MsgID     int64 `json:"msg_id"`
		InReplyTo int64 `json:"in_reply_to"`
	}) {
		a.into(&n, string(r.Body))
		return n
	}
	for _, r := range a.records {
		switch {
		case r.Level != "" || r.ID == "" || r.Actor == "stdin":
		case r.Actor != "stdout":
			handled[[2]string{r.Node, r.ID}] = r
		case strings.HasSuffix(r.Type, "_ok"):
			replies[[2]string{r.Node, r.Cause}] = r
		default:
			sent[call{r.Node, r.Dest, numbers(r).MsgID}] = r
		}
	}
	expectOrder := func(what string, first, second rawRecord) {
		if first.Clock == 0 || second.Clock == 0 {
			return
		}
		a.seen[what]++
		if first.Clock >= second.Clock {
			a.Fatalf("%s: %s has the clock %d, and the later %s has %d", what, first.ID, first.Clock, second.ID, second.Clock)
		}
	}
	for _, r := range a.records {
		expectOrder("cause", handled[[2]string{r.Node, r.Cause}], r)
		if r.Actor == "stdin" && strings.HasSuffix(r.Type, "_ok") {
			request := sent[call{r.Node, r.Src, numbers(r).InReplyTo}]
			expectOrder("reply", request, r)
			r.Cause = request.Cause
		}
		for cause := r; cause.Cause != "" && r.Actor != "stdout"; cause = handled[[2]string{r.Node, cause.Cause}] {
			if reply := replies[[2]string{r.Node, cause.Cause}]; r.Time <= reply.Time { // Otherwise, the call had timed out.
				expectOrder("awaited step", r, reply)
			}
		}
	}
}

// checkBusyShare compares the busiest actor in the records, the summary, the page and eddy top.
func (a *agreement) checkBusyShare() {
	var from, until, busy time.Duration = math.MaxInt64, 0, 0
	for _, op := range a.operations {
		if !op.invoked.Final {
			if from, until = min(from, op.invoked.Time), max(until, op.invoked.Time); op.completed.Type == "ok" {
				until = max(until, op.completed.Time)
			}
		}
	}
	busiest := a.summary.Busiest
	for _, r := range a.records {
		at := time.Unix(0, r.Time).Sub(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC))
		if r.Node == busiest.Node && r.Actor == busiest.Path && from <= at && at <= until {
			busy, a.seen["handler"] = busy+r.Took, a.seen["handler"]+1
		}
	}
	if share := float64(busy) / float64(until-from); math.Abs(share/busiest.Share-1) > 0.03 {
		a.Errorf("the summary has %+v, and the records a share of %v", busiest, share)
	}
	a.compareBusyShares()
}

func (a *agreement) compareBusyShares() {
	var onPage float64
	for _, c := range a.page.Charts {
		if _, note, found := strings.Cut(c.Note, "The busiest under load is "); found && c.Title == "actors: % of the time in handlers" {
			fmt.Sscanf(note, "%s %s with %f", new(string), new(string), &onPage)
		}
	}
	inTop := decoded[top.Table](a.T, eddytest.Output(a.T, "top --json --fold none", a.dir)).Rows[0].Busy
	share, rounding := a.summary.Busiest.Share, 0.0051
	if share >= 0.1 {
		rounding = 0.51
	}
	if share == 0 || inTop != share || math.Abs(onPage-100*share) > rounding {
		a.Errorf("the busiest actor has a share of %v in the summary, %v in top, and %v %% on the page", share, inTop, onPage)
	}
}

// A live node has both records and metrics, and its metrics include the time that it takes to write the records.
func TestBusyShareAgreesIfMetricsExceedTheRecords(t *testing.T) {
	t.Parallel()
	dir, _ := shardedRun(t, "g-counter", "", "--node-count 1 --rate 50 --time-limit 1.5 --seed 1 --trace full --service-time 100us")
	a, log := &agreement{T: t, dir: dir}, filepath.Join(stored.LogDir, "n0.log")
	text := a.file(log)
	for second := range 2 {
		text += fmt.Sprintf(`{"level":"info","time":%d,"event":"metrics","node":"n0","interval_ns":1000000000,"actors":[{"actor":"handlers","handled":99,"busy_ns":80000000}]}`+"\n",
			time.Date(2025, 1, 1, 0, 0, second+1, 0, time.UTC).UnixNano())
	}
	if err := os.WriteFile(filepath.Join(dir, log), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	a.read()
	a.compareBusyShares()
	if share := a.summary.Busiest.Share; math.Abs(share-0.08) > 1e-6 {
		t.Errorf("the share is %v, want 0.08", share)
	}
}
