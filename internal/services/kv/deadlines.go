package kv

import (
	"time"

	"eddy/actor"
	"eddy/internal/servicekit/deadline"
)

// Deadlines have timers of their own, because a tick may be long, and a busy process gets fewer of them.
type (
	timerDeadline struct{} // the earliest deadline of a request has come
	timerInit     struct{} // initDelayMax has passed
)

// initDelayMax limits how long the reply to init waits for the bootstrap. Clients and faults start only when every node
// has replied to init, for which a node has 10 s.
const initDelayMax = 3 * time.Second

// limitInitDelay must be called when the replica starts.
func (r *replica) limitInitDelay(c *actor.Context[message]) {
	reply := r.replyToInit
	timer := c.After(initDelayMax, message(timerInit{}))
	r.replyToInit = func() {
		timer.Cancel()
		reply()
	}
}

func (timerInit) handle(r *replica, _ *actor.Context[message]) { r.replyToInit() }

// expireAt must be called for each request that may wait.
func (r *replica) expireAt(c *actor.Context[message], at time.Duration) {
	deadline.Set[message](c, &r.alarm, at, timerDeadline{})
}

func (timerDeadline) handle(r *replica, c *actor.Context[message]) {
	due := r.alarm.Rang(c.Elapsed())
	r.advanceRemovals(due) // before a deadline fails them for a less precise reason
	r.expireAt(c, min(
		r.requests.expire(due, r.storage.Trouble()),
		r.reads.expire(due),
		r.additions.expire(due),
	))
}
