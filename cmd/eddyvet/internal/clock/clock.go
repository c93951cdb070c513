// Package clock reports handlers that use the wall clock or global randomness.
package clock

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ast/astutil"
	"golang.org/x/tools/go/ssa"
	"golang.org/x/tools/go/types/typeutil"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// Analyzer is the rule "clock".
var Analyzer = &analysis.Analyzer{
	Name: "clock",
	Doc: `report the wall clock and global randomness in actors

A simulation is deterministic only if actors get time and randomness from their
Context. The rule reports time.Now, the timers of packages time and context,
and the global generators of math/rand and crypto/rand, in handlers,
constructors and functions of type node.Service. With -fix, it replaces the
calls that have an equivalent in a Context that is in scope.

In handlers and in a node, it reports package uuid and the common libraries for
unique IDs. In a node, it also reports goroutines that sleep, wait for a ticker
or timer, or send messages. A simulation does not wait for them.`,
	Requires:  reach.Requires,
	FactTypes: []analysis.Fact{new(nondeterministic), new(makesID), new(waits), new(sends), new(startsStray)},
	Run:       run,
}

func run(pass *analysis.Pass) (any, error) {
	clockAndRandomness.Check(pass)
	ids.Check(pass)
	checkGoroutines(pass)
	return nil, nil
}

// clockAndRandomness reports the wall clock and global randomness in handlers and service functions.
var clockAndRandomness = reach.Rule{
	Root: func(p *program.Program, f *ssa.Function) bool { return p.IsHandler(f) || api.IsService(f.Signature) },
	Call: call,
	Fix:  fix,
	Fact: func() (analysis.Fact, *reach.Operation) {
		f := new(nondeterministic)
		return f, &f.Operation
	},
}

// timers are the functions that start a timer on the wall clock.
var timers = []string{
	"time.After", "time.AfterFunc", "time.NewTimer", "time.NewTicker", "time.Tick",
	"context.WithTimeout", "context.WithDeadline",
}

// nondeterministic is the fact that a function uses the wall clock or global randomness.
type nondeterministic struct{ reach.Operation }

func (*nondeterministic) AFact() {}

func call(f *types.Func, _ *ssa.CallCommon) *reach.Operation {
	name := api.Name(f)
	operation := func(problem, remedy, inTask string) *reach.Operation {
		return &reach.Operation{Problem: api.Short(name) + " " + problem, Remedy: remedy, InTask: inTask}
	}

	switch {
	case name == "time.Now" || name == "time.Since" || name == "time.Until":
		return operation("reads the wall clock", "use Context.Now or Context.Elapsed", "use Task.Now or Task.Elapsed")
	case slices.Contains(timers, name):
		return operation("uses the wall clock",
			"use Context.After or actor.SpawnTicker", "use Task.Sleep or Task.SetTimeout")
	case isRandom(f, name):
		o := operation("ignores the simulation's seed", "use Context.Rand", "use Task.Rand")
		o.Category = "random"
		return o
	}
	return nil
}

func isRandom(f *types.Func, name string) bool {
	if name == "" || f.Signature().Recv() != nil {
		return false
	}

	switch f.Pkg().Path() {
	case "math/rand", "math/rand/v2":
		return !strings.HasPrefix(f.Name(), "New")
	case "crypto/rand":
		return true
	case "hash/maphash":
		return f.Name() == "MakeSeed"
	case "github.com/google/uuid":
		return f.Name() == "New" || f.Name() == "NewString" || f.Name() == "NewRandom" || f.Name() == "NewV7"
	}
	return false
}

// fix rewrites the call at pos to use the Context of the enclosing function.
func fix(pass *analysis.Pass, pos token.Pos) []analysis.SuggestedFix {
	for _, file := range pass.Files {
		if pos < file.FileStart || pos > file.FileEnd {
			continue
		}

		path, _ := astutil.PathEnclosingInterval(file, pos, pos+1)
		call, ok := path[0].(*ast.CallExpr)
		context := contextInScope(pass, path, pos)
		if !ok || context == "" {
			return nil
		}

		text := replacement(typeutil.StaticCallee(pass.TypesInfo, call), context)
		if text == "" {
			return nil
		}
		function := api.WithoutTypeArguments(call.Fun)
		edit := analysis.TextEdit{Pos: function.Pos(), End: function.End(), NewText: []byte(text)}
		return []analysis.SuggestedFix{{Message: "Use " + text, TextEdits: []analysis.TextEdit{edit}}}
	}
	return nil
}

// replacement returns the equivalent of f that uses the Context with the given name, or "" if there is none.
func replacement(f *types.Func, context string) string {
	switch name := api.Name(f); {
	case name == "time.Now":
		return context + ".Now"
	case name == "time.Since":
		return context + ".Now().Sub"
	case strings.HasPrefix(name, "math/rand/v2."):
		return context + ".Rand()." + f.Name()
	case name == "math/rand.Intn":
		return context + ".Rand().IntN"
	case name == "math/rand.Float64" || name == "math/rand.Shuffle" || name == "math/rand.Perm":
		return context + ".Rand()." + f.Name()
	}
	return ""
}

// contextInScope returns an expression for the Context at pos, or "". The innermost function that takes a Context or
// the state of an actor of actor.Own decides, because the functions around it may run in another actor.
func contextInScope(pass *analysis.Pass, path []ast.Node, pos token.Pos) string {
	ifVisible := func(v *types.Var, expression string) string {
		if _, visible := pass.Pkg.Scope().Innermost(pos).LookupParent(v.Name(), pos); visible != v {
			return ""
		}
		return expression
	}

	for _, n := range path {
		var t types.Type
		switch n := n.(type) {
		case *ast.FuncLit:
			t = pass.TypesInfo.TypeOf(n)
		case *ast.FuncDecl:
			t = pass.TypesInfo.TypeOf(n.Name)
		default:
			continue
		}

		signature := t.(*types.Signature)
		if param := api.ContextParam(signature); param != nil {
			return ifVisible(param, param.Name())
		}
		if state := stateParam(pass, signature); state != nil {
			self := api.SelfField(state.Type())
			if self == nil || self.Pkg() != pass.Pkg {
				return ""
			}
			return ifVisible(state, state.Name()+"."+self.Name())
		}
	}
	return ""
}

// stateParam returns the receiver or the first parameter that is the state of an actor of actor.Own, or nil.
func stateParam(pass *analysis.Pass, f *types.Signature) *types.Var {
	p := pass.ResultOf[program.Analyzer].(*program.Program)
	for _, v := range slices.AppendSeq([]*types.Var{f.Recv()}, f.Params().Variables()) {
		if v != nil && p.IsState(v.Type()) {
			return v
		}
	}
	return nil
}
