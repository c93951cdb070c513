package modpath

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
)

// spellings matches the contexts in which the word MODULE is the path of a module, and not the name of the command.
var spellings = regexp.MustCompile(strings.ReplaceAll(strings.Join([]string{
	`(^|[^\w./-]|\\[nt])MODULE\\?/`,                         // an import path, or its prefix
	`(^|[^\w./-]|\\[nt])MODULE(@v| v\d| =>)`,                // a version or a replacement
	`\b(module|require|replace)[ =]"?MODULE($|[ @="\\])`,    // go.mod, and the flags of go mod edit
	`(mod|dep)\\tMODULE\\t`,                                 // the build information of a program
	`(Module|Module\.Path|Main\.Path)(:| [!=:]?=) "MODULE"`, // a field that holds the path
}, "|"), "MODULE", regexp.QuoteMeta(Module)))

// requestType is the only name that looks like an import path and must survive a renaming. It is part of a protocol.
var requestType = Module + "/hand_over"

func TestRenameLeavesNoUseOfTheOldPath(t *testing.T) {
	testscale.CheckOnly(t) // It needs Git and Bash, and formats a copy of the source.
	if strings.Contains(Module, ".") {
		t.Skip("the module has its published path")
	}

	dir := copyCheckout(t)
	run(t, dir, "tools/rename", "example.org/renamed")

	keepsRequestType := false
	for line := range strings.Lines(run(t, dir, "git", "grep", "-nIF", Module)) {
		line = strings.TrimSpace(line)
		keepsRequestType = keepsRequestType || strings.Contains(line, requestType)
		if spellings.MatchString(strings.ReplaceAll(line, requestType, "")) {
			t.Errorf("%s\n\ttools/rename misses this path: use modpath.Module, go list -m or a relative path", line)
		}
	}
	if !keepsRequestType {
		t.Errorf("tools/rename has changed the request type %s", requestType)
	}

	if left := run(t, dir, "git", "ls-files", "--others"); left != "" {
		t.Errorf("tools/rename has left these files behind:\n%s", left)
	}
}

// copyCheckout copies the tracked files, with their uncommitted changes, to a new repository.
func copyCheckout(t *testing.T) (dir string) {
	const root = "../../.."
	inputs.Module()
	dir = t.TempDir()
	for name := range strings.Lines(run(t, root, "git", "ls-files")) {
		name = strings.TrimSuffix(name, "\n")
		text, err := os.ReadFile(filepath.Join(root, name))
		if os.IsNotExist(err) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}

		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, text, 0o755); err != nil {
			t.Fatal(err)
		}
	}

	run(t, dir, "git", "init", "--quiet")
	run(t, dir, "git", "add", "--force", "--intent-to-add", ".")
	return dir
}

// run runs a command in a directory, and returns its output.
func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	command := exec.Command(name, args...)
	command.Dir = dir
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}
