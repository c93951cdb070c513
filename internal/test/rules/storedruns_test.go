package rules

import (
	"go/ast"
	"go/parser"
	gotoken "go/token"
	pathpkg "path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
)

// belowTheModel lists, by package name, the functions with which package model opens a stored run.
var belowTheModel = map[string][]string{
	"trace":    {"Open", "OpenContext"},
	"runfiles": {"ReadManifest"},
	"ending":   {"Of"},
}

// TestOnlyTheModelOpensAStoredRun keeps one way to open a run: model.Open. Package trace lies below the model. The docs
// and the examples are users' programs, which call trace.Open.
func TestOnlyTheModelOpensAStoredRun(t *testing.T) {
	inModel := make(map[string]bool)
	eachImport(t, func(path, imported string) {
		pkg := pathpkg.Base(imported)
		if belowTheModel[pkg] == nil || !strings.HasPrefix(imported, modpath.Module+"/") {
			return
		}
		isExempt := func(dir string) bool { return strings.HasPrefix(path, dir+"/") }
		if slices.ContainsFunc([]string{"trace", "docs", "examples", "internal/test"}, isExempt) {
			return
		}

		for _, name := range namesUsed(t, path, imported) {
			switch {
			case !slices.Contains(belowTheModel[pkg], name):
			case pathpkg.Base(pathpkg.Dir(path)) == "model":
				inModel[pkg] = true
			default:
				t.Errorf("%s calls %s.%s: open the run with model.Open", path, pkg, name)
			}
		}
	})

	for pkg, names := range belowTheModel {
		if !inModel[pkg] {
			t.Errorf("package model calls none of %s.%v: this test searches for the wrong names", pkg, names)
		}
	}
}

// namesUsed returns the names of an imported package that a file refers to.
func namesUsed(t *testing.T, path, imported string) (names []string) {
	t.Helper()
	file, err := parser.ParseFile(gotoken.NewFileSet(), filepath.Join(root, path), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	local := pathpkg.Base(imported)
	for _, spec := range file.Imports {
		if spec.Name != nil && spec.Path.Value == `"`+imported+`"` {
			local = spec.Name.Name
		}
	}

	for n := range ast.Preorder(file) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			if pkg, ok := selector.X.(*ast.Ident); ok && pkg.Name == local {
				names = append(names, selector.Sel.Name)
			}
		}
	}
	return names
}
