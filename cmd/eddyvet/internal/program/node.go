package program

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// This file finds a node's code, which is whatever its service function may cause to run, in any goroutine.

// Use is an instruction that may cause a function to run, now or later.
type Use struct {
	Site ssa.Instruction
	Func *ssa.Function
}

// Pos returns the position of the use. For an implicit conversion, it is the position of the enclosing function.
func (u Use) Pos() token.Pos {
	if u.Call() != nil {
		return u.Site.Pos()
	}
	return cmp.Or(u.Site.Pos(), u.Site.Parent().Pos())
}

// Call returns the call that the instruction makes, or nil.
func (u Use) Call() *ssa.CallCommon {
	if site, ok := u.Site.(ssa.CallInstruction); ok {
		return site.Common()
	}
	return nil
}

// Uses returns the functions that f calls, starts or uses as values, and the handlers of the actors that it creates.
func (p *Program) Uses(f *ssa.Function) []Use { return p.uses[f] }

// CallsAsUses returns the uses of f that are its [Program.Calls].
func (p *Program) CallsAsUses(f *ssa.Function) (uses []Use) {
	for _, call := range p.calls[f] {
		uses = append(uses, Use{call.Site, call.Callee})
	}
	return uses
}

// InNode reports whether a chain of uses in this package leads to f from a function for which IsNodeRoot is true.
func (p *Program) InNode(f *ssa.Function) bool { return p.inNode[f] }

// IsNodeRoot reports whether f is a node's code by its declaration: it takes a Node or a Task.
func (*Program) IsNodeRoot(f *ssa.Function) bool {
	return api.TakesNode(f.Signature) || api.TakesTask(f.Signature)
}

func (p *Program) markNode(f *ssa.Function) {
	if !p.inNode[f] {
		p.inNode[f] = true
		for _, use := range p.uses[f] {
			p.markNode(use.Func)
		}
	}
}

// findUses finds the uses of f and of the functions that it uses, once.
func (r *resolver) findUses(f *ssa.Function) {
	if _, started := r.program.uses[f]; started {
		return
	}
	r.resolve(f)

	uses := r.program.CallsAsUses(f)
	for instruction := range Instructions(f) {
		for _, used := range r.usedBy(instruction) {
			use := Use{Site: instruction, Func: Origin(used)}
			if used != nil && !slices.Contains(uses, use) {
				uses = append(uses, use)
			}
		}
	}

	r.program.uses[f] = uses
	for _, use := range uses {
		r.findUses(use.Func)
	}
}

// usedBy returns the functions that an instruction starts or uses as values, and the handlers of an actor that it
// creates.
func (r *resolver) usedBy(instruction ssa.Instruction) (used []*ssa.Function) {
	switch i := instruction.(type) {
	case *ssa.MakeClosure: // The instructions that use its result count instead.
		return nil
	case *ssa.MakeInterface:
		used = r.handlersOf(i)
	case *ssa.Call:
		if state := api.StateOfConstructor(i.Type()); state != nil {
			used = slices.Clone(r.program.HandlersOfState(state))
		}
	case *ssa.Go:
		r.followGoArguments(i)
		used = r.started[i]
	}

	for _, operand := range instruction.Operands(nil) {
		switch v := (*operand).(type) {
		case *ssa.Function:
			used = append(used, v)
		case *ssa.MakeClosure:
			used = append(used, v.Fn.(*ssa.Function))
		}
	}
	return used
}

// followGoArguments adds the arguments of a go statement to the functions that it starts, if the goroutine captures
// their parameters and calls them.
func (r *resolver) followGoArguments(statement *ssa.Go) {
	for _, f := range r.started[statement] {
		r.resolve(f)
		for _, param := range r.invoked[f] {
			if param.Parent() != f {
				r.follow(statement.Parent(), statement, param, true)
			}
		}
	}
}

// handlersOf returns the handlers of the actor that is converted to an interface, or nil if the value is no actor.
func (r *resolver) handlersOf(box *ssa.MakeInterface) []*ssa.Function {
	t := box.X.Type()
	if !api.HasReceive(t) {
		return nil
	}

	receive, _, _ := types.LookupFieldOrMethod(t, true, nil, "Receive")
	handlers := []*ssa.Function{box.Parent().Prog.FuncValue(receive.(*types.Func).Origin())}

	isState := func(param *ssa.Parameter) bool { return api.TypeName(param.Type()) == api.TypeName(t) }
	for _, f := range r.program.Funcs {
		if slices.ContainsFunc(f.Params, isState) && r.program.IsHandler(f) {
			handlers = append(handlers, f)
		}
	}
	return handlers
}
