package rules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"
)

// typed lists the directories whose actors must have typed messages.
var typed = []string{"counter", "echo", "gossip", "kafka", "internal/services", "examples", "docs/tutorial"}

// TestServicesUseTypedMailboxes checks that the services use typed mailboxes, so that the holder of a Ref cannot send a value that
// the actor does not handle.
func TestServicesUseTypedMailboxes(t *testing.T) {
	packages := map[string][]*ast.File{}
	for _, service := range typed {
		err := filepath.WalkDir(filepath.Join(root, service), func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") && service != "examples" {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			dir, _ := filepath.Rel(root, filepath.Dir(path))
			packages[filepath.ToSlash(dir)] = append(packages[filepath.ToSlash(dir)], file)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	mailboxes := 0
	for dir, files := range packages {
		for name, empty := range mailboxesOf(files) {
			if mailboxes++; empty {
				t.Errorf("%s: a mailbox of %s takes any value: see node.Route", dir, name)
			}
		}
	}
	if mailboxes < len(typed) {
		t.Errorf("%d mailboxes were found in %d services: the test is blind", mailboxes, len(typed))
	}
}

// mailboxesOf returns the type M of every actor.Context[M] and actor.Ref[M] in a package, and whether M is an empty
// interface.
func mailboxesOf(files []*ast.File) map[string]bool {
	declared := map[string]ast.Expr{}
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.TypeSpec); ok {
				declared[spec.Name.Name] = spec.Type
			}
			return true
		})
	}
	var takesAny func(e ast.Expr) bool
	takesAny = func(e ast.Expr) bool {
		switch e := e.(type) {
		case *ast.InterfaceType:
			return len(e.Methods.List) == 0
		case *ast.Ident:
			own, is := declared[e.Name]
			return is && takesAny(own) || !is && e.Name == "any"
		}
		return false
	}
	found := map[string]bool{}
	for _, file := range files {
		ast.Inspect(file, func(n ast.Node) bool {
			if x, ok := n.(*ast.IndexExpr); ok {
				if of, ok := x.X.(*ast.SelectorExpr); ok && (of.Sel.Name == "Context" || of.Sel.Name == "Ref") {
					if name, ok := x.Index.(*ast.Ident); ok {
						found[name.Name] = takesAny(name)
					} else if takesAny(x.Index) {
						found["interface{}"] = true
					}
				}
			}
			return true
		})
	}
	return found
}
