package journal

import (
	"fmt"
	"testing"

	"eddy/actor/node"
)

func TestTableSerialisesAndRetriesChanges(t *testing.T) {
	s := table{limit: 100, active: 1}
	next := func(size int64, want string) (c change) {
		t.Helper()
		const rotateSoon = false
		c, found := s.nextChange(size, rotateSoon)
		got := "nothing"
		if found {
			got = fmt.Sprintf("create %d, drop %v, list %v", c.create, c.drop, c.list)
		}
		if got != want {
			t.Errorf("at %d bytes: %s, want %s", size, got, want)
		}
		return c
	}

	next(49, "nothing")
	c := next(50, "create 3, drop [], list [1 3]")
	next(99, "nothing") // Only one change is in progress at a time.
	if s.rotate(120) {
		t.Error("turned to a segment that is not ready")
	}

	s.finishChange(c, 0, 120, fmt.Errorf("DISK: %w", node.ErrDiskFull))
	next(130, "nothing") // A failed change is not retried immediately.
	c = next(145, "create 3, drop [], list [1 3]")
	s.finishChange(c, 0, 145, nil)

	if !s.rotate(150) {
		t.Error("did not turn to a segment that is ready")
	}
	if s.active != 3 {
		t.Errorf("the active segment is %d, want 3", s.active)
	}

	s.drop(1)
	s.drop(1)
	c = next(20, "create 0, drop [1], list [3]")
	s.drop(1) // while it is being dropped
	next(20, "nothing")

	s.finishChange(c, 0, 20, fmt.Errorf("DISK: %w", node.ErrDiskFull))
	c = next(60, "create 5, drop [1], list [3 5]")
	s.finishChange(c, 0, 60, nil)
	next(60, "nothing")

	s.rotate(70)
	c = s.snapshot([][]byte{[]byte("state")})
	if got := fmt.Sprint(c.snapshot, c.drop, c.list); got != "4 [3] [4 5]" {
		t.Errorf("the snapshot, what it replaces, and the list are %s, want 4 [3] [4 5]", got)
	}

	s.finishChange(c, 30, 10, nil)
	if got := fmt.Sprint(s.sealed, s.size(10)); got != "[{4 30}] 40" {
		t.Errorf("after the snapshot, the sealed segments and the size are %s, want [{4 30}] 40", got)
	}
}
