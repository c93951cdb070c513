package sweeps_test

import (
	"context"
	"testing"

	"eddy/actor/node"
	"eddy/echo"
	"eddy/internal/sweeps"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	workloadecho "eddy/workload/echo"
)

// Runs of real servers take a second each, so an interrupted search must not finish all its probes before it stops.
func TestAnInterruptedSearchThroughOrdersStops(t *testing.T) {
	o := testbench.Defaults(workload.Workloads{workloadecho.New()})
	o.NodeCount, o.OperationCount = 1, 1
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	starts := 0
	sweeps.Orders{
		Base:    sim.Simulation{Options: o, Actors: sim.Actors{Service: func(n *node.Node) error { starts++; return echo.Service(n) }}},
		RunsMax: 1000,
	}.Explore(ctx, func(*sweeps.Tried) { t.Error("it made a run after its probes") })
	if starts != 1 {
		t.Errorf("%d runs began, want 1", starts)
	}
}
