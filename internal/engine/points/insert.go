package points

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"strings"
)

// These are the weights of the points at which a goroutine may pause. callWeight applies to a statement that calls a
// function or uses a channel, and plainWeight to all other statements. writeWeight applies to the point within a write.
const (
	callWeight  = 16
	writeWeight = 4
	plainWeight = 1
)

// SitesMax is the maximum number of lines that can have pause points. In a larger program, the later files have none.
const SitesMax = 1 << 20

// inserter inserts a call to HostPoint before each statement of a file. Each call is on the same line as its statement.
type inserter struct {
	sites []string // see [Program.Sites]
	// support is the import path of the package that implements the calls in WebAssembly. It is empty for the native
	// engine, where the runtime does.
	support      string
	needsSupport bool // see [Program.NeedsSupport]
}

// insertion is text to be inserted at an offset in a file.
type insertion struct {
	at       int
	text     string
	replaces int // number of bytes to remove at the offset
}

// insert returns the file's text with pause points added, or nil if it adds none. It skips generated code, and
// leaves code that does not parse to the compiler, which reports errors better.
func (p *inserter) insert(name string, text []byte) []byte {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) || len(p.sites)+bytes.Count(text, []byte("\n")) > SitesMax {
		return nil
	}

	var all []insertion
	numbers := make(map[int]int) // site numbers, by line
	offset := func(at token.Pos) int { return files.PositionFor(at, false).Offset }
	lineOf := func(at token.Pos) int { return files.PositionFor(at, false).Line }
	source := func(e ast.Expr) string { return string(text[offset(e.Pos()):offset(e.End())]) }
	add := func(at token.Pos, text string) { all = append(all, insertion{at: offset(at), text: text}) }

	site := func(at token.Pos) int {
		line := lineOf(at)
		if numbers[line] == 0 {
			numbers[line] = len(p.sites)
			p.sites = append(p.sites, fmt.Sprintf("%s:%d", name, line))
		}
		return numbers[line]
	}
	point := func(at token.Pos, weight int) {
		add(at, fmt.Sprintf("eddyruntime.HostPoint(%d, %d); ", site(at), weight))
	}

	polls := make(map[ast.Stmt]bool) // statements that get no pause point, because they only poll
	statements := func(list []ast.Stmt) {
		for _, s := range list {
			if _, empty := s.(*ast.EmptyStmt); !empty && !polls[s] {
				point(s.Pos(), weightOf(s))
			}

			target, hold := writtenBy(s, source)
			if p.support != "" && isRepeatable(target) && lineOf(target.Pos()) == lineOf(target.End()) {
				format := "; if eddyruntime.HostDue(%d, %d) { " + hold + " }"
				add(s.End(), fmt.Sprintf(format, site(s.Pos()), writeWeight, source(target)))
			}
		}
	}

	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			if n.Path.Value == `"os/signal"` && p.support != "" {
				path := strconv.Quote(p.support + "/signal")
				all = append(all, insertion{offset(n.Path.Pos()), path, len(n.Path.Value)})
				p.needsSupport = true
			}
		case *ast.FuncDecl:
			return !isNosplit(n)
		case *ast.BlockStmt:
			if len(n.List) == 0 || !isClause(n.List[0]) {
				statements(n.List)
			}
		case *ast.CaseClause:
			statements(n.Body)
		case *ast.CommClause:
			statements(n.Body)
		case *ast.ForStmt:
			repeated, idle := polling(n)
			for _, s := range repeated {
				polls[s] = true
			}

			if repeated != nil && p.support != "" {
				add(n.Body.Lbrace+1, " eddyruntime.HostPolls(); ")
				p.needsSupport = true
			}
			for _, clause := range emptyCases(repeated) { // A channel that is always ready makes the loop spin.
				point(clause.Colon+1, callWeight)
			}

			if idle != nil { // Polling with Gosched lets virtual time pass at little cost.
				add(idle.Colon+1, " eddyruntime.Gosched(); ")
			} else if onlyWaits(n) { // With a higher weight, the simulator interrupts it sooner.
				point(n.Body.Lbrace+1, callWeight)
			} else if len(n.Body.List) == 0 {
				point(n.Body.Rbrace, plainWeight)
			}
		}
		return true
	})
	if len(all) == 0 {
		return nil
	}

	if p.support == "" {
		add(file.Name.End(), `; import eddyruntime "runtime"`)
	}
	return applyInsertions(text, all)
}

// applyInsertions returns a copy of text with the insertions. Those at the same offset keep their order.
func applyInsertions(text []byte, all []insertion) []byte {
	slices.SortStableFunc(all, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })

	var out bytes.Buffer
	done := 0
	for _, i := range all {
		out.Write(text[done:i.at])
		out.WriteString(i.text)
		done = i.at + i.replaces
	}
	out.Write(text[done:])
	return out.Bytes()
}

// isNosplit reports whether a function has the directive go:nosplit, so that further calls might overflow its stack.
func isNosplit(f *ast.FuncDecl) bool {
	isDirective := func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, "//go:nosplit") }
	return f.Doc != nil && slices.ContainsFunc(f.Doc.List, isDirective)
}

func isClause(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

// builtins lists the built-in functions and conversions, which neither take a lock nor use a channel.
var builtins = []string{
	"append", "cap", "clear", "copy", "delete", "len", "make", "max", "min", "new",
	"string", "int", "int64", "float64", "byte",
}

// weightOf returns the weight of a statement. It ignores nested blocks, which have their own pause points.
func weightOf(s ast.Stmt) int {
	weight := plainWeight
	ast.Inspect(s, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt, *ast.FuncLit, *ast.DeferStmt:
			return false
		case *ast.CallExpr:
			if called, plain := n.Fun.(*ast.Ident); !plain || !slices.Contains(builtins, called.Name) {
				weight = callWeight
			}
		case *ast.SendStmt, *ast.SelectStmt:
			weight = callWeight
		case *ast.UnaryExpr:
			if n.Op == token.ARROW {
				weight = callWeight
			}
		}
		return weight == plainWeight
	})
	return weight
}
