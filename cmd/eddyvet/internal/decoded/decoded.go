// Package decoded reports tests of decoded JSON values that cannot succeed.
package decoded

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/program"
)

// Analyzer is the rule "decoded".
var Analyzer = &analysis.Analyzer{
	Name: "decoded",
	Doc: `report comparisons and assertions of decoded values that cannot succeed

In a request, a reply or a stored value, a value of type any holds a wire.Raw,
unless the service calls Node.UseRecommended or Node.DecodeAny. It then holds what
encoding/json would store, so a number is never an int, and a list never a []int.
The rule reports comparisons, type assertions, type switches and map keys that
need another type. It follows values through the variables, fields and calls of
one package. If that is not the main package and does not choose the form, the
report appears at its import in a program that does not choose either.`,
	Requires:  []*analysis.Analyzer{program.Analyzer, ignore.Analyzer},
	FactTypes: []analysis.Fact{new(choice)},
	Run:       run,
}

// choice is the fact that describes a package together with its imports.
type choice struct {
	Raw, Standard bool   // some code chooses this form
	IfRaw         string // the first test that fails if no code chooses the standard form, and has not been reported
}

func (*choice) AFact()           {}
func (c *choice) String() string { return fmt.Sprintf("raw %v, standard %v", c.Raw, c.Standard) }

// isRaw reports whether the package is known to run with the raw form, which is the default of a program.
func (c *choice) isRaw(pkg *types.Package) bool {
	return !c.Standard && (c.Raw || pkg.Name() == "main")
}

const (
	remedyOfRaw       = "begin the service with n.UseRecommended(), or decode into a specific type"
	remedyOfUnmarshal = "use Node.Unmarshal, or decode into a specific type"
	remedyOfStandard  = "use float64, string, bool, []any or map[string]any, or decode into a specific type"
)

func run(pass *analysis.Pass) (any, error) {
	p := pass.ResultOf[program.Analyzer].(*program.Program)
	if len(p.Funcs) == 0 {
		return nil, nil
	}

	c := choiceOf(pass, p)
	values := newFlow(p)
	ignored := pass.ResultOf[ignore.Analyzer].(*ignore.Set)
	for _, t := range testsOf(p) {
		source := values.of(t.value)
		if source.isDecoded() && !ignored.Covers("decoded", t.pos) && !t.acceptsAny(values.assigned(t.value)) {
			check(pass, c, t, source)
		}
	}

	if c.isRaw(pass.Pkg) {
		reportImports(pass)
		c.IfRaw = ""
	}
	if *c != (choice{}) {
		pass.ExportPackageFact(c)
	}
	return nil, nil
}

// check reports a test of a decoded value if it cannot succeed. If that depends on the form that an importing package
// chooses, it records the test in c instead.
func check(pass *analysis.Pass, c *choice, t test, source source) {
	failsRaw := !t.acceptsRaw()
	failsStandard := !t.acceptsStandard()
	onlyStandard := c.Standard && !c.Raw

	switch {
	case failsRaw && source == byWire:
		t.report(pass, "raw JSON", remedyOfUnmarshal)
	case source == byWire:
	case failsStandard && (failsRaw || onlyStandard):
		t.report(pass, "decoded JSON", remedyOfStandard)
	case failsRaw && c.isRaw(pass.Pkg):
		t.report(pass, "raw JSON", remedyOfRaw)
	case failsRaw && c.IfRaw == "":
		c.IfRaw = t.problem + " at " + program.Where(pass.Fset, t.pos)
	}
}

// choiceOf returns the forms that a package and its imports choose.
func choiceOf(pass *analysis.Pass, p *program.Program) *choice {
	c := new(choice)
	for _, imported := range pass.Pkg.Imports() {
		var theirs choice
		if pass.ImportPackageFact(imported, &theirs) {
			c.Raw = c.Raw || theirs.Raw
			c.Standard = c.Standard || theirs.Standard
			c.IfRaw = cmp.Or(c.IfRaw, theirs.IfRaw)
		}
	}

	for _, f := range p.Funcs {
		for instruction := range program.Instructions(f) {
			if call, ok := instruction.(ssa.CallInstruction); ok {
				c.addCall(call.Common())
			}
		}
	}
	return c
}

// addCall adds the form that a call chooses, if any. An argument that is not a constant counts as both forms.
func (c *choice) addCall(call *ssa.CallCommon) {
	switch api.Name(program.Callee(call)) {
	case api.Node + ".Node.UseRecommended":
		c.Standard = true
	case api.Node + ".Node.DecodeAny":
		form, constant := call.Args[1].(*ssa.Const)
		c.Raw = c.Raw || !constant || form.Int64() == 0
		c.Standard = c.Standard || !constant || form.Int64() != 0
	}
}

// reportImports reports the imports of packages that need the standard form.
func reportImports(pass *analysis.Pass) {
	for _, file := range pass.Files {
		for _, spec := range file.Imports {
			var theirs choice
			name := pass.TypesInfo.PkgNameOf(spec)
			if name != nil && pass.ImportPackageFact(name.Imported(), &theirs) && theirs.IfRaw != "" {
				message := fmt.Sprintf("%s, in package %s or its imports, because the value holds raw JSON: %s",
					theirs.IfRaw, name.Name(), remedyOfRaw)
				ignore.Report(pass, analysis.Diagnostic{Pos: spec.Pos(), Message: message})
			}
		}
	}
}

// A test is an operation on a value of type any that succeeds only for some types.
type test struct {
	value   ssa.Value
	types   []types.Type // it succeeds for these; nil stands for any type that can be a map key
	problem string
	pos     token.Pos
	in      *ssa.Function
}

// report reports that the test cannot succeed. holds describes the content of the value.
func (t test) report(pass *analysis.Pass, holds, remedy string) {
	message := fmt.Sprintf("%s, because the value holds %s, in %s: %s", t.problem, holds, program.Label(t.in), remedy)
	ignore.Report(pass, analysis.Diagnostic{Pos: t.pos, Message: message})
}

// accepts reports whether the test can succeed for a value of the given type.
func (t test) accepts(held types.Type) bool {
	return slices.ContainsFunc(t.types, func(wanted types.Type) bool {
		if wanted == nil {
			return types.Comparable(held)
		}
		return types.AssignableTo(held, wanted)
	})
}

// acceptsAny reports whether the test can succeed for at least one of the types. A nil type stands for any type.
func (t test) acceptsAny(held []types.Type) bool {
	return slices.ContainsFunc(held, func(one types.Type) bool { return one == nil || t.accepts(one) })
}

// acceptsRaw reports whether the test may succeed for a wire.Raw. It does not examine interfaces and type parameters.
func (t test) acceptsRaw() bool {
	return slices.ContainsFunc(t.types, func(wanted types.Type) bool {
		if wanted == nil {
			return false
		}
		name := api.TypeName(wanted)
		return types.IsInterface(wanted) || name == "encoding/json.RawMessage" || name == "encoding/json/jsontext.Value"
	})
}

// acceptsStandard is like acceptsRaw for the types that encoding/json stores.
func (t test) acceptsStandard() bool {
	empty := types.NewInterfaceType(nil, nil)
	standard := []types.Type{
		types.Typ[types.UntypedNil], types.Typ[types.Bool], types.Typ[types.String], types.Typ[types.Float64],
		types.NewSlice(empty), types.NewMap(types.Typ[types.String], empty),
	}

	return slices.ContainsFunc(t.types, func(wanted types.Type) bool {
		if wanted == nil || types.IsInterface(wanted) || api.TypeName(wanted) == "encoding/json.Number" {
			return true
		}
		return slices.ContainsFunc(standard, func(held types.Type) bool { return types.Identical(held, wanted) })
	})
}

// testsOf returns the tests in a package. The checked assertions of one value, as in a type switch, are one test.
// Outside a type switch, so are those of one expression. The test includes the types of later unchecked assertions.
func testsOf(p *program.Program) (tests []test) {
	for _, f := range p.Funcs {
		c := collector{in: f, checked: map[any]int{}}
		for instruction := range program.Instructions(f) {
			c.visit(instruction)
		}
		tests = append(tests, c.tests...)
	}
	return tests
}

// A collector finds the tests in one function.
type collector struct {
	in      *ssa.Function
	tests   []test
	checked map[any]int // the indexes in tests of the checked assertions, by value and by expression
}

func (c *collector) visit(instruction ssa.Instruction) {
	switch i := instruction.(type) {
	case *ssa.BinOp:
		c.addComparison(i.X, i.Y, i.Pos())
		c.addComparison(i.Y, i.X, i.Pos())
	case *ssa.MapUpdate:
		c.add(i.Key, nil, i.Pos(), "the use as a map key panics")
	case *ssa.Lookup:
		c.add(i.Index, nil, i.Pos(), "the use as a map key panics")
	case *ssa.TypeAssert:
		c.addAssertion(i)
	}
}

// add adds a test of v, if v has the type any and the test appears in the source.
func (c *collector) add(v ssa.Value, wanted types.Type, pos token.Pos, problem string) {
	if isAny(v.Type()) && pos.IsValid() {
		c.tests = append(c.tests, test{value: v, types: []types.Type{wanted}, problem: problem, pos: pos, in: c.in})
	}
}

// addComparison adds a comparison of v with a value of a known type, or of a list element with nil. A field or a map
// entry may correctly be compared with nil, because that is its value when it is absent.
func (c *collector) addComparison(v, with ssa.Value, pos token.Pos) {
	if box, ok := with.(*ssa.MakeInterface); ok {
		c.add(v, box.X.Type(), pos, "the comparison with "+describe(box.X)+" finds no match")
	} else if isNil(with) && isListElement(v) {
		c.add(v, types.Typ[types.UntypedNil], pos, "the comparison with nil finds no match")
	}
}

// addAssertion adds a type assertion, or merges it into the test of an earlier checked assertion; see [testsOf].
func (c *collector) addAssertion(a *ssa.TypeAssert) {
	expression := expressionOf(a.X)
	if _, found := c.checked[a.X]; found || isCaseClause(c.in, a.Pos()) {
		expression = a.X
	}

	if n, found := c.checked[expression]; found {
		c.tests[n].types = append(c.tests[n].types, a.AssertedType)
		if a.CommaOk {
			return
		}
	}

	n := len(c.tests)
	c.add(a.X, a.AssertedType, a.Pos(), "the assertion to "+nameOf(a.AssertedType)+" fails")
	if a.CommaOk && len(c.tests) > n {
		c.checked[a.X] = n
		c.checked[expression] = n
	}
}

// isCaseClause reports whether a clause of a switch in f begins at pos.
func isCaseClause(f *ssa.Function, pos token.Pos) bool {
	if f.Syntax() == nil {
		return false
	}
	for n := range ast.Preorder(f.Syntax()) {
		if clause, ok := n.(*ast.CaseClause); ok && clause.Case == pos {
			return true
		}
	}
	return false
}

// expressionOf returns a key that is equal for repeated evaluations of a variable, a field or an element.
func expressionOf(v ssa.Value) any {
	switch v := v.(type) {
	case *ssa.Const:
		return v.String()
	case *ssa.UnOp:
		return [2]any{expressionOf(v.X), v.Op}
	case *ssa.Field:
		return [2]any{expressionOf(v.X), v.Field}
	case *ssa.FieldAddr:
		return [2]any{expressionOf(v.X), v.Field}
	case *ssa.Index:
		return [2]any{expressionOf(v.X), expressionOf(v.Index)}
	case *ssa.IndexAddr:
		return [2]any{expressionOf(v.X), expressionOf(v.Index)}
	case *ssa.Lookup:
		return [2]any{expressionOf(v.X), expressionOf(v.Index)}
	case *ssa.TypeAssert:
		return [2]any{expressionOf(v.X), nameOf(v.AssertedType)}
	}
	return v
}

func describe(v ssa.Value) string {
	if c, ok := v.(*ssa.Const); ok && c.Value != nil {
		return "the " + nameOf(v.Type()) + " " + c.Value.String()
	}
	return "a value of type " + nameOf(v.Type())
}

func nameOf(t types.Type) string { return types.TypeString(t, (*types.Package).Name) }

func isAny(t types.Type) bool {
	methods, ok := types.Unalias(t).(*types.Interface)
	return ok && methods.Empty()
}

func isNil(v ssa.Value) bool {
	c, ok := v.(*ssa.Const)
	return ok && c.Value == nil
}

func isListElement(v ssa.Value) bool {
	load, ok := v.(*ssa.UnOp)
	if ok {
		_, ok = load.X.(*ssa.IndexAddr)
	}
	return ok
}
