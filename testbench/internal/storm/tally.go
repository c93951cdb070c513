package storm

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"maps"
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
	since       time.Duration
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
	top       *content                  // the most frequent content
}

type flowKey struct{ src, dest, typ string }

// node returns the sender, or the receiver if the sender is a service.
func (k flowKey) node() string {
	if wire.IsService(k.src) {
		return k.dest
	}
	return k.src
}

// flow counts the messages of one type on one link.
type flow struct {
	flowKey
	order                 int // the number of flows created before this one; used to break ties
	count, bytes, largest int
}

type requestKey struct{ src, dest, msgID string }

// content counts the messages on one link that are equal except for their msg_id.
type content struct {
	flowKey
	order   int // the number of messages compared before the first copy; used to break ties
	count   int
	body    uint64 // hash of the message without its link
	example string // set once count has reached copiesMin

	replies int
	reply   string // describes the replies if they are all of one kind
	mixed   bool   // the replies are of several kinds
}

func newTally(now time.Duration) *tally {
	return &tally{since: now, seed: maphash.MakeSeed(), flows: make(map[flowKey]*flow),
		contents: make(map[uint64]*content), awaited: make(map[requestKey][]*content)}
}

func (t *tally) add(m *network.Message) {
	t.sent, t.bytes = t.sent+1, t.bytes+len(m.Body)
	var h maphash.Hash
	h.SetSeed(t.seed)
	var typ, msgID, inReplyTo []byte
	for field := jsontext.In(m.Body); field.Next(); {
		switch string(field.Name) {
		case "msg_id":
			msgID = field.Value
			continue
		case "type":
			typ = field.Value
		case "in_reply_to":
			inReplyTo = field.Value
		}
		h.Write(field.Name)
		h.Write(field.Value)
	}
	name, _ := jsontext.Text(typ)
	key := flowKey{m.Src, m.Dest, cmp.Or(jsontext.Abbreviate([]byte(name), nameBytesMax), "message")}
	t.addToFlow(key, len(m.Body))
	if m.Packet { // The body of a packet does not show the data that it carries.
		return
	}
	if c := t.answered(requestKey{m.Dest, m.Src, string(inReplyTo)}); c != nil {
		c.addReply(key.typ, m.Body)
		return
	}
	body := h.Sum64()
	h.WriteString(m.Src + " " + m.Dest)
	c := t.addContent(h.Sum64(), key, m.Body)
	c.body = body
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

func (t *tally) addToFlow(key flowKey, bytes int) {
	f := t.flows[key]
	if f == nil {
		if len(t.flows) == entriesMax {
			return
		}
		f = &flow{flowKey: key, order: len(t.flows)}
		t.flows[key] = f
	}
	f.count, f.bytes, f.largest = f.count+1, f.bytes+bytes, max(f.largest, bytes)
}

func (t *tally) addContent(hash uint64, key flowKey, body []byte) *content {
	c := t.contents[hash]
	if c == nil {
		if len(t.contents) >= entriesMax { // Few contents can have many copies, so this frees most entries.
			maps.DeleteFunc(t.contents, func(_ uint64, c *content) bool { return c.count < copiesMin })
		}
		c = &content{flowKey: key, order: t.compared}
		t.contents[hash] = c
	}
	t.compared++
	switch c.count++; {
	case c.count == copiesMin:
		t.repeats, c.example = t.repeats+copiesMin, jsontext.Abbreviate(body, exampleBytesMax)
	case c.count > copiesMin:
		t.repeats++
	}
	if t.top == nil || c.count > t.top.count {
		t.top = c
	}
	return c
}

func (c *content) addReply(typ string, body []byte) {
	reply := "answered with " + typ
	if typ == "error" {
		e := workload.ParseError(workload.ParseReply(body))
		e.Code, e.Text = e.Code[:min(len(e.Code), nameBytesMax)], nil
		reply = "rejected with " + e.Error()
	}
	c.mixed = c.mixed || c.replies > 0 && reply != c.reply
	c.replies, c.reply = c.replies+1, reply
}

func (t *tally) onlyRepeats(factor float64) bool {
	return float64(t.repeats) >= factor*repeatsMin && 4*t.repeats >= 3*t.compared
}

// driver returns the most frequent content, unless that is a request to a service from a node which was itself sent
// at least half as many repeated messages by nodes. In that case it returns the most frequent of those messages,
// because a node that uses a store for each message repeats its requests only as a side effect.
func (t *tally) driver() *content {
	if !wire.IsService(t.top.dest) {
		return t.top
	}
	var top *content
	received := 0
	for _, c := range t.contents {
		if c.dest != t.top.src || !wire.IsNode(c.src) || c.count < copiesMin {
			continue
		}
		if received += c.count; top == nil || cmp.Or(c.count-top.count, top.order-c.order) > 0 {
			top = c
		}
	}
	if top == nil || 2*received < t.top.count || top.count <= t.operations+openMax {
		return t.top
	}
	return top
}

// returned counts the copies of a message between nodes that other nodes sent to its sender.
func (t *tally) returned(c *content) (copies int) {
	for _, other := range t.contents {
		if other.body == c.body && other.dest == c.src && other.src != c.src {
			copies += other.count
		}
	}
	return copies
}

// repetition describes the message that drives a storm, and its replies. If it has no more copies than there were
// operations, each copy may serve a different request. Unless the message also keeps returning to its sender,
// repetition then describes the work per operation instead.
func (t *tally) repetition(now time.Duration) *Storm {
	c := t.driver()
	returned := t.returned(c)
	if c.count <= t.operations+openMax && returned < copiesMin {
		top := t.busiest(false)
		return &Storm{Node: top.node(), PerOperation: true, Text: fmt.Sprintf(
			"the nodes and services sent %s messages for %s operations %s. Of these, %s sent %s of type %s to %s",
			report.Grouped(t.sent), report.Grouped(t.operations), period(now-t.since), top.src, report.Grouped(top.count),
			top.typ, top.dest)}
	}
	text := fmt.Sprintf("%s sent the same %s to %s %s times %s", c.src, c.typ, c.dest, report.Grouped(c.count),
		period(now-t.since))
	switch open := c.count - c.replies; {
	case t.forgotten || c.mixed || c.replies == 0:
	case open == 0:
		text += ", and each was " + c.reply
	case 100*open <= c.count:
		text += fmt.Sprintf(", and each was %s, except for %s without a reply so far", c.reply, report.Grouped(open))
	default:
		text += fmt.Sprintf(", and %s of them were %s", report.Grouped(c.replies), c.reply)
	}
	others := t.repeats - c.count
	if returned >= copiesMin {
		text += fmt.Sprintf(". Other nodes sent that same message to %s %s times", c.src, report.Grouped(returned))
	}
	if top := t.top; top != c {
		text += fmt.Sprintf(". %s also sent the same %s to %s %s times", top.src, top.typ, top.dest, report.Grouped(top.count))
		others -= top.count
	}
	if others > 0 {
		text += fmt.Sprintf(". Other messages were repeated %s times", report.Grouped(others))
	}
	return &Storm{Text: text, Node: c.node(), Example: c.example}
}

// busiest returns the flow with the most messages or bytes, or nil if there is none.
func (t *tally) busiest(byBytes bool) (top *flow) {
	size := func(f *flow) int {
		switch {
		case byBytes:
			return f.bytes
		case wire.IsService(f.src): // A service only sends replies, and the requests are more informative.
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
