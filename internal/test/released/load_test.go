package released

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// module holds the packages of one version of a module, by their paths relative to the module's path.
type module map[string]*types.Package

// loader type-checks the declarations of modules from source. That takes a small fraction of the time to compile them.
type loader struct {
	files   *token.FileSet
	checked map[string]*types.Package // by directory, so that the versions share their libraries
}

func newLoader() *loader {
	return &loader{files: token.NewFileSet(), checked: map[string]*types.Package{}}
}

// listedPackage is the output of go list for one package.
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	Module          struct {
		Path string
		Main bool
	}
}

// load returns the module in a directory.
func (l *loader) load(t *testing.T, dir string) module {
	t.Helper()
	own := module{}
	all := map[string]*types.Package{"unsafe": types.Unsafe}
	for _, listed := range listPackages(t, dir) {
		if listed.ImportPath == "unsafe" {
			continue
		}
		pkg := l.checked[listed.Dir]
		if pkg == nil || !importsOnly(pkg, all) {
			pkg = l.check(t, listed, all)
			l.checked[listed.Dir] = pkg
		}
		all[listed.ImportPath] = pkg
		if listed.Module.Main {
			own[strings.TrimPrefix(listed.ImportPath, listed.Module.Path+"/")] = pkg
		}
	}
	return own
}

// importsOnly reports whether pkg was checked against these versions of its imports.
func importsOnly(pkg *types.Package, versions map[string]*types.Package) bool {
	for _, imported := range pkg.Imports() {
		if versions[imported.Path()] != imported {
			return false
		}
	}
	return true
}

// listPackages returns the packages of a module and their dependencies, each after those that it imports.
func listPackages(t *testing.T, dir string) (all []listedPackage) {
	t.Helper()
	var stderr bytes.Buffer
	command := exec.Command("go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap,Module", "./...")
	command.Dir = dir
	command.Env = append(os.Environ(), "CGO_ENABLED=0")
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		t.Fatalf("go list in %s: %v\n%s", dir, err, &stderr)
	}
	decoder := json.NewDecoder(bytes.NewReader(out))
	for decoder.More() {
		var listed listedPackage
		err := decoder.Decode(&listed)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, listed)
	}
	return all
}

func (l *loader) check(t *testing.T, listed listedPackage, imports map[string]*types.Package) *types.Package {
	t.Helper()
	var files []*ast.File
	for _, name := range listed.GoFiles {
		file, err := parser.ParseFile(l.files, filepath.Join(listed.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	config := types.Config{IgnoreFuncBodies: true, Importer: importer{imports, listed.ImportMap}}
	pkg, err := config.Check(listed.ImportPath, l.files, files, nil)
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

// importer resolves imports to packages that are already checked.
type importer struct {
	packages map[string]*types.Package
	vendored map[string]string
}

func (i importer) Import(path string) (*types.Package, error) {
	if vendored, ok := i.vendored[path]; ok {
		path = vendored
	}
	return i.packages[path], nil
}
