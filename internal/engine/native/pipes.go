//go:build linux

package native

import (
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A step takes microseconds, so these functions hide their system calls from Go's scheduler where they can. It would
// otherwise hand this thread's work to another thread during each step, which costs more than the system calls do.

// pipeBytesMin is the least capacity of a pipe.
const pipeBytesMin = 4096

// writePipe is like [syscall.Write], for a pipe whose reader empties it before it lets the writer continue.
func writePipe(fd int, b []byte) (int, error) {
	if len(b) > pipeBytesMin { // The call may block.
		return syscall.Write(fd, b)
	}
	n, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
	return int(n), errorOf(errno)
}

// readPipe is like [syscall.Read], for a pipe that is ready.
func readPipe(fd int, b []byte) (int, error) {
	n, _, errno := syscall.RawSyscall(syscall.SYS_READ, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
	return int(n), errorOf(errno)
}

// pollPipe waits until a pipe can be read, or until the timeout. If the wait is expected to be short, it is hidden from
// the scheduler, which interrupts it after 10 ms, or for a garbage collection. The error is then EINTR.
func pollPipe(fd int, timeout time.Duration, isShort bool) (ready bool, _ error) {
	wanted := unix.PollFd{Fd: int32(fd), Events: unix.POLLIN}
	wait := unix.NsecToTimespec(int64(timeout))
	if !isShort {
		n, err := unix.Ppoll([]unix.PollFd{wanted}, &wait, nil)
		return n > 0, err
	}

	n, _, errno := syscall.RawSyscall6(unix.SYS_PPOLL,
		uintptr(unsafe.Pointer(&wanted)), 1, uintptr(unsafe.Pointer(&wait)), 0, 0, 0)
	return int(n) > 0, errorOf(errno)
}

func errorOf(errno syscall.Errno) error {
	if errno == 0 {
		return nil
	}
	return errno
}
