//go:build unix

package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// Most tasks take minutes or rewrite files. So they run in a copy of the tree, in which the script testdata/stand-in
// replaces each program, and checks only its arguments.
func TestEveryCommandOfEveryTaskStarts(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	const root = "../../.."
	tree := t.TempDir()
	realGo, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	environment := append(os.Environ(), "TREE="+tree, "REAL_GO="+realGo, "REAL_EDDY="+eddytest.Executable(t))
	shell := func(dir, script string) (string, error) {
		command := exec.Command("bash", "-e", "-o", "pipefail", "-c", script)
		command.Dir = dir
		command.Env = environment
		out, err := command.CombinedOutput()
		return string(out), err
	}

	out, err := shell(root, `
		git ls-files --cached --others --exclude-standard --deleted | sort | uniq -u | tar -c -T - | tar -x -C "$TREE"
		ln -s "$(go tool -n -modfile tools/go.mod task)" "$TREE/task"
		cd "$TREE"
		git init -q
		git add -- '*.go'
		mkdir .bin
		test -x .ci/run
		test -x docs/refresh/manual
		for program in .bin/go .bin/gofmt .bin/npm eddy .ci/run docs/refresh/manual; do
			cp internal/cli/manual/testdata/stand-in $program
		done`)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	taskfile := eddytest.FileText(t, filepath.Join(root, "Taskfile.yml"))
	tasks := regexp.MustCompile(`(?m)^  ([a-z-]+):$`).FindAllStringSubmatch(taskfile, -1)
	if want := strings.Count(taskfile, " desc: "); len(tasks) != want || want == 0 {
		t.Fatalf("found %d tasks, want %d", len(tasks), want)
	}
	for _, task := range tasks {
		// The file notices a failure at the start of a pipe, or in a loop.
		out, err := shell(tree, `rm -f failed; PATH="$TREE/.bin:$PATH" ./task `+task[1]+`; test ! -e failed`)
		if err != nil {
			t.Errorf("task %s: %v\n%s", task[1], err, out)
		}
	}
}
