package actor

import (
	"fmt"
	"slices"

	"eddy/actor/internal/ownership"
	"eddy/internal/actorkit/goroutine"
)

// Violation is a breach of the rules for actors that a [Simulator] has observed. See [Simulator.CheckRules].
type Violation struct {
	Rule     string // "shared memory", "blocking call" or "goroutine"
	System   string // the name of the system in which it happened; empty if that is not known
	Position string // FILE:LINE of the send or the call; empty if it is not known
	Text     string // sentences that describe what happened, where in the source, and how to correct it
}

// String returns the rule and the text.
func (v Violation) String() string { return v.Rule + ": " + v.Text }

const (
	ruleSharedMemory = "shared memory"
	ruleBlockingCall = "blocking call"
	ruleGoroutine    = "goroutine"
)

// CheckRules makes the simulator look for actors that break the rules: memory that is sent in a message and then
// modified while both actors can reach it, handlers that call [Call] or [Ref.SendWait], actors that wait for space in
// each other's mailboxes, and timers, requests and children that are started with another actor's [Context]. Under
// [Simulator.Guard] it also notices handlers that sleep, and goroutines that send messages on a handler's behalf. The
// checks do not change the run. Call CheckRules before any actor is spawned, and [Simulator.Violations] for the
// results.
func (sim *Simulator) CheckRules() {
	if sim.rules == nil {
		sim.rules = &ruleChecker{memory: ownership.NewChecker(), reported: make(chan Violation, maxPendingViolations)}
	}
}

// Violations returns what the checks of [Simulator.CheckRules] have found so far. Each mistake is listed once, however
// often it occurred.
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
	if !slices.ContainsFunc(r.found, func(known Violation) bool { return known.Rule == v.Rule && known.Position == v.Position }) {
		r.found = append(r.found, v)
	}
}

// checksMemory reports whether the simulator looks for shared memory. That check needs whole steps, which an ordering
// interrupts.
func (sim *Simulator) checksMemory() bool { return sim.rules != nil && sim.ordering == nil }

// holder returns the value that represents a simulated actor in the shared-memory checker.
func (l *loop) holder() *ownership.Actor {
	s := l.box.queue.(*simQueue)
	if s.holder == nil {
		s.holder = &ownership.Actor{Group: l.id.sys.name, Name: l.id.path, State: l.holdings}
	}
	return s.holder
}

// holdings returns the roots of the memory that the actor retains between steps: its state and the messages of its
// pending timers.
func (l *loop) holdings() any {
	all := []any{l.typed.incarnation()}
	for _, d := range l.timers.all() {
		if t, isTimer := d.owner.(interface{ message() any }); isTimer {
			all = append(all, t.message())
		}
	}
	return all
}

// checkSend passes a parcel that has entered a mailbox to the ownership checker.
func (sim *Simulator) checkSend(to *loop, p parcel) {
	if sim.guard != nil && !sim.guard.IsCurrent() && sim.working == 0 {
		position := goroutine.Origin(goroutine.Here().Frames())
		sim.rules.report(Violation{ruleGoroutine, "", position, fmt.Sprintf("a goroutine that is not an actor sent a message%s. The seed "+
			"does not determine when it runs. Start blocking work with actor.Do, and send messages from the handler of its result.",
			atPosition(position))})
		return
	}
	var sender *ownership.Actor
	// Skip sends to a sink of another system, such as a node's output. It receives only encoded lines.
	if from := sim.running; from != nil && (from.id.sys == to.id.sys || to.box.overflow != Wait) {
		sender = from.holder()
	}
	sim.rules.memory.Sent(sender, to.holder(), p.contents())
}

// checkOwner reports a violation if another simulated actor is using c's Context for the given purpose. Any actor may
// spawn under the root of a system.
func (c *core) checkOwner(purpose string) {
	owner, isLoop := c.inbox.(*loop)
	if !isLoop {
		return
	}
	q, simulated := owner.box.queue.(*simQueue)
	if !simulated || q.simulator.rules == nil || owner == c.id.sys.root {
		return
	}
	if user := q.simulator.running; user != nil && user != owner {
		q.simulator.rules.add(foreignContext(user, owner, purpose))
	}
}

// foreignContext returns the violation for a step of user that uses the Context of owner.
func foreignContext(user, owner *loop, purpose string) Violation {
	who, remedy := "a handler of "+user.id.path, "Use the handler's own Context, or send a message to "+owner.id.path
	switch {
	case user.isWorker():
		who, remedy = "a function that was passed to actor.Do", "Return a result, and use the Context in the handler of that result"
	case user.typed.incarnation() == nil:
		who, remedy = "the constructor of "+user.id.path, "Use the Context that is the constructor's parameter"
	}
	position := goroutine.Origin(goroutine.Here().Frames())
	text := fmt.Sprintf("%s used the Context of %s to %s%s. It runs in another goroutine, so in a live system this is a data race. %s.",
		who, owner.id.path, purpose, atPosition(position), remedy)
	return Violation{ruleGoroutine, owner.id.sys.name, position, text}
}

// checkBlocking reports a blocking call as a violation if a handler made it. Work that was started by [Do] may block.
func (sim *Simulator) checkBlocking(call, remedy string) {
	l := sim.running
	if sim.rules == nil || l == nil || l.isWorker() {
		return
	}
	sim.rules.add(l.blockingCall(call, goroutine.Origin(goroutine.Here().Frames()), remedy))
}

const remedyForCall = "Use actor.Ask, whose reply arrives as a message"

// blockingCall returns the violation for a handler of l that made a blocking call.
func (l *loop) blockingCall(call, position, remedy string) Violation {
	text := fmt.Sprintf("a handler of %s calls %s%s. An actor handles no messages while it waits. %s.", l.id.path, call, atPosition(position), remedy)
	return Violation{ruleBlockingCall, l.id.sys.name, position, text}
}

// reportDeadlock reports a handler that waits for space in the mailbox of an actor that is itself waiting.
func (sim *Simulator) reportDeadlock(to *loop) {
	if l := sim.running; sim.rules != nil && l != nil && to.box.overflow == Wait {
		sim.rules.add(l.blockingCall("Send", goroutine.Origin(goroutine.Here().Frames()), fmt.Sprintf("The mailbox of %s is full and has the policy "+
			"Wait, but that actor is waiting too, so live actors would deadlock. Use Wait only for actors that send no messages", to.id.path)))
	}
}

// atPosition returns " at " followed by position, or "" if the position is unknown.
func atPosition(position string) string {
	if position == "" {
		return ""
	}
	return " at " + position
}

// describeSharing returns the text of a shared-memory violation.
func describeSharing(v ownership.Violation) string {
	modifier, holder := "another actor or goroutine", "one of them still held it"
	switch v.Modifier {
	case v.Sender:
		modifier, holder = v.Sender.Name, v.Receiver.Name+" still held it"
	case v.Receiver:
		modifier, holder = v.Receiver.Name, v.Sender.Name+" still held it"
	}
	change, remedy := "modified", "Send a copy, or let only one of the actors keep it"
	switch {
	case v.Appended:
		change, remedy = "overwrote an element beyond the length of", "Send a copy, or limit the capacity with slices.Clip"
	case v.Queued:
		holder = "the message was still in the mailbox"
	}
	object := "the " + v.Kind
	if v.Kind == "pointer" {
		object = "the pointer's target"
	}
	return fmt.Sprintf("%s sent the %s %s to %s%s. Then %s %s %s while %s. %s.", v.Sender.Name, v.Kind, v.Field, v.Receiver.Name,
		atPosition(v.Position), modifier, change, object, holder, remedy)
}
