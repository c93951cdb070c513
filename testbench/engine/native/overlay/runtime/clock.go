//go:build faketime

// This file makes system calls use the virtual clock, for programs that bypass package time.

package runtime

import "unsafe"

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
		return max(0, faketime+hostAhead)
	case hostClockMonotonic, hostClockMonotonicRaw, hostClockMonotonicCoarse, hostClockBoot:
		return faketime
	}
	return int64(hostUnsupported("a CPU-time or alarm clock", hostEINVAL))
}

func hostGetTime(clock, at uintptr, unit int64) int {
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
	now, duration := hostReadClock(clock), hostDuration(at, 1)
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
