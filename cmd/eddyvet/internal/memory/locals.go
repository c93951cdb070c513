package memory

import (
	"cmp"
	"fmt"
	"go/token"
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// This file checks that the functions which take a *task.Task own only their local variables.

const remedyOfLocals = "keep the state in an actor, and reach it with task.Call or Ref.Send"

// checkTasks checks the function literals and method values for tasks that f creates. Whatever they capture outlives a
// request, unless f itself runs in a task and calls them there.
func (f *function) checkTasks(exit *heap) {
	for f.at = range program.Instructions(f.fn) {
		made, ok := f.at.(*ssa.MakeClosure)
		if !ok {
			continue
		}
		fn := made.Fn.(*ssa.Function)
		if !api.TakesTask(fn.Signature) {
			continue
		}

		if !f.inTask[f.fn] || isSpawned(made) {
			f.heap = exit.clone()
			at := Access{Chain: []string{program.Label(fn)}, pos: cmp.Or(made.Pos(), fn.Pos())}
			f.checkCaptures(at, f.eval(made), nil, 0)
		}
	}
}

func isSpawned(made *ssa.MakeClosure) bool {
	return slices.ContainsFunc(*made.Referrers(), func(use ssa.Instruction) bool {
		call, ok := use.(*ssa.Call)
		return ok && api.Name(program.Callee(&call.Call)) == api.Task+".Spawn"
	})
}

// invokeInTask records the accesses of the methods in this package that a task may call through an interface.
func (f *function) invokeInTask(site ssa.CallInstruction, box value, args []value) {
	if !site.Common().IsInvoke() || !f.inTask[f.fn] || !f.final {
		return
	}

	for _, call := range f.program.Calls(f.fn) {
		method := call.Callee
		if call.Site != site || method.Signature.Recv() == nil || method.Name() != site.Common().Method.Name() {
			continue
		}

		receiver := box
		if t := method.Signature.Recv().Type(); !isReference(t) {
			receiver = f.load(box, t)
		}
		if b := f.bind(f.eval(method), append([]value{receiver}, args...)); b != nil {
			b.applyAccesses()
		}
	}
}

// checkSpawned reports a function for task.Spawn that uses a Task or a Context other than its own parameter.
func (f *function) checkSpawned(run value) {
	for _, r := range run {
		b := f.bind(value{r}, nil)
		if b == nil || !f.final {
			continue
		}

		for _, u := range b.Contexts {
			if u.Certain && u.Path[0] == captured {
				u.pos = cmp.Or(u.pos, f.at.Pos())
				problem := "the function for task.Spawn runs in an actor of its own, " +
					"but uses the Task or Context of another function"
				f.report("capture", u.Access, problem, "use the Task that is its parameter")
			}
		}
	}
}

// checkCaptures reports the writes of a task to captured memory, and records its reads for [pkg.checkTaskReads]. callee
// is the task's function, or a captured function that it calls.
func (f *function) checkCaptures(at Access, callee value, args []value, nesting int) {
	for _, r := range callee {
		b := f.bind(value{r}, args)
		if b == nil {
			continue
		}

		f.checkCapturedWrites(b, at.pos)
		for _, p := range slices.Sorted(maps.Keys(b.Reads)) {
			for _, at.Path = range b.stateNames(p) {
				f.taskReads = append(f.taskReads, Share{Access: at, Shallow: b.Reads[p]})
			}
		}

		for _, c := range b.Callbacks {
			if c.Method == "" && nesting < nestingMax {
				f.checkCaptures(at, b.resolve(c.Path), b.arguments(c), nesting+1)
			}
		}
	}
}

// checkCapturedWrites reports the writes of a task's function to memory that it has captured. A write in another
// package is reported at taskPos.
func (f *function) checkCapturedWrites(b *binding, taskPos token.Pos) {
	for _, w := range b.Writes {
		if w.Path[0] == global || w.Path[0] == received || len(b.resolve(w.Path).withoutNil()) == 0 {
			continue
		}

		w.pos = cmp.Or(w.pos, taskPos)
		w.Chain = slices.Compact(slices.Clone(w.Chain))
		problem := "a task modifies " + describeInput(b.callee, w.Path) + ", which is not one of its local variables"
		f.report("locals", w, problem, remedyOfLocals)
	}
}

// describeInput returns f's name for memory, for a report.
func describeInput(f *ssa.Function, p Path) string {
	if f == nil || input(f, p) == nil {
		return "memory"
	}

	v := input(f, p)
	_, steps := p.split()
	if f.Synthetic != "" { // v is the receiver of a method value.
		return stateText(Path(typeRoot(v.Type()) + steps))
	}
	return stateText(Path("." + v.Name() + steps))
}

// stateNames returns the names under which actors may know the memory that the callee calls p; see [pkg.stateName].
func (b *binding) stateNames(p Path) (names []Path) {
	if b.callee != nil && p[0] == captured {
		names = append(names, b.f.stateName(b.callee, p))
	}

	given := b.f.heap.given
	for _, r := range b.resolve(p).withoutNil() {
		names = append(names, b.f.actorState(r.To))
		for _, start := range slices.Sorted(maps.Keys(given)) {
			if steps, ok := r.To.below(start); ok && given[start].As != "" {
				names = append(names, given[start].As+Path(steps))
			}
		}
	}

	return slices.DeleteFunc(names, func(name Path) bool { return name == "" })
}

// checkTaskReads reports the tasks that read memory which an actor modifies. entries are as in [pkg.checkState].
func (p *pkg) checkTaskReads(entries []*ssa.Function) {
	outsideTasks := slices.DeleteFunc(slices.Clone(entries), func(f *ssa.Function) bool { return p.inTask[f] })
	writes := p.stateWrites(outsideTasks)
	for _, read := range p.taskReads {
		if w, ok := firstConflict(read, writes); ok {
			problem := fmt.Sprintf("a task reads %s, which an actor modifies (%s)", stateText(read.Path), p.where(w))
			p.report("locals", read.Access, problem, remedyOfLocals)
		}
	}
}
