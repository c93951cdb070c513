//go:build !linux

package realtime

import "io"

// nonblockingWriter returns a function that writes nothing, so that a goroutine makes all writes.
func nonblockingWriter(io.Writer) func(text []byte) (written int) {
	return func([]byte) int { return 0 }
}

func resizePipe(io.Reader, int) {}
