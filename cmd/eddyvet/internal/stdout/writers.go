package stdout

import (
	"fmt"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/program"
)

// This file follows a writer backwards, to find out whether it may be standard output.

// logsTo is the fact that a logger gets some of a function's parameters, or the value of a variable or a field.
type logsTo struct{ Params []int }

func (*logsTo) AFact()           {}
func (f *logsTo) String() string { return fmt.Sprint("logs to ", f.Params) }

// isStdout is the fact that a function's result or a package-level variable may write to standard output.
type isStdout struct{}

func (*isStdout) AFact()         {}
func (*isStdout) String() string { return "is standard output" }

// search finds the origins of one value.
type search struct {
	pass    *analysis.Pass
	program *program.Program
	user    ssa.Instruction // stands for an origin that has no position of its own
	seen    map[visit]bool

	origins   []ssa.Instruction // the instructions that yield standard output
	params    []*ssa.Parameter  // the parameters on the way
	variables []*types.Var      // the fields and package-level variables on the way
}

// visit is a value, and the call whose result has led to the value's function, if any.
type visit struct {
	value ssa.Value
	call  *ssa.Call
}

func searchFrom(pass *analysis.Pass, p *program.Program, user ssa.Instruction, v ssa.Value) *search {
	s := &search{pass: pass, program: p, user: user, seen: make(map[visit]bool)}
	s.follow(v, nil)
	return s
}

// originsAtLogger returns the origins of standard output in a value that user gives to a logger. It exports a fact for
// each way in which another package can supply the value.
func originsAtLogger(pass *analysis.Pass, p *program.Program, user ssa.Instruction, v ssa.Value) []ssa.Instruction {
	s := searchFrom(pass, p, user, v)
	for _, param := range s.params {
		if f := program.Object(param.Parent()); f != nil && f.Exported() && f.Pkg() == pass.Pkg {
			var fact logsTo
			pass.ImportObjectFact(f, &fact)
			if n := slices.Index(param.Parent().Params, param); !slices.Contains(fact.Params, n) {
				pass.ExportObjectFact(f, &logsTo{Params: append(fact.Params, n)})
			}
		}
	}

	for _, v := range s.variables {
		if v.Exported() && v.Pkg() == pass.Pkg {
			pass.ExportObjectFact(v, new(logsTo))
		}
	}
	return s.origins
}

// exportWriterFacts exports an [isStdout] for the package's exported functions and variables.
func exportWriterFacts(pass *analysis.Pass, p *program.Program) {
	export := func(object types.Object, user ssa.Instruction, v ssa.Value) {
		isOwn := object.Exported() && object.Pkg() == pass.Pkg
		if isOwn && isWriter(v.Type()) && len(searchFrom(pass, p, user, v).origins) > 0 {
			pass.ExportObjectFact(object, new(isStdout))
		}
	}

	for _, f := range p.Funcs {
		for instruction := range program.Instructions(f) {
			switch i := instruction.(type) {
			case *ssa.Store:
				if global, ok := i.Addr.(*ssa.Global); ok && global.Object() != nil {
					export(global.Object(), i, i.Val)
				}
			case *ssa.Return:
				if object := program.Object(f); object != nil && len(i.Results) > 0 {
					export(object, i, i.Results[0])
				}
			}
		}
	}
}

// follow adds the origins of v. calls holds the calls that it has entered through their results, innermost last.
func (s *search) follow(v ssa.Value, calls []*ssa.Call) {
	at := visit{value: v}
	if len(calls) > 0 {
		at.call = calls[len(calls)-1]
	}
	if s.seen[at] {
		return
	}
	s.seen[at] = true

	switch v := v.(type) {
	case *ssa.Const:
		if name := stringOf(v); name == "stdout" || name == "/dev/stdout" {
			s.origins = append(s.origins, s.user)
		}
	case *ssa.Parameter:
		s.followParam(v, calls)
	case *ssa.UnOp:
		if v.Op == token.MUL {
			s.followLoad(v, calls)
		}
	case *ssa.Field:
		s.followVariable(program.Field(v.X.Type(), v.Field))
	case *ssa.Alloc:
		s.followParts(v, calls)
	case *ssa.Call:
		s.followResult(v, 0, calls)
	case *ssa.Extract:
		if call, ok := v.Tuple.(*ssa.Call); ok {
			s.followResult(call, v.Index, calls)
		}
	case *ssa.MakeInterface:
		if s.printsInWrite(v) {
			s.origins = append(s.origins, s.user)
		} else {
			s.follow(v.X, calls)
		}
	case *ssa.ChangeInterface, *ssa.ChangeType, *ssa.Phi, *ssa.Slice:
		for _, operand := range v.(ssa.Instruction).Operands(nil) {
			s.follow(*operand, calls)
		}
	}
}

// followParam continues with the argument of the call that has been entered, or else with those of all calls.
func (s *search) followParam(param *ssa.Parameter, calls []*ssa.Call) {
	last := len(calls) - 1
	if last >= 0 && program.Origin(calls[last].Call.StaticCallee()) == param.Parent() {
		n := slices.Index(param.Parent().Params, param)
		s.follow(calls[last].Call.Args[n], calls[:last])
		return
	}

	s.params = append(s.params, param)
	for _, arg := range s.program.Passed(param) {
		s.follow(arg, nil)
	}
}

func (s *search) followLoad(load *ssa.UnOp, calls []*ssa.Call) {
	switch address := load.X.(type) {
	case *ssa.Global:
		if variable(load) != nil || s.pass.ImportObjectFact(address.Object(), new(isStdout)) {
			s.origins = append(s.origins, load)
			return
		}
		s.variables = append(s.variables, variableAt(address))
	case *ssa.FieldAddr:
		s.followVariable(variableAt(address))
		return
	case *ssa.IndexAddr:
		s.follow(address.X, calls)
		return
	case *ssa.Alloc:
		s.followParts(address, calls)
	}

	for _, stored := range s.program.Stored(load.X) {
		s.follow(stored, calls)
	}
}

// followVariable continues with the values of a field, in whichever struct. The fields of a logger are left out,
// because an assignment to one has been followed already.
func (s *search) followVariable(field *types.Var) {
	if field == nil || isOfLogging(field) {
		return
	}

	s.variables = append(s.variables, field.Origin())
	for _, stored := range s.program.StoredInField(field) {
		s.follow(stored, nil)
	}
}

// followParts continues with the elements of a new array, or with the writers that a new struct wraps.
func (s *search) followParts(whole *ssa.Alloc, calls []*ssa.Call) {
	for _, use := range *whole.Referrers() {
		var part ssa.Value
		switch use := use.(type) {
		case *ssa.IndexAddr:
			part = use
		case *ssa.FieldAddr:
			if field := variableAt(use); field != nil && isWriter(field.Type()) {
				part = use
			}
		}
		if part == nil {
			continue
		}

		for _, use := range *part.Referrers() {
			if store, ok := use.(*ssa.Store); ok && store.Addr == part {
				s.follow(store.Val, calls)
			}
		}
	}
}

// followResult continues in the called function. A function of another package is assumed to wrap the writers that it
// is given, as io.MultiWriter does.
func (s *search) followResult(call *ssa.Call, index int, calls []*ssa.Call) {
	if callee := program.Origin(call.Call.StaticCallee()); callee != nil && callee.Blocks != nil {
		for instruction := range program.Instructions(callee) {
			if exit, ok := instruction.(*ssa.Return); ok {
				s.follow(exit.Results[index], append(slices.Clip(calls), call))
			}
		}
		return
	}

	switch object := program.Callee(&call.Call); {
	case object != nil && isOfLogging(object): // Its arguments have been followed already.
		return
	case object != nil && s.pass.ImportObjectFact(object, new(isStdout)):
		s.origins = append(s.origins, call)
	}

	_, isAppend := call.Call.Value.(*ssa.Builtin)
	for _, arg := range call.Call.Args {
		if isAppend || isWriter(arg.Type()) {
			s.follow(arg, calls)
		}
	}
}

// printsInWrite reports whether a value has a Write method that uses standard output.
func (s *search) printsInWrite(box *ssa.MakeInterface) bool {
	write := methodOf(box.X.Type(), "Write")
	if write == nil {
		return false
	}
	f := box.Parent().Prog.FuncValue(write.Origin())
	return f != nil && printing.First(s.pass, program.Use{Func: f}) != nil
}

// variableAt returns the field or package-level variable at an address, or the one that holds the slice with that
// address. Otherwise it returns nil.
func variableAt(address ssa.Value) *types.Var {
	switch a := address.(type) {
	case *ssa.Global:
		v, _ := a.Object().(*types.Var)
		return v
	case *ssa.FieldAddr:
		return program.Field(a.X.Type(), a.Field)
	case *ssa.IndexAddr:
		if load, ok := a.X.(*ssa.UnOp); ok {
			return variableAt(load.X)
		}
	}
	return nil
}

// isWriter reports whether t is a writer, a handler of package slog, or a slice of those.
func isWriter(t types.Type) bool {
	if slice, ok := t.Underlying().(*types.Slice); ok {
		t = slice.Elem()
	}
	return methodOf(t, "Write") != nil || methodOf(t, "WithAttrs") != nil
}

func methodOf(t types.Type, name string) *types.Func {
	member, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	method, _ := member.(*types.Func)
	return method
}
