package actor

import (
	"fmt"
	"slices"

	"eddy/internal/goroutine"
	"eddy/internal/ownership"
)

// Violation is a breach of the rules for actors that a [Simulator] has observed. See [Simulator.CheckRules].
type Violation struct {
	Rule     string // "shared memory", "blocking call" or "goroutine"
	System   string // the name of the system in which it happened; empty if that is not known
	Position string // FILE:LINE of the send or the call; empty if it is not known
	Text     string // sentences that say what happened, where in the source, and how to correct it
}

// String returns the rule and the text.
func (v Violation) String() string { return v.Rule + ": " + v.Text }

const (
	ruleSharedMemory = "shared memory"
	ruleBlockingCall = "blocking call"
	ruleGoroutine    = "goroutine"
)

// CheckRules makes the simulator look for actors that break the rules: memory that is sent in a message and then
// modified while both actors can reach it, and handlers that call [Call] or [Ref.SendWait]. Under [Simulator.Guard] it
// also notices handlers that sleep, and goroutines that send messages on a handler's behalf. The checks do not change
// the run. Call CheckRules before any actor is spawned, and [Simulator.Violations] for the results.
func (w *Simulator) CheckRules() {
	if w.rules == nil {
		w.rules = &rules{memory: ownership.NewChecker(), reported: make(chan Violation, violationsMax)}
	}
}

// Violations returns what the checks of [Simulator.CheckRules] have found so far. Each mistake is listed once, however
// often it occurred.
func (w *Simulator) Violations() []Violation {
	r := w.rules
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

// rules is the state of [Simulator.CheckRules].
type rules struct {
	memory   *ownership.Checker
	found    []Violation
	reported chan Violation // violations that other goroutines have found
}

// violationsMax bounds the violations that other goroutines can report between two calls of collect.
const violationsMax = 16

// report adds a violation. Any goroutine may call it.
func (r *rules) report(v Violation) {
	select {
	case r.reported <- v:
	default:
	}
}

func (r *rules) collect() {
	for len(r.reported) > 0 {
		r.add(<-r.reported)
	}
}

func (r *rules) add(v Violation) {
	if !slices.ContainsFunc(r.found, func(known Violation) bool { return known.Rule == v.Rule && known.Position == v.Position }) {
		r.found = append(r.found, v)
	}
}

// holder returns the ownership checker's record of a simulated actor.
func (l *loop) holder() *ownership.Actor {
	s := l.box.sim
	if s.holder == nil {
		s.holder = &ownership.Actor{Group: l.id.sys.name, Name: l.id.path, State: l.holdings}
	}
	return s.holder
}

// holdings returns everything that the actor can use in later steps.
func (l *loop) holdings() any {
	all := []any{l.typed.incarnation()}
	if l.timers != nil {
		for _, d := range l.timers.heap {
			if t, isTimer := d.owner.(interface{ message() any }); isTimer {
				all = append(all, t.message())
			}
		}
	}
	return all
}

// checkSend passes a parcel that has entered a mailbox to the ownership checker.
func (w *Simulator) checkSend(to *loop, p parcel) {
	if w.guard != nil && goroutine.Current() != w.guard.key {
		position := goroutine.Origin(goroutine.Here().Frames())
		w.rules.report(Violation{ruleGoroutine, "", position, fmt.Sprintf("a goroutine that is not an actor sent a message%s. The seed "+
			"does not determine when it runs. Start blocking work with actor.Do, and send messages from the handler of its result.",
			at(position))})
		return
	}
	var sender *ownership.Actor
	// A sink of another system, such as a node's output, gets nothing but lines that were encoded for it.
	if from := w.running; from != nil && (from.id.sys == to.id.sys || to.box.overflow != Wait) {
		sender = from.holder()
	}
	w.rules.memory.Sent(sender, to.holder(), to.contents(p))
}

// checkBlocking reports a call that blocks if a handler has made it. Work that was started by [Do] may block.
func (w *Simulator) checkBlocking(call, remedy string) {
	l := w.running
	if w.rules == nil || l == nil || l.isWorker() {
		return
	}
	w.rules.add(l.blockingCall(call, goroutine.Origin(goroutine.Here().Frames()), remedy))
}

const remedyForCall = "Use actor.Ask, whose reply arrives as a message"

func (l *loop) blockingCall(call, position, remedy string) Violation {
	text := fmt.Sprintf("a handler of %s calls %s%s. An actor handles no messages while it waits. %s.", l.id.path, call, at(position), remedy)
	return Violation{ruleBlockingCall, l.id.sys.name, position, text}
}

func at(position string) string {
	if position == "" {
		return ""
	}
	return " at " + position
}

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
	what := "the " + v.Kind
	if v.Kind == "pointer" {
		what = "the pointer's target"
	}
	return fmt.Sprintf("%s sent the %s %s to %s%s. Then %s %s %s while %s. %s.", v.Sender.Name, v.Kind, v.Field, v.Receiver.Name,
		at(v.Position), modifier, change, what, holder, remedy)
}
