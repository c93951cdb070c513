package testbench

import (
	"os"
	"path/filepath"
	"testing"

	"eddy/internal/cluster/network"
	"eddy/internal/stored"
)

func TestFullDiskLosesNoVerdict(t *testing.T) {
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("there is no /dev/full")
	}
	dir := t.TempDir()
	for _, name := range []string{stored.HistoryFile, stored.MessagesFile} {
		if err := os.Symlink("/dev/full", filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	r, err := stored.NewRecording(dir, 0)
	if err != nil {
		t.Fatal(err)
	}
	r.Sent(0, &network.Message{Src: "n1", Dest: "n2", Body: []byte(`{}`)})
	o := floodOptions()
	out := simulate(t, o, nil).check(t, o)
	out.Meta.Dir = dir
	out.Keep(r)
	if out.ExitStatus() != 0 || out.Err != nil || len(starting(out.Meta.Warnings, "Some of the run's files could not be written: messages.jsonl is incomplete: ")) != 1 {
		t.Errorf("exit status %d, error %v, warnings %q", out.ExitStatus(), out.Err, out.Meta.Warnings)
	}
}
