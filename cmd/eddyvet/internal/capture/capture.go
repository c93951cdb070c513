// Package capture reports goroutines that use the state or the Context of an actor.
package capture

import (
	"golang.org/x/tools/go/analysis"

	"eddy/cmd/eddyvet/internal/memory"
)

// Analyzer is the rule "capture".
var Analyzer = &analysis.Analyzer{
	Name: "capture",
	Doc: `report goroutines that use an actor's state or Context

A function that is started by a go statement, actor.Do or time.AfterFunc runs
concurrently with the actor's handlers. The rule reports one that uses the
Context, modifies the actor's state, or reads state that a handler modifies.
The function may get there through parameters, variables and fields.

The rule also reports a Context in a message, and the parent's Context in the
constructor of a child or in the function for task.Spawn, which must use its own
Task. Any goroutine may call Context.Self, Path and System, and a child may
also call its parent's Now and Elapsed.

A constructor for actor.Own runs again for each restart and each shard. The rule
reports one that returns a state from outside, or whose state refers to memory
from outside that the actor modifies.`,
	Requires: memory.Requires,
	Run:      memory.Report,
}
