//go:build !linux

package maelstrom

import "time"

// jvmOrigin returns the zero time, because the clock of System.nanoTime is only known on Linux.
func jvmOrigin() time.Time { return time.Time{} }
