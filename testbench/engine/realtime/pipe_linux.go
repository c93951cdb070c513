package realtime

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// enlargePipe raises the capacity of a pipe, if the kernel allows it.
func enlargePipe(pipe io.Reader, bytes int) {
	file, _ := pipe.(*os.File)
	if raw, err := file.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { _, _ = unix.FcntlInt(fd, unix.F_SETPIPE_SZ, bytes) })
	}
}
