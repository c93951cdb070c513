package configurations

import (
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// overloadedSearch returns a search on a model of nodes with a capacity of 1,000 operations per second. Under more load,
// they serve that many until the given time, and fail all others.
func overloadedSearch(servesUntil time.Duration, failure string, adjust func(*testbench.Outcome)) *capacitySearch {
	const capacity = 1000
	s := searchOf(capacity, func(out *testbench.Outcome) {
		o, served := &out.Options, 0
		if o.LoadTest {
			out.Run.Load.Start = 3 * time.Second
		}
		for i := range int(o.Rate * o.TimeLimit.Seconds()) {
			op := history.Op{Type: history.Fail, Time: time.Duration(float64(i) / o.Rate * 1e9), Error: []byte(failure)}
			if op.Time < servesUntil && float64(served) < capacity*op.Time.Seconds() {
				op.Type, op.Error = history.OK, nil
				served++
			}
			op.Time += 3 * time.Second // The nodes take this long to start.
			out.History = append(out.History, op)
		}
		if o.TimeLimit > time.Second {
			adjust(out)
		}
	})
	s.options = testbench.Defaults()
	s.options.TimeLimit = time.Second
	return s
}

func TestGoodputIsMeasuredAfterAQueueWouldHaveCausedTimeouts(t *testing.T) {
	const rejected, timedOut = `["temporarily-unavailable","busy"]`, `"net-timeout"`
	for _, c := range []struct {
		servesUntil time.Duration
		failure     string
		adjust      func(*testbench.Outcome)
		want        float64
		note        string
	}{
		{time.Hour, rejected, func(*testbench.Outcome) {}, 1000, ""},
		{time.Second, timedOut, func(*testbench.Outcome) {}, 0, ""},
		{time.Hour, rejected, func(o *testbench.Outcome) { o.Run.Load.NotStarted = 1000 }, -1, "this machine could offer only"},
		{0, timedOut, func(o *testbench.Outcome) { o.Run.Delivery.P99 = time.Second }, -1, "the load generator could not deliver"},
		{time.Hour, timedOut, func(o *testbench.Outcome) {
			o.Results.Valid, o.Results.Problems = checker.Invalid, []checker.Problem{{Kind: checker.Exit}}
		}, 1000, "was invalid: a node exited"},
	} {
		s := overloadedSearch(c.servesUntil, c.failure, c.adjust)
		out := s.find(1, nil)
		g := s.goodput
		if isInvalid(&out) || g.measured != (c.want >= 0) || g.measured && math.Abs(g.perSecond-c.want) > 2 ||
			!strings.Contains(g.note, c.note) || c.note == "" && g.note != "" {
			t.Errorf("got %+v, want %v and the note %q", g, c.want, c.note)
		}
	}
}

func TestTheClientsCanOfferTwiceTheCapacity(t *testing.T) {
	s := overloadedSearch(0, "", nil)
	o, _ := s.overloadOptions(1, 40_000)
	if o.Rate != 80_000 || float64(o.Workers()) < o.Rate*o.ClientTimeout.Seconds() || o.Workers()%(2*len(o.Nodes())) != 0 ||
		o.TimeLimit < 4*o.ClientTimeout {
		t.Errorf("%d clients with a timeout of %v offer %v per second for %v", o.Workers(), o.ClientTimeout, o.Rate, o.TimeLimit)
	}
	s.run = func(testbench.Options, <-chan os.Signal) testbench.Outcome { panic("the run is too large") }
	if g, _ := s.measureGoodput(1, rateMax, nil); g.measured || !strings.Contains(g.note, "but the limit is") {
		t.Errorf("got %+v, want no measurement, and a note about the limit", g)
	}
}
