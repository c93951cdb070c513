// Package alias reports messages that refer to memory which their sender modifies.
package alias

import (
	"golang.org/x/tools/go/analysis"

	"eddy/cmd/eddyvet/internal/memory"
)

// Analyzer is the rule "alias".
var Analyzer = &analysis.Analyzer{
	Name: "alias",
	Doc: `report messages that refer to memory which the sender modifies

A map, slice or pointer in a message is not copied. The rule reports one that
the sender modifies in place afterwards, in the same handler or in another,
and one that the receiver modifies while the sender or a second receiver has it.
Replies to actor.Ask, and the state that a child gets from its parent, count as
messages. It is correct to send a copy, to hand the memory over and replace the
reference to it, to share a slice that is only appended to, and to share memory
that nobody modifies. Messages to other nodes are encoded immediately.

A buffer may be reused if its message was rejected, if the receiver has sent it
back, or while a field next to it, which the send sets, is false or zero.

The rule also reports code that modifies the result of Node.IDs.`,
	Requires: memory.Requires,
	Run:      memory.Report,
}
