package memory

import (
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/program"
)

// An actor may lend a buffer: it sets a flag such as s.busy, or increments a counter, when it sends the buffer, and
// writes to the buffer only while the flag is clear. The analysis cannot tell whether the flag is cleared too early, so
// it trusts the flag.

// guards reports whether a flag keeps write w from happening while the message of s is in use.
func (s Share) guards(w Access) bool {
	return !s.Task && slices.ContainsFunc(w.Flags, func(flag string) bool { return slices.Contains(s.Flags, flag) })
}

// flagsSet returns the known flags and those that the function sets before or after the current instruction.
func (f *function) flagsSet(known []string) []string {
	here := f.at.Block()
	for instruction := range program.Instructions(f.fn) {
		store, ok := instruction.(*ssa.Store)
		if !ok {
			continue
		}

		onSamePath := here.Dominates(store.Block()) || store.Block().Dominates(here)
		if onSamePath && setsFlag(store.Val) {
			known = withFlag(known, flagName(store.Addr, ""))
		}
	}
	return known
}

// setsFlag reports whether storing v sets a flag or increments a counter.
func setsFlag(v ssa.Value) bool {
	if sum, ok := v.(*ssa.BinOp); ok {
		return sum.Op == token.ADD
	}
	return isConstant(v) && !isZero(v)
}

// flagsClear returns the known flags and those of a cell that are clear at the current instruction, because the
// function has tested them or sets them to false.
func (f *function) flagsClear(known []string, cell Path) []string {
	for block := f.at.Block(); block != nil; block = block.Idom() {
		for _, instruction := range block.Instrs {
			if store, ok := instruction.(*ssa.Store); ok && isZero(store.Val) && isBoolean(store.Val.Type()) {
				known = withFlag(known, flagName(store.Addr, cell))
			}
		}
		if len(block.Preds) == 1 {
			tested := clearAlong(block.Preds[0], block)
			known = withFlag(known, flagName(tested, cell))
		}
	}
	return known
}

// withoutReturned returns the heap on the edge between two blocks, without the lent memory whose flag is clear there.
func (h *heap) withoutReturned(from, to *ssa.BasicBlock) *heap {
	flag := clearAlong(from, to)
	if flag == nil || len(h.given) == 0 {
		return h
	}

	h = h.clone()
	maps.DeleteFunc(h.given, func(p Path, s Share) bool { return s.guards(Access{Flags: []string{flagName(flag, p)}}) })
	return h
}

// clearAlong returns the address of a variable that is false or zero on the edge between two blocks, or nil.
func clearAlong(from, to *ssa.BasicBlock) ssa.Value {
	branch, ok := from.Instrs[len(from.Instrs)-1].(*ssa.If)
	if !ok {
		return nil
	}

	tested := branch.Cond
	ifClear := from.Succs[1]
	if c, ok := tested.(*ssa.BinOp); ok && comparesWithZero(c) {
		tested = c.X
		if c.Op == token.EQL {
			ifClear = from.Succs[0]
		}
	}

	if load, ok := tested.(*ssa.UnOp); ok && load.Op == token.MUL && to == ifClear {
		return load.X
	}
	return nil
}

// comparesWithZero reports whether c has the form x == 0, x != 0 or x > 0. The constant may also be false.
func comparesWithZero(c *ssa.BinOp) bool {
	return isZero(c.Y) && (c.Op == token.EQL || c.Op == token.NEQ || c.Op == token.GTR)
}

// isConstant reports whether v is a boolean or integer constant.
func isConstant(v ssa.Value) bool {
	c, ok := v.(*ssa.Const)
	return ok && c.Value != nil && (c.Value.Kind() == constant.Bool || c.Value.Kind() == constant.Int)
}

// isZero reports whether v is the constant false or 0.
func isZero(v ssa.Value) bool {
	return isConstant(v) && slices.Contains([]string{"false", "0"}, v.(*ssa.Const).Value.String())
}

func isBoolean(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsBoolean != 0
}

// flagName returns the name of the field at an address, or "". If a cell is given, the field's struct must also hold
// the way to that cell: the flag of one peer does not protect a buffer that all peers get.
func flagName(address ssa.Value, cell Path) string {
	a, ok := address.(*ssa.FieldAddr)
	if !ok {
		return ""
	}
	if cell != "" && !holds(a.X.Type(), cell) {
		return ""
	}

	if field := program.Field(a.X.Type(), a.Field); field != nil {
		return typeRoot(a.X.Type()) + "." + field.Name()
	}
	return ""
}

// holds reports whether the way to a cell includes a field of the struct that a pointer of type t refers to.
func holds(t types.Type, cell Path) bool {
	target := elementType(t)
	if target == nil {
		return false
	}
	s, ok := target.Underlying().(*types.Struct)
	if !ok {
		return false
	}

	for field := range s.Fields() {
		if strings.Contains(string(cell), "/"+field.Name()+"/") {
			return true
		}
	}
	return false
}

func withFlag(flags []string, name string) []string {
	if name == "" || slices.Contains(flags, name) {
		return flags
	}
	return append(slices.Clip(flags), name)
}
