package decoded

import (
	"go/token"
	"go/types"
	"maps"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// source says who has made a value, and everything that it refers to.
type source uint8

const (
	nobody source = iota // it is a zero value
	byNode               // a node has decoded it, in the form that its service has chosen
	byWire               // package wire has decoded it, in the raw form
	other                // it may come from anywhere else
)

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
	inputs   map[any][]ssa.Value // what a variable, a field or a parameter is given
	seeds    map[any]source      // the sources of those that code outside the package fills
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
	decodesFor = map[string]int{api.Task + ".Handle": 2, api.Task + ".Update": 3, api.Node + ".RPC": 3, api.Node + ".Read": 4, api.Node + ".ReadFresh": 4}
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
		f.inputs[f.holder(i.Addr)] = append(f.inputs[f.holder(i.Addr)], i.Val)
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
	if callee := program.Origin(call.StaticCallee()); callee != nil && callee.Blocks != nil && len(callee.Params) == len(call.Args) {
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
	for _, arg := range call.Args { // Any other function may fill a variable whose address it gets.
		if box, ok := arg.(*ssa.MakeInterface); ok {
			arg = box.X
		}
		if _, pointer := arg.Type().Underlying().(*types.Pointer); pointer && api.TypeName(arg.Type()) != api.Node+".Node" {
			if s, decodes := decodesInto[name]; decodes {
				f.seed(f.holder(arg), s)
			} else if _, isParam := arg.(*ssa.Parameter); !isParam {
				f.seed(f.holder(arg), other)
			}
		}
	}
}

func (f *flow) seed(holder any, s source) { f.seeds[holder] = f.seeds[holder].join(s) }

// functionOf returns the function, literal or method that v is, or nil.
func functionOf(v ssa.Value) *ssa.Function {
	if closure, ok := v.(*ssa.MakeClosure); ok {
		v = closure.Fn
	}
	if call, ok := v.(*ssa.Call); ok { // a function that returns a literal
		for instruction := range program.Instructions(orEmpty(call.Call.StaticCallee())) {
			if exit, ok := instruction.(*ssa.Return); ok && len(exit.Results) == 1 {
				if closure, ok := exit.Results[0].(*ssa.MakeClosure); ok {
					return closure.Fn.(*ssa.Function)
				}
				v = exit.Results[0]
			}
		}
	}
	fn, _ := v.(*ssa.Function)
	if object, isDeclared := orEmpty(fn).Object().(*types.Func); isDeclared { // It may be the wrapper of a method value.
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

// of returns the source of a value or, for an address, of what it points to.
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
	budget *int // what remains of visitsMax
}

func (s search) value(v ssa.Value) source {
	if *s.budget--; *s.budget < 0 || decodesItself(v.Type()) {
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

// field returns the source of a field: that of its struct if the decoder has filled it, and otherwise that of the
// values that the package assigns to the field.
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
		if outer := (search{s.flow, maps.Clone(s.seen), s.budget}).value(of); outer == byNode || outer == byWire {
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
		same := from.container == nil || types.Identical(a.container.Type(), from.container.Type()) &&
			(a.key == nil || from.key == nil || a.key == from.key)
		if !same || !isAny(a.value.Type()) {
			continue
		}
		if s := f.of(a.container); s != byNode && s != byWire {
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
