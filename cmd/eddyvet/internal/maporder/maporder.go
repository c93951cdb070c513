// Package maporder reports messages that depend on the iteration order of a map.
package maporder

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/ignore"
	"eddy/cmd/eddyvet/internal/reach"
)

// Analyzer is the rule "maporder".
var Analyzer = &analysis.Analyzer{
	Name: "maporder",
	Doc: `report messages that depend on the iteration order of a map

Go iterates over a map in a different order each time, so one seed would give
different runs. The rule reports loops over a map that send messages or draw
random numbers, and messages that contain a list or text that such a loop has
built, or the entry that happened to come first. Sums, searches, copies into
another map, and lists that are sorted afterwards are correct.

The rule also reports messages that contain a map as encoding/json/v2 has
encoded it without the option Deterministic. It finds such a map by the static
type of the value, and assumes that options in a variable include that one.`,
	Requires:  []*analysis.Analyzer{ignore.Analyzer},
	FactTypes: []analysis.Fact{new(summary)},
	Run:       run,
}

// summary describes the effects of a function for its callers. Parameter 0 of a method is its receiver.
type summary struct {
	Emits     []string // the chain of calls by which it sends a message or draws a random number, if it does
	Unordered bool     // a result depends on the order of a map
	Sent      []int    // the parameters that become part of a message
	Returned  []int    // the parameters whose order reaches a result
	Sorted    []int    // the parameters that it sorts in place

	origin token.Pos // the position in this package that determines the result's order
}

func (*summary) AFact() {}

// checker checks one package.
type checker struct {
	pass      *analysis.Pass
	decls     map[*types.Func]*ast.FuncDecl
	summaries map[*types.Func]*summary
	fields    map[*types.Var]taint // fields that some function leaves in the order of a map
	sorted    map[*types.Var]bool  // fields that some function sorts
	remedies  map[token.Pos]string // by origin, for those at which the program cannot sort the keys itself
	final     bool
	reported  map[token.Pos]bool
}

func run(pass *analysis.Pass) (any, error) {
	if !api.Analyzed(pass) {
		return nil, nil
	}

	c := &checker{
		pass:     pass,
		decls:    map[*types.Func]*ast.FuncDecl{},
		fields:   map[*types.Var]taint{},
		sorted:   map[*types.Var]bool{},
		remedies: map[token.Pos]string{},
		reported: map[token.Pos]bool{},
	}

	var all []*types.Func
	for _, file := range pass.Files {
		for _, d := range file.Decls {
			if d, ok := d.(*ast.FuncDecl); ok && d.Body != nil {
				f := pass.TypesInfo.Defs[d.Name].(*types.Func)
				c.decls[f] = d
				all = append(all, f)
			}
		}
	}

	// The first pass finds the fields, and the second reports.
	for _, c.final = range []bool{false, true} {
		c.summaries = map[*types.Func]*summary{}
		for _, f := range all {
			s := c.summaryOf(f)
			if c.final && f.Exported() {
				fact := *s
				fact.origin = token.NoPos
				pass.ExportObjectFact(f, &fact)
			}
		}
	}
	return nil, nil
}

// summaryOf returns nil for a function that is not analyzed.
func (c *checker) summaryOf(f *types.Func) *summary {
	if s, started := c.summaries[f]; started {
		return s
	}

	s := &summary{}
	if c.decls[f] == nil {
		if f == nil || !c.pass.ImportObjectFact(f, s) {
			return nil
		}
		return s
	}

	c.summaries[f] = s
	c.interpret(f, s)
	return s
}

// interpret walks through a function of this package and fills in its summary. It also records the fields of the
// parameters that the function leaves in the order of a map.
func (c *checker) interpret(f *types.Func, s *summary) {
	_, name, _ := strings.Cut(api.Short(api.Name(f)), ".")
	w := &walker{
		checker:  c,
		name:     name,
		summary:  s,
		taints:   map[location]taint{},
		encoders: map[*types.Var]*ast.CallExpr{},
		locals:   map[*types.Var]*summary{},
	}
	if f.Signature().Recv() != nil {
		w.params = append(w.params, f.Signature().Recv())
	}
	w.params = slices.AppendSeq(w.params, f.Signature().Params().Variables())
	for i, param := range w.params {
		w.taints[location{variable: param}] = taint{params: []int{i}}
	}

	w.function(c.decls[f].Type, c.decls[f].Body)

	for p, t := range w.taints {
		outlives := p.field != nil && slices.Contains(w.params, p.variable)
		if outlives && t.origin > c.fields[p.field].origin {
			c.fields[p.field] = taint{origin: t.origin}
		}
	}
}

func (c *checker) report(origin token.Pos, chain []string, format string, args ...any) {
	if !c.final || c.reported[origin] {
		return
	}
	c.reported[origin] = true

	o := reach.Operation{
		Problem: "the iteration order of a map " + fmt.Sprintf(format, args...),
		Remedy:  cmp.Or(c.remedies[origin], "sort the keys first, with slices.Sorted(maps.Keys(m))"),
		Chain:   chain,
	}
	ignore.Report(c.pass, analysis.Diagnostic{Pos: origin, Message: o.Message()})
}
