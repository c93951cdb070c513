package jepsenstore

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestOriginOfTheJVMsClockIsTheSameInEveryCall(t *testing.T) {
	const calls = 1000
	origins := make(map[int64]int)
	for range calls {
		origins[jvmOrigin().UnixNano()]++
	}

	// The system may set its clock during the test.
	if len(origins) > 2 {
		t.Errorf("%d calls returned %d different origins, want one", calls, len(origins))
	}
}

func TestOriginOfTheJVMsClockAgreesWithThePreciseClocks(t *testing.T) {
	var monotonic unix.Timespec
	before := time.Now().Round(0)
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &monotonic); err != nil {
		t.Fatalf("read the monotonic clock: %v", err)
	}
	after := time.Now().Round(0)

	got := jvmOrigin().Add(time.Duration(monotonic.Nano()))
	if got.Before(before) || got.After(after) {
		t.Errorf("the monotonic clock was read at %v, want a time from %v to %v", got, before, after)
	}
}
