package program

import (
	"fmt"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// callsParams is the fact that a function calls some of its parameters.
type callsParams struct{ Indexes []int }

func (*callsParams) AFact()           {}
func (f *callsParams) String() string { return fmt.Sprint("calls parameters ", f.Indexes) }

// resolver finds the targets of calls through function values and interfaces.
type resolver struct {
	pass    *analysis.Pass
	program *Program
	stored  map[any][]ssa.Value                // values by the variable, field or type of container that holds them
	bound   map[*ssa.FreeVar]ssa.Value         // the variables that function literals capture
	passed  map[*ssa.Parameter][]ssa.Value     // arguments of static calls
	boxed   []*ssa.MakeInterface               // conversions to interfaces with methods
	invoked map[*ssa.Function][]*ssa.Parameter // parameters that a function calls: its own, or of enclosing functions
	started map[*ssa.Go][]*ssa.Function        // the functions that a go statement may run
}

func newResolver(pass *analysis.Pass, p *Program) *resolver {
	r := &resolver{
		pass:    pass,
		program: p,
		stored:  map[any][]ssa.Value{},
		bound:   map[*ssa.FreeVar]ssa.Value{},
		passed:  map[*ssa.Parameter][]ssa.Value{},
		invoked: map[*ssa.Function][]*ssa.Parameter{},
		started: map[*ssa.Go][]*ssa.Function{},
	}

	for _, f := range p.Funcs { // A function precedes its literals, so their variables are bound in time.
		for instruction := range Instructions(f) {
			r.index(instruction)
		}
	}
	return r
}

func (r *resolver) index(instruction ssa.Instruction) {
	switch i := instruction.(type) {
	case *ssa.MakeClosure:
		for n, variable := range i.Fn.(*ssa.Function).FreeVars {
			r.bound[variable] = i.Bindings[n]
		}
	case *ssa.Store:
		r.store(r.holder(i.Addr), i.Val)
	case *ssa.MapUpdate:
		r.store(i.Map.Type().String(), i.Value)
	case *ssa.MakeInterface:
		if methods, ok := i.Type().Underlying().(*types.Interface); ok && methods.NumMethods() > 0 {
			r.boxed = append(r.boxed, i)
		}
	case ssa.CallInstruction:
		call := i.Common()
		if callee := Origin(call.StaticCallee()); callee != nil && len(callee.Params) == len(call.Args) {
			for n, param := range callee.Params {
				r.passed[param] = append(r.passed[param], call.Args[n])
			}
		}
	}
}

func (r *resolver) store(holder any, v ssa.Value) {
	r.stored[holder] = append(r.stored[holder], v)
}

func isFunc(v ssa.Value) bool {
	_, ok := v.Type().Underlying().(*types.Signature)
	return ok
}

// holder returns the key of an address in stored.
func (r *resolver) holder(address ssa.Value) any {
	switch a := address.(type) {
	case *ssa.FreeVar:
		if outer := r.bound[a]; outer != nil {
			return r.holder(outer)
		}
	case *ssa.FieldAddr:
		if field := Field(a.X.Type(), a.Field); field != nil {
			return field.Origin()
		}
	case *ssa.IndexAddr:
		return a.Type().String()
	}
	return address
}

// Field returns a field of a struct or of a pointer to one. It returns nil if t is a type parameter.
func Field(t types.Type, index int) *types.Var {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		return s.Field(index)
	}
	return nil
}

func (r *resolver) resolveAll() {
	for _, f := range r.program.Funcs {
		r.resolve(f)

		var fact callsParams
		for i, param := range f.Params {
			if slices.Contains(r.invoked[f], param) {
				fact.Indexes = append(fact.Indexes, i)
			}
		}
		if object := Object(f); object != nil && object.Exported() && fact.Indexes != nil {
			r.pass.ExportObjectFact(object, &fact)
		}
	}
}

// resolve finds the calls of f, once.
func (r *resolver) resolve(f *ssa.Function) {
	if _, started := r.program.calls[f]; started {
		return
	}
	r.program.calls[f] = nil

	for instruction := range Instructions(f) {
		site, ok := instruction.(ssa.CallInstruction)
		if !ok {
			continue
		}

		_, concurrent := instruction.(*ssa.Go)
		call := site.Common()
		if call.IsInvoke() {
			r.invoke(f, site)
		} else {
			r.follow(f, site, call.Value, concurrent)
		}

		for i, arg := range call.Args {
			if !concurrent && isFunc(arg) && r.callsBack(call, i) {
				r.follow(f, site, arg, false)
			}
		}
	}
}

// callsBack reports whether a call results in a call of its argument i.
func (r *resolver) callsBack(call *ssa.CallCommon, i int) bool {
	if body, ok := call.Args[i].(*ssa.MakeClosure); ok && IsLoopBody(body.Fn.(*ssa.Function)) {
		return true
	}
	if callee := Origin(call.StaticCallee()); callee != nil && callee.Blocks != nil {
		r.resolve(callee)
		return slices.Contains(r.invoked[callee], callee.Params[i])
	}

	object := Object(call.StaticCallee())
	if api.CallsBack(object, i) {
		return true
	}
	var fact callsParams
	return object != nil && r.pass.ImportObjectFact(object, &fact) && slices.Contains(fact.Indexes, i)
}

// IsLoopBody reports whether f is the body of a loop that ranges over a function.
func IsLoopBody(f *ssa.Function) bool { return f.Synthetic == "range-over-func yield" }

// invoke adds the methods of the types that this package converts to the interface of the call. It leaves out the
// interfaces of the standard library, such as io.Writer, whose values have too many unrelated uses.
func (r *resolver) invoke(f *ssa.Function, site ssa.CallInstruction) {
	call := site.Common()
	pkg := call.Method.Pkg()
	if pkg == nil || api.InRuntime(pkg) {
		return
	}
	if pkg != r.pass.Pkg && !r.inModule(pkg) {
		return
	}

	boxes := r.boxed
	if assigned := r.assignedBoxes(call.Value); assigned != nil {
		boxes = assigned
	}

	for _, box := range boxes {
		if types.Identical(box.Type(), call.Value.Type()) {
			member, _, _ := types.LookupFieldOrMethod(box.X.Type(), true, pkg, call.Method.Name())
			if method, ok := member.(*types.Func); ok {
				r.add(f, site, f.Prog.FuncValue(method.Origin()))
			}
		}
	}
}

// assignedBoxes returns the conversions that an interface value may be the result of, if it is one, or is loaded from a
// variable or an unexported field to which only conversions are assigned. Otherwise it returns nil.
func (r *resolver) assignedBoxes(v ssa.Value) (boxes []*ssa.MakeInterface) {
	sources := []ssa.Value{v}
	if load, ok := v.(*ssa.UnOp); ok && load.Op == token.MUL {
		holder := r.holder(load.X)
		field, isField := holder.(*types.Var)
		isPrivateField := isField && !field.Exported()
		_, isVariable := holder.(*ssa.Alloc)
		if isVariable || isPrivateField {
			sources = r.stored[holder]
		}
	}

	for _, source := range sources {
		box, ok := source.(*ssa.MakeInterface)
		if !ok {
			return nil
		}
		boxes = append(boxes, box)
	}
	return boxes
}

func (r *resolver) inModule(pkg *types.Package) bool {
	return r.pass.Module != nil && strings.HasPrefix(pkg.Path(), r.pass.Module.Path+"/")
}

// follow adds the functions that v may be. A parameter is left to the callers of f, each of which knows its own
// argument, unless the value was kept in a field or container on the way, or runs in another goroutine.
func (r *resolver) follow(f *ssa.Function, site ssa.CallInstruction, v ssa.Value, kept bool) {
	r.trace(v, kept, map[ssa.Value]bool{}, func(source ssa.Value) {
		switch source := source.(type) {
		case *ssa.Function:
			r.add(f, site, source)
		case *ssa.Parameter:
			r.invoked[f] = append(r.invoked[f], source)
		}
	})
}

// trace calls found for each source of the function value v: a function, a call of actor.To or actor.With, or, unless
// the value was kept, a parameter.
func (r *resolver) trace(v ssa.Value, kept bool, seen map[ssa.Value]bool, found func(source ssa.Value)) {
	if seen[v] {
		return
	}
	seen[v] = true

	var sources []ssa.Value
	switch v := v.(type) {
	case *ssa.Function:
		found(v)
	case *ssa.MakeClosure:
		found(v.Fn)
	case *ssa.Parameter:
		if kept {
			sources = r.passed[v]
		} else {
			found(v)
		}
	case *ssa.ChangeType:
		sources = []ssa.Value{v.X}
	case *ssa.Phi:
		sources = v.Edges
	case *ssa.Extract:
		sources = []ssa.Value{v.Tuple}
	case *ssa.Lookup:
		sources = r.stored[v.X.Type().String()]
		kept = true
	case *ssa.Field:
		if field := Field(v.X.Type(), v.Field); field != nil {
			sources = r.stored[field.Origin()]
			kept = true
		}
	case *ssa.UnOp:
		if v.Op == token.MUL {
			holder := r.holder(v.X)
			_, isVariable := holder.(*ssa.Alloc)
			sources = r.stored[holder]
			kept = kept || !isVariable
		}
	case *ssa.Call:
		if api.ReturnsBuilder(api.Name(Callee(&v.Call))) {
			found(v)
		}
		sources = returnedBy(Origin(v.Call.StaticCallee()))
	}

	for _, source := range sources {
		r.trace(source, kept, seen, found)
	}
}

// returnedBy returns the values that a function with a single result may return. f may be nil.
func returnedBy(f *ssa.Function) (results []ssa.Value) {
	if f == nil {
		return nil
	}

	for instruction := range Instructions(f) {
		if exit, ok := instruction.(*ssa.Return); ok && len(exit.Results) == 1 {
			results = append(results, exit.Results[0])
		}
	}
	return results
}

// add records that f calls or starts callee, which may be nil.
func (r *resolver) add(f *ssa.Function, site ssa.CallInstruction, callee *ssa.Function) {
	callee = Origin(callee)
	if callee == nil {
		return
	}
	if statement, ok := site.(*ssa.Go); ok {
		r.started[statement] = append(r.started[statement], callee)
		return
	}

	r.resolve(callee)
	r.program.calls[f] = append(r.program.calls[f], Call{site, callee})
	for _, param := range r.invoked[callee] {
		if param.Parent() != callee && !slices.Contains(r.invoked[f], param) {
			r.invoked[f] = append(r.invoked[f], param)
		}
	}
}
