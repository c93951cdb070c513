//go:build faketime

// This file lets a program that is built on Eddy report on its actors without changing the run. Package
// eddy/internal/actorkit/hosted calls the exported functions, and documents them. Users may build with the library of
// another release, so their signatures must not change.

package runtime

import "unsafe"

// hostRecordReport holds a report for package hosted.
const hostRecordReport = 14

// hostObserved is set once the program has called [HostInspectWith].
var hostObserved bool

// hostKindClock is hosted.KindClock.
const hostKindClock = 5

// hostClockReport is the buffer of [hostReportClock], which must not allocate.
var hostClockReport = [9]byte{hostKindClock}

// hostReportClock reports the time at which the program is about to write to standard error.
//
//go:nowritebarrierrec
func hostReportClock() {
	for i := range 8 {
		hostClockReport[1+i] = byte(faketime >> (8 * i))
	}
	hostSend(hostRecordReport, unsafe.Pointer(&hostClockReport), int32(len(hostClockReport)))
}

func HostReport(report []byte) {
	hostSend(hostRecordReport, unsafe.Pointer(unsafe.SliceData(report)), int32(len(report)))
}

func HostUnobserved(f func()) {
	gp := getg()
	quiet := gp.hostQuiet
	generator := gp.m.chacha8
	cheap := gp.m.cheaprand

	defer func() {
		gp.hostQuiet = quiet
		gp.m.chacha8 = generator
		gp.m.cheaprand = cheap
	}()

	gp.hostQuiet = true
	f()
}

// hostReseeds generates the seeds of [HostReseed].
var hostReseeds uint64

func HostReseed() {
	hostLooks = 0 // A handler begins. Only one that reads the clock in a loop should see time pass, not a busy step.

	mp := getg().m
	mp.chacha8.Init64([4]uint64{hostSplitMix(&hostReseeds)})
	hostAssign(&mp.cheaprand, hostSplitMix(&hostReseeds))
}

// hostAssign sets a field whose type depends on the version of Go.
func hostAssign[T uint32 | uint64](field *T, value uint64) { *field = T(value) }

func HostTimes() (now, slept int64) { return faketime, getg().hostSlept }

// hostPeriods is a ring of the latest periods in which at least one goroutine was paused. They are disjoint.
var hostPeriods struct {
	ring [1 << 16]struct {
		from, until int64
		before      int64 // total length of the earlier periods
	}
	count int
}

// hostNotePause adds a pause that begins now.
func hostNotePause(time int64) {
	p := &hostPeriods
	last := &p.ring[max(p.count-1, 0)%len(p.ring)]
	if p.count > 0 && last.until >= faketime {
		last.until = max(last.until, faketime+time)
		return
	}

	before := last.before + last.until - last.from
	next := &p.ring[p.count%len(p.ring)]
	next.from = faketime
	next.until = faketime + time
	next.before = before
	p.count++
}

func HostPausedBefore(time int64) int64 {
	p := &hostPeriods
	low := max(p.count-len(p.ring), 0)
	high := p.count
	for high-low > 1 { // Find the last period that begins before the time, or else the oldest one.
		if middle := (low + high) / 2; p.ring[middle%len(p.ring)].from < time {
			low = middle
		} else {
			high = middle
		}
	}

	period := &p.ring[low%len(p.ring)]
	return period.before + max(min(period.until, time)-period.from, 0)
}

// hostQuery is the latest query of the simulator. It follows the network events of a grant.
var hostQuery struct {
	text [256]byte
	size uint32
}

func hostReceiveQuery(size uint32) {
	if size > 0 {
		hostQuery.size = size
		hostReceive(unsafe.Pointer(&hostQuery.text), uintptr(size))
	}
}

func HostQuery() string { return slicebytetostringtmp(&hostQuery.text[0], int(hostQuery.size)) }

// hostInspector is the goroutine that [HostInspectWith] has started, while it is parked. It runs only when the program
// is idle, to reply to a query or to collect garbage. A collection at any other time would reorder the runnable
// goroutines, and a traced program collects more often.
var hostInspector guintptr

func HostInspectWith(inspect func()) {
	if hostObserved {
		return
	}

	hostObserved = true
	hostReseeds = rand()
	setGCPercent(200) // The inspector collects after half as much, which is Go's default.
	go hostInspects(inspect)
}

func hostInspects(inspect func()) {
	for getg().hostQuiet = true; ; HostUnobserved(GC) {
		hostInspector.set(getg())
		gopark(nil, nil, waitReasonIOWait, traceBlockNet, 1)
		if hostIsAsked() {
			inspect()
			hostFlush()
			exit(0)
		}
	}
}

// hostHeadroom is how far the heap may exceed the collector's trigger while the inspector waits for the end of a step.
// It repeats headroomBytes in package hosted.
const hostHeadroom = 64 << 20

// hostMustCollect reports whether an allocation must start a garbage collection.
func hostMustCollect(trigger uint64) bool {
	live := gcController.heapLive.Load()
	return live >= trigger && (!hostObserved || live-trigger >= hostHeadroom)
}

// hostIsAsked reports whether the query is hosted.QueryNow.
func hostIsAsked() bool { return hostQuery.size == 1 && hostQuery.text[0] == '?' }

// hostWakeInspector returns the inspector if it has something to do, and otherwise nil.
func hostWakeInspector() *g {
	gp := hostInspector.ptr()
	if gp == nil && hostIsAsked() {
		exit(0)
	}
	if gp == nil {
		return nil
	}

	// A memory limit can keep the trigger below the live heap, which must not make the inspector collect without end.
	trigger, _ := gcController.trigger()
	marked := gcController.heapMarked
	if !hostIsAsked() && gcController.heapLive.Load() < max(marked/2+trigger/2, marked+1<<20) {
		return nil
	}
	hostInspector = 0
	return gp
}
