//go:build check

package released

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"eddy/internal/base/modpath"
)

// addExampleFunctions adds the Example functions of a package of the release, with the declarations that they use. It
// omits the other tests in their files, because those may use more than the docs show.
func (m *userModule) addExampleFunctions(dir string) {
	var files []*testFile
	for _, name := range m.names(filepath.Join(m.source, dir), "_test.go") {
		f, err := parseTestFile(name, m.read(filepath.Join(m.source, dir, name)))
		if err != nil {
			m.t.Fatal(err)
		}
		files = append(files, f)
	}

	for _, f := range files {
		for name := range f.declarations {
			if strings.HasPrefix(name, "Example") {
				keep(files, f.syntax.Name.Name, name)
			}
		}
	}

	for _, f := range files {
		if len(f.kept) > 0 {
			m.write(path.Join(dir, f.name), f.excerpt(modpath.Module+"/"+dir))
		}
	}
}

// testFile is a file of tests, of which some declarations are kept.
type testFile struct {
	name, text   string
	syntax       *ast.File
	declarations map[string][]ast.Decl // by name; a method has the name of its type
	foreign      map[*ast.Ident]bool   // the identifiers that the file does not declare

	kept map[ast.Decl]bool
	used map[string]bool // the names outside functions that the kept declarations refer to, including imports
}

func parseTestFile(name, text string) (*testFile, error) {
	syntax, err := parser.ParseFile(token.NewFileSet(), name, text, 0)
	if err != nil {
		return nil, err
	}

	f := &testFile{
		name: name, text: text, syntax: syntax,
		declarations: map[string][]ast.Decl{}, foreign: map[*ast.Ident]bool{},
		kept: map[ast.Decl]bool{}, used: map[string]bool{},
	}
	for _, id := range syntax.Unresolved {
		f.foreign[id] = true
	}
	for _, d := range syntax.Decls {
		for _, name := range declaredNames(d) {
			f.declarations[name] = append(f.declarations[name], d)
		}
	}
	return f, nil
}

// declaredNames returns the names that a declaration declares or, for a method, the name of its type.
func declaredNames(d ast.Decl) (names []string) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			return []string{d.Name.Name}
		}
		for n := range ast.Preorder(d.Recv.List[0].Type) {
			if id, ok := n.(*ast.Ident); ok {
				return []string{id.Name}
			}
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
			case *ast.ValueSpec:
				for _, id := range spec.Names {
					names = append(names, id.Name)
				}
			}
		}
	}
	return names
}

// keep keeps the declarations of a name in the files of the package pkg, and all that they refer to.
func keep(files []*testFile, pkg, name string) {
	declares := func(f *testFile) bool { return f.syntax.Scope.Lookup(name) != nil }
	if !slices.ContainsFunc(files, declares) {
		return // Tests may add methods to a type of the package itself, which users cannot.
	}

	for _, f := range files {
		for _, d := range f.declarations[name] {
			if f.syntax.Name.Name != pkg || f.kept[d] {
				continue
			}

			f.kept[d] = true
			for n := range ast.Preorder(d) {
				if id, ok := n.(*ast.Ident); ok && f.isGlobal(id) {
					f.used[id.Name] = true
					keep(files, pkg, id.Name)
				}
			}
		}
	}
}

// isGlobal reports whether an identifier refers to something that is declared outside functions.
func (f *testFile) isGlobal(id *ast.Ident) bool {
	return f.foreign[id] || id.Obj != nil && id.Obj == f.syntax.Scope.Lookup(id.Name)
}

// importName matches the name of the package in a quoted import path.
var importName = regexp.MustCompile(`(\w+)(?:/v\d+|\.go)?"$`)

// excerpt returns a file with the kept declarations. tested is the import path of the package that they show.
func (f *testFile) excerpt(tested string) string {
	var text strings.Builder
	pkg, isExternal := strings.CutSuffix(f.syntax.Name.Name, "_test")
	fmt.Fprintf(&text, "package %s_test\n\n", pkg)
	if !isExternal {
		fmt.Fprintf(&text, "import . %q\n", tested)
	}

	for _, spec := range f.syntax.Imports {
		name := importName.FindStringSubmatch(spec.Path.Value)[1]
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if f.used[name] {
			fmt.Fprintf(&text, "import %s %s\n", name, spec.Path.Value)
		}
	}

	for _, d := range f.syntax.Decls {
		if f.kept[d] { // The source text includes the comment with the expected output.
			fmt.Fprintf(&text, "\n%s\n", f.text[d.Pos()-f.syntax.FileStart:d.End()-f.syntax.FileStart])
		}
	}
	return text.String()
}
