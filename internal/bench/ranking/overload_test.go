package ranking

import (
	"bytes"
	"strings"
	"testing"

	"eddy/testbench"
	"eddy/workload/checker"
)

// setAll sets a metric in all runs of a row.
func setAll(r *Row, f Metric, x float64) {
	for n := range r.Seeds {
		r.Seeds[n].setValue(f, x)
	}
	*r = Collect(r.Values, r.Seeds)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestOverloadRejectionsCountAsRejectedMessages(t *testing.T) {
	var out testbench.Outcome
	out.Results.Stats.Count, out.Results.Overloads = 100, []checker.Overload{{Rejected: 30}, {Rejected: 10}}
	out.Run.Actors = testbench.Actors{Handled: 60, Refused: 2}
	run := Run{Metrics: Measure(&out), Extra: MeasureExtra(&out)}
	if run.value(RejectedMessages) != 42 || run.value(overloadRejections) != 40 {
		t.Errorf("got %+v, want 42 rejected messages, 40 of them for overload", run)
	}
}

func TestAnOverloadedSettingIsNotBlamedOnMailboxes(t *testing.T) {
	s := onProcesses(random(), 0.001, "mailbox", []string{"4", "16"}, metrics{RejectedMessages: 900}, metrics{RejectedMessages: 5})
	setAll(&s.Rows[0], overloadRejections, 900)
	setAll(&s.Rows[1], overloadRejections, 0)
	want := "Use mailbox=16. It rejects or drops 5 messages instead of 900, compared with mailbox=4."
	if got := s.Headline(); !strings.HasPrefix(got, want) {
		t.Errorf(" got %s\nwant %s", got, want)
	}
}

func TestAnOverloadedRowDoesNotWinByTheMessagesThatItSaved(t *testing.T) {
	s := worlds(random(), 5, 0.001, 1, 2, 4)
	for i, rejected := range []float64{900, 0, 0} {
		setAll(&s.Rows[i], overloadRejections, rejected)
		setAll(&s.Rows[i], unserved, rejected/100)
		setAll(&s.Rows[i], served, 100-rejected/100)
	}
	if got := s.Headline(); ranks(s) != "[3 1 2]" || !strings.HasPrefix(got, "Use interval=2ms.") || !strings.Contains(s.Table(), "served %") {
		t.Errorf("the ranks are %s\n%s", ranks(s), s.Table())
	}
}

func TestARowThatFellShortIsLastWithoutASignificantDifference(t *testing.T) {
	s := worlds(random(), 3, 0.001, 1, 2, 4)
	for i, shares := range [][]float64{{65, 90, 94}, {95, 97, 99}, {99, 99, 100}} {
		for n, share := range shares {
			run := &s.Rows[i].Seeds[n]
			run.setValue(served, share)
			run.setValue(rateReached, 15*share)
			if share < 95 {
				run.Extra[fellShortOfRate] = 1
			}
		}
		s.Rows[i] = Collect(s.Rows[i].Values, s.Rows[i].Seeds)
	}
	if got := ranks(s); got != "[3 1 2]" {
		t.Errorf("the ranks are %s, want [3 1 2]:\n%s", got, s.Table())
	}
	if !s.rank().differs(served) {
		t.Errorf("the table takes the load served for noise:\n%s", s.Table())
	}
}

func TestTheGoodputIsShownStoredAndExplained(t *testing.T) {
	s := onProcesses(random(), 0.001, "mailbox", []string{"4", "16", "64"})
	s.Goal = Goal{Objective: PerSecond, Chosen: true}
	s.Rows[2].Seeds[0].Limit, s.Rows[2].Seeds[0].GoodputNote = "an actor", "no goodput: the machine is slow"
	setAll(&s.Rows[0], goodput, 1234)
	setAll(&s.Rows[1], goodput, 1234)
	for _, want := range []string{"2× load", "1234", "mailbox=64: in 1 of 5 searches, no goodput: the machine is slow"} {
		if !strings.Contains(oneLine(s.Table()), want) {
			t.Errorf("%q is missing:\n%s", want, s.Table())
		}
	}
	if again, err := read(strings.NewReader(fileOf(t, s))); err != nil || again.Rows[0].mean(goodput) != 1234 {
		t.Errorf("want a goodput of 1234 in the first row, got the error %v and:\n%s", err, again.Table())
	}
	var text bytes.Buffer
	if err := s.WriteBenchstat(&text, "echo"); err != nil || !strings.Contains(text.String(), " 1234 goodput-ops/s") {
		t.Errorf("want \"1234 goodput-ops/s\", got the error %v and:\n%s", err, &text)
	}
}

func TestEveryMetricHasAUnitForBenchstat(t *testing.T) {
	for f := range metricCount {
		if benchUnits[f].unit == "" || benchUnits[f].factor == 0 {
			t.Errorf("%v has none", f)
		}
	}
}
