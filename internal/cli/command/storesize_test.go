package command

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/testbench"
)

func TestLargeFilesOfAStormAreMentioned(t *testing.T) {
	for size, want := range map[int64]int{stormBytesWarned / 2: 0, stormBytesWarned: 1} {
		var out testbench.Outcome
		out.Meta.Dir, out.Run.Storm.Text = t.TempDir(), "the run was stopped"
		log := filepath.Join(out.Meta.Dir, "n0.log")
		if err := errors.Join(os.WriteFile(log, nil, 0o644), os.Truncate(log, size)); err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		_ = Outputs{Store: t.TempDir(), Reports: &text}.Finish(&out) // It returns the exit status.
		if strings.Count(text.String(), "The files of this run take 100 MiB") != want {
			t.Errorf("with a log of %d bytes:\n%s", size, &text)
		}
	}
}
