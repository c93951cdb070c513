package sim_test

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// drawn adapts a function to the generator interface.
type drawn func() workload.Invocation

func (d drawn) Next(*rand.Rand) workload.Invocation { return d() }

// A faulty workload ends the run, rather than the whole program, with an error that names the workload and its mistake.
func TestAWorkloadThatIsWrongIsNamed(t *testing.T) {
	withChecker := func(check func() (checker.WorkloadResults, error)) func(*workload.Workload) {
		return func(w *workload.Workload) {
			w.Checker.Check = func(history.History, history.Pairing, checker.Options) (checker.WorkloadResults, []checker.Witness, error) {
				results, err := check()
				return results, nil, err
			}
		}
	}
	generate := func(next drawn) func(*workload.Workload) {
		return func(w *workload.Workload) { w.NewGenerator = workload.Always(next) }
	}
	for name, c := range map[string]struct {
		change func(*workload.Workload)
		want   string
	}{
		"a checker that panics":         {withChecker(func() (checker.WorkloadResults, error) { panic("no such key") }), "the checker of workload ticket panicked: no such key at "},
		"a checker without results":     {withChecker(func() (checker.WorkloadResults, error) { return nil, nil }), "the checker of workload ticket returned neither results nor an error"},
		"a generator that panics":       {generate(func() workload.Invocation { panic("no more") }), "the generator of workload ticket panicked: no more at "},
		"no generator":                  {func(w *workload.Workload) { w.NewGenerator = workload.Always(nil) }, "NewGenerator of workload ticket returned nil"},
		"an operation that there isn't": {generate(func() workload.Invocation { return workload.Invocation{F: "tke"} }), `the generator of workload ticket produced the operation "tke", which is not in Checker.Fs: take`},
		"a value that is not JSON": {generate(func() workload.Invocation { return workload.Invocation{F: "take", Value: json.RawMessage("k1")} }),
			`the generator of workload ticket produced an operation "take" whose Value is not JSON: k1`},
	} {
		w := ticket()
		c.change(&w)
		o := testbench.Defaults(workload.Workloads{w})
		o.Workload, o.NodeCount, o.TimeLimit = "ticket", 1, time.Second
		out := sim.Run(o, sim.Config{Start: func(w *actor.Simulator, id string, out func([]byte)) sim.Process {
			return &office{simulator: w, id: id, out: out, step: 1}
		}})
		if out.Err == nil || !strings.Contains(out.Err.Error(), c.want) {
			t.Errorf("%s: %v; want %s", name, out.Err, c.want)
		}
	}
}

// If a service fails to start, its own error is reported once rather than once per node.
func TestARouteThatIsThereTwiceIsNamed(t *testing.T) {
	type request = node.Request[node.None, node.None]
	twice := func(n *node.Node) error {
		to := actor.Spawn(n, "office", func(*actor.Context[request]) actor.Actor[request] { return nil })
		for range 2 {
			node.Handle(n, "take", to, func(r request) request { return r })
		}
		return nil
	}
	o := testbench.Defaults(workload.Workloads{ticket()})
	o.Workload, o.NodeCount, o.TimeLimit = "ticket", 2, time.Second
	out := sim.Run(o, sim.Actors{Service: twice}.Config(report.Meta{}))
	want := `"node n0 cannot start its service at wrongworkload_test.go:69: actor service panicked: node: route take: this type already has a route"`
	if out.Err == nil || !strings.Contains(out.Err.Error(), want) || !strings.Contains(out.Err.Error(), "n1 did the same") || strings.Contains(out.Err.Error(), "init_ok") {
		t.Errorf("%v; want %s, and that n1 did the same", out.Err, want)
	}
}
