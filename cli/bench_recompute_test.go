package cli

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// The test in this file checks the metrics of bench with code of its own. It must not use package ranking.

// csvRecords returns the rows of a CSV file, keyed by column name.
func csvRecords(t *testing.T, path string) (rows []map[string]string) {
	t.Helper()
	in := csv.NewReader(strings.NewReader(eddytest.FileText(t, path)))
	in.Comment = '#'
	records, err := in.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, record := range records[1:] {
		row := make(map[string]string)
		for i, name := range records[0] {
			row[name] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func parsedNumber(t *testing.T, text string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// correctReply matches the errors that are results of an operation.
var correctReply = regexp.MustCompile(`^\["(key-does-not-exist|key-already-exists|precondition-failed|txn-conflict)"`)

// requestMetrics computes the metrics of a stored run that follow from its requests and messages, by their CSV columns.
// If ownFinals is set, Maelstrom does not have the final reads, so they are not counted.
func requestMetrics(t *testing.T, dir string, ownFinals bool) map[string]float64 {
	type entry struct {
		Time    float64
		Type, F string
		Process any
		Error   json.RawMessage
		Final   bool `json:"final?"`
	}
	var invocations, requests, failed, unserved, lastInvoked float64
	invoked, latencies := make(map[any]entry), make(map[string][]float64)
	for line := range strings.Lines(eddytest.FileText(t, filepath.Join(dir, "history.jsonl"))) {
		e := decoded[entry](t, line)
		if e.Type == "invoke" {
			lastInvoked = e.Time
		}
		switch {
		case e.Process == "nemesis" || e.Final && ownFinals:
		case e.Type == "invoke":
			invoked[e.Process] = e
			invocations++
		case e.Type == "ok":
			if requests++; !invoked[e.Process].Final {
				latencies[e.F] = append(latencies[e.F], (e.Time-invoked[e.Process].Time)/1e6)
			}
		case e.F != "crash":
			requests, failed = requests+1, failed+1
			if !correctReply.Match(e.Error) {
				unserved++
			}
		}
	}
	metrics := map[string]float64{"failed_percent": 100 * failed / requests, "unserved_percent": 100 * unserved / requests, "messages_per_op": 0, "bytes_per_op": 0}
	for _, all := range latencies {
		slices.Sort(all)
		metrics["request_median_ms"] = max(metrics["request_median_ms"], all[len(all)/2])
		metrics["request_p99_ms"] = max(metrics["request_p99_ms"], all[len(all)*99/100])
	}
	type message struct {
		Time            float64
		Type, Src, Dest string
		Body            json.RawMessage
	}
	var messages []message
	seen := make(map[string]bool)
	for line := range strings.Lines(eddytest.FileText(t, filepath.Join(dir, "messages.jsonl"))) {
		m := decoded[message](t, line)
		if m.Src[0] == 'c' && !seen[m.Src] && m.Time > lastInvoked {
			// A new client probes whether the nodes have recovered. Neither that nor the second before it is measured.
			messages = slices.DeleteFunc(messages, func(earlier message) bool { return earlier.Time > m.Time-1e9 })
			break
		}
		seen[m.Src], messages = true, append(messages, m)
	}
	for _, m := range messages {
		if m.Type == "send" && m.Src[0] != 'c' && m.Dest[0] != 'c' {
			metrics["messages_per_op"] += 1 / invocations
			metrics["bytes_per_op"] += float64(len(m.Body)) / invocations
		}
	}
	return metrics
}

// addCheckedMetrics adds the delays that the workload's checker has computed from the history. Each checker tests its
// own against their definitions.
func addCheckedMetrics(t *testing.T, dir string, metrics map[string]float64) {
	results := decoded[struct{ Workload map[string]json.RawMessage }](t, eddytest.FileText(t, filepath.Join(dir, "results.json")))
	for key, prefix := range map[string]string{"stable-latencies": "", "excess-latencies": "excess_", "staleness": "staleness_", "realtime-lags": "staleness_"} {
		if text := results.Workload[key]; text != nil {
			quantiles := decoded[map[string]float64](t, string(text))
			metrics[prefix+"median_ms"], metrics[prefix+"max_ms"] = quantiles["0.5"], quantiles["1"]
			if prefix == "excess_" {
				metrics["excess_p95_ms"] = quantiles["0.95"]
			}
		}
	}
}

// notInAHistory lists the columns of the seeds file that a history cannot confirm, or that are not metrics.
var notInAHistory = []string{"rate", "seed", "invalid", "lower_bounds", "finding", "deepest_mailbox", "refused_messages", "overload_rejections", "rate_reached"}

// columnOfHeading maps the headings of the table to the columns of the files.
var columnOfHeading = map[string]string{
	"msgs/op": "messages_per_op", "bytes/op": "bytes_per_op", "median latency ms": "median_ms", "max latency ms": "max_ms",
	"median request ms": "request_median_ms", "p99 request ms": "request_p99_ms", "median excess ms": "excess_median_ms",
	"p95 excess ms": "excess_p95_ms", "max excess ms": "excess_max_ms", "median stale ms": "staleness_median_ms",
	"max stale ms": "staleness_max_ms", "not served %": "unserved_percent", "failed requests %": "failed_percent",
	"most msgs queued": "deepest_mailbox", "rejected or dropped msgs": "refused_messages", "rate reached": "rate_reached",
	"load served %": "served_percent",
}

// markdownRows returns the rows of the table in a Markdown file, keyed by heading.
func markdownRows(t *testing.T, path string) (rows []map[string]string) {
	var headings []string
	for line := range strings.Lines(eddytest.FileText(t, path)) {
		cells := strings.Split(strings.Trim(strings.ReplaceAll(line, `\`, ""), "| \n"), " | ")
		switch {
		case !strings.HasPrefix(line, "| ") || strings.HasPrefix(line, "| :--"):
		case headings == nil:
			headings = cells
		default:
			row := make(map[string]string)
			for i, heading := range headings {
				row[heading] = cells[i]
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// expectRounded checks that text is x, rounded to the digits that text has.
func expectRounded(t *testing.T, what, text string, x float64) {
	t.Helper()
	_, decimals, _ := strings.Cut(text, ".")
	if math.Abs(parsedNumber(t, text)-x) > 0.5001*math.Pow10(-len(decimals)) {
		t.Errorf("%s is %s, but the runs give %v", what, text, x)
	}
}

func TestEveryFigureOfBenchFollowsFromTheHistories(t *testing.T) {
	// Not parallel, because it changes the working directory.
	var cases []string
	for _, workload := range eddy.Workloads.Names() {
		if workload == "txn-rw-register" {
			workload += " --consistency-models read-committed"
		}
		for _, network := range []string{"--latency 0", "--latency 20"} {
			cases = append(cases, workload+" "+network, workload+" "+network+" --nemesis partition --nemesis-interval 2")
		}
	}
	for i, flags := range testscale.Cases(cases, 2) {
		t.Run(flags, func(t *testing.T) {
			testscale.WideUnless(t, i < 2 || i%5 == 0) // The default run has two cases.
			flags += " --node-count 3 --concurrency 2n --time-limit 6 --quiet"
			dir := t.TempDir()
			t.Chdir(dir)
			eddytest.Output(t, "bench "+flags+" --vary-test rate=20,40 --seeds 3 --csv b.csv --markdown b.md")
			values := make(map[[2]string][]float64) // by rate and column
			for _, run := range csvRecords(t, "b-seeds.csv") {
				eddytest.Output(t, fmt.Sprintf("sim %s --same-world --jitter 50us --stalls off --rate %s --seed %s", flags, run["rate"], run["seed"]))
				want := requestMetrics(t, "store/latest", strings.HasPrefix(flags, "txn-rw-register"))
				addCheckedMetrics(t, "store/latest", want)
				want["served_percent"] = (100 - want["unserved_percent"]) * min(1, parsedNumber(t, run["rate_reached"])/parsedNumber(t, run["rate"]))
				for column, text := range run {
					x, measured := want[column]
					if measured && (text == "" || math.Abs(parsedNumber(t, text)-x) > 0.00051+x/1e6) ||
						!measured && text != "" && !slices.Contains(notInAHistory, column) {
						t.Errorf("rate %s, seed %s: %s is %q, but the history gives %v (%t)", run["rate"], run["seed"], column, text, x, measured)
					}
					if x, err := strconv.ParseFloat(text, 64); err == nil && run["invalid"] == "" && column != "seed" {
						values[[2]string{run["rate"], column}] = append(values[[2]string{run["rate"], column}], x)
					}
				}
			}
			checkCells(t, values, strings.Contains(flags, "-counter"))
		})
	}
}

// checkCells compares the files b.csv and b.md with the values of their runs, which are keyed by rate and column.
func checkCells(t *testing.T, values map[[2]string][]float64, isCounter bool) {
	mean := func(rate, column string) (sum float64) {
		all := values[[2]string{rate, column}]
		for _, x := range all {
			sum += x
		}
		return sum / float64(len(all))
	}
	for _, row := range csvRecords(t, "b.csv") {
		for _, column := range columnOfHeading {
			if x := mean(row["rate"], column); math.IsNaN(x) != (row[column] == "") || row[column] != "" && math.Abs(parsedNumber(t, row[column])-x) > x/1e9 {
				t.Errorf("rate %s: %s is %q, but the runs give %v", row["rate"], column, row[column], x)
			}
		}
	}
	rows, checked := markdownRows(t, "b.md"), 0
	for _, row := range rows {
		for heading, cell := range row {
			column := columnOfHeading[heading]
			all, what := values[[2]string{row["rate (test)"], column}], fmt.Sprintf("rate %s: %s", row["rate (test)"], heading)
			fields := strings.Fields(strings.NewReplacer("(", "", "–", " ", ")", "", "≥", "").Replace(cell))
			switch {
			case heading == "ratio" && cell != "baseline" && cell != "same" && row["msgs/op"] != "":
				expectRounded(t, what, fields[0], mean("40", "messages_per_op")/mean("20", "messages_per_op"))
			case heading == "rank" || heading == "rate (test)" || heading == "ratio" || cell == "-" && all == nil:
			case column == "":
				t.Errorf("the test does not know the column %q", heading)
			default:
				checked++
				expectRounded(t, what, fields[0], mean(row["rate (test)"], column))
				if len(fields) == 3 {
					expectRounded(t, what, fields[1], slices.Min(all))
					expectRounded(t, what, fields[2], slices.Max(all))
				} else if slices.Max(all) > 2*slices.Min(all)+2 {
					t.Errorf("%s is %s, which hides the spread of %v", what, cell, all)
				}
				// A row is marked if half of its runs fell short, so one of them may have come close to the rate.
				atLoad := strings.HasSuffix(heading, "request ms") || strings.HasSuffix(heading, "latency ms")
				fellShort := atLoad && slices.Min(values[[2]string{row["rate (test)"], "rate_reached"}]) < parsedNumber(t, row["rate (test)"])/1.05
				if marked := strings.HasPrefix(cell, "≥"); marked != (isCounter && strings.Contains(heading, "stale")) && !(marked && fellShort) {
					t.Errorf("%s is %s, but only a counter's staleness and the latency below the rate are lower bounds", what, cell)
				}
			}
		}
	}
	if len(rows) != 2 || checked < 2 {
		t.Errorf("only %d cells were checked:\n%s", checked, eddytest.FileText(t, "b.md"))
	}
}
