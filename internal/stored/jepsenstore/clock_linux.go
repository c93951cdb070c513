package jepsenstore

import (
	"errors"
	"time"

	"golang.org/x/sys/unix"
)

// jvmOrigin returns the wall-clock time at which the JVM's System.nanoTime, which is CLOCK_MONOTONIC on Linux, was 0.
// It returns the zero time if the clocks cannot be read.
//
// The result must be the same in every call, or a stored run would have other times whenever it is read. The precise
// clocks advance between two readings. The coarse ones advance together at each tick of the kernel, so their difference
// is exact unless a tick falls between the readings.
func jvmOrigin() time.Time {
	const attempts = 10 // In a sandbox that emulates the kernel, even the coarse clocks may never stand still.

	var before, wall, after unix.Timespec
	for range attempts {
		err := errors.Join(
			unix.ClockGettime(unix.CLOCK_MONOTONIC_COARSE, &before),
			unix.ClockGettime(unix.CLOCK_REALTIME_COARSE, &wall),
			unix.ClockGettime(unix.CLOCK_MONOTONIC_COARSE, &after),
		)
		if err != nil {
			return time.Time{}
		}
		if before == after {
			break
		}
	}
	return time.Unix(0, wall.Nano()-after.Nano())
}
