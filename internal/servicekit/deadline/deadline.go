// Package deadline helps Eddy's services to reply to each request by the deadline that the node has set for it.
package deadline

import (
	"math"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/nodekit/nodestate"
)

// AllowFor makes a node set its deadlines with a [Margin] for the given latency, which is 0 if it is unknown. Only a
// service may call it.
func AllowFor(n nodestate.Node, latency time.Duration) {
	nodestate.Of(n).Margin = func(timeout time.Duration) time.Duration { return Margin(timeout, latency) }
}

// MinMargin is the shortest result of [Margin].
const MinMargin = 150 * time.Millisecond

// Margin returns how long before its client's timeout a request has its deadline. Before the node can read a request,
// it may wait behind a peer's message that is in flight, so the margin grows with the latency. It lies between a tenth
// and a fifth of the timeout.
func Margin(timeout, latency time.Duration) time.Duration {
	return max(timeout/10+min(2*latency, timeout/10), MinMargin)
}

// Alarm is one timer for the earliest of many deadlines. The zero value is not set.
type Alarm struct {
	at    time.Duration
	timer actor.Timer
	isSet bool
}

// Set makes sure that the actor gets m by the deadline. The actor then calls [Alarm.Rang], and calls Set again for the
// deadlines that remain.
func Set[M any](c *actor.Context[M], a *Alarm, deadline time.Duration, m M) {
	if deadline != Never && (!a.isSet || deadline < a.at) {
		a.timer.Cancel()
		*a = Alarm{deadline, c.After(deadline-c.Elapsed(), m), true}
	}
}

// IsDue reports whether the time of the alarm has come. A timer waits behind the messages in the mailbox, so an actor
// that may be overloaded asks this after each message.
func IsDue[M any](c *actor.Context[M], a *Alarm) bool { return a.isSet && c.Elapsed() >= a.at }

// Stop clears the alarm, because no request is waiting.
func (a *Alarm) Stop() {
	a.timer.Cancel()
	*a = Alarm{}
}

// resolution is how early a request may fail, so that an actor with many requests does not look at all of them for
// each.
const resolution = 10 * time.Millisecond

// Rang clears the alarm, and returns the time up to which deadlines count as passed.
func (a *Alarm) Rang(now time.Duration) (due time.Duration) {
	a.Stop()
	return now + resolution
}

// Request is anything that has a deadline.
type Request interface{ Deadline() time.Duration }

// Never is the deadline that [Expire] returns if no request remains. [Set] ignores it.
const Never = time.Duration(math.MaxInt64)

// Expire removes the requests that are due from a list, and calls fail for each, which must not use the list. It
// returns the earliest deadline that remains. Requests need not be ordered by deadline, since they overtake each other
// while they wait for admission.
func Expire[R Request](list *[]R, due time.Duration, fail func(R)) (next time.Duration) {
	next = Never
	*list = slices.DeleteFunc(*list, func(r R) bool {
		if r.Deadline() > due {
			next = min(next, r.Deadline())
			return false
		}
		fail(r)
		return true
	})
	return next
}
