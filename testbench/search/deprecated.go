// Package search forwards to the package that has replaced it.
//
// Deprecated: Use eddy/testbench/many/search.
package search

import (
	"time"

	"eddy/testbench"
	"eddy/testbench/explain"
	"eddy/testbench/many/search"
)

// These types have moved.
//
// Deprecated: Use eddy/testbench/many/search.
type (
	Exhaustive = search.Exhaustive
	Search     = search.Search
	Seen       = search.Seen
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/many/search.
const (
	AllOrders  = search.AllOrders
	Coverage   = search.Coverage
	Mixed      = search.Mixed
	Priorities = search.Priorities
	Random     = search.Random
	Swarm      = search.Swarm
)

// Names has moved.
//
// Deprecated: Use [search.Names].
func Names() []string { return search.Names() }

// New has moved.
//
// Deprecated: Use [search.New].
func New(name string, o testbench.Options) (*search.Search, error) { return search.New(name, o) }

// NewExhaustive has moved.
//
// Deprecated: Use [search.NewExhaustive].
func NewExhaustive(faultsMax int) *search.Exhaustive { return search.NewExhaustive(faultsMax) }

// These types have moved.
//
// Deprecated: Use eddy/testbench/explain.
type (
	Inevitable = explain.Inevitable
	Moment     = explain.Moment
)

// FindInevitable finds the time after which every possible continuation of a run fails. The function failing simulates
// the given number of continuations from a given time, and returns how many of them fail.
//
// Deprecated: Use [explain.FindInevitable].
func FindInevitable(end time.Duration, failing func(at time.Duration, forks int) int) Inevitable {
	return explain.FindInevitable(end, false, func(at time.Duration, forks int, yield func(fails bool) bool) {
		failed := failing(at, forks)
		for i := range forks {
			if !yield(i >= forks-failed) {
				return
			}
		}
	})
}
