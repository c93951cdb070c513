package timeline

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/exits"
	"eddy/workload/report"
)

// Kind classifies how a value was lost.
type Kind string

// These are the ways in which a value can be lost on a link or before it is
// sent. They classify what the recording shows, not what a program intended.
// For example, GaveUp means only that retransmissions were seen, but none after
// the last loss.
const (
	NotRepeated    Kind = "sent once, and never again"
	GaveUp         Kind = "given up after some tries"
	SkippedByRetry Kind = "left out when the link sent again"
	AssumedAcked   Kind = "taken for acknowledged though it was not"
	WronglyAcked   Kind = "acknowledged though it never came"
	NotSent        Kind = "never sent"
	NotKept        Kind = "never seen again where it was given"
	Ignored        Kind = "delivered, but ignored"
	Altered        Kind = "delivered as a value of another type"
	InFlight       Kind = "still under way at the end"
	LostInKill     Kind = "forgotten with a killed node's memory"
	LostInCrash    Kind = "gone with the node that died"
	NeverLearned   Kind = "never learned by any node"

	unconfirmed   Kind = "delivered, but not known to be kept"
	omitted       Kind = "not known, because the files are incomplete"
	spreading     Kind = "still spreading at the end"
	late          Kind = "arrived after the last read"
	unanswered    Kind = "request never answered"
	outputIgnored Kind = "output ignored after a protocol violation"
	undetermined  Kind = "unknown"
)

// Cause explains why a value is missing on a node.
type Cause struct {
	Value string        `json:"value"`
	Node  string        `json:"node"` // the node that is missing the value
	Kind  Kind          `json:"kind"`
	Src   string        `json:"src"`   // sender on the link that failed, if any
	Dest  string        `json:"dest"`  // receiver on that link: Node, or a node on the way to it
	At    time.Duration `json:"at_ns"` // when the failure occurred
	Text  string        `json:"text"`  // human-readable explanation

	message string // the ID of the message that Text names, if any
}

// Explain finds out why a value is missing on a node. If no cause passes the check against the run's files, the result
// has the kind "unknown".
func Explain(v *ValueTrace, node string) (Cause, error) { return v.explain(claim.Open(v.model), node) }

// explain implements [Explain].
func (v *ValueTrace) explain(r *claim.Recording, node string) (Cause, error) {
	if v.unsure()[node] == model.KnownMissing {
		return v.checkedCause(r, node)
	}
	if doubt, found := v.doubts.Of(node, v.Value); found {
		return v.explainDoubt(node, &doubt), nil
	}

	c, err := v.checkedCause(r, node)
	if err == nil && len(v.Learned) > 0 && v.omissions == "" { // Otherwise it is not known how far the value came.
		v.allowForEarlyEnd(&c)
	}
	return c, err
}

// explainDoubt explains why a node is not known to have a value that was delivered to it.
func (v *ValueTrace) explainDoubt(node string, doubt *exits.Doubt) Cause {
	failure := fmt.Sprintf("%s left requests unanswered from %s on", node, report.Seconds(doubt.SilentSince))
	if doubt.Exit != nil {
		failure = claim.StopOfExit(doubt.Exit).Text
	}

	text := fmt.Sprintf("it was delivered at %s (message %s), but nothing shows that %s kept it. %s",
		report.Seconds(doubt.At), doubt.Message, node, failure)
	return Cause{Value: v.Value, Node: node, Kind: unconfirmed, At: doubt.At, Text: text, message: doubt.Message}
}

// allowForEarlyEnd corrects a cause in a run that did not finish, whose files cannot show that something never happens.
func (v *ValueTrace) allowForEarlyEnd(c *Cause) {
	switch c.Kind {
	case NotRepeated, GaveUp:
		c.Text += ", as far as the unfinished run shows"
	case NotSent, InFlight, unanswered, undetermined:
		*c = v.explainSpreading(c.Node)
	}
}

// explainSpreading describes how far the value had come on its way to a node when an unfinished run ended.
func (v *ValueTrace) explainSpreading(node string) Cause {
	c := Cause{Value: v.Value, Node: node, Kind: spreading}
	isInFlight := func(t Transfer) bool { return t.Dest == node && !t.Delivered && t.Lost == "" }
	if i := slices.IndexFunc(v.Transfers, isInFlight); i >= 0 {
		t := &v.Transfers[i]
		c.At = t.Written
		c.Text = fmt.Sprintf("%s sent it at %s, and the recording ends while that message is in flight",
			t.Src, report.Seconds(t.Written))
		return c
	}

	var latest Arrival // on the last node that got the value
	hasIt := make(map[string]bool)
	for _, a := range v.Learned {
		if !hasIt[a.Node] {
			latest = a
		}
		hasIt[a.Node] = true
	}
	c.At = latest.At
	c.Text = fmt.Sprintf("%s received it at %s, and the recording ends before it has spread further",
		latest.Node, report.Seconds(latest.At))
	return c
}

// checkedCause returns the first reason for a missing value that passes the check.
func (v *ValueTrace) checkedCause(r *claim.Recording, node string) (Cause, error) {
	unknown := Cause{Value: v.Value, Node: node, Kind: undetermined, Text: "the recording does not show why"}
	if v.omissions != "" {
		unknown.Text += ", because " + v.omissions
	}

	if len(v.Learned)+len(v.Requests) == 0 && len(v.unreceived) > 0 && r.Covers(v.unreceived[0].At) {
		return v.explainUnreceived(r, node), nil
	}
	if len(v.Learned) == 0 && v.omissions != "" {
		return unknown, nil
	}
	if len(v.Learned) == 0 {
		const text = "no node recorded that it had learned it"
		return Cause{Value: v.Value, Node: node, Kind: NeverLearned, Text: text}, nil
	}
	if v.unlearned {
		a := v.Learned[0]
		text := fmt.Sprintf("%s received it at %s, but never recorded that it had learned it",
			a.Node, report.Seconds(a.At))
		return Cause{Value: v.Value, Node: node, Kind: NeverLearned, At: a.At, Text: text}, nil
	}

	k := claim.Checker{Recording: r, Symptom: claim.Symptom{At: claim.Forever}}
	k.Reads = func(reader string) []claim.Read {
		reads := r.SetReads(reader, v.Value)
		_, got := v.LearnedBy(reader)
		// Without a final read, a node is missing the value because it never got it, and not because of an early read.
		if reader == node && !got && !slices.ContainsFunc(reads, func(read claim.Read) bool { return read.Final }) {
			return nil
		}
		return reads
	}
	for c, err := range v.Claims(&k, node) {
		if err != nil {
			return Cause{}, err
		}
		if k.Check(&c) != nil {
			continue
		}

		return Cause{
			Value:   v.Value,
			Node:    node,
			Kind:    Kind(c.Detail),
			Src:     c.Src,
			Dest:    c.Dest,
			At:      c.Events[len(c.Events)-1].At,
			Text:    c.Text,
			message: c.Message(),
		}, nil
	}
	return unknown, nil
}

// explainUnreceived explains why a node is missing a value whose request never arrived at any node.
func (v *ValueTrace) explainUnreceived(r *claim.Recording, node string) Cause {
	a := v.unreceived[0]
	if exit := r.ExitBefore(a.Node, v.lateDelivery(a.Node)); exit != nil {
		text := fmt.Sprintf("a client sent it to %s at %s (message %s), but %s",
			a.Node, report.Seconds(a.At), a.Cause, exitWords(exit, "the value arrived"))
		return Cause{Value: v.Value, Node: node, Kind: LostInCrash, At: exit.At, Text: text, message: a.Cause}
	}

	text := fmt.Sprintf("a client sent it to %s at %s (message %s), but %[1]s never received that request",
		a.Node, report.Seconds(a.At), a.Cause)
	return Cause{Value: v.Value, Node: node, Kind: NeverLearned, At: a.At, Text: text, message: a.Cause}
}

// Claims proposes the reasons why a node is missing the value, the most likely
// one first. It is intended for package explain, which checks the claims; other
// callers should use [Explain].
func (v *ValueTrace) Claims(k *claim.Checker, node string) iter.Seq2[claim.Claim, error] {
	return func(yield func(claim.Claim, error) bool) {
		if len(v.Learned) == 0 {
			return
		}

		m := absence{ValueTrace: v, checker: k, node: node, origin: v.Learned[0].Node, readBegan: claim.Forever}
		if k.Reads != nil {
			m.reads = k.Reads(node)
		}
		if len(m.reads) > 0 {
			m.readBegan = m.reads[len(m.reads)-1].Began
		}

		propose := func(claims []claim.Claim) bool {
			for _, c := range claims {
				c.Holder = true
				if !yield(c, nil) {
					return false
				}
			}
			return true
		}

		if arrival, had := v.LearnedBy(node); had {
			propose(m.afterArrival(arrival))
			return
		}

		// If the value never left its first node, what happened to that node matters more than an exit of this one.
		exit, hasExited := v.exitClaim(k.Recording, node)
		if hasExited && len(v.Transfers) > 0 && !yield(exit, nil) {
			return
		}

		links, next := m.brokenLinks()
		for _, ends := range links {
			l, err := readLink(k.Run.Files(), &m, ends.src, ends.dest)
			if err != nil {
				yield(claim.Claim{}, err)
				return
			}
			if !propose(l.claims(next[ends.dest])) {
				return
			}
		}
		if !hasExited || yield(exit, nil) {
			propose(m.reach())
		}
	}
}

// exitClaim proposes that a node had exited before the value was delivered to it, or before any node had the value. It
// reports false if that is not so, or if the node was restarted afterwards.
func (v *ValueTrace) exitClaim(r *claim.Recording, node string) (claim.Claim, bool) {
	at := v.lateDelivery(node)
	event := "the value arrived"
	if at == never && len(v.Learned) > 0 {
		at = v.Learned[0].At
		event = "the value was added"
	}

	exit := r.ExitBefore(node, at)
	mayHaveRun := exit != nil && exit.By >= at && v.lateDelivery(node) == never
	if exit == nil || mayHaveRun || len(r.Kills(node, at, claim.Forever)) > 0 {
		return claim.Claim{}, false
	}

	text := exitWords(exit, event)
	events := []claim.Event{exit.Event()}
	return claim.Claim{Mechanism: claim.NodeStopped, Detail: string(LostInCrash), Text: text, Events: events}, true
}

// never is a time before every exit.
const never = -claim.Forever

// lateDelivery returns when the value was first delivered to a node after its exit, or [never].
func (v *ValueTrace) lateDelivery(node string) time.Duration {
	if i := slices.IndexFunc(v.afterExit, func(a Arrival) bool { return a.Node == node }); i >= 0 {
		return v.afterExit[i].At
	}
	return never
}

// exitWords describes an exit that preceded an event, as far as its time is known.
func exitWords(exit *claim.Stop, event string) string {
	if exit.Vague {
		return exit.Text + ", and showed no sign of life after " + event
	}
	return exit.Text + ", before " + event
}

// absence holds the state for explaining why a value is missing on one node.
type absence struct {
	*ValueTrace
	checker   *claim.Checker
	node      string
	origin    string        // the first node that had the value
	reads     []claim.Read  // the node's reads
	readBegan time.Duration // when the last of them began
}

// killsMax is the maximum number of one node's kills that are proposed as
// causes.
const killsMax = 3

// afterArrival explains why a node is missing a value that it had received.
func (m *absence) afterArrival(arrival Arrival) (all []claim.Claim) {
	if m.tooLate(arrival) && m.node != m.origin {
		return []claim.Claim{m.late(m.node)}
	}

	received := m.eventOf(arrival)
	since := arrival.At // the last time at which the node is known to have had the value
	shown := -1         // the index of the last read that had the value
	for i, r := range m.reads {
		if r.Has {
			shown = i
			since = max(since, r.Ended)
		}
	}

	kills := m.checker.Kills(m.node, since, m.readBegan)
	for _, kill := range kills[:min(len(kills), killsMax)] {
		all = append(all, claim.Claim{
			Mechanism: claim.Kill,
			Detail:    string(LostInKill),
			Events:    []claim.Event{received, kill},
			Fault:     &kill,
			Forgot:    m.node,
			Text: fmt.Sprintf("%s received it at %s, but lost it when it was killed at %s",
				m.node, report.Seconds(arrival.At, kill.At), report.Seconds(kill.At, arrival.At)),
		})
	}

	next := slices.IndexFunc(m.reads[shown+1:], func(r claim.Read) bool { return r.Began >= since+claim.Slack })
	if next < 0 {
		return all
	}

	without := m.reads[shown+1+next]
	text := fmt.Sprintf("%s received it at %s, but did not include it in any later read", m.node,
		report.Seconds(arrival.At))
	if shown >= 0 {
		text = fmt.Sprintf("%s returned it in a read at %s, but no longer at %s", m.node, report.Seconds(since),
			report.Seconds(without.Ended))
	}

	return append(all, claim.Claim{
		Mechanism: claim.NotKept,
		Detail:    string(Ignored),
		Text:      text,
		Events:    []claim.Event{received, {Kind: claim.Operation, At: without.Ended, Src: m.node}},
		Omission:  &claim.Action{Node: m.node, From: since, Until: without.Ended},
	})
}

// tooLate reports whether an arrival, on any node, came too late for the last
// read of the node that is missing the value.
func (m *absence) tooLate(a Arrival) bool {
	return len(m.reads) > 0 && a.At > m.readBegan-claim.Slack &&
		!slices.ContainsFunc(m.reads, func(r claim.Read) bool { return r.Has })
}

// eventOf returns the delivery of the value to a node, as an event. If the
// node's log or reply is the only evidence, it returns the delivery of the
// client's request instead.
func (m *absence) eventOf(a Arrival) claim.Event {
	if t := m.firstDelivery(a.Node); t != nil && a.Node != m.origin {
		return claim.Event{Kind: claim.Delivered, At: t.Received, Src: t.Src, Dest: t.Dest}
	}
	if len(m.Requests) > 0 {
		a = m.Requests[0]
	}
	return claim.Event{Kind: claim.Delivered, At: a.At, Dest: a.Node}
}

// late explains why the value reached a node too late, by naming the longest
// delay on its path.
func (m *absence) late(node string) claim.Claim {
	arrival, _ := m.LearnedBy(node)
	c := claim.Claim{Mechanism: claim.Late, Detail: string(late)}

	longest := time.Duration(-1)
	at := node
	for hops := 0; at != m.origin && hops < len(m.Nodes); hops++ {
		t := m.firstDelivery(at)
		if t == nil {
			break
		}

		had, _ := m.LearnedBy(t.Src)
		if delay := t.Received - had.At; delay > longest {
			t = m.firstOnLink(t, had.At)
			longest = delay
			c.Src = t.Src
			c.Dest = t.Dest
			c.Text = m.delayText(had, t)
			c.Events = []claim.Event{m.eventOf(had), {Kind: claim.Sent, At: t.Sent, Src: t.Src, Dest: t.Dest}}
		}
		at = t.Src
	}

	if longest < 0 { // No message shows how the value arrived.
		c.Text = "the recording does not show where it was delayed"
		c.Events = []claim.Event{m.eventOf(arrival)}
	}
	c.Text += fmt.Sprintf(". It reached %s at %s, and the last read of %s began at %s",
		node, report.Seconds(arrival.At, m.readBegan), m.node, report.Seconds(m.readBegan, arrival.At))
	return c
}

// delayText describes the delay between a value's arrival at a node and the
// message that forwarded it.
func (m *absence) delayText(had Arrival, t *Transfer) string {
	lost := 0
	for _, earlier := range m.Transfers {
		if earlier.Src == t.Src && earlier.Dest == t.Dest && earlier.Sent < t.Sent && earlier.Lost != "" {
			lost++
		}
	}

	switch {
	case t.Delivered && t.Received-t.Written > t.Written-had.At:
		return fmt.Sprintf("%s sent it to %s at %s, but the message was in flight for %s",
			t.Src, t.Dest, report.Seconds(t.Written), Short(t.Received-t.Written))
	case lost > 0:
		return fmt.Sprintf("%s retransmitted it to %s at %s, after the loss of %s",
			t.Src, t.Dest, report.Seconds(t.Written), report.Plural(lost, "message", "messages"))
	}
	return fmt.Sprintf("%s held it for %s before sending it to %s at %s", t.Src, Short(t.Written-had.At), t.Dest,
		report.Seconds(t.Written))
}

// linkEnds is a link from a node that had the value to one that never did.
type linkEnds struct{ src, dest string }

// linksMax is the maximum number of links that are proposed as causes.
const linksMax = 8

// brokenLinks returns the links on which the value may have got stuck. Links
// that attempted a transfer come first. Ties are broken by distance from the
// node that is missing the value, and then by how early the sender had the
// value. next maps each receiver to the next node on the way to the one that is missing the value.
func (m *absence) brokenLinks() (all []linkEnds, next map[string]string) {
	tried := make(map[linkEnds]time.Duration) // the time of the first transfer on each link
	for _, t := range slices.Backward(m.Transfers) {
		tried[linkEnds{t.Src, t.Dest}] = t.Sent
	}

	had := make(map[string]time.Duration)
	for _, a := range slices.Backward(m.Learned) {
		had[a.Node] = a.At
	}

	// Search backwards from the node, through the nodes that never had the value.
	depth := map[string]int{m.node: 0}
	next = make(map[string]string)
	for queue := []string{m.node}; len(queue) > 0; queue = queue[1:] {
		for _, src := range m.Nodes {
			_, holds := had[src]
			_, visited := depth[src]
			switch {
			case !m.links[src][queue[0]]:
			case holds:
				all = append(all, linkEnds{src, queue[0]})
			case !visited:
				depth[src] = depth[queue[0]] + 1
				next[src] = queue[0]
				queue = append(queue, src)
			}
		}
	}

	if len(m.links[m.origin]) == 0 && len(m.links) > 0 { // The origin stopped before it had sent anything.
		all = append(all, linkEnds{m.origin, m.node})
	}

	first := func(l linkEnds) (untried int, at time.Duration) {
		if at, known := tried[l]; known {
			return 0, at
		}
		return 1, had[l.src]
	}
	slices.SortStableFunc(all, func(a, b linkEnds) int {
		untriedA, atA := first(a)
		untriedB, atB := first(b)
		return cmp.Or(untriedA-untriedB, depth[a.dest]-depth[b.dest], cmp.Compare(atA, atB))
	})
	return all[:min(len(all), linksMax)], next
}
