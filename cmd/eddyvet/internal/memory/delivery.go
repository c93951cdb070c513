package memory

import (
	"go/constant"
	"go/token"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// A message that is rejected stays with its sender. So the memory of a send whose result is used starts as
// [Share.Checked], and the branches on that result decide whether it has been given away.

// enter computes the heap at the start of a block from the heaps at the ends of its predecessors.
func (f *function) enter(block *ssa.BasicBlock, after map[*ssa.BasicBlock]*heap) {
	f.heap = nil
	ways := make([]*heap, len(block.Preds))
	for i, before := range block.Preds {
		if after[before] != nil {
			ways[i] = after[before].along(before, block).withoutReturned(before, block)
			f.heap = f.heap.join(ways[i])
		}
	}
	if f.heap == nil {
		f.heap = newHeap()
	}

	for p, s := range f.heap.given {
		if s.delivery != nil && !s.Checked && f.dependsOnDelivery(p, block, ways) {
			f.heap.setChecked(s.delivery, true)
		}
	}
}

// along returns the heap on the edge between two blocks.
func (h *heap) along(from, to *ssa.BasicBlock) *heap {
	branch, ok := from.Instrs[len(from.Instrs)-1].(*ssa.If)
	if !ok {
		return h
	}
	delivery, accepted := outcome(branch.Cond, to == from.Succs[0])
	if delivery == nil {
		return h
	}

	h = h.clone()
	if accepted {
		h.setChecked(delivery, false)
		return h
	}

	rejected := func(_ Path, s Share) bool { return s.delivery == delivery }
	maps.DeleteFunc(h.given, rejected)
	maps.DeleteFunc(h.kept, rejected)
	return h
}

// outcome returns the result of a send that a condition tests, and whether the message was accepted if the condition
// has the given truth value. It returns nil if that does not follow.
func outcome(condition ssa.Value, holds bool) (delivery ssa.Value, accepted bool) {
	switch c := condition.(type) {
	case *ssa.UnOp:
		if c.Op == token.NOT {
			return outcome(c.X, !holds)
		}
	case *ssa.BinOp:
		return comparisonOutcome(c, holds)
	}
	return nil, false
}

// comparisonOutcome is like outcome, for a condition that may compare the result of a send with a constant.
func comparisonOutcome(c *ssa.BinOp, holds bool) (delivery ssa.Value, accepted bool) {
	delivery, other := c.X, c.Y
	if _, swapped := delivery.(*ssa.Const); swapped {
		delivery, other = other, delivery
	}

	known, ok := other.(*ssa.Const)
	testsEquality := c.Op == token.EQL || c.Op == token.NEQ
	if !ok || !api.IsDelivery(known.Type()) || !testsEquality {
		return nil, false
	}

	equal := holds == (c.Op == token.EQL)
	knownIsAccepted := constant.Sign(known.Value) == 0
	if equal || knownIsAccepted {
		return delivery, equal && knownIsAccepted
	}
	return nil, false
}

func (h *heap) setChecked(delivery ssa.Value, checked bool) {
	for _, shares := range []map[Path]Share{h.given, h.kept} {
		for p, s := range shares {
			if s.delivery == delivery {
				s.Checked = checked
				shares[p] = s
			}
		}
	}
}

// dependsOnDelivery reports whether the ways into a block differ in more than the acceptance of the memory at p: one of
// them is undecided, has dropped a reference to the memory, or has set a variable that later branches may test.
func (f *function) dependsOnDelivery(p Path, block *ssa.BasicBlock, ways []*heap) bool {
	for i, sent := range ways {
		for j, unsent := range ways {
			if !sent.hasGiven(p) || unsent == nil || unsent.hasGiven(p) {
				continue
			}

			if f.variablesDiffer(p, block, i, j) {
				return true
			}
			for cell := range f.heap.cells {
				if unsent.content(cell).reaches(p) && !sent.content(cell).reaches(p) {
					return true
				}
			}
		}
	}

	return slices.ContainsFunc(ways, func(h *heap) bool { return h != nil && h.given[p].Checked })
}

// variablesDiffer compares two edges into a block, given by their indexes. The memory at p has been sent on only the
// first. It reports whether a variable that differs between them is tested later, or refers to the memory only on the
// second edge.
func (f *function) variablesDiffer(p Path, block *ssa.BasicBlock, sent, unsent int) bool {
	for _, instruction := range block.Instrs {
		phi, ok := instruction.(*ssa.Phi)
		if !ok || phi.Edges[sent] == phi.Edges[unsent] {
			continue
		}

		// The index of a loop differs between its entry and its later iterations, whatever was accepted.
		loopEntry := block.Dominates(block.Preds[sent]) != block.Dominates(block.Preds[unsent])
		if !loopEntry && isTested(phi, map[ssa.Value]bool{}) {
			return true
		}
		if f.eval(phi.Edges[unsent]).reaches(p) && !f.eval(phi.Edges[sent]).reaches(p) {
			return true
		}
	}
	return false
}

// hasGiven reports whether the memory at p has been given away. h may be nil.
func (h *heap) hasGiven(p Path) bool {
	if h == nil {
		return false
	}
	_, given := h.given[p]
	return given
}

// isTested reports whether a branch depends on v.
func isTested(v ssa.Value, seen map[ssa.Value]bool) bool {
	if seen[v] {
		return false
	}
	seen[v] = true

	return slices.ContainsFunc(*v.Referrers(), func(user ssa.Instruction) bool {
		switch user.(type) {
		case *ssa.Phi, *ssa.BinOp, *ssa.UnOp:
			return isTested(user.(ssa.Value), seen)
		}
		_, branch := user.(*ssa.If)
		return branch
	})
}

// delivered returns s as memory that the current call sends. If the call returns a Delivery, s is checked exactly if
// the caller uses that result.
func (f *function) delivered(s Share) Share {
	s.delivery = nil
	s.Flags = f.flagsSet(s.Flags)

	if call, ok := f.at.(*ssa.Call); ok && !s.Task && api.IsDelivery(call.Type()) {
		s.Checked = s.Checked && len(*call.Referrers()) > 0
		if s.Checked {
			s.delivery = call
		}
	}
	return s
}

// release notes the checked sends whose memory is handed over by an assignment of v to address.
func (f *function) release(address, v value) {
	for p, share := range f.heap.kept {
		replaces := func(r ref) bool { return r.To.leadsTo(p) && !f.heap.retains(r.To, v, p) }
		checked := share.Checked || share.delivery != nil
		if checked && p.outer() && slices.ContainsFunc(address, replaces) {
			f.released[share.pos] = true
		}
	}
}
