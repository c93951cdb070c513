//go:build faketime

// This file replaces time_fake.go in package syscall of a simulated program. The functions without a body are
// implemented in the runtime's host.go.

package syscall

import "unsafe"

const faketime = true // Write calls faketimeWrite for descriptors 1 and 2

// hostRecordWarn is a kind of record; see the runtime's host.go.
const hostRecordWarn = 4

func hostRead(p []byte) int

//go:noescape
func hostSend(kind byte, p unsafe.Pointer, n int)

func hostPause(time int64)

func hostPid() int

// hostParent is the parent process ID that the program sees. No real process has this ID.
const hostParent = 1 << 22

// hostKnown translates a system call argument that is the program's simulated process ID into the real process ID.
// It returns other arguments unchanged.
//
//go:nosplit
func hostKnown(trap, pid uintptr) uintptr {
	const pidfdOpen = 434
	if pid == uintptr(hostPid()) &&
		(trap == SYS_KILL || trap == SYS_TGKILL || trap == SYS_GETPGID || trap == pidfdOpen) {
		pid, _ = rawSyscallNoError(SYS_GETPID, 0, 0, 0)
	}
	return pid
}

// init allows any process to trace this one, so that a debugger can attach even though it did not start the program.
func init() {
	const setPtracer, any = 0x59616d61, ^uintptr(0)
	RawSyscall(SYS_PRCTL, setPtracer, any, 0)
}

func faketimeWrite(fd int, p []byte) int {
	if len(p) > 0 {
		hostSend(byte(fd), unsafe.Pointer(&p[0]), len(p))
	}
	return len(p)
}

// hostReports reports to the simulator that the program did something unsupported with a file or a variable. It
// returns true.
func hostReports(what, name string) bool {
	var buffer [128]byte // A short record needs no allocation.
	record := append(buffer[:0], what...)
	record = append(record, ' ')
	record = append(record, name...)
	hostSend(hostRecordWarn, unsafe.Pointer(&record[0]), len(record))
	return true
}

// hostOpened reports a warning if the program has tried to open a file for writing outside its directory, because other
// nodes and runs can see such a file. It also reports the files through which the kernel shows the state of the
// machine.
func hostOpened(path string, mode int, err error) {
	home, _ := Getenv("HOME")
	begins := func(with string) bool { return len(path) >= len(with) && path[:len(with)] == with }
	if !begins("/") || begins(home) {
		return
	}

	writes := mode&(O_WRONLY|O_RDWR|O_CREAT) != 0 && !begins("/dev/")
	isOfKernel := begins("/dev/") || begins("/proc/") || begins("/sys/")
	switch {
	case writes && err == nil:
		hostReports("file", path)
	case writes && err != EINTR: // Package os retries after EINTR.
		hostReports("unopened", path+": "+err.Error())
	case isOfKernel && err == nil:
		hostReports("kernel", path)
	}
}

// hostWrite writes to a file, a pipe or a device. The function do performs the actual system call.
func hostWrite(fd int, p []byte, do func() (int, error)) (n int, err error) {
	var s Stat_t
	if hostIsSocket(uintptr(fd)) || Fstat(fd, &s) != nil {
		return do()
	}

	switch s.Mode & S_IFMT {
	case S_IFREG:
		return do()
	case S_IFIFO:
		if stream := hostStream(&s); stream != 0 {
			return faketimeWrite(stream, p), nil
		}
	}
	hostAwait(fd, pollOut)
	return do()
}

// hostStreams holds the inodes of standard output and standard error. They identify these streams even if the
// program reopens them, for example as /dev/stderr, or duplicates their descriptors.
var hostStreams [3]uint64

func hostStream(s *Stat_t) int {
	for fd := 1; fd <= 2; fd++ {
		var own Stat_t
		if hostStreams[fd] == 0 && Fstat(fd, &own) == nil {
			hostStreams[fd] = own.Ino
		}
		if hostStreams[fd] == s.Ino {
			return fd
		}
	}
	return 0
}

const (
	pollIn  = 1
	pollOut = 4
)

// hostRetry is the interval in nanoseconds between attempts at a system call that would block. Actually blocking
// the thread would keep all other goroutines from running.
const hostRetry = 100e3

// hostAwait waits until a blocking descriptor is ready.
func hostAwait(fd int, events int16) {
	for !hostIsSocket(uintptr(fd)) {
		wanted := struct {
			fd              int32
			events, revents int16
		}{int32(fd), events, 0}
		var look Timespec // a zero timeout, so that ppoll does not block
		ready, _, err := RawSyscall6(SYS_PPOLL,
			uintptr(unsafe.Pointer(&wanted)), 1, uintptr(unsafe.Pointer(&look)), 0, 0, 0)
		if err != 0 || ready != 0 {
			return
		}
		if flags, err := fcntl(fd, F_GETFL, 0); err != nil || flags&O_NONBLOCK != 0 {
			return
		}
		hostPause(hostRetry)
	}
}

// hostOpen opens a file. The function do performs the actual system call.
func hostOpen(path string, mode int, do func(mode int) (int, error)) (fd int, err error) {
	if hostIsUsage(path) {
		return -1, ENOENT
	}

	fd, err = hostOpenPipe(path, mode, do)
	hostOpened(path, mode, err)
	return fd, err
}

// hostIsUsage reports whether path is /proc/PID/stat, which shows a process's memory and CPU usage. These values
// differ in every run, and some servers send them to each other. Those servers carry on if the file does not exist.
func hostIsUsage(path string) bool {
	const dir, name = "/proc/", "/stat"
	return len(path) > len(dir)+len(name) && path[:len(dir)] == dir && path[len(path)-len(name):] == name
}

// hostOpenPipe opens a file. If it is a named pipe, hostOpenPipe polls instead of blocking, because another
// goroutine may open the other end later.
func hostOpenPipe(path string, mode int, do func(mode int) (int, error)) (fd int, err error) {
	var s Stat_t
	if mode&O_NONBLOCK != 0 || Stat(path, &s) != nil || s.Mode&S_IFMT != S_IFIFO || hostStream(&s) != 0 {
		return do(mode)
	}

	for {
		fd, err = do(mode | O_NONBLOCK)
		if err != ENXIO {
			break
		}
		hostPause(hostRetry)
	}
	if err == nil {
		err = SetNonblock(fd, false)
	}
	return fd, err
}
