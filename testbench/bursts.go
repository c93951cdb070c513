package testbench

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/setting"
	"eddy/internal/stalls"
	"eddy/testbench/cluster"
)

// This file holds the test bench's part of [Options.Stalls]: the option's default, and the bursts of requests. The
// simulator stalls the actors; see package stalls.

// DefaultStalls returns the value that eddy sim and package simtest give to [Options.Stalls] if the user gives none. It
// is "off" if the options measure or assert timing, or script the run, and otherwise "on".
func (o *Options) DefaultStalls() string {
	d := Defaults(o.Workloads)
	timed := o.Availability != "" || o.Jitter > 0 || o.ServiceTime > 0 || o.ClientTimeout != d.ClientTimeout || o.Recovery < d.Recovery ||
		o.OpenLoop || o.SameWorld || slices.ContainsFunc(o.Overrides, func(text string) bool { return strings.Contains(text, "service-time=") })
	if timed || len(o.Actions) > 0 || o.Ordered() || o.Bin != "" {
		return stalls.Off
	}
	return stalls.On
}

// stallPlan returns the stalls and bursts of this run. The options must be valid.
func (o *Options) stallPlan() stalls.Plan {
	plan, _ := stalls.Parse(o.Stalls, o.Seed)
	return plan
}

// checkStalls returns an error if [Options.Stalls] is malformed, or does not fit the other options.
func (o *Options) checkStalls() error {
	plan, err := stalls.Parse(o.Stalls, o.Seed)
	switch {
	case err != nil:
		return setting.Refuse("stalls", o.Stalls, "%v", err)
	case o.Bin != "" && o.Stalls != "" && o.Stalls != stalls.Off:
		return setting.Errorf("{stalls} cannot be used with {bin}: the simulator cannot reach the actors inside a program. Use {pauses}, or that program's own sim command")
	case o.Ordered() && len(plan.Listed) > 0:
		return setting.Refuse("stalls", o.Stalls, "no stalls at given times in an ordered run")
	}
	return nil
}

// maxBurstClients limits the clients that bursts add to a large cluster.
const maxBurstClients = 400

// clients returns the layout of the run. A client has only one request at a time, so if each node has only one, bursts
// get more.
func (o *Options) clients() cluster.Layout {
	layout := o.layout()
	if burst := o.stallPlan().Burst; burst > 0 && o.Concurrency == "1n" {
		layout.Concurrency = strconv.Itoa(max(1, min(burst, maxBurstClients/len(o.Nodes())))) + "n"
	}
	return layout
}

// burster groups operations into bursts, without changing their mean rate.
type burster struct {
	largest int // 0 if the run has no bursts
	left    int // operations that are still to start in the current burst
	size    int // operations in the current burst
	spreads bool
}

func newBurster(o *Options) burster {
	largest := o.stallPlan().Burst
	if operations := o.Rate * o.TimeLimit.Seconds(); largest > 0 && !o.Ordered() {
		largest = int(min(float64(largest), max(2, operations/4)))
	}
	return burster{largest: largest}
}

// next is called when an operation starts, and returns by how many mean intervals the next one follows it. One group in
// three is a burst. In two of three bursts, all operations go to the same node while it has a free client.
func (b *burster) next(rng *rand.Rand) (intervals time.Duration, sameNode bool) {
	if b.largest == 0 {
		return 1, false
	}
	if b.left == 0 {
		if b.size = 1; rng.IntN(3) == 0 {
			b.size, b.spreads = 2+rng.IntN(b.largest-1), rng.IntN(3) == 0
		}
		b.left = b.size
	}
	if b.left--; b.left > 0 {
		return 0, !b.spreads
	}
	return time.Duration(b.size), false
}

// LongestStall returns the longest random stall that leaves a correct node time to reply to its client.
func (c *Conductor) LongestStall() time.Duration { return c.cluster.Silence.Timeout / 5 }

// StallsFor returns for how much longer actors may be stalled. Like faults, stalls end with the operations.
func (c *Conductor) StallsFor() time.Duration {
	switch {
	case c.phase < phaseMain:
		return c.LongestStall() / 4
	case c.phase == phaseMain:
		return c.main.cutoff - c.clock.Now()
	}
	return 0
}

// Stalled tells the conductor that an actor is stalled from now on. A stall that could contribute to a timeout counts
// as a fault, so that the node is not blamed for it.
func (c *Conductor) Stalled(d time.Duration) {
	if d >= c.LongestStall()/10 {
		c.cluster.Silence.Disturbed(c.clock.Now() + d)
	}
}
