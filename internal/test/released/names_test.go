//go:build check

package released

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Programs of users compile: every exported name of the packages that a release promised is there, with a type that
// fits. gone.txt lists the exceptions.
func TestProgramsOfEveryReleaseCompile(t *testing.T) {
	excepted := exceptions(t)
	dir := t.TempDir()
	apidiff := filepath.Join(dir, "apidiff")
	run(t, "../../..", "go", "build", "-modfile=tools/go.mod", "-o", apidiff, "golang.org/x/exp/cmd/apidiff")
	today := filepath.Join(dir, "today")
	run(t, "../../..", apidiff, "-m", "-w", today, "eddy")
	for _, r := range releases(t) {
		before := filepath.Join(dir, r.commit)
		run(t, r.source(t), apidiff, "-m", "-w", before, "eddy")
		changes := incompatible(run(t, "../../..", apidiff, "-m", "-incompatible", before, today))
		// apidiff does not look into a type behind an alias, so its old package is compared with its new one.
		for m, names := range r.movedTypes(t) {
			run(t, r.source(t), apidiff, "-w", before, "eddy/"+m.from)
			now := filepath.Join(dir, strings.ReplaceAll(m.to, "/", "."))
			if _, err := os.Stat(now); err != nil {
				run(t, "../../..", apidiff, "-w", now, "eddy/"+m.to)
			}
			for name, change := range incompatible(run(t, "../../..", apidiff, "-incompatible", "-allow-internal", before, now)) {
				typ, _, member := strings.Cut(strings.NewReplacer("(*", "", ")", "").Replace(name), ".")
				if member && slices.Contains(names, typ) {
					changes[m.from+"."+name] = change
				}
			}
		}
		for _, name := range slices.Sorted(maps.Keys(changes)) {
			exception := r.commit + " " + name
			if r.promises(name) && !excepted[exception] {
				t.Errorf("%s: %s\n\tprograms for %s use it: keep it, in deprecated.go of its package if it has a new name", name, changes[name], r.commit)
			}
			delete(excepted, exception)
		}
	}
	for _, exception := range slices.Sorted(maps.Keys(excepted)) {
		if !strings.Contains(exception, " eddy ") {
			t.Logf("gone.txt lists %s, which is back: delete the line", exception)
		}
	}
}

// incompatible returns the changes in the output of apidiff by name, except those that an alias makes up for.
func incompatible(output string) map[string]string {
	changes := map[string]string{}
	for line := range strings.Lines(output) {
		if name, change, found := strings.Cut(strings.TrimSpace(line), ": "); found && !onlyMoved(change) {
			changes[decoration.ReplaceAllString(name, "")] = change
		}
	}
	return changes
}

// move is a pair of packages: types of the first are now aliases of types of the second.
type move struct{ from, to string }

// movedTypes returns the names of the promised types that have become aliases since the release.
func (r release) movedTypes(t *testing.T) map[move][]string {
	moved := map[move][]string{}
	files, err := filepath.Glob("../../../*/deprecated.go")
	for _, pattern := range []string{"../../../*/*/deprecated.go", "../../../*/*/*/deprecated.go"} {
		more, _ := filepath.Glob(pattern)
		files = append(files, more...)
	}
	if err != nil || len(files) == 0 {
		t.Fatalf("no file deprecated.go: %v", err)
	}
	for _, file := range files {
		from := filepath.ToSlash(filepath.Dir(strings.TrimPrefix(file, "../../../")))
		if _, err := os.Stat(filepath.Join(r.source(t), from)); err != nil || !r.promises(from) {
			continue
		}
		earlier := aliases(filepath.Join(r.source(t), from, "deprecated.go"))
		for name, to := range aliases(file) {
			if earlier[name] != to {
				moved[move{from, to}] = append(moved[move{from, to}], name)
			}
		}
	}
	return moved
}

// aliases returns the packages of the types that a file declares as aliases under their own names.
func aliases(path string) map[string]string {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
	if err != nil {
		return nil // the package had no deprecated names yet
	}
	found := map[string]string{}
	for n := range ast.Preorder(file) {
		if spec, ok := n.(*ast.TypeSpec); ok && spec.Assign.IsValid() {
			pkg, name, _ := strings.Cut(types.ExprString(spec.Type), ".")
			for _, imported := range file.Imports {
				to, own := strings.CutPrefix(strings.Trim(imported.Path.Value, `"`), "eddy/")
				if own && name == spec.Name.Name && filepath.Base(to) == pkg {
					found[name] = to
				}
			}
		}
	}
	return found
}

// renamed replaces the names of types by their former names, which are now aliases.
var renamed = strings.NewReplacer("eddy/testbench/delays.Collection", "Lateness", "eddy/testbench/cluster.Port", "Node",
	"eddy/actor.Simulator", "World", "eddy/testbench/cluster/network.Observer", "Journal")

var qualifier = regexp.MustCompile(`\beddy/[\w/]+\.`)

// onlyMoved reports whether the types in a declaration have only other packages or names.
func onlyMoved(change string) bool {
	bare := qualifier.ReplaceAllString(renamed.Replace(change), "")
	from, to, changed := strings.Cut(strings.TrimPrefix(bare, "changed from "), " to ")
	return changed && from == to
}

// decoration is what apidiff writes around a name or a package that is gone: a prefix and type parameters.
var decoration = regexp.MustCompile(`^- (\./|package eddy/)?|\[[^]]*\]`)

// promises reports whether the release promised the package of a name such as actor/node.(*Node).ID.
func (r release) promises(name string) bool {
	return slices.ContainsFunc(r.packages, func(p string) bool {
		return p == "*" || name == p || strings.HasPrefix(name, p+".")
	})
}

// exceptions reads gone.txt.
func exceptions(t *testing.T) map[string]bool {
	t.Helper()
	text, err := os.ReadFile("gone.txt")
	if err != nil {
		t.Fatal(err)
	}
	listed := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			listed[line] = true
		}
	}
	return listed
}
