package link

import (
	"reflect"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/nodekit/nodestate"
)

// envelope is the message type of a link actor.
type envelope[C, R any] struct {
	kind    envelopeKind `eddy:"-"`
	command C
	after   int                    `eddy:"-"` // number of commands that the mailbox has accepted before this message
	reply   actor.Reply[status[R]] `eddy:"-"` // set for kindWatch
}

// envelopeKind identifies the purpose of an envelope.
type envelopeKind uint8

const (
	kindCommand envelopeKind = iota // a command from the owner
	kindWatch                       // the owner's request for the next reports
	kindTimer                       // a timer that the state machine set has fired
)

// MessageType implements [actor.MessageTyper]. In a trace, an envelope has the type name of its command.
func (e envelope[C, R]) MessageType() string {
	if e.kind == kindWatch {
		return "link.watchReports"
	}
	if named, ok := any(e.command).(actor.MessageTyper); ok {
		return named.MessageType()
	}
	return reflect.TypeOf(e.command).String()
}

// status is a link actor's reply to its owner.
type status[R any] struct {
	peer     string
	reports  []R
	missed   bool // the machine has not seen all commands: the mailbox has dropped one, or the actor has restarted
	restarts int  // see [Start]
}

// linkActor is the actor that runs a [Machine]. It implements the machine's [Env].
type linkActor[C, R any] struct {
	c       *actor.Context[envelope[C, R]]
	node    *node.Node
	peer    string
	machine Machine[C]
	now     time.Duration       // when the current message arrived
	timers  map[any]actor.Timer // pending timers, keyed by the command that they deliver

	commands int                    // the value of envelope.after that shows that no command was dropped
	next     status[R]              // the next reply to the owner
	watcher  actor.Reply[status[R]] // the owner's open request; valid if watched is true
	watched  bool

	decisions *describe.Decisions `eddy:"-"` // nil unless the machine is a Decider
	flight    FlightTrace         `eddy:"-"`
	log       *zap.Logger         `eddy:"-"` // nil until the machine first calls Log
}

// Start holds the arguments of a [Machine]'s constructor that change when the link actor restarts.
type Start struct {
	// Incarnation returns a random number from 1 to [IncarnationMax], which differs from those of earlier machines for
	// the same peer. It is only valid during the constructor.
	Incarnation func() int64
	Restarts    int // number of earlier machines that have panicked and lost their state
}

func newLinkActor[C, R any](
	c *actor.Context[envelope[C, R]], n *node.Node, peer string, newMachine Constructor[C, R], ownerRestarts int,
) *linkActor[C, R] {
	a := &linkActor[C, R]{c: c, node: n, peer: peer, timers: make(map[any]actor.Timer)}
	a.next.missed = c.Restarts() > 0 // the new machine has seen none of the earlier commands
	// The link of a restarted owner has the path of its predecessor, and therefore the same random numbers.
	incarnation := func() int64 { return 1 + (c.Rand().Int64N(IncarnationMax)+int64(ownerRestarts)<<32)%IncarnationMax }
	a.machine = newMachine(a, Start{Incarnation: incarnation, Restarts: c.Restarts()})
	if _, decides := a.machine.(Decider); decides {
		a.decisions = nodestate.Decisions(n)
	}
	a.declareInvariant()
	return a
}

func (a *linkActor[C, R]) Receive(c *actor.Context[envelope[C, R]], e envelope[C, R]) {
	a.now = c.Elapsed()
	// A mailbox may drop a command that it has already accepted, so the owner numbers its messages, and a jump reveals
	// the loss. Timers come from this actor, and have no number.
	if e.kind != kindTimer && e.after != a.commands {
		a.commands = e.after
		a.next.missed = true
	}

	switch e.kind {
	case kindCommand:
		a.commands++
		a.machine.Handle(e.command)
	case kindTimer:
		delete(a.timers, e.command)
		a.machine.Handle(e.command)
	case kindWatch:
		a.watcher = e.reply
		a.watched = true
		a.watcher.Keep(c) // the reply is sent in a later step, when there is something to report
	}

	if a.decisions != nil {
		a.machine.(Decider).LogDecisions(a.decisions, a.peer)
	}
	// A command can change the number of items in flight without tracing a fact, as when a link takes items back.
	if counter, counts := a.machine.(FlightCounter); counts && c.Traced() {
		a.flight.EndStep(c, a.peer, counter)
	}

	// Without an open request, the reports accumulate until the owner's next one. Each request gets one reply.
	if a.watched && (a.next.missed || len(a.next.reports) > 0) {
		a.next.peer = a.peer
		a.next.restarts = c.Restarts()
		a.watcher.Send(a.next)
		a.next = status[R]{}
		a.watcher = actor.Reply[status[R]]{}
		a.watched = false
	}
}

// View implements [actor.Viewer].
func (a *linkActor[C, R]) View() string { return a.peer + " " + a.machine.View() }

func (a *linkActor[C, R]) Now() time.Duration { return a.now }

func (a *linkActor[C, R]) Send(typ string, body wire.Appender) { a.node.Send(a.peer, typ, body) }

func (a *linkActor[C, R]) SetTimer(timer C, after time.Duration) {
	a.timers[timer].Cancel()
	a.timers[timer] = a.c.After(after, envelope[C, R]{kind: kindTimer, command: timer})
}

func (a *linkActor[C, R]) SetJitteredTimer(timer C, after time.Duration, fraction float64) {
	a.SetTimer(timer, time.Duration(float64(after)*(1+fraction*(2*a.c.Rand().Float64()-1))))
}

func (a *linkActor[C, R]) StopTimer(timer C) {
	a.timers[timer].Cancel()
	delete(a.timers, timer)
}

func (a *linkActor[C, R]) Report(report R) { a.next.reports = append(a.next.reports, report) }

// Log creates the logger on first use, because a hub may have hundreds of links, and most never log.
func (a *linkActor[C, R]) Log() *zap.Logger {
	if a.log == nil {
		a.log = a.node.For(a.c).Log() // a.node may name the owner instead
	}
	return a.log
}

func (a *linkActor[C, R]) Trace(kind actor.RecordKind, fact actor.Fact) {
	if !a.c.Traced() {
		return
	}

	fact.Peer = a.peer
	if counter, counts := a.machine.(FlightCounter); counts {
		a.flight.Trace(a.c, kind, fact, counter)
	} else {
		a.c.Trace(kind, fact)
	}
}
