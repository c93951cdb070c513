//go:build check

package released

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/base/modpath"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// upgrade runs the commands of docs/upgrade.md in a user's module.
func upgrade(t *testing.T, dir string) {
	t.Helper()
	page := eddytest.FileText(t, "../../../docs/upgrade.md")
	step := regexp.MustCompile("(?s)\n## A Go project\n.*?```sh\n(.*?)```").FindStringSubmatch(page)
	if step == nil {
		t.Fatal("docs/upgrade.md has no commands for a Go project")
	}
	run(t, dir, "sh", "-e", "-c", step[1])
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
	writeFile(t, filepath.Join(project, "settings.go"), usesRemovedNames)

	early := exec.Command(today(t), "sim", "broadcast", "--bin", ".", "--no-store")
	early.Dir = project
	if out, _ := early.CombinedOutput(); !strings.Contains(string(out), "run go work use in the module") {
		t.Errorf("before the step, eddy does not give the remedy:\n%s", out)
	}

	upgrade(t, project)
	if out := run(t, project, "env", "EDDY_CHECK=", "go", "test", "./..."); !strings.HasPrefix(out, "ok") {
		t.Errorf("no test has run:\n%s", out)
	}
}

// usesRemovedNames is a file with the names that the upgrade step replaces.
var usesRemovedNames = `package main

import "` + modpath.Module + `/actor/node"

func configure(server *node.Node) { server.UseRecommended() }
`

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
