package program

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// This file finds the actors and their handlers. Declarations show them for an actor with a Receive method. For an
// actor of actor.Own, they follow from the package's calls of the functions in [api.Methods].

// A method is a function that a message of type actor.Method calls. It need not be declared as a method.
type method struct {
	argument *ssa.Parameter // nil if it takes only the state
	pos      token.Pos      // for a wrapper, which has no source: the call that makes it a handler
}

// IsState reports whether t, or the type that it points to, is the state of an actor of actor.Own.
func (p *Program) IsState(t types.Type) bool {
	_, ok := p.states[api.TypeName(t)]
	return ok
}

// IsActor reports whether t, or a pointer to it, implements actor.Actor or is the state of an actor of actor.Own.
func (p *Program) IsActor(t types.Type) bool { return p.IsState(t) || api.HasReceive(t) }

// IsHandler reports whether f runs in an actor's goroutine: it takes a Context, as Receive and constructors do, or a
// Task, it handles a message, or it is one of the optional methods of an actor.
func (p *Program) IsHandler(f *ssa.Function) bool {
	if p.IsMethod(f) || api.Mailbox(f.Signature) != nil || api.TakesTask(f.Signature) {
		return true
	}
	return isOptional(f) && p.IsActor(f.Signature.Recv().Type())
}

// isOptional reports whether f is one of the optional methods of an actor. A generic method implements no interface.
func isOptional(f *ssa.Function) bool {
	isPlainMethod := f.Signature.Recv() != nil && f.Signature.TypeParams().Len() == 0
	return isPlainMethod && slices.Contains([]string{"Idle", "Stopped", "View"}, f.Name())
}

// IsMethod reports whether a message of type actor.Method calls f.
func (p *Program) IsMethod(f *ssa.Function) bool {
	_, ok := p.methods[f]
	return ok
}

// Argument returns the parameter in which f gets the argument of an actor.Method, or nil.
func (p *Program) Argument(f *ssa.Function) *ssa.Parameter { return p.methods[f].argument }

// WrapperPos returns the position that stands for one of [Program.Wrappers], and no position for any other function.
func (p *Program) WrapperPos(f *ssa.Function) token.Pos { return p.methods[f].pos }

// HandlersOfState returns the handlers of the actor that owns a state of type t. The state is their first parameter.
func (p *Program) HandlersOfState(t types.Type) []*ssa.Function { return p.states[api.TypeName(t)] }

// IsAsked reports whether task.Ask calls f, and so passes its result to another actor.
func (p *Program) IsAsked(f *ssa.Function) bool { return p.asked[Object(f)] && f.Synthetic == "" }

// Builder returns the call of actor.To or actor.With whose result the function value v is, or nil if v may be anything
// else.
func (p *Program) Builder(v ssa.Value) (to *ssa.Call) {
	sources := 0
	p.values.trace(v, true, map[ssa.Value]bool{}, func(source ssa.Value) {
		sources++
		to, _ = source.(*ssa.Call)
	})

	if sources != 1 {
		return nil
	}
	return to
}

// findStates finds the states of the actors of actor.Own, and their handlers.
func (p *Program) findStates() {
	for _, f := range p.Funcs {
		for instruction := range Instructions(f) {
			if call, ok := instruction.(*ssa.Call); ok {
				p.findStateIn(call)
			}
		}
	}

	for _, f := range p.Funcs {
		if isOptional(f) && p.IsState(f.Signature.Recv().Type()) {
			p.addState(f.Signature.Recv().Type(), f)
		}
	}
}

// findStateIn records the state for which a call returns a constructor, or the handlers that it declares.
func (p *Program) findStateIn(call *ssa.Call) {
	if state := api.StateOfConstructor(call.Type()); state != nil {
		p.addState(state)
	}

	name := api.Name(Callee(&call.Call))
	i, ok := api.Methods[name]
	if !ok {
		return
	}
	p.values.trace(call.Call.Args[i], true, map[ssa.Value]bool{}, func(source ssa.Value) {
		f, ok := source.(*ssa.Function)
		if !ok {
			return
		}

		p.addMethod(f, call.Pos())
		if name == api.Ask && Object(f) != nil {
			p.asked[Object(f)] = true
		}
	})
}

// addState records a state and some of its handlers, unless t is a type parameter or has no name.
func (p *Program) addState(t types.Type, handlers ...*ssa.Function) {
	if name := api.TypeName(t); name != "" {
		p.states[name] = append(p.states[name], handlers...)
	}
}

// addMethod records that the call at pos makes the function value f a handler. For a method, f is a wrapper.
func (p *Program) addMethod(f *ssa.Function, pos token.Pos) {
	params := f.Signature.Params()
	if params.Len() == 0 {
		return
	}
	state := params.At(0).Type()
	f = Origin(f)
	if !slices.Contains(p.HandlersOfState(state), f) {
		p.addState(state, f)
	}

	add := func(handler *ssa.Function, m method) {
		if params.Len() > 1 {
			m.argument = handler.Params[len(handler.Params)-1]
		}
		p.methods[handler] = m
	}

	declared := f
	if object, ok := f.Object().(*types.Func); ok {
		declared = f.Prog.FuncValue(object.Origin())
	}
	hasSource := declared != nil && declared.Blocks != nil
	if hasSource {
		add(declared, method{})
	}

	// The wrapper stands for a method of another package, and places the fields of an embedded type in the state.
	takesState := func(param *ssa.Parameter) bool { return api.TypeName(param.Type()) == api.TypeName(state) }
	needsWrapper := !hasSource || !slices.ContainsFunc(declared.Params, takesState)
	if needsWrapper && f.Blocks != nil && !p.IsMethod(f) {
		add(f, method{pos: pos})
		p.Wrappers = append(p.Wrappers, f)
	}
}
