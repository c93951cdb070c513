package disk

import (
	"errors"
	"os"
	"syscall"
	"testing"
	"time"

	"eddy/actor/node"
)

func TestErrorCodesOfWindowsMeanAFullDisk(t *testing.T) {
	for _, code := range []syscall.Errno{39, 112, 1295} {
		d := (&Simulated{Faults: Faults{Step: 1, Err: code}}).Open()
		if err := d.Append([]byte("new")); !errors.Is(err, node.ErrDiskFull) {
			t.Errorf("code %d: got %v, want ErrDiskFull", code, err)
		}
	}
}

func TestReplaceWaitsForAnotherProgramThatReadsTheFile(t *testing.T) {
	f, err := Open(t.TempDir(), "n1")
	must(t, err)
	defer f.Close()
	must(t, f.Replace([]byte("old")))
	reader, err := os.Open(f.Name())
	must(t, err)
	if err := f.Replace([]byte("new")); err == nil || content(t, f) != "old" {
		t.Errorf("while the file stays open: got %v and %q", err, content(t, f))
	}
	time.AfterFunc(busyTimeout/20, func() { _ = reader.Close() })
	must(t, f.Replace([]byte("new")))
}
