// Package ignore reads the comments that suppress reports.
package ignore

import (
	"fmt"
	"go/ast"
	"go/token"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Analyzer reports malformed comments. Its result is a *[Set].
var Analyzer = &analysis.Analyzer{
	Name: "ignore",
	Doc: `check the comments that suppress reports

	//eddyvet:ignore RULE reason

suppresses the reports of one rule, or of several separated by commas. At the end
of a line it covers that line; on a line of its own, the next line; in the doc
comment of a function, the function. The reason is required.

Test files are not checked, unless they contain examples and no tests.`,
	Run:        run,
	ResultType: reflect.TypeFor[*Set](),
}

const directive = "//eddyvet:ignore"

var rules = []string{"alias", "blocking", "capture", "clock", "globals", "locals", "maporder", "methods", "stdout"}

// Set holds the parts of a package in which reports are suppressed.
type Set struct{ spans []span }

type span struct {
	from, to token.Pos
	rules    []string
}

// Covers reports whether the rule is suppressed at pos.
func (s *Set) Covers(rule string, pos token.Pos) bool {
	return slices.ContainsFunc(s.spans, func(s span) bool {
		return s.from <= pos && pos <= s.to && slices.Contains(s.rules, rule)
	})
}

// Report reports d unless it is suppressed. The analyzer of the pass must require [Analyzer].
func Report(pass *analysis.Pass, d analysis.Diagnostic) {
	if !pass.ResultOf[Analyzer].(*Set).Covers(pass.Analyzer.Name, d.Pos) {
		d.Message = fmt.Sprintf("%s (%s)", d.Message, pass.Analyzer.Name)
		pass.Report(d)
	}
}

func run(pass *analysis.Pass) (any, error) {
	set := &Set{}
	for _, file := range pass.Files {
		lines := pass.Fset.File(file.FileStart)
		if strings.HasSuffix(lines.Name(), "_test.go") {
			suppressed := rules
			if declares(file, "Example") && !declares(file, "Test") {
				suppressed = []string{"stdout"} // An example has to print its output.
			}
			set.spans = append(set.spans, span{file.FileStart, file.FileEnd, suppressed})
		}

		for _, group := range file.Comments {
			for _, comment := range group.List {
				if named := parse(pass, comment); named != nil {
					from, to := extent(lines, file, group, comment)
					set.spans = append(set.spans, span{from, to, named})
				}
			}
		}
	}
	return set, nil
}

// declares reports whether a file has a function whose name starts with prefix.
func declares(file *ast.File, prefix string) bool {
	return slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
		f, ok := d.(*ast.FuncDecl)
		return ok && strings.HasPrefix(f.Name.Name, prefix)
	})
}

// parse returns the rules that a comment suppresses.
func parse(pass *analysis.Pass, comment *ast.Comment) []string {
	text, ok := strings.CutPrefix(comment.Text, directive)
	if !ok {
		return nil
	}

	text, _, _ = strings.Cut(text, " // ")
	words := strings.Fields(text)
	if len(words) < 2 {
		pass.Reportf(comment.Pos(), "this comment suppresses nothing: write %s RULE reason", directive)
		return nil
	}

	named := strings.Split(words[0], ",")
	for _, rule := range named {
		if !slices.Contains(rules, rule) {
			pass.Reportf(comment.Pos(), "unknown rule %q: the rules are %s", rule, strings.Join(rules, ", "))
			return nil
		}
	}
	return named
}

// extent returns the code that a comment covers.
func extent(lines *token.File, file *ast.File, group *ast.CommentGroup, comment *ast.Comment) (from, to token.Pos) {
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Doc == group {
			return f.Pos(), f.End()
		}
	}

	line := func(pos token.Pos) int { return lines.PositionFor(pos, false).Line }
	start := lines.LineStart(line(comment.Pos()))
	for n := range ast.Preorder(file) {
		if start <= n.Pos() && n.Pos() < comment.Pos() {
			return start, comment.Pos()
		}
	}

	if after := line(group.End()) + 2; after <= lines.LineCount() {
		return comment.Pos(), lines.LineStart(after) - 1
	}
	return comment.Pos(), file.FileEnd
}
