// Package memory finds memory that an actor shares with other goroutines. The rules alias, capture, globals and locals
// report its findings.
//
// It interprets each function once, callees first, over the names of memory (see [Path]). The resulting [Summary]
// says what the function reads, writes and gives away, and is a fact for other packages. A finding is memory that is
// given away and then written by the same function, or that one handler gives away but keeps in the actor's state and
// any handler writes. Memory that the sender keeps, or sends twice, must not be written by the receiver either.
// A call of a function value that comes from outside is left to the caller that knows the value (see [Callback]).
//
// The analysis is not sound. It assumes that unknown functions, which outside tasks include the methods of interfaces,
// modify nothing and return new memory, and that two parameters never refer to the same memory.
package memory

import (
	"compress/flate"
	"fmt"
	"go/token"
	"maps"
	"reflect"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/program"
)

// Analyzer reports nothing. Its result is the findings, for [Report].
var Analyzer = &analysis.Analyzer{
	Name:       "memory",
	Doc:        "find memory that actors share",
	Requires:   []*analysis.Analyzer{program.Analyzer, ignore.Analyzer},
	Run:        run,
	ResultType: reflect.TypeFor[[]analysis.Diagnostic](),
	FactTypes:  []analysis.Fact{new(fact)},
}

// Requires are the analyzers that [Report] needs.
var Requires = []*analysis.Analyzer{Analyzer, ignore.Analyzer}

// Report reports the findings of the rule that is named like the analyzer of the pass.
func Report(pass *analysis.Pass) (any, error) {
	for _, d := range pass.ResultOf[Analyzer].([]analysis.Diagnostic) {
		if ruleOf(d.Category) == pass.Analyzer.Name {
			ignore.Report(pass, d)
		}
	}
	return nil, nil
}

// Summary is the effect of a function on memory that its caller can see.
type Summary struct {
	Reads       map[Path]bool // true if the references in it are not followed
	Writes      []Access
	Appends     []Path         // slices that it appends to
	Cells       map[Path]value // the references that it has stored when it returns
	Results     value
	Given, Kept []Share // see [heap]
	Contexts    []Use
	Callbacks   []Callback
	Captures    [][]string          // for each captured variable, the steps to its references
	Literals    map[string]*Summary // in a fact: the function values that it returns or stores, by name

	loans []loan // not part of a fact
}

// addWrite keeps one write for each path and its flags, and all writes of package-level variables, each of which
// is reported.
func (s *Summary) addWrite(w Access) {
	same := func(a Access) bool {
		return a.Path == w.Path && slices.Equal(a.Flags, w.Flags) && (w.Path[0] != global || a.pos == w.pos)
	}
	if !slices.ContainsFunc(s.Writes, same) {
		s.Writes = append(s.Writes, w)
	}
}

// pkg is the analysis of one package.
type pkg struct {
	pass      *analysis.Pass
	program   *program.Program
	ignore    *ignore.Set
	summaries map[*ssa.Function]*Summary // nil while it is computed
	called    map[*ssa.Function]bool     // the targets of static calls
	inActor   map[*ssa.Function]bool     // the functions that handlers reach
	inTask    map[*ssa.Function]bool     // those of them that tasks reach
	functions map[string]*ssa.Function   // by the end of the root of their values
	imported  map[string]*Summary        // the same for the function literals of other packages
	stored    map[Path]task              // what the function values in actors' states use, by [pkg.stateName]
	sentTwice []Share
	taskReads []Share // the captured memory that tasks read, by [pkg.stateName]
	inherited []Share // the parts of states that constructors for actor.Own take from outside, likewise
	findings  []analysis.Diagnostic

	compressor *flate.Writer // shared by all facts, because it is large
}

func run(pass *analysis.Pass) (any, error) {
	p := newPkg(pass)

	var handlers []*ssa.Function
	for _, f := range slices.Concat(p.program.Funcs, p.program.Wrappers) {
		if p.program.IsHandler(f) {
			handlers = append(handlers, f)
			p.mark(p.inActor, f)
		}
		if api.TakesTask(f.Signature) {
			p.mark(p.inTask, f)
		}
	}

	p.summarizeAll()
	for _, f := range p.program.Wrappers {
		p.summaryOf(f)
	}
	p.checkGlobals(handlers)
	p.checkState(handlers)
	p.checkServices()

	slices.SortStableFunc(p.findings, func(a, b analysis.Diagnostic) int { return int(a.Pos - b.Pos) })
	return p.findings, nil
}

func newPkg(pass *analysis.Pass) *pkg {
	return &pkg{
		pass:      pass,
		program:   pass.ResultOf[program.Analyzer].(*program.Program),
		ignore:    pass.ResultOf[ignore.Analyzer].(*ignore.Set),
		summaries: map[*ssa.Function]*Summary{},
		called:    map[*ssa.Function]bool{},
		inActor:   map[*ssa.Function]bool{},
		inTask:    map[*ssa.Function]bool{},
		functions: map[string]*ssa.Function{},
		imported:  map[string]*Summary{},
		stored:    map[Path]task{},
	}
}

// summarizeAll computes the summaries of the package's functions, and exports those of the exported functions as facts.
func (p *pkg) summarizeAll() {
	for _, f := range p.program.Funcs {
		s := p.summaryOf(f)
		object := program.Object(f)
		if s == nil || object == nil || !object.Exported() {
			continue
		}

		exported := p.exported(*s, p.program.IsHandler(f) || api.IsService(f.Signature))
		exported.Literals = p.literalsOf(s)
		p.exportSummary(object, exported)
	}
}

// mark adds f and all functions that it calls to a set.
func (p *pkg) mark(set map[*ssa.Function]bool, f *ssa.Function) {
	if !set[f] {
		set[f] = true
		for _, call := range p.program.Calls(f) {
			p.mark(set, call.Callee)
		}
	}
}

// summaryOf returns nil for a function that is not analyzed, and for a recursive call.
func (p *pkg) summaryOf(fn *ssa.Function) *Summary {
	if s, started := p.summaries[fn]; started || fn == nil {
		return s
	}
	p.summaries[fn] = nil

	s := &Summary{Reads: map[Path]bool{}, Cells: map[Path]value{}}
	if fn.Blocks != nil {
		newFunction(p, fn, s).run()
	} else if object := program.Object(fn); object == nil || !p.importSummary(object, s) {
		return nil
	}

	maps.Copy(p.imported, s.Literals)
	p.summaries[fn] = s
	return s
}

// exported returns a summary for other packages, in which positions are text. The writes of a handler or a service
// function to package-level variables have been reported in its own package.
func (p *pkg) exported(s Summary, handler bool) *Summary {
	export := func(a *Access) {
		a.Chain = slices.Concat([]string{p.pass.Pkg.Name() + "." + a.Chain[0]}, a.Chain[1:])
		a.Where = p.where(*a)
		a.pos = token.NoPos
	}

	s.Writes = slices.DeleteFunc(slices.Clone(s.Writes), func(w Access) bool { return handler && w.Path[0] == global })
	s.Given = slices.Clone(s.Given)
	s.Kept = slices.Clone(s.Kept)
	s.Contexts = slices.Clone(s.Contexts)
	s.Callbacks = slices.Clone(s.Callbacks)

	for i := range s.Writes {
		export(&s.Writes[i])
	}
	for i := range s.Contexts {
		export(&s.Contexts[i].Access)
	}
	for i := range s.Callbacks {
		export(&s.Callbacks[i].Access)
	}
	for _, shares := range [][]Share{s.Given, s.Kept} {
		for i := range shares {
			export(&shares[i].Access)
		}
	}
	return &s
}

func inputRoot(kind byte, index int) Path { return Path(fmt.Sprintf("%c%d", kind, index)) }
