package star

import (
	"slices"
	"time"
)

// windows is the state of a hub's batch timer. The hub sends a batch to all its leaves whenever a window closes.
//
// A window is one batch interval. After an idle period, the first value is sent immediately and opens a window. The
// batch timer stops after maxIdleWindows windows with nothing to send.
type windows struct {
	length    time.Duration // length of the current window
	target    time.Duration // the latency target; 0 for windows of a fixed length
	max       time.Duration // upper bound of length
	running   bool          // a window is open
	dirty     bool          // there is something to send when the current window closes
	idle      int           // consecutive windows with nothing to send
	closed    time.Duration // when the last window closed
	released  int           // length of the history when the links were last told to send
	gathering bool          // a batch just missed the last window, and timerForward is set
}

const (
	// maxIdleWindows is the number of consecutive idle windows after which the batch timer stops.
	maxIdleWindows = 8
	// maxGatherTime is how long a late batch waits for other late batches before it is forwarded.
	maxGatherTime = 15 * time.Millisecond
)

func newWindows(c Config) windows {
	w := windows{length: c.Window, target: c.LatencyTarget, max: c.Window}
	if w.target != 0 {
		w.length = min(w.target/2, w.max) // initial length, until the leaves have reported their lead times
	}
	return w
}

func (w *windows) gatherTime() time.Duration { return min(maxGatherTime, w.length/8) }

// start records that there is something to send. It reports whether the batch timer was stopped, in which case the
// caller must close a window immediately.
func (w *windows) start() bool {
	w.dirty = true
	if w.running {
		return false
	}
	w.running, w.idle = true, 0
	return true
}

// close closes a window and reports whether another one follows.
func (w *windows) close(now time.Duration) bool {
	w.idle++
	if w.dirty {
		w.dirty, w.idle = false, 0
	}
	w.running = w.idle < maxIdleWindows
	if w.running {
		w.closed = now
	}
	return w.running
}

// WindowMax returns the longest batch interval that meets a latency target. It reserves 1/15 of the target as a safety
// margin.
func WindowMax(target time.Duration) time.Duration { return target * 14 / 15 }

// adapt chooses the length of the next window from the leaves' lead times (see [pacer.lead]), given in ascending order.
// The latency of a value is at most one window plus the lead of its leaf.
//
// The safety margin of [WindowMax] applies to the median lead. The longest lead may use up that margin, because it
// often results from a single slow message, and a shorter window costs messages to all leaves. If latencies vary so
// much that the target is out of reach, the window is a third of the target. A shorter one would not help, since the
// slowest messages alone take too long.
func (w *windows) adapt(leads []time.Duration) {
	if len(leads) == 0 {
		return
	}
	length := min(WindowMax(w.target)-leads[len(leads)/2], w.target-leads[len(leads)-1])
	w.length = min(max(length, w.target/3), w.length+w.length/2, w.max)
}

// late reports whether a batch meant for the window that ends at closes is the first to arrive too late for that
// window. If so, the caller must forward its values after gatherTime, together with any others that are late.
func (w *windows) late(closes time.Duration) bool {
	if w.gathering || !w.running || closes == 0 || closes > w.closed+w.length/4 {
		return false
	}
	w.gathering = true
	return true
}

// wakeWindows schedules a batch, restarting the batch timer if necessary, so that the leaves get the values that they
// are missing.
func (c *Coordinator) wakeWindows() {
	if slices.ContainsFunc(c.members, c.isLeaf) && c.windows.start() {
		c.closeWindow()
	}
}

// leafLeads returns the leaves' lead times (see [pacer.lead]) in ascending order, or nil while fewer than half of them
// are known.
func (c *Coordinator) leafLeads() (known []time.Duration) {
	leaves := 0
	for _, m := range c.members {
		if !c.isLeaf(m) {
			continue
		}
		leaves++
		if m.lead != 0 {
			known = append(known, m.lead)
		}
	}
	if 2*len(known) < leaves {
		return nil
	}
	slices.Sort(known)
	return known
}

func (c *Coordinator) closeWindow() {
	if c.windows.target != 0 {
		c.windows.adapt(c.leafLeads())
	}
	if c.windows.close(c.host.Now()) {
		c.host.SetTimer(TimerWindow, c.windows.length)
	}
	c.tellLeaves(func(s snapshot) Command { return windowClosed{s} })
}

func (c *Coordinator) forwardLateValues() {
	c.windows.gathering = false
	c.tellLeaves(func(s snapshot) Command { return forwardLate{s} })
}

func (c *Coordinator) tellLeaves(command func(snapshot) Command) {
	c.windows.released = c.Len()
	for _, m := range c.members {
		if c.isLeaf(m) {
			c.tell(m, command(c.snapshot(m)))
		}
	}
}
