package memory

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// Use is a use of a Context that only its own actor may make.
type Use struct {
	Access       // Path names the Context; it is the target of nil if the Context does not come from outside
	Certain bool // false for an actor.Scope, which may be a System or a Node, and then any goroutine may use it
	Clock   bool // it only reads the clock, as another actor may
}

// scopeStep leads from an actor.Scope to the memory that stands for its use by another goroutine.
const scopeStep = "/(scope)"

func isContext(v ssa.Value) bool {
	if box, ok := v.(*ssa.MakeInterface); ok {
		v = box.X
	}
	return api.IsContext(v.Type())
}

// passContexts records the Contexts among the arguments of a function that has no summary.
func (f *function) passContexts(callee string, args []ssa.Value) {
	if api.IsConcurrencySafe(callee) {
		return
	}
	for _, arg := range args {
		certain := isContext(arg)
		if certain || api.TypeName(arg.Type()) == api.Actor+".Scope" {
			u := Use{Access: f.here(), Certain: certain, Clock: api.ReadsClock(callee)}
			f.use(useOf(f.eval(arg), u))
		}
	}
}

// useOf returns u as a use of the Context v.
func useOf(v value, u Use) Use {
	u.Path = Path(null)
	v = v.withoutNil()
	if len(v) == 1 && v[0].To.outer() {
		u.Path = v[0].To
	}
	return u
}

// use adds u to the summary, which keeps the first use of each Context.
func (f *function) use(u Use) {
	if v := input(f.fn, u.Path); v != nil && api.IsContext(v.Type()) {
		u.Certain = true
	}

	same := func(other Use) bool {
		return other.Path == u.Path && other.Certain == u.Certain && other.Clock == u.Clock
	}
	if f.final && !slices.ContainsFunc(f.summary.Contexts, same) {
		f.summary.Contexts = append(f.summary.Contexts, u)
	}
}

// contexts returns the callee's uses of Contexts in the caller's names.
func (b *binding) contexts() (uses []Use) {
	for _, u := range b.Contexts {
		uses = append(uses, useOf(b.resolve(u.Path), u))
	}
	return uses
}

// useElsewhere handles a use of a Context by call c, which runs in another goroutine. A constructor's own Context does
// not come from outside.
func (f *function) useElsewhere(u Use, c Callback) {
	s := Share{Access: c.Access, By: c.By, Task: true, Shallow: true, Spawned: c.Spawned}
	if c.Spawned && u.pos.IsValid() {
		s.Access = u.Access
	}

	switch {
	case u.Clock && c.Spawned:
	case !u.Certain && u.Path.outer():
		// A handler that passes its Context as the Scope will find this path among the kept paths.
		s.Path = u.Path + scopeStep
		f.give(s)
	case u.Certain && f.final && (u.Path.outer() || !c.Spawned):
		f.contextLeaves(f.fn, s)
	}
}

// unusedContexts returns the steps to the Contexts that the function value at p captures, but of which it calls only
// methods that another actor may call.
func (f *function) unusedContexts(p Path) (steps []string) {
	b := f.bind(pointerTo(p), nil)
	if b == nil || b.callee == nil {
		return nil
	}

	for i, variable := range b.callee.FreeVars {
		used := slices.ContainsFunc(b.Contexts, func(u Use) bool {
			return u.Path.root() == inputRoot(captured, i) && !u.Clock
		})
		if t := elementType(variable.Type()); t != nil && api.IsContext(t) && !used {
			steps = append(steps, index(i)+deref)
		}
	}
	return steps
}

// contextLeaves reports a Context that another goroutine gets.
func (p *pkg) contextLeaves(in *ssa.Function, s Share) {
	problem := s.By + " takes the Context out of its actor"
	remedy := "pass on Context.Self instead, and use the Context when a message arrives"
	if p.inTask[in] {
		problem = s.By + " takes the Task out of its handler"
		remedy = "use task.Each for concurrent steps, and send only data"
	} else if s.Spawned {
		problem = "the constructor of the new actor runs in that actor's goroutine, but uses the Context of its parent"
		remedy = "use the constructor's own parameter, or use the parent's Context before the call of Spawn"
	}

	if p.inActor[in] {
		p.report("capture", s.Access, problem, remedy)
	}
}
