package main

import "eddy/actor"

// newSystem returns the system for a program. No program has any other setting.
func newSystem(name string, on actor.Executor) *actor.System {
	sys := actor.NewSystem(name, on)
	sys.DefaultOverflow(actor.Grow)
	return sys
}
