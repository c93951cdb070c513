package link

import (
	"math/rand/v2"
	"reflect"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// envelope is the message type of a link actor.
type envelope[C, R any] struct {
	kind    envelopeKind `eddy:"-"`
	command C
	more    []C              // further commands in the same batch, in order
	reply   actor.Reply[[]R] `eddy:"-"` // receives the reports; set for kindRequest and kindCollect
}

// envelopeKind identifies the purpose of an envelope.
type envelopeKind uint8

const (
	kindPost    envelopeKind = iota // a command whose sender does not wait for a reply
	kindRequest                     // commands whose sender waits for a reply
	kindCollect                     // no command; the owner fetches the reports
	kindTimer                       // a timer that the state machine set has fired
	kindRemind                      // the reminder timer has fired: the owner has not fetched the reports yet
)

// MessageType implements [actor.MessageTyper]. In a trace, an envelope has the type name of its first command.
func (e envelope[C, R]) MessageType() string {
	switch e.kind {
	case kindCollect:
		return "link.collectReports"
	case kindRemind:
		return "link.timerRemindOwner"
	}
	return reflect.TypeOf(e.command).String()
}

// reminderInterval is how often a link actor reminds its owner to fetch pending reports. Reminders are repeated because
// the owner's mailbox may drop them.
const reminderInterval = 20 * time.Millisecond

// linkActor is the actor that runs a [Machine]. It implements the machine's [Env].
type linkActor[C, R any] struct {
	c       *actor.Context[envelope[C, R]]
	node    *node.Node
	peer    string
	machine Machine[C]
	now     time.Duration       // when the current message arrived
	timers  map[any]actor.Timer // pending timers, keyed by the command that they deliver

	// Reports travel in the reply to a request from the owner, because a full mailbox never drops a reply.
	reports     []R
	wakeOwner   func(sender actor.Scope) // notifies the owner that reports are ready to be fetched
	reminderSet bool                     // the reminder timer is pending
	reminder    actor.Timer              // repeats wakeOwner until the owner fetches the reports
}

// Start holds the arguments of a [Machine]'s constructor that change when the link actor restarts.
type Start struct {
	Rand      func() *rand.Rand // the actor's source of randomness; only valid during the constructor
	Restarted bool              // an earlier machine panicked, and its state is lost
}

func (a *linkActor[C, R]) Receive(c *actor.Context[envelope[C, R]], e envelope[C, R]) {
	a.now = c.Elapsed()
	switch e.kind {
	case kindRemind:
		a.reminderSet = false
	case kindTimer:
		delete(a.timers, e.command)
		a.machine.Handle(e.command)
	case kindPost, kindRequest:
		a.machine.Handle(e.command)
		for _, command := range e.more {
			a.machine.Handle(command)
		}
	}
	if e.kind == kindRequest || e.kind == kindCollect {
		e.reply.Send(a.reports)
		a.reports, a.reminderSet = nil, false
		a.reminder.Cancel()
	}
	a.announceReports()
}

// announceReports notifies the owner that reports are pending, and repeats the notification until the owner fetches
// them.
func (a *linkActor[C, R]) announceReports() {
	if len(a.reports) > 0 && !a.reminderSet {
		a.wakeOwner(a.c)
		a.reminderSet, a.reminder = true, a.c.After(reminderInterval, envelope[C, R]{kind: kindRemind})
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

func (a *linkActor[C, R]) Report(report R) { a.reports = append(a.reports, report) }

func (a *linkActor[C, R]) Trace(kind actor.RecordKind, fact actor.Fact) {
	if a.c.Traced() {
		fact.Peer = a.peer
		a.c.Trace(kind, fact)
	}
}
