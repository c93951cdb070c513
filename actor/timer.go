package actor

import "time"

// Timer is a handle to a message that an actor has scheduled for itself with [Context.After].
type Timer struct {
	due    *deadline
	timers *timerQueue
}

// Cancel prevents the delivery of the message, and reports whether the timer was still pending. Only the actor that set
// the timer may call it.
func (t Timer) Cancel() bool {
	if t.due == nil || t.due.index == 0 {
		return false
	}
	t.timers.remove(t.due)
	return true
}

// timer is a message that an actor has scheduled with [Context.After].
type timer[M any] struct {
	due   deadline
	to    *Context[M]
	msg   M
	cause Source // in a trace: the step that set the timer
}

func (t *timer[M]) expire()      { handleDue(t.to, t.msg, RecordTick, &t.cause) }
func (t *timer[M]) message() any { return t.msg }
func (*timer[M]) abandon()       {}

// timerQueue holds an actor's deadlines. They all share one underlying timer, the waker.
type timerQueue struct {
	deadlineHeap
	waker  waker
	wakeAt time.Duration // time of the scheduled wake-up, if armed is set
	armed  bool          // a wake-up is scheduled
}

// waker sends wake-up signals to one actor, using a runtime timer in a live system and an event in a [Simulator]. Each
// call of wake replaces the previous wake-up.
type waker interface {
	wake(to inbox, at time.Duration)
	cancel()
}

// arm requests a wake-up at the given time. If an earlier wake-up is already scheduled, arm keeps it; the actor then
// finds nothing due and calls arm again. A stream of requests that are answered in time therefore shares one timer.
func (q *timerQueue) arm(to inbox, at time.Duration) {
	if !q.armed || q.wakeAt > at {
		q.armed, q.wakeAt = true, at
		q.waker.wake(to, at)
	}
}

// deadline is the time at which one of an actor's requests or timers is due.
type deadline struct {
	at    time.Duration // when the deadline is due, relative to the start of the executor
	seq   uint64        // insertion order, which breaks ties
	index int           // position in the heap plus one; 0 if not in the heap
	owner expirer
}

// expirer is the owner of a deadline: a timer or a pending request.
type expirer interface {
	// expire is called when the deadline is due, after it has been removed from the heap.
	expire()
	// abandon is called when the actor's incarnation ends before the deadline.
	abandon()
}

// deadlineHeap is a binary heap, ordered by time and then by insertion order. Entries store their index, so that a
// request can be removed as soon as its reply arrives.
type deadlineHeap struct {
	heap []*deadline
	seq  uint64 // sequence number of the most recently pushed deadline
}

func (d *deadlineHeap) push(e *deadline, at time.Duration) {
	d.seq++
	e.at, e.seq = at, d.seq
	d.heap = append(d.heap, e)
	e.index = len(d.heap)
	d.up(len(d.heap) - 1)
}

func (d *deadlineHeap) first() *deadline {
	if len(d.heap) == 0 {
		return nil
	}
	return d.heap[0]
}

// popDue removes and returns the earliest deadline if it is due, and otherwise returns nil.
func (d *deadlineHeap) popDue(now time.Duration) *deadline {
	first := d.first()
	if first == nil || first.at > now {
		return nil
	}
	d.remove(first)
	return first
}

func (d *deadlineHeap) remove(e *deadline) {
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

// clear removes all deadlines, and notifies their owners that they will not expire.
func (d *deadlineHeap) clear() {
	for _, e := range d.heap {
		e.index = 0
		e.owner.abandon()
	}
	clear(d.heap)
	d.heap = d.heap[:0]
}

func (d *deadlineHeap) less(i, j int) bool {
	a, b := d.heap[i], d.heap[j]
	return a.at < b.at || a.at == b.at && a.seq < b.seq
}

func (d *deadlineHeap) swap(i, j int) {
	d.heap[i], d.heap[j] = d.heap[j], d.heap[i]
	d.heap[i].index, d.heap[j].index = i+1, j+1
}

func (d *deadlineHeap) up(i int) {
	for i > 0 {
		parent := (i - 1) / 2
		if !d.less(i, parent) {
			return
		}
		d.swap(i, parent)
		i = parent
	}
}

func (d *deadlineHeap) down(i int) {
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
