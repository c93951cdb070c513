package maelstrom

import (
	"time"

	"golang.org/x/sys/unix"
)

// jvmOrigin returns the time of day at which the JVM's System.nanoTime was 0. On Linux that is CLOCK_MONOTONIC.
func jvmOrigin() time.Time {
	var now unix.Timespec
	if unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) != nil {
		return time.Time{}
	}
	return time.Now().Round(0).Add(-time.Duration(now.Nano()))
}
