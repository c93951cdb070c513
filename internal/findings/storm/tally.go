package storm

import (
	"cmp"
	"hash/maphash"
	"maps"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/cluster/network"
	"eddy/workload"
	"eddy/workload/history"
)

// Traffic counts as mere repetition if at least repeatsMin messages, and at least three quarters of all messages, are
// copies of a message that was sent copiesMin times or more. Replies to these copies are not counted.
const (
	repeatsMin = 50_000
	copiesMin  = 50
)

// If the nodes have logged verboseBytes, which takes up to ten seconds of CPU time, verboseRepeatsMin copies suffice.
// One message must then have more copies than there were operations, and the logs must average verboseBytesPerMessage,
// which is more than a library writes that merely logs each message.
const (
	verboseBytes           = 128 << 20
	verboseBytesPerMessage = 1024
	verboseRepeatsMin      = 1000
)

// Two intervals count as the same if they differ by at most 1/timerTolerance.
const timerTolerance = 10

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
	since, now time.Duration // when the tally began, and when the last message was sent
	sent       int
	logged     int // number of bytes that the nodes have logged
	writes     *writes
	operations int // number of operations that clients have started
	flows      map[flowKey]*flow

	seed      maphash.Seed // Only the equality of hashes matters, so a random seed does not affect the result.
	contents  map[uint64]*content
	awaited   map[requestKey][]*content // requests without a reply; a node that forwards a body reuses its msg_id
	open      int                       // the number of requests in awaited
	forgotten bool                      // awaited has overflowed, so the counts of replies are too low
	compared  int                       // number of messages, excluding replies to awaited requests
	repeats   int                       // number of compared messages whose content was sent at least copiesMin times
	toStores  int                       // number of those that were sent to a service
	most      int                       // the largest number of copies of one content
	stuck     int                       // the most consecutive rejections of a cas that found the same value in one key
	requests  int                       // number of compared messages that are not replies
	copies    int                       // number of those that are equal to an earlier one
	timed     int                       // number of those that came at the same interval as the previous copy
	rejected  map[rejectionKind]*rejections

	futile  int // number of futile retries in all flows; see addRetry
	excused int // number of those before the end of the last fault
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

// flow counts the messages of one type on one link.
type flow struct {
	flowKey
	order                 int // the number of flows created before this one; used to break ties
	count, bytes, largest int
	instant               int // number of messages that were sent at the same time as the previous one
	futile                int // number of futile retries; see addRetry
	span                  span
	isReply               bool
}

type requestKey struct{ src, dest, msgID string }

// content counts the messages on one link that are equal except for their msg_id.
type content struct {
	flowKey
	order int // the number of messages compared before the first copy; used to break ties
	count int
	span  span
	body  uint64 // hash of the message without its link

	interval  time.Duration // between the last two copies
	timed     int           // number of copies that came at the same interval as the previous one
	isRequest bool          // whether the message has a msg_id

	highestID  int64 // the highest msg_id of a copy
	renumbered int   // number of copies with a higher msg_id than any before

	// These fields are set once count has reached copiesMin.
	example string
	began   int // the number of messages compared by then; an earlier stray copy hardly affects it

	isReply  bool
	storeKey string // the "key" field of a request to a service, in canonical form

	replies  int
	reply    string // describes the replies if they are all of one kind
	mixed    bool   // the replies are of several kinds
	rejected int    // number of replies that are errors
	failing  int    // number of those since the last reply that was not an error
	futile   bool   // whether a copy was a futile retry; example is then set too

	current, longest streak // equal replies to a read of a store
}

// streak describes successive replies that have the same value.
type streak struct {
	hash  uint64 // hash of the value
	count int
	span  span
	value string // abbreviated; set once count has reached copiesMin
}

func newTally(now time.Duration, w *writes) *tally {
	return &tally{
		since:    now,
		writes:   w,
		seed:     maphash.MakeSeed(),
		flows:    make(map[flowKey]*flow),
		contents: make(map[uint64]*content),
		awaited:  make(map[requestKey][]*content),
		rejected: make(map[rejectionKind]*rejections),
	}
}

// add counts a message in its flow, and either as a reply to an awaited request or as a copy of its content.
func (t *tally) add(now time.Duration, m *network.Message) {
	t.now = now
	t.sent++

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
	onlyRefers := msgID == nil && inReplyTo != nil && string(inReplyTo) != "0" && string(inReplyTo) != "null"
	isReply := strings.HasSuffix(name, "_ok") || name == "error" || onlyRefers
	t.addToFlow(key, len(m.Body), isReply)
	if m.Packet { // The body of a packet does not show the data that it carries.
		return
	}

	if c := t.repliedTo(requestKey{m.Dest, m.Src, string(inReplyTo)}); c != nil {
		t.addReply(c, key.typ, m.Body)
		return
	}

	body := h.Sum64()
	h.WriteString(m.Src + " " + m.Dest)
	c := t.addContent(h.Sum64(), key, m.Body)
	c.body = body
	c.isReply = isReply
	c.isRequest = msgID != nil
	if c.isRequest {
		if id, err := strconv.ParseInt(string(msgID), 10, 64); err == nil && id > c.highestID {
			c.highestID = id
			c.renumbered++
		}
	}

	if !isReply {
		t.requests++
		t.copies += min(1, c.count-1)
		t.addRetry(c, m.Body)
	}
	if c.count == 1 && wire.IsService(m.Dest) && storeKey != nil {
		c.storeKey = history.Canonical(storeKey)
	}

	if msgID != nil {
		t.await(requestKey{m.Src, m.Dest, string(msgID)}, c)
	}
}

// await notes a request that has no reply yet. If there are too many of those, it forgets the earlier ones.
func (t *tally) await(request requestKey, c *content) {
	if t.open == entriesMax {
		clear(t.awaited)
		t.open = 0
		t.forgotten = true
	}
	t.awaited[request] = append(t.awaited[request], c)
	t.open++
}

// repliedTo removes the oldest awaited request with a key and returns its content, or nil if there is none.
func (t *tally) repliedTo(request requestKey) *content {
	queue := t.awaited[request]
	if len(queue) == 0 {
		return nil
	}

	t.awaited[request] = queue[1:]
	t.open--
	if len(queue) == 1 {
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

	if f.count > 0 && f.span.last == t.now {
		f.instant++
	}
	f.span.last = t.now
	f.count++
	f.bytes += bytes
	f.largest = max(f.largest, bytes)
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
	interval := t.now - c.span.last
	if interval > 0 && (interval-c.interval).Abs() <= interval/timerTolerance {
		c.timed++
		t.timed++
	}
	c.span.last = t.now
	c.count++
	c.interval = interval
	t.most = max(t.most, c.count)

	before := t.repeats
	switch {
	case c.count == copiesMin:
		t.repeats += copiesMin
		c.example = jsontext.Abbreviate(body, exampleBytesMax)
		c.began = t.compared
	case c.count > copiesMin:
		t.repeats++
	}
	if wire.IsService(key.dest) {
		t.toStores += t.repeats - before
	}
	return c
}

// servesOperations reports whether the repeated messages are requests to stores, and none has more copies than there
// were operations. Each copy may then serve a different operation, as when every read sums the same keys. A loop soon
// outnumbers the operations, especially if the clients wait for it.
func (t *tally) servesOperations() bool {
	return t.most <= t.operations+openMax && t.toStores > 0 && 4*t.toStores >= 3*t.repeats
}

func (t *tally) addReply(c *content, typ string, body []byte) {
	reply := "answered with " + typ
	if typ == "error" {
		e := workload.ParseError(workload.ParseReply(body))
		text := e.Text
		e.Code = e.Code[:min(len(e.Code), nameBytesMax)]
		e.Text = nil
		err := e.Error()

		reply = "rejected with " + err
		c.rejected++
		c.failing++
		t.addRejection(c, err, text)
	} else {
		t.addSuccess(c)
	}

	if c.replies > 0 && reply != c.reply {
		c.mixed = true
	}
	c.replies++
	c.reply = reply

	if c.storeKey == "" || typ != "read_ok" {
		c.current = streak{}
		return
	}

	value := jsontext.Field(body, "value")
	if hash := maphash.Bytes(t.seed, value); c.current.count == 0 || hash != c.current.hash {
		c.current = streak{hash: hash, span: span{first: t.now}}
	}
	c.current.count++
	c.current.span.last = t.now
	if c.current.count == copiesMin {
		c.current.value = bothEnds(value)
	}
	if c.current.count > c.longest.count {
		c.longest = c.current
	}
}

// isVerbose reports whether the nodes log so much while they repeat a message that their logs count as work.
func (t *tally) isVerbose(factor float64) bool {
	return float64(t.logged) >= factor*verboseBytes && t.logged/verboseBytesPerMessage >= t.sent &&
		float64(t.repeats) >= factor*verboseRepeatsMin && t.most > t.operations+openMax
}
