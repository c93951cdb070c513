//go:build faketime

// This file executes the system calls that calls.go in package syscall intercepts: socket calls, and calls that
// read the clock, wait or send a signal.
//
// A call consists of a series of attempts. An attempt never blocks. It runs on the system stack, because the
// arguments may point into the caller's stack, which must not move during the attempt. If the call has to block,
// its goroutine parks until a socket changes state or a deadline passes, and then makes another attempt.

package runtime

import (
	"internal/goarch"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// These are system call numbers on amd64 and arm64.
const (
	hostSysSocket  = 41*goarch.IsAmd64 + 198*goarch.IsArm64
	hostSysClose   = 3*goarch.IsAmd64 + 57*goarch.IsArm64
	hostSysPpoll   = 271*goarch.IsAmd64 + 73*goarch.IsArm64
	hostSysFstatat = 262*goarch.IsAmd64 + 79*goarch.IsArm64
	hostSysGetuid  = 102*goarch.IsAmd64 + 174*goarch.IsArm64
	hostSysGetgid  = 104*goarch.IsAmd64 + 176*goarch.IsArm64
)

// These are the error numbers that package runtime does not define.
const (
	hostEPERM, hostENOENT, hostEBADF                  = 1, 2, 9
	hostEINVAL, hostENOTTY, hostEPIPE, hostENOSYS     = 22, 25, 32, 38
	hostEDESTADDRREQ, hostEMSGSIZE, hostEPROTOTYPE    = 89, 90, 91
	hostENOPROTOOPT, hostEPROTONOSUPPORT, hostENOTSUP = 92, 93, 95
	hostEAFNOSUPPORT, hostEADDRINUSE                  = 97, 98
	hostEADDRNOTAVAIL, hostENETUNREACH                = 99, 101
	hostECONNRESET, hostEISCONN, hostENOTCONN         = 104, 106, 107
	hostECONNREFUSED, hostEALREADY, hostEINPROGRESS   = 111, 114, 115
)

// hostCall is a system call in progress. It lives on the caller's stack.
type hostCall struct {
	op, trap uintptr
	a        [6]uintptr
	stack    stack // bounds of the caller's stack when the arguments in a were last adjusted
	result   int   // a negative result is an error number

	retried  bool        // this is not the first attempt
	done     int         // bytes that earlier attempts transferred
	deadline int64       // when the call times out; 0 means never
	socket   *hostSocket // the socket that the first argument referred to when the call began
	waiter   *hostWaiter // set by an attempt that needs to block
}

//go:linkname syscall_hostCall syscall.hostCall
//go:nosplit
func syscall_hostCall(op, trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2, errno uintptr) {
	var c hostCall
	c.op = op
	c.trap = trap
	c.stack = getg().stack
	c.a[0], c.a[1], c.a[2], c.a[3], c.a[4], c.a[5] = a1, a2, a3, a4, a5, a6

	c.run()
	if c.result < 0 {
		return ^uintptr(0), 0, uintptr(-c.result)
	}
	return uintptr(c.result), 0, 0
}

//go:noinline
func (c *hostCall) run() {
	if c.op == hostCallClock || c.op == hostCallTimeOfDay {
		hostLook()
	}

	for {
		systemstack(func() {
			c.followStack()
			hostTakeEvents()
			c.result = c.attempt()
			hostRunWoken()
		})
		if c.waiter == nil {
			break
		}
		c.waiter.park()
		c.waiter = nil
		c.retried = true
	}

	// Received data is allocated on the system stack, where a garbage collection cannot start, so start one here if
	// it is due.
	if t := (gcTrigger{kind: gcTriggerHeap}); t.test() {
		gcStart(t)
	}
}

// followStack adjusts the arguments that point into the caller's stack if that stack has moved. The runtime does
// not adjust them, because they are integers. No size or flag is large enough to be mistaken for a stack address.
func (c *hostCall) followStack() {
	old := c.stack
	now := getg().m.curg.stack
	for i, a := range c.a {
		if old.lo <= a && a < old.hi {
			c.a[i] = a - old.hi + now.hi
		}
	}
	c.stack = now
}

// attempt makes one attempt at the call, and returns its result or a negated error number.
func (c *hostCall) attempt() int {
	a := &c.a
	switch c.op {
	case hostCallSocket:
		return hostMakeSocket(a[0], a[1], a[2])
	case hostCallSocketPair:
		return hostMakeSocketPair(a[0], a[1], (*[2]int32)(unsafe.Pointer(a[3])))
	case hostCallDuplicate:
		return hostDuplicate(c.trap, a[0], a[1], a[2])
	case hostCallPoll, hostCallPpoll:
		return c.poll()
	case hostCallSelect, hostCallPselect:
		return c.selectReady()
	case hostCallClock:
		return hostGetTime(a[0], a[1], 1)
	case hostCallTimeOfDay:
		return hostGetTime(hostClockRealtime, a[0], 1e3)
	case hostCallSleep:
		return c.sleep(hostClockMonotonic, 0, a[0])
	case hostCallClockSleep:
		return c.sleep(a[0], a[1], a[2])
	case hostCallKill:
		return hostSignalSelf(a[1])
	case hostCallTgkill:
		return hostSignalSelf(a[2])
	case hostCallEpoll: // Linux returns the same error for regular files.
		return hostUnsupported("epoll on a socket (an event loop such as gnet's, instead of package net)", hostEPERM)
	case hostCallSplice:
		return hostUnsupported("sendfile or splice on a socket (instead of io.Copy)", hostEINVAL)
	case hostCallKernelTimer:
		return hostUnsupported("a kernel timer (instead of package time)", hostENOSYS)
	case hostCallRandom:
		n, _ := vgetrandom(unsafe.Slice((*byte)(unsafe.Pointer(a[0])), a[1]), 0)
		return n
	case hostCallUsage:
		hostNoUsage(a[1], hostRusageBytes)
		return 0
	case hostCallTimes:
		hostNoUsage(a[0], hostTmsBytes)
		return int(faketime / hostClockTick)
	case hostCallRing:
		return hostUnsupported("io_uring", hostENOSYS)
	}

	if !c.retried {
		c.socket = hostSocketOf(a[0])
	}
	if c.socket == nil || c.socket != hostSocketOf(a[0]) { // Another goroutine closed the descriptor.
		return -hostEBADF
	}
	return c.socket.call(c)
}

// hostKernel makes a real system call, and returns its result or the negated error number.
func hostKernel(trap, a1, a2, a3, a4 uintptr) int {
	r, _, errno := linux.Syscall6(trap, a1, a2, a3, a4, 0, 0)
	if errno != 0 {
		return -int(errno)
	}
	return int(r)
}

// hostUnsupported fails a call that is not simulated. It names the feature in the run's report, and returns the
// negated error number.
func hostUnsupported(feature string, errno int) int {
	text := "unsupported " + hostDecimal(uintptr(errno)) + " " + feature
	hostSend(hostRecordWarn, noescape(unsafe.Pointer(unsafe.StringData(text))), int32(len(text)))
	return -errno
}

func hostDecimal(n uintptr) string {
	var digits [20]byte
	return string(itoa(digits[:], uint64(n)))
}

// Blocking.

// hostWaiter represents a goroutine that is blocked in a call. Each waiter is used for only one wait.
type hostWaiter struct {
	g     guintptr // set once the goroutine has parked
	woken bool
	until int64 // when the wait times out; 0 means never
	timer timer
}

// setTimeout limits how long the call blocks, counted from its first attempt.
func (c *hostCall) setTimeout(nanoseconds int64) {
	if !c.retried {
		c.deadline = faketime + min(nanoseconds, maxWhen-faketime)
	}
}

// block makes the call wait after this attempt, until its deadline at the latest. It returns false if the deadline
// has already passed.
func (c *hostCall) block() bool {
	if c.deadline != 0 && faketime >= c.deadline {
		return false
	}
	if c.waiter == nil {
		c.waiter = new(hostWaiter)
		c.waiter.until = c.deadline
	}
	return true
}

// park blocks the goroutine until wake is called. It returns immediately if that has already happened.
func (w *hostWaiter) park() {
	if w.until != 0 {
		w.timer.init(hostWaiterExpired, w)
		w.timer.reset(w.until, 0)
	}

	netpollAdjustWaiters(1) // This keeps the runtime from mistaking the wait for a deadlock.
	gopark(hostWaiterCommit, unsafe.Pointer(w), waitReasonIOWait, traceBlockNet, 1)
	netpollAdjustWaiters(-1)
	if w.until != 0 {
		w.timer.stop()
	}
}

func hostWaiterCommit(gp *g, waiter unsafe.Pointer) bool {
	w := (*hostWaiter)(waiter)
	w.g.set(gp)
	return !w.woken
}

func hostWaiterExpired(waiter any, _ uintptr, _ int64) {
	waiter.(*hostWaiter).wake()
	hostRunWoken()
}

func (w *hostWaiter) wake() {
	if !w.woken && w.g != 0 {
		hostWoken.push(w.g.ptr())
	}
	w.woken = true
}

// hostWoken collects the goroutines that an attempt, a timer or a batch of events wakes.
var hostWoken gList

// hostRunWoken makes the goroutines in hostWoken runnable.
func hostRunWoken() {
	if !hostWoken.empty() {
		injectglist(&hostWoken)
	}
}
