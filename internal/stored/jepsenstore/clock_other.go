//go:build !linux

package jepsenstore

import "time"

// jvmOrigin returns the zero time, because the clock behind System.nanoTime is known only on Linux.
func jvmOrigin() time.Time { return time.Time{} }
