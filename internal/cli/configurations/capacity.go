package configurations

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"eddy/internal/bench/ranking"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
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
			return nil, fmt.Errorf("%s: the throughput goal accepts bounds on the median, p99 or max request latency, "+
				"such as p99 < 20ms", strings.TrimSpace(part))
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
	if !ranToEnd(out) || isInvalid(out) || l == nil {
		return false
	}
	return !c.keptBy(l) && l.Unserved == 0 && l.Median < c.tightest()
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

	curve     []ranking.LoadPoint // the rates and latencies that the latest search has measured
	limit     string
	generator bool    // the bottleneck is the load generator or the machine, not the nodes
	goodput   goodput // measured after the latest search
}

// find raises the rate until a bound is exceeded, and then bisects. It returns the run with the highest rate that
// stayed within the bounds, or the first invalid run. After a successful search, it measures the goodput at twice that
// rate.
func (s *capacitySearch) find(seed uint64, interrupts <-chan os.Signal) testbench.Outcome {
	rate := float64(rateFirst)
	step := float64(stepFirst)
	if s.previous > 0 {
		rate = s.previous
		step = stepLater
	}

	// A random offset prevents different searches from probing the same set of rates. Otherwise two equivalent
	// configurations could differ by exactly one step every time.
	offset := rand.Float64()
	ratioMax := resolution
	highestRate := rateMax
	if s.simulated {
		offset = rand.New(rand.NewPCG(seed, 0)).Float64()
		ratioMax = simulatedResolution
		highestRate = simulatedRateMax
	}
	rate *= math.Pow(ratioMax, offset-0.5)

	s.goodput = goodput{}
	s.curve = nil
	var kept, broken testbench.Outcome
	low := 0.0          // the rate of kept, the highest that has stayed within the bounds
	high := math.Inf(1) // the rate of broken, the lowest that has exceeded them
	for high/low > ratioMax && high-low > 1 && low < highestRate && high > rateMin {
		rate = math.Round(min(max(rate, rateMin), highestRate))
		out := s.probe(seed, rate, interrupts)
		if !s.simulated && s.goal.brokenByTail(&out) {
			// A single pause of the machine can cause this, so confirm it with a second run.
			s.curve = s.curve[:len(s.curve)-1]
			out = s.probe(seed, rate, interrupts)
		}
		if !ranToEnd(&out) || isInvalid(&out) {
			return out
		}

		if s.goal.keptBy(out.Run.Load) && sim.Failure(&out) == "" {
			low = rate
			kept = out
		} else {
			high = rate
			broken = out
			broken.History = nil // It may take hundreds of megabytes.
			broken.Run.History = nil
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

	s.noteLimit(&broken)
	if low == 0 {
		broken.Err = fmt.Errorf("the bound is exceeded even at %d operations per second: %s", rateMin, s.limit)
		return broken
	}
	s.previous = low

	var overloaded testbench.Outcome
	s.goodput, overloaded = s.measureGoodput(seed, low, interrupts)
	if overloaded.Interrupted {
		return overloaded
	}
	return kept
}

// noteLimit records the bottleneck of a run that has exceeded the bounds.
func (s *capacitySearch) noteLimit(broken *testbench.Outcome) {
	rejected := 0
	for _, o := range broken.Results.Overloads {
		rejected += o.Rejected
	}
	if rejected > broken.Run.Actors.Refused { // Full mailboxes are not why the requests failed.
		broken.Run.Actors.Refused = 0
	}

	s.limit, s.generator = limitOf(&broken.Run, s.goal.tightest())
	if hasProgramTime(&s.options) && broken.Run.Load != nil && broken.Run.Actors.BusyShare < loaded {
		s.limit = "--service-time, which the whole program takes for each message"
		s.generator = false
	}
}

// ranToEnd reports whether a run finished without an error or an interrupt.
func ranToEnd(out *testbench.Outcome) bool { return out.Err == nil && !out.Interrupted }

// isInvalid reports whether a run found a correctness violation. Requests that fail because the cluster is overloaded
// are not violations.
func isInvalid(out *testbench.Outcome) bool {
	r := &out.Results
	failsWorkload := r.Workload != nil && r.Workload.Verdict() == checker.Invalid
	return failsWorkload || len(r.Problems)+len(r.Failures) > 0 || r.SharedVariable != ""
}

// loadOptions returns the options of an open-loop run at the given rate.
func (s *capacitySearch) loadOptions(seed uint64, rate float64) testbench.Options {
	o := s.options
	o.Seed = seed
	o.Rate = rate
	o.ShareLists = sharedListBytes
	o.OpenLoop = true
	o.LoadTest = true
	return o
}

// probe runs the configuration at one rate, and adds the result to the curve. It repeats an invalid run with a longer
// recovery, until that reaches the goal's maximum.
func (s *capacitySearch) probe(seed uint64, rate float64, interrupts <-chan os.Signal) testbench.Outcome {
	o := s.loadOptions(seed, rate)
	for s.recovery = max(s.recovery, recoveryFirst); ; s.recovery *= 4 {
		o.Recovery = min(s.recovery, s.goal.RecoveryMax)
		out := s.run(o, interrupts)
		if ranToEnd(&out) && isInvalid(&out) && o.Recovery < s.goal.RecoveryMax {
			continue
		}

		if l := out.Run.Load; l != nil {
			point := ranking.LoadPoint{Offered: rate, PerSecond: l.PerSecond, Median: l.Median, P99: l.P99, Max: l.Max}
			s.curve = append(s.curve, point)
		}
		return out
	}
}
