package actor

import "time"

// Siblings with the option [OneForAll] restart in rounds, which their parent numbers:
//
//  1. A sibling fails, and reports it.
//  2. The parent orders all to end their incarnations. Each reports when that is done: when its children have ended
//     and its pause ([Backoff]) is over.
//  3. When all are done, the parent orders them to start. So no new incarnation meets an old one.
//
// Signals may overtake each other on their way into a full mailbox, so each carries the number of its round.

// renewal is how an actor restarts that has the option [Backoff] or [OneForAll].
type renewal struct {
	first, most time.Duration // the pause after one failure, and the longest; 0 for none
	together    bool          // OneForAll

	failed bool  // and not yet ordered to end with its siblings
	round  int32 // the last in which the actor took part
	done   int32 // the last for which it reported that its incarnation has ended
	seen   int32 // the last such report that the parent has; belongs to the parent
}

// roundSignal is a report from a child to its parent, or an order from the parent to a child.
type roundSignal struct {
	child *core // that reports; nil for an order
	round int32
	done  bool   // the child, or in an order all siblings, have ended their incarnations
	with  string // in an order: path of the actor that failed
	cause error  // its failure
}

// pause returns the pause after so many failures.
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

// reportFailure tells the parent that the siblings must restart, too.
func (p *core) reportFailure(cause error) {
	if p.together() {
		p.limits.renewal.failed = true
		p.parent.deliverRound(roundSignal{child: p, round: p.limits.renewal.round, cause: cause})
	}
}

// mayStart reports whether the next incarnation may start, as far as siblings are concerned. If it must wait for them,
// mayStart reports to the parent that this actor is done.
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
		return // it failed before it heard of this round, in which it restarts anyway
	}
	p.family.round++
	for _, child := range p.family.members() {
		if child.together() {
			child.deliverRound(roundSignal{round: p.family.round, with: s.child.id.path, cause: s.cause})
		}
	}
}

// checkRound starts the next incarnations when all children that restart together are done with the last.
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
