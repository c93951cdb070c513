package cli

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/internal/test/eddytest"
)

func TestOutputsAreTriedAndLeftAsTheyAre(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	there, missing := filepath.Join(dir, "there"), filepath.Join(dir, "missing")
	if err := os.WriteFile(there, []byte("old"), 0o644); err != nil {
		t.Fatal(err)
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	for name, path := range map[string]string{"there": there, "missing": missing, "none": "", "stdout": cmdline.ToStdout, "wrong": filepath.Join(dir, "no", "such")} {
		flags.String(name, path, "")
	}
	if err := cmdline.TryOutputs(flags, "there", "missing", "none", "stdout"); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(there); err != nil || string(text) != "old" {
		t.Errorf("the file holds %q, %v", text, err)
	}
	if _, err := os.Stat(missing); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a file was left: %v", err)
	}
	flags.String("same", dir+"/./there", "")
	if err := cmdline.TryOutputs(flags, "there", "same"); err == nil || !strings.HasSuffix(err.Error(), ": --there writes to the same file; choose another one") {
		t.Errorf("two outputs in a file: %v", err)
	}
	if err := cmdline.TryOutputs(flags, "wrong"); err == nil || !strings.HasPrefix(err.Error(), "--wrong: cannot write the output: open ") {
		t.Errorf("got the error %v, want one that says that the output of --wrong cannot be opened", err)
	}
}

func TestVerdictOutlivesAnOutputThatCannotBeWritten(t *testing.T) {
	t.Parallel()
	trouble := errors.New("no space left on device")
	if err := command.KeepVerdict(command.StatusError(1), trouble); err != command.StatusError(1) {
		t.Errorf("of an invalid run: %v", err)
	}
	if err := command.KeepVerdict(nil, trouble); err != trouble {
		t.Errorf("of a valid run: %v", err)
	}
}

func TestARunWithoutAStoreLeavesNoFiles(t *testing.T) {
	// Not parallel, because its nodes run in real time.
	dir := t.TempDir()
	run := exec.Command(eddytest.Executable(t), strings.Fields("test echo --no-store --engine builtin --node-count 1 --time-limit 0.3 --quiet")...)
	run.Dir, run.Env = dir, append(os.Environ(), "TMPDIR="+dir)
	out, err := run.CombinedOutput()
	left, _ := os.ReadDir(dir)
	if err != nil || len(left) > 0 || !strings.Contains(string(out), "echo: valid") || strings.Contains(string(out), dir) {
		t.Errorf("%v, and %d files are left:\n%s", err, len(left), out)
	}
}
