package configurations

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/testbench/many/sweep"
	"eddy/workload/checker"
)

// Capacity describes the throughput goal, which is to find the highest rate of operations at which a configuration
// stays within bounds on request latency. A bound of 0 is ignored.
type Capacity struct {
	Median, P99, Max time.Duration
	// RecoveryMax is the longest wait between the end of the load and the final reads. To save time, a search starts
	// with a shorter wait, and reruns an invalid run with a longer one.
	RecoveryMax time.Duration
}

// ParseCapacity parses a goal such as "throughput, p99 < 20ms". It returns nil for a goal of another kind.
func ParseCapacity(goal string) (*Capacity, error) {
	parts := strings.Split(goal, ",")
	if strings.TrimSpace(parts[0]) != "throughput" {
		return nil, nil
	}
	c := &Capacity{}
	bounds := map[string]*time.Duration{"median": &c.Median, "p99": &c.P99, "max": &c.Max}
	for _, part := range parts[1:] {
		name, limit, _ := strings.Cut(part, "<")
		to := bounds[strings.TrimPrefix(strings.TrimSpace(name), "request-")]
		d, err := time.ParseDuration(strings.ReplaceAll(strings.TrimPrefix(limit, "="), " ", ""))
		if to == nil || err != nil || d <= 0 {
			return nil, fmt.Errorf("%s: the throughput goal accepts bounds on the median, p99 or max request latency, such as p99 < 20ms", strings.TrimSpace(part))
		}
		*to = d
	}
	if *c == (Capacity{}) {
		return nil, fmt.Errorf("%s: the throughput goal needs a latency bound, as in 'throughput, p99 < 20ms'", goal)
	}
	return c, nil
}

func (c *Capacity) keptBy(l *testbench.Load) bool {
	within := func(latency, bound time.Duration) bool { return bound == 0 || latency < bound }
	return l != nil && within(l.Median, c.Median) && within(l.P99, c.P99) && within(l.Max, c.Max)
}

// brokenByTail reports whether a run exceeded a bound only because of its tail latency: it served all requests, and
// most of them within the bounds.
func (c *Capacity) brokenByTail(out *testbench.Outcome) bool {
	l := out.Run.Load
	return out.Err == nil && !out.Interrupted && !isInvalid(out) && l != nil && !c.keptBy(l) && l.Unserved == 0 && l.Median < c.tightest()
}

func (c *Capacity) tightest() time.Duration {
	bound := time.Duration(math.MaxInt64)
	for _, d := range []time.Duration{c.Median, c.P99, c.Max} {
		if d > 0 {
			bound = min(bound, d)
		}
	}
	return bound
}

// These are the parameters of the search. Rates are in operations per second, and steps are ratios between rates.
const (
	rateFirst  = 1000
	rateMin    = 20
	rateMax    = 1e6
	stepFirst  = 3    // step for the first search of a configuration
	stepLater  = 1.3  // initial step when starting from the previous search's result
	resolution = 1.16 // the search stops when a passing and a failing rate are within this ratio
	// The simulator has no noise, so its search is more exact. Each operation takes real time, so it stops earlier.
	simulatedResolution = 1.02
	simulatedRateMax    = 50_000
	recoveryFirst       = 200 * time.Millisecond
	// sharedListBytes replaces the default of [testbench.Options.ShareLists]. Parsing the shorter lists in full would
	// take most of the generator's time.
	sharedListBytes = 256
)

// capacitySearch finds the capacity of one configuration, once for each seed.
type capacitySearch struct {
	goal      *Capacity
	options   testbench.Options
	run       func(o testbench.Options, interrupts <-chan os.Signal) testbench.Outcome
	simulated bool
	recovery  time.Duration
	previous  float64 // the result of the previous search; 0 before the first

	curve     []sweep.LoadPoint // the rates and latencies that the latest search has measured
	limit     string
	generator bool    // the bottleneck is the load generator or the machine, not the nodes
	goodput   goodput // measured after the latest search
}

// find raises the rate until a bound is exceeded, and then bisects. It returns the run with the highest rate that
// stayed within the bounds, or the first invalid run. After a successful search, it measures the goodput at twice that
// rate.
func (s *capacitySearch) find(seed uint64, interrupts <-chan os.Signal) testbench.Outcome {
	rate, step := float64(rateFirst), float64(stepFirst)
	if s.previous > 0 {
		rate, step = s.previous, stepLater
	}
	// A random offset prevents different searches from probing the same set of rates. Otherwise two equivalent
	// configurations could differ by exactly one step every time.
	offset, resolution, rateMax := rand.Float64(), resolution, rateMax
	if s.simulated {
		offset, resolution, rateMax = rand.New(rand.NewPCG(seed, 0)).Float64(), simulatedResolution, simulatedRateMax
	}
	rate *= math.Pow(resolution, offset-0.5)
	var kept, broken testbench.Outcome
	s.goodput = goodput{}
	low, high := 0.0, math.Inf(1)
	for s.curve = nil; high/low > resolution && high-low > 1 && low < rateMax && high > rateMin; {
		rate = math.Round(min(max(rate, rateMin), rateMax))
		out := s.probe(seed, rate, interrupts)
		if !s.simulated && s.goal.brokenByTail(&out) { // A single pause of the machine can cause this, so confirm it with a second run.
			s.curve = s.curve[:len(s.curve)-1]
			out = s.probe(seed, rate, interrupts)
		}
		if out.Err != nil || out.Interrupted || isInvalid(&out) {
			return out
		}
		if s.goal.keptBy(out.Run.Load) && sim.Failure(&out) == "" {
			low, kept = rate, out
		} else {
			high, broken = rate, out
			broken.History, broken.Run.History = nil, nil // It may take hundreds of megabytes.
		}
		switch {
		case low == 0:
			rate /= step
		case math.IsInf(high, 1):
			rate *= step
		default:
			rate = math.Sqrt(low * high)
		}
		step = min(step*step, stepFirst)
	}
	rejected := 0
	for _, o := range broken.Results.Overloads {
		rejected += o.Rejected
	}
	if rejected > broken.Run.Actors.Refused { // Full mailboxes are not why the requests failed.
		broken.Run.Actors.Refused = 0
	}
	s.limit, s.generator = limitOf(&broken.Run, s.goal.tightest())
	if hasProgramTime(&s.options) && broken.Run.Load != nil && broken.Run.Actors.BusyShare < loaded {
		s.limit, s.generator = "--service-time, which the whole program takes for each message", false
	}
	if low == 0 {
		broken.Err = fmt.Errorf("the bound is exceeded even at %d operations per second: %s", rateMin, s.limit)
		return broken
	}
	s.previous = low
	var overloaded testbench.Outcome
	if s.goodput, overloaded = s.measureGoodput(seed, low, interrupts); overloaded.Interrupted {
		return overloaded
	}
	return kept
}

// isInvalid reports whether a run found a correctness violation. Requests that fail because the cluster is overloaded
// are not violations.
func isInvalid(out *testbench.Outcome) bool {
	r := &out.Results
	return r.Workload != nil && r.Workload.Verdict() == checker.Invalid || len(r.Problems) > 0
}

// loadOptions returns the options of an open-loop run at the given rate.
func (s *capacitySearch) loadOptions(seed uint64, rate float64) testbench.Options {
	o := s.options
	o.Seed, o.Rate, o.ShareLists = seed, rate, sharedListBytes
	o.OpenLoop, o.LoadTest = true, true
	return o
}

func (s *capacitySearch) probe(seed uint64, rate float64, interrupts <-chan os.Signal) testbench.Outcome {
	o := s.loadOptions(seed, rate)
	for s.recovery = max(s.recovery, recoveryFirst); ; s.recovery *= 4 {
		o.Recovery = min(s.recovery, s.goal.RecoveryMax)
		out := s.run(o, interrupts)
		if out.Err == nil && !out.Interrupted && isInvalid(&out) && o.Recovery < s.goal.RecoveryMax {
			continue
		}
		if l := out.Run.Load; l != nil {
			s.curve = append(s.curve, sweep.LoadPoint{Offered: rate, PerSecond: l.PerSecond, Median: l.Median, P99: l.P99, Max: l.Max})
		}
		return out
	}
}
