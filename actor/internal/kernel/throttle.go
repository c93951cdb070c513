package kernel

// This file holds the back-pressure of live mailboxes with the policy [Grow]. Such a mailbox is congested while it
// holds more than its capacity. A sender at the edge of the system waits for every congested mailbox, because its
// message may lead to any of them.
//
// It waits until the congestion ends, but for no more than one lap: until the actor has taken the entries that are queued
// now. Actors can keep any number of messages in circulation, perhaps until the next input arrives, whereas a lap needs
// no further input, so it cannot deadlock. And each lap removes the whole backlog while it admits one message for each
// sender, so the backlog does not grow.

// maxCongested is the number of congested mailboxes that a system lists. Any other one is listed by a later send to it.
const maxCongested = 256

// lap is a signal that is closed when its actor reaches it.
type lap chan struct{}

func (lap) Name() string         { return "lap" }
func (l lap) Apply(*Actor)       { close(l) }
func (l lap) undelivered(*Actor) { close(l) }

// IsAbandoned reports whether the actor's parent has given up on it. Nobody waits for its backlog then.
func (a *Actor) IsAbandoned() bool {
	return a.box.hasAnnex() && isClosed(a.box.ensureAnnex().abandoned)
}

// awaitedLap is a lap of a mailbox.
type awaitedLap struct {
	spillway *spillway
	done     lap
	isOlder  bool // the lap began before the sender's wait, so it may not cover all entries
}

// isCongested does not count the marker.
func (s *spillway) isCongested() bool { return s.queue.Len() > s.queue.Capacity()+1 }

// listIfCongested makes a congested mailbox known to the edge.
func (s *spillway) listIfCongested() {
	if !s.listed.isSet() && s.isCongested() && s.listed.set() {
		select {
		case s.queue.id.sys.congested <- s:
		default:
			s.listed.clear()
		}
	}
}

// currentLap returns a lap that has not ended. Senders share it, so that those which give up leave nothing behind.
func (s *spillway) currentLap() awaitedLap {
	var current lap
	select {
	case current = <-s.lap:
	default:
	}
	isOlder := current != nil && !isClosed(current)
	if !isOlder {
		current = make(lap)
		s.queue.Deliver(&Signal{action: current})
	}
	select {
	case s.lap <- current:
	default:
	}
	return awaitedLap{s, current, isOlder}
}

// congestedSpillways yields the congested mailboxes, and removes the others from the list.
func (sys *System) congestedSpillways(yield func(*spillway) bool) {
	for range len(sys.congested) {
		select {
		case s := <-sys.congested:
			s.listed.clear()
			if s.isCongested() && !s.queue.HasEnded() && !s.queue.IsAbandoned() {
				if s.listIfCongested(); !yield(s) {
					return
				}
			}
		default:
		}
	}
}

// await blocks until the lap or the congestion ends, or the sender need no longer wait.
func (l awaitedLap) await(caller *Caller) {
	s, sys := l.spillway, l.spillway.queue.id.sys
	abandoned := s.queue.box.ensureAnnex().abandoned
	for s.isCongested() && !isClosed(abandoned) && !caller.HasGivenUp() && !sys.HasStopped() {
		select {
		case <-l.done:
			if !l.isOlder || s.queue.HasEnded() {
				return
			}
			l.done, l.isOlder = s.currentLap().done, false
		case <-s.relieved:
			if !s.isCongested() {
				s.relieved.set() // Wake the next sender.
				return
			}
		case <-abandoned:
		case <-caller.wakeUps():
		case <-sys.Done():
		}
	}
}

func (q liveQueue) Throttle(caller *Caller) (expired bool) {
	var laps []awaitedLap
	for s := range q.id.sys.congestedSpillways {
		laps = append(laps, s.currentLap())
	}
	if len(laps) == 0 || q.HasEnded() {
		return false
	}
	for _, lap := range laps {
		lap.await(caller)
	}
	// A restarting actor takes signals, so its laps end immediately. Only its own senders wait for its backoff.
	if q.box.overflow == Grow && q.box.hasAnnex() {
		s := q.spillway()
		ready := func() bool { return !s.backsOff.isSet() || !s.isCongested() }
		for !ready() && !q.HasEnded() && !caller.HasGivenUp() {
			s.await(caller.wakeUps(), ready)
		}
	}
	return caller.HasGivenUp()
}
