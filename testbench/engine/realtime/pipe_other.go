//go:build !unix

package realtime

import "io"

// nonblockingWriter returns a function that writes nothing, because any write may block on this system.
func nonblockingWriter(io.Writer) func(text []byte) (written int) {
	return func([]byte) int { return 0 }
}
