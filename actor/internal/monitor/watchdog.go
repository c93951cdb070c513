package monitor

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// watchdog reports the handlers of one system that do not return. The kernel's checkin.go describes how it learns of
// them. It counts its own rounds instead of reading the clock, so a process that was suspended does not look stuck.
type watchdog struct {
	system   *kernel.System
	list     *kernel.Watchlist
	watched  map[*kernel.Actor]watchState // the actors that have checked in, and have not checked out since
	newError func(*kernel.Blocked) error  // creates the error of an event

	calls  chan sampledCall
	probe  waitProbe
	warned map[callSite]bool // the blocking calls that have been reported

	backlogs backlogs
}

// watchState describes an actor since its last check-in.
type watchState struct {
	rounds   int  // the number of rounds since then
	pinged   bool // it has a ping in its mailbox
	reported bool // it has been reported as blocked
	behind   int  // the number of rounds in which it has checked in, but has not reached that ping
	probed   bool // the watchdog is measuring how long its handler takes
}

// StartWatchdog gives a system that has not started yet a watchdog, if it is live and the timeout can expire. For
// origin, see watchdog.run.
func StartWatchdog(s *kernel.System, timeout time.Duration, origin time.Time, newError func(*kernel.Blocked) error) {
	if !kernel.IsLive(s.Executor()) || timeout == kernel.Never {
		return
	}

	w := &watchdog{
		system:   s,
		list:     s.NewWatchlist(),
		watched:  make(map[*kernel.Actor]watchState),
		newError: newError,
		calls:    make(chan sampledCall),
		warned:   make(map[callSite]bool),
	}
	interval := max(timeout, time.Millisecond) / roundsPerTimeout
	w.backlogs = newBacklogs(interval)
	s.SampleCalls(w.checkCall)
	s.SampleWaits(w.reportSendWait)
	go w.run(origin, interval)
}

// roundsPerTimeout is the number of intervals for which a handler must run before it is reported.
const roundsPerTimeout = 3

// run is the watchdog's goroutine. It returns when the system has terminated. A round that is on time takes
// place a whole number of intervals after origin, unless that is zero.
func (w *watchdog) run(origin time.Time, interval time.Duration) {
	untilRound := func() time.Duration {
		if late := time.Since(origin) % interval; !origin.IsZero() && late < interval/10 {
			return interval - late
		}
		return interval
	}

	// There is no timer while all actors are idle, so that Go can still detect a program in which all goroutines wait.
	var due <-chan time.Time
	for {
		select {
		case <-w.system.Done():
			return
		case c := <-w.list.CheckIns:
			w.checkIn(c)
		case c := <-w.calls:
			c.event <- w.identify(c)
		case <-w.probe.due:
			w.finishProbe()
		case <-due:
			due = nil
			w.round()
		}

		if due == nil && w.needsRound() {
			due = time.After(untilRound())
		}
	}
}

// needsRound reports whether another round is needed, and tells the actors so.
func (w *watchdog) needsRound() bool {
	if len(w.watched) == 0 {
		w.list.SetRoundDue(false)
		w.takeCheckIns()
	}

	// A round must release the actors whose backlogs are followed, even if none is watched.
	isDue := len(w.watched)+len(w.backlogs.growing) > 0
	w.list.SetRoundDue(isDue)
	return isDue
}

func (w *watchdog) checkIn(c kernel.CheckIn) {
	before := w.forget(c.Actor)
	if !c.IsIdle {
		w.watch(c.Actor, watchState{pinged: before.pinged, behind: before.behind})
	}
	for _, child := range c.Children {
		if child.IsParked() || !child.HasEnded() { // The parent may not have noticed yet.
			w.watch(child, watchState{})
		}
	}
}

// watch begins to watch an actor, unless it is watched already, or runs the work of actor.Do, which may block.
func (w *watchdog) watch(a *kernel.Actor, state watchState) {
	if _, isWatched := w.watched[a]; !isWatched && !a.IsWorker() {
		w.watched[a] = state
	}
}

// forget is called when an actor has shown that it is not blocked. It returns the actor's state so far.
func (w *watchdog) forget(a *kernel.Actor) watchState {
	state := w.watched[a]
	delete(w.watched, a)
	if state.reported {
		w.system.Report(&kernel.Event{Kind: kernel.EventUnblocked, Path: a.Path()})
	}
	return state
}

// takeCheckIns takes the check-ins that are queued or in the slots, and the list of new actors.
func (w *watchdog) takeCheckIns() {
	for range len(w.list.CheckIns) {
		w.checkIn(<-w.list.CheckIns)
	}
	for _, slot := range w.list.Slots {
		select {
		case a := <-slot:
			w.checkIn(kernel.CheckIn{Actor: a})
		default:
		}
	}
	for range len(w.list.Spawned) {
		w.watch(<-w.list.Spawned, watchState{})
	}
}

// round pings the actors that have checked in, and reports those that have been silent for too long.
func (w *watchdog) round() {
	w.takeCheckIns()
	w.list.NextRound()

	var suspects, slow []*kernel.Actor
	var parked []kernel.CheckIn

	for a, state := range w.watched {
		notice, isParked := a.CheckOutIfParked()
		if isParked {
			parked = append(parked, notice)
			continue
		}
		if a.HasEnded() {
			w.forget(a)
			continue
		}

		if state.pinged && state.rounds == 0 {
			state.behind++
			if bits.OnesCount(uint(state.behind)) == 1 { // A backlog may last, and a probe has a cost.
				slow = append(slow, a)
			}
		}

		state.rounds++
		if !state.pinged {
			state.pinged = true
			a.Ping()
		}
		if state.rounds > roundsPerTimeout && !state.reported && a.Parent() != nil { // A root has no handlers.
			suspects = append(suspects, a)
		}
		w.watched[a] = state
	}

	// Applying a notice may add the actor's children to the map, so it must follow the loop.
	for _, notice := range parked {
		w.checkIn(notice)
	}

	w.checkBacklogs()
	if len(suspects) > 0 && !goroutine.Debugged() {
		w.report(suspects)
	}
	if w.probe.due == nil {
		w.startProbe(slow, probeAttempts)
	}
}

func comparePaths(a, b *kernel.Actor) int { return strings.Compare(a.Path(), b.Path()) }

// report reports the suspects that are stuck for a reason of their own.
func (w *watchdog) report(suspects []*kernel.Actor) {
	s := w.system
	slices.SortFunc(suspects, comparePaths)
	stacks := readActorStacks()
	w.takeCheckIns() // The stack of an actor that has just continued shows another handler.

	for _, a := range suspects {
		address := fmt.Sprintf("%p", a)
		found, ok := stacks[address]
		waitsForProgress := found.waitsFor != "" && !stacks.isInCycle(address) // That is back-pressure, not a deadlock.
		state := w.watched[a]
		if state.rounds <= roundsPerTimeout || waitsForProgress {
			continue
		}

		step := kernel.Step{At: s.Executor().Elapsed(), System: s.Name(), Path: a.Path(), Message: "its handler"}
		blocked := &kernel.Blocked{Step: step, State: "stack not found"}
		if ok {
			blocked = kernel.BlockedIn(step, found.Stack)
		}

		// On an overloaded machine, an idle actor may not have had its turn to take the ping.
		isStarved := ok && found.Computing() && blocked.Position == ""
		if isStarved || a.HasEnded() {
			continue
		}
		switch {
		case found.waitsFor != "":
			blocked.State = "deadlock of full mailboxes with the policy Wait"
		case found.sendsTo != "" && stacks.isInCycle(address):
			blocked.State = "deadlock of full mailboxes in SendWait"
		case found.sendsTo != "":
			blocked.State = "SendWait to a full mailbox"
		}

		state.reported = true
		w.watched[a] = state
		s.Report(&kernel.Event{Kind: kernel.EventBlocked, Path: a.Path(), Err: w.newError(blocked)})
	}
}

// actorStacks holds the stacks of all live actors, by their addresses.
type actorStacks map[string]actorStack

type actorStack struct {
	goroutine.Stack
	waitsFor string // address of the actor in whose mailbox this one waits for space, or ""
	sendsTo  string // the same for a wait in SendWait
}

// readActorStacks finds the actors among all goroutines. A stack trace shows the arguments of each call.
func readActorStacks() actorStacks {
	stacks := make(actorStacks)
	for _, stack := range goroutine.All() {
		if address, waitsFor := kernel.FindActor(stack); address != "" {
			stacks[address] = actorStack{stack, waitsFor, kernel.FindSendWait(stack)}
		}
	}
	return stacks
}

// isInCycle reports whether an actor waits, directly or indirectly, for space in its own mailbox.
func (s actorStacks) isInCycle(address string) bool {
	next := address
	for range s {
		next = cmp.Or(s[next].waitsFor, s[next].sendsTo)
		if next == address || next == "" {
			break
		}
	}
	return next == address
}
