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

// renewal is the restart configuration and state of an actor that has the option [Backoff] or [OneForAll].
type renewal struct {
	first, most time.Duration // the backoff after the first failure, and its maximum; 0 for no backoff
	together    bool          // the actor has the option OneForAll

	failed bool  // the actor has failed, and the parent has not started a round for that yet
	round  int32 // the last round in which the actor took part
	done   int32 // the last round for which the actor reported that it is done
	seen   int32 // the last such round that the parent has received; belongs to the parent
}

// roundSignal is a report from a child to its parent, or an order from the parent to a child.
type roundSignal struct {
	child *core // the reporting child; nil in an order
	round int32
	done  bool   // in a report, the child's incarnation has terminated; in an order, those of all siblings have
	with  string // in an order: path of the actor that failed
	cause error  // the error with which that actor failed
}

// pause returns the backoff after the given number of failures.
func (r *renewal) pause(failures int) time.Duration {
	if r == nil {
		return 0
	}
	pause := r.first
	for range failures - 1 {
		if pause >= r.most/2 {
			return r.most
		}
		pause *= 2
	}
	return min(pause, r.most)
}

func (p *core) together() bool { return p.limits.renewal != nil && p.limits.renewal.together }

func (p *core) deliverRound(s roundSignal) {
	p.inbox.deliver(&signal{action: &s})
}

// reportFailure notifies the parent that the siblings must restart too.
func (p *core) reportFailure(cause error) {
	if p.together() {
		p.limits.renewal.failed = true
		p.parent.deliverRound(roundSignal{child: p, round: p.limits.renewal.round, cause: cause})
	}
}

// mayStart reports whether the next incarnation may start without waiting for siblings. If it must wait, mayStart
// reports to the parent that this actor is done.
func (p *core) mayStart() bool {
	if !p.together() {
		return true
	}
	if r := p.limits.renewal; !r.failed && r.done != r.round {
		r.done = r.round
		p.parent.deliverRound(roundSignal{child: p, round: r.round, done: true})
	}
	return false
}

func (*roundSignal) name() string    { return "restart-together" }
func (s *roundSignal) apply(l *loop) { l.obeyRound(s) }

func (p *core) obeyRound(s *roundSignal) {
	switch {
	case s.child != nil:
		p.followRound(s)
	case s.done:
		if p.phase == restarting && p.limits.renewal.round == s.round && !p.limits.renewal.failed {
			p.phase = renewing
		}
	case s.round > p.limits.renewal.round:
		p.limits.renewal.round, p.limits.renewal.failed = s.round, false
		if p.phase == running {
			p.restart(s.cause, "with "+s.with)
		} else {
			p.checkStop()
		}
	}
}

func (p *core) followRound(s *roundSignal) {
	if !p.family.has(s.child) {
		return
	}
	if s.done {
		s.child.limits.renewal.seen = max(s.child.limits.renewal.seen, s.round)
		p.checkRound()
		return
	}
	if s.round < p.family.round {
		return // The child failed before it received the order for this round, in which it restarts anyway.
	}
	p.family.round++
	for _, child := range p.family.members() {
		if child.together() {
			child.deliverRound(roundSignal{round: p.family.round, with: s.child.id.path, cause: s.cause})
		}
	}
}

// checkRound orders the next incarnations to start once all children that restart together are done with the current
// round.
func (p *core) checkRound() {
	if p.family == nil || p.family.started == p.family.round {
		return
	}
	for _, child := range p.family.members() {
		if child.together() && child.limits.renewal.seen != p.family.round {
			return
		}
	}
	p.family.started = p.family.round
	for _, child := range p.family.members() {
		if child.together() {
			child.deliverRound(roundSignal{round: p.family.round, done: true})
		}
	}
}
