package native

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// These are the weights of the points at which a goroutine may pause. callWeight applies to a statement that calls
// a function or uses a channel, and plainWeight to all other statements. See overlay/runtime/pauses.go.
const (
	callWeight  = 16
	plainWeight = 1
)

// placesMax is the maximum number of lines that can have pause points. In a larger program, the later files have none.
const placesMax = 1 << 20

// points inserts a call to runtime.HostPoint before each statement in a program's own packages. Each call is on the
// same line as its statement.
type points struct {
	places  []string          // positions such as "main.go:31", indexed by the number passed to HostPoint
	changed map[string][]byte // contents of the instrumented files, by path
	module  string            // path of the module that contains package main
	imports map[string]bool   // the import paths of all packages of the program
}

// own is a Go package as described by go list.
type own struct {
	Dir        string
	GoFiles    []string
	Standard   bool
	Module     *module
	ImportPath string
}

// pointsIn inserts pause points into the packages in list, which is the output of go list -deps -json.
func pointsIn(list []byte, deps *dependencies) (points, error) {
	var main *module
	// Place 0 stands for code that runs before main.
	p := points{places: []string{""}, changed: make(map[string][]byte), imports: make(map[string]bool)}
	for in := json.NewDecoder(bytes.NewReader(list)); ; {
		var pkg own
		if err := in.Decode(&pkg); errors.Is(err, io.EOF) {
			if main == nil {
				return p, nil
			}
			return p, deps.redirect(main, p.changed)
		} else if err != nil {
			return p, fmt.Errorf("read the output of go list: %w", err)
		}
		m := pkg.Module
		p.imports[pkg.ImportPath] = true
		if pkg.Standard || m == nil || !m.isLocal() && !deps.use(m) {
			continue
		}
		main, p.module = m, m.Path // Package main comes last.
		for _, name := range pkg.GoFiles {
			path := filepath.Join(pkg.Dir, name)
			shown, err := filepath.Rel(m.Dir, path)
			if err != nil || !m.Main {
				shown = filepath.Join(pkg.ImportPath, name)
			}
			text, err := os.ReadFile(path)
			if err != nil {
				return p, fmt.Errorf("read the program: %w", err)
			}
			if !m.isLocal() {
				path = deps.pathOf(m, path)
			}
			if with := p.insert(filepath.ToSlash(shown), text); with != nil {
				p.changed[path] = with
			}
		}
	}
}

// insertion is text to be inserted at an offset in a file.
type insertion struct {
	at   int
	text string
}

// insert returns the file's text with pause points added, or nil if it adds none. It skips generated code, and
// leaves code that does not parse to the compiler, which reports errors better.
func (p *points) insert(name string, text []byte) []byte {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) || len(p.places)+bytes.Count(text, []byte("\n")) > placesMax {
		return nil
	}
	var all []insertion
	numbers := make(map[int]int) // place numbers, by line
	offset := func(at token.Pos) int { return files.PositionFor(at, false).Offset }
	point := func(at token.Pos, weight int) {
		line := files.PositionFor(at, false).Line
		if numbers[line] == 0 {
			numbers[line] = len(p.places)
			p.places = append(p.places, fmt.Sprintf("%s:%d", name, line))
		}
		all = append(all, insertion{offset(at), fmt.Sprintf("eddyruntime.HostPoint(%d, %d); ", numbers[line], weight)})
	}
	polls := make(map[ast.Stmt]bool) // statements that get no pause point, because they only poll
	statements := func(list []ast.Stmt) {
		for _, s := range list {
			if _, empty := s.(*ast.EmptyStmt); !empty && !polls[s] {
				point(s.Pos(), weightOf(s))
			}
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Doc == nil || !slices.ContainsFunc(n.Doc.List, func(c *ast.Comment) bool { return strings.HasPrefix(c.Text, "//go:nosplit") })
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
			for _, clause := range emptyCases(repeated) { // A channel that is always ready makes the loop spin.
				point(clause.Colon+1, callWeight)
			}
			if idle != nil { // Polling with Gosched lets virtual time pass at little cost.
				all = append(all, insertion{offset(idle.Colon + 1), " eddyruntime.Gosched(); "})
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
	all = append(all, insertion{offset(file.Name.End()), `; import eddyruntime "runtime"`})
	slices.SortStableFunc(all, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })
	var out bytes.Buffer
	done := 0
	for _, i := range all {
		out.Write(text[done:i.at])
		out.WriteString(i.text)
		done = i.at
	}
	out.Write(text[done:])
	return out.Bytes()
}

func isClause(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

// builtins lists the built-in functions and conversions, which neither take a lock nor use a channel.
var builtins = []string{"append", "cap", "clear", "copy", "delete", "len", "make", "max", "min", "new", "string", "int", "int64", "float64", "byte"}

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
