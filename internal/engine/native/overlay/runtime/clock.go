//go:build faketime

// This file gives a program its readings of the virtual clock, through package time and through system calls.
//
// Readings increase strictly, although running code takes no virtual time: they lead the virtual clock by a nanosecond
// for each reading so far. So a measured period is always longer than the virtual one, even between two ticks, and a
// deadline has passed when its timer fires. Timers ignore the lead, and keep their exact times.
//
// A trace must not change the lead. So the readings of the garbage collector, which runs more often in a traced
// program, do not count, and neither do those in [HostUnobserved]. The monotonic clock of a program with actors has no
// lead at all: the program computes its timers from it, and the library of an earlier release counts the readings of
// its tracer among its own.
//
// The file clock.go in package wasi has the rules for WebAssembly.

package runtime

import "unsafe"

// hostLead is the number of nanoseconds by which readings lead the virtual clock.
var hostLead int64

// hostCountReading makes the reading that follows later than the previous one.
func hostCountReading() {
	if !getg().hostQuiet {
		hostLead++
	}
}

func hostWallTime() int64 { return faketime + hostAhead + hostLead }

//go:linkname hostMonotonicLead time.hostMonotonicLead
func hostMonotonicLead() int64 {
	if hostPauses.actors != 0 {
		return 0
	}
	return hostLead
}

//go:linkname time_now time.now
func time_now() (sec int64, nsec int32, mono int64) {
	hostLook()
	hostCountReading()
	return hostPeekTime()
}

// hostPeekTime is like time_now, but its reading neither counts nor takes time. The garbage collector calls it.
func hostPeekTime() (sec int64, nsec int32, mono int64) {
	now := hostWallTime()
	return now / 1e9, int32(now % 1e9), faketime + hostMonotonicLead()
}

// time_hostReadMonotonic returns the reading for time.Since. That of time.Until does not count as a new reading, so
// that a timer for a deadline of now + d still runs for exactly d.
//
//go:linkname time_hostReadMonotonic time.hostReadMonotonic
func time_hostReadMonotonic() int64 {
	hostLook()
	if hostPauses.actors == 0 {
		hostCountReading()
	}
	return faketime + hostMonotonicLead()
}

// These are the clock IDs of clock_gettime(2).
const (
	hostClockRealtime        = 0
	hostClockMonotonic       = 1
	hostClockMonotonicRaw    = 4
	hostClockRealtimeCoarse  = 5
	hostClockMonotonicCoarse = 6
	hostClockBoot            = 7
	hostClockTAI             = 11
)

// hostTime is a timespec or a timeval. Functions that use it take the unit of the fraction field, in nanoseconds.
type hostTime struct{ seconds, fraction int64 }

// hostDuration converts the hostTime at the given address to nanoseconds. It returns -1 if the value is invalid.
func hostDuration(at uintptr, unit int64) int64 {
	t := (*hostTime)(unsafe.Pointer(at))
	if t == nil || t.seconds < 0 || t.fraction < 0 || t.fraction >= 1e9 {
		return -1
	}
	return min(t.seconds, 1<<32)*1e9 + t.fraction*unit
}

// hostReadClock returns the time of a clock in nanoseconds, or a negated error number.
func hostReadClock(clock uintptr) int64 {
	switch clock {
	case hostClockRealtime, hostClockRealtimeCoarse, hostClockTAI:
		return max(0, hostWallTime())
	case hostClockMonotonic, hostClockMonotonicRaw, hostClockMonotonicCoarse, hostClockBoot:
		return faketime + hostMonotonicLead()
	}
	return int64(hostUnsupported("a CPU-time or alarm clock", hostEINVAL))
}

func hostGetTime(clock, at uintptr, unit int64) int {
	hostCountReading()
	now := hostReadClock(clock)
	if now < 0 {
		return int(now)
	}
	if at != 0 {
		*(*hostTime)(unsafe.Pointer(at)) = hostTime{now / 1e9, now % 1e9 / unit}
	}
	return 0
}

// sleep implements clock_nanosleep(2).
func (c *hostCall) sleep(clock, flags, at uintptr) int {
	const absolute = 1
	now := hostReadClock(clock)
	duration := hostDuration(at, 1)
	if now < 0 || duration < 0 {
		return -hostEINVAL
	}

	if flags&absolute != 0 {
		duration = max(0, duration-now)
	}
	c.setTimeout(duration)
	c.block()
	return 0
}

// These are the sizes of the results of getrusage(2) and times(2), and the unit of the latter in nanoseconds.
const (
	hostRusageBytes = 144
	hostTmsBytes    = 32
	hostClockTick   = 10e6
)

// hostNoUsage reports that the program has used no resources, by clearing the result of a system call.
func hostNoUsage(at, size uintptr) {
	if at != 0 {
		memclrNoHeapPointers(unsafe.Pointer(at), size)
	}
}
