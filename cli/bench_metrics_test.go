package cli

import (
	"maps"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"eddy/internal/bench/ranking"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
)

// reportedMetrics parses the report of a run, and returns its metrics by their names in bench.
func reportedMetrics(t *testing.T, report string) map[string]float64 {
	t.Helper()
	// The report omits these metrics if they are 0, as the rejections are under a light load.
	metrics := map[string]float64{"bytes per op": 0, "refused messages": 0, "overload rejections": 0}
	for name, pattern := range map[string]string{
		"messages per op":  `messages per op +# between`,
		"bytes per op":     `bytes per op +# between`,
		"median latency":   `stable latency +median #`,
		"max latency":      `stable latency .* max #`,
		"median excess":    `excess latency +median #`,
		"p95 excess":       `excess latency .* p95 #`,
		"max excess":       `excess latency .* max #`,
		"median staleness": `(?:staleness|realtime lag) +median #`,
		"max staleness":    `(?:staleness|realtime lag) .* max #`,
		"median request":   `\S+ latency +median #`,
		"p99 request":      `\S+ latency .* p99 #`,
		"failed requests":  `ok fraction +# %`,
	} {
		row := regexp.MustCompile(`(?m)^  ` + strings.Replace(pattern, "#", `([\d,.]+)`, 1))
		for _, match := range row.FindAllStringSubmatch(report, -1) {
			if label := strings.Fields(match[0])[0]; strings.HasSuffix(name, " request") && (label == "stable" || label == "excess") {
				continue
			}
			value, err := strconv.ParseFloat(strings.ReplaceAll(match[1], ",", ""), 64)
			if err != nil {
				t.Fatal(err)
			}
			metrics[name] = max(metrics[name], value) // Bench shows the slowest kind of request.
		}
	}
	metrics["failed requests"] = 100 - metrics["failed requests"]
	if strings.Contains(report, "\n  crash ") { // Like Maelstrom, the report counts these operations, which send no request.
		delete(metrics, "failed requests")
	}
	return metrics
}

func TestBenchAgreesWithTheReportOfTheSameRun(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	shell := eddytest.Shell(t)
	for _, workload := range eddy.Workloads.Names() {
		for _, faults := range []string{"", "--nemesis partition --nemesis-interval 2"} {
			flags := workload + " --seed 1 --node-count 3 --concurrency 2n --rate 50 --time-limit 8 --latency 10 " + faults
			if workload == "txn-rw-register" {
				flags += " --consistency-models read-committed"
			}
			s, _ := swept(t, strings.Fields(flags+" --seeds 1 --config=")...)
			run := s.Rows[0].Seeds[0]
			got := maps.Clone(run.Extra)
			for _, f := range ranking.SampleMetrics() {
				if !math.IsNaN(run.Metrics[f]) {
					got[f.String()] = run.Metrics[f]
				}
			}
			delete(got, "staleness is a lower bound")
			for _, name := range []string{"unserved requests", "served requests", "rate reached", "fell short of the rate"} { // The report has no rows for these.
				delete(got, name)
			}
			report, _ := shell("'my tools/eddy' sim --same-world --jitter 50us " + flags)
			for name, want := range reportedMetrics(t, report) {
				// The report rounds to two decimals or three digits.
				if value, measured := got[name]; !measured || math.Abs(value-want) > max(0.01, want/200) {
					t.Errorf("%s: bench has %v for %s (measured: %v), but the report has %v:\n%s", flags, value, name, measured, want, report)
				}
				delete(got, name)
			}
			if workload == "kafka" {
				delete(got, "failed requests")
			}
			delete(got, ranking.DeepestMailbox.String()) // The report does not have it.
			if len(got) > 0 {
				t.Errorf("%s: only bench has %v:\n%s", flags, got, report)
			}
		}
	}
}

func TestBenchShowsAndBoundsStaleness(t *testing.T) {
	t.Parallel()
	for workload, flag := range map[string]string{"kafka": "window", "g-counter": "interval", "pn-counter": "interval"} {
		s, _ := swept(t, workload, "--node-count=2", "--rate=100", "--time-limit=5", "--seeds=3", "--vary", flag+"=50ms,1s")
		var chart strings.Builder
		if err := s.SVG(&chart, "", ranking.Targets{}); err != nil || !strings.Contains(chart.String(), "max stale ms") {
			t.Errorf("%s has no chart of staleness: %v", workload, err)
		}
		if table := s.Table(); !strings.Contains(table, "stale ms") || !strings.Contains(table, "2*    50ms") || !strings.Contains(s.Headline(), "staleness is") {
			t.Errorf("%s: the longer %s appears to be free:\n%s", workload, flag, table)
		}
		var err error
		if s.Goal, err = ranking.ParseGoal("messages-per-op, staleness < 300ms"); err != nil || !strings.HasPrefix(s.Headline(), "Use "+flag+"=50ms.") {
			t.Errorf("%s: got the headline %q and the error %v, want it to recommend %s=50ms",
				workload, s.Headline(), err, flag)
		}
		slower := s
		slower.Rows = []ranking.Row{ranking.Collect(s.Rows[0].Values, s.Rows[1].Seeds)}
		if text := slower.Against(s); !regexp.MustCompile(`^Got worse: .*staleness`).MatchString(text) {
			t.Errorf("%s: the comparison is\n%s", workload, text)
		}
	}
}

func TestReleasedFileWithoutStalenessIsCompared(t *testing.T) {
	t.Parallel()
	const path = "testdata/kafka-ea880980.csv"
	earlier, err := ranking.ReadFile(path)
	if err != nil || len(earlier.Rows[0].Seeds) != 2 {
		t.Fatalf("got %+v, %v, want a first row with 2 seeds", earlier, err)
	}
	later, _ := swept(t, "--replay", path)
	text := later.Against(earlier)
	if !regexp.MustCompile(`\n100ms +\d`).MatchString(text) || !strings.Contains(text, "Not measured in the earlier benchmark: median staleness") {
		t.Errorf("the comparison is\n%s", text)
	}
}

func TestFlagsBesideAStoredBenchmarkGetAWarning(t *testing.T) {
	t.Parallel()
	path := inputs.Declare("testdata/kafka-ea880980.csv")
	run := eddytest.Shell(t)
	for flags, want := range map[string]bool{"--goal messages-per-op": true, "--quiet": false, "--markdown b.md && grep -q '^| rank' b.md": false, "": false} {
		text, status := run("'my tools/eddy' bench '" + path + "' " + flags)
		if status != 0 || strings.Contains(text, "has no effect") != want {
			t.Errorf("%q: status %d, want a warning: %t\n%s", flags, status, want, text)
		}
	}
}

func TestBenchSaysWhichRowFellShortOfTheRate(t *testing.T) {
	t.Parallel()
	text := strings.Join(strings.Fields(eddytest.Output(t, "bench echo --node-count 1 --concurrency 4 --rate 1000 --time-limit 1 --seeds 2 --quiet "+
		"--vary echo:service-time=100us,4ms")), " ")
	if !strings.Contains(text, "service-time=4ms: reached only 249 ops/s") || !strings.Contains(text, "≥16") || strings.Count(text, "reached only") != 1 {
		t.Errorf("want only service-time=4ms to fall short, with 249 ops/s and \"≥16\", got:\n%s", text)
	}
}

func TestBenchShowsEveryTargetOfAChallenge(t *testing.T) {
	t.Parallel()
	text := eddytest.Output(t, "bench kafka --challenge 5c --seeds 1 --quiet")
	if !strings.Contains(text, "< 0.1") || !strings.Contains(text, "< 0.05%") || strings.Count(text, " met") != 2 {
		t.Errorf("want the targets < 0.1 and < 0.05%%, both met, got:\n%s", text)
	}
}
