package actor

import "time"

// Siblings with the option [OneForAll] restart in rounds, which their parent numbers:
//
//  1. A sibling fails and reports that to the parent.
//  2. The parent orders all siblings to terminate their incarnations. Each reports that it is done when its children
//     have terminated and its [Backoff] has passed.
//  3. When all are done, the parent orders them to start, so a new incarnation never runs together with an old one.
//
// Signals may be reordered while they wait for space in a full mailbox, so each carries the number of its round.

// restartState is the restart configuration and state of an actor that has the option [Backoff] or [OneForAll].
type restartState struct {
	minBackoff, maxBackoff time.Duration // the backoff after the first failure, and its maximum; 0 for no backoff
	oneForAll              bool          // the actor has the option OneForAll

	failed    bool  // the actor has failed, and the parent has not started a round for that yet
	round     int32 // the last round in which the actor took part
	doneRound int32 // the last round for which the actor reported that it is ready to start again
	seenRound int32 // the last doneRound that the parent has received; owned by the parent
}

// roundSignal is a report from a child to its parent, or an order from the parent to a child.
type roundSignal struct {
	child      *core // the reporting child; nil in an order
	round      int32
	done       bool   // in a report: the child is ready to start again; in an order: all siblings are ready
	failedPath string // in an order: path of the actor that failed
	cause      error  // the error with which that actor failed
}

// backoff returns the backoff after the given number of failures.
func (r *restartState) backoff(failures int) time.Duration {
	if r == nil {
		return 0
	}
	delay := r.minBackoff
	for range failures - 1 {
		if delay >= r.maxBackoff/2 {
			return r.maxBackoff
		}
		delay *= 2
	}
	return min(delay, r.maxBackoff)
}

// isOneForAll reports whether the actor has the option [OneForAll].
func (c *core) isOneForAll() bool { return c.limits.restart != nil && c.limits.restart.oneForAll }

func (c *core) deliverRound(s roundSignal) {
	c.inbox.deliver(&signal{action: &s})
}

// reportFailure notifies the parent that the siblings must restart too.
func (c *core) reportFailure(cause error) {
	if c.isOneForAll() {
		c.limits.restart.failed = true
		c.parent.deliverRound(roundSignal{child: c, round: c.limits.restart.round, cause: cause})
	}
}

// mayStart reports whether the next incarnation may start without waiting for siblings. If it must wait, mayStart
// reports to the parent that this actor is done.
func (c *core) mayStart() bool {
	if !c.isOneForAll() {
		return true
	}
	if r := c.limits.restart; !r.failed && r.doneRound != r.round {
		r.doneRound = r.round
		c.parent.deliverRound(roundSignal{child: c, round: r.round, done: true})
	}
	return false
}

func (*roundSignal) name() string    { return "restart-together" }
func (s *roundSignal) apply(l *loop) { l.handleRound(s) }

// handleRound handles a report from a child, or an order from the parent.
func (c *core) handleRound(s *roundSignal) {
	switch {
	case s.child != nil:
		c.handleRoundReport(s)
	case s.done:
		if c.phase == restarting && c.limits.restart.round == s.round && !c.limits.restart.failed {
			c.phase = renewing
		}
	case s.round > c.limits.restart.round:
		c.limits.restart.round, c.limits.restart.failed = s.round, false
		if c.phase == running {
			c.restart(s.cause, "with "+s.failedPath)
		} else {
			c.checkStop()
		}
	}
}

// handleRoundReport handles a child's report that it has failed, which starts a round, or that it is done.
func (c *core) handleRoundReport(s *roundSignal) {
	if !c.family.has(s.child) {
		return
	}
	if s.done {
		s.child.limits.restart.seenRound = max(s.child.limits.restart.seenRound, s.round)
		c.checkRound()
		return
	}
	if s.round < c.family.round {
		return // The child failed before it received the order for this round, in which it restarts anyway.
	}
	c.family.round++
	for _, child := range c.family.members() {
		if child.isOneForAll() {
			child.deliverRound(roundSignal{round: c.family.round, failedPath: s.child.id.path, cause: s.cause})
		}
	}
}

// checkRound orders the next incarnations to start once all children that restart together are done with the current
// round.
func (c *core) checkRound() {
	if c.family == nil || c.family.startedRound == c.family.round {
		return
	}
	for _, child := range c.family.members() {
		if child.isOneForAll() && child.limits.restart.seenRound != c.family.round {
			return
		}
	}
	c.family.startedRound = c.family.round
	for _, child := range c.family.members() {
		if child.isOneForAll() {
			child.deliverRound(roundSignal{round: c.family.round, done: true})
		}
	}
}
