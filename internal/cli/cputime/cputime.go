//go:build linux || darwin

// Package cputime measures the CPU time of the process.
package cputime

import (
	"time"

	"golang.org/x/sys/unix"
)

// OfProcess returns the time that all threads have used, in user and system mode together.
//
// The clock is exact. The values of getrusage advance by a tick of the kernel, which is longer than a short run takes.
func OfProcess() time.Duration {
	var used unix.Timespec
	if unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &used) != nil {
		return 0
	}
	return time.Duration(used.Nano())
}
