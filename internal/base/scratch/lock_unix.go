//go:build unix

package scratch

import (
	"os"
	"syscall"
)

// tryLock reports whether it has locked the file. The lock lasts until the file is closed or the process exits.
func tryLock(file *os.File) bool {
	return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}

// openLock returns nil unless path is a regular file of this user. Other users share the temporary directory.
func openLock(path string) *os.File {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || int(info.Sys().(*syscall.Stat_t).Uid) != os.Getuid() {
		return nil
	}
	file, _ := os.Open(path)
	return file
}
