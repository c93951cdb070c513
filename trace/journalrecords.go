package trace

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/carriers"
	"eddy/internal/workloadkit/exits"
)

// If the nodes did not record their input, records are made from the network's journal: a message that enters or leaves
// a node becomes a record of its stdin or stdout.
//
// The cause of a reply is its request. The cause of any other message is the last message that the node received,
// unless that arrived more than causeWithin earlier, in which case a timer is assumed to have sent it. A node learns a
// value when it first receives a message that carries it, by the rule of package carriers.
//
// Every delivery has a record, even if its node has exited, because the time of an exit may be only a guess, and the
// first message after it is often its cause. The node learns nothing from such a message, nor from one that it may not
// have survived; see [exits.Doubts].

// causeWithin is the time after the arrival of a message during which it counts as the cause of the node's output.
const causeWithin = 5 * time.Millisecond

// deliveredMax is how many delivered messages are remembered, in case a copy of one arrives.
const deliveredMax = 1 << 16

// searchedBytesMax bounds the bodies that are searched for values.
const searchedBytesMax = 1 << 30

// journalRecords derives records from the lines of the network's journal.
type journalRecords struct {
	run    *Run
	each   func(e *Record) error
	record Record // the current record

	types     *parser                // interns the types of messages
	sent      map[int64]*sentMessage // keyed by the network's sequence number
	delivered []int64
	clocks    map[string]uint64          // the Lamport clock of each node
	received  map[string]receivedMessage // the last message that each node received
	requests  map[requestKey]string      // the names of the requests that have no reply yet
	carriers  *carriers.Rule
	learned   map[string][]bool // for each node, whether it has learned the value with each index
	searched  int64             // total size of the bodies that have been searched for values
	exits     *exits.Tracker
	doubts    *exits.Doubts
}

type sentMessage struct {
	name, typ string
	id        string // its msg_id; empty if it has none
	body      []byte
	clock     uint64
}

// requestKey pairs a request with its reply.
type requestKey struct{ src, dest, msgID string }

func newRequestKey(src, dest, msgID string) requestKey {
	if wire.IsClient(src) {
		dest = "" // A client accepts the reply from any node.
	}
	return requestKey{src, dest, msgID}
}

type receivedMessage struct {
	name string
	at   time.Duration
}

// recordsOfJournal calls each for records made from the network's journal, in the order of time. Unless message is nil,
// it gets each line before the records that are made from it.
func (r *Run) recordsOfJournal(message func(m *Message) error, each func(e *Record) error) (Tally, error) {
	var t Tally
	rule, err := r.Carriers()
	if err != nil {
		return t, err
	}
	doubts, err := r.Doubts()
	if err != nil {
		return t, err
	}

	j := &journalRecords{
		run:      r,
		types:    newParser(),
		sent:     make(map[int64]*sentMessage),
		clocks:   make(map[string]uint64),
		received: make(map[string]receivedMessage),
		requests: make(map[requestKey]string),
		carriers: rule,
		learned:  make(map[string][]bool),
		exits:    exits.NewTracker(r.storedExits()),
		doubts:   doubts,
	}
	j.each = func(e *Record) error {
		t.Records++
		t.Bytes += int64(len(e.Body))
		e.Time = r.began + int64(e.At)
		e.untraced = true
		return each(e)
	}

	err = r.EachMessage(func(m *Message) error {
		if message != nil {
			if err := message(m); err != nil {
				return err
			}
		}
		switch m.Kind {
		case MessageSent:
			return j.addSent(m)
		case MessageReceived:
			return j.addReceived(m)
		}
		delete(j.sent, m.ID)
		return nil
	})
	return t, err
}

// LearnedByMessages calls learned whenever a message first delivers a value to a node. It infers this from the
// network's journal, for nodes that do not log the values they receive. If message is not nil, it is called first, for
// each line of the journal.
func (r *Run) LearnedByMessages(message func(m *Message) error, learned func(e *Record) error) error {
	_, err := r.recordsOfJournal(message, func(e *Record) error {
		if e.Kind != State {
			return nil
		}
		return learned(e)
	})
	return err
}

func (j *journalRecords) addSent(m *Message) error {
	if !wire.IsNode(m.Src) && !wire.IsNode(m.Dest) {
		return nil
	}

	sent := &sentMessage{name: m.Name()}
	var replyTo []byte
	for field := jsontext.In(m.Body); field.Next(); { // A reply may be very large, so scan it only once.
		switch string(field.Name) {
		case "type":
			sent.typ = j.types.name(field.Value)
		case "msg_id":
			sent.id = string(field.Value)
		case "in_reply_to":
			replyTo = field.Value
		}
	}

	if wire.IsNode(m.Dest) {
		sent.body = bytes.Clone(m.Body)
	}
	j.sent[m.ID] = sent
	if !wire.IsNode(m.Src) {
		return nil
	}

	j.clocks[m.Src]++
	sent.clock = j.clocks[m.Src]
	j.record = Record{
		At:    m.At,
		Kind:  Send,
		Node:  m.Src,
		Actor: Stdout,
		Type:  sent.typ,
		Dest:  m.Dest,
		ID:    []byte(sent.name),
		Cause: []byte(j.causeOf(m, replyTo)),
		Body:  m.Body,
		Clock: sent.clock,
	}
	return j.each(&j.record)
}

// causeOf returns the name of the message that caused a node to send m, or "" if a timer did.
func (j *journalRecords) causeOf(m *Message, replyTo []byte) string {
	if replyTo != nil {
		key := newRequestKey(m.Dest, m.Src, string(replyTo))
		if name, open := j.requests[key]; open {
			delete(j.requests, key)
			return name
		}
	}
	if last := j.received[m.Src]; last.name != "" && m.At-last.at <= causeWithin {
		return last.name
	}
	return ""
}

func (j *journalRecords) addReceived(m *Message) error {
	sent := j.sent[m.ID]
	if sent == nil || !wire.IsNode(m.Dest) {
		return nil
	}
	isReceived := j.exits.Deliver(m.Dest, m.At, sent.typ == "init")

	j.clocks[m.Dest] = max(j.clocks[m.Dest], sent.clock) + 1
	j.received[m.Dest] = receivedMessage{sent.name, m.At}
	if sent.id != "" {
		j.requests[newRequestKey(m.Src, m.Dest, sent.id)] = sent.name
	}
	if sent.typ == "init" {
		delete(j.learned, m.Dest)
	}

	j.record = Record{
		At:    m.At,
		Kind:  Receive,
		Node:  m.Dest,
		Actor: Stdin,
		Type:  sent.typ,
		Src:   m.Src,
		ID:    []byte(sent.name),
		Body:  sent.body,
		Clock: j.clocks[m.Dest],
	}
	err := j.each(&j.record)
	if err == nil && isReceived {
		err = j.addLearned(m, sent)
	}

	j.delivered = append(j.delivered, m.ID)
	if len(j.delivered) > deliveredMax {
		delete(j.sent, j.delivered[0])
		j.delivered = j.delivered[1:]
	}
	return err
}

// addLearned records the values that a node receives for the first time.
func (j *journalRecords) addLearned(m *Message, sent *sentMessage) (failed error) {
	values := j.carriers.Values()
	if len(values) == 0 || j.searched > searchedBytesMax {
		return nil
	}
	j.searched += int64(len(sent.body))

	if j.learned[m.Dest] == nil {
		j.learned[m.Dest] = make([]bool, len(values))
	}
	learned := j.learned[m.Dest]
	ofSender := j.learned[m.Src]

	j.carriers.Each(sent.body, func(i int, kind carriers.Kind) {
		if failed != nil || learned[i] || kind == carriers.Other {
			return
		}
		if _, isInDoubt := j.doubts.Of(m.Dest, values[i]); isInDoubt {
			return
		}
		if kind == carriers.Listed {
			senderLearnedIt := ofSender != nil && ofSender[i]
			senderHasIt := senderLearnedIt || wire.IsService(m.Src)
			if !senderHasIt || !j.carriers.Confirmed(m.Dest, values[i], m.At) {
				return
			}
		}

		learned[i] = true
		quoted, _ := json.Marshal(values[i]) // A string can always be encoded.
		j.record = Record{
			At:    m.At,
			Kind:  State,
			Node:  m.Dest,
			Actor: Stdin,
			About: actor.FactLearned,
			Value: inside(quoted),
			Cause: []byte(sent.name),
			Clock: j.clocks[m.Dest],
		}
		failed = j.each(&j.record)
	})
	return failed
}

// Carriers returns the rule that decides which parts of the run's messages carry the clients' values. It is intended
// for Eddy's own analyses. The first call reads the network's journal.
func (r *Run) Carriers() (*carriers.Rule, error) {
	if r.carriers != nil {
		return r.carriers, nil
	}

	rule, err := carriers.Learn(r.Values, func(add carriers.Add) error {
		inFlight := make(map[int64]func())
		return r.EachMessage(func(m *Message) error {
			if m.Kind == MessageSent {
				if arrived := add(m.At, m.Src, m.Dest, m.Body); arrived != nil {
					inFlight[m.ID] = arrived
				}
			} else if arrived := inFlight[m.ID]; arrived != nil && m.Kind == MessageReceived {
				arrived()
				delete(inFlight, m.ID)
			}
			return nil
		})
	})
	if err == nil {
		r.carriers = rule
	}
	return rule, err
}

// Line returns the record as a line of JSON. A record that was derived from the journal is encoded as if a node had
// written it.
func (e *Record) Line() []byte {
	if !e.untraced {
		return e.Raw
	}

	line := struct {
		Time  int64           `json:"time"`
		Event string          `json:"event"`
		Node  string          `json:"node"`
		Actor string          `json:"actor"`
		Type  string          `json:"type,omitempty"`
		ID    string          `json:"id,omitempty"`
		Cause string          `json:"cause,omitempty"`
		Src   string          `json:"src,omitempty"`
		Dest  string          `json:"dest,omitempty"`
		Clock uint64          `json:"clock"`
		About string          `json:"about,omitempty"`
		Value string          `json:"value,omitempty"`
		Body  json.RawMessage `json:"body,omitempty"`
	}{
		Time:  e.Time,
		Event: e.Kind,
		Node:  e.Node,
		Actor: e.Actor,
		Type:  e.Type,
		ID:    string(e.ID),
		Cause: string(e.Cause),
		Src:   e.Src,
		Dest:  e.Dest,
		Clock: e.Clock,
		About: e.About,
		Value: unescaped(e.Value),
		Body:  e.Body,
	}

	text, err := json.Marshal(line)
	if err != nil {
		return []byte(strconv.Quote(err.Error()))
	}
	return text
}

// IsProtocolField reports whether a field of a body belongs to Maelstrom's protocol and therefore holds no client
// values.
func IsProtocolField(name []byte) bool { return carriers.IsProtocolField(name) }
