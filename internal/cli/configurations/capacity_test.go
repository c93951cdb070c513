package configurations

import (
	"os"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/workload/checker"
)

// searchOf returns a capacity search on a model of a cluster whose latency jumps when the rate exceeds capacity. The
// function overload fills in the rest of the outcome of such a run.
func searchOf(capacity float64, overload func(*testbench.Outcome)) *capacitySearch {
	goal := &Capacity{P99: 20 * time.Millisecond, RecoveryMax: 10 * time.Second}
	return &capacitySearch{goal: goal, run: func(o testbench.Options, _ <-chan os.Signal) (out testbench.Outcome) {
		out.Options, out.Results.Valid = o, checker.Valid
		out.Run.Load = &testbench.Load{PerSecond: min(o.Rate, capacity), P99: time.Millisecond}
		if o.Rate > capacity {
			out.Run.Load.P99 = time.Second
			overload(&out)
		}
		return out
	}}
}

func TestASearchFindsTheCapacityAndItsLimit(t *testing.T) {
	for _, c := range []struct {
		capacity  float64
		overload  func(*testbench.Outcome)
		limit     string
		generator bool
	}{
		{190, func(o *testbench.Outcome) { o.Run.Actors = testbench.Actors{Hottest: "slow", BusyShare: 0.98} }, "actor slow", false},
		{7300, func(o *testbench.Outcome) {
			o.Run.Actors, o.Run.Load.Unserved = testbench.Actors{Refused: 9, Rejecting: "rpc"}, 9
		}, "full mailboxes", false},
		{120_000, func(o *testbench.Outcome) { o.Run.Load.GeneratorBusy = 0.95 }, "the load generator", true},
		{40_000, func(o *testbench.Outcome) { o.Run.Load.OtherCPU = 0.6 }, "other processes", true},
	} {
		s := searchOf(c.capacity, c.overload)
		for seed := range uint64(3) {
			got := s.find(seed, nil).Run.Load.PerSecond
			if got > c.capacity || got < c.capacity/resolution || !strings.Contains(s.limit, c.limit) || s.generator != c.generator {
				t.Errorf("capacity %v: found %v, limited by %s", c.capacity, got, s.limit)
			}
		}
	}
}

func TestASearchIgnoresSinglePausesOfTheMachine(t *testing.T) {
	s := searchOf(50_000, func(*testbench.Outcome) {})
	run, runs := s.run, 0
	s.run = func(o testbench.Options, interrupts <-chan os.Signal) testbench.Outcome {
		out := run(o, interrupts)
		if runs++; runs%3 == 0 {
			out.Run.Load.P99 = time.Second
		}
		return out
	}
	if got := s.find(1, nil).Run.Load.PerSecond; got < 50_000/resolution {
		t.Errorf("found a capacity of %v, want about 50000", got)
	}
}

func TestASearchEndsAtAnInvalidRunThatHadTimeToRecover(t *testing.T) {
	s := searchOf(5000, func(o *testbench.Outcome) { o.Results.Problems = []checker.Problem{{Kind: "exit"}} })
	if out := s.find(1, nil); !isInvalid(&out) || out.Options.Recovery != s.goal.RecoveryMax {
		t.Errorf("the search ended with %+v after a recovery of %v", out.Results.Problems, out.Options.Recovery)
	}
	if out := searchOf(1, func(*testbench.Outcome) {}).find(1, nil); out.Err == nil {
		t.Error("a bound that no rate keeps is not an error")
	}
}

func TestParseCapacity(t *testing.T) {
	if c, err := ParseCapacity(" throughput , p99 < 20ms, request-median <= 1 ms"); err != nil || *c != (Capacity{P99: 20e6, Median: 1e6}) {
		t.Errorf("got %v, %v, want the bounds 20ms for p99 and 1ms for the median", c, err)
	}
	if c, err := ParseCapacity("messages-per-op, median < 300ms"); c != nil || err != nil {
		t.Error(c, err)
	}
	for _, goal := range []string{"throughput", "throughput, p99 < 20", "throughput, cpu < 1s", "throughput, p99 > 1s"} {
		if _, err := ParseCapacity(goal); err == nil {
			t.Errorf("%q is accepted", goal)
		}
	}
}
