//go:build unix

package ending

import (
	"os"
	"syscall"
)

// lock reports whether it has locked the file. The lock lasts until the file is closed or the process exits.
func lock(file *os.File) bool { return syscall.Flock(int(file.Fd()), syscall.LOCK_EX) == nil }

// isLocked reports whether a process holds the lock of a file. Several readers may ask concurrently.
func isLocked(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	return syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) == syscall.EWOULDBLOCK
}
