package storm

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"maps"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/testbench/cluster/network"
	"eddy/workload"
	"eddy/workload/report"
)

// Traffic counts as mere repetition if at least repeatsMin messages, and at least three quarters of all messages, are
// copies of a message that was sent copiesMin times or more. Replies to these copies are not counted.
const (
	repeatsMin = 50_000
	copiesMin  = 50
)

// openMax is a margin for the operations that were already in flight when a tally began.
const openMax = copiesMin / 2

// These constants limit the memory that a tally uses and the length of the text that it quotes.
const (
	entriesMax      = 1 << 16
	nameBytesMax    = 40
	exampleBytesMax = 160
)

// tally counts the messages that were sent since a run began to overspend.
type tally struct {
	since, now  time.Duration // when the tally began, and when the last message was sent
	sent, bytes int
	operations  int // number of operations that clients have started
	flows       map[flowKey]*flow

	seed      maphash.Seed // Only the equality of hashes matters, so a random seed does not affect the result.
	contents  map[uint64]*content
	awaited   map[requestKey][]*content // requests without a reply; a node that forwards a body reuses its msg_id
	open      int                       // the number of requests in awaited
	forgotten bool                      // awaited has overflowed, so the counts of replies are too low
	compared  int                       // number of messages, excluding replies to awaited requests
	repeats   int                       // number of compared messages whose content was sent at least copiesMin times
	requests  int                       // number of compared messages that are not replies
	rejected  map[rejectionKind]*rejections
}

type flowKey struct{ src, dest, typ string }

// node returns the sender, or the receiver if the sender is a service.
func (k flowKey) node() string {
	if wire.IsService(k.src) {
		return k.dest
	}
	return k.src
}

// span holds the times of the first and the last of some messages.
type span struct{ first, last time.Duration }

// describe returns a phrase about the length of the span, preceded by a space. If the messages ended well before now,
// it also says when.
func (s span) describe(now time.Duration) string {
	text := " " + period(s.last-s.first)
	if now-s.last > max(time.Millisecond, (s.last-s.first)/10) {
		text += ", ending at " + report.Seconds(s.last)
	}
	return text
}

// flow counts the messages of one type on one link.
type flow struct {
	flowKey
	order                 int // the number of flows created before this one; used to break ties
	count, bytes, largest int
	span                  span
	isReply               bool
	untracked             bool // some of the messages answered a request, so replies to them have not been counted
}

type requestKey struct{ src, dest, msgID string }

// content counts the messages on one link that are equal except for their msg_id.
type content struct {
	flowKey
	order   int // the number of messages compared before the first copy; used to break ties
	count   int
	span    span
	body    uint64 // hash of the message without its link
	example string // set once count has reached copiesMin

	isReply  bool
	storeKey string // the "key" field of a request to a service

	replies int
	reply   string // describes the replies if they are all of one kind
	mixed   bool   // the replies are of several kinds
}

func newTally(now time.Duration) *tally {
	return &tally{since: now, seed: maphash.MakeSeed(), flows: make(map[flowKey]*flow),
		contents: make(map[uint64]*content), awaited: make(map[requestKey][]*content),
		rejected: make(map[rejectionKind]*rejections)}
}

func (t *tally) add(now time.Duration, m *network.Message) {
	t.now, t.sent, t.bytes = now, t.sent+1, t.bytes+len(m.Body)
	var h maphash.Hash
	h.SetSeed(t.seed)
	var typ, msgID, inReplyTo, storeKey []byte
	for field := jsontext.In(m.Body); field.Next(); {
		switch string(field.Name) {
		case "msg_id":
			msgID = field.Value
			continue
		case "type":
			typ = field.Value
		case "in_reply_to":
			inReplyTo = field.Value
		case "key":
			storeKey = field.Value
		}
		h.Write(field.Name)
		h.Write(field.Value)
	}
	name, _ := jsontext.Text(typ)
	key := flowKey{m.Src, m.Dest, cmp.Or(jsontext.Abbreviate([]byte(name), nameBytesMax), "message")}
	// Some libraries put an in_reply_to of 0 or null into every message.
	isReply := strings.HasSuffix(name, "_ok") || name == "error" ||
		msgID == nil && inReplyTo != nil && string(inReplyTo) != "0" && string(inReplyTo) != "null"
	t.addToFlow(key, len(m.Body), isReply)
	if m.Packet { // The body of a packet does not show the data that it carries.
		return
	}
	if c := t.answered(requestKey{m.Dest, m.Src, string(inReplyTo)}); c != nil {
		t.addReply(c, key.typ, m.Body)
		if f := t.flows[key]; f != nil && msgID != nil {
			f.untracked = true
		}
		return
	}
	body := h.Sum64()
	h.WriteString(m.Src + " " + m.Dest)
	c := t.addContent(h.Sum64(), key, m.Body)
	c.body, c.isReply = body, isReply
	if !isReply {
		t.requests++
	}
	if c.count == 1 && wire.IsService(m.Dest) {
		c.storeKey = jsontext.Abbreviate(storeKey, nameBytesMax)
	}
	if msgID != nil {
		if t.open == entriesMax {
			clear(t.awaited)
			t.open, t.forgotten = 0, true
		}
		request := requestKey{m.Src, m.Dest, string(msgID)}
		t.awaited[request], t.open = append(t.awaited[request], c), t.open+1
	}
}

// answered removes the oldest awaited request with a key and returns its content, or nil if there is none.
func (t *tally) answered(request requestKey) *content {
	queue := t.awaited[request]
	if len(queue) == 0 {
		return nil
	}
	if t.awaited[request], t.open = queue[1:], t.open-1; len(queue) == 1 {
		delete(t.awaited, request)
	}
	return queue[0]
}

func (t *tally) addToFlow(key flowKey, bytes int, isReply bool) {
	f := t.flows[key]
	if f == nil {
		if len(t.flows) == entriesMax {
			return
		}
		f = &flow{flowKey: key, order: len(t.flows), isReply: isReply, span: span{first: t.now}}
		t.flows[key] = f
	}
	f.span.last = t.now
	f.count, f.bytes, f.largest = f.count+1, f.bytes+bytes, max(f.largest, bytes)
}

func (t *tally) addContent(hash uint64, key flowKey, body []byte) *content {
	c := t.contents[hash]
	if c == nil {
		if len(t.contents) >= entriesMax { // Few contents can have many copies, so this frees most entries.
			maps.DeleteFunc(t.contents, func(_ uint64, c *content) bool { return c.count < copiesMin })
		}
		c = &content{flowKey: key, order: t.compared, span: span{first: t.now}}
		t.contents[hash] = c
	}
	t.compared++
	c.span.last = t.now
	switch c.count++; {
	case c.count == copiesMin:
		t.repeats, c.example = t.repeats+copiesMin, jsontext.Abbreviate(body, exampleBytesMax)
	case c.count > copiesMin:
		t.repeats++
	}
	return c
}

func (t *tally) addReply(c *content, typ string, body []byte) {
	reply := "answered with " + typ
	if typ == "error" {
		e := workload.ParseError(workload.ParseReply(body))
		text := e.Text
		e.Code, e.Text = e.Code[:min(len(e.Code), nameBytesMax)], nil
		err := e.Error()
		reply = "rejected with " + err
		t.addRejection(c, err, text)
	}
	c.mixed = c.mixed || c.replies > 0 && reply != c.reply
	c.replies, c.reply = c.replies+1, reply
}

func (t *tally) onlyRepeats(factor float64) bool {
	return float64(t.repeats) >= factor*repeatsMin && 4*t.repeats >= 3*t.compared
}

// mostFrequent returns the content with the most copies among those that are accepted, or nil if there is none. It also
// returns the total number of their copies.
func (t *tally) mostFrequent(accept func(c *content) bool) (top *content, copies int) {
	for _, c := range t.contents {
		if !accept(c) {
			continue
		}
		if copies += c.count; top == nil || cmp.Or(c.count-top.count, top.order-c.order) > 0 {
			top = c
		}
	}
	return top, copies
}

// repliesDrive reports whether replies far outnumber the other messages, as they do if nodes reply to replies.
// Otherwise a reply is merely the effect of a request, however often it repeats.
func (t *tally) repliesDrive() bool { return 4*t.requests < t.compared }

// leader returns the most frequent content. That is a reply only if replies drive the storm.
func (t *tally) leader() *content {
	top, _ := t.mostFrequent(func(c *content) bool { return !c.isReply || t.repliesDrive() })
	return top
}

// driver returns top, unless that is a request to a service from a node which was itself sent at least half as many
// repeated requests by nodes. In that case it returns the most frequent of those requests, because a node that uses a
// store for each message repeats its requests only as a side effect.
func (t *tally) driver(top *content) *content {
	if !wire.IsService(top.dest) {
		return top
	}
	cause, received := t.mostFrequent(func(c *content) bool {
		return c.dest == top.src && wire.IsNode(c.src) && c.count >= copiesMin && !c.isReply
	})
	if cause == nil || 2*received < top.count || cause.count <= t.operations+openMax {
		return top
	}
	return cause
}

// returned counts the copies of a message between nodes that other nodes sent to its sender. It also returns the period
// in which they were sent.
func (t *tally) returned(c *content) (copies int, during span) {
	during.first = t.now
	for _, other := range t.contents {
		if other.body == c.body && other.dest == c.src && other.src != c.src {
			copies += other.count
			during = span{min(during.first, other.span.first), max(during.last, other.span.last)}
		}
	}
	return copies, during
}

// repetition describes the message that drives a storm, and its replies. If it has no more copies than there were
// operations, each copy may serve a different request. Unless the message also keeps returning to its sender,
// repetition then describes the work per operation instead.
func (t *tally) repetition(now time.Duration) *Storm {
	top, when := t.leader(), period(now-t.since)
	if top == nil {
		return t.volume(when)
	}
	c := t.driver(top)
	returned, returnedDuring := t.returned(c)
	if c.count < copiesMin || c.count <= t.operations+openMax && returned < copiesMin {
		return t.volume(when)
	}
	rejected := t.mostRejected(top.src, top.count)
	// If the node's other requests are rejected, the message with the most copies may be the harmless part of its loop.
	if rejected != nil && c == top && wire.IsService(c.dest) && (rejected.flowKey != c.flowKey || c.reply != "rejected with "+rejected.err) {
		s := &Storm{Node: c.node(), Text: rejected.describe(t, rejected.span.describe(now)) + ". " + t.describe(c, c.span.describe(now))}
		if c.reply != "answered with read_ok" {
			s.Example = c.example
		}
		return s
	}
	text, others := t.describe(c, c.span.describe(now)), t.repeats-c.count
	if returned >= copiesMin {
		text += fmt.Sprintf(". Other nodes sent that same message to %s %s times%s", c.src, report.Grouped(returned),
			returnedDuring.describe(now))
	}
	if top != c {
		text += fmt.Sprintf(". %s also sent the same %s to %s %s times", top.src, top.typ, top.dest, report.Grouped(top.count))
		others -= top.count
	}
	switch {
	case rejected == nil:
	case rejected.flowKey == c.flowKey && !c.mixed && c.reply == "rejected with "+rejected.err:
		text += rejected.details(c.storeKey)
	default:
		text += ". " + rejected.describe(t, "")
	}
	if others > 0 {
		text += fmt.Sprintf(". Other messages were repeated %s times", report.Grouped(others))
	}
	return &Storm{Text: text, Node: c.node(), Example: c.example}
}

// describe returns a clause about the copies of a message and their replies. when is inserted after their count.
func (t *tally) describe(c *content, when string) string {
	text := fmt.Sprintf("%s sent the same %s to %s %s times%s", c.src, c.typ, c.dest, report.Grouped(c.count), when)
	switch open := c.count - c.replies; {
	case t.forgotten || c.mixed || c.replies == 0:
	case open == 0:
		text += ", and each was " + c.reply
	case 100*open <= c.count:
		text += fmt.Sprintf(", and each was %s, except for %s without a reply so far", c.reply, report.Grouped(open))
	default:
		text += fmt.Sprintf(", and %s of them were %s", report.Grouped(c.replies), c.reply)
	}
	return text
}

// volume describes a storm in which no single message stands out.
func (t *tally) volume(when string) *Storm {
	top := t.busiest(false)
	s := &Storm{Node: top.node(), PerOperation: true, Text: fmt.Sprintf(
		"the nodes and services sent %s messages for %s operations %s. Of these, %s sent %s of type %s to %s",
		report.Grouped(t.sent), report.Grouped(t.operations), when, top.src, report.Grouped(top.count), top.typ, top.dest)}
	if r := t.mostRejected(top.src, top.count); r != nil {
		s.Text, s.PerOperation = s.Text+t.rejectionsBeside(top, r), false
	}
	return s
}

// rejectionsBeside returns sentences about rejections that follow a sentence about the flow f.
func (t *tally) rejectionsBeside(f *flow, r *rejections) string {
	if r.flow != f {
		return ". " + r.describe(t, "")
	}
	return fmt.Sprintf(". %s rejected %s of those with %s%s", r.dest, r.counted(t), r.err, r.details(""))
}

// busiest returns the flow with the most messages or bytes, or nil if there is none.
func (t *tally) busiest(byBytes bool) (top *flow) {
	size := func(f *flow) int {
		switch {
		case byBytes:
			return f.bytes
		case wire.IsService(f.src), f.isReply && !t.repliesDrive(): // The requests are more informative than their replies.
			return 0
		}
		return f.count
	}
	for _, f := range t.flows {
		if top == nil || cmp.Or(size(f)-size(top), top.order-f.order) > 0 {
			top = f
		}
	}
	return top
}
