package ranking

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"testing"

	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// withMaxima returns a row whose runs have the given maximum latencies.
func withMaxima(value string, messages float64, maxima ...float64) Row {
	var samples []Sample
	for _, most := range maxima {
		samples = append(samples, sampleWith(messages, 10, most))
	}
	return sampled([]string{value}, samples...)
}

func expectText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(oneLine(text), part) {
			t.Errorf("%q is missing in\n%s", part, text)
		}
	}
}

// reread returns the sweep as it is read from its files.
func reread(t *testing.T, s Sweep) Sweep {
	t.Helper()
	var seeds bytes.Buffer
	stored, err := read(strings.NewReader(fileOf(t, s)))
	if err != nil || s.WriteSeeds(&seeds) != nil || stored.addSeeds(&seeds) != nil {
		t.Fatal("the sweep cannot be stored:", err)
	}
	return stored
}

func TestARunWithZeroDoesNotCollapseACellARatioOrABound(t *testing.T) {
	s := Sweep{Axes: []Axis{{Flag: "strategy"}}, Goal: Goal{Objective: MaxMs, Chosen: true}, Rows: []Row{
		withMaxima("steady", 1, 1390, 1390, 1390, 1390, 1390), withMaxima("erratic", 1, 235, 5738, 3246, 0, 4682),
	}}
	expectText(t, s.Table(), "Too few runs to choose", "erratic 2780 2.00 ± 2.30 (0–5738)")
	if low, high := s.Rows[1].interval(MaxMs); low != 0 || math.Round(high) != 5994 {
		t.Errorf("the chart shows %v to %v", low, high)
	}
	s.Goal, _ = ParseGoal("messages-per-op, max < 600ms")
	expectText(t, s.Table(), "No row is acceptable. The best, strategy=steady, misses max < 600ms", "1390 missed", "2780 missed (0–5738)")
}

func TestATiePassesToTheLatencyThatDiffersMost(t *testing.T) {
	for _, flag := range []string{"shards", "mailbox"} {
		for _, c := range []struct {
			a, b metrics
			want string
		}{
			{metrics{RequestP99Ms: 200}, metrics{}, "Its p99 request latency is 4 ms instead of 200 ms"},
			{metrics{RequestP99Ms: 2, MaxMs: 1050}, metrics{}, "Its maximum latency is 50 ms instead of 1050 ms"},
			{metrics{RequestP99Ms: 1004, MedianMs: 18}, metrics{}, "Its p99 request latency is 4 ms instead of 1004 ms"},
			{metrics{MaxMs: 1050}, metrics{RejectedMessages: 900, CPUPerThousand: 0.4}, "Its maximum latency is 50 ms instead of 1050 ms"},
			{metrics{unserved: 6, served: 94, RequestP99Ms: 1, MessagesPerOp: 1}, metrics{unserved: 0, served: 100}, "It serves 100 % of the requests instead of 94 %"},
		} {
			s := onProcesses(random(), 0, flag, []string{"1", "2"}, c.a, c.b)
			if expectText(t, s.Headline(), "Use "+flag+"=2. "+c.want, "compared with "+flag+"=1."); ranks(s) != "[2 1]" {
				t.Errorf("want the ranks [2 1], got:\n%s", s.Table())
			}
		}
	}
}

func TestALargeDifferenceThatClientsSeeIsNotPassedOverAsNoise(t *testing.T) {
	for _, c := range []struct {
		metric Metric
		goal   bool
	}{{unserved, true}, {unserved, false}, {MaxMs, false}} {
		s := rejecting([]float64{0, 0, 0, 0, 0}, []float64{90, 90, 90, 90, 90})
		for i, values := range [][]float64{{5, 40, 12, 2, 26}, {4, 6, 1, 1.9, 13}} {
			for n, x := range values {
				if s.Rows[i].Seeds[n].setValue(c.metric, x); c.metric == unserved {
					s.Rows[i].Seeds[n].setValue(served, 100-x)
				}
			}
			setAll(&s.Rows[i], MessagesPerOp, 3+0.3*float64(i))
		}
		if s.Goal.Chosen = c.goal; ranks(s) != "[1–2 1–2]" || !strings.HasPrefix(s.Headline(), "Too few runs to choose") {
			t.Errorf("want too few runs to choose, and the ranks [1–2 1–2], got:\n%s", s.Table())
		}
	}
}

func TestAMeanOfOnlySomeRunsIsNoted(t *testing.T) {
	s := worlds(random(), 3, 0.01, 1, 2)
	s.Rows[0].Seeds[1].Metrics[MedianMs] = math.NaN()
	s.Rows[0] = Collect(s.Rows[0].Values, s.Rows[0].Seeds)
	expectText(t, s.Table(), "Some runs could not measure the median latency")
}

func TestOnlyRequestsWithoutAResultAreNotServed(t *testing.T) {
	var out testbench.Outcome
	for _, op := range []struct {
		outcome history.Type
		error   string
	}{
		{history.OK, ""}, {history.Info, ""}, // The second is a client's crash.
		{history.Fail, `["key-does-not-exist","net-timeout"]`}, {history.Fail, `["precondition-failed",null]`}, {history.Fail, `["txn-conflict","x"]`},
		{history.Fail, `["temporarily-unavailable","busy"]`}, {history.Fail, `["crash","x"]`}, {history.Fail, `"net-timeout"`}, {history.Info, `"net-timeout"`},
	} {
		out.History = append(out.History, history.Op{Type: history.Invoke}, history.Op{Type: op.outcome, Error: json.RawMessage(op.error)},
			history.Op{Type: history.Info, Process: history.Nemesis})
	}
	out.Results.Stats = checker.CheckStats(out.History, nil)
	if e := MeasureExtra(&out); e[unserved.String()] != 50 || e[failedRequests.String()] != 87.5 {
		t.Errorf("got %v, want 50%% of the requests unserved and 87.5%% failed", e)
	}
	out.Options.Rate = 100
	for reached, want := range map[float64]float64{0: 50, 40: 20, 104: 50} { // The clients of an open loop have no rate.
		if out.Run.PerSecond = reached; MeasureExtra(&out)[served.String()] != want {
			t.Errorf("with %v operations per second: got %v, want %v %% served", reached, MeasureExtra(&out), want)
		}
	}
}

func TestALowerBoundRefutesAGoalButNeverConfirmsIt(t *testing.T) {
	s := worlds(random(), 5, 0.001, 1, 2)
	for i, staleness := range []float64{900, 500} {
		setAll(&s.Rows[i], stalenessMaxMs, staleness)
		s.Rows[i].Seeds[0].Extra[stalenessIsLowerBound] = 1
		setAll(&s.Rows[i], stalenessMedianMs, 100)
	}
	s.Goal, _ = ParseGoal("messages-per-op, staleness < 600ms")
	s.Command = []string{"--goal=" + s.Goal.String()}
	for _, s := range []Sweep{s, reread(t, s)} {
		expectText(t, s.Table(), "Use interval=2ms.", "A lower bound cannot confirm staleness-max < 600ms.",
			"≥500 maybe", "≥900 missed", "≥: a lower bound")
		expectText(t, s.Against(s), "≥500 same", "≥: a lower bound")
		image, _ := textsOf(t, s)
		expectText(t, image, "max stale ms (lower bound)")
		expectText(t, fileOf(t, s), ",staleness_median_ms staleness_max_ms,")
		var benchstat strings.Builder
		if err := s.WriteBenchstat(&benchstat, "g-counter"); err != nil {
			t.Fatal(err)
		}
		expectText(t, benchstat.String(), "Unit staleness-max-sec bound=lower")
	}
}

func TestAStoredSweepPrintsTheSameTable(t *testing.T) {
	capacity := onProcesses(random(), 0.01, "mailbox", []string{"1", "16"}, metrics{PerSecond: 900, MessagesPerOp: 1})
	capacity.Goal, capacity.Command = Goal{Objective: PerSecond, Chosen: true}, []string{"--goal=throughput, p99 < 20ms"}
	limited := reread(t, capacity)
	for n := range limited.Rows[1].Seeds {
		limited.Rows[1].Seeds[n].GeneratorLimit = true
	}
	limited.Rows[1] = Collect(limited.Rows[1].Values, limited.Rows[1].Seeds)
	expectText(t, limited.Table(), "Not ranked", "16 ≥")
	challenge := worlds(random(), 5, 0.01, 0.2, 1)
	challenge.Goal = Targets{MedianMs: 150}.Goal()
	challenge.Baseline, challenge.Command = 1, []string{"--baseline=interval=2ms"}
	for _, s := range []Sweep{capacity, limited, challenge, underConditions()} {
		if stored := reread(t, s); stored.Table() != s.Table() {
			t.Errorf("bench printed\n%s\nbut its files give\n%s", s.Table(), stored.Table())
		}
	}
}

// releasedFile returns the CSV file of a row as releases wrote it: with a geometric mean, but the interval of the
// arithmetic mean.
func releasedFile(t *testing.T, r Row, failedPercent float64) Sweep {
	logs := 0.0
	for _, x := range r.measured(MaxMs) {
		logs += math.Log(x+1) / float64(r.Runs)
	}
	s, err := read(strings.NewReader(fmt.Sprintf("# eddy bench []\nstrategy,messages_per_op,max_ms,max_ms_ci95,runs,invalid,note,failed_percent,failed_percent_ci95\n"+
		"a,1,%.9g,%v,%d,0,,%v,0.01\n", math.Exp(logs)-1, r.Metrics[MaxMs].Half, r.Runs, failedPercent)))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTheChangeOfStatisticIsNoRegressionAndNoImprovement(t *testing.T) {
	sweepOf := func(maxima ...float64) Sweep {
		s := Sweep{Axes: []Axis{{Flag: "strategy"}}, Rows: []Row{withMaxima("a", 1, maxima...)}}
		setAll(&s.Rows[0], failedRequests, 0)
		return s
	}
	for _, maxima := range [][]float64{{235, 5738, 3246, 0, 4682}, {0, 2780, 0, 0, 0}, {500, 510, 490, 505, 495}} {
		now := sweepOf(maxima...)
		before := releasedFile(t, now.Rows[0], 24)
		for _, text := range []string{now.Against(before), before.Against(now)} {
			if !strings.HasPrefix(text, otherModel+"\nNothing changed significantly.\n\n") {
				t.Errorf("want the note on another model, and no significant change, got:\n%s", text)
			}
		}
		expectText(t, before.Table(), "may be geometric means")
	}
	before := releasedFile(t, sweepOf(500, 510, 490, 505, 495).Rows[0], 0)
	expectText(t, sweepOf(600, 610, 590, 605, 595).Against(before), "Changed: maximum latency", "500 → 600 changed")
}

func TestNamesStayTextInMarkdown(t *testing.T) {
	s := worlds(random(), 5, 0.01, 1, 2)
	s.Rows[0].Values, s.Rows[1].Values = []string{"a|b`c`<b>*d*&amp;"}, []string{"1. [e](f)\n# g\\"}
	var text strings.Builder
	if err := s.Markdown(&text, "eddy bench --config '```'"); err != nil {
		t.Fatal(err)
	}
	const first, second = "a\\|b\\`c\\`\\<b\\>\\*d\\*\\&amp;", `1\. \[e\](f)\\n\# g\\`
	expectText(t, text.String(), "Use interval="+first, "| rank | interval | msgs/op | ratio |", "| :-- | :-- | --: |",
		`| 1\* | `+first+" |", "| "+second+" |", "- Each value is the mean of 5 runs.", "````sh eddy bench --config '```' ````")
}

func TestALateLoadGeneratorIsNoted(t *testing.T) {
	s := onProcesses(random(), 0.01, "mailbox", []string{"1", "16"})
	s.Rows[1].Seeds[3].Late = true
	expectText(t, s.Table(), "mailbox=16: in 1 of 5 runs, the load generator fell behind")
}
