package kernel

import "math"

// This file is the actors' side of the watchdog. Every live system has one, so it must cost nearly nothing for each
// message and each spawn, and nothing for an idle actor.
//
// An actor checks in before its first handler, and checks out when its mailbox is empty. It is then not watched until
// its next handler. The watchdog reads these notices in its rounds, or when their channel fills up, so few wake it.
//
// An actor that becomes idle often would send too many notices. After a few in one round it stays checked in, and the
// watchdog sends it a ping in the next round, to which it responds by checking out. The watchdog checks a parked actor
// out itself. A ping may wait behind a backlog, so the watchdog counts its rounds, and an actor with a backlog checks in
// again in each. An actor that does neither is stuck.
//
// A new actor need not check in for the round in which it was spawned. It is put on a list, which the watchdog empties
// in its next round. If that list is full, the parent names its children with its own next check-in.

// Watchlist connects the actors of a system with its watchdog.
type Watchlist struct {
	CheckIns chan CheckIn
	Spawned  chan *Actor
	Filling  flag    // CheckIns is running out of space
	round    counter // the number of rounds so far
}

// CheckIn is an actor's sign of life.
type CheckIn struct {
	Actor    *Actor
	IsIdle   bool     // the actor checks out
	Children []*Actor // those that did not fit into Watchlist.Spawned
}

// watchlistSize is the capacity of each channel of a Watchlist.
const watchlistSize = 256

// checkOutsPerRound is how often an actor checks out in one round without a ping, which costs about as much as all these.
const checkOutsPerRound = 4

// watchedState is what an actor knows about its notices to the watchdog. It belongs to the actor's goroutine.
type watchedState struct {
	isCheckedIn   bool  // set from a check-in until the check-out
	checkOutsLeft uint8 // see checkOutsPerRound; always 0 for the root, which others may borrow while it waits
	lastRound     uint8 // the low bits of the round for which checkOutsLeft was renewed
}

// checksOutWhenIdle reports whether the actor must check out before it waits for an entry.
func (w *watchedState) checksOutWhenIdle() bool { return w.checkOutsLeft > 0 && w.isCheckedIn }

// notCheckedIn is the value of Actor.round that makes an actor check in before its next handler.
const notCheckedIn = -1

// NewWatchlist makes the actors of a live system check in. It must be called before the system starts.
func (s *System) NewWatchlist() *Watchlist {
	s.watchlist = Watchlist{
		CheckIns: make(chan CheckIn, watchlistSize),
		Spawned:  make(chan *Actor, watchlistSize),
		Filling:  newFlag(),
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
	list := &a.id.sys.watchlist
	notice := a.noteCheckIn(isIdle)
	select {
	case list.CheckIns <- notice:
		// Once the channel is full, every actor that has a message would wait for it.
		if len(list.CheckIns) == watchlistSize/2 {
			list.Filling.set()
		}
	default:
		list.awaitSpace(notice, a.id.sys.Done())
	}
}

// noteCheckIn updates the actor's state for a check-in or a check-out, and returns the notice for the watchdog.
func (a *Actor) noteCheckIn(isIdle bool) CheckIn {
	w := &a.box.watched
	w.isCheckedIn = !isIdle
	a.round = a.id.sys.watchlist.currentRound()

	// The offset makes the first round differ from the zero value.
	if round := uint8(a.round + 1); round != w.lastRound && a.parent != nil {
		w.lastRound = round
		w.checkOutsLeft = checkOutsPerRound
	}
	if isIdle {
		a.round = notCheckedIn
	}
	return CheckIn{a, isIdle, a.family.takeUnwatched()}
}

// awaitSpace wakes the watchdog, and waits until it has taken a notice, or the system has stopped.
func (w *Watchlist) awaitSpace(notice CheckIn, stopped <-chan struct{}) {
	for {
		select {
		case w.CheckIns <- notice:
			return
		case w.Filling <- struct{}{}: // This repeats, because other actors may use up the space that the watchdog makes.
		case <-stopped:
			return
		}
	}
}

// checkOutWhileIdle is the check-out of an actor that has found its mailbox empty.
func (a *Actor) checkOutWhileIdle() {
	a.box.watched.checkOutsLeft--
	a.sendCheckIn(true)
}

// CheckOutIfParked lets the watchdog check out an actor that is parked, which a ping would wake.
func (a *Actor) CheckOutIfParked() (notice CheckIn, wasParked bool) {
	if !a.reclaim() {
		return CheckIn{}, false
	}
	defer a.parkAgain()
	return a.noteCheckIn(true), true
}

// checkOutAtEnd lets the watchdog release an actor that has terminated, even if its next round is far away.
func (a *Actor) checkOutAtEnd() {
	if a.box.watched.isCheckedIn {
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
