package main

import (
	"eddy/actor"
	"eddy/bench/peers/savina/suite"
)

// newSystem returns the system for a program. Mailboxes cannot grow yet, so it gives them worst-case capacities.
func newSystem(name string, on actor.Executor) *actor.System {
	capacities := map[string]map[string]int{
		"counting":  {"counter": suite.Increments + 1},
		"creation":  {"sum": suite.CreatedActors},
		"chameneos": {"mall": suite.Chameneos, "sum": suite.Chameneos},
		"big":       {"**": suite.BigActors + 1},
		"buffer":    {"manager": suite.Producers + suite.Consumers},
		"bank":      {"account*": 1200, "sum": suite.Transfers},
		"sieve":     {"**": suite.SieveLimit / 2},
	}
	var options []actor.SystemOption
	for pattern, capacity := range capacities[name] {
		options = append(options, actor.WithOverride(pattern, actor.Capacity(capacity)))
	}
	return actor.NewSystem(name, on, options...)
}
