package sim

import (
	"fmt"
	"slices"

	"eddy/actor/internal/kernel"
	"eddy/actor/internal/ownership"
	"eddy/internal/actorkit/goroutine"
)

// Violation is a breach of the rules for actors. It has the fields of actor.Violation.
type Violation struct{ Rule, System, Position, Text string }

const (
	ruleSharedMemory = "shared memory"
	ruleBlockingCall = "blocking call"
	ruleGoroutine    = "goroutine"
	ruleForward      = "forwarded twice"
)

// CheckRules makes the simulator look for actors that break the rules.
func (sim *Simulator) CheckRules() {
	if sim.rules == nil {
		sim.rules = &ruleChecker{
			memory:     ownership.NewChecker(),
			reported:   make(chan Violation, maxPendingViolations),
			coroutines: goroutine.NewLocal[queue](),
		}
	}
}

// Violations returns what the checks of CheckRules have found so far.
func (sim *Simulator) Violations() []Violation {
	r := sim.rules
	if r == nil {
		return nil
	}

	r.collect()
	all := slices.Clone(r.found)
	for _, v := range r.memory.Violations() {
		all = append(all, Violation{ruleSharedMemory, v.Sender.Group, v.Position, describeSharing(v)})
	}
	return all
}

// ruleChecker is the state of [Simulator.CheckRules].
type ruleChecker struct {
	memory   *ownership.Checker // detects memory that actors share
	found    []Violation        // violations other than shared memory, without duplicates
	reported chan Violation     // violations that other goroutines have found
	sleeps   []string           // positions of the sleeps that have been reported; owned by the guard

	coroutines goroutine.Local[queue] // the actor of each goroutine that has called [queue.Join]
}

// forwards holds the requests that one call of a handler has passed on.
type forwards struct {
	handler   uint64         // the number of messages that the actor had received
	receivers map[any]string // the path of the actor to which each request has gone
}

// maxPendingViolations bounds the violations that other goroutines can report between two calls of collect.
const maxPendingViolations = 16

// report adds a violation. Any goroutine may call it.
func (r *ruleChecker) report(v Violation) {
	select {
	case r.reported <- v:
	default:
	}
}

// collect moves the violations that other goroutines have reported to r.found.
func (r *ruleChecker) collect() {
	for len(r.reported) > 0 {
		r.add(<-r.reported)
	}
}

// add adds v, unless the same rule was already violated at the same position.
func (r *ruleChecker) add(v Violation) {
	isSame := func(known Violation) bool { return known.Rule == v.Rule && known.Position == v.Position }
	if !slices.ContainsFunc(r.found, isSame) {
		r.found = append(r.found, v)
	}
}

// checksMemory reports whether the simulator looks for shared memory. That check needs whole steps, which an ordering
// interrupts.
func (sim *Simulator) checksMemory() bool { return sim.rules != nil && sim.ordering == nil }

// holderOf returns the value that represents a simulated actor in the shared-memory checker.
func holderOf(a *kernel.Actor) *ownership.Actor {
	s := queueOf(a)
	if s.holder == nil {
		s.holder = &ownership.Actor{Group: a.System().Name(), Name: a.Path(), State: s.holdings}
	}
	return s.holder
}

// holdings returns the roots of the memory that the actor retains between steps: its state and the messages of its
// pending timers.
func (q *queue) holdings() any {
	all := []any{q.actor.Incarnation()}
	for _, message := range q.actor.Deadlines {
		if message != nil {
			all = append(all, message)
		}
	}
	return all
}

// reportGoroutine reports a send by a goroutine that is not an actor.
func (sim *Simulator) reportGoroutine(callers goroutine.Callers) {
	position := goroutine.Origin(callers.Frames())
	text := fmt.Sprintf("a goroutine that is not an actor sent a message%s. The seed does not determine when it runs. "+
		"Start blocking work with actor.Do, and send messages from the handler of its result.", goroutine.At(position))
	sim.rules.report(Violation{Rule: ruleGoroutine, Position: position, Text: text})
}

// checkSend passes an envelope that has entered a mailbox to the ownership checker.
func (sim *Simulator) checkSend(to *kernel.Actor, e kernel.Envelope) {
	if sim.guard != nil && !sim.guard.IsCurrent() && sim.working == 0 && sim.rules.coroutines.Get() == nil {
		sim.reportGoroutine(goroutine.Here())
		return
	}

	var sender *ownership.Actor
	// Skip sends to a sink of another system, such as a node's output. It receives only encoded lines.
	if from := sim.acting(); from != nil && (from.System() == to.System() || to.Overflow() != kernel.Wait) {
		sender = holderOf(from)
	}
	sim.rules.memory.Sent(sender, holderOf(to), e.Contents())
}

// UsingContext reports a violation if an actor is using the Context of another one. Any actor may spawn under the root
// of a system.
func (sim *Simulator) UsingContext(owner *kernel.Actor, purpose string) {
	user := sim.acting()
	isForeign := user != nil && user != owner
	if sim.rules != nil && isForeign && owner.Parent() != nil {
		sim.rules.add(foreignContext(user, owner, purpose))
	}
}

// foreignContext returns the violation for a step of user that uses the Context of owner.
func foreignContext(user, owner *kernel.Actor, purpose string) Violation {
	who := "a handler of " + user.Path()
	remedy := "Use the handler's own Context, or send a message to " + owner.Path()
	switch {
	case user.IsWorker():
		who = "a function that was passed to actor.Do"
		remedy = "Return a result, and use the Context in the handler of that result"
	case user.Incarnation() == nil:
		who = "the constructor of " + user.Path()
		remedy = "Use the Context that is the constructor's parameter"
	}

	position := goroutine.Origin(goroutine.Here().Frames())
	text := fmt.Sprintf("%s used the Context of %s to %s%s. "+
		"It runs in another goroutine, so in a live system this is a data race. %s.",
		who, owner.Path(), purpose, goroutine.At(position), remedy)
	return Violation{ruleGoroutine, owner.System().Name(), position, text}
}

// Forwarded reports a violation if the running handler has already passed the request on. A later handler may have got
// the request back, so it is not checked.
func (sim *Simulator) Forwarded(request any, to *kernel.Actor, isPassedOn bool) {
	a := sim.acting()
	if sim.rules == nil || a == nil {
		return
	}

	f := &queueOf(a).forwards
	if f.receivers == nil || f.handler != a.Received() {
		*f = forwards{a.Received(), make(map[any]string)}
	}

	if first, found := f.receivers[request]; found {
		position := goroutine.Origin(goroutine.Here().Frames())
		text := fmt.Sprintf("a handler of %s forwarded a request to %s, and then again to %s%s. "+
			"Only one actor may own a request, because each receiver would answer it or fail it. "+
			"To ask several actors, call Keep on the request, send each actor its own request with actor.AskFor, "+
			"and reply once.", a.Path(), first, to.Path(), goroutine.At(position))
		sim.rules.add(Violation{ruleForward, a.System().Name(), position, text})
	} else if isPassedOn {
		f.receivers[request] = to.Path()
	}
}

// checkBlocking reports a blocking call as a violation if a handler made it. Work that was started by actor.Do may
// block.
func (sim *Simulator) checkBlocking(describe func([]goroutine.Frame) (call, remedy string)) {
	a := sim.acting()
	if sim.rules == nil || a == nil || a.IsWorker() {
		return
	}

	frames := goroutine.Here().Frames()
	call, remedy := describe(frames)
	sim.rules.add(blockingCall(a, call, goroutine.Origin(frames), remedy))
}

func describeSendWait([]goroutine.Frame) (call, remedy string) {
	return "SendWait", kernel.SendWaitRemedy
}

// blockingCall returns the violation for a handler of the actor that made a blocking call.
func blockingCall(a *kernel.Actor, call, position, remedy string) Violation {
	text := fmt.Sprintf("a handler of %s calls %s%s. An actor handles no messages while it waits. %s.",
		a.Path(), call, goroutine.At(position), remedy)
	return Violation{ruleBlockingCall, a.System().Name(), position, text}
}

// reportDeadlock reports a handler that waits for space in the mailbox of an actor that is itself waiting.
func (sim *Simulator) reportDeadlock(to *kernel.Actor) {
	a := sim.acting()
	if sim.rules == nil || a == nil || to.Overflow() != kernel.Wait {
		return
	}

	position := goroutine.Origin(goroutine.Here().Frames())
	remedy := fmt.Sprintf("The mailbox of %s is full and has the policy Wait, but that actor is waiting too, "+
		"so live actors would deadlock. Use Wait only for actors that send no messages", to.Path())
	sim.rules.add(blockingCall(a, "Send", position, remedy))
}

// describeSharing returns the text of a shared-memory violation.
func describeSharing(v ownership.Violation) string {
	modifier := "another actor or goroutine"
	holder := "one of them still held it"
	switch v.Modifier {
	case v.Sender:
		modifier = v.Sender.Name
		holder = v.Receiver.Name + " still held it"
	case v.Receiver:
		modifier = v.Receiver.Name
		holder = v.Sender.Name + " still held it"
	}

	change := "modified"
	remedy := "Send a copy, or let only one of the actors keep it"
	switch {
	case v.Appended:
		change = "overwrote an element beyond the length of"
		remedy = "Send a copy, or limit the capacity with slices.Clip"
	case v.Queued:
		holder = "the message was still in the mailbox"
	}

	object := "the " + v.Kind
	if v.Kind == "pointer" {
		object = "the pointer's target"
	}

	const exemption = "If the actors take turns, as when a sender lends a buffer and waits, " +
		"send the memory in a field with the tag `eddy:\"-\"`, which is not checked"
	return fmt.Sprintf("%s sent the %s %s to %s%s. Then %s %s %s while %s. %s. %s.",
		v.Sender.Name, v.Kind, v.Field, v.Receiver.Name, goroutine.At(v.Position),
		modifier, change, object, holder, remedy, exemption)
}
