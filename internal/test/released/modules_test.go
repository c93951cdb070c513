//go:build check

package released

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A module that refers to a clone of Eddy lists the libraries that Eddy needs. The upgrade step raises their versions,
// but a user must not have to accept a library that the last release did without.
func TestModulesOfTheLastReleaseBuildWithoutNewLibraries(t *testing.T) {
	all := releases(t)
	last := all[len(all)-1]
	before := required(t, filepath.Join(last.source(t), "go.mod"))
	for library := range required(t, "../../../go.mod") {
		if !before[library] {
			t.Errorf("%s was not required by %s: until the next release, do without it", library, last.commit)
		}
	}
}

// required returns the libraries in a go.mod.
func required(t *testing.T, file string) map[string]bool {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	libraries := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) >= 2 && strings.HasPrefix(words[1], "v") {
			libraries[words[0]] = true
		}
	}
	return libraries
}
