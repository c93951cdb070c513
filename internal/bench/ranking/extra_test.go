package ranking

import (
	"bytes"
	"math"
	"strings"
	"testing"

	"eddy/testbench"
	"eddy/workload/checker"
)

// withBytes returns a sweep whose first row sends the fewest messages and the most bytes.
func withBytes() Sweep {
	s := worlds(random(), 5, 0.001, 1, 2, 4)
	for i, size := range []float64{900, 400, 100} {
		for n := range s.Rows[i].Seeds {
			s.Rows[i].Seeds[n].setValue(bytesPerOp, size)
		}
		s.Rows[i] = Collect(s.Rows[i].Values, s.Rows[i].Seeds)
	}
	return s
}

func TestGoalsBoundAndRankTheBytes(t *testing.T) {
	for goal, want := range map[string]string{
		"messages-per-op":                     "[1 2 3]",
		"messages-per-op, bytes-per-op < 500": "[3 1 2]",
		"bytes-per-op":                        "[3 2 1]",
	} {
		s := withBytes()
		var err error
		if s.Goal, err = ParseGoal(goal); err != nil {
			t.Fatal(err)
		}
		var page bytes.Buffer
		if err := s.HTML(&page, "", Targets{}); err != nil || ranks(s) != want || !strings.Contains(s.Table(), "bytes/op") {
			t.Errorf("%s: %v, and the ranks are %s, want %s\n%s", goal, err, ranks(s), want, s.Table())
		}
	}
}

func TestExtraFiguresFollowTheReleasedColumnsAndAreReadAgain(t *testing.T) {
	s := withBytes()
	var seeds bytes.Buffer
	if err := s.WriteSeeds(&seeds); err != nil || !strings.Contains(seeds.String(), ",handler_us,invalid,bytes_per_op,failed_percent,") {
		t.Fatalf("want bytes_per_op and failed_percent after the released columns, got the error %v and:\n%s",
			err, &seeds)
	}
	again, err := read(strings.NewReader(fileOf(t, s)))
	if err != nil || math.Round(again.Rows[1].mean(bytesPerOp)) != 400 {
		t.Fatalf("want a mean of 400 bytes per operation in the second row, got the error %v and:\n%s",
			err, again.Table())
	}
	if err := again.addSeeds(&seeds); err != nil || again.Rows[1].Seeds[0].value(bytesPerOp) != 400 {
		t.Errorf("want 400 bytes per operation for the first seed of the second row, got the error %v and:\n%s",
			err, again.Table())
	}
}

func TestEveryListedFigureIndexesASample(t *testing.T) {
	if len(SampleMetrics()) != len(Sample{}) {
		t.Errorf("the figures are %v", SampleMetrics())
	}
}

func TestUncountedBytesAreUnknownAndNotZero(t *testing.T) {
	net := &checker.Net{}
	net.Servers.MsgCount, net.Servers.MsgsPerOp = 10, new(float32(1))
	var out testbench.Outcome
	out.Results.Net = net
	goal, _ := ParseGoal("bytes-per-op")
	if _, err := goal.OnRun(Run{Metrics: Measure(&out), Extra: MeasureExtra(&out)}); err == nil {
		t.Errorf("the run has %v", MeasureExtra(&out))
	}
	net.ServerBytes, net.ServerBytesPerOp = 800, 80
	if got := MeasureExtra(&out)["bytes per op"]; got != 80 {
		t.Errorf("the run has %v bytes per op", got)
	}
}
