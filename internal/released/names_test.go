//go:build check

package released

import (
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
	run(t, "../..", "go", "build", "-modfile=tools/go.mod", "-o", apidiff, "golang.org/x/exp/cmd/apidiff")
	today := filepath.Join(dir, "today")
	run(t, "../..", apidiff, "-m", "-w", today, "eddy")
	for _, r := range releases(t) {
		before := filepath.Join(dir, r.commit)
		run(t, r.source(t), apidiff, "-m", "-w", before, "eddy")
		changes := map[string]string{}
		for line := range strings.Lines(run(t, "../..", apidiff, "-m", "-incompatible", before, today)) {
			if name, change, found := strings.Cut(strings.TrimSpace(line), ": "); found && !onlyMoved(change) {
				changes[decoration.ReplaceAllString(name, "")] = change
			}
		}
		for old, now := range moved {
			run(t, r.source(t), apidiff, "-w", before, "eddy/"+old)
			for line := range strings.Lines(run(t, "../..", apidiff, "-incompatible", before, "eddy/"+now)) {
				name, change, found := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "- "), ": ")
				if found && !onlyMoved(change) && strings.Contains(name, ".") { // the old path has the top-level names that are not here
					changes[old+"."+name] = change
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

// moved are the packages whose types are now those of another one. The old path has aliases of them. They are compared
// with the new one, because apidiff does not look into a type behind an alias.
var moved = map[string]string{"testbench/checker": "workload/checker", "testbench/history": "workload/history"}

// places removes the packages of types that an alias made equal, and their former names.
var places = strings.NewReplacer("eddy/workload/checker.", "", "eddy/testbench/checker.", "",
	"eddy/workload/history.", "", "eddy/testbench/history.", "", "eddy/workload/report.", "", "eddy/testbench/report.", "",
	"eddy/testbench/cluster/network.", "", "eddy/testbench/network.", "", "eddy/testbench/cluster/nemesis.", "", "eddy/testbench/nemesis.", "",
	"eddy/testbench/cluster/service.", "", "eddy/testbench/service.", "", "eddy/testbench/sim.", "", "eddy/testbench/engine/sim.", "", "eddy/testbench/virtual.", "",
	"eddy/testbench/delays.Collection", "Lateness", "eddy/testbench/delays.", "", "eddy/testbench/stored.", "", "eddy/testbench/cluster.Port", "Node", "eddy/actor.World", "eddy/actor.Simulator")

// onlyMoved reports whether a type has only another package or name, and an alias in its old place.
func onlyMoved(change string) bool {
	from, to, changed := strings.Cut(strings.TrimPrefix(change, "changed from "), " to ")
	return changed && places.Replace(from) == places.Replace(to)
}

// decoration is what apidiff writes around a name or a package that is gone: a prefix and type parameters.
var decoration = regexp.MustCompile(`^- (\./|package eddy/)|\[[^]]*\]`)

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
