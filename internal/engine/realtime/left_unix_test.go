//go:build unix

package realtime

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"eddy/internal/stored"
)

func TestNoProcessIsLeftBehind(t *testing.T) {
	t.Parallel()
	out := measure(t, quick("child"))
	names, _ := filepath.Glob(filepath.Join(out.Meta.Dir, stored.LogDir, "*.log"))
	if len(names) != 3 {
		t.Fatalf("got %v, want 3 log files", names)
	}
	for _, name := range names {
		text, _ := os.ReadFile(name)
		var pid int
		if _, err := fmt.Sscanf(string(text), "child %d", &pid); err != nil {
			t.Fatalf("%s: %q", name, text)
		}
		awaitEnd(t, pid)
	}
}

// awaitEnd waits until a process has exited. A zombie counts as having exited.
func awaitEnd(t *testing.T, pid int) {
	t.Helper()
	for range 3000 {
		if syscall.Kill(pid, 0) == syscall.ESRCH {
			return
		}
		if stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)); err == nil && strings.Contains(string(stat), ") Z ") {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Errorf("process %d of a node still runs", pid)
}
