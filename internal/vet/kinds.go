package vet

import (
	"cmp"
	"slices"
)

// kind describes the findings of one category of eddyvet, or of a rule without categories.
type kind struct {
	name string
	// isSerious is set if the finding can change the verdict of nodes that are simulated in this process. Randomness
	// and the order of a map only make a run irreproducible: processes could have had the same run.
	isSerious bool
	// isSuspect is set if the finding can make a run irreproducible.
	isSuspect bool
	// onlyInProcess is set if the code is harmless in a program of --bin, or if the simulator sees its effect there.
	onlyInProcess bool
	// sharesVariable is set if parallel runs would race.
	sharesVariable bool
}

// kinds lists the kinds, with the most serious first.
var kinds = []kind{
	{name: "globals", isSerious: true, isSuspect: true, sharesVariable: true},
	{name: "service", isSerious: true, isSuspect: true, sharesVariable: true, onlyInProcess: true},
	{name: "goroutine", isSerious: true, isSuspect: true, onlyInProcess: true},
	{name: "stdout", isSerious: true, onlyInProcess: true},
	{name: "clock", isSerious: true, isSuspect: true},
	{name: "blocking", isSerious: true, isSuspect: true},
	{name: "locals", isSerious: true, isSuspect: true},
	{name: "capture", isSerious: true, isSuspect: true},
	{name: "alias", isSerious: true, isSuspect: true},
	{name: "decoded"},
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
	return kind{isSerious: true, isSuspect: true}
}

// OnlyInProcess reports whether the finding matters only for nodes that are simulated in the simulator's own process.
func (f Finding) OnlyInProcess() bool { return f.kind().onlyInProcess }
