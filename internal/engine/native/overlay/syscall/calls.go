//go:build faketime

// This file selects the system calls that the runtime's calls.go executes instead of the kernel, including those
// made through golang.org/x/sys/unix. As a result, the program cannot reach the real network or the real clock.

package syscall

import "unsafe"

// hostArm is 1 on arm64 and 0 on amd64.
const hostArm = SYS_READ / 63

// These are the system call numbers that this package does not define on both architectures.
const (
	hostAbsent = hostArm << 20 // added to calls that arm64 does not have, so that they match no valid number

	hostSysPoll         = 7 + hostAbsent
	hostSysSelect       = 23 + hostAbsent
	hostSysDup2         = 33 + hostAbsent
	hostSysSendmmsg     = 307 - 38*hostArm
	hostSysGetrandom    = 318 - 40*hostArm
	hostSysIOUringSetup = 425
)

func hostIsSocket(fd uintptr) bool

func hostCall(op, trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno)

// hostIntercept returns the runtime's number for an intercepted system call, and 0 for any other.
//
//go:nosplit
//go:norace
func hostIntercept(trap, a1, a2, a3 uintptr) uintptr {
	switch trap {
	case SYS_SOCKET:
		return hostCallSocket
	case SYS_SOCKETPAIR:
		return hostCallSocketPair
	case hostSysPoll:
		return hostCallPoll
	case SYS_PPOLL:
		return hostCallPpoll
	case hostSysSelect:
		return hostCallSelect
	case SYS_PSELECT6:
		return hostCallPselect
	case SYS_CLOCK_GETTIME:
		return hostCallClock
	case SYS_GETTIMEOFDAY:
		return hostCallTimeOfDay
	case SYS_NANOSLEEP:
		return hostCallSleep
	case SYS_CLOCK_NANOSLEEP:
		return hostCallClockSleep
	case SYS_TIMERFD_CREATE, SYS_TIMER_CREATE, SYS_SETITIMER:
		return hostCallKernelTimer
	case hostSysIOUringSetup:
		return hostCallRing
	case hostSysGetrandom:
		return hostCallRandom
	case SYS_GETRUSAGE:
		return hostCallUsage
	case SYS_TIMES:
		return hostCallTimes
	case SYS_KILL:
		if a1 == uintptr(hostPid()) {
			return hostCallKill
		}
	case SYS_TGKILL:
		if a1 == uintptr(hostPid()) {
			return hostCallTgkill
		}
	case SYS_DUP3, hostSysDup2:
		if hostIsSocket(a1) || hostIsSocket(a2) {
			return hostCallDuplicate
		}
	case SYS_EPOLL_CTL:
		if hostIsSocket(a3) {
			return hostCallEpoll
		}
	case SYS_SPLICE:
		if hostIsSocket(a1) || hostIsSocket(a3) {
			return hostCallSplice
		}
	default:
		if hostIsSocket(a1) {
			return hostSocketCall(trap)
		}
	}
	return 0
}

// hostSocketCall returns the runtime's number for a system call whose first argument is a socket, or 0.
//
//go:nosplit
//go:norace
func hostSocketCall(trap uintptr) uintptr {
	switch trap {
	case SYS_READ:
		return hostCallRead
	case SYS_WRITE:
		return hostCallWrite
	case SYS_CLOSE:
		return hostCallClose
	case SYS_BIND:
		return hostCallBind
	case SYS_LISTEN:
		return hostCallListen
	case SYS_CONNECT:
		return hostCallConnect
	case SYS_ACCEPT:
		return hostCallAccept
	case SYS_ACCEPT4:
		return hostCallAccept4
	case SYS_GETSOCKNAME:
		return hostCallSockName
	case SYS_GETPEERNAME:
		return hostCallPeerName
	case SYS_READV:
		return hostCallReadv
	case SYS_WRITEV:
		return hostCallWritev
	case SYS_RECVFROM:
		return hostCallRecvFrom
	case SYS_SENDTO:
		return hostCallSendTo
	case SYS_RECVMSG:
		return hostCallRecvMsg
	case SYS_SENDMSG:
		return hostCallSendMsg
	case SYS_RECVMMSG:
		return hostCallRecvMmsg
	case hostSysSendmmsg:
		return hostCallSendMmsg
	case SYS_SHUTDOWN:
		return hostCallShutdown
	case SYS_SETSOCKOPT:
		return hostCallSetOption
	case SYS_GETSOCKOPT:
		return hostCallGetOption
	case SYS_FCNTL:
		return hostCallFcntl
	case SYS_DUP:
		return hostCallDuplicate
	case SYS_IOCTL:
		return hostCallIoctl
	case SYS_SENDFILE:
		return hostCallSplice
	}
	return 0
}

// hostGettimeofday replaces the assembly function that calls the vDSO on amd64.
func hostGettimeofday(tv *Timeval) Errno {
	_, _, err := RawSyscall(SYS_GETTIMEOFDAY, uintptr(unsafe.Pointer(tv)), 0, 0)
	return err
}
