package jepsenstore

import (
	"time"

	"golang.org/x/sys/unix"
)

// jvmOrigin returns the wall-clock time at which the JVM's System.nanoTime, which is CLOCK_MONOTONIC on Linux, was 0.
func jvmOrigin() time.Time {
	var now unix.Timespec
	if unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) != nil {
		return time.Time{}
	}
	return time.Now().Round(0).Add(-time.Duration(now.Nano()))
}
