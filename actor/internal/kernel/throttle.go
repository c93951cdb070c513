package kernel

// This file holds the back-pressure of live mailboxes with the policy [Grow]. Such a mailbox is congested while it
// holds more than its capacity. A sender at the edge of the system waits for every congested mailbox, because its
// message may lead to any of them.
//
// It does not wait for the congestion to end, since actors can keep any number of messages in circulation, perhaps
// until the next input arrives. It waits for one lap: until the actor has taken the entries that are queued now. That
// needs no further input, so it cannot deadlock. And each lap removes the whole backlog while it admits one message for
// each sender, so the backlog does not grow.

// maxCongested is the number of congested mailboxes that a system lists. Any other one is listed by a later send to it.
const maxCongested = 256

// lap is a signal that is closed when its actor reaches it.
type lap chan struct{}

func (lap) Name() string         { return "lap" }
func (l lap) Apply(*Actor)       { close(l) }
func (l lap) undelivered(*Actor) { close(l) }

// ExemptFromThrottle lets messages to the actor with that path pass any backlog. It is for an actor that receives the
// replies to the system's own requests, and must be called before any actor is spawned.
func (sys *System) ExemptFromThrottle(path string) { sys.unthrottled = path }

// IsAbandoned reports whether the actor's parent has given up on it. Nobody waits for its backlog then.
func (a *Actor) IsAbandoned() bool {
	return a.box.hasAnnex() && isClosed(a.box.ensureAnnex().abandoned)
}

// awaitedLap is a lap together with the channel that is closed if its actor is abandoned.
type awaitedLap struct{ done, abandoned <-chan struct{} }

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
func (s *spillway) currentLap() (current lap) {
	select {
	case current = <-s.lap:
	default:
	}
	if current == nil || isClosed(current) {
		current = make(lap)
		s.queue.Deliver(&Signal{action: current})
	}
	select {
	case s.lap <- current:
	default:
	}
	return current
}

// startLaps returns a lap for each congested mailbox, and removes the others from the list.
func (sys *System) startLaps() (laps []awaitedLap) {
	for range len(sys.congested) {
		select {
		case s := <-sys.congested:
			s.listed.clear()
			if s.isCongested() && !s.queue.HasEnded() && !s.queue.IsAbandoned() {
				s.listIfCongested()
				laps = append(laps, awaitedLap{s.currentLap(), s.queue.box.ensureAnnex().abandoned})
			}
		default:
		}
	}
	return laps
}

func (q liveQueue) Throttle(caller *Caller) (expired bool) {
	sys := q.id.sys
	laps := sys.startLaps()
	if len(laps) == 0 || q.HasEnded() {
		return false
	}
	for _, lap := range laps {
		for !isClosed(lap.done) && !isClosed(lap.abandoned) && !caller.HasGivenUp() && !sys.HasStopped() {
			select {
			case <-lap.done:
			case <-lap.abandoned:
			case <-caller.wakeUps():
			case <-sys.Done():
			}
		}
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
