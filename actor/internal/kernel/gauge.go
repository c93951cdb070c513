package kernel

// This file lets the admission control of a node see the backlog of a system. The node does its own waiting, so that it
// can go on reading its input.

// Admitted is implemented by the origin of a message for which a node's admission control has already waited. Such a
// message enters its mailbox immediately.
type Admitted interface{ Admitted() (source any) }

// Gauge measures a mailbox or a [JobQueue]. Any goroutine may use it, and a recording does not store the results.
type Gauge interface {
	// Owner returns the actor that takes the entries.
	Owner() *Actor
	// Length returns the number of entries.
	Length() int
	// Watch makes the actor call wake once, when it next takes an entry. wake must not block.
	Watch(wake func())
	// Taken returns a count that increases as entries leave the queue, at least while it is long and watched.
	Taken() int
}

const (
	// maxJobQueues is the number of congested job queues that a system lists.
	maxJobQueues = 32
	// maxLong is the number of long mailboxes that a system lists.
	maxLong = 8
	// longMailbox is the length from which a mailbox is listed.
	longMailbox = 4
)

// Congested appends the mailboxes and job queues that have grown beyond their capacities, except those of actors that
// are abandoned or back off. A backoff may take hours, and must not hold up all input of a node.
func (sys *System) Congested(to []Gauge) []Gauge {
	to = sys.root.box.queue.Congested(to)

	// A channel can be read only by taking its entries out. A queue that is still congested goes back in at the end, so
	// the loop is bounded by the initial length.
	for range len(sys.jobQueues) {
		select {
		case q := <-sys.jobQueues:
			q.listed.clear()
			q.listIfCongested()
			if len(q.excess) > 0 && !q.owner.IsAbandoned() {
				to = append(to, q)
			}
		default:
			// A concurrent caller has taken the entry.
		}
	}
	return to
}

// ListLongMailboxes makes [System.Longest] work. It must be called before the system starts.
func (sys *System) ListLongMailboxes() { sys.long = make(chan *Actor, maxLong) }

// Longest returns the longest of the first mailboxes that their actors have found long since the previous call, or nil.
func (sys *System) Longest() (longest Gauge) {
	for range len(sys.long) {
		q := (<-sys.long).box.queue
		if longest == nil || q.Length() > longest.Length() {
			longest = q
		}
	}
	return longest
}

// Mailbox returns the gauge of the actor's mailbox.
func (a *Actor) Mailbox() Gauge { return a.box.queue }

// NoteDepth is called by the actor with the length of its mailbox, and updates the high-water mark.
func (a *Actor) NoteDepth(depth int) {
	if int32(depth) > a.maxDepth {
		a.maxDepth = int32(depth)
	}
	if depth >= longMailbox && len(a.id.sys.long) < cap(a.id.sys.long) {
		select {
		case a.id.sys.long <- a:
		default:
		}
	}
}

// JobQueue is the [Gauge] of the jobs that wait for the workers of an actor with the policy [Grow].
type JobQueue struct {
	owner   *Actor
	excess  counter // number of jobs beyond the owner's capacity
	started counter // number of jobs that have left the queue while there was an excess
	listed  flag    // the queue is in System.jobQueues
}

// NewJobQueue returns the gauge of an empty queue.
func NewJobQueue(owner *Actor) *JobQueue {
	return &JobQueue{owner: owner, excess: newCounter(), started: newCounter(), listed: newFlag()}
}

// SetLength is called by the owner whenever the queue has changed.
func (q *JobQueue) SetLength(jobs int) {
	excess := max(jobs-q.owner.Capacity(), 0)
	for len(q.excess) < excess {
		q.excess.increment()
	}
	for len(q.excess) > excess {
		q.excess.decrement()
		q.started.increment()
	}
	q.listIfCongested()
}

func (q *JobQueue) listIfCongested() {
	if len(q.excess) > 0 && q.listed.set() {
		select {
		case q.owner.id.sys.jobQueues <- q:
		default:
			q.listed.clear()
		}
	}
}

func (q *JobQueue) Owner() *Actor { return q.owner }
func (q *JobQueue) Taken() int    { return len(q.started) }
func (q *JobQueue) Length() int   { return q.owner.Capacity() + len(q.excess) }

// Watch watches the owner's mailbox, because a job leaves the queue when the owner takes the result of another.
func (q *JobQueue) Watch(wake func()) { q.owner.box.queue.Watch(wake) }

func (q liveQueue) Owner() *Actor { return q.Actor }
func (q liveQueue) Taken() int    { return len(q.overflowQueue().taken) }

func (q liveQueue) Length() int {
	if n := q.Len(); len(q.box.held) == 0 || !q.HasEnded() {
		return n
	}
	return 0
}

func (q liveQueue) Watch(wake func()) {
	if o := q.overflowQueue(); len(o.watcher) == 0 {
		select {
		case o.watcher <- wake:
		default:
		}
	}
}

func (q liveQueue) Congested(to []Gauge) []Gauge {
	congested, _ := q.id.sys.congested.read(make([]*overflowQueue, 0, 8), nil)
	for _, o := range congested {
		if !o.backsOff.isSet() {
			to = append(to, o.queue)
		}
	}
	return to
}

// took is called by a live actor with a lazy part after it has taken an entry. It wakes those who wait for the mailbox
// to become shorter.
func (q liveQueue) took() {
	if !q.hasSeenLazy {
		// The length of a channel does not order the reading of box.lazy, but the receive in ensureLazyPart does. Once
		// is enough, because the field never changes.
		q.box.ensureLazyPart()
		q.hasSeenLazy = true
	}

	o := q.box.lazy.overflowQueue
	if len(o.watcher) > 0 {
		// Only the actor receives from this channel, so it does not block. The count comes first, so that whoever is
		// woken sees the progress.
		o.taken.increment()
		wake := <-o.watcher
		wake()
	}

	// Throttled senders need not wait for their barrier once the congestion is over.
	if !o.relieved.isSet() && !o.isCongested() {
		o.relieved.set()
	}
}
