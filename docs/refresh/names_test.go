package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
)

// goNames indexes the names in the project's Go files. Packages and types are known by their last name only, because
// that is how pages write them.
type goNames struct {
	members  map[string]map[string]bool // the declarations of each package, and the fields and methods of each type
	embedded map[string][]string        // the types whose members each type takes over by embedding or as an alias
	used     map[string]bool            // every identifier, and every selector such as time.Now
}

func indexGoNames(t *testing.T, files map[string]string) *goNames {
	t.Helper()
	n := &goNames{members: map[string]map[string]bool{}, embedded: map[string][]string{}, used: map[string]bool{}}
	for name, text := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			if strings.Contains(name, "/testdata/") {
				continue // Some test programs are broken on purpose.
			}
			t.Fatal(err)
		}
		// The packages of overlays and test programs have names that belong to others.
		if !strings.Contains(name, "/overlay/") && !strings.Contains(name, "/testdata/") {
			n.addDeclarations(file)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.Ident:
				n.used[node.Name] = true
			case *ast.SelectorExpr:
				n.used[typeName(node.X)+"."+node.Sel.Name] = true
			}
			return true
		})
	}
	return n
}

func (n *goNames) add(owner string, names ...*ast.Ident) {
	if n.members[owner] == nil {
		n.members[owner] = map[string]bool{}
	}
	for _, name := range names {
		n.members[owner][name.Name] = true
	}
}

func (n *goNames) addDeclarations(file *ast.File) {
	pkg := file.Name.Name
	for _, d := range file.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				n.add(pkg, d.Name)
			} else {
				n.add(typeName(d.Recv.List[0].Type), d.Name)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch spec := spec.(type) {
				case *ast.ValueSpec:
					n.add(pkg, spec.Names...)
				case *ast.TypeSpec:
					n.add(pkg, spec.Name)
					n.addType(spec.Name.Name, spec.Type)
				}
			}
		}
	}
}

func (n *goNames) addType(name string, definition ast.Expr) {
	fields := []*ast.Field{{Type: definition}}
	switch definition := definition.(type) {
	case *ast.StructType:
		fields = definition.Fields.List
	case *ast.InterfaceType:
		fields = definition.Methods.List
	}
	for _, field := range fields {
		n.add(name, field.Names...)
		if field.Names == nil {
			n.embedded[name] = append(n.embedded[name], typeName(field.Type))
		}
	}
}

// typeName returns the name in a type such as *actor.Ref[M], or "" if the type has no name.
func typeName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return typeName(e.X)
	case *ast.IndexExpr:
		return typeName(e.X)
	case *ast.IndexListExpr:
		return typeName(e.X)
	}
	return ""
}

// has reports whether a package or type has the member, directly or through embedded types.
func (n *goNames) has(owner, member string, visited ...string) bool {
	if n.members[owner][member] {
		return true
	}
	return !slices.Contains(visited, owner) && slices.ContainsFunc(n.embedded[owner], func(inner string) bool {
		return inner == member || n.has(inner, member, append(visited, owner)...)
	})
}

// exists reports whether a name such as Send, actor.Ask or node.Options.Actors exists. What follows a package or a type
// of the project must be declared in it. For a variable or a foreign package, some Go file must use the name.
func (n *goNames) exists(name string) bool {
	parts := strings.Split(name, ".")
	if len(parts) == 1 {
		return n.used[name]
	}
	for i, member := range parts[1:] {
		owner := parts[i]
		switch {
		case n.has(owner, member), n.used[owner+"."+member]:
		case n.members[owner] != nil, i == 0 && token.IsExported(owner), !n.used[member]:
			return false
		}
	}
	return true
}

var (
	fencedBlock = regexp.MustCompile("(?s)```.*?```")
	codeSpan    = regexp.MustCompile("`([^`]+)`")
	// formerNames matches a table of renamed things, whose first column lists names that no longer exist.
	formerNames = regexp.MustCompile(`(?m)^\| was \|.*\n(?:\|.*\n)+`)
	firstColumn = regexp.MustCompile(`(?m)^\|[^|]*`)
	// goName matches a name, which may be followed by type arguments, arguments or a composite literal.
	goName = regexp.MustCompile(`^[*&]?([A-Za-z]\w*(?:\.[A-Za-z]\w*)*)(?:[\[({].*)?$`)
	// mixedCaps tells Go names from words, keys and environment variables.
	mixedCaps = regexp.MustCompile(`^[A-Z]+[a-z]|^[a-z][a-z0-9]*[A-Z]`)
	fileName  = regexp.MustCompile(`\.(go|mod|sum|work|md|txt|log|json|jsonl|edn|csv|html|svg|png|js|py|rs|wasm|db|journal|lock|original)$`)
	// packagePath matches the argument of go doc, an import path, or the path of an internal package.
	packagePath = regexp.MustCompile(strings.ReplaceAll(
		`^go doc (?:\./|MODULE/)([\w/-]+)|^MODULE/([\w/-]+)$|^((?:[\w-]+/)*internal/[\w/-]+)$`,
		"MODULE", regexp.QuoteMeta(modpath.Module)))
)

// missing returns the Go names and packages that a page mentions and that do not exist, and the number that it checked.
func (n *goNames) missing(page string) (missing []string, checked int) {
	page = fencedBlock.ReplaceAllString(page, "")
	page = formerNames.ReplaceAllStringFunc(page, func(table string) string { return firstColumn.ReplaceAllString(table, "") })
	for _, span := range codeSpan.FindAllStringSubmatch(page, -1) {
		var found bool
		if m := packagePath.FindStringSubmatch(span[1]); m != nil {
			_, err := os.Stat(filepath.Join(root, path.Join(m[1:]...)))
			found = err == nil
		} else if m := goName.FindStringSubmatch(span[1]); m != nil && n.looksLikeGo(m[1]) {
			found = n.exists(m[1])
		} else {
			continue
		}
		if checked++; !found {
			missing = append(missing, span[1])
		}
	}
	return missing, checked
}

func (n *goNames) looksLikeGo(name string) bool {
	parts := strings.Split(name, ".")
	if fileName.MatchString(name) || strings.Contains(name, "_") {
		return false
	}
	return slices.ContainsFunc(parts, mixedCaps.MatchString) || len(parts) > 1 && n.members[parts[0]] != nil
}

// foreignNames are the names from other projects that pages mention and that no Go file of this project uses.
var foreignNames = []string{"core.autocrlf", "flag.Func", "maelstrom.tar.bz2", "test.jepsen", "tickElection"}

func TestGoNamesInPagesExist(t *testing.T) {
	names := indexGoNames(t, filesOf(t, ".go"))
	total := 0
	for name, text := range pages(t) {
		if strings.Contains(name, "/templates/") {
			continue
		}
		missing, checked := names.missing(text)
		total += checked
		for _, m := range missing {
			if !slices.Contains(foreignNames, m) {
				t.Errorf("%s mentions %s, which does not exist; if it belongs to another project, add it to foreignNames", name, m)
			}
		}
	}
	if total < 200 {
		t.Errorf("only %d names found: the search is broken", total)
	}
}

func TestMissingGoNamesAreFound(t *testing.T) {
	names := indexGoNames(t, map[string]string{"a.go": `package actor
		type loop struct{ depth int }
		func (l *loop) run() { time.Now() }
		type Context struct{ *loop }
		type Ref[M any] struct{}
		func (Ref[M]) Send(M) {}
		func Ask() {}`})
	right := []string{"actor.Ask", "Ask()", "actor.Ref[M]", "actor.Ref.Send", "ref.Send(m)", "Context.run", "loop.depth", "time.Now", "actor.go", "go doc eddy/actor"}
	wrong := []string{"actor.Send", "Tell", "Ref.run", "actor.Ref.Ask", "ref.Tell(m)", "Context.step", "Gone.Send", "go doc ./gone", "internal/gone"}
	if got, _ := names.missing("`" + strings.Join(slices.Concat(right, wrong), "`, `") + "`"); !slices.Equal(got, wrong) {
		t.Errorf("got %q, want %q", got, wrong)
	}
}
