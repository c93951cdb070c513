package simtest_test

import (
	"errors"
	"testing"

	"eddy/actor/node"
	"eddy/echo"
	"eddy/simtest"
	workload "eddy/workload/echo"
	"eddy/workload/linkv"
)

// The examples are the bodies of tests. go test passes t and f.
var (
	t *testing.T
	f *testing.F
)

// This runs a thousand simulated clusters. The first failure is shrunk, and printed with the command that reproduces
// it.
func ExampleRun() {
	simtest.Run(t, simtest.Cluster{
		Service:  echo.Service,
		Workload: workload.New(),
		Faults:   []string{"partition", "loss"},
		Seeds:    1000,
	})
}

// The program in the directory of the test, such as a server with sockets of its own.
func ExampleRun_program() {
	simtest.Run(t, simtest.Cluster{Program: ".", Workload: linkv.New(), Nodes: 3, Faults: []string{"partition", "kill"}})
}

// An invariant that must hold after every step, and a state that at least one seed must reach.
func ExampleChecks() {
	simtest.Run(t, simtest.Cluster{
		Workload: workload.New(),
		Start: func(k *simtest.Checks) node.Service {
			handled := 0
			k.Always("at most 1,000 requests are handled", func() error {
				if handled > 1000 {
					return errors.New("more than 1,000 requests")
				}
				return nil
			})
			k.Sometimes("a request is handled", func() bool { return handled > 0 })
			return echo.Service
		},
	})
}

// A service with a deliberate bug. The test fails if no seed reveals it.
func ExampleFinds() {
	broken := func(n *node.Node) error { return errors.New("does not start") }
	simtest.Finds(t, simtest.Cluster{Service: broken, Workload: workload.New()}, "a node exited")
}

// go test -fuzz chooses the seed, the faults, the number of nodes and the rate.
func ExampleFuzz() {
	simtest.Fuzz(f, simtest.Cluster{Service: echo.Service, Workload: workload.New(), Faults: []string{"partition", "pause"}})
}
