// Package reach finds the forbidden operations that handlers reach through calls, also across packages.
package reach

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/program"
)

// Requires are the analyzers that an analyzer with a [Rule] must require.
var Requires = []*analysis.Analyzer{program.Analyzer, ignore.Analyzer}

// Operation is something that a handler must not do.
type Operation struct {
	Problem string   // such as "time.Sleep blocks the actor"
	Remedy  string   // what to do instead
	InTask  string   // what a task should do instead
	Chain   []string // the functions that lead to it, outermost first
	Where   string   // its position, if it is in another package
}

func (o *Operation) String() string { return o.Problem }

// Message returns the text of a report.
func (o *Operation) Message() string {
	chain := strings.Join(o.Chain, " -> ")
	if o.Where != "" {
		chain += " at " + o.Where
	}
	return fmt.Sprintf("%s, in %s: %s", o.Problem, chain, o.Remedy)
}

// Rule defines the operations of one analyzer.
type Rule struct {
	// Root reports whether the search starts at f.
	Root func(f *ssa.Function) bool
	// Exempt names a function of the runtime whose function arguments the search does not enter. It may be empty.
	Exempt string
	// Instruction returns the operation that an instruction is, or nil. It may be nil.
	Instruction func(ssa.Instruction) *Operation
	// Call returns the operation that a call of f is, or nil.
	Call func(f *types.Func, call *ssa.CallCommon) *Operation
	// Fact returns a new fact of the analyzer, and the Operation inside it. Analyzers cannot share a type of fact.
	Fact func() (analysis.Fact, *Operation)
	// Fix returns the suggested fixes for the operation at pos. It may be nil.
	Fix func(pass *analysis.Pass, pos token.Pos) []analysis.SuggestedFix
}

// Run reports each operation that a root reaches, once, with the shortest chain of calls. It exports a fact for each
// other exported function that reaches one.
func (r Rule) Run(pass *analysis.Pass) (any, error) {
	s := search{rule: r, pass: pass}
	s.program = pass.ResultOf[program.Analyzer].(*program.Program)
	s.ignore = pass.ResultOf[ignore.Analyzer].(*ignore.Set)
	var roots []*ssa.Function
	for _, f := range s.program.Funcs {
		if s.ignored(f.Pos()) && strings.HasSuffix(pass.Fset.Position(f.Pos()).Filename, "_test.go") {
			continue
		}
		if r.Root(f) {
			roots = append(roots, f)
		} else if object := program.Object(f); object != nil && object.Exported() {
			s.export(f, object)
		}
	}
	reported := map[token.Pos]bool{}
	s.from(roots, func(pos token.Pos, o Operation) bool {
		if !reported[pos] {
			reported[pos] = true
			d := analysis.Diagnostic{Pos: pos, Message: o.Message()}
			if r.Fix != nil {
				d.SuggestedFixes = r.Fix(pass, pos)
			}
			ignore.Report(pass, d)
		}
		return true
	})
	return nil, nil
}

type search struct {
	rule    Rule
	pass    *analysis.Pass
	program *program.Program
	ignore  *ignore.Set
}

func (s search) ignored(pos token.Pos) bool { return s.ignore.Covers(s.pass.Analyzer.Name, pos) }

func (s search) export(f *ssa.Function, object *types.Func) {
	s.from([]*ssa.Function{f}, func(pos token.Pos, found Operation) bool {
		fact, o := s.rule.Fact()
		*o = found
		o.Chain[0] = s.pass.Pkg.Name() + "." + o.Chain[0]
		if o.Where == "" {
			o.Where = program.Where(s.pass.Fset, pos)
		}
		s.pass.ExportObjectFact(object, fact)
		return false
	})
}

// from searches breadth first, and calls found for each operation until it returns false.
func (s search) from(roots []*ssa.Function, found func(token.Pos, Operation) bool) {
	type step struct {
		f     *ssa.Function
		chain []string
		site  token.Pos // the position of the call to f; it is used for wrappers, which have no source
		task  bool      // the chain begins in a task
	}
	var queue []step
	seen := map[*ssa.Function]bool{}
	for _, f := range roots {
		queue, seen[f] = append(queue, step{f, []string{program.Label(f)}, f.Pos(), api.TakesTask(f.Signature)}), true
	}
	for ; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		stop := func(pos token.Pos, o *Operation) bool {
			if o == nil || s.ignored(pos) {
				return false
			}
			o.Chain = slices.Concat(at.chain, o.Chain)
			if at.task {
				o.Remedy = o.InTask
			}
			return !found(cmp.Or(pos, at.site), *o)
		}
		for instruction := range program.Instructions(at.f) {
			if stop(instruction.Pos(), s.operation(instruction)) {
				return
			}
		}
		for _, call := range s.program.Calls(at.f) {
			if s.rule.Exempt != "" && api.Name(program.Callee(call.Site.Common())) == s.rule.Exempt {
				continue
			}
			pos := call.Site.Pos()
			if call.Callee.Blocks == nil {
				if stop(pos, s.external(call)) {
					return
				}
			} else if !seen[call.Callee] && !s.ignored(pos) {
				seen[call.Callee] = true
				chain := at.chain
				if call.Callee.Synthetic == "" {
					chain = append(slices.Clip(chain), program.Label(call.Callee))
				}
				queue = append(queue, step{call.Callee, chain, cmp.Or(pos, at.site), at.task})
			}
		}
	}
}

func (s search) operation(instruction ssa.Instruction) *Operation {
	if call, ok := instruction.(*ssa.Call); ok && call.Call.IsInvoke() {
		return s.rule.Call(call.Call.Method, &call.Call)
	}
	if s.rule.Instruction == nil {
		return nil
	}
	return s.rule.Instruction(instruction)
}

// external returns the operation that a function of another package is or reaches.
func (s search) external(call program.Call) *Operation {
	object := program.Object(call.Callee)
	if object == nil {
		return nil
	}
	if fact, o := s.rule.Fact(); s.pass.ImportObjectFact(object, fact) {
		return o
	}
	return s.rule.Call(object, call.Site.Common())
}
