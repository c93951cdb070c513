package contract

import (
	"context"
	"fmt"
	"math"
	"strings"
	"time"
	"weak"

	"eddy/actor"
)

// forever is the longest duration. A deadline this far away never passes.
const forever = time.Duration(math.MaxInt64)

// spec describes one actor of a program. It is not modified after the actor has been spawned.
type spec struct {
	name, path string
	parent     *spec // nil for a top-level actor
	seed       uint64
	depth      int // depth of the step that spawned the actor

	capacity, restarts, workers     int
	window, stopWithin, serviceTime time.Duration
	firstBackoff, maxBackoff        time.Duration
	overflow                        actor.Overflow
	onDemand, oneForAll, endsAlone  bool
	reverse                         bool // the actor stops its children in reverse order
	inheritsStop                    bool // the actor does not have the option StopWithin, and stopWithin is the default
	idler                           bool // the actor has an Idle method
	ticker                          bool // the actor is the receiver of a ticker, whose ticks are not in the history
	cleanups                        int  // the number of cleanups that each incarnation registers
	quiet                           bool // the actor does nothing in its constructor and in Stopped
	flaky                           bool // its first incarnations fail by themselves
}

// isSink reports whether the actor has the policy Wait. Such an actor must not send messages.
func (s *spec) isSink() bool { return s.overflow == actor.Wait }

// staysDown reports whether the actor's first failure begins a backoff that never ends.
func (s *spec) staysDown() bool { return s.firstBackoff == forever }

// itemKind says which call created an item.
type itemKind string

const (
	send    itemKind = "send"    // Send, SendWait or SendFrom; also Forward or TryForward without a Reply
	hop     itemKind = "hop"     // Forward or TryForward with a Reply
	await   itemKind = "await"   // Ref.Await
	ask     itemKind = "ask"     // Ask, AskFor or AskBy
	call    itemKind = "call"    // Call or CallContext
	timer   itemKind = "timer"   // After
	watch   itemKind = "watch"   // Watch
	work    itemKind = "work"    // Do
	stop    itemKind = "stop"    // Ref.Stop or Context.Stop
	spawn   itemKind = "spawn"   // Spawn
	respawn itemKind = "respawn" // Spawn with the name of an actor that is known to have terminated
)

// item is something that a program asks the runtime to do. Its address identifies it, and it is never modified.
type item struct {
	kind        itemKind
	from        *spec // the calling actor; nil outside the actors
	incarnation int   // the calling actor's incarnation
	to          *spec
	delay       time.Duration   // the delay of a timer, or the timeout of a request
	waits       bool            // the sender blocks while the mailbox is full
	blocks      bool            // the call is SendWait or SendFrom
	forwards    bool            // the call is Forward
	tries       bool            // the call is TryForward
	request     *item           // for a hop: the request that it passes on
	after       *item           // for a timer: the timer whose handler set it, or nil
	inWork      bool            // the call was made by work that was started by Do
	withSpawn   bool            // for a watch: the same step has spawned its target
	fails       bool            // the item's handler panics
	holds       <-chan struct{} // if not nil, the item's handler blocks until this is closed

	seed  uint64 // determines what the handler of the item does
	depth int    // length of the chain of steps that led to the item
	peers []peer // the actors that the handler may address
}

func (it *item) String() string {
	text := fmt.Sprintf("%s#%04x", it.kind, uint16(it.seed))
	if it.to != nil {
		text += " to " + it.to.path
	}
	if it.kind == timer || it.kind == ask || it.kind == call {
		text += fmt.Sprintf(" (%v)", it.delay)
	}
	return text
}

// eventKind says what happened in an event.
type eventKind string

const (
	// These events surround calls of the runtime.
	invoked   eventKind = "invoked"   // the call that creates the item is about to be made
	returned  eventKind = "returned"  // that call has returned
	replying  eventKind = "replying"  // the first reply to a request is about to be sent
	replied   eventKind = "replied"   // that reply has been sent
	repeated  eventKind = "repeated"  // a second reply has been sent
	kept      eventKind = "kept"      // the receiver of a request has called Reply.Keep
	cancelled eventKind = "cancelled" // Timer.Cancel or Unwatch has returned

	// These events are calls of the program by the runtime. Each of the first six begins a step, and left ends it.
	constructed eventKind = "constructed"
	handled     eventKind = "handled"  // a message or a request has reached its handler
	resolved    eventKind = "resolved" // the outcome of a request, a timer, a watch or work has reached its handler
	idled       eventKind = "idled"
	stopped     eventKind = "stopped"
	cleaned     eventKind = "cleaned" // a cleanup runs; value is its number
	left        eventKind = "left"
	refused     eventKind = "refused" // the runtime has called the Refuse method of a message
	working     eventKind = "working"
	worked      eventKind = "worked"

	// These events are records that the system's observer has received.
	restarted  eventKind = "restarted"
	escalated  eventKind = "escalated"
	terminated eventKind = "terminated"
	abandoned  eventKind = "abandoned"
	lostWork   eventKind = "lost work"

	// These events are steps of the test itself.
	settled       eventKind = "settled" // everything that must happen has happened
	counted       eventKind = "counted" // System.Stats has returned the counters of an actor
	systemStops   eventKind = "system stops"
	stopHasBegun  eventKind = "stop has begun" // BeginStop has returned
	systemStopped eventKind = "system stopped"
)

// event is one entry of a history.
type event struct {
	kind        eventKind
	at          time.Duration
	actor       *spec // the actor in whose goroutine the event happened, or that it concerns
	path        string
	incarnation int
	item        *item
	delivery    actor.Delivery
	err         error
	value       uint64 // the value of a reply or of work
	ok          bool   // the result of a stop or a cancellation, or that a step has returned or work was cancelled
	stats       *actor.Stats
	ctx         context.Context       // for working: the context of the work
	state       weak.Pointer[ballast] // for constructed: the memory of the new incarnation
}

func (e *event) String() string {
	text := fmt.Sprintf("%v %s", e.at, e.kind)
	if e.actor != nil {
		text += fmt.Sprintf(" in %s/%d", e.actor.path, e.incarnation)
	}
	if e.item != nil {
		text += ": " + e.item.String()
	}

	switch {
	case e.kind == returned && (e.item.kind == send || e.item.kind == hop):
		text += " " + e.delivery.String()
	case e.kind == left && !e.ok:
		text += " by a panic"
	case e.err != nil:
		text += ": " + e.err.Error()
	}
	return text
}

// History is the sequence of events of one program. If one event happened before another, it comes first.
type History struct {
	events  []*event
	root    spec // holds the settings of the system; its address is not used as a parent
	hurried bool // some stop timeouts are so short that actors may be abandoned

	// An executor may promise more than all executors do. On the wall clock, no run is punctual, because the operating
	// system can delay any goroutine. The live executor's punctuality is checked in virtual time instead.
	sequential bool // nothing is concurrent, so capacities are exact
	punctual   bool // no time passes while an actor without a service time has something to do

	overdue []Violation // what had not happened when the run gave up waiting
}

// Len returns the number of events.
func (h *History) Len() int { return len(h.events) }

// String returns the events, one per line.
func (h *History) String() string {
	var b strings.Builder
	for i, e := range h.events {
		fmt.Fprintln(&b, i, e)
	}
	return b.String()
}

// Guarantee is the number of a guarantee in docs/decisions/contract.md.
type Guarantee int

// The guarantees that a history can violate.
const (
	oneAtATime Guarantee = 1 + iota
	order
	noSilentLoss
	backPressure
	progress
	requestsEnd
	endedIsFinal
	supervision
	stopping
	memory
)

// Violation is a breach of a guarantee.
type Violation struct {
	Guarantee Guarantee
	Rule      string // what is wrong, without the particulars, so that violations can be grouped
	Detail    string
}

func (v Violation) String() string {
	return fmt.Sprintf("guarantee %d: %s: %s", v.Guarantee, v.Rule, v.Detail)
}
