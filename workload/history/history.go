package history

import (
	"fmt"
	"slices"
)

// History is the sequence of operations in a run.
type History []Op

// HasLists reports whether any operation has a [List].
func (h History) HasLists() bool {
	return slices.ContainsFunc(h, func(op Op) bool { return !op.List.IsZero() })
}

// Whole returns a history in which every [List] is expanded into its operation's Value.
func (h History) Whole() History {
	if !h.HasLists() {
		return h
	}

	whole := slices.Clone(h)
	for i := range whole {
		op := &whole[i]
		op.Value = op.Whole()
		op.List = List{}
	}
	return whole
}

// Pairing matches invocations and completions by their positions in a history.
type Pairing struct {
	partner []int32
}

const unpaired = -1

// Pair matches each invocation with its completion. It returns an error if a process has two open operations, or
// completes an operation that it did not invoke. Invocations that never completed and nemesis operations have no
// partner.
func (h History) Pair() (Pairing, error) {
	partner := make([]int32, len(h))
	open := map[int]int32{}
	for i, op := range h {
		partner[i] = unpaired
		if op.Process == Nemesis {
			continue
		}

		invoked, busy := open[op.Process]
		switch {
		case op.Type == Invoke && busy:
			return Pairing{}, fmt.Errorf("operation %d: process %d invokes %s while its %s (operation %d) "+
				"is still pending: a process can run only one operation at a time",
				op.Index, op.Process, op.F, h[invoked].F, h[invoked].Index)
		case op.Type == Invoke:
			open[op.Process] = int32(i)
		case !busy:
			return Pairing{}, fmt.Errorf("operation %d: process %d completes %s without having invoked it: "+
				"expected an earlier invocation", op.Index, op.Process, op.F)
		default:
			partner[i] = invoked
			partner[invoked] = int32(i)
			delete(open, op.Process)
		}
	}
	return Pairing{partner: partner}, nil
}

// Of returns the position of the completion for the invocation at position i, or the reverse. If there is no matching
// entry, ok is false.
func (p Pairing) Of(i int) (position int, ok bool) {
	position = int(p.partner[i])
	return position, position != unpaired
}
