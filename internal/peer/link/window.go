package link

import (
	"time"

	"eddy/actor"
)

// Window batches the output of several links that belong to one actor. It flushes them together, at most once per time
// window. After an idle period, new items are sent immediately. An idle Window has no timer.
//
// When it is time to call [Window.Flush], the Window sends the actor the message that was passed to [NewWindow]. The
// actor calls [Window.Arm] after each [Receive], and [Window.Soon] after each [Link.Push].
type Window[M any] struct {
	length  time.Duration // minimum time between two flushes that send messages
	due     M             // the message that makes the actor call Flush
	links   []peerLink
	start   time.Duration // start of the current window
	timerAt time.Duration // when the timer fires; 0 if it is not set
	timer   actor.Timer
}

type peerLink struct {
	link *Link
	peer string
}

// NewWindow returns an empty Window with the given minimum time between flushes. It sends the message due to the actor
// whenever a flush is due.
func NewWindow[M any](length time.Duration, due M) *Window[M] {
	return &Window[M]{length: length, due: due, start: -length}
}

// Add registers l as the link to the given peer.
func (w *Window[M]) Add(peer string, l *Link) { w.links = append(w.links, peerLink{l, peer}) }

// Arm sets the flush timer to the earliest time at which a link has a message due, but no earlier than the end of the
// current window.
func (w *Window[M]) Arm(c *actor.Context[M]) {
	now := c.Elapsed()
	first, found := time.Duration(0), false
	for _, l := range w.links {
		if at, wanted := l.link.Next(now); wanted && (!found || at < first) {
			first, found = at, true
		}
	}
	if found {
		w.armBy(c, first)
	}
}

// Soon schedules a flush as early as possible: immediately, or at the end of the current window if it has not ended
// yet.
func (w *Window[M]) Soon(c *actor.Context[M]) {
	if len(w.links) > 0 {
		w.armBy(c, c.Elapsed())
	}
}

// armBy schedules a flush for the given time or the end of the current window, whichever is later. It does nothing if
// an earlier flush is already scheduled.
func (w *Window[M]) armBy(c *actor.Context[M], at time.Duration) {
	at = max(at, w.start+w.length)
	if w.timerAt != 0 && w.timerAt <= at {
		return
	}
	w.timer.Cancel()
	w.timerAt = max(at, 1)
	w.timer = c.After(at-c.Elapsed(), w.due)
}

// Flush calls send for each message that is due.
func (w *Window[M]) Flush(c *actor.Context[M], send func(peer string, o Outgoing)) {
	now := c.Elapsed()
	w.timerAt = 0
	for _, p := range w.links {
		if p.link.flushTraced(now, peerTracer[M]{c, p.peer}, func(o Outgoing) { send(p.peer, o) }) {
			w.start = now
		}
	}
	w.Arm(c)
}

// Receive calls [Link.Receive] and traces what changed.
func Receive[M any](c *actor.Context[M], l *Link, peer string, m *Frame) Received {
	return l.receiveTraced(c.Elapsed(), m, peerTracer[M]{c, peer})
}

// peerTracer is the [Tracer] of one link in a [Window].
type peerTracer[M any] struct {
	c    *actor.Context[M]
	peer string
}

func (t peerTracer[M]) Trace(kind actor.RecordKind, fact actor.Fact) {
	fact.Peer = t.peer
	t.c.Trace(kind, fact)
}
