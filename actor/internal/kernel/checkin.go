package kernel

import "math"

// This file is the actors' side of the watchdog. Every live system has one, so it must cost nearly nothing for each
// message and each spawn, and nothing for an idle actor.
//
// An actor checks in before its first handler, and the watchdog sends it a ping in its next round. The actor responds
// by checking out, and is not watched until its next handler. A ping may wait behind a backlog, so the watchdog counts
// its rounds, and an actor with a backlog checks in again in each. An actor that does neither is stuck.
//
// A new actor need not check in for the round in which it was spawned. It is put on a list, which the watchdog empties
// in its next round. If that list is full, the parent names its children with its own next check-in.

// Watchlist connects the actors of a system with its watchdog.
type Watchlist struct {
	CheckIns chan CheckIn
	Spawned  chan *Actor
	round    counter // the number of rounds so far
}

// CheckIn is an actor's sign of life.
type CheckIn struct {
	Actor    *Actor
	IsIdle   bool     // the actor responds to a ping
	Children []*Actor // those that did not fit into Watchlist.Spawned
}

// watchlistSize is the capacity of each channel of a Watchlist.
const watchlistSize = 256

// notCheckedIn is the value of Actor.round that makes an actor check in before its next handler.
const notCheckedIn = -1

// NewWatchlist makes the actors of a live system check in. It must be called before the system starts.
func (s *System) NewWatchlist() *Watchlist {
	s.watchlist = Watchlist{
		CheckIns: make(chan CheckIn, watchlistSize),
		Spawned:  make(chan *Actor, watchlistSize),
		round:    newCounter(),
	}
	return &s.watchlist
}

// NextRound makes all actors check in again.
func (w *Watchlist) NextRound() { w.round.increment() }

// currentRound returns a number that differs from those of the recent rounds, and from notCheckedIn.
func (w *Watchlist) currentRound() int16 { return int16(len(w.round) & math.MaxInt16) }

// checkIn is called before code of the actor runs. Without a watchdog, both numbers are always 0.
func (a *Actor) checkIn() {
	if a.id.sys.watchlist.currentRound() != a.round {
		a.sendCheckIn(false)
	}
}

func (a *Actor) sendCheckIn(isIdle bool) {
	sys := a.id.sys
	a.box.isCheckedIn = !isIdle
	a.round = sys.watchlist.currentRound()
	if isIdle {
		a.round = notCheckedIn
	}

	select {
	case sys.watchlist.CheckIns <- CheckIn{a, isIdle, a.family.takeUnwatched()}:
	case <-sys.Done():
	}
}

// checkOutAtEnd lets the watchdog release an actor that has terminated, without waiting for its next round.
func (a *Actor) checkOutAtEnd() {
	if a.box.isCheckedIn {
		a.sendCheckIn(true)
	}
}

// watchChild makes a new child known to the watchdog, if there is one.
func (a *Actor) watchChild(child *Actor) {
	list := &a.id.sys.watchlist
	if list.Spawned == nil {
		return
	}

	// The root adopts children without a step. The check-in also wakes a watchdog that has had nobody to watch.
	a.checkIn()
	child.round = a.round

	select {
	case list.Spawned <- child:
	default:
		if a.family.firstUnwatched == 0 {
			a.family.firstUnwatched = child.serial
		}
	}
}

// takeUnwatched returns the children that the watchdog may not know. f may be nil.
func (f *family) takeUnwatched() (children []*Actor) {
	if f == nil || f.firstUnwatched == 0 {
		return nil
	}

	for _, child := range f.children {
		if child.serial >= f.firstUnwatched {
			children = append(children, child.actor())
		}
	}
	f.firstUnwatched = 0
	return children
}

// pingSignal makes an actor check out. Like a marker, it is not a step, and hooks do not see it.
var pingSignal = &Signal{action: poke{}}

// Ping asks a live actor to check out. An actor that terminates first does not respond.
func (a *Actor) Ping() { a.box.queue.Put(Envelope{Signal: pingSignal}) }

// checkOut responds to a ping, and reports whether the actor must take a step in its place. The ping has counted in the
// length of the mailbox, so a stop or Idle may be waiting for that step.
func (a *Actor) checkOut() (needsStep bool) {
	a.sendCheckIn(true)
	return a.phase != Running || (a.isIdler && !a.hasIdled)
}
