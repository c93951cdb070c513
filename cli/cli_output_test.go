package cli

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"eddy/internal/cli/command"
	"eddy/internal/test/eddytest"
)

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
