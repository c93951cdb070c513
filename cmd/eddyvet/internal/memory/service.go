package memory

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// This file finds the memory that all nodes of a simulation share: package-level variables, and whatever the service
// function captures.

// serviceCategory is the category of this file's findings, which belong to the rule "globals".
const serviceCategory = "service"

// A loan is memory from outside a function that it makes available to a borrower: a handler of a new actor, a function
// literal, or a method behind an interface. The borrower's writes are not part of the function's summary.
type loan struct {
	path     Path
	borrower *ssa.Function
	as       Path      // the borrower's name for the memory
	pos      token.Pos // stands for the borrower's writes if it is in another package
}

// loansMax bounds the loans of one function.
const loansMax = 1024

// lend records a loan of the outer memory that v refers to. l.as is the borrower's name for v.
func (f *function) lend(v value, l loan) {
	if !f.final {
		return
	}
	if !f.program.InNode(f.fn) && !f.program.IsNodeRoot(f.fn) {
		return
	}

	f.heap.reachable(v, func(p Path, way string, _ bool) {
		part := loan{p, l.borrower, l.as + Path(way), l.pos}
		if all := f.summary.loans; p.outer() && len(all) < loansMax && !slices.Contains(all, part) {
			f.summary.loans = append(all, part)
		}
	})
}

// lendReceiver lends v to the methods and handlers that the current instruction uses. v is an actor, or the interface
// value of a call.
func (f *function) lendReceiver(v ssa.Value) {
	for _, use := range f.program.Uses(f.fn) {
		if use.Site != f.at || use.Func.Signature.Recv() == nil {
			continue
		}

		isState := func(p *ssa.Parameter) bool {
			return api.HasReceive(p.Type()) && typeRoot(p.Type()) == typeRoot(v.Type())
		}
		i := max(0, slices.IndexFunc(use.Func.Params, isState))
		f.lend(f.eval(v), loan{borrower: use.Func, as: inputRoot(param, i), pos: use.Pos()})
	}
}

// applyLoans records the loans of the callee as loans of the caller.
func (b *binding) applyLoans() {
	for _, l := range b.loans {
		l.as = Path(strings.TrimSuffix(string(l.as), deref))
		b.f.lend(b.resolve(l.path), l)
	}
}

// writesWithLoans returns the writes of f and of its borrowers to memory with the given kind of root.
func (p *pkg) writesWithLoans(f *ssa.Function, kind byte) []Access {
	s := p.summaryOf(f)
	if s == nil {
		return nil
	}

	writes := slices.DeleteFunc(slices.Clone(s.Writes), func(w Access) bool { return w.Path[0] != kind })
	for _, l := range s.loans {
		if l.path[0] != kind || p.summaryOf(l.borrower) == nil {
			continue
		}
		for _, w := range p.summaryOf(l.borrower).Writes {
			if steps, ok := w.Path.below(l.as); ok {
				w.Path = l.path + Path(steps)
				w.pos = cmp.Or(w.pos, l.pos)
				writes = append(writes, w)
			}
		}
	}
	return writes
}

// checkServices reports the writes of a node's code to shared memory, except for those that [pkg.checkGlobals] reports.
func (p *pkg) checkServices() {
	roots := slices.DeleteFunc(slices.Clone(p.program.Funcs), func(f *ssa.Function) bool {
		return !p.program.IsNodeRoot(f) || p.ignore.Covers("globals", f.Pos())
	})
	uses := func(f *ssa.Function) []program.Use {
		return slices.DeleteFunc(slices.Clone(p.program.Uses(f)), fillsTableOnce)
	}
	p.visit(roots, uses, func(f *ssa.Function, _ []string) {
		for _, w := range p.writesWithLoans(f, global) {
			name := w.Path[1:].root()
			p.reportShared(w, "package-level variable "+string(name)+" is modified")
		}
	})

	for _, f := range p.program.Funcs {
		if p.program.InNode(f) || p.ignore.Covers("globals", f.Pos()) { // A node's own closures are not shared.
			continue
		}
		for instruction := range program.Instructions(f) {
			if made, ok := instruction.(*ssa.MakeClosure); ok && api.IsService(made.Fn.(*ssa.Function).Signature) {
				p.checkServiceCaptures(made)
			}
		}
	}
}

// fillsTableOnce reports whether a function is passed to a package-level sync.Once, and captures no variable. What it
// stores then cannot depend on the node that happens to run it.
func fillsTableOnce(use program.Use) bool {
	call := use.Call()
	if call == nil || call.IsInvoke() || api.Name(program.Callee(call)) != "sync.Once.Do" || len(use.Func.FreeVars) > 0 {
		return false
	}

	once := call.Args[0]
	for {
		switch v := once.(type) {
		case *ssa.FieldAddr:
			once = v.X
		case *ssa.UnOp:
			once = v.X
		default:
			_, isGlobal := once.(*ssa.Global)
			return isGlobal
		}
	}
}

// checkServiceCaptures checks a service function that is a function literal or a method value.
func (p *pkg) checkServiceCaptures(made *ssa.MakeClosure) {
	service := made.Fn.(*ssa.Function)
	for _, w := range p.writesWithLoans(service, captured) {
		w.pos = cmp.Or(w.pos, made.Pos())
		p.reportShared(w, describeInput(service, w.Path)+" is created outside the service function and modified")
	}
}

func (p *pkg) reportShared(w Access, problem string) {
	if w.pos.IsValid() {
		w.Chain = slices.Compact(slices.Clone(w.Chain))
		p.report(serviceCategory, w, problem,
			"all nodes in a simulation share it; create it in the service function or in an actor's constructor")
	}
}
