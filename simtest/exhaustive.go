package simtest

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/sweeps"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// These are the bounds of [Exhaustive], unless the cluster sets others.
const (
	exhaustiveNodes      = 3
	exhaustiveOperations = 2
	exhaustiveTime       = 500 * time.Millisecond
	exhaustiveRuns       = 100_000
)

// Exhaustive runs every order of the messages in a small cluster, as eddy sim --search exhaustive does, and fails the
// test at the first order that fails. With [StallsOn], it also runs every order of the steps of the actors in each
// node. The test fails too if there are more orders than the bounds allow.
//
// The defaults are 3 nodes, a TimeLimit of 500 ms, and two operations after the first; Options can set OperationCount.
// The seed, which is 1 unless Options sets another, determines the operations. Seeds is the maximum number of runs; the
// default is 100,000. A run has at most one of the Faults, which may be loss, duplicate, kill and latency.
func Exhaustive(t testing.TB, c Cluster) {
	t.Helper()
	c.Nodes = cmp.Or(c.Nodes, exhaustiveNodes)
	c.TimeLimit = cmp.Or(c.TimeLimit, exhaustiveTime)

	adjust := c.Options
	c.Options = func(o *testbench.Options) {
		o.OperationCount = exhaustiveOperations
		o.Stalls = stalls.ForEveryOrder(c.Stalls)
		if adjust != nil {
			adjust(o)
		}
	}
	if err := c.check(); err != nil {
		t.Fatal(err)
	}

	o := c.options(cmp.Or(*seedFlag, firstSeed))
	if *smallerFlag != "" {
		c.replay(t, o, *smallerFlag)
		return
	}

	orders := sweeps.Orders{
		Base:      sim.Simulation{Options: o},
		FaultsMax: min(len(o.Nemesis), 1),
		RunsMax:   cmp.Or(c.Seeds, exhaustiveRuns),
	}
	orders.Run = func(e *search.Exhaustive) sweeps.Verdict {
		config, _ := c.config(o, nil)
		config.Choose = e.Choose
		config.Steps = e.Steps()
		out := sim.Run(o, config)
		return sweeps.Verdict{Failure: c.outcome(&out), Vacuous: sim.Vacuous(&out), Interrupted: out.Interrupted}
	}

	tried := orders.Explore(context.Background(), func(*sweeps.Tried) {})
	switch {
	case tried.Failure != "":
		c.logSource(t)
		c.reportOrder(t, o, tried)
	case tried.Diverged:
		c.logSource(t)
		t.Error("simtest: the nodes are not deterministic: the same choices gave two different runs. " +
			"Run with StrictActors finds the first step that differs")
	case !tried.Whole:
		t.Errorf("simtest: no failure in %d runs, but the bounds allow more than Seeds (%d). "+
			"Reduce TimeLimit, OperationCount or Nodes", sweeps.Probes+tried.Runs, orders.RunsMax)
	default:
		t.Logf("nothing fails within the bounds: %d orders that differ, in %d runs\nnot tested: %s",
			tried.Differ, tried.Runs, orders.NotVaried(c.again))
	}
}

// reportOrder shrinks a failing order, and prints its report, its unusual steps and the command that reproduces it.
func (c *Cluster) reportOrder(t testing.TB, o testbench.Options, tried sweeps.Tried) {
	t.Helper()
	failing := o
	failing.Order = tried.Order
	smaller := sim.ShrinkOrder(failing, c.configs(failing)(), stallTriesMax, func(o testbench.Options) bool {
		out, _ := c.run(o, "")
		return c.outcome(&out) == tried.Failure
	})

	out, _ := c.run(smaller, "")
	steps := "It fails in the usual order."
	if unusual := sim.UnusualSteps(smaller, c.configs(smaller)()); len(unusual) > 0 {
		steps = "These steps differ from the usual order:\n  " + strings.Join(unusual, "\n  ")
	}
	t.Errorf("%s\n%s\n%s\n%s", tried.Failure, c.recordedReport(t, smaller, &out), steps, replayCommand(t, o, smaller))
}
