// Package decoded reports tests of decoded JSON values that cannot succeed.
package decoded

import (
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
	c, values := choiceOf(pass, p), newFlow(p)
	isRaw := !c.Standard && (c.Raw || pass.Pkg.Name() == "main")
	for _, t := range testsOf(p) {
		source := values.of(t.value)
		if source != byNode && source != byWire || pass.ResultOf[ignore.Analyzer].(*ignore.Set).Covers("decoded", t.pos) {
			continue
		}
		if slices.ContainsFunc(values.assigned(t.value), func(stored types.Type) bool { return stored == nil || t.accepts(stored) }) {
			continue
		}
		report := func(holds, remedy string) {
			message := fmt.Sprintf("%s, because the value holds %s, in %s: %s", t.problem, holds, program.Label(t.in), remedy)
			ignore.Report(pass, analysis.Diagnostic{Pos: t.pos, Message: message})
		}
		failsRaw, failsStandard := !t.acceptsRaw(), !t.acceptsStandard()
		switch {
		case failsRaw && source == byWire:
			report("raw JSON", remedyOfUnmarshal)
		case source == byWire:
		case failsStandard && (failsRaw || c.Standard && !c.Raw):
			report("decoded JSON", remedyOfStandard)
		case failsRaw && isRaw:
			report("raw JSON", remedyOfRaw)
		case failsRaw && c.IfRaw == "":
			c.IfRaw = t.problem + " at " + program.Where(pass.Fset, t.pos)
		}
	}
	if isRaw {
		reportImports(pass)
		c.IfRaw = ""
	}
	if *c != (choice{}) {
		pass.ExportPackageFact(c)
	}
	return nil, nil
}

// choiceOf returns the forms that a package and its imports choose.
func choiceOf(pass *analysis.Pass, p *program.Program) *choice {
	c := new(choice)
	for _, imported := range pass.Pkg.Imports() {
		if theirs := new(choice); pass.ImportPackageFact(imported, theirs) {
			c.Raw, c.Standard = c.Raw || theirs.Raw, c.Standard || theirs.Standard
			if c.IfRaw == "" {
				c.IfRaw = theirs.IfRaw
			}
		}
	}
	for _, f := range p.Funcs {
		for instruction := range program.Instructions(f) {
			call, ok := instruction.(ssa.CallInstruction)
			if !ok {
				continue
			}
			switch api.Name(program.Callee(call.Common())) {
			case api.Node + ".Node.UseRecommended":
				c.Standard = true
			case api.Node + ".Node.DecodeAny":
				form, constant := call.Common().Args[1].(*ssa.Const)
				c.Raw = c.Raw || !constant || form.Int64() == 0
				c.Standard = c.Standard || !constant || form.Int64() != 0
			}
		}
	}
	return c
}

// reportImports reports the imports of packages that need the standard form.
func reportImports(pass *analysis.Pass) {
	for _, file := range pass.Files {
		for _, spec := range file.Imports {
			name, theirs := pass.TypesInfo.PkgNameOf(spec), new(choice)
			if name != nil && pass.ImportPackageFact(name.Imported(), theirs) && theirs.IfRaw != "" {
				message := fmt.Sprintf("%s, in package %s or its imports, because the value holds raw JSON: %s", theirs.IfRaw, name.Name(), remedyOfRaw)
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

// accepts reports whether the test can succeed for a value of the given type.
func (t test) accepts(held types.Type) bool {
	return slices.ContainsFunc(t.types, func(wanted types.Type) bool {
		return wanted == nil && types.Comparable(held) || wanted != nil && types.AssignableTo(held, wanted)
	})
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
		return wanted == nil || types.IsInterface(wanted) || api.TypeName(wanted) == "encoding/json.Number" ||
			slices.ContainsFunc(standard, func(held types.Type) bool { return types.Identical(held, wanted) })
	})
}

// testsOf returns the tests in a package. The checked assertions of one value, as in a type switch, are one test.
// Outside a type switch, so are those of one expression. The test includes the types of later unchecked assertions.
func testsOf(p *program.Program) (tests []test) {
	for _, f := range p.Funcs {
		checked := map[any]int{} // indexes in tests, by value and by expression
		add := func(v ssa.Value, wanted types.Type, pos token.Pos, problem string) {
			if isAny(v.Type()) && pos.IsValid() {
				tests = append(tests, test{v, []types.Type{wanted}, problem, pos, f})
			}
		}
		compare := func(v, with ssa.Value, pos token.Pos) {
			if box, ok := with.(*ssa.MakeInterface); ok {
				add(v, box.X.Type(), pos, "the comparison with "+describe(box.X)+" finds no match")
			} else if isNil(with) && isListElement(v) { // A field or a key may be absent, and then its value is nil.
				add(v, types.Typ[types.UntypedNil], pos, "the comparison with nil finds no match")
			}
		}
		for instruction := range program.Instructions(f) {
			switch i := instruction.(type) {
			case *ssa.BinOp:
				compare(i.X, i.Y, i.Pos())
				compare(i.Y, i.X, i.Pos())
			case *ssa.MapUpdate:
				add(i.Key, nil, i.Pos(), "the use as a map key panics")
			case *ssa.Lookup:
				add(i.Index, nil, i.Pos(), "the use as a map key panics")
			case *ssa.TypeAssert:
				expression := expressionOf(i.X)
				if _, found := checked[i.X]; found || isCaseClause(f, i.Pos()) {
					expression = i.X
				}
				if n, found := checked[expression]; found {
					if tests[n].types = append(tests[n].types, i.AssertedType); i.CommaOk {
						continue
					}
				}
				n := len(tests)
				add(i.X, i.AssertedType, i.Pos(), "the assertion to "+nameOf(i.AssertedType)+" fails")
				if i.CommaOk && len(tests) > n {
					checked[i.X], checked[expression] = n, n
				}
			}
		}
	}
	return tests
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
