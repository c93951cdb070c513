package memory

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/program"
)

// function interprets one function to compute its summary.
type function struct {
	*pkg
	fn      *ssa.Function
	summary *Summary
	final   bool // this is the last pass over the blocks, which records accesses

	values   map[ssa.Value]value
	sites    map[ssa.Instruction]int
	released map[token.Pos]bool // checked sends whose memory is handed over on some way through the function
	shared   map[Path]Path      // the variables that handlers capture, with their names as in [pkg.stateName]

	heap    *heap           // at the current instruction
	at      ssa.Instruction // the current instruction
	nesting int             // the number of callbacks that are being interpreted for it
}

func newFunction(p *pkg, fn *ssa.Function, summary *Summary) *function {
	return &function{
		pkg:      p,
		fn:       fn,
		summary:  summary,
		values:   map[ssa.Value]value{},
		sites:    map[ssa.Instruction]int{},
		released: map[token.Pos]bool{},
		shared:   map[Path]Path{},
	}
}

// loopPasses is the number of passes over a function with loops. The analysis stops there and not at a fixed point,
// so it can miss a reference that takes more iterations to arrive.
const loopPasses = 3

// run interprets the function's blocks and fills in its summary.
func (f *function) run() {
	blocks, loops := reversePostorder(f.fn)
	passes := 1
	if loops {
		passes = loopPasses
	}

	after := map[*ssa.BasicBlock]*heap{}
	var exit *heap
	for pass := 1; pass <= passes; pass++ {
		f.final = pass == passes
		for _, block := range blocks {
			f.enter(block, after)
			for _, f.at = range block.Instrs {
				f.step()
			}
			after[block] = f.heap
			if _, returns := f.at.(*ssa.Return); returns && f.final {
				exit = exit.join(f.heap)
			}
		}
	}

	if exit != nil {
		f.summarize(exit)
		f.noteStoredFunctions(exit)
		f.checkTasks(exit)
	}
	for _, variable := range f.fn.FreeVars {
		f.summary.Captures = append(f.summary.Captures, references(variable.Type()))
	}
}

func reversePostorder(f *ssa.Function) (blocks []*ssa.BasicBlock, loops bool) {
	seen := map[*ssa.BasicBlock]bool{}
	var visit func(*ssa.BasicBlock)
	visit = func(block *ssa.BasicBlock) {
		seen[block] = true
		for _, next := range block.Succs {
			loops = loops || next.Dominates(block)
			if !seen[next] {
				visit(next)
			}
		}
		blocks = append(blocks, block)
	}

	visit(f.Blocks[0])
	slices.Reverse(blocks)
	return blocks, loops
}

// cellsMax bounds the references in a summary. Each call gives its own names to the memory that the callee allocates,
// so their number can double with each level of calls. Beyond the bound, a summary omits the references inside that
// memory, which then looks like the result of an unknown function.
const cellsMax = 512

// summarize adds the state of memory at the function's exit to its summary.
func (f *function) summarize(exit *heap) {
	s := f.summary
	escaping := slices.Clone(s.Results)
	for _, cell := range slices.Sorted(maps.Keys(exit.cells)) {
		if cell.outer() {
			escaping = append(escaping, exit.cells[cell]...)
		}
	}

	escapingRoots := map[Path]bool{}
	exit.reachable(escaping, func(p Path, _ string, _ bool) { escapingRoots[p.root()] = true })
	visible := func(p Path) bool { return p.outer() || escapingRoots[p.root()] }

	for cell, v := range exit.cells {
		if visible(cell) {
			s.Cells[cell] = v
		}
	}
	if len(s.Cells) > cellsMax {
		maps.DeleteFunc(s.Cells, func(cell Path, _ value) bool { return !cell.outer() })
	}

	s.Given = f.visibleShares(exit.given, visible)
	s.Kept = f.visibleShares(exit.kept, visible)
	s.Callbacks = withoutOptionalStarts(s.Callbacks)
}

// visibleShares returns the shares that belong in the summary, sorted by path.
func (f *function) visibleShares(shares map[Path]Share, visible func(Path) bool) (list []Share) {
	for _, p := range slices.Sorted(maps.Keys(shares)) {
		share := shares[p]
		if !visible(p) || f.released[share.pos] {
			continue
		}

		share.Path = p
		// The function's results may show its caller whether the message was accepted.
		if share.delivery != nil && f.fn.Signature.Results().Len() > 0 {
			share.Checked = true
		}
		list = append(list, share)
	}
	return list
}

// eval returns the references in an SSA value.
func (f *function) eval(v ssa.Value) value {
	input := func(kind byte, index int) value {
		return newHeap().load(pointerTo(inputRoot(kind, index)), v.Type())
	}

	switch v := v.(type) {
	case *ssa.Parameter:
		return input(param, slices.Index(f.fn.Params, v))
	case *ssa.FreeVar:
		return input(captured, slices.Index(f.fn.FreeVars, v))
	case *ssa.Global:
		return pointerTo(Path(string(global) + v.Pkg.Pkg.Name() + "." + v.Name()))
	case *ssa.Function:
		return pointerTo(Path(string(null) + f.functionRoot(v)))
	case *ssa.Const:
		return zero(v.Type())
	}
	return f.values[v]
}

func (f *function) evalAll(list []ssa.Value) (values []value) {
	for _, v := range list {
		values = append(values, f.eval(v))
	}
	return values
}

func zero(t types.Type) (v value) {
	for _, steps := range references(t) {
		v = append(v, ref{At: steps, To: Path(null)})
	}
	return v
}

// site returns the part of a root's name that identifies the current instruction.
func (f *function) site() string {
	if _, numbered := f.sites[f.at]; !numbered {
		f.sites[f.at] = len(f.sites)
	}
	return fmt.Sprintf("%d.", f.sites[f.at]) + strings.Repeat("n", f.nesting)
}

// allocate returns a pointer to new memory.
func (f *function) allocate(kind byte, suffix string) value {
	f.heap.forget(f.site())
	return pointerTo(Path(string(kind) + f.site() + suffix))
}

// step interprets the current instruction.
func (f *function) step() {
	switch i := f.at.(type) {
	case *ssa.Store:
		f.assign(f.eval(i.Addr), f.eval(i.Val), i.Val.Type())
	case *ssa.MapUpdate:
		f.assign(f.eval(i.Map).address(element), f.eval(i.Value), i.Value.Type())
	case *ssa.Go:
		f.goStatement(&i.Call)
	case *ssa.RunDefers:
		for instruction := range program.Instructions(f.fn) {
			if deferred, ok := instruction.(*ssa.Defer); ok && deferred.Block().Dominates(i.Block()) {
				f.at = deferred
				f.call(deferred)
			}
		}
	case *ssa.Return:
		f.lendResult(i)
		f.sendResult(i)
		for n, result := range i.Results {
			if f.final {
				f.summary.Results = f.summary.Results.union(f.eval(result).as(index(n)))
			}
		}
	case ssa.Value:
		f.values[i] = f.compute(i)
	}
}

// index returns the step to a member of a tuple, or to a captured variable of a function value.
func index(n int) string { return fmt.Sprintf("/%d", n) }

// compute returns the result of an instruction.
func (f *function) compute(v ssa.Value) value {
	switch v := v.(type) {
	case *ssa.Alloc:
		return f.variable(elementType(v.Type()), v.Heap)
	case *ssa.MakeMap, *ssa.MakeSlice:
		return f.allocate(local, "")
	case *ssa.MakeClosure:
		return f.closure(v)
	case *ssa.MakeInterface:
		f.lendReceiver(v.X)
		if isReference(v.X.Type()) {
			return f.eval(v.X)
		}
		box := f.variable(v.X.Type(), true)
		f.heap.store(box, f.eval(v.X), v.X.Type())
		return box
	case *ssa.TypeAssert:
		return withOK(f.assert(v), v.CommaOk)
	case *ssa.ChangeType:
		return f.eval(v.X)
	case *ssa.ChangeInterface:
		return f.eval(v.X)
	case *ssa.Convert:
		f.read(f.eval(v.X).address(element), true)
		return f.unknown(v.Type())
	case *ssa.Phi:
		var all value
		for _, edge := range v.Edges {
			all = all.union(f.eval(edge))
		}
		return all
	case *ssa.Extract:
		return f.eval(v.Tuple).part(index(v.Index))
	case *ssa.Call:
		return f.call(v)
	}
	return f.selection(v)
}

// closure returns the value of a function literal or a method value.
func (f *function) closure(v *ssa.MakeClosure) value {
	fn := v.Fn.(*ssa.Function)
	closure := f.allocate(local, f.functionRoot(fn))
	for n, binding := range v.Bindings {
		variable := f.eval(binding)
		f.heap.store(closure.address(index(n)), variable, binding.Type())
		f.lend(variable, loan{borrower: fn, as: inputRoot(captured, n), pos: v.Pos()})

		_, declared := binding.(*ssa.Alloc)
		if declared && len(variable) == 1 && f.program.IsHandler(fn) && !f.isConstructor(fn) {
			f.shared[variable[0].To] = f.stateName(fn, inputRoot(captured, n))
		}
	}
	return closure
}

// selection returns the result of an instruction that selects or loads a part of its operand.
func (f *function) selection(v ssa.Value) value {
	switch v := v.(type) {
	case *ssa.FieldAddr:
		if field := program.Field(v.X.Type(), v.Field); field != nil {
			return f.eval(v.X).address("/" + field.Name())
		}
	case *ssa.Field:
		if field := program.Field(v.X.Type(), v.Field); field != nil {
			return f.eval(v.X).part("/" + field.Name())
		}
	case *ssa.IndexAddr:
		return f.eval(v.X).address(element)
	case *ssa.Index:
		return f.eval(v.X).part(element)
	case *ssa.Slice:
		return f.slice(v)
	case *ssa.UnOp:
		if v.Op == token.MUL {
			return f.load(f.eval(v.X), v.Type())
		}
	case *ssa.Lookup:
		found := f.load(f.eval(v.X).address(element), elementType(v.X.Type()))
		return withOK(found, v.CommaOk)
	case *ssa.Next:
		over := v.Iter.(*ssa.Range).X
		return f.load(f.eval(over).address(element), elementType(over.Type())).as(index(2))
	}
	return nil
}

func isReference(t types.Type) bool { return slices.Equal(references(t), []string{""}) }

func withOK(v value, commaOK bool) value {
	if commaOK {
		return v.as(index(0))
	}
	return v
}

// variable returns a pointer to a new variable of type t.
func (f *function) variable(t types.Type, escapes bool) value {
	switch {
	case isReference(t):
		return f.allocate(local, "")
	case escapes && f.program.IsActor(t):
		return f.allocate(newActor, ":"+typeRoot(t))
	}
	return f.allocate(local, ":"+typeRoot(t))
}

// assert returns the result of a type assertion. It names a handler's message by its type.
func (f *function) assert(v *ssa.TypeAssert) value {
	box := f.eval(v.X)
	_, isParameter := v.X.(*ssa.Parameter)
	if isParameter && isMessage(f.fn, v.X.Type()) && typeRoot(v.AssertedType) != "" {
		box = pointerTo(Path(string(received) + ":" + typeRoot(v.AssertedType)))
	}

	if isReference(v.AssertedType) {
		return box
	}
	return f.heap.load(box, v.AssertedType)
}

// slice returns the result of a slice expression, and marks the ends at which it is shortened.
func (f *function) slice(v *ssa.Slice) value {
	if made, ok := v.X.(*ssa.Alloc); ok && made.Comment == "makeslice" {
		return f.eval(v.X)
	}

	low, lowIsConstant := v.Low.(*ssa.Const)
	high, highIsCall := v.High.(*ssa.Call)
	highIsLen := highIsCall && high.Call.Value.Name() == "len"
	toEnd := v.High == nil || highIsLen

	sliced := f.eval(v.X).change(func(r ref) ref {
		lowIsZero := lowIsConstant && low.Int64() == 0
		fromStart := v.Low == nil || lowIsZero
		r.Truncated = v.Max == nil && (r.Truncated || !toEnd)
		r.Advanced = r.Advanced || !fromStart
		return r
	})
	return sliced.withoutNil()
}

// unknown returns a value of type t that shares no memory with any other.
func (f *function) unknown(t types.Type) value {
	fresh := f.allocate(local, "u")
	results, ok := t.(*types.Tuple)
	if !ok {
		return f.heap.load(fresh, t)
	}

	var all value
	for n := range results.Len() {
		member := f.heap.load(fresh.address(index(n)), results.At(n).Type())
		all = all.union(member.as(index(n)))
	}
	return all
}

func (f *function) load(address value, t types.Type) value {
	f.read(address, true)
	return f.heap.load(address, t)
}

// read records a read of the memory at an address. A read that follows references takes precedence over a shallow one.
func (f *function) read(address value, shallow bool) {
	for _, r := range address {
		wasShallow, known := f.summary.Reads[r.To]
		if f.final && r.To.outer() && (wasShallow || !known) {
			f.summary.Reads[r.To] = shallow
		}
	}
}

// readAll records that any memory which the values refer to may be read.
func (f *function) readAll(values []value) {
	for _, v := range values {
		f.heap.reachable(v, func(p Path, _ string, _ bool) { f.read(pointerTo(p), false) })
	}
}

// assign interprets the assignment of v, of type t, to an address.
func (f *function) assign(address, v value, t types.Type) {
	f.write(address, f.here())
	for _, r := range v {
		// s.buffer = s.buffer[:0] has no purpose other than to overwrite the elements.
		if r.Truncated && !r.Advanced && len(address) == 1 && r.To == address[0].To+deref {
			f.write(pointerTo(r.To+element), f.here())
		}
	}

	f.release(address, v)
	f.heap.store(address, v, t)
}

// here returns the current instruction as an access.
func (f *function) here() Access {
	return Access{Chain: []string{program.Label(f.fn)}, pos: cmp.Or(f.at.Pos(), f.program.WrapperPos(f.fn))}
}

// write records a write to one of the cells.
func (f *function) write(cells value, at Access) {
	// A target that is a clone on some ways through the function indicates copy-on-write.
	copyOnWrite := len(cells) > 1 && slices.ContainsFunc(cells, func(r ref) bool { return r.To[0] == clone })
	cells = f.checkIDs(cells, at)
	if !f.final || len(cells) == 0 || copyOnWrite {
		return
	}

	var conflicts []Share
	for _, cell := range cells {
		at.Path = cell.To
		suppressed := cell.To[0] == global && f.ignore.Covers("globals", at.pos)
		if cell.To.outer() && !suppressed {
			w := at
			w.Flags = f.flagsClear(at.Flags, cell.To)
			f.summary.addWrite(w)
		}
		if s, ok := f.conflictingShare(at); ok {
			conflicts = append(conflicts, s)
		}
	}

	if len(conflicts) == len(cells) { // see [heap.allGiven]
		f.conflict(f.fn, conflicts[0], f.actorState(conflicts[0].Path), at)
	}
}

// conflictingShare returns the first memory, in the order of paths, that has been given away and that w modifies.
func (f *function) conflictingShare(w Access) (Share, bool) {
	var modified []Path
	for p, s := range f.heap.given {
		if s.conflicts(w.Path) && !s.Checked && !s.guards(w) && !s.mayBeOtherElement(p) {
			modified = append(modified, p)
		}
	}

	if len(modified) == 0 {
		return Share{}, false
	}
	return f.heap.given[slices.Min(modified)], true
}
