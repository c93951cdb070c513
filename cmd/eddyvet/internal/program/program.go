// Package program builds the SSA form of a package, and finds its handlers and the calls between its functions.
package program

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"path/filepath"
	"reflect"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// Analyzer reports nothing. Its result is a *[Program], which is empty for packages that are not analyzed.
// It replaces the buildssa analyzer, which would also build every dependency.
var Analyzer = &analysis.Analyzer{
	Name:       "program",
	Doc:        "find handlers and the calls between functions",
	Run:        run,
	ResultType: reflect.TypeFor[*Program](),
	FactTypes:  []analysis.Fact{new(callsParams)},
}

// Program is one package. It does not change after it has been built, so analyzers can share it.
type Program struct {
	Funcs []*ssa.Function // in source order, including function literals
	// Wrappers are the handlers without source. Each calls a method of another package or of an embedded type.
	Wrappers []*ssa.Function

	states  map[string][]*ssa.Function // see [Program.HandlersOfState]; by the name of the type
	methods map[*ssa.Function]method
	asked   map[*types.Func]bool // see [Program.IsAsked]

	calls  map[*ssa.Function][]Call
	uses   map[*ssa.Function][]Use
	inNode map[*ssa.Function]bool
	values *resolver // nil if the package is not analyzed
}

// Call is a call that runs in the goroutine of its caller.
type Call struct {
	Site   ssa.CallInstruction
	Callee *ssa.Function
}

// Calls returns the functions that f may call, including those that it passes to a function which calls them.
func (p *Program) Calls(f *ssa.Function) []Call { return p.calls[f] }

// Passed returns the arguments that the package's static calls pass for a parameter.
func (p *Program) Passed(param *ssa.Parameter) []ssa.Value { return p.values.passed[param] }

// Stored returns the values that the package assigns to the variable at an address.
func (p *Program) Stored(address ssa.Value) []ssa.Value {
	return p.values.stored[p.values.holder(address)]
}

// StoredInField returns the values that the package assigns to a field, in any struct of its type.
func (p *Program) StoredInField(field *types.Var) []ssa.Value { return p.values.stored[field.Origin()] }

func run(pass *analysis.Pass) (any, error) {
	p := &Program{calls: map[*ssa.Function][]Call{}, uses: map[*ssa.Function][]Use{}, inNode: map[*ssa.Function]bool{}}
	if !api.Analyzed(pass) {
		return p, nil
	}

	p.build(pass)
	r := newResolver(pass, p)
	r.resolveAll()
	p.values = r

	p.states = map[string][]*ssa.Function{}
	p.methods = map[*ssa.Function]method{}
	p.asked = map[*types.Func]bool{}
	p.findStates()

	for _, f := range p.Funcs {
		r.findUses(f)
		if p.IsNodeRoot(f) {
			p.markNode(f)
		}
	}
	return p, nil
}

// build builds the SSA form of the package, and lists its functions.
func (p *Program) build(pass *analysis.Pass) {
	prog := ssa.NewProgram(pass.Fset, 0)
	for _, imported := range pass.Pkg.Imports() {
		prog.CreatePackage(imported, nil, nil, true)
	}
	pkg := prog.CreatePackage(pass.Pkg, pass.Files, pass.TypesInfo, false)
	pkg.Build()

	for _, file := range pass.Files {
		for _, d := range file.Decls {
			if d, ok := d.(*ast.FuncDecl); ok {
				p.add(prog.FuncValue(pass.TypesInfo.Defs[d.Name].(*types.Func)))
			}
		}
	}
	p.add(pkg.Func("init"))
}

func (p *Program) add(f *ssa.Function) {
	if f == nil {
		return
	}
	p.Funcs = append(p.Funcs, f)
	for _, literal := range f.AnonFuncs {
		p.add(literal)
	}
}

// Instructions returns the instructions of f.
func Instructions(f *ssa.Function) iter.Seq[ssa.Instruction] {
	return func(yield func(ssa.Instruction) bool) {
		for _, block := range f.Blocks {
			for _, instruction := range block.Instrs {
				if !yield(instruction) {
					return
				}
			}
		}
	}
}

// Origin returns the generic function that f instantiates, or f.
func Origin(f *ssa.Function) *ssa.Function {
	if f != nil && f.Origin() != nil {
		return f.Origin()
	}
	return f
}

// Object returns the declaration of f, or nil for a function literal or a method value.
func Object(f *ssa.Function) *types.Func {
	if f == nil || len(f.FreeVars) > 0 {
		return nil
	}
	if object, ok := f.Object().(*types.Func); ok {
		return object.Origin()
	}
	return nil
}

// Callee returns the function or interface method that a call names, or nil.
func Callee(call *ssa.CallCommon) *types.Func {
	if call.IsInvoke() {
		return call.Method
	}
	return Object(call.StaticCallee())
}

// Label returns the name of f in a call chain.
func Label(f *ssa.Function) string {
	if f.Parent() != nil {
		for f.Parent() != nil {
			f = f.Parent()
		}
		return "func in " + Label(f)
	}

	if object, ok := f.Object().(*types.Func); ok {
		name := api.Short(api.Name(object))
		if object.Signature().Recv() != nil || f.Blocks != nil {
			_, name, _ = strings.Cut(name, ".")
		}
		return name
	}
	return f.Name()
}

// Where returns a position as file.go:line.
func Where(fset *token.FileSet, pos token.Pos) string {
	p := fset.Position(pos)
	return fmt.Sprintf("%s:%d", filepath.Base(p.Filename), p.Line)
}
