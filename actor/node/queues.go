package node

import (
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
)

// queueReader measures the queues inside a node for its admission controller. It implements [admission.Node], and
// belongs to the admitter.
type queueReader struct {
	controller *admission.Controller
	sys        *kernel.System
	stdout     kernel.Gauge
	ledger     *ledger
	wake       func() // see [newAdmitter]
	rejects    bool   // the node knows that its clients have timeouts

	suspect   kernel.Gauge  // see findSuspect
	looksFrom time.Duration // when to look for it again

	// These fields hold the last results, so that those need no allocation.
	mailbox  admission.Backlog
	gauges   []kernel.Gauge
	backlogs []admission.Backlog
}

// withAdmission is the option for the system of a node that receives input.
func withAdmission(s *actor.System) { kernel.SystemOf(s).ListLongMailboxes() }

// Mailbox implements [admission.Node].
func (q *queueReader) Mailbox(queue any) *admission.Backlog {
	a := queue.(*kernel.Actor)
	b := &q.mailbox
	if b.Queue != queue { // The reading is reused, and these fields do not change for one actor.
		b.Queue = queue
		b.Actor = a.Path()
		b.Capacity = a.Capacity()
	}

	// The length includes signals, which do not count towards the capacity, so only Messages can confirm a full
	// mailbox.
	b.Length = a.Queue().Length()
	b.Full = b.Length > b.Capacity && isLimited(a, b.Actor) && a.Queue().Messages() > b.Capacity
	return b
}

// isLimited reports whether the capacity of an actor's mailbox is a limit for the admitter. Replies are not subject to
// gates, so the capacity of the request table is one despite its policy.
func isLimited(a *kernel.Actor, path string) bool {
	return a.Overflow() != kernel.Grow || path == rpcPath
}

// Watch implements [admission.Node]. It reads the queue again, because an entry may have left before the watch began.
func (q *queueReader) Watch(b *admission.Backlog) {
	gauge := b.Queue.(*kernel.Actor).Queue()
	gauge.Watch(q.wake)
	q.Mailbox(b.Queue).Taken = gauge.Taken()
}

// Shared implements [admission.Node].
func (q *queueReader) Shared(now time.Duration) []admission.Backlog {
	q.gauges = q.sys.Congested(q.gauges[:0])
	if q.rejects && q.stdout.Length() >= admission.MinQueueLimit {
		// The stdout actor has a system of its own, which Congested does not cover. A request must not be admitted if
		// its reply would wait there for too long.
		q.gauges = append(q.gauges, q.stdout)
	}

	// Congested also omits a mailbox that is within its capacity, although requests may time out in it.
	suspect := q.findSuspect(now)
	if suspect != nil && !slices.Contains(q.gauges, suspect) {
		q.gauges = append(q.gauges, suspect)
	}

	q.backlogs = q.backlogs[:0]
	for _, g := range q.gauges {
		q.backlogs = append(q.backlogs, q.watchShared(g, suspect))
	}
	return q.backlogs
}

// watchShared watches a queue to which any message may lead, and returns a reading of it.
func (q *queueReader) watchShared(g, suspect kernel.Gauge) admission.Backlog {
	capacity := g.Owner().Capacity()
	_, isWork := g.(*kernel.JobQueue)
	// A shared queue holds up the input only beyond its capacity, but a gate closes as soon as the length reaches
	// Backlog.Capacity.
	b := admission.Backlog{
		Queue:     g,
		Actor:     g.Owner().Path(),
		Capacity:  capacity + 1,
		IsOutput:  g == q.stdout,
		IsWork:    isWork,
		IsSuspect: g == suspect && g.Length() <= capacity,
	}
	if b.IsOutput { // Actors block on a full output, so its gate must close before that.
		b.Capacity = max(capacity/2, admission.MinQueueLimit)
	}

	// The watch comes first, so that an entry that leaves after the reading wakes the driver.
	g.Watch(q.wake)
	b.Length = g.Length()
	b.Taken = g.Taken()
	return b
}

// lookInterval is how often an admitter with slow requests looks for their mailbox.
const lookInterval = 50 * time.Millisecond

// findSuspect returns the mailbox in which slow requests seem to be waiting, or nil. That is one whose length is about
// the number of requests in progress. It remains the suspect until requests are no longer slow, or a longer such
// mailbox replaces it.
func (q *queueReader) findSuspect(now time.Duration) kernel.Gauge {
	if !q.controller.IsSlow(now) {
		q.suspect = nil
		return nil
	}
	// This runs for each message that reaches the shared gates, and Longest knows only the mailboxes that have been
	// found long since its previous call. Without the interval, it would have few of them to compare.
	if now < q.looksFrom {
		return q.suspect
	}
	q.looksFrom = now + lookInterval

	g := q.sys.Longest()
	_, open := q.controller.Open(now)
	if g == nil || q.controller.IsRoute(g.Owner()) { // The mailbox of a route already has its own gate.
		return q.suspect
	}

	holdsRequests := open <= 2*g.Length() && g.Length() <= 2*open
	if holdsRequests && (q.suspect == nil || g.Length() > q.suspect.Length()) {
		q.suspect = g
	}
	return q.suspect
}

// CollectReplies implements [admission.Node].
func (q *queueReader) CollectReplies() (isOutputBlocked bool) {
	q.ledger.collect()
	return q.isOutputBlocked()
}

// isOutputBlocked reports whether the other actors are waiting for space in the mailbox of stdout.
func (q *queueReader) isOutputBlocked() bool {
	return !q.rejects && q.stdout.Length() >= q.stdout.Owner().Capacity()
}
