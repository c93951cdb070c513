package claim

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"eddy/trace"
)

// Slack is the time that a node may need to act on a message. Events that are closer than this may be concurrent.
const Slack = 10 * time.Millisecond

// Checker checks claims about one symptom.
type Checker struct {
	*Recording
	Symptom Symptom
	// Reads returns a node's reads if the symptom concerns a single value or
	// add. It is nil for other symptoms.
	Reads func(node string) []Read
	// Rerun is nil if the run cannot be repeated.
	Rerun *Rerun

	harmless []Event // faults that a rerun has shown to be harmless
}

// First returns the first claim that passes the check, or nil.
func (k *Checker) First(claims iter.Seq[Claim]) *Claim {
	for c := range claims {
		if k.Check(&c) == nil {
			return &c
		}
	}
	return nil
}

// Check returns the reason why a claim must not be printed, or nil if the claim
// holds. It runs the cheap checks first.
func (k *Checker) Check(c *Claim) error {
	for _, check := range []func(*Claim) error{k.checkOrder, k.checkEffect, k.checkBlame, k.checkEvents, k.checkFault} {
		if err := check(c); err != nil {
			return err
		}
	}
	return k.Err
}

// checkOrder requires that the claim's events are in chronological order, and that its cause precedes the symptom.
func (k *Checker) checkOrder(c *Claim) error {
	for i := 1; i < len(c.Events); i++ {
		if c.Events[i].At < c.Events[i-1].At {
			return errors.New("the events are not in the stated order")
		}
	}

	beginsLater := len(c.Events) > 0 && c.Began() > k.Symptom.At
	faultIsLater := c.Fault != nil && c.Fault.At > k.Symptom.At
	if beginsLater || faultIsLater {
		return errors.New("the cause comes after the symptom")
	}
	return nil
}

// checkEffect requires that the claim's effect accounts for the symptom.
func (k *Checker) checkEffect(c *Claim) error {
	s := &k.Symptom
	e := &c.Effect
	involved := func(element string) bool { return slices.Contains(s.Elements, element) }
	outside := func(write Event) bool {
		return !slices.ContainsFunc(s.Writes, func(op Span) bool {
			return op.Node == write.Dest && op.From <= write.At && write.At <= op.Until
		})
	}

	switch {
	case s.Sum != nil && c.Mechanism != Isolation && s.Sum.Fit(*e) == Contradicts:
		return errors.New("the effect does not match the error of the sum")
	case e.Dropped != nil && !slices.ContainsFunc(e.Dropped, involved):
		return errors.New("the symptom involves no element that the write dropped")
	case slices.ContainsFunc(e.During, outside):
		return errors.New("the write is not part of an operation that shows the symptom")
	case c.Forgot != "":
		return k.checkForgot(c)
	}
	return nil
}

// checkForgot requires that the node's reads include the value before the
// blamed kill and omit it afterwards.
func (k *Checker) checkForgot(c *Claim) error {
	if k.Reads == nil {
		return nil
	}

	reads := k.Reads(c.Forgot)
	next := slices.IndexFunc(reads, func(r Read) bool { return r.Began > c.Fault.At })
	if next < 0 {
		next = len(reads)
	}

	if next < len(reads) && reads[next].Has {
		return errors.New("the value survived the kill")
	}
	if next > 0 && reads[next-1].Began > c.Began()+Slack && !reads[next-1].Has {
		return errors.New("the value was missing before the kill")
	}
	return nil
}

// checkBlame checks a claim's statements about which values nodes held and
// which actions they failed to take.
func (k *Checker) checkBlame(c *Claim) error {
	if !c.Holder && c.Omission == nil && c.Prevented == nil {
		return nil
	}

	usual, err := k.usualTraffic()
	switch {
	case err != nil:
		return err
	case c.Holder && usual.opaque(), usual.sockets:
		return errors.New("the messages do not show which nodes held a value")
	case c.Mechanism == Late && len(c.Events) > 0 && !k.Covers(c.Events[len(c.Events)-1].At):
		return errors.New("the value may have arrived earlier, in a message that was not recorded")
	case c.Prevented != nil:
		return k.checkPrevented(c, usual)
	case c.Omission != nil:
		return k.checkOmission(c.Omission, usual)
	}
	return nil
}

// heldMax is how long a node may have held a value for its crash to count as the reason why it did not send it. Long
// usual delays may themselves be the mistake, and unlike a kill, a crash cannot be tested by a second run.
const heldMax = time.Second

// checkPrevented requires that the node usually takes the action, and that the claim's last event came before the
// action was due.
func (k *Checker) checkPrevented(c *Claim, usual *traffic) error {
	a := c.Prevented
	end := c.Events[len(c.Events)-1]
	if a.Peer != "" && !usual.routine(a) {
		return errors.New("the node does not usually send such values to this peer")
	}
	if end.Kind == Killed && k.StopOf(a.Node, a.From, end.At) != nil {
		return errors.New("the node had stopped before it was killed")
	}

	due := usual.due(a)
	switch {
	case end.Kind != Stopped:
	case !a.Retransmit:
		due = min(due, a.From+heldMax)
	case due < a.From: // No node has retransmitted anything, but they may all have stopped before their timeouts.
		due = a.From + heldMax
	}

	if end.At > due {
		return errors.New("the node had had enough time to send the value")
	}
	return nil
}

// checkOmission requires that the recording would have shown the action, and that no stop or kill prevented it.
func (k *Checker) checkOmission(a *Action, usual *traffic) error {
	until := min(a.Until, k.Symptom.At)
	if !k.Covers(until) {
		return errors.New("only a sample of the messages was recorded")
	}

	if a.Node != "" && a.Peer != "" {
		if !usual.routine(a) {
			return errors.New("the node does not usually send such values to this peer")
		}
		until = min(until, usual.due(a))
	}

	if k.StopOf(a.Node, a.From, until) != nil {
		return errors.New("the node had exited, or its output was ignored")
	}
	for _, kill := range k.Kills(a.Node, a.From, until) {
		if a.Node != "" && !slices.Contains(k.harmless, kill) {
			return errors.New("the node was killed")
		}
	}
	return nil
}

// checkEvents looks up the claim's events in the history, the problems and the
// network's journal.
func (k *Checker) checkEvents(c *Claim) error {
	var messages []Event
	for _, e := range c.Events {
		if e.Kind <= Lost {
			messages = append(messages, e)
		} else if !k.happened(e) {
			return fmt.Errorf("event %+v is not in the recording", e)
		}
	}

	// Without a journal, message events come from the nodes' logs.
	if len(messages) == 0 || k.Run.Files().Messages == "" {
		return nil
	}

	kinds := [...]trace.MessageKind{Sent: trace.MessageSent, Delivered: trace.MessageReceived, Lost: trace.MessageLost}
	err := k.Run.Files().EachMessage(func(m *trace.Message) error {
		messages = slices.DeleteFunc(messages, func(e Event) bool {
			return e.At == m.At && kinds[e.Kind] == m.Kind && matches(e.Src, m.Src) && matches(e.Dest, m.Dest)
		})
		if len(messages) == 0 {
			return errEnough
		}
		return nil
	})

	switch {
	case len(messages) == 0:
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("event %+v is not in the recording", messages[0])
}

// happened reports whether the recording contains e, which must not be a
// message event.
func (r *Recording) happened(e Event) bool {
	switch e.Kind {
	case Killed:
		return len(r.Kills(e.Src, e.At, e.At)) > 0
	case Stopped:
		return slices.ContainsFunc(r.Stops, func(s Stop) bool { return s.Event() == e })
	}

	for i := range r.History {
		op := &r.History[i]
		if op.Time != e.At || op.Process < 0 {
			continue
		}
		if r.NodeOf == nil || matches(e.Src, r.NodeOf(op.Process)) {
			return true
		}
	}
	return false
}
