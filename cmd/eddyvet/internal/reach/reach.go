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
	Category string   // the category of its diagnostic; it may be empty
	Problem  string   // such as "time.Sleep blocks the actor"
	Remedy   string   // what to do instead
	InTask   string   // what a task should do instead, if that differs
	Chain    []string // the functions that lead to it, outermost first
	Where    string   // its position, if it is in another package or goroutine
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
	Root func(p *program.Program, f *ssa.Function) bool
	// AllUses makes the search follow [program.Program.Uses], and not only calls.
	AllUses bool
	// Exempt names a function of the runtime whose function arguments the search does not enter. It may be empty.
	Exempt string
	// Instruction returns the operation that an instruction is, or nil. It may be nil.
	Instruction func(ssa.Instruction) *Operation
	// Call returns the operation that a call of f is, or nil. It may be nil. With AllUses, so may its argument call.
	Call func(f *types.Func, call *ssa.CallCommon) *Operation
	// Use returns the operation that a use of a function is, or nil. It may be nil.
	Use func(program.Use) *Operation
	// Fact returns a new fact of the analyzer, and the Operation inside it. Analyzers cannot share a type of fact.
	Fact func() (analysis.Fact, *Operation)
	// Fix returns the suggested fixes for the operation at pos. It may be nil.
	Fix func(pass *analysis.Pass, pos token.Pos) []analysis.SuggestedFix
}

// Run is [Rule.Check] as the function of an analyzer.
func (r Rule) Run(pass *analysis.Pass) (any, error) {
	r.Check(pass)
	return nil, nil
}

// Check reports each operation that a root reaches, once, with the shortest chain of calls. It exports a fact for each
// other exported function that reaches one.
func (r Rule) Check(pass *analysis.Pass) {
	s := r.search(pass)

	var roots []*ssa.Function
	for _, f := range s.program.Funcs {
		// A handler in a test file is no root, or its calls would lead to reports in the package's other files. A
		// comment on the line of any other function covers only that line, so its body is still searched.
		if s.ignored(f.Pos()) && strings.HasSuffix(pass.Fset.Position(f.Pos()).Filename, "_test.go") {
			continue
		}
		if r.Root(s.program, f) {
			roots = append(roots, f)
		} else if object := program.Object(f); object != nil && object.Exported() {
			s.export(f, object)
		}
	}

	for _, f := range s.program.Wrappers {
		if r.Root(s.program, f) && !s.ignored(s.program.WrapperPos(f)) {
			roots = append(roots, f)
		}
	}

	reported := map[token.Pos]bool{}
	s.from(roots, func(pos token.Pos, o Operation) bool {
		if !reported[pos] {
			reported[pos] = true
			d := analysis.Diagnostic{Pos: pos, Category: o.Category, Message: o.Message()}
			if r.Fix != nil {
				d.SuggestedFixes = r.Fix(pass, pos)
			}
			ignore.Report(pass, d)
		}
		return true
	})
}

// First returns the nearest operation that the used function is or reaches, or nil.
func (r Rule) First(pass *analysis.Pass, use program.Use) (first *Operation) {
	s := r.search(pass)
	if use.Func.Blocks == nil {
		return s.external(use)
	}

	s.from([]*ssa.Function{use.Func}, func(pos token.Pos, o Operation) bool {
		o.Where = cmp.Or(o.Where, program.Where(pass.Fset, pos))
		first = &o
		return false
	})
	return first
}

func (r Rule) search(pass *analysis.Pass) search {
	return search{
		rule:    r,
		pass:    pass,
		program: pass.ResultOf[program.Analyzer].(*program.Program),
		ignore:  pass.ResultOf[ignore.Analyzer].(*ignore.Set),
	}
}

// A search applies a rule to one package.
type search struct {
	rule    Rule
	pass    *analysis.Pass
	program *program.Program
	ignore  *ignore.Set
}

func (s search) ignored(pos token.Pos) bool { return s.ignore.Covers(s.pass.Analyzer.Name, pos) }

// export exports the nearest operation that f reaches, if there is one, as a fact about its declaration.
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

// A step is a function that the search has reached.
type step struct {
	f     *ssa.Function
	chain []string
	site  token.Pos // the position of the call to f; it is used for wrappers, which have no source
	task  bool      // the chain begins in a task
}

// next returns the step to a function that is used at pos.
func (at step) next(f *ssa.Function, pos token.Pos) step {
	chain := at.chain
	if f.Synthetic == "" {
		chain = append(slices.Clip(chain), program.Label(f))
	}
	return step{f: f, chain: chain, site: cmp.Or(pos, at.site), task: at.task}
}

// from searches breadth first, and calls found for each operation until it returns false.
func (s search) from(roots []*ssa.Function, found func(token.Pos, Operation) bool) {
	var queue []step
	seen := map[*ssa.Function]bool{}
	for _, f := range roots {
		root := step{f: f, chain: []string{program.Label(f)}, site: f.Pos(), task: api.TakesTask(f.Signature)}
		if pos := s.program.WrapperPos(f); pos.IsValid() {
			root = step{f: f, site: pos}
		}
		queue = append(queue, root)
		seen[f] = true
	}

	for ; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		if !s.visit(at, found) {
			return
		}

		for _, use := range s.uses(at.f) {
			pos := use.Pos()
			if use.Func.Blocks != nil && !seen[use.Func] && !s.isExempt(use) && !s.ignored(pos) {
				seen[use.Func] = true
				queue = append(queue, at.next(use.Func, pos))
			}
		}
	}
}

// visit calls found for the operations in one function, including its uses of other packages' functions. It returns
// false as soon as found does.
func (s search) visit(at step, found func(token.Pos, Operation) bool) bool {
	stop := func(pos token.Pos, o *Operation) bool {
		if o == nil || s.ignored(pos) {
			return false
		}
		o.Chain = slices.Concat(at.chain, o.Chain)
		if at.task {
			o.Remedy = cmp.Or(o.InTask, o.Remedy)
		}
		return !found(cmp.Or(pos, at.site), *o)
	}

	for instruction := range program.Instructions(at.f) {
		if stop(instruction.Pos(), s.operation(instruction)) {
			return false
		}
	}

	for _, use := range s.uses(at.f) {
		if s.isExempt(use) {
			continue
		}
		if s.rule.Use != nil && stop(use.Pos(), s.rule.Use(use)) {
			return false
		}
		if use.Func.Blocks == nil && stop(use.Pos(), s.external(use)) {
			return false
		}
	}
	return true
}

// uses returns the uses of f that the rule follows.
func (s search) uses(f *ssa.Function) []program.Use {
	if s.rule.AllUses {
		return s.program.Uses(f)
	}
	return s.program.CallsAsUses(f)
}

// isExempt reports whether a use is a call of the function that [Rule.Exempt] names.
func (s search) isExempt(use program.Use) bool {
	call := use.Call()
	return call != nil && s.rule.Exempt != "" && api.Name(program.Callee(call)) == s.rule.Exempt
}

func (s search) operation(instruction ssa.Instruction) *Operation {
	if call, ok := instruction.(*ssa.Call); ok && call.Call.IsInvoke() && s.rule.Call != nil {
		return s.rule.Call(call.Call.Method, &call.Call)
	}
	if s.rule.Instruction == nil {
		return nil
	}
	return s.rule.Instruction(instruction)
}

// external returns the operation that a function of another package is or reaches.
func (s search) external(use program.Use) *Operation {
	object := program.Object(use.Func)
	if object == nil {
		return nil
	}

	fact, o := s.rule.Fact()
	if s.pass.ImportObjectFact(object, fact) {
		return o
	}
	if s.rule.Call == nil {
		return nil
	}
	return s.rule.Call(object, use.Call())
}
