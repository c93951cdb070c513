package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/cli/program"
	"eddy/internal/test/eddytest"
)

// oddName has a space, and characters that a pattern would take for its syntax.
const oddName = "my course [2027]"

func TestNameOfADirectoryChangesNoOutput(t *testing.T) {
	t.Parallel()
	traced := eddytest.TracedRun(t, "broadcast", "")
	for _, source := range []string{traced, "testdata/maelstrom-stores/behind"} {
		source, err := filepath.EvalSymlinks(source)
		if err != nil {
			t.Fatal(err)
		}

		// The names are equally long and both need quotes, so that the outputs wrap their lines alike.
		const plainName = "my course (2027)"
		parent := t.TempDir()
		for _, name := range []string{plainName, oddName} {
			if err := os.CopyFS(filepath.Join(parent, name, "broadcast", "run"), os.DirFS(source)); err != nil {
				t.Fatal(err)
			}
		}

		for _, command := range []string{"check", "trace"} {
			printed := func(name string) string {
				stdout, stderr, _ := eddytest.Run(t, command, filepath.Join(parent, name, "broadcast", "run"))
				return strings.ReplaceAll(stdout+stderr, "(2027)", "[2027]")
			}
			if got, want := printed(oddName), printed(plainName); got != want {
				t.Errorf("%s of %s prints\n%s\nbut without brackets\n%s", command, source, got, want)
			}
		}
	}
}

func TestUsedDataDirectoryIsRejectedWhateverItsName(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), oddName)
	writeRun(t, dir, "", map[string]string{"n0.journal": ""})
	if err := program.CheckUnused(dir); err == nil {
		t.Error("a directory with a journal is accepted")
	}
}

func TestSuggestedPathIsQuoted(t *testing.T) {
	t.Parallel()
	runs := filepath.Join(t.TempDir(), oddName)
	writeRun(t, filepath.Join(runs, "first"), "", map[string]string{"history.jsonl": ""})
	expectOutput(t, []string{"check", runs}, 2, "such as '"+filepath.Join(runs, "first")+"'")
}

func TestQuotedArgumentsInMaelstromsLogAreRead(t *testing.T) {
	t.Parallel()
	const flags = `-w txn-rw-register --node-count 2 --bin "my nodes/node.py" --consistency-models "read-committed , read-uncommitted"`
	dir := loggedRecording(t, "txn-rw-register/valid", flags)
	out := checked(t, dir)
	if o := out.Options; o.Bin != "my nodes/node.py" || len(o.ConsistencyModels) != 2 || o.NodeCount != 2 {
		t.Errorf("the program is %q, the models are %q, and there are %d nodes", o.Bin, o.ConsistencyModels, o.NodeCount)
	}
}

func TestOptionsThatCannotBeReadGetAWarning(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "broadcast", "run")
	if err := os.CopyFS(dir, os.DirFS("testdata/maelstrom-stores/valid")); err != nil {
		t.Fatal(err)
	}
	const warning = "The options in jepsen.log cannot be read"
	eddytest.ExpectNone(t, expectOutput(t, []string{"check", dir}, 0), warning)

	rewrite(t, dir, "jepsen.log", strings.NewReplacer("--rate 5", "--future-option 5").Replace)
	expectOutput(t, []string{"check", dir}, 0, warning+" (unknown flag: --future-option")
}
