//go:build !linux && !darwin

// Package cputime measures the CPU time of a thread.
package cputime

import "time"

var start = time.Now()

// OfThread returns the elapsed time instead, because this system does not report the CPU time of a thread.
func OfThread() time.Duration { return time.Since(start) }
