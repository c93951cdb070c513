//go:build faketime

// This file replaces time_fake.go in the runtime of a simulated program. The simulator controls the program's
// clock, its random numbers and its standard streams.
//
// The program runs until no goroutine is runnable. It then sends the simulator its output and the time of its next
// timer, and waits until the simulator resumes it with a new time and any new input.

package runtime

import "unsafe"

// These are the descriptors of the pipes from and to the simulator.
const (
	hostIn  = 3
	hostOut = 4
)

// These are the kinds of records that the program sends. A record consists of its kind, the size of its content in
// four bytes, and the content.
const (
	hostRecordStdout = 1
	hostRecordStderr = 2
	hostRecordIdle   = 3 // the time of the next timer (eight bytes, 0 for none) and flags (one byte; see hostWaitReads)
	hostRecordWarn   = 4 // something that the simulator does not support or control

	hostRecordSpun     = 11 // the site of a goroutine that has been found spinning (four bytes)
	hostRecordComputed = 12 // the site of a sampled statement, and how many statements it stands for (four bytes each)
)

const hostRecordHead = 5

// faketime is the monotonic time, and hostAhead is the offset of the wall clock from it. Both are in nanoseconds.
var (
	faketime  int64 = 1
	hostAhead int64
)

// hostGrant is the header that the simulator sends before each step. It is followed by the input.
var hostGrant struct {
	now, ahead int64
	sync       int64  // the time that a sync takes; negated if syncs that begin in this step fail
	full       uint32 // 1 if the disk is full
	size       uint32 // size of the input in bytes
	net        uint32 // size of the network events in bytes
	query      uint32 // size of the query in bytes; see observe.go
}

// hostWait is the content of the last hostRecordIdle.
var hostWait [9]byte

// hostBuffer holds the records that have not been sent to the simulator yet.
var hostBuffer struct {
	bytes [64 << 10]byte
	size  int
}

// hostInput holds the input that no goroutine has read yet. Its memory is allocated outside the heap.
var hostInput struct {
	at         uintptr
	size       uintptr
	start, end uintptr
	reader     guintptr // the goroutine that is waiting for input
}

//go:linkname nanotime
//go:nosplit
func nanotime() int64 { return faketime }

// write is the function that the runtime itself uses to print panics, fatal errors and println output. It flushes
// immediately, because the process may exit right afterwards. The final dump of all stacks is flushed only at its end,
// since it consists of dozens of writes for each goroutine.
//
//go:nowritebarrierrec
func write(fd uintptr, p unsafe.Pointer, n int32) int32 {
	if fd != 1 && fd != 2 {
		return write1(fd, p, n)
	}

	hostSend(byte(fd), p, n)
	if hostGrant.now >= 0 {
		hostFlush()
	}
	return n
}

// hostSend adds a record to the buffer.
//
//go:nowritebarrierrec
func hostSend(kind byte, p unsafe.Pointer, n int32) {
	if kind == hostRecordStderr && hostObserved {
		hostReportClock()
	}

	b := &hostBuffer
	if b.size+hostRecordHead+int(n) > len(b.bytes) {
		hostFlush()
	}

	b.bytes[b.size] = kind
	for i := range 4 {
		b.bytes[b.size+1+i] = byte(n >> (8 * i))
	}
	b.size += hostRecordHead

	if b.size+int(n) > len(b.bytes) {
		hostFlush()
		hostWrite(p, int(n))
		return
	}
	memmove(unsafe.Pointer(&b.bytes[b.size]), p, uintptr(n))
	b.size += int(n)
}

// hostWarn sends a key of the table of warnings in package native.
func hostWarn(key string) {
	hostSend(hostRecordWarn, unsafe.Pointer(unsafe.StringData(key)), int32(len(key)))
}

// hostFlush sends the buffered records to the simulator.
//
//go:nowritebarrierrec
func hostFlush() {
	hostWrite(unsafe.Pointer(&hostBuffer.bytes), hostBuffer.size)
	hostBuffer.size = 0
}

//go:nowritebarrierrec
func hostWrite(p unsafe.Pointer, n int) {
	for n > 0 {
		k := write1(hostOut, p, int32(min(n, 1<<30)))
		if k == -_EINTR {
			continue
		}
		if k <= 0 {
			exit(0) // The simulator has exited.
		}
		p = add(p, uintptr(k))
		n -= int(k)
	}
}

// hostPipe buffers data that has been read from the simulator but not yet consumed.
var hostPipe struct {
	bytes      [64 << 10]byte
	start, end uintptr
}

// hostReceive reads exactly n bytes from the simulator.
func hostReceive(p unsafe.Pointer, n uintptr) {
	b := &hostPipe
	for n > 0 {
		if b.start == b.end {
			k := read(hostIn, unsafe.Pointer(&b.bytes), int32(len(b.bytes)))
			if k == -_EINTR {
				continue
			}
			if k <= 0 {
				exit(0)
			}
			b.start = 0
			b.end = uintptr(k)
		}

		k := min(n, b.end-b.start)
		memmove(p, unsafe.Pointer(&b.bytes[b.start]), k)
		p = add(p, k)
		n -= k
		b.start += k
	}
}

// hostPid is the process ID that the program sees. The real ID differs in every run, and some programs derive
// random values from it. Real IDs never exceed 1<<22, so a system call whose argument [syscall.RawSyscall6] does
// not translate cannot affect another process.
var hostPid int

//go:linkname syscall_hostPid syscall.hostPid
//go:nosplit
func syscall_hostPid() int { return hostPid }

// hostSeed reads the seed for all random numbers and the pause settings, and then waits for the first step.
func hostSeed(seed *[32]byte) {
	hostReceive(unsafe.Pointer(seed), unsafe.Sizeof(*seed))
	hostPid = 1<<22 + 1 + int(seed[0]) + int(seed[1])<<8 + int(seed[2])<<16
	hostReceivePauses(seed)
	hostResume()
}

// hostResume waits for the simulator to grant the next step, and reads the new time and input.
func hostResume() {
	grant := &hostGrant
	hostReceive(unsafe.Pointer(grant), unsafe.Sizeof(*grant))
	if grant.now < 0 { // The run is over, and the simulator has requested the goroutines' stacks.
		tracebackothers(getg())
		hostReportLocks()
		hostFlush()
		exit(0)
	}

	faketime = max(faketime, grant.now)
	hostAhead = grant.ahead
	if size := uintptr(grant.size); size > 0 {
		hostMakeRoom(size)
		hostReceive(unsafe.Pointer(hostInput.at+hostInput.end), size)
		hostInput.end += size
	}
	hostReceiveNet(uintptr(grant.net))
	hostReceiveQuery(grant.query)
}

// hostMakeRoom ensures that the input buffer has space for size more bytes after the unread input.
func hostMakeRoom(size uintptr) {
	in := &hostInput
	rest := in.end - in.start
	from := in.at

	if rest+size > in.size {
		old := in.size
		in.size = max(2*old, rest+size, 1<<16)
		p, failed := mmap(nil, in.size, _PROT_READ|_PROT_WRITE, _MAP_ANON|_MAP_PRIVATE, -1, 0)
		if failed != 0 {
			throw("no memory for the input of the program")
		}
		in.at = uintptr(p)
		memmove(p, unsafe.Pointer(from+in.start), rest)
		if old > 0 {
			munmap(unsafe.Pointer(from), old)
		}
	} else if in.end+size > in.size {
		memmove(unsafe.Pointer(from), unsafe.Pointer(from+in.start), rest)
	} else {
		return
	}

	in.start = 0
	in.end = rest
}

// hostIdle is called by the scheduler when no goroutine is runnable. next is the time of the next timer, or 0 if
// there is none. It returns the goroutine that can read new input, or true if the scheduler should look for work
// again.
func hostIdle(next int64) (*g, bool) {
	in := &hostInput
	if next == 0 && in.reader == 0 && !netpollAnyWaiters() &&
		mcount()-sched.nmidle-sched.nmidlelocked-sched.nmsys == 1 {
		return nil, false // This is a deadlock, which the runtime reports.
	}
	if inspector := hostWakeInspector(); inspector != nil {
		return inspector, false
	}
	return hostWaits(next, 0)
}

// These are the flags in the last byte of a hostRecordIdle.
const (
	hostWaitReads = 1 // a goroutine is waiting for input
	hostWaitSpins = 2 // a goroutine is spinning, and will run again at the given time
)

// hostWaits is like hostIdle, but does not check for a deadlock.
func hostWaits(next int64, how byte) (*g, bool) {
	in := &hostInput
	for i := range 8 {
		hostWait[i] = byte(next >> (8 * i))
	}

	if in.reader != 0 {
		how |= hostWaitReads
	}
	if hostLoops {
		how |= hostWaitSpins
	}
	if how&hostWaitSpins != 0 {
		hostSend(hostRecordSpun, unsafe.Pointer(&hostSpinner), int32(unsafe.Sizeof(hostSpinner)))
	}
	hostLoops = false
	hostLooks = 0

	hostWait[8] = how
	hostSend(hostRecordIdle, unsafe.Pointer(&hostWait), int32(len(hostWait)))
	hostFlush()
	hostResume()

	if hostIsAsked() {
		return hostWakeInspector(), false
	}

	hostRested()
	hostTakeEvents()
	if reader := in.reader.ptr(); reader != nil && in.start < in.end {
		in.reader = 0
		return reader, false
	}
	return nil, true
}

// syscall_hostRead reads from standard input. Like a channel receive, it blocks without holding a thread.
//
//go:linkname syscall_hostRead syscall.hostRead
func syscall_hostRead(p []byte) int {
	in := &hostInput
	for len(p) > 0 && in.start == in.end {
		in.reader.set(getg())
		gopark(nil, nil, waitReasonIOWait, traceBlockNet, 1)
	}

	n := min(uintptr(len(p)), in.end-in.start)
	if n > 0 {
		memmove(unsafe.Pointer(&p[0]), unsafe.Pointer(in.at+in.start), n)
		in.start += n
	}
	return int(n)
}

// syscall_hostSend sends a record that holds program output, a warning or a file change.
//
//go:linkname syscall_hostSend syscall.hostSend
func syscall_hostSend(kind byte, p unsafe.Pointer, n int) {
	if kind == hostRecordStdout {
		hostAllocated = 0
		hostMeets(hostLockWeight)
	}

	for n > 1<<30 {
		hostSend(kind, p, 1<<30)
		p = add(p, 1<<30)
		n -= 1 << 30
	}
	hostSend(kind, p, int32(n))
}

// A spinning goroutine is normally detected by the number of pause points that it passes, which does not depend on
// the machine. The simulator's signals handle loops that have no pause points, such as those in dependencies.
var (
	hostSpinner uint32 // site of the goroutine that was last found spinning
	hostSpins   bool   // a signal has interrupted a goroutine that keeps the step from finishing
	hostLoops   bool   // a goroutine has passed too many pause points
	hostSignals int    // number of signals since a pause point was last passed
	hostSeen    int64  // value of hostPassed at the last signal
)

// hostSignalsMax is the number of signals, at least 40 ms of CPU time apart, after which a goroutine is preempted.
const hostSignalsMax = 10

// hostPreempts handles a signal from the simulator. After hostSignalsMax signals during which no pause point was
// passed, it preempts the goroutine so that others can run.
//
//go:nosplit
//go:nowritebarrierrec
func hostPreempts(gp *g) bool {
	hostSignals++
	if hostPassed != hostSeen {
		hostSeen = hostPassed
		hostSignals = 0
	}

	if gp != nil && gp == gp.m.curg && hostSignals >= hostSignalsMax {
		hostSignals = 0
		hostSpins = true
		hostSpinner = gp.hostSite
		gp.preempt = true
		gp.stackguard0 = stackPreempt
	}
	return hostSpins
}

// hostSpinTime is the virtual time, in nanoseconds, that passes before a spinning goroutine runs again.
const hostSpinTime = 10e6

// hostSpun is called after a goroutine has yielded. If that goroutine is spinning and no other is runnable,
// hostSpun waits for input or for time to pass.
func hostSpun() {
	if !hostSpins {
		return
	}

	hostSpins = false
	hostWarn("preempted")

	pp := getg().m.p.ptr()
	if !runqempty(pp) || sched.runq.size > 1 {
		return
	}

	next := faketime + hostSpinTime
	if when := pp.timers.wakeTime(); when != 0 {
		next = min(next, when)
	}
	if reader, _ := hostWaits(next, hostWaitSpins); reader != nil {
		ready(reader, 0, true)
	}
}
