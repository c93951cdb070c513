package native

// netEdits gives the simulator control of a program's sockets, and of the system calls that read the clock, wait or
// send a signal. The functions that the edits call are in the files listed in netFiles.
var netEdits = []edit{
	prefix("syscall/syscall_linux.go",
		"func RawSyscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {\n",
		"if op := hostIntercept(trap, a1, a2, a3); op != 0 {\n"+
			"\t\treturn hostCall(op, trap, a1, a2, a3, a4, a5, a6)\n\t}"),
	prefix("syscall/syscall_linux.go", "func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {\n",
		"if op := hostIntercept(trap, a1, a2, a3); op != 0 {\n"+
			"\t\treturn hostCall(op, trap, a1, a2, a3, 0, 0, 0)\n\t}"),
	prefix("syscall/syscall_linux.go",
		"func Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {\n",
		"if op := hostIntercept(trap, a1, a2, a3); op != 0 {\n"+
			"\t\treturn hostCall(op, trap, a1, a2, a3, a4, a5, a6)\n\t}"),
	prefix("syscall/zsyscall_linux_GOARCH.go", "func Uname(buf *Utsname) (err error) {\n",
		"defer func() {\n\t\tbuf.Nodename = [65]int8{}\n"+
			"\t\tfor i, b := range []byte(hostName()) {\n\t\t\tbuf.Nodename[i] = int8(b)\n\t\t}\n\t}()"),
	prefix("syscall/netlink_linux.go", "func NetlinkRIB(proto, family int) ([]byte, error) {\n",
		"if true {\n\t\treturn hostRoutes(proto), nil\n\t}"),
	prefix("runtime/netpoll_epoll.go", "func netpollopen(fd uintptr, pd *pollDesc) uintptr {\n",
		"if hostPollOpen(fd, pd) {\n\t\treturn 0\n\t}"),
	prefix("runtime/netpoll_epoll.go", "func netpollclose(fd uintptr) uintptr {\n",
		"if hostPollClose(fd) {\n\t\treturn 0\n\t}"),
	{"runtime/netpoll_epoll.go", "func netpoll(delay int64) (gList, int32) {\n\tif epfd == -1 {\n",
		"func netpoll(delay int64) (gList, int32) {\n\tif epfd == -1 || hostRealPolls == 0 {\n"},
	prefix("syscall/syscall_linux.go", "func Open(path string, mode int, perm uint32) (fd int, err error) {\n",
		"if text, ok := hostFile(path); ok {\n\t\treturn hostOpenText(text)\n\t}"),

	// Package net duplicates descriptors with the runtime's fcntl, which would bypass the interception.
	{"internal/syscall/unix/fcntl_unix.go", "\tval, errno := fcntl(int32(fd), int32(cmd), int32(arg))\n",
		"\tr, _, errno := syscall.RawSyscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg))\n" +
			"\tval := int32(r)\n"},

	// io.Copy to or from a socket falls back to reads and writes.
	prefix("internal/poll/sendfile_unix.go",
		"func SendFile(dstFD *FD, src uintptr, size int64) (n int64, err error, handled bool) {\n",
		"return 0, nil, false"),
	prefix("internal/poll/splice_linux.go",
		"func Splice(dst, src *FD, remain int64) (written int64, handled bool, err error) {\n",
		"return 0, false, nil"),
	{"syscall/asm_linux_amd64.s", "TEXT ·gettimeofday(SB),NOSPLIT,$0-16\n",
		"TEXT ·gettimeofday(SB),NOSPLIT,$0-16\n\tJMP ·hostGettimeofday(SB)\n\n" +
			"TEXT ·kernelGettimeofday(SB),NOSPLIT,$0-16\n"},

	// Make a process signal itself with kill, and make the goroutine in package os/signal wait without holding a
	// thread.
	prefix("os/pidfd_linux.go", "func pidfdWorks() bool {\n", "return false"),
	{"runtime/sigqueue.go", "notetsleepg(&sig.note, -1)", "hostAwaitSignal()"},
	{"runtime/sigqueue.go", "notewakeup(&sig.note)", ""},
}

// prefix returns an edit that inserts a statement after the first line of a function.
func prefix(file, line, statement string) edit {
	return edit{file, line, line + "\t" + statement + "\n"}
}

// netFiles are added to the standard library in the same way as the files in replaced.
var netFiles = map[string]string{
	"runtime/time_nofake.go":        "overlay/runtime/net.go",
	"runtime/host_callkinds.go":     "overlay/runtime/callkinds.go",
	"runtime/host_calls.go":         "overlay/runtime/calls.go",
	"runtime/host_clock.go":         "overlay/runtime/clock.go",
	"runtime/host_signals.go":       "overlay/runtime/signals.go",
	"runtime/host_poll.go":          "overlay/runtime/poll.go",
	"runtime/host_socketcalls.go":   "overlay/runtime/socketcalls.go",
	"runtime/host_socketaddress.go": "overlay/runtime/socketaddress.go",
	"runtime/host_socketio.go":      "overlay/runtime/socketio.go",
	"runtime/host_socketoptions.go": "overlay/runtime/socketoptions.go",
	"runtime/host_ip.go":            "overlay/runtime/ip.go",
	"runtime/host_unixsockets.go":   "overlay/runtime/unix.go",
	"syscall/time_nofake.go":        "overlay/syscall/net.go",
	"syscall/host_callkinds.go":     "overlay/runtime/callkinds.go",
	"syscall/host_calls.go":         "overlay/syscall/calls.go",
}
