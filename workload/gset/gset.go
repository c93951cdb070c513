// Package gset defines the g-set workload, which tests a grow-only set. [New] returns it.
package gset

import (
	"math/rand/v2"

	"eddy/workload"
	"eddy/workload/set"
)

// New returns the g-set workload. As in Maelstrom, the history does not mark final reads, and any error reply leaves
// the operation's outcome unknown.
func New() workload.Workload {
	return workload.Workload{
		Name:    "g-set",
		Checker: set.Checker("add"),
		Values:  []string{"element", "values"},
		Final:   workload.Once(workload.Invocation{F: "read"}),
		NewGenerator: func(_ workload.Setting, rng *rand.Rand) workload.Generator {
			return workload.Mix(rng, &workload.Counting{F: "add"}, workload.Repeating{F: "read"})
		},
		Calls: []workload.Call{
			{F: "add", Argument: "element", Example: "7777", Reply: workload.Schema{Type: "add_ok"}},
			{F: "read", Reply: workload.Schema{Type: "read_ok", Field: "value", Kind: workload.List}},
		},
		ErrorsIndeterminate: true,
	}
}
