package vet

import (
	"cmp"
	"slices"
)

// kind describes the findings of one category of eddyvet, or of a rule without categories.
type kind struct {
	name string
	// reason says how the simulator differs from processes, if that lets the finding change a verdict. Randomness and
	// the order of a map have none: they make a run irreproducible, but processes could have had the same run.
	reason string
	// isSuspect is set if the finding can make a run irreproducible.
	isSuspect bool
	// onlyInProcess is set if the code is harmless in a program of --bin, or if the simulator sees its effect there.
	onlyInProcess bool
	// sharesVariable is set if parallel runs would race, and a run has no verdict.
	sharesVariable bool
}

// isSerious reports whether such a finding can change the verdict of nodes that are simulated in this process.
func (k kind) isSerious() bool { return k.reason != "" }

// These reasons apply to several kinds. Like all reasons, they follow the words "in the simulator".
const (
	oneProcess = "the nodes share one process"
	oneStep    = "nothing runs in parallel"
)

// kinds lists the kinds, with the most serious first.
var kinds = []kind{
	{name: "globals", reason: oneProcess, isSuspect: true, sharesVariable: true},
	{name: "service", reason: oneProcess, isSuspect: true, sharesVariable: true, onlyInProcess: true},
	{name: "methods"},
	{name: "goroutine", reason: "time does not wait for goroutines", isSuspect: true, onlyInProcess: true},
	{name: "stdout", reason: "standard output does not carry the messages", onlyInProcess: true},
	{name: "clock", reason: "time does not follow the wall clock", isSuspect: true},
	{name: "blocking", reason: "time stands still while a handler blocks", isSuspect: true},
	{name: "lock", reason: oneStep, isSuspect: true},
	{name: "locals", reason: oneStep, isSuspect: true},
	{name: "capture", reason: oneStep, isSuspect: true},
	{name: "alias", reason: oneStep, isSuspect: true},
	{name: "maporder", isSuspect: true},
	{name: "random", isSuspect: true},
	{name: "ids", isSuspect: true, onlyInProcess: true},
	{name: "ignore"},
}

// rank returns the index of the finding's kind in [kinds], or -1.
func (f Finding) rank() int {
	return slices.IndexFunc(kinds, func(k kind) bool { return k.name == cmp.Or(f.Category, f.Rule) })
}

// kind returns the finding's kind. An unknown one is serious, so that a new rule cannot go unnoticed.
func (f Finding) kind() kind {
	if i := f.rank(); i >= 0 {
		return kinds[i]
	}
	return kind{reason: "actors are assumed to keep the rules", isSuspect: true}
}

// OnlyInProcess reports whether the finding matters only for nodes that are simulated in the simulator's own process.
func (f Finding) OnlyInProcess() bool { return f.kind().onlyInProcess }
