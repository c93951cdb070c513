package wasi

// This file gives a guest its readings of the virtual clock.
//
// Readings increase strictly, although running code takes no virtual time: they lead the virtual clock by a nanosecond
// for each reading that would have equalled the previous one. The lead outlasts the step, so that a measured period is
// not shorter than the virtual one. The monotonic clock of a program with actors has no lead, for the reason given in
// overlay/runtime/clock.go in package native.
//
// A trace must not change the lead. So a reading does not count if Go's scheduler takes it, if the program is in
// hosted.Unobserved, or if it is the garbage collector's reading of the wall clock.
//
// Unlike in package native, a guest computes its timers from its readings. Ticks would therefore come ever earlier as
// the lead grows, and a program would measure less than the interval between two of them. So each timeout is extended
// by the lead, and once the lead exceeds aheadMax, the guest waits for the simulator to catch up.

import (
	"time"

	"github.com/tetratelabs/wazero/api"

	"eddy/internal/actorkit/hosted"
	"eddy/internal/engine/points"
)

// These are the WASI clock IDs.
const (
	clockRealtime  = 0
	clockMonotonic = 1
	clockProcess   = 2
	clockThread    = 3
)

// schedulerStackBytes is the size of the stack on which Go's scheduler runs.
const schedulerStackBytes = 8 << 10

// clock is the state of a guest's clocks.
type clock struct {
	isGo      bool
	hasActors bool

	spent time.Duration                  // the virtual time until which readings have taken time
	lead  time.Duration                  // by how much readings lead the virtual clock
	last  [clockThread + 1]time.Duration // the last reading of each clock, without its origin

	inTimeNow    bool   // the guest has read the wall clock, and reads the monotonic one next
	firstAddress uint32 // where the guest stored its first reading

	quietAddress uint32            // address of the variable quiet in package eddypoints; 0 if the guest has none
	collector    api.MutableGlobal // see collectorExport; nil if the guest has none
}

func (k *clock) leadOf(id uint32) time.Duration {
	if k.hasActors && id != clockRealtime {
		return 0
	}
	return k.lead
}

// count makes a reading at the given virtual time later than the previous one of the same clock.
func (k *clock) count(id uint32, now time.Duration) {
	if k.hasActors && id != clockRealtime {
		return
	}
	k.lead = max(k.lead, k.last[id]+1-now)
	k.last[id] = now + k.lead
}

// isScheduler reports whether Go's scheduler takes the reading that is stored at an address. It does so many times in
// each step, which would make the lead grow needlessly. The runtime takes its first reading on the scheduler's stack,
// and the stacks of all goroutines lie far above it.
func (k *clock) isScheduler(address uint32) bool {
	if k.firstAddress == 0 {
		k.firstAddress = address
	}
	return k.isGo && address < k.firstAddress+schedulerStackBytes
}

// takeCollectorMark reports whether the garbage collector has announced this reading of a clock, and clears its mark.
func (k *clock) takeCollectorMark(id uint32) bool {
	if id != clockRealtime || k.collector == nil || k.collector.Get() == 0 {
		return false
	}
	k.collector.Set(0)
	return true
}

// shareQuiet receives the address of the variable that is set while the program runs unobserved.
func (c call) shareQuiet() { c.instance.clock.quietAddress = c.arg(0) }

// isQuiet reports whether the program runs unobserved.
func (c call) isQuiet() bool {
	address := c.instance.clock.quietAddress
	return address != 0 && c.read(address, 1)[0] != 0
}

// time returns the virtual time of the guest, which may be slightly ahead of the simulator's; see [call.look].
func (c call) time() time.Duration { return max(c.now(), c.instance.clock.spent) }

// clockValue returns the value of a clock in nanoseconds, without counting a reading.
func (c call) clockValue(id uint32) uint64 {
	now := c.time() + c.instance.clock.leadOf(id)
	switch id {
	case clockRealtime:
		return uint64(c.instance.node.Now().Add(now - c.now()).UnixNano())
	case clockMonotonic, clockProcess, clockThread:
		return uint64(hosted.ClockOrigin + now)
	}
	panic(errInvalid)
}

func (c call) clockTime() {
	k := &c.instance.clock
	id := c.arg(0)
	address := c.arg(2)
	if id > clockThread {
		panic(errInvalid)
	}

	if k.takeCollectorMark(id) || c.isQuiet() { // These readings neither count nor take time.
		c.put64(address, c.clockValue(id))
		return
	}

	if !k.isScheduler(address) {
		k.count(id, c.time())
	}
	c.put64(address, c.clockValue(id))
	c.look(id)
}

// look is called after the guest has read a clock. With pauses, time.Now takes time, as it does in a real process. It
// reads the wall clock and then the monotonic one, whereas Go's scheduler reads only the latter.
func (c call) look(id uint32) {
	k := &c.instance.clock
	p := &c.instance.pauses
	if k.inTimeNow {
		k.spent = c.time() + points.LookTime
	}
	k.inTimeNow = p.enabled && id == clockRealtime

	if k.leadOf(clockMonotonic) > aheadMax {
		k.spent = c.time() + k.lead
		k.lead = 0
	}
	if k.spent > c.now()+aheadMax {
		p.heldUntil = max(p.heldUntil, k.spent)
		c.sleepUntil(k.spent)
	}
}

func (c call) clockResolution() {
	c.clockValue(c.arg(0)) // This panics if the clock is unknown.
	c.put64(c.arg(1), 1)
}
