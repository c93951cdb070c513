package main

import (
	"strconv"

	"eddy/actor"
	"eddy/internal/perf/peers/savina/suite"
)

// creation spawns many actors, each of which handles one message and stops.
func creation(sys *actor.System, result actor.Ref[int]) {
	sum := spawnSum(sys, suite.CreatedActors, result)
	for i := range suite.CreatedActors {
		spawnFunc(sys, numbered("worker", i), func(c *actor.Context[signal], _ signal) {
			suite.Work(i)
			sum.Send(1)
			c.Stop()
		}).Send(signal{})
	}
}

// fib computes a Fibonacci number, with a short-lived actor for each recursive call.
func fib(sys *actor.System, result actor.Ref[int]) {
	spawn(sys, "fib", &fibCall{parent: result}).Send(suite.FibIndex)
}

// fibCall receives its argument, and then the results of its children.
type fibCall struct {
	parent       actor.Ref[int]
	sum, pending int
}

func (f *fibCall) Receive(c *actor.Context[int], n int) {
	switch {
	case f.pending > 0:
		f.sum += n
		f.pending--
	case n <= 2:
		f.sum = 1
	default:
		f.pending = 2
		spawn(c, "left", &fibCall{parent: c.Self()}).Send(n - 1)
		spawn(c, "right", &fibCall{parent: c.Self()}).Send(n - 2)
	}

	if f.pending == 0 {
		f.parent.Send(f.sum)
		c.Stop()
	}
}

// skynet adds up the indexes of the leaves in a tree of actors, which stay alive.
func skynet(sys *actor.System, result actor.Ref[int]) {
	spawn(sys, "skynet", &subtree{parent: result}).Send(suite.SkynetLeaves)
}

// subtree receives its number of leaves, and then the results of its children.
type subtree struct {
	parent       actor.Ref[int]
	firstLeaf    int
	sum, pending int
}

func (s *subtree) Receive(c *actor.Context[int], n int) {
	switch {
	case s.pending > 0:
		s.sum += n
		s.pending--
	case n == 1:
		s.sum = s.firstLeaf
	default:
		s.pending = suite.SkynetFanOut
		leaves := n / suite.SkynetFanOut
		for i := range suite.SkynetFanOut {
			spawn(c, strconv.Itoa(i), &subtree{parent: c.Self(), firstLeaf: s.firstLeaf + i*leaves}).Send(leaves)
		}
	}

	if s.pending == 0 {
		s.parent.Send(s.sum)
	}
}
