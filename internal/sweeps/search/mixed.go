package search

import (
	"math"
	"slices"
	"time"

	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
)

// mixed starts with ten runs that are cheap because they are short or have few nodes and operations. Such runs find
// most failures in the least CPU time. After that it alternates cheap runs with runs that use the given options. The
// latter take most of the time, so a failure that needs a long run or many nodes is not found much later than by random
// search.
func mixed(o testbench.Options, i int) testbench.Options {
	cheap := []kind{calm, brief, ordered, eventful, sparse}
	if i >= 2*len(cheap) {
		if i%2 == 1 {
			return o
		}
		i /= 2
	}

	if next := cheap[i%len(cheap)](o); next.Validate() == nil {
		return next
	}
	return o // For example, the workload may not allow this number of clients with fewer nodes.
}

// kind derives the options for one kind of run from the given options, staying within their limits.
type kind func(testbench.Options) testbench.Options

func calm(o testbench.Options) testbench.Options     { return short(o, 8, 4, 0.15) }
func brief(o testbench.Options) testbench.Options    { return short(delayedLess(o), 3, 3, 0.5) }
func eventful(o testbench.Options) testbench.Options { return short(delayedLess(o), 8, 8, 0.15) }

// sparse returns a run with few nodes and few operations.
func sparse(o testbench.Options) testbench.Options {
	limitNodes(&o, mixedNodes)
	limitRate(&o, 0.25)
	return o
}

// limitRate reduces the request rate to the given fraction, rounded up to a whole number of operations per second.
func limitRate(o *testbench.Options, share float64) {
	o.Rate = min(o.Rate, math.Ceil(o.Rate*share))
}

// delayedLess shortens the delay of reordered messages from the default of half a second, so that they are overtaken by
// messages sent shortly after them.
func delayedLess(o testbench.Options) testbench.Options {
	faults, usual := requestedFaults(&o)
	for i, f := range faults {
		if atDefault(f.Delay, usual[i].Delay) {
			*f.Delay = 100 * time.Millisecond
		}
	}
	return o
}

const (
	mixedNodes = 3
	// strongRate is the fraction of messages that a fault affects in short runs.
	strongRate = 0.5
	// Short runs measure time in units of one second, or of latenciesMin times the network latency if that is longer.
	latenciesMin = 20
)

// short returns a run that lasts at most the given number of time units, is divided into at least the given number of
// fault intervals, and has the given fraction of the request rate.
func short(o testbench.Options, units, intervals time.Duration, rate float64) testbench.Options {
	unit := max(time.Second, latenciesMin*time.Duration(o.LatencyMs)*time.Millisecond)
	o.TimeLimit = min(o.TimeLimit, units*unit)
	o.NemesisInterval = min(o.NemesisInterval, (o.TimeLimit / intervals).Truncate(time.Millisecond))
	limitRate(&o, rate)
	limitNodes(&o, mixedNodes)

	faults, usual := requestedFaults(&o)
	for i, f := range faults {
		if atDefault(f.Rate, usual[i].Rate) {
			*f.Rate = strongRate
		}
	}
	return o
}

// ordered returns an ordered run whose faults resemble the faults that the options request.
func ordered(o testbench.Options) testbench.Options {
	if o.Rate == 0 || o.Loss > 0 || len(o.Actions) > 0 || len(o.Branches) > 0 {
		return o
	}

	const operations, limit = 50, 5 * time.Second
	o.OperationCount = operations
	o.TimeLimit = min(o.TimeLimit, limit)
	limitNodes(&o, mixedNodes)
	o.Nemesis = orderedFaults(&o)
	return o
}

// orderedFaults returns the faults of an ordered run that have the same effects as the faults in o.
func orderedFaults(o *testbench.Options) []string {
	var effects []string
	if o.LatencyMs > 0 {
		effects = append(effects, nemesis.FaultLatency)
	}
	for _, f := range o.Faults.Named(o.Nemesis) {
		effects = append(effects, f.Ordered...)
	}
	isUnwanted := func(fault string) bool { return !slices.Contains(effects, fault) }
	return slices.DeleteFunc(testbench.OrderedFaults(), isUnwanted)
}
