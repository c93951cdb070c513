package realtime

import (
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// nonblockingWriter returns a function that writes as much as it can without waiting, and returns the number of bytes.
// It writes nothing unless to is a file in non-blocking mode.
func nonblockingWriter(to io.Writer) func(text []byte) (written int) {
	file, _ := to.(*os.File)
	raw, err := file.SyscallConn()
	// Only the files that Go has put into non-blocking mode support deadlines.
	if err != nil || file.SetWriteDeadline(time.Time{}) != nil {
		return func([]byte) int { return 0 }
	}

	return func(text []byte) (written int) {
		_ = raw.Write(func(fd uintptr) (done bool) { // After an error, the caller falls back to a blocking write.
			written, _ = unix.Write(int(fd), text)
			return true
		})
		return max(0, written)
	}
}

// resizePipe sets the capacity of a pipe, if it is one and the kernel allows it.
func resizePipe(pipe io.Reader, bytes int) {
	file, _ := pipe.(*os.File)
	if raw, err := file.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _, _ = unix.FcntlInt(fd, unix.F_SETPIPE_SZ, bytes) })
	}
}
