package actor

import "time"

// Timer is a message that an actor will receive from itself.
type Timer struct {
	due    *deadline
	agenda *agenda
}

// Cancel prevents the delivery of the message, and reports whether it was still due. Only the actor that set the timer
// may call it.
func (t Timer) Cancel() bool {
	if t.due == nil || t.due.index == 0 {
		return false
	}
	t.agenda.remove(t.due)
	return true
}

type timer[M any] struct {
	due   deadline
	to    *Context[M]
	msg   M
	cause Source // in a trace: the message that was handled when the timer was set
}

func (t *timer[M]) expire()      { handleDue(t.to, t.msg, RecordTick, &t.cause) }
func (t *timer[M]) message() any { return t.msg }
func (*timer[M]) abandon()       {}

// agenda holds an actor's deadlines, and the one wake-up that serves all of them.
type agenda struct {
	deadlines
	waker  waker
	wakeAt time.Duration
	armed  bool
}

// waker sends one actor a wake-up: by a runtime timer when live, by an event in a [Simulator]. Each call replaces the
// wake-up before.
type waker interface {
	wake(to inbox, at time.Duration)
	cancel()
}

// arm requests a wake-up of an actor. It leaves an earlier wake-up as it is: that one finds nothing due, and arms again.
// So a stream of answered requests sets one timer, not one each.
func (a *agenda) arm(to inbox, at time.Duration) {
	if !a.armed || a.wakeAt > at {
		a.armed, a.wakeAt = true, at
		a.waker.wake(to, at)
	}
}

// deadline is when a request or a timer of an actor is due.
type deadline struct {
	at    time.Duration // since the executor started
	seq   uint64        // order of entry, for equal times
	index int           // place in the heap plus one; 0 when not in it
	owner expirer
}

// expirer is the owner of a deadline: a timer or a pending request.
type expirer interface {
	// expire is called when the deadline is due and out of the heap.
	expire()
	// abandon is called when the actor's incarnation ends before the deadline.
	abandon()
}

// deadlines is a binary heap, ordered by time, then by order of entry. Entries know their index, so that an answered
// request leaves the heap at once.
type deadlines struct {
	heap []*deadline
	seq  uint64
}

func (d *deadlines) push(e *deadline, at time.Duration) {
	d.seq++
	e.at, e.seq = at, d.seq
	d.heap = append(d.heap, e)
	e.index = len(d.heap)
	d.up(len(d.heap) - 1)
}

func (d *deadlines) first() *deadline {
	if len(d.heap) == 0 {
		return nil
	}
	return d.heap[0]
}

// due removes and returns the earliest deadline if it has come, or nil.
func (d *deadlines) due(now time.Duration) *deadline {
	first := d.first()
	if first == nil || first.at > now {
		return nil
	}
	d.remove(first)
	return first
}

func (d *deadlines) remove(e *deadline) {
	if e.index == 0 {
		return
	}
	i, last := e.index-1, len(d.heap)-1
	d.swap(i, last)
	d.heap[last] = nil
	d.heap = d.heap[:last]
	e.index = 0
	if i < last {
		d.down(i)
		d.up(i)
	}
}

func (d *deadlines) clear() {
	for _, e := range d.heap {
		e.index = 0
		e.owner.abandon()
	}
	clear(d.heap)
	d.heap = d.heap[:0]
}

func (d *deadlines) less(i, j int) bool {
	a, b := d.heap[i], d.heap[j]
	return a.at < b.at || a.at == b.at && a.seq < b.seq
}

func (d *deadlines) swap(i, j int) {
	d.heap[i], d.heap[j] = d.heap[j], d.heap[i]
	d.heap[i].index, d.heap[j].index = i+1, j+1
}

func (d *deadlines) up(i int) {
	for i > 0 {
		parent := (i - 1) / 2
		if !d.less(i, parent) {
			return
		}
		d.swap(i, parent)
		i = parent
	}
}

func (d *deadlines) down(i int) {
	for {
		child := 2*i + 1
		if child >= len(d.heap) {
			return
		}
		if right := child + 1; right < len(d.heap) && d.less(right, child) {
			child = right
		}
		if !d.less(child, i) {
			return
		}
		d.swap(i, child)
		i = child
	}
}
