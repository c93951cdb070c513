package admission

import "time"

// Quota limits the clients' requests that are in progress on some routes, in a controller that does not reject. A
// request that waits for a timer or a disk is in no queue, so no gate would keep a whole file of them from entering.
//
// The requests may also be waiting for later input, or may never get a reply. So the limit doubles whenever none of
// them finishes for a while.
type Quota struct {
	Open  int // the number of requests in progress; the node counts them
	Limit int

	heldAt  time.Duration // when the quota last held up a request
	heldFor time.Duration // for how long it has done so without admitting one
}

const (
	// MaxOpen is the initial limit for one type of request, unless the service has a limit of its own.
	MaxOpen = 10_000
	// quotaInterval is how often a full quota is checked. Without tickets, a reply does not wake the controller.
	quotaInterval = time.Millisecond
)

// LimitBy gives a route a quota, which it may share with other routes.
func (r *Route) LimitBy(q *Quota) { r.quota = q }

func (q *Quota) isFull() bool { return q.Open >= q.Limit }

// passesQuota reports whether a client's request may enter.
func (ctl *Controller) passesQuota(q *Quota, now time.Duration) bool {
	isOutputBlocked := q.isFull() && ctl.node.CollectReplies()
	if !q.isFull() || isOutputBlocked {
		// Replies that wait for the output are progress too.
		q.heldFor = 0
		return !q.isFull()
	}

	// After a longer gap, something else has held up the request, or the process has been paused.
	q.heldFor += min(now-q.heldAt, initialWait)
	q.heldAt = now

	// The input that the requests wait for must be admitted well before their deadlines, if they have any.
	wait := ctl.timeout / standingWaitDivisor
	if !ctl.hasDeadlines {
		wait = ctl.timeout
	}
	if q.heldFor < wait {
		return false
	}

	q.Limit *= 2
	q.heldFor = 0
	return true
}
