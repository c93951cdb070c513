//go:build !linux

// Package cputime measures the CPU time of a thread.
package cputime

import "time"

var start = time.Now()

// OfThread is the time of the wall clock: other systems than Linux do not tell what a thread has used.
func OfThread() time.Duration { return time.Since(start) }
