package timeline

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/explain/claim"
	"eddy/internal/workloadkit/carriers"
	"eddy/trace"
	"eddy/workload/report"
)

// link holds the evidence about a link whose sender has a value that its
// receiver is missing.
type link struct {
	*absence
	src, dest string
	transfers []Transfer
	retries   []numbers     // ranges that src retransmitted
	acked     []numbers     // ranges that src considered acknowledged
	received  []numbers     // ranges that dest considered received
	failures  []failure     // the drops of the value, and the failures of actors that had it
	isPartial bool          // records may be missing, so the absence of one proves nothing
	reset     time.Duration // when one end last forgot the other, which invalidates earlier sequence numbers
}

// numbers is a range of a link's sequence numbers, as reported by a record.
type numbers struct {
	at          time.Duration
	first, last int64
}

// linkRecordsMax limits the number of records that are kept for a link.
const linkRecordsMax = 1 << 18

// readLink collects the transfers of the value from src to dest, and what the two nodes recorded about their link.
func readLink(r *trace.Run, v *absence, src, dest string) (*link, error) {
	l := &link{absence: v, src: src, dest: dest}
	for _, t := range v.Transfers {
		if t.Src == src && t.Dest == dest {
			l.transfers = append(l.transfers, t)
		}
	}

	if r.Untraced() { // All records would be made from the journal, which has no states or failures.
		return l, nil
	}
	partial, err := v.model.Partial()
	if err != nil {
		return nil, err
	}
	l.isPartial = partial != ""

	flow := newValueFlow(v.ValueTrace, nil)
	_, err = r.Records(func(e *trace.Record) error {
		if e.Node != src && e.Node != dest {
			return nil
		}

		flow.add(e, false, false)
		switch e.Kind {
		case trace.State, trace.Retry:
			l.addState(e)
		case trace.Drop, trace.Panic, trace.Restart, trace.Escalate:
			l.addFailure(e, flow)
		}
		return nil
	})
	l.selectFailures(flow)

	if i := slices.IndexFunc(l.transfers, func(t Transfer) bool { return t.Sent >= l.reset }); i > 0 {
		l.transfers = l.transfers[i:]
	}
	return l, err
}

// addState adds a record in which one of the two ends reports the state of the
// link.
func (l *link) addState(e *trace.Record) {
	bySrc := e.Node == l.src && e.Peer == l.dest
	byDest := e.Node == l.dest && e.Peer == l.src
	if !bySrc && !byDest {
		return
	}
	if len(l.retries)+len(l.acked)+len(l.received) > linkRecordsMax {
		return
	}

	n := numbers{at: e.At, first: e.First, last: e.Last}
	switch {
	case e.About == actor.FactForgot && bySrc:
		l.retries = nil
		l.acked = nil
		l.reset = e.At
	case e.About == actor.FactForgot:
		l.received = nil
		l.reset = e.At
	case e.About == actor.FactSent && e.Kind == trace.Retry && bySrc:
		l.retries = append(l.retries, n)
	case e.About == actor.FactAcked && bySrc:
		l.acked = append(l.acked, n)
	case e.About == actor.FactHas && byDest:
		l.received = append(l.received, n)
	}
}

// claims proposes the reasons why the receiver does not have the value. next is the node to which the receiver would
// have passed it on, or "" if the receiver is the node that is missing it.
func (l *link) claims(next string) []claim.Claim {
	had, _ := l.LearnedBy(l.src)
	exit, hasExited := l.exitClaim(l.checker.Recording, l.dest)
	if hasExited && next != "" { // The exit of another node matters only if the value usually travels through that node.
		exit.Prevented = &claim.Action{Node: l.dest, Peer: next, Origin: l.origin, From: max(had.At, exit.Began())}
	}
	delivered := slices.IndexFunc(l.transfers, func(t Transfer) bool { return t.Delivered })

	var all []claim.Claim
	switch {
	case delivered >= 0:
		all = []claim.Claim{l.ignored(&l.transfers[delivered])}
	case l.tooLate(had) && l.src != l.origin:
		return []claim.Claim{l.late(l.src)}
	case len(l.transfers) == 0 && hasExited: // The sender's own stop comes first, but it is not blamed otherwise.
		all = l.neverSent(had)
		all[len(all)-1] = exit
	case hasExited:
		all = []claim.Claim{exit}
	case len(l.transfers) == 0:
		all = l.neverSent(had)
	case l.transfers[len(l.transfers)-1].Lost == "":
		all = []claim.Claim{l.inFlight(had)}
	default:
		all = l.lost()
	}

	for i := range all {
		l.complete(&all[i])
	}
	return all
}

// complete adds the details that all claims about the link have in common.
func (l *link) complete(c *claim.Claim) {
	c.Src = l.src
	c.Dest = l.dest
	c.MayHaveArrived = l.mentionReached(l.node)

	if stop := l.muted(); stop != nil && c.Omission != nil && c.Omission.Node == l.src {
		c.Text += fmt.Sprintf(", as far as can be seen: the output of %s was ignored from %s on",
			l.src, report.Seconds(stop.At))
	}
	if len(l.failures) > 0 && (c.Mechanism == claim.NotSent || c.Mechanism == claim.NotKept) {
		c.Text += " (" + l.describeFailures() + ")"
	}

	if l.dest != l.node && c.Detail != string(NotKept) && !l.diedWithIt(c) {
		either := "it did not reach %s either. %s"
		if l.mentionReached(l.dest) {
			either = "it did not reach %s in the usual field. %s"
		}
		c.Text = fmt.Sprintf(either, l.dest, c.Text)
	}
}

// diedWithIt reports whether a claim blames the exit of the only node that ever had the value.
func (l *link) diedWithIt(c *claim.Claim) bool {
	blamesSender := c.Prevented != nil && c.Prevented.Node == l.src && c.Detail == string(LostInCrash)
	return blamesSender && len(l.Transfers) == 0
}

// muted returns the protocol error after which the sender's output was ignored, if that came before the last read.
func (l *link) muted() *claim.Stop {
	had, _ := l.LearnedBy(l.src)
	if stop := l.checker.StopOf(l.src, had.At, l.readBegan); stop != nil && !stop.Exited {
		return stop
	}
	return nil
}

// inFlight explains a link whose last message with the value was neither delivered nor lost.
func (l *link) inFlight(had Arrival) claim.Claim {
	t := l.firstOnLink(&l.transfers[len(l.transfers)-1], had.At)
	text := l.delayText(had, t) + ". The message was still in flight when the run ended"
	if len(l.reads) > 0 && t.Written >= l.readBegan {
		text = fmt.Sprintf("%s, and the last read of %s began at %s", l.delayText(had, t), l.node,
			report.Seconds(l.readBegan, t.Written))
	}

	return claim.Claim{
		Mechanism: claim.Late,
		Detail:    string(InFlight),
		Text:      text,
		Events:    []claim.Event{l.eventOf(had), {Kind: claim.Sent, At: t.Sent, Src: l.src, Dest: l.dest}},
	}
}

// interruptions proposes a stop or a kill of the sender as the reason why it
// did not take an action. before holds the earlier events, and text describes
// them.
func (l *link) interruptions(a *claim.Action, before []claim.Event, text, action string) (all []claim.Claim) {
	if stop := l.checker.StopOf(l.src, a.From, l.readBegan); stop != nil {
		c := claim.Claim{Mechanism: claim.NodeStopped, Detail: string(LostInCrash), Prevented: a}
		c.Text = fmt.Sprintf("%s. %s, before it had %s", text, stop.Text, action)
		if !stop.Exited {
			c.Detail = string(outputIgnored)
			c.Text = text + ". " + stop.Text
		}

		c.Events = append(slices.Clone(before), stop.Event())
		if stop.At < a.From {
			c.Events = []claim.Event{stop.Event()}
			c.Text = fmt.Sprintf("%s, and no message passed it on to %s", stop.Text, l.dest)
			c.Prevented = &claim.Action{Node: l.src, Peer: l.dest, Origin: l.origin, From: a.From}
		}
		all = append(all, c)
	}

	if kills := l.checker.Kills(l.src, a.From, l.readBegan); len(kills) > 0 {
		all = append(all, claim.Claim{
			Mechanism: claim.Kill,
			Detail:    string(LostInKill),
			Prevented: a,
			Fault:     &kills[0],
			Events:    append(slices.Clone(before), kills[0]),
			Text: fmt.Sprintf("%s. %s was killed at %s, before it had %s",
				text, l.src, report.Seconds(kills[0].At), action),
		})
	}
	return all
}

// neverSent explains a link on which no message carried the value. had is the value's arrival at the sender.
func (l *link) neverSent(had Arrival) []claim.Claim {
	send := &claim.Action{Node: l.src, Peer: l.dest, Origin: l.origin, From: had.At, Until: claim.Forever}
	events := []claim.Event{l.eventOf(had)}
	received := fmt.Sprintf("%s received it at %s", l.src, report.Seconds(had.At))
	c := claim.Claim{Mechanism: claim.NotSent, Detail: string(NotSent), Events: events, Omission: send}
	c.Text = fmt.Sprintf("%s, but never sent it to %s", received, l.dest)

	mentions := l.mentionsAfter(had.At - 1)
	mentioned := len(mentions) > 0
	if mentioned {
		c.Text += " in the usual field"
	}

	hasNoFact := !l.hasStates || l.unlearned
	switch {
	case l.src == l.origin && l.awaitsReply():
		c.Detail = string(unanswered)
		c.Text += ", and never replied to the client"
	case hasNoFact && !mentioned && l.neverShown(l.src) && l.readLater(had):
		c.Mechanism = claim.NotKept
		c.Detail = string(NotKept)
		c.Text = received + ", but did not include it in any later message or read"
	// A message sent after the last read may be missing from the recording.
	case len(l.reads) > 0 && l.readBegan > had.At && l.muted() == nil:
		if exit := l.checker.StopOf(l.src, had.At, l.readBegan); exit != nil && exit.At > had.At {
			c.Text += fmt.Sprintf(" in the %s before it exited", Short(exit.At-had.At))
		} else {
			c.Text += fmt.Sprintf(" in the %s before the last read", Short(l.readBegan-had.At))
		}
	}

	if mentioned {
		c.Text += ". " + l.describeMentions(mentions)
	}
	action := "sent it to " + l.dest
	if len(l.Transfers) == 0 {
		action = "sent it to any node"
	}
	return append(l.interruptions(send, events, received, action), c)
}

// mentionsAfter returns the later messages on the link that had a number that equals the value, in another field.
func (l *link) mentionsAfter(at time.Duration) []Transfer {
	return slices.DeleteFunc(slices.Clone(l.mentions), func(t Transfer) bool {
		return t.Src != l.src || t.Dest != l.dest || t.Sent <= at
	})
}

// mentionReached reports whether a node received a list with an equal value, in another field. A single equal number is
// usually a counter.
func (l *link) mentionReached(node string) bool {
	return slices.ContainsFunc(l.mentions, func(t Transfer) bool {
		return t.Dest == node && t.Delivered && t.field == carriers.Listed
	})
}

// readLater reports whether a node replied to a read that began after it had received the value.
func (l *link) readLater(had Arrival) bool {
	isLater := func(r claim.Read) bool { return r.Began >= had.At+claim.Slack }
	return l.checker.Reads != nil && slices.ContainsFunc(l.checker.Reads(had.Node), isLater)
}

// ignored explains the case in which a transfer arrived but the receiver did
// not learn the value.
func (l *link) ignored(t *Transfer) claim.Claim {
	delivery := claim.Event{Kind: claim.Delivered, At: t.Received, Src: l.src, Dest: l.dest, Name: t.Name}
	c := claim.Claim{Mechanism: claim.NotKept, Events: []claim.Event{delivery}}

	arrived := fmt.Sprintf("%s received it from %s at %s%s", l.dest, l.src, report.Seconds(t.Received), t.label())
	if t.As != "" {
		c.Detail = string(Altered)
		c.Text = fmt.Sprintf("%s as %s, which is %s, although the client had sent %s",
			arrived, t.As, report.TypeOf([]byte(t.As)), report.TypeOf([]byte(l.Value)))
		return c
	}

	c.Detail = string(Ignored)
	c.Text = arrived + ", but its log does not show that it learned it"
	c.Omission = &claim.Action{Node: l.dest, From: t.Received, Until: t.Received + claim.Slack}
	return c
}

// label returns the ID of the message in parentheses, if it has one.
func (t *Transfer) label() string {
	if t.Name == "" {
		return ""
	}
	return " (message " + t.Name + ")"
}

// lost explains a link on which every message with the value was lost.
func (l *link) lost() []claim.Claim {
	first := l.transfers[0]
	last := l.transfers[len(l.transfers)-1]
	text := fmt.Sprintf("%s sent it to %s at %s%s, but the message was %s",
		l.src, l.dest, report.Seconds(first.Written), first.label(), trace.LossWords(first.Lost))

	switch retries := len(l.transfers) - 1; {
	case retries > 0 && last.Written-first.Written < time.Millisecond: // The sender did not wait between the copies.
		text += fmt.Sprintf(". So was every copy that it sent at that time (%d in all)", len(l.transfers))
	case retries == 1:
		text += fmt.Sprintf(". Its retransmission at %s was lost too", report.Seconds(last.Written))
	case retries > 1:
		text += fmt.Sprintf(". Its %d retransmissions up to %s were lost too", retries, report.Seconds(last.Written))
	}

	loss := claim.Event{Kind: claim.Lost, At: last.LostAt, Src: l.src, Dest: l.dest}
	sent := claim.Event{Kind: claim.Sent, At: first.Sent, Src: l.src, Dest: l.dest, Name: first.Name}
	retransmit := &claim.Action{
		Node:       l.src,
		Peer:       l.dest,
		Origin:     l.origin,
		Retransmit: true,
		From:       last.Sent,
		Until:      claim.Forever,
	}
	c := claim.Claim{
		Mechanism: claim.LostMessage,
		Events:    []claim.Event{sent, loss},
		Fault:     &loss,
		Omission:  retransmit,
	}
	if kills := l.checker.Kills(l.dest, 0, last.LostAt); last.Lost == trace.LostWithNode && len(kills) > 0 {
		c.Fault = &kills[len(kills)-1]
	}

	kind, why := l.whyNotRetransmitted(first, last)
	c.Detail = string(kind)
	c.Text = text + ". " + why
	if kind != NotRepeated && kind != GaveUp { // The nodes' own records show the mistake.
		c.Omission = nil
		return []claim.Claim{c}
	}

	action := "retransmitted it to " + l.dest
	if len(l.transfers) > 1 {
		action += " again"
	}
	return append(l.interruptions(retransmit, []claim.Event{sent}, text, action), c)
}

// whyNotRetransmitted finds the mistake that kept a lost value from being
// retransmitted. It uses the sequence numbers that the two nodes recorded, if
// there are any.
func (l *link) whyNotRetransmitted(first, last Transfer) (Kind, string) {
	// The sender's next incarnation uses the same numbers for other values.
	kills := l.checker.Kills(l.src, first.Sent, claim.Forever)
	applies := func(n numbers) bool { return first.Number != 0 && (len(kills) == 0 || n.at <= kills[0].At) }
	covers := func(n numbers) bool { return applies(n) && n.last >= first.Number && n.at >= first.Sent }
	skips := func(n numbers) bool { return applies(n) && n.at > first.Sent && n.first > first.Number }
	number := fmt.Sprintf("Its sequence number was %d, and", first.Number)

	// Check the receiver first, because the sender relies on its
	// acknowledgements.
	if i := slices.IndexFunc(l.received, covers); i >= 0 {
		n := l.received[i]
		return WronglyAcked, fmt.Sprintf(
			"%s %s acknowledged everything up to number %d at %s without having received it",
			number, l.dest, n.last, report.Seconds(n.at))
	}
	if i := slices.IndexFunc(l.acked, covers); i >= 0 {
		n := l.acked[i]
		text := fmt.Sprintf("%s %s treated everything up to number %d as acknowledged at %s",
			number, l.src, n.last, report.Seconds(n.at))
		if !l.isPartial {
			text += fmt.Sprintf(", when %s had received %s", l.dest, l.receivedBy(n.at))
		}
		return AssumedAcked, text
	}
	if i := slices.IndexFunc(l.retries, skips); i >= 0 {
		n := l.retries[i]
		return SkippedByRetry, fmt.Sprintf("%s the retransmission at %s began at number %d", number,
			report.Seconds(n.at), n.first)
	}

	notAgain := fmt.Sprintf("%s did not send it to %s again", l.src, l.dest)
	if later := l.mentionsAfter(last.Sent); len(later) > 0 {
		return NotRepeated, notAgain + " in the same field. " + l.describeMentions(later)
	}
	if len(l.transfers) > 1 {
		return GaveUp, notAgain
	}
	if retry := l.lastRetryBefore(last); retry != nil {
		return GaveUp, fmt.Sprintf("%s; its last retransmission on this link was at %s",
			notAgain, report.Seconds(retry.at))
	}
	return NotRepeated, fmt.Sprintf("%s never retransmitted it to %s", l.src, l.dest)
}

// describeMentions returns a sentence about later messages on the link that may or may not have carried the value.
func (l *link) describeMentions(later []Transfer) string {
	arrived := 0
	for _, t := range later {
		if t.Delivered {
			arrived++
		}
	}
	return fmt.Sprintf("An equal value was in another field of %s to %s, of which %s arrived",
		report.Plural(len(later), "later message", "later messages"), l.dest, report.Grouped(arrived))
}

// lastRetryBefore returns the link's last retransmission if it preceded the
// lost transfer and was never acknowledged. Otherwise it returns nil.
func (l *link) lastRetryBefore(lost Transfer) *numbers {
	if len(l.retries) == 0 || l.isPartial {
		return nil
	}

	last := &l.retries[len(l.retries)-1]
	if last.at > lost.Sent || slices.ContainsFunc(l.acked, func(n numbers) bool { return n.last >= last.first }) {
		return nil
	}
	return last
}

// receivedBy describes which sequence numbers the receiver had received by the
// given time.
func (l *link) receivedBy(at time.Duration) string {
	last := int64(0)
	for _, n := range l.received {
		if n.at <= at {
			last = n.last
		}
	}
	if last == 0 {
		return "nothing"
	}
	return fmt.Sprintf("only those up to number %d", last)
}
