//go:build linux || darwin

// Package cputime measures the CPU time of a thread.
package cputime

import (
	"time"

	"golang.org/x/sys/unix"
)

// OfThread returns the time that the caller's thread has used, in user and system mode together. The caller must be
// locked to it. Garbage collection on other threads is not included.
//
// The clock is exact. The figures of getrusage advance by a tick of the kernel, which is longer than a short run takes.
func OfThread() time.Duration {
	var used unix.Timespec
	if unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used) != nil {
		return 0
	}
	return time.Duration(used.Nano())
}
