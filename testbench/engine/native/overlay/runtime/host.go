//go:build faketime

// This file takes the place of time_fake.go in the runtime of a simulated program. The simulator owns the program's
// clock, its random numbers and its standard streams.
//
// The program runs until no goroutine can. Then it sends the simulator what it has printed and when its next timer is
// due, and waits for the time at which it continues, with new input or without.

package runtime

import "unsafe"

// Descriptors of the simulator's pipes.
const (
	hostIn  = 3
	hostOut = 4
)

// Kinds of records that the program sends. Each has the kind, the size of its content in four bytes, and the content.
const (
	hostRecordStdout = 1
	hostRecordStderr = 2
	hostRecordIdle   = 3 // eight bytes: the time of the next timer, 0 for none; one byte: see hostWaitReads
	hostRecordWarn   = 4 // what the program tried and cannot have
)

const hostRecordHead = 5

// faketime is the monotonic time, hostAhead what the time of day has beyond it, both in nanoseconds.
var (
	faketime  int64 = 1
	hostAhead int64
)

// hostGrant is what the simulator sends before each step. Input follows it.
var hostGrant struct {
	now, ahead int64
	sync       int64  // the time that a sync takes; negated if syncs that begin in this step fail
	full       uint32 // 1 if the disk is full
	size       uint32 // of the input
	net        uint32 // bytes of network events
	_          uint32
}

// hostWait is the content of the last hostRecordIdle.
var hostWait [9]byte

// hostBuffer is what the program has printed since it last waited.
var hostBuffer struct {
	bytes [64 << 10]byte
	size  int
}

// hostInput is the input that no goroutine has read yet. The memory is outside of the heap.
var hostInput struct {
	at         uintptr
	size       uintptr
	start, end uintptr
	reader     guintptr // the goroutine that waits for input
}

//go:linkname nanotime
//go:nosplit
func nanotime() int64 { return faketime }

//go:linkname time_now time.now
func time_now() (sec int64, nsec int32, mono int64) {
	hostLook()
	now := faketime + hostAhead
	return now / 1e9, int32(now % 1e9), faketime
}

// write is the runtime's own way to print: panics, fatal errors and println. The process may end right after it.
//
//go:nowritebarrierrec
func write(fd uintptr, p unsafe.Pointer, n int32) int32 {
	if fd != 1 && fd != 2 {
		return write1(fd, p, n)
	}
	hostSend(byte(fd), p, n)
	hostFlush()
	return n
}

// hostSend adds a record to the buffer.
//
//go:nowritebarrierrec
func hostSend(kind byte, p unsafe.Pointer, n int32) {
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

// hostFlush sends the buffer.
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
			exit(0) // the simulator has ended
		}
		p, n = add(p, uintptr(k)), n-int(k)
	}
}

// hostPipe is what was read from the simulator and not yet used.
var hostPipe struct {
	bytes      [64 << 10]byte
	start, end uintptr
}

// hostReceive reads exactly n bytes.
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
			b.start, b.end = 0, uintptr(k)
		}
		k := min(n, b.end-b.start)
		memmove(p, unsafe.Pointer(&b.bytes[b.start]), k)
		p, n, b.start = add(p, k), n-k, b.start+k
	}
}

// hostPid is the process id that the program sees. The kernel's differs in each run, and programs draw from it. No
// process has one above 1<<22, so a system call that [syscall.RawSyscall6] does not translate meets nobody.
var hostPid int

//go:linkname syscall_hostPid syscall.hostPid
//go:nosplit
func syscall_hostPid() int { return hostPid }

// hostSeed reads the seed of all random numbers, and the first time.
func hostSeed(seed *[32]byte) {
	hostReceive(unsafe.Pointer(seed), unsafe.Sizeof(*seed))
	hostPid = 1<<22 + 1 + int(seed[0]) + int(seed[1])<<8 + int(seed[2])<<16
	hostReceivePauses(seed)
	hostResume()
}

// hostResume waits for the simulator, and takes the time and the input.
func hostResume() {
	grant := &hostGrant
	hostReceive(unsafe.Pointer(grant), unsafe.Sizeof(*grant))
	if grant.now < 0 { // The run is over, and the simulator wants to know where the goroutines wait.
		tracebackothers(getg())
		exit(0)
	}
	faketime, hostAhead = max(faketime, grant.now), grant.ahead
	if size := uintptr(grant.size); size > 0 {
		hostMakeRoom(size)
		hostReceive(unsafe.Pointer(hostInput.at+hostInput.end), size)
		hostInput.end += size
	}
	hostReceiveNet(uintptr(grant.net))
}

// hostMakeRoom makes room for more input behind the rest of the old.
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
	in.start, in.end = 0, rest
}

// hostIdle is called by the scheduler when no goroutine can run. next is the time of the next timer, 0 for none. It
// returns the goroutine that can read new input, or true if the scheduler should look again.
func hostIdle(next int64) (*g, bool) {
	in := &hostInput
	if next == 0 && in.reader == 0 && !netpollAnyWaiters() && mcount()-sched.nmidle-sched.nmidlelocked-sched.nmsys == 1 {
		return nil, false // a deadlock, which the runtime reports
	}
	return hostWaits(next, 0)
}

// Bits of the last byte of a hostRecordIdle.
const (
	hostWaitReads = 1 // a goroutine reads input
	hostWaitSpins = 2 // a goroutine spins, and runs again at the given time
)

// hostWaits is hostIdle without the check for a deadlock.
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
	hostLoops, hostLooks = false, 0
	hostWait[8] = how
	hostSend(hostRecordIdle, unsafe.Pointer(&hostWait), int32(len(hostWait)))
	hostFlush()
	hostResume()
	hostRested()
	hostTakeEvents()
	if reader := in.reader.ptr(); reader != nil && in.start < in.end {
		in.reader = 0
		return reader, false
	}
	return nil, true
}

// syscall_hostRead reads standard input. It waits as a channel does, without a thread.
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

// syscall_hostSend sends a record: what the program prints, and warnings.
//
//go:linkname syscall_hostSend syscall.hostSend
func syscall_hostSend(kind byte, p unsafe.Pointer, n int) {
	if kind == hostRecordStdout {
		hostMeets(hostLockWeight)
	}
	for n > 1<<30 {
		hostSend(kind, p, 1<<30)
		p, n = add(p, 1<<30), n-1<<30
	}
	hostSend(kind, p, int32(n))
}

// A goroutine that passes points is seen to spin by their number, which does not depend on the machine. The simulator's
// signals are for other loops, such as those of dependencies.
var (
	hostSpins   bool  // a signal has interrupted a goroutine that does not end its step
	hostLoops   bool  // a goroutine has passed too many points
	hostSignals int   // since a point was passed
	hostSeen    int64 // hostPassed at the last signal
)

// hostSignalsMax is how many signals, 50 ms apart, interrupt a goroutine.
const hostSignalsMax = 10

// hostPreempts has the scheduler run other goroutines, after a signal of the simulator.
//
//go:nosplit
//go:nowritebarrierrec
func hostPreempts(gp *g) bool {
	if hostSignals++; hostPassed != hostSeen {
		hostSeen, hostSignals = hostPassed, 0
	}
	if gp != nil && gp == gp.m.curg && hostSignals >= hostSignalsMax {
		hostSignals = 0
		hostSpins = true
		gp.preempt = true
		gp.stackguard0 = stackPreempt
	}
	return true
}

// hostSpinTime is how much time passes for a goroutine that spins before it runs again.
const hostSpinTime = 10e6

// hostSpun is called when a goroutine has given up its turn. If it spins, and no other can run, it waits for input or
// for time to pass.
func hostSpun() {
	if !hostSpins {
		return
	}
	hostSpins = false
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
