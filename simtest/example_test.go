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

// A check that reads the state of an actor. Here, n0 must have more values than n1 in some run.
func ExampleStateOf() {
	type set struct{ values map[int]bool } // the state that the service's constructor returns
	var service node.Service
	simtest.Run(t, simtest.Cluster{
		Workload: workload.New(),
		Start: func(k *simtest.Checks) node.Service {
			k.Sometimes("n0 is ahead of n1", func() bool {
				a, _ := simtest.StateOf[*set](k, "n0", "set")
				b, _ := simtest.StateOf[*set](k, "n1", "set")
				return a != nil && b != nil && len(a.values) > len(b.values)
			})
			return service
		},
	})
}

// Every order of the messages between two nodes, and of the steps of their actors.
func ExampleExhaustive() {
	simtest.Exhaustive(t, simtest.Cluster{Service: echo.Service, Workload: workload.New(), Nodes: 2, Stalls: simtest.StallsOn})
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
