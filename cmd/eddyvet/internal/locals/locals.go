// Package locals reports sequential handlers that use state outside their local variables.
package locals

import (
	"golang.org/x/tools/go/analysis"

	"eddy/cmd/eddyvet/internal/memory"
)

// Analyzer is the rule "locals".
var Analyzer = &analysis.Analyzer{
	Name: "locals",
	Doc: `report tasks that use state outside their local variables

A handler of package task owns only its local variables, because other requests
run while it waits. The rule reports one that modifies a captured variable or its
receiver, or that reads the state of an actor directly. It is correct to read
settings and Refs, and for a step of task.Each to modify its caller's variables.`,
	Requires: memory.Requires,
	Run:      memory.Report,
}
