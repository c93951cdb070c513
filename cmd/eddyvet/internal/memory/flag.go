package memory

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/program"
)

// An actor may lend a buffer: it sets a flag such as s.busy when it sends the buffer, and writes to the buffer only
// while the flag is false. The analysis cannot tell whether the flag is cleared too early, so it trusts the flag.

// guards reports whether a flag keeps write w from happening while the message of s is in use.
func (s Share) guards(w Access) bool {
	return !s.Task && slices.ContainsFunc(w.Flags, func(flag string) bool { return slices.Contains(s.Flags, flag) })
}

// flagsSet returns the known flags and those that the function sets to true before or after the current instruction.
func (f *function) flagsSet(known []string) []string {
	here := f.at.Block()
	for instruction := range program.Instructions(f.fn) {
		if field := flagStored(instruction, true); field != nil && (here.Dominates(instruction.Block()) || instruction.Block().Dominates(here)) {
			known = withFlag(known, field)
		}
	}
	return known
}

// flagsClear returns the known flags and those that are false at the current instruction, because the function has
// tested or cleared them. A flag counts only if its struct also holds the way to the cell that is written: the flag of
// one peer does not protect a buffer that all peers get.
func (f *function) flagsClear(known []string, cell Path) []string {
	add := func(field *ssa.FieldAddr) {
		if field != nil && holds(field.X.Type(), cell) {
			known = withFlag(known, field)
		}
	}
	for block := f.at.Block(); block != nil; block = block.Idom() {
		for _, instruction := range block.Instrs {
			add(flagStored(instruction, false))
		}
		if len(block.Preds) != 1 {
			continue
		}
		before := block.Preds[0]
		if branch, ok := before.Instrs[len(before.Instrs)-1].(*ssa.If); ok && before.Succs[1] == block {
			if load, ok := branch.Cond.(*ssa.UnOp); ok && load.Op == token.MUL {
				field, _ := load.X.(*ssa.FieldAddr)
				add(field)
			}
		}
	}
	return known
}

// flagStored returns the field to which an instruction assigns the given constant, or nil.
func flagStored(instruction ssa.Instruction, to bool) (field *ssa.FieldAddr) {
	if store, ok := instruction.(*ssa.Store); ok {
		c, ok := store.Val.(*ssa.Const)
		if ok && c.Value != nil && c.Value.Kind() == constant.Bool && constant.BoolVal(c.Value) == to {
			field, _ = store.Addr.(*ssa.FieldAddr)
		}
	}
	return field
}

// holds reports whether the way to a cell includes a field of the struct that a pointer of type t refers to.
func holds(t types.Type, cell Path) bool {
	if target := elementType(t); target != nil {
		if s, ok := target.Underlying().(*types.Struct); ok {
			for field := range s.Fields() {
				if strings.Contains(string(cell), "/"+field.Name()+"/") {
					return true
				}
			}
		}
	}
	return false
}

func withFlag(flags []string, address *ssa.FieldAddr) []string {
	field := program.Field(address.X.Type(), address.Field)
	if field == nil {
		return flags
	}
	if name := typeRoot(address.X.Type()) + "." + field.Name(); !slices.Contains(flags, name) {
		return append(slices.Clip(flags), name)
	}
	return flags
}
