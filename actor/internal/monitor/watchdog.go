package monitor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// watchdog reports the handlers of one system that do not return.
type watchdog struct {
	system   *kernel.System
	monitor  *monitor
	newError func(*kernel.Blocked) error // creates the error of an event
}

// StartWatchdog gives a system a watchdog, if it is live. For origin, see watchdog.run.
func StartWatchdog(s *kernel.System, timeout time.Duration, origin time.Time, newError func(*kernel.Blocked) error) {
	if !kernel.IsLive(s.Executor()) {
		return
	}

	w := &watchdog{s, newMonitor(s.Done()), newError}
	s.SampleCalls(checkCall)
	s.ObserveLive("watchdog", func(a *kernel.Actor) {
		if !a.IsWorker() { // Work started by Do is allowed to block.
			a.AddHook(w.monitor.newProbe(a))
		}
	})
	go w.run(origin, max(timeout, time.Millisecond)/roundsPerTimeout)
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

	timer := time.NewTimer(untilRound())
	for {
		select {
		case <-w.monitor.closed:
			return
		case u := <-w.monitor.updates:
			w.monitor.apply(u)
			if u.final && u.from.reported {
				w.system.Report(&kernel.Event{Kind: kernel.EventUnblocked, Path: u.from.actor.Path()})
			}
		case <-timer.C:
			w.round()
			timer.Reset(untilRound())
		}
	}
}

// round reports the actors that have become blocked or have recovered.
func (w *watchdog) round() {
	s := w.system
	var suspects []*probe
	for p := range w.monitor.probes {
		_, rounds := p.sensor.Sample()
		if rounds > roundsPerTimeout && !p.reported {
			suspects = append(suspects, p)
		} else if rounds <= 1 && p.reported {
			p.reported = false
			s.Report(&kernel.Event{Kind: kernel.EventUnblocked, Path: p.actor.Path()})
		}
	}
	if len(suspects) == 0 || goroutine.Debugged() {
		return
	}

	slices.SortFunc(suspects, func(a, b *probe) int { return strings.Compare(a.actor.Path(), b.actor.Path()) })
	stacks := readActorStacks()
	for _, p := range suspects {
		address := fmt.Sprintf("%p", p.actor)
		found, ok := stacks[address]
		waitsForProgress := found.waitsFor != "" && !stacks.isInCycle(address) // That is back-pressure, not a deadlock.
		if !p.sensor.IsStuck() || waitsForProgress {
			continue
		}

		step := kernel.Step{At: s.Executor().Elapsed(), System: s.Name(), Path: p.actor.Path(), Message: "its handler"}
		blocked := &kernel.Blocked{Step: step, State: "stack not found"}
		if ok {
			blocked = kernel.BlockedIn(step, found.Stack)
		}
		if found.waitsFor != "" {
			blocked.State = "deadlock of full mailboxes with the policy Wait"
		}

		p.reported = true
		s.Report(&kernel.Event{Kind: kernel.EventBlocked, Path: p.actor.Path(), Err: w.newError(blocked)})
	}
}

// actorStacks holds the stacks of all live actors, by their addresses.
type actorStacks map[string]actorStack

type actorStack struct {
	goroutine.Stack
	waitsFor string // address of the actor in whose mailbox this one waits for space, or ""
}

// readActorStacks finds the actors among all goroutines. A stack trace shows the arguments of each call.
func readActorStacks() actorStacks {
	stacks := make(actorStacks)
	for _, stack := range goroutine.All() {
		if address, waitsFor := kernel.FindActor(stack); address != "" {
			stacks[address] = actorStack{stack, waitsFor}
		}
	}
	return stacks
}

// isInCycle reports whether an actor waits, directly or indirectly, for space in its own mailbox.
func (s actorStacks) isInCycle(address string) bool {
	next := address
	for range s {
		next = s[next].waitsFor
		if next == address || next == "" {
			break
		}
	}
	return next == address
}

// checkCall records a [kernel.EventBlockingCall] if the current actor.Call to the actor was made from a handler of a
// live actor.
func checkCall(a *kernel.Actor) {
	frames := goroutine.Here().Frames()
	if slices.ContainsFunc(frames, kernel.CallsHandlers) || goroutine.InTask(frames) {
		name, remedy := kernel.DescribeCall(frames)
		at := goroutine.At(goroutine.Origin(frames))
		err := fmt.Errorf("a handler calls %s%s, and handles no messages while it waits. %s", name, at, remedy)
		a.System().Report(&kernel.Event{Kind: kernel.EventBlockingCall, Path: a.Path(), Err: err})
	}
}
