//go:build unix

package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/engine/programs"
	"eddy/internal/findings/goroutines"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/checker"
)

// sequentialRun returns the options of a run at latency 0 in which each node has several requests in flight.
func sequentialRun(pattern, calls, pauses string) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = "echo", 2, "4n", 10, time.Second
	o.Seed, o.Pauses, o.Args = 1, pauses, []string{sequential, pattern, calls}
	for i := range 8 { // At latency 0, only requests that begin at the same instant overlap.
		o.Actions = append(o.Actions, action.Action{Do: action.DoAsk, Nodes: []string{fmt.Sprint("n", i%2)}, F: "echo", Value: []byte(`"hello"`)})
	}
	return o
}

func TestManySequentialStoreCallsAreValid(t *testing.T) {
	run := simulator(t, programs.Build{})
	for _, row := range [][2]string{{"many keys", "300"}, {"many keys", "3000"}, {"one key", "1500"}, {"read, write", "1500"}} {
		for _, pauses := range []string{goroutines.PausesNever, goroutines.PausesOften} {
			t.Run(fmt.Sprint(row, pauses), func(t *testing.T) {
				out := run(t, sequentialRun(row[0], row[1], pauses))
				if stats := out.Results.Stats; out.Results.Valid != checker.Valid || stats.OKCount != stats.Count {
					t.Errorf("verdict %v, %+v, error %v, warnings %q", out.Results.Valid, stats.Counts, out.Err, out.Meta.Warnings)
				}
			})
		}
	}
}

func TestReportNamesTheSimulatorsDelays(t *testing.T) {
	const (
		timeout = "A timeout may be due to the simulator"
		rate    = "The run reached"
		polling = "The simulator delayed n"
		paused  = "The simulator paused goroutines of n"
	)
	run := simulator(t, programs.Build{})
	for _, row := range []struct {
		name, pauses    string
		latencyMs       int64
		timeout         time.Duration
		warning, quotes string // quotes is empty if no warning may mention the simulator
	}{
		{"polling, timeout", goroutines.PausesNever, 0, 100 * time.Millisecond, timeout, polling},
		{"polling, rate", goroutines.PausesNever, 0, 5 * time.Second, rate, polling},
		{"pauses, timeout", goroutines.PausesOften, 2, time.Second, timeout, paused},
		{"latency, timeout", goroutines.PausesNever, 2, 100 * time.Millisecond, "", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			o := sequentialRun("one key", "450", row.pauses)
			o.LatencyMs, o.ClientTimeout, o.Rate = row.latencyMs, row.timeout, 100
			out := run(t, o)
			if timedOut := out.Results.Stats.OKCount < out.Results.Stats.Count; timedOut == (row.warning == rate) {
				t.Fatalf("the operations are %+v, error %v", out.Results.Stats.Counts, out.Err)
			}
			named := false
			for _, warning := range out.Meta.Warnings {
				named = named || strings.HasPrefix(warning, row.warning) && strings.Contains(warning, row.quotes) &&
					strings.Contains(warning, "simulator")
			}
			if named != (row.quotes != "") {
				t.Errorf("the warnings are %q, want %q and later %q", out.Meta.Warnings, row.warning, row.quotes)
			}
		})
	}
}

func TestPausesAreNotBlamedForANodeThatHangs(t *testing.T) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.Seed, o.Pauses, o.Args = "echo", 2, 1000, 1, goroutines.PausesOften, []string{"silence", "2"}
	out := simulator(t, programs.Build{})(t, o)
	if warnings := strings.Join(out.Meta.Warnings, " "); len(out.Run.Pauses) == 0 || len(out.Run.Hang.Nodes) == 0 || strings.Contains(warnings, "simulator") {
		t.Errorf("%d pauses, the nodes %q hang, and the warnings are %q", len(out.Run.Pauses), out.Run.Hang.Nodes, warnings)
	}
}
