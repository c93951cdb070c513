package actor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/goroutine"
)

// WithWatchdog reports each actor of a live system that has not responded for the given time, with a record of the kind
// [RecordBlocked] whose Err is a [*BlockedError]. If the actor recovers, a [RecordUnblocked] follows. A handler that
// uses [Call] is reported too, as [RecordBlockingCall]; only a sample of the calls is checked. Nodes always have this
// option. It has no effect on a [Simulator]; see [Simulator.Guard].
//
// The watchdog adds nothing to the message loop. Instead it sends every actor a signal three times per timeout, so its
// cost grows with the number of actors. It reports nothing while a debugger is attached on Linux, nor if the
// environment variable EDDY_WATCHDOG is "off".
func WithWatchdog(timeout time.Duration) SystemOption {
	return func(s *System) {
		if isLive(s.exec) {
			s.watchdog = max(timeout, time.Millisecond)
		}
	}
}

// roundsPerTimeout is the number of pings in a row that a blocked actor misses. The watchdog counts rounds instead of
// reading the clock, so that the actors of a process that was suspended do not look blocked when it resumes.
const roundsPerTimeout = 3

// ping is a liveness probe. The actor replies with its children. At most one reply per ping is in flight.
type ping struct {
	sig      signal
	children chan []*loop // receives the reply
	missed   int          // number of rounds since the ping was sent; belongs to the watchdog
	reported bool         // the actor has been reported as blocked; belongs to the watchdog
}

func (*ping) name() string { return "ping" }

func (p *ping) apply(l *loop) {
	var children []*loop
	for _, child := range l.family.members() {
		if child := child.inbox.(*loop); !child.isWorker() { // Workers started by Do are allowed to block.
			children = append(children, child)
		}
	}
	p.children <- children
}

// runWatchdog is the watchdog's goroutine. It returns when the system has terminated.
func (s *System) runWatchdog() {
	pings := make(map[*loop]*ping)
	var known []*loop // the keys of pings, in the order of their discovery
	add := func(l *loop) {
		if pings[l] == nil {
			p := &ping{children: make(chan []*loop, 1)}
			p.sig.action = p
			pings[l], known = p, append(known, l)
			l.deliver(&p.sig)
		}
	}
	for {
		select {
		case <-s.done:
			return
		case <-time.After(s.watchdog / roundsPerTimeout):
		}
		var stacks []goroutine.Stack // read at most once per round
		for _, l := range slices.Clone(known) {
			p := pings[l]
			select {
			case children := <-p.children:
				if p.reported {
					s.record(Record{Kind: RecordUnblocked, Path: l.id.path})
				}
				p.missed, p.reported = 0, false
				l.deliver(&p.sig)
				for _, child := range children {
					add(child)
				}
			default:
				if p.missed++; p.missed >= roundsPerTimeout && !p.reported && !l.hasEnded() && !goroutine.Debugged() {
					if stacks == nil {
						stacks = goroutine.All()
					}
					p.reported = s.reportBlocked(l, stacks)
				}
			}
		}
		known = slices.DeleteFunc(known, func(l *loop) bool {
			ended := l.hasEnded()
			if ended {
				delete(pings, l)
			}
			return ended
		})
		add(s.root)
	}
}

// reportBlocked reports an unresponsive actor, unless it is blocked sending to a full mailbox with the [Wait] policy,
// which is normal back-pressure.
func (s *System) reportBlocked(l *loop, stacks []goroutine.Stack) (reported bool) {
	blocked := &BlockedError{Step: Step{At: s.exec.elapsed(), System: s.name, Path: l.id.path, Message: "its handler"}, State: "stack not found"}
	run := fmt.Sprintf("eddy/actor.(*loop).run(%p", l) // A traceback shows the arguments of each call.
	if i := slices.IndexFunc(stacks, func(s goroutine.Stack) bool { return strings.Contains(s.Text, run) }); i >= 0 {
		stack := stacks[i]
		if strings.Contains(stack.Text, ".sendWait") && !strings.Contains(stack.Text, ".SendWait(") {
			return false
		}
		blocked.State, blocked.Position, blocked.Stack = stack.State, goroutine.Origin(stack.Frames()), handlerFrames(stack)
	}
	s.record(Record{Kind: RecordBlocked, Path: l.id.path, Err: blocked})
	return true
}

// callsPerCheck is the sampling interval of checkCall: one live [Call] in this many checks whether it was made from a
// handler. The check reads the stack, which takes about as long as the call itself.
const callsPerCheck = 256

// checkCall records a [RecordBlockingCall] if the current [Call] to l was made from a handler of a live actor.
func (l *loop) checkCall() {
	frames := goroutine.Here().Frames()
	for _, f := range frames {
		switch {
		case !strings.HasPrefix(f.Function, "eddy/actor.("):
		case strings.Contains(f.Function, "(*task["): // Work started by Do is allowed to block.
			return
		case strings.HasSuffix(f.Function, ".handle"), strings.HasSuffix(f.Function, ".construct"):
			err := fmt.Errorf("a handler calls actor.Call%s, and handles no messages while it waits. %s", atPosition(goroutine.Origin(frames)), remedyForCall)
			l.id.sys.record(Record{Kind: RecordBlockingCall, Path: l.id.path, Err: err})
			return
		}
	}
}
