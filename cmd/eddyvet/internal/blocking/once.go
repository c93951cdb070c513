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
	if !slices.Contains(exclusive, name) || len(call.Args) == 0 || !waits(call.Args[len(call.Args)-1], map[*ssa.Function]bool{}) {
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
	if f = program.Origin(f); f == nil || seen[f] {
		return false
	}
	seen[f] = true
	if object, ok := f.Object().(*types.Func); ok && f.Blocks == nil {
		return api.Waits(object)
	}
	for instruction := range program.Instructions(f) {
		call, ok := instruction.(ssa.CallInstruction)
		if !ok {
			continue
		}
		callee := program.Callee(call.Common())
		if callee != nil && call.Common().IsInvoke() && api.Waits(callee) || waits(call.Common().Value, seen) {
			return true
		}
		if api.Name(callee) != api.Task+".Spawn" && slices.ContainsFunc(call.Common().Args, func(arg ssa.Value) bool { return waits(arg, seen) }) {
			return true
		}
	}
	return false
}
