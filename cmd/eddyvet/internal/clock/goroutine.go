package clock

import (
	"cmp"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// waits is the fact that a function waits on the wall clock.
type waits struct{ reach.Operation }

func (*waits) AFact() {}

// sends is the fact that a function sends a message.
type sends struct{ reach.Operation }

func (*sends) AFact() {}

// startsStray is the fact that a function leads to a goroutine that waits on the wall clock or sends a message.
type startsStray struct{ reach.Operation }

func (*startsStray) AFact() {}

// These rules have no roots, so they report nothing themselves. They export facts, and find the operations of a
// goroutine for [checkGoroutines].
var (
	waiting = reach.Rule{
		Root:        noRoots,
		Instruction: receivesTime,
		Call:        waitingCall,
		Fact: func() (analysis.Fact, *reach.Operation) {
			f := new(waits)
			return f, &f.Operation
		},
	}
	sending = reach.Rule{
		Root: noRoots,
		Call: sendingCall,
		Fact: func() (analysis.Fact, *reach.Operation) {
			f := new(sends)
			return f, &f.Operation
		},
	}
)

func noRoots(*program.Program, *ssa.Function) bool { return false }

// checkGoroutines reports the goroutines of a node that wait on the wall clock or send messages. The work of actor.Do
// may do both.
func checkGoroutines(pass *analysis.Pass) {
	waiting.Check(pass)
	sending.Check(pass)

	strays := reach.Rule{
		Root:    (*program.Program).IsNodeRoot,
		AllUses: true,
		Exempt:  api.Actor + ".Do",
		Use: func(use program.Use) *reach.Operation {
			if !startsGoroutine(use.Site) {
				return nil
			}
			return cmp.Or(waiting.First(pass, use), sending.First(pass, use))
		},
		Fact: func() (analysis.Fact, *reach.Operation) {
			f := new(startsStray)
			return f, &f.Operation
		},
	}
	strays.Check(pass)
}

func startsGoroutine(instruction ssa.Instruction) bool {
	switch i := instruction.(type) {
	case *ssa.Go:
		return true
	case *ssa.Call:
		name := api.Name(program.Callee(&i.Call))
		_, starts := api.Starts[name]
		return starts && !slices.Contains(timers, name) // A timer is reported by itself.
	}
	return false
}

func waitingCall(f *types.Func, _ *ssa.CallCommon) *reach.Operation {
	if name := api.Name(f); name == "time.Sleep" || slices.Contains(timers, name) {
		return wait(name)
	}
	return nil
}

func sendingCall(f *types.Func, _ *ssa.CallCommon) *reach.Operation {
	name := api.Name(f)
	if !api.Emits(name) {
		return nil
	}
	return &reach.Operation{
		Category: "goroutine",
		Problem:  "a goroutine calls " + api.Short(name) + " at a time that the simulation does not control",
		Remedy:   "call it directly, or use task.Each or task.Spawn",
	}
}

// receivesTime recognizes the channel of a ticker or a timer by its type, wherever it was created.
func receivesTime(instruction ssa.Instruction) *reach.Operation {
	var channels []ssa.Value
	switch i := instruction.(type) {
	case *ssa.UnOp:
		if i.Op == token.ARROW {
			channels = append(channels, i.X)
		}
	case *ssa.Select:
		for _, state := range i.States {
			channels = append(channels, state.Chan)
		}
	}

	if slices.ContainsFunc(channels, func(c ssa.Value) bool { return c.Type().String() == "<-chan time.Time" }) {
		return wait("a ticker or timer")
	}
	return nil
}

func wait(with string) *reach.Operation {
	return &reach.Operation{
		Category: "goroutine",
		Problem:  "a goroutine waits on the wall clock with " + with,
		Remedy:   "use actor.SpawnTicker, or task.Spawn and Task.Sleep",
	}
}
