// Package globals reports handlers that modify package-level variables.
package globals

import (
	"golang.org/x/tools/go/analysis"

	"eddy/cmd/eddyvet/internal/memory"
)

// Analyzer is the rule "globals".
var Analyzer = &analysis.Analyzer{
	Name: "globals",
	Doc: `report handlers that modify package-level variables

All actors of a process share such a variable, and in a simulation so do all
nodes. The rule reports assignments to it and to the memory that it refers to.
Reading it is correct.

In a node, it also reports such assignments by the service function, and changes
to memory that the service function captures or has as its receiver, because a
simulation calls the same function for all nodes.`,
	Requires: memory.Requires,
	Run:      memory.Report,
}
