package storm

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/workload/report"
)

// String returns a phrase that names the span. It rounds outwards, so that the stated period contains the whole span.
func (s span) String() string {
	if s.first == s.last {
		return "while virtual time stood still at " + report.Seconds(s.first)
	}

	from := s.first.Truncate(time.Millisecond)
	to := (s.last + time.Millisecond - 1).Truncate(time.Millisecond)
	return fmt.Sprintf("between %s and %s", report.Seconds(from), report.Seconds(to))
}

// String returns a phrase about the number of messages. It mentions bytes only if they add much to the cost.
func (s size) String() string {
	text := "at least " + report.Plural(s.messages, "message", "messages")
	least := max(1<<20, s.messages*plainBytes)

	var parts []string
	if s.bytes > least {
		parts = append(parts, fmt.Sprintf("%d MiB of bodies", s.bytes>>20))
	}
	if s.logged > least {
		parts = append(parts, fmt.Sprintf("%d MiB of logs", s.logged>>20))
	}

	if len(parts) == 0 {
		return text
	}
	return text + " (with at least " + strings.Join(parts, " and ") + ")"
}

// repetition describes the message that drives a storm, and its replies. If it has no more copies than there were
// operations, each copy may serve a different request. Unless the message also keeps returning to its sender,
// repetition then describes the futile retries or the work per operation instead.
func (t *tally) repetition(noLatency bool) *Storm {
	top := t.leader()
	if top == nil {
		return t.volume()
	}

	c := t.driver(top)
	returned, during := t.returned(c)
	mayServeOperations := c.count <= t.operations+openMax && returned < copiesMin
	if c.count < copiesMin || mayServeOperations {
		return cmp.Or(t.retryLoops(), t.volume())
	}

	rejected := t.mostRejected(top.src, top.count)
	if first := t.earlierLoop(c); first != nil {
		c = first
		rejected = t.mostRejected(first.src, first.count)
		if rejected != nil && rejected.keys[c.storeKey] == nil {
			rejected = nil
		}
	}

	s := t.repeated(c)
	switch {
	case noLatency && !s.Instant && wire.IsNode(c.dest) && c.span.last > c.span.first:
		// Every node may have a timer that sends this message, so the copies that return do not show an echo.
		rate := float64(c.count-1) / (c.span.last - c.span.first).Seconds()
		s.Text += fmt.Sprintf(". That is about %s copies per second", report.Grouped(int(math.Round(rate))))
	case returned >= copiesMin:
		s.Text += fmt.Sprintf(". Other nodes sent that same message to %s at least %s times %s",
			c.src, report.Grouped(returned), during)
	}

	switch {
	case rejected == nil:
		s.Text += t.stored(c)
	case rejected.flowKey == c.flowKey && !c.mixed && c.reply == "rejected with "+rejected.err:
		s.Text += rejected.details(c.storeKey) + t.stored(c)
	case wire.IsService(c.dest):
		// If the node's other requests are rejected, the repeated message may be the harmless part of its loop.
		key := ""
		if c != top {
			key = c.storeKey
		}
		s.Text = rejected.describe(key) + ". " + s.Text + t.stored(c)
		if c.reply == "answered with read_ok" {
			s.Example = ""
		}
	default:
		s.Text += ". " + rejected.describe("")
	}

	if c != top {
		s.Text += ". " + t.describe(top)
		if c.storeKey != "" { // Otherwise top is only a side effect of c.
			s.Text += t.stored(top)
		}
	}
	if t.isVerbose(1) {
		s.Text += fmt.Sprintf(". The nodes logged at least %d MiB %s", t.logged>>20, span{t.since, t.now})
	}
	return s
}

// repeated returns a storm that consists of the copies of c.
func (t *tally) repeated(c *content) *Storm {
	return &Storm{
		Text:    t.describe(c),
		Node:    c.node(),
		Example: c.quote(),
		Instant: t.isInstant(c),
		Summary: fmt.Sprintf("%s kept sending the same %s to %s", c.src, c.name(), c.dest),
	}
}

// name returns the type of a message, with its key if it is a request to a store.
func (c *content) name() string {
	if c.storeKey == "" {
		return c.typ
	}
	return c.typ + " of key " + keyName(c.storeKey)
}

// quote returns the text of the repeated message. If the receiver is a node and most copies had a new msg_id, it adds
// a remark about that, because the node may rely on that field to recognise a duplicate.
func (c *content) quote() string {
	if 2*c.renumbered > c.count && wire.IsNode(c.dest) {
		return c.example + ", although its msg_id changes"
	}
	return c.example
}

// describe returns a clause about the copies of a message and their replies.
func (t *tally) describe(c *content) string {
	text := fmt.Sprintf("%s sent the same %s to %s at least %s times %s",
		c.src, c.name(), c.dest, report.Grouped(c.count), c.span)
	switch {
	case c.replies == 0 && c.isRequest && 2*c.timed > c.count:
		text += t.missingReplies(c)
	case c.replies == 0 && !c.isReply:
		text += t.unlinkedReplies(c)
	case c.mixed || c.replies == 0 || c.replies < min(copiesMin, c.count/2):
	case c.replies == c.count && !t.forgotten:
		text += ", and each was " + c.reply
	case c.count-c.replies <= c.count/100 && !t.forgotten: // The last copies are still in flight.
		text += ", and nearly all were " + c.reply
	default:
		text += fmt.Sprintf(", and at least %s of them were %s", report.Grouped(c.replies), c.reply)
	}
	return text
}

// unlinkedReplies returns a clause about acknowledgements that match the copies of a message by their type and number,
// although they do not name a request. It returns "" if there are none.
func (t *tally) unlinkedReplies(c *content) string {
	acks := t.flows[flowKey{c.dest, c.src, c.typ + "_ok"}]
	if acks == nil || 2*acks.count < c.count {
		return ""
	}
	return fmt.Sprintf(", and %s sent back at least %s of type %s %s",
		c.dest, report.Plural(acks.count, "message", "messages"), acks.typ, acks.span)
}

// missingReplies returns a clause about a request that is repeated at regular intervals, if its receiver hardly ever
// replies to its sender. Otherwise it returns "".
func (t *tally) missingReplies(c *content) string {
	replies := 0
	for key, f := range t.flows {
		if f.isReply && key.src == c.dest && key.dest == c.src {
			replies += f.count
		}
	}
	f := t.flows[c.flowKey]
	if f == nil || 10*replies > f.count {
		return ""
	}

	few := "no reply"
	if replies > 0 {
		few = "only " + report.Plural(replies, "reply", "replies")
	}
	return fmt.Sprintf(", at regular intervals. Since %s, %s had sent back %s for %s requests of that type",
		report.Seconds(t.since), c.dest, few, report.Grouped(f.count))
}

// stored returns sentences about the key that a request to a store names, each preceded by a full stop: the value that
// reads kept returning the longest, and the last write.
func (t *tally) stored(c *content) (text string) {
	if c.storeKey == "" {
		return ""
	}
	if r := c.longest; r.count >= copiesMin {
		text = fmt.Sprintf(". At least %s successive replies to it, %s, had the value %s",
			report.Grouped(r.count), r.span, r.value)
	}
	if 2*c.rejected < c.count && text == "" {
		return ""
	}
	return text + ". " + t.writes.describe(c.dest, c.storeKey)
}

// bothEnds returns a value as it is shown to the user. Of a long value it keeps the beginning and the end, where a list
// has its latest entries.
func bothEnds(value []byte) string {
	const head, tail = 60, 120
	text := string(value)
	if len(text) > head+tail {
		text = text[:head] + "…" + text[len(text)-tail:]
	}
	return report.Printable(strings.ToValidUTF8(text, ""))
}

// keyName returns the key of a store as it is shown to the user.
func keyName(key string) string {
	return report.Printable(jsontext.Abbreviate([]byte(key), nameBytesMax))
}

// describe returns a clause about the number of messages in the flow.
func (f *flow) describe() string {
	return fmt.Sprintf("%s sent at least %s of type %s to %s %s",
		f.src, report.Plural(f.count, "message", "messages"), f.typ, f.dest, f.span)
}

// summary is like describe, but has no counts or times.
func (f *flow) summary() string {
	return fmt.Sprintf("%s kept sending messages of type %s to %s", f.src, f.typ, f.dest)
}

// volume describes a storm in which no single message stands out.
func (t *tally) volume() *Storm {
	top := t.busiest(false)
	operations := report.Plural(t.operations, "operation", "operations")
	text := fmt.Sprintf("the nodes and services sent each other at least %s messages %s, "+
		"while the clients began about %s. %s",
		report.Grouped(t.sent), span{t.since, t.now}, operations, top.describe())

	s := &Storm{Node: top.node(), Summary: top.summary(), PerOperation: true, Text: text}
	if r := t.mostRejected(top.src, top.count); r != nil {
		s.Text += t.rejectionsBeside(top, r)
		s.PerOperation = false
	}
	return s
}

// rejectionsBeside returns sentences about rejections that follow a sentence about the flow f.
func (t *tally) rejectionsBeside(f *flow, r *rejections) string {
	if r.flow != f {
		return ". " + r.describe("")
	}
	return fmt.Sprintf(". %s rejected at least %s of those with %s%s",
		r.dest, report.Grouped(r.total), r.err, r.details(""))
}

// updatesBeside returns a sentence, preceded by a full stop, if f consists of reads of a store that has acknowledged at
// least half as many updates of the same node. The node is then not merely polling. Otherwise it returns "".
func (t *tally) updatesBeside(f *flow) string {
	if f.typ != "read" || !wire.IsService(f.dest) {
		return ""
	}

	for _, typ := range []string{"cas", "write"} {
		if acks := t.flows[flowKey{f.dest, f.src, typ + "_ok"}]; acks != nil && 2*acks.count >= f.count {
			return fmt.Sprintf(". It also sent %s at least %s %s requests that succeeded, "+
				"while the clients began about %s",
				f.dest, report.Grouped(acks.count), typ, report.Plural(t.operations, "operation", "operations"))
		}
	}
	return ""
}
