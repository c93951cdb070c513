package kernel

import "math"

// This file is the actors' side of the watchdog. Every live system has one, so it must cost nearly nothing for each
// message and each spawn, and nothing for an idle actor.
//
// An actor checks in before its first handler, and checks out when its mailbox is empty. It is then not watched until
// its next handler. To check in, it puts itself into one of a few slots, which the watchdog empties in each round. Most
// actors take themselves out again before that, so the watchdog never learns of them. An actor that finds its slot
// occupied, or has been taken out of it, sends the watchdog a notice instead.
//
// An actor that becomes idle often would spend too much time on this. After a few check-outs in one round it stays
// checked in, and the watchdog sends it a ping in the next round, to which it responds by checking out. The watchdog
// checks a parked actor out itself. A ping may wait behind a backlog, so the watchdog counts its rounds, and an actor
// with a backlog checks in again in each. An actor that does neither is stuck.
//
// A new actor need not check in for the round in which it was spawned. It is put on a list, which the watchdog empties
// in its next round. If that list is full, the parent names its children with its own next check-in.

// Watchlist connects the actors of a system with its watchdog.
type Watchlist struct {
	CheckIns chan CheckIn
	Spawned  chan *Actor
	Slots    [slots]chan *Actor
	round    counter // the number of rounds so far
	hasRound flag    // a round is due, in which the watchdog will look at the slots
}

// CheckIn is an actor's sign of life.
type CheckIn struct {
	Actor    *Actor
	IsIdle   bool     // the actor checks out
	Children []*Actor // those that did not fit into Watchlist.Spawned
}

// watchlistSize is the capacity of the channels CheckIns and Spawned.
const watchlistSize = 256

// slots is the number of actors that can be checked in without a notice.
const slots = 16

// checkOutsPerRound is how often an actor checks out in one round without a ping, which costs about as much as all these.
const checkOutsPerRound = 4

// watchedState is what an actor knows about its notices to the watchdog. It belongs to the actor's goroutine.
type watchedState struct {
	via           uint8 // how the actor has checked in: not at all, by a notice, or in the slot via-firstSlot
	checkOutsLeft uint8 // see checkOutsPerRound; always 0 for the root, which others may borrow while it waits
	lastRound     uint8 // the low bits of the round for which checkOutsLeft was renewed
}

// The values of watchedState.via.
const (
	checkedOut = iota
	resting    // it has checked out before the stop of its system began; see [Actor.joinStop]
	byNotice
	firstSlot
)

func (w *watchedState) isCheckedIn() bool { return w.via >= byNotice }

// checksOutWhenIdle reports whether the actor must check out before it waits for an entry.
func (w *watchedState) checksOutWhenIdle() bool { return w.checkOutsLeft > 0 && w.isCheckedIn() }

// notCheckedIn is the value of Actor.round that makes an actor check in before its next handler.
const notCheckedIn = -1

// NewWatchlist makes the actors of a live system check in. It must be called before the system starts.
func (s *System) NewWatchlist() *Watchlist {
	s.watchlist = Watchlist{
		CheckIns: make(chan CheckIn, watchlistSize),
		Spawned:  make(chan *Actor, watchlistSize),
		round:    newCounter(),
		hasRound: newFlag(),
	}
	for i := range s.watchlist.Slots {
		s.watchlist.Slots[i] = make(chan *Actor, 1)
	}
	return &s.watchlist
}

// NextRound makes all actors check in again.
func (w *Watchlist) NextRound() { w.round.increment() }

// SetRoundDue tells the actors whether another round is due. After a change to false, the watchdog must look at the slots
// once more.
func (w *Watchlist) SetRoundDue(isDue bool) {
	w.hasRound.setTo(isDue)
	orderNextRead()
}

// currentRound returns a number that differs from those of the recent rounds, and from notCheckedIn.
func (w *Watchlist) currentRound() int16 { return int16(len(w.round) & math.MaxInt16) }

// checkIn is called before code of the actor runs. Without a watchdog, both numbers are always 0.
func (a *Actor) checkIn() {
	if a.id.sys.watchlist.currentRound() != a.round {
		a.checkInAgain()
	}
}

func (a *Actor) checkInAgain() {
	w := &a.box.watched
	a.round = a.id.sys.watchlist.currentRound()

	// The offset makes the first round differ from the zero value.
	if round := uint8(a.round + 1); round != w.lastRound && a.parent != nil {
		w.lastRound = round
		w.checkOutsLeft = checkOutsPerRound
	}

	mayUseSlot := !w.isCheckedIn() && w.checkOutsLeft > 0 && !a.family.hasUnwatched()
	if mayUseSlot && a.enterSlot() {
		return
	}
	a.leaveSlot()
	w.via = byNotice
	a.id.sys.notifyWatchdog(CheckIn{Actor: a, Children: a.family.takeUnwatched()})
}

// enterSlot tries to put the actor into its slot, and reports whether the watchdog will find it there.
func (a *Actor) enterSlot() bool {
	list := &a.id.sys.watchlist
	i := uint(a.serial+len(a.id.path)) % slots
	select {
	case list.Slots[i] <- a:
		a.box.watched.via = firstSlot + uint8(i)
	default:
		return false
	}

	// A watchdog that goes to sleep clears the flag first, and then looks at the slots.
	orderNextRead()
	return list.hasRound.isSet()
}

// leaveSlot takes the actor out of its slot, and reports whether it was still there.
func (a *Actor) leaveSlot() bool {
	via := a.box.watched.via
	if via < firstSlot {
		return false
	}

	select {
	case occupant := <-a.id.sys.watchlist.Slots[via-firstSlot]:
		if occupant == a {
			return true
		}
		// The watchdog has taken this actor, and another has followed it. If that one checks out before this notice
		// arrives, it only gets a needless ping.
		a.id.sys.notifyWatchdog(CheckIn{Actor: occupant})
	default:
	}
	return false
}

// sendCheckOut checks the actor out. A watchdog that has pinged it needs a notice in any case.
func (a *Actor) sendCheckOut(wasPinged bool) {
	isUnknown := a.leaveSlot() && !wasPinged
	notice := a.noteCheckOut()
	if !isUnknown || notice.Children != nil {
		a.id.sys.notifyWatchdog(notice)
	}
}

// noteCheckOut updates the actor's state for a check-out, and returns the notice for the watchdog.
func (a *Actor) noteCheckOut() CheckIn {
	a.box.watched.via = resting
	if a.id.sys.stopWasCalled.isSet() {
		a.box.watched.via = checkedOut
	}
	a.round = notCheckedIn
	return CheckIn{Actor: a, IsIdle: true, Children: a.family.takeUnwatched()}
}

func (s *System) notifyWatchdog(notice CheckIn) {
	select {
	case s.watchlist.CheckIns <- notice:
	case <-s.Done():
	}
}

// checkOutWhileIdle is the check-out of an actor that has found its mailbox empty.
func (a *Actor) checkOutWhileIdle() {
	a.box.watched.checkOutsLeft--
	a.sendCheckOut(false)
}

// CheckOutIfParked lets the watchdog check out an actor that is parked, which a ping would wake.
func (a *Actor) CheckOutIfParked() (notice CheckIn, wasParked bool) {
	if !a.reclaim() {
		return CheckIn{}, false
	}
	defer a.parkAgain()
	return a.noteCheckOut(), true
}

// checkOutAtEnd lets the watchdog release an actor that has terminated, without waiting for its next round.
func (a *Actor) checkOutAtEnd() {
	if a.box.watched.isCheckedIn() {
		a.sendCheckOut(false)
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

// hasUnwatched reports whether the watchdog may not know some children. f may be nil.
func (f *family) hasUnwatched() bool { return f != nil && f.firstUnwatched != 0 }

// takeUnwatched returns the children that the watchdog may not know. f may be nil.
func (f *family) takeUnwatched() (children []*Actor) {
	if !f.hasUnwatched() {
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
	a.sendCheckOut(true)
	return a.phase != Running || (a.isIdler && !a.hasIdled)
}
