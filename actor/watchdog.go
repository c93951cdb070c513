package actor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/goroutine"
)

// WithWatchdog reports each actor of a live system whose handler has not returned for the given time, with a record of
// the kind [RecordBlocked] whose Err is a [*BlockedError]. If the actor recovers, a [RecordUnblocked] follows. A
// handler that waits for space in a mailbox with the policy [Wait] is reported only if actors wait for each other in a
// cycle. A handler that uses [Call] is reported as [RecordBlockingCall]; only a sample of the calls is checked. Nodes
// always have this option. It has no effect on a [Simulator]; see [Simulator.Guard].
//
// The watchdog looks at every actor three times per timeout, without waking it. It reports nothing while a debugger is
// attached on Linux, nor if the environment variable EDDY_WATCHDOG is "off".
func WithWatchdog(timeout time.Duration) SystemOption {
	return func(s *System) {
		if !isLive(s.exec) {
			return
		}
		m := newMonitor(s.Done())
		s.extras.checksCalls = true
		s.observeLive("watchdog", func(l *loop) hook {
			if l.isWorker() { // Work started by Do is allowed to block.
				return nil
			}
			return m.newProbe(l)
		})
		go s.runWatchdog(m, s.extras.roundsFrom, max(timeout, time.Millisecond)/roundsPerTimeout)
	}
}

// roundsPerTimeout is the number of intervals for which a handler must run before it is reported.
const roundsPerTimeout = 3

// runWatchdog is the watchdog's goroutine. It returns when the system has terminated. A round that is on time takes
// place a whole number of intervals after origin, unless that is zero.
func (s *System) runWatchdog(m *monitor, origin time.Time, interval time.Duration) {
	untilRound := func() time.Duration {
		if late := time.Since(origin) % interval; !origin.IsZero() && late < interval/10 {
			return interval - late
		}
		return interval
	}
	for timer := time.NewTimer(untilRound()); ; {
		select {
		case <-m.closed:
			return
		case u := <-m.updates:
			m.apply(u)
			if u.final && u.from.reported {
				s.record(&Record{Kind: RecordUnblocked, Path: u.from.actor.id.path})
			}
		case <-timer.C:
			s.watchRound(m)
			timer.Reset(untilRound())
		}
	}
}

// watchRound reports the actors that have become blocked or have recovered.
func (s *System) watchRound(m *monitor) {
	var suspects []*probe
	for p := range m.probes {
		if _, rounds := p.sensor.Sample(); rounds > roundsPerTimeout && !p.reported {
			suspects = append(suspects, p)
		} else if rounds <= 1 && p.reported {
			p.reported = false
			s.record(&Record{Kind: RecordUnblocked, Path: p.actor.id.path})
		}
	}
	if len(suspects) == 0 || goroutine.Debugged() {
		return
	}
	slices.SortFunc(suspects, func(a, b *probe) int { return strings.Compare(a.actor.id.path, b.actor.id.path) })
	stacks := readActorStacks()
	for _, p := range suspects {
		address := fmt.Sprintf("%p", p.actor)
		found, ok := stacks[address]
		if !p.sensor.IsStuck() || found.waitsFor != "" && !stacks.isInCycle(address) {
			continue
		}
		blocked := &BlockedError{Step: Step{At: s.exec.elapsed(), System: s.name, Path: p.actor.id.path, Message: "its handler"}, State: "stack not found"}
		if ok {
			blocked.State, blocked.Position, blocked.Stack = found.State, goroutine.Origin(found.Frames()), handlerFrames(found.Stack)
		}
		if found.waitsFor != "" {
			blocked.State = "deadlock of full mailboxes with the policy Wait"
		}
		p.reported = true
		s.record(&Record{Kind: RecordBlocked, Path: p.actor.id.path, Err: blocked})
	}
}

// actorStacks holds the stacks of all live actors, by the addresses of their loops.
type actorStacks map[string]actorStack

type actorStack struct {
	goroutine.Stack
	waitsFor string // address of the actor in whose mailbox this one waits for space, or ""
}

// readActorStacks finds the actors among all goroutines. A stack trace shows the arguments of each call.
func readActorStacks() actorStacks {
	stacks := make(actorStacks)
	for _, stack := range goroutine.All() {
		if address := stack.Receiver("eddy/actor.(*loop).run"); address != "" {
			stacks[address] = actorStack{stack, stack.Receiver("eddy/actor.(*loop).backPressure")}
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

// callsPerCheck is the sampling interval of checkCall: one live [Call] in this many checks whether it was made from a
// handler. The check reads the stack, which takes about as long as the call itself.
const callsPerCheck = 256

// checkCall records a [RecordBlockingCall] if the current [Call] to l was made from a handler of a live actor.
func (l *loop) checkCall() {
	frames := goroutine.Here().Frames()
	if slices.ContainsFunc(frames, func(f goroutine.Frame) bool {
		return strings.HasPrefix(f.Function, "eddy/actor.(") && (strings.HasSuffix(f.Function, ".handle") || strings.HasSuffix(f.Function, ".protect"))
	}) {
		err := fmt.Errorf("a handler calls actor.Call%s, and handles no messages while it waits. %s", atPosition(goroutine.Origin(frames)), remedyForCall)
		l.id.sys.record(&Record{Kind: RecordBlockingCall, Path: l.id.path, Err: err})
	}
}
