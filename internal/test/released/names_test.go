//go:build check

package released

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// Programs of users compile: every exported name of the packages that a release promised is there, with a type that
// fits. gone.txt lists the exceptions.
func TestProgramsOfEveryReleaseCompile(t *testing.T) {
	excepted := readList(t, "gone.txt")
	loader := newLoader()
	today := loader.load(t, "../../..")
	for _, r := range releases(t) {
		changes := incompatible(loader.load(t, r.source(t)), today, r.promises)
		for _, name := range slices.Sorted(maps.Keys(changes)) {
			exception := r.commit + " " + name
			if !excepted[exception] {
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

// A name that has been released can never be removed, so exporting one must be a decision.
func TestNewlyExportedNamesAreListed(t *testing.T) {
	listed := readList(t, "next.txt")
	all, loader := releases(t), newLoader()
	last := all[len(all)-1]
	for _, name := range added(loader.load(t, last.source(t)), loader.load(t, "../../..")) {
		if !listed[name] {
			t.Errorf("%s is newly exported: unexport it, move it to an internal package, or add it to next.txt if users need it", name)
		}
		delete(listed, name)
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		t.Errorf("next.txt lists %s, which has not been added since %s: delete the line", name, last.commit)
	}
}

// promises reports whether the release promised a package, such as actor/node.
func (r release) promises(path string) bool {
	return slices.Contains(r.packages, "*") || slices.Contains(r.packages, path)
}

// readList returns the lines of a file, without its comments.
func readList(t *testing.T, file string) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(file)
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
