package memory

import (
	"fmt"
	"go/types"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// This file interprets the messages and the constructors of the actors of actor.Own.

// An actor.Method points to memory whose root ends with methodSuffix, and which has up to three parts.
const (
	methodSuffix = "!"
	handlerStep  = "/0"
	argumentStep = "/1"
	valueStep    = "/2" // the value that is given to actor.With
)

const remedyOfOwn = "create the state inside the constructor, which runs again for each restart and each shard"

// methodMessage returns an actor.Method that calls a handler. argument may be nil.
func (f *function) methodMessage(handler value, argument ssa.Value) value {
	message := f.allocate(local, methodSuffix)
	f.heap.set(message.address(handlerStep), handler)
	if argument != nil {
		f.heap.store(message.address(argumentStep), f.eval(argument), argument.Type())
	}
	return message
}

// builtMessage returns the message that builder makes of an argument, or nil unless builder is a result of actor.To
// or actor.With.
func (f *function) builtMessage(builder, argument ssa.Value) value {
	to := f.program.Builder(builder)
	if to == nil {
		return nil
	}

	// The values of another function mean nothing in this one, except for constants.
	handler := to.Call.Args[0]
	if _, constant := handler.(*ssa.Function); !constant && to.Parent() != f.fn {
		return f.methodMessage(nil, argument)
	}

	message := f.methodMessage(f.eval(handler), argument)
	if api.Name(program.Callee(&to.Call)) == api.With && to.Parent() == f.fn {
		bound := to.Call.Args[1]
		f.heap.store(message.address(valueStep), f.eval(bound), bound.Type())
	}
	return message
}

// ask interprets the send of a call of task.Ask.
func (f *function) ask(to, handler, body ssa.Value) {
	if t := api.MessageOfRef(to.Type()); t != nil {
		f.send(f.methodMessage(f.eval(handler), body), t, "the request", false)
	}
}

// sendResult gives away the result of a method that task.Ask calls. Unlike node.Serve, that does not encode it.
func (f *function) sendResult(exit *ssa.Return) {
	if len(exit.Results) == 2 && f.program.IsAsked(f.fn) {
		f.send(f.eval(exit.Results[0]), exit.Results[0].Type(), "the result for task.Ask", false)
	}
}

// handlerOf returns the function that a message calls, or nil if it is not an actor.Method with a known function.
func (f *function) handlerOf(message value) *ssa.Function {
	if len(message) != 1 || !strings.HasSuffix(string(message[0].To), methodSuffix) {
		return nil
	}

	handlers := f.heap.content(message[0].To + handlerStep)
	if len(handlers) != 1 {
		return nil
	}
	return f.functions[handlers[0].To.functionName()]
}

// argumentRoot returns the root by which senders and the receiver name the argument of a handler. It is the same for a
// method and its wrappers.
func argumentRoot(handler *ssa.Function) string {
	name := program.Origin(handler).String()
	if object, ok := handler.Object().(*types.Func); ok {
		name = api.Name(object.Origin())
	}
	return strings.ReplaceAll(name, "/", ".") + methodSuffix
}

// lendState lends v, which points to a new actor's state of type t, to the handlers of that actor. t may be nil.
func (f *function) lendState(v value, t types.Type) {
	if t == nil {
		return
	}
	for _, handler := range f.program.HandlersOfState(t) {
		f.lend(v, loan{borrower: handler, as: inputRoot(param, 0), pos: f.at.Pos()})
	}
}

// lendResult lends the state that a constructor for actor.Own returns.
func (f *function) lendResult(exit *ssa.Return) {
	if len(exit.Results) == 1 && api.ContextParam(f.fn.Signature) != nil {
		f.lendState(f.eval(exit.Results[0]), exit.Results[0].Type())
	}
}

// own interprets a call of actor.Own. It reports a constructor that returns a state from outside, and records the parts
// of a new state that come from outside, for [pkg.checkInherited].
func (f *function) own(constructor ssa.Value) {
	b := f.bind(f.eval(constructor), nil)
	signature, ok := constructor.Type().Underlying().(*types.Signature)
	if b == nil || !ok || !f.final {
		return
	}

	root := typeRoot(signature.Results().At(0).Type())
	exit := &heap{cells: b.Cells}
	exit.reachable(b.Results.part(index(0)), func(p Path, way string, _ bool) {
		switch {
		case p[0] != captured && p[0] != global:
		case way == deref:
			problem := "the constructor for actor.Own returns a state that is created outside it"
			f.report("capture", f.here(), problem, remedyOfOwn)
		default:
			s := Share{Access: f.here()}
			s.Path = Path(root + strings.TrimPrefix(way, deref))
			f.inherited = append(f.inherited, s)
		}
	})
}

// checkInherited reports the constructors for actor.Own whose state has a part from outside that a handler modifies.
func (p *pkg) checkInherited(stateWrites []Access) {
	for _, s := range p.inherited {
		if w, ok := firstConflict(s, stateWrites); ok {
			problem := fmt.Sprintf("%s is created outside the constructor for actor.Own, and the actor modifies it (%s)",
				stateText(s.Path), p.where(w))
			p.report("capture", s.Access, problem, remedyOfOwn)
		}
	}
}

// isContextOf reports whether a path of handler f leads to the actor's Context: from a parameter or a captured
// variable, or through the field in which the state stores it.
func isContextOf(f *ssa.Function, p Path) bool {
	v := input(f, p)
	if v == nil {
		return false
	}
	if api.IsContext(v.Type()) {
		return true
	}

	self := api.SelfField(v.Type())
	if self == nil {
		return false
	}
	_, inside := p.below(p.root() + Path(deref+"/"+self.Name()+deref))
	return inside
}
