//go:build !linux && !darwin

// Package cputime measures the CPU time of the process.
package cputime

import "time"

var start = time.Now()

// OfProcess returns the elapsed time instead, because the package has no CPU clock for this system.
func OfProcess() time.Duration { return time.Since(start) }
