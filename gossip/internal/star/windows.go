package star

import (
	"slices"
	"time"
)

// windows is the state of a hub's batch timer. The hub sends a batch to all its leaves whenever a window closes.
//
// A window is one batch interval. After an idle period, the first value is sent immediately and opens a window. The
// batch timer stops after maxIdleWindows windows with nothing to send.
//
// A hub that has a hub of its own also closes its window whenever that hub sends it new values. The windows along a
// path are thus aligned, and values travel down the tree without waiting.
type windows struct {
	length    time.Duration // length of the current window
	target    time.Duration // the latency target; 0 for windows of a fixed length
	max       time.Duration // upper bound of length
	running   bool          // a window is open
	dirty     bool          // there is something to send when the current window closes
	idle      int           // consecutive windows with nothing to send
	closed    time.Duration // when the last window closed
	due       time.Duration // when the timer closes the current window
	released  int           // length of the history when the links were last flushed
	forwarded time.Duration // when late values were last forwarded
	gathering bool          // a batch just missed the last window, and timerForward is set
}

const (
	// maxIdleWindows is the number of consecutive idle windows after which the batch timer stops.
	maxIdleWindows = 8
	// maxGatherTime is how long a late batch waits for other late batches before it is forwarded.
	maxGatherTime = 15 * time.Millisecond
	// followSlack is how long after the end of its window a hub waits for the batch from its own hub.
	followSlack = 40 * time.Millisecond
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
	w.running = true
	w.idle = 0
	return true
}

// close closes a window and reports whether another one follows.
func (w *windows) close(now time.Duration) bool {
	w.idle++
	if w.dirty {
		w.dirty = false
		w.idle = 0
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
// window. If so, the caller must set gathering, and forward its values after gatherTime, together with any others that
// are late.
func (w *windows) late(closes time.Duration) bool {
	missedLastWindow := closes != 0 && closes <= w.closed+w.length/4
	return missedLastWindow && w.running && !w.gathering
}

// wakeWindows schedules a batch, restarting the batch timer if necessary, so that the leaves get the values that they
// are missing.
func (c *Coordinator) wakeWindows() {
	if len(c.router.Children()) == 0 {
		return
	}

	wasStopped := c.windows.start()
	if wasStopped {
		c.closeWindow(0)
		c.flushLeaves(flush{})
	}
}

// followHub closes the window because this node's hub has sent new values in a window of the given length.
func (c *Coordinator) followHub(length time.Duration) {
	if len(c.router.Children()) == 0 {
		return
	}

	c.windows.start()
	if c.windows.target != 0 && length > 0 {
		c.windows.length = min(length, c.windows.max)
	}
	c.closeWindow(followSlack)
	c.flushLeaves(flush{acks: true})
}

// expireWindow handles the batch timer. The timer is early if followHub has closed a window since it was set.
func (c *Coordinator) expireWindow() {
	if wait := c.windows.due - c.host.Now(); wait > 0 {
		c.host.SetTimer(TimerWindow, wait)
		return
	}

	if c.windows.target != 0 {
		c.windows.adapt(c.leafLeads())
	}
	c.closeWindow(0)
	c.flushLeaves(flush{acks: true})
}

// leafLeads returns the leaves' lead times (see [pacer.lead]) in ascending order, or nil while fewer than half of them
// are known.
func (c *Coordinator) leafLeads() (known []time.Duration) {
	leaves := c.router.Children()
	for _, leaf := range leaves {
		if lead := c.member(leaf).lead; lead != 0 {
			known = append(known, lead)
		}
	}

	if 2*len(known) < len(leaves) {
		return nil
	}
	slices.Sort(known)
	return known
}

// closeWindow starts the next window, unless the hub has been idle for long. The timer fires slack after its end.
func (c *Coordinator) closeWindow(slack time.Duration) {
	now := c.host.Now()
	continues := c.windows.close(now)
	if continues {
		c.windows.due = now + c.windows.length + slack
		c.host.SetTimer(TimerWindow, c.windows.due-now)
	}
}

// forwardIfLate schedules an extra batch if a leaf's new values should not wait for the end of the window.
func (c *Coordinator) forwardIfLate(b *Body) {
	w := &c.windows
	// Leaves that catch up with a new root are late too. They join one by one, so the extra batches are spaced out.
	// Such a batch has a ping (see [Link.catchUp]), and a root other than node 0 exists only after a suspected failure.
	catchesUp := b.Ping != 0 && c.self != 0 && c.router.IsRoot()
	switch {
	case catchesUp && w.late(w.closed):
		w.gathering = true
		c.host.SetTimer(timerForward, max(w.gatherTime(), w.forwarded+w.length*2/3-c.host.Now()))
	case w.late(fromMicros(b.Closes)):
		// These values would otherwise wait for almost a whole window. Other late batches can share the extra one.
		w.gathering = true
		c.host.SetTimer(timerForward, w.gatherTime())
	}
}

func (c *Coordinator) forwardLateValues() {
	c.windows.gathering = false
	c.windows.forwarded = c.host.Now()
	c.flushLeaves(flush{})
}

func (c *Coordinator) flushLeaves(f flush) {
	c.windows.released = c.Len()
	for _, leaf := range c.router.Children() {
		f.snapshot = c.snapshot(leaf)
		c.host.SendToLink(leaf, f)
	}
}
