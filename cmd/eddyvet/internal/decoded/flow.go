package decoded

import (
	"go/token"
	"go/types"
	"maps"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// source identifies the code that has created a value and everything that the value refers to.
type source uint8

const (
	nobody source = iota // it is a zero value
	byNode               // a node has decoded it, in the form that its service has chosen
	byWire               // package wire has decoded it, in the raw form
	other                // it may come from anywhere else
)

func (s source) isDecoded() bool { return s == byNode || s == byWire }

// join returns the source of a value that comes from one of two sources.
func (s source) join(t source) source {
	if s == nobody || t == nobody || s == t {
		return max(s, t)
	}
	return other
}

// flow finds the sources of the values in one package. It ignores the order of statements, and treats a field as one
// variable in all values of its struct.
type flow struct {
	inputs   map[any][]ssa.Value // the values that are assigned to a variable, a field or a parameter
	seeds    map[any]source      // the sources of the variables, fields and parameters that other packages fill
	bound    map[*ssa.FreeVar]ssa.Value
	elements []assignment // the assignments to parts of other values
}

// assignment is a value that is stored in a field or an element.
type assignment struct {
	slot
	value ssa.Value
}

// slot is a field of a struct, or an element of a slice or a map.
type slot struct {
	container ssa.Value
	key       any // the index of the field or the text of a constant key; nil if it is unknown
}

// These tables give the index of an argument, as in package api.
var (
	// decodesFor are the functions that pass a decoded value to a function argument, as its last parameter.
	decodesFor = map[string]int{
		api.Task + ".Handle": 2, api.Task + ".Update": 3,
		api.Node + ".RPC": 3, api.Node + ".Read": 4, api.Node + ".ReadFresh": 4,
	}
	// decodesInto are the functions that decode into their last argument.
	decodesInto = map[string]source{api.Node + ".Node.Unmarshal": byNode, api.Node + "/wire.Unmarshal": byWire}
)

func newFlow(p *program.Program) *flow {
	f := &flow{inputs: map[any][]ssa.Value{}, seeds: map[any]source{}, bound: map[*ssa.FreeVar]ssa.Value{}}
	for _, fn := range p.Funcs { // A function precedes its literals, so their variables are bound in time.
		for instruction := range program.Instructions(fn) {
			f.index(instruction)
		}
	}
	return f
}

func (f *flow) index(instruction ssa.Instruction) {
	switch i := instruction.(type) {
	case *ssa.MakeClosure:
		for n, variable := range i.Fn.(*ssa.Function).FreeVars {
			f.bound[variable] = i.Bindings[n]
		}
	case *ssa.Store:
		holder := f.holder(i.Addr)
		f.inputs[holder] = append(f.inputs[holder], i.Val)
		if s := slotAt(i.Addr); s.container != nil {
			f.elements = append(f.elements, assignment{s, i.Val})
		}
	case *ssa.MapUpdate:
		f.elements = append(f.elements, assignment{slot{i.Map, keyOf(i.Key)}, i.Value})
	case ssa.CallInstruction:
		f.indexCall(i.Common())
	}
}

func (f *flow) indexCall(call *ssa.CallCommon) {
	callee := program.Origin(call.StaticCallee())
	if callee != nil && callee.Blocks != nil && len(callee.Params) == len(call.Args) {
		for n, param := range callee.Params {
			f.inputs[param] = append(f.inputs[param], call.Args[n])
		}
		return
	}

	name := api.Name(program.Callee(call))
	if n, ok := decodesFor[name]; ok {
		if fn := functionOf(call.Args[n]); fn != nil && len(fn.Params) > 0 {
			f.seed(fn.Params[len(fn.Params)-1], byNode)
		}
	}

	for _, arg := range call.Args {
		f.indexArgument(name, arg)
	}
}

// indexArgument records an argument of a function of another package, which may fill a variable whose address it gets.
func (f *flow) indexArgument(callee string, arg ssa.Value) {
	if box, ok := arg.(*ssa.MakeInterface); ok {
		arg = box.X
	}
	_, isPointer := arg.Type().Underlying().(*types.Pointer)
	if !isPointer || api.TypeName(arg.Type()) == api.Node+".Node" {
		return
	}

	if s, decodes := decodesInto[callee]; decodes {
		f.seed(f.holder(arg), s)
	} else if _, isParam := arg.(*ssa.Parameter); !isParam {
		f.seed(f.holder(arg), other)
	}
}

func (f *flow) seed(holder any, s source) { f.seeds[holder] = f.seeds[holder].join(s) }

// functionOf returns the function, literal or method that v is, or nil.
func functionOf(v ssa.Value) *ssa.Function {
	if closure, ok := v.(*ssa.MakeClosure); ok {
		v = closure.Fn
	}

	if call, ok := v.(*ssa.Call); ok { // The called function may return a literal.
		for instruction := range program.Instructions(orEmpty(call.Call.StaticCallee())) {
			if exit, ok := instruction.(*ssa.Return); ok && len(exit.Results) == 1 {
				if closure, ok := exit.Results[0].(*ssa.MakeClosure); ok {
					return closure.Fn.(*ssa.Function)
				}
				v = exit.Results[0]
			}
		}
	}

	// The function may be the wrapper of a method value, so it is looked up by its declaration.
	fn, _ := v.(*ssa.Function)
	if object, isDeclared := orEmpty(fn).Object().(*types.Func); isDeclared {
		return fn.Prog.FuncValue(object.Origin())
	}
	return fn
}

func orEmpty(fn *ssa.Function) *ssa.Function {
	if fn == nil {
		return new(ssa.Function)
	}
	return program.Origin(fn)
}

// holder returns the key of an address in inputs.
func (f *flow) holder(address ssa.Value) any {
	switch a := address.(type) {
	case *ssa.FreeVar:
		if outer := f.bound[a]; outer != nil {
			return f.holder(outer)
		}
	case *ssa.FieldAddr:
		if field := program.Field(a.X.Type(), a.Field); field != nil {
			return field.Origin()
		}
	}
	return address
}

// of returns the source of a value or, for an address, the source of the value at that address.
func (f *flow) of(v ssa.Value) source {
	budget := visitsMax
	return search{f, map[any]bool{}, &budget}.value(v)
}

// visitsMax bounds the values that one query visits. Beyond it, the source is unknown.
const visitsMax = 2000

// search is one query. A value that it meets again adds nothing.
type search struct {
	*flow
	seen   map[any]bool
	budget *int // the number of values that it may still visit; see [visitsMax]
}

func (s search) value(v ssa.Value) source {
	*s.budget--
	if *s.budget < 0 || decodesItself(v.Type()) {
		return other
	}

	switch v := v.(type) {
	case *ssa.Const:
		return nobody
	case *ssa.Alloc, *ssa.FreeVar:
		return s.variable(s.holder(v))
	case *ssa.Parameter:
		if s.seeds[v] == nobody && s.inputs[v] == nil {
			return other
		}
		return s.variable(v)
	case *ssa.Phi:
		return s.all(v, v.Edges)
	case *ssa.Field:
		return s.field(v.X, v.Field)
	case *ssa.FieldAddr:
		return s.field(v.X, v.Field)
	case *ssa.Call:
		return s.result(v)
	case *ssa.Next:
		return s.value(v.Iter.(*ssa.Range).X)
	case *ssa.UnOp:
		if v.Op == token.MUL {
			return s.value(v.X)
		}
	case *ssa.Extract, *ssa.Index, *ssa.IndexAddr, *ssa.Lookup, *ssa.Slice, *ssa.TypeAssert, *ssa.ChangeType:
		return s.value(*v.(ssa.Instruction).Operands(nil)[0])
	}
	return other
}

func (s search) variable(holder any) source {
	if _, unbound := holder.(*ssa.FreeVar); unbound {
		return other
	}
	return s.seeds[holder].join(s.all(holder, s.inputs[holder]))
}

// all returns the joined source of the values that lead to key.
func (s search) all(key any, values []ssa.Value) (joined source) {
	if !s.seen[key] {
		s.seen[key] = true
		for _, v := range values {
			joined = joined.join(s.value(v))
		}
	}
	return joined
}

// field returns the source of a field. If a decoder has filled the struct, it is the source of the struct. Otherwise it
// is the source of the values that the package assigns to the field.
func (s search) field(of ssa.Value, index int) source {
	field := program.Field(of.Type(), index)
	switch {
	case field == nil:
		return other
	case api.TypeName(of.Type()) == api.Node+".Request" && field.Name() == "Body":
		return byNode
	}

	if field.Exported() || field.Embedded() {
		// The search for the struct is separate, because its result may be discarded.
		separate := search{s.flow, maps.Clone(s.seen), s.budget}
		if outer := separate.value(of); outer.isDecoded() {
			return outer
		}
	}

	if s.inputs[field.Origin()] == nil && s.seeds[field.Origin()] == nobody {
		return other
	}
	return s.variable(field.Origin())
}

func (s search) result(call *ssa.Call) source {
	switch args := call.Call.Args; api.Name(program.Callee(&call.Call)) {
	case api.Task + ".RPC", api.Task + ".Read":
		return byNode
	case api.Task + ".ReadOr":
		return byNode.join(s.value(args[3]))
	case "slices.Clone", "maps.Clone":
		return s.value(args[0])
	}
	return other
}

func decodesItself(t types.Type) bool {
	if api.TypeName(t) == "" {
		return false
	}
	method, _, _ := types.LookupFieldOrMethod(t, true, nil, "UnmarshalJSON")
	return method != nil
}

// assigned returns the types of the values that the package itself may have stored in the place from which v is loaded.
// A nil type stands for any type.
func (f *flow) assigned(v ssa.Value) (all []types.Type) {
	from := slotOf(v)
	for _, a := range f.elements {
		if !from.mayBe(a.slot) || !isAny(a.value.Type()) || !f.of(a.container).isDecoded() {
			continue
		}

		if box, ok := a.value.(*ssa.MakeInterface); ok {
			all = append(all, box.X.Type())
		} else if isNil(a.value) {
			all = append(all, types.Typ[types.UntypedNil])
		} else if f.of(a.value) == other {
			all = append(all, nil)
		}
	}
	return all
}

// mayBe reports whether s may be the same slot as t. The zero slot may be any slot.
func (s slot) mayBe(t slot) bool {
	if s.container == nil {
		return true
	}
	keysMayMatch := t.key == nil || s.key == nil || t.key == s.key
	return types.Identical(t.container.Type(), s.container.Type()) && keysMayMatch
}

// slotOf returns the slot from which v is loaded directly, or the zero slot.
func slotOf(v ssa.Value) slot {
	switch v := v.(type) {
	case *ssa.Extract:
		return slotOf(v.Tuple)
	case *ssa.Lookup:
		return slot{v.X, keyOf(v.Index)}
	case *ssa.UnOp:
		return slotAt(v.X)
	}
	return slot{}
}

// slotAt returns the slot at an address, or the zero slot.
func slotAt(address ssa.Value) slot {
	switch a := address.(type) {
	case *ssa.FieldAddr:
		return slot{a.X, a.Field}
	case *ssa.IndexAddr:
		return slot{a.X, keyOf(a.Index)}
	}
	return slot{}
}

func keyOf(v ssa.Value) any {
	if c, ok := v.(*ssa.Const); ok && c.Value != nil {
		return c.Value.ExactString()
	}
	return nil
}
