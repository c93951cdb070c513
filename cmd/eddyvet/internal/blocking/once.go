package blocking

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// exclusive are the functions that make other callers block while their last argument runs.
var exclusive = []string{
	"sync.Once.Do", "sync.OnceFunc", "sync.OnceValue", "sync.OnceValues", "golang.org/x/sync/singleflight.Group.Do",
}

// once returns an operation if a call makes others block while a task waits. The task can then never continue.
func once(name string, call *ssa.CallCommon) *reach.Operation {
	if !slices.Contains(exclusive, name) || len(call.Args) == 0 {
		return nil
	}
	work := call.Args[len(call.Args)-1]
	if !waits(work, map[*ssa.Function]bool{}) {
		return nil
	}

	const remedy = "let an actor own the state that says whether the work has been done, or do it in task.Spawn"
	problem := api.Short(name) + " runs a function that waits, so a second caller blocks all tasks for ever"
	return &reach.Operation{Problem: problem, Remedy: remedy, InTask: remedy}
}

// waits reports whether v is a function that waits in package task, itself or in the functions that it names.
func waits(v ssa.Value, seen map[*ssa.Function]bool) bool {
	if closure, ok := v.(*ssa.MakeClosure); ok {
		v = closure.Fn
	}
	f, _ := v.(*ssa.Function)
	f = program.Origin(f)
	if f == nil || seen[f] {
		return false
	}
	seen[f] = true

	if object, ok := f.Object().(*types.Func); ok && f.Blocks == nil {
		return api.Waits(object)
	}
	for instruction := range program.Instructions(f) {
		if call, ok := instruction.(ssa.CallInstruction); ok && callWaits(call.Common(), seen) {
			return true
		}
	}
	return false
}

// callWaits reports whether the callee or a function argument of a call waits. The argument of task.Spawn does not
// count, because it runs in another task.
func callWaits(call *ssa.CallCommon, seen map[*ssa.Function]bool) bool {
	callee := program.Callee(call)
	switch {
	case callee != nil && call.IsInvoke() && api.Waits(callee):
		return true
	case waits(call.Value, seen):
		return true
	case api.Name(callee) == api.Task+".Spawn":
		return false
	}
	return slices.ContainsFunc(call.Args, func(arg ssa.Value) bool { return waits(arg, seen) })
}
