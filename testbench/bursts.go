package testbench

import (
	"math/rand/v2"
	"strconv"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/base/setting"
	"eddy/internal/cluster"
	"eddy/internal/nodekit/overrides"
)

// This file implements the test bench's part of [Options.Stalls]: the option's default value and the bursts of
// requests. The stalls themselves are injected by the simulator; see package stalls.

// DefaultStalls returns the value that eddy sim and package simtest use for [Options.Stalls] if the user does not
// set it. The value is "off" if the options measure or check timing, script the run, or run an external program,
// and "on" otherwise. Any jitter counts as a measurement, so call it before applying a default jitter.
func (o *Options) DefaultStalls() string {
	defaults := Defaults(o.Workloads)
	checksTiming := o.Availability != "" || o.ClientTimeout != defaults.ClientTimeout || o.Recovery < defaults.Recovery
	modelsTiming := o.Jitter > 0 || o.Bandwidth > 0 || o.ServiceTime > 0 || overrides.HaveServiceTime(o.Overrides)
	measures := o.OpenLoop || o.SameWorld
	scripted := len(o.Actions) > 0 || o.Ordered()

	if checksTiming || modelsTiming || measures || scripted || o.Bin != "" {
		return stalls.Off
	}
	return stalls.On
}

// stallPlan returns the stalls and bursts of this run. The options must be valid.
func (o *Options) stallPlan() stalls.Plan {
	plan, _ := stalls.Parse(o.Stalls, o.Seed)
	return plan
}

// checkStalls returns an error if [Options.Stalls] is malformed or conflicts with the other options.
func (o *Options) checkStalls() error {
	plan, err := stalls.Parse(o.Stalls, o.Seed)
	switch {
	case err != nil:
		return setting.Reject("stalls", o.Stalls, "%v", err)
	case o.Bin != "" && o.Stalls != "" && o.Stalls != stalls.Off:
		return setting.Errorf("{stalls} cannot be used with {bin}: the simulator cannot control the actors inside " +
			"an external program. Use {pauses}, or that program's own sim command")
	case o.Ordered() && len(plan.Listed) > 0:
		return setting.Reject("stalls", o.Stalls, "no stalls at given times in an ordered run")
	}
	return nil
}

// maxBurstClients limits the number of clients that bursts add to a large cluster.
const maxBurstClients = 400

// clients returns the layout of the run's nodes and clients. A client has only one request in flight at a time, so
// a run with bursts gets extra clients if it would otherwise have only one per node.
func (o *Options) clients() cluster.Layout {
	layout := o.layout()
	if burst := o.stallPlan().Burst; burst > 0 && o.Concurrency == "1n" {
		layout.Concurrency = strconv.Itoa(max(1, min(burst, maxBurstClients/len(o.Nodes())))) + "n"
	}
	return layout
}

// burster groups operations into bursts, without changing their mean rate.
type burster struct {
	largest int // maximum size of a burst; 0 if the run has no bursts
	left    int // number of operations in the current burst that have not started
	size    int // number of operations in the current burst
	spreads bool
}

func newBurster(o *Options) burster {
	largest := o.stallPlan().Burst
	if operations := o.Rate * o.TimeLimit.Seconds(); largest > 0 && !o.Ordered() {
		largest = int(min(float64(largest), max(2, operations/4)))
	}
	return burster{largest: largest}
}

// next is called when an operation starts. It returns the delay until the next operation, as a multiple of the mean
// interval. One group of operations in three is a burst. In two bursts out of three, all operations go to the same
// node for as long as that node has a free client.
func (b *burster) next(rng *rand.Rand) (intervals time.Duration, sameNode bool) {
	if b.largest == 0 {
		return 1, false
	}

	if b.left == 0 {
		b.size = 1
		if rng.IntN(3) == 0 {
			b.size = 2 + rng.IntN(b.largest-1)
			b.spreads = rng.IntN(3) == 0
		}
		b.left = b.size
	}

	b.left--
	if b.left > 0 {
		return 0, !b.spreads
	}
	return time.Duration(b.size), false
}

// LongestStall returns the longest random stall that leaves a correct node time to reply to its client.
func (c *Runner) LongestStall() time.Duration { return c.cluster.Silence.Timeout / 5 }

// StallsFor returns how much longer actors may be stalled. Like faults, stalls stop at the end of the main phase.
func (c *Runner) StallsFor() time.Duration {
	switch {
	case c.phase < phaseMain:
		return c.LongestStall() / 4
	case c.phase == phaseMain:
		return c.main.cutoff - c.clock.Now()
	}
	return 0
}

// Stalled reports that an actor has just been stalled for the duration d. A stall that could contribute to a
// timeout counts as a fault, so that the node is not blamed for the timeout.
func (c *Runner) Stalled(d time.Duration) {
	if d >= c.LongestStall()/10 {
		c.cluster.Silence.Disturbed(c.clock.Now() + d)
	}
}
