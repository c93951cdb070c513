//go:build check

package released

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// upgrade runs the commands of docs/upgrade.md in a user's module. Most releases need none.
func upgrade(t *testing.T, dir string) {
	t.Helper()
	page := eddytest.FileText(t, "../../../docs/upgrade.md")
	_, section, found := strings.Cut(page, "\n## A Go project\n")
	if !found {
		t.Fatal("docs/upgrade.md has no section for a Go project")
	}

	section, _, _ = strings.Cut(section, "\n## ")
	if step := regexp.MustCompile("(?s)```sh\n(.*?)```").FindStringSubmatch(section); step != nil {
		run(t, dir, "sh", "-e", "-c", step[1])
	}
}

func TestProjectOfTheLastReleasePassesItsTestsAfterTheUpgradeStep(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	all := releases(t)
	last := all[len(all)-1]
	clone := last.source(t)
	project := filepath.Join(t.TempDir(), "mynode")
	run(t, clone, last.eddy(t), "new", project, "--workload", "broadcast")

	// The project refers to the working tree from now on, as if the user had pulled it into the clone.
	for _, name := range []string{"go.mod", "go.work"} {
		path := filepath.Join(project, name)
		text := eddytest.FileText(t, path)
		if !strings.Contains(text, clone) {
			t.Fatalf("%s does not refer to %s:\n%s", name, clone, text)
		}
		writeFile(t, path, strings.ReplaceAll(text, clone, absolute(t, "../../..")))
	}

	upgrade(t, project)
	if out := run(t, project, "env", "EDDY_CHECK=", "go", "test", "./..."); !strings.HasPrefix(out, "ok") {
		t.Errorf("no test has run:\n%s", out)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
