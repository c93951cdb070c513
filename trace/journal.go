package trace

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/tracemark"
)

// MessageKind is the type of an event in the network's journal.
type MessageKind uint8

// Kinds of network events for a message.
const (
	MessageSent MessageKind = iota
	MessageReceived
	MessageLost
	messagesSampled // from here on only some messages are recorded
)

var messageKinds = map[string]MessageKind{
	"send":    MessageSent,
	"recv":    MessageReceived,
	"lost":    MessageLost,
	"sampled": messagesSampled,
}

// Message is one line of the network's journal. Body is valid only until the callback that received the message
// returns.
type Message struct {
	At   time.Duration // time since the start of the run
	Kind MessageKind
	ID   int64 // sequence number assigned by the network
	Src  string
	Dest string
	Body []byte // the message's body in a send event, and otherwise nil
	Why  string // the reason for a loss: partition, loss or killed
	// Bytes is the length of the body as it was sent, if the journal has only a part of it. Otherwise it is 0.
	Bytes int

	untraced bool   // the nodes recorded nothing, so the name uses the network's sequence number
	name     string // caches the result of Name
}

// EachMessage calls each for every line of the network's journal, in order. It skips invalid lines, but returns an
// error if there are no others.
func (r *Run) EachMessage(each func(m *Message) error) error {
	if r.Messages == "" {
		return nil
	}

	j := r.startJournal()
	for b := range j.batches {
		if err := r.eachOf(b.messages, each); err != nil {
			close(j.stop)
			for range j.batches { // Wait until the file is closed.
			}
			if errors.Is(err, errStop) {
				return nil
			}
			return err
		}
		j.free <- b
	}

	if j.failed == nil && !j.found && j.foreign != "" {
		const example = `{"time":0,"type":"send","id":0,"src":"c0","dest":"n0","body":{}}`
		return fmt.Errorf("%s contains no messages. Its first line is %q: expected lines in eddy's format, such as %s",
			r.Messages, j.foreign, example)
	}
	return j.failed
}

func (r *Run) eachOf(messages []Message, each func(m *Message) error) error {
	for i := range messages {
		m := &messages[i]
		if m.Kind == messagesSampled {
			r.Sampled = min(cmp.Or(r.Sampled, m.At), m.At)
			continue
		}
		m.untraced = r.Inferred()
		if err := each(m); err != nil {
			return err
		}
	}
	return nil
}

// journal reads the network's journal in a goroutine, while the caller works on earlier messages.
type journal struct {
	batches chan *batch
	free    chan *batch // batches that the caller has finished with
	stop    chan struct{}

	// These fields may be read once batches is closed.
	found   bool   // the file contains a message
	foreign string // the first line, if it is not a message
	failed  error
}

type batch struct {
	messages []Message
	text     []byte // the lines from which the messages were parsed
}

const (
	batchBytes   = 256 << 10
	batchesAhead = 4

	shortLineBytes = 100 // few lines of a journal are shorter
)

// startJournal starts the goroutine that reads the network's journal.
func (r *Run) startJournal() *journal {
	j := &journal{
		batches: make(chan *batch, batchesAhead),
		free:    make(chan *batch, batchesAhead),
		stop:    make(chan struct{}),
	}
	for range batchesAhead {
		j.free <- &batch{}
	}

	go func() {
		defer close(j.batches)
		j.failed = j.read(r)
	}()
	return j
}

// read parses the journal into batches and sends them to j.batches, until the file ends or j.stop is closed.
func (j *journal) read(r *Run) error {
	expectedBytes := int64(batchBytes + batchBytes/8) // The last line exceeds the limit.
	if info, err := os.Stat(r.Messages); err == nil {
		expectedBytes = min(expectedBytes, info.Size())
	}

	p := newParser()
	next := <-j.free
	err := r.eachLine(r.Messages, func(line []byte, _ bool) error {
		if jsontext.IsTooDeep(line) {
			return fmt.Errorf("%s: a message is nested more than %d deep", r.Messages, jsontext.DepthMax)
		}
		if next.text == nil { // Growing a batch line by line would take longer than parsing it.
			next.text = make([]byte, 0, expectedBytes)
			next.messages = make([]Message, 0, expectedBytes/shortLineBytes)
		}

		start := len(next.text)
		next.text = append(next.text, line...)
		m, ok := p.message(next.text[start:])

		j.found = j.found || ok
		if !j.found && j.foreign == "" {
			j.foreign = jsontext.Abbreviate(line, loggedBytesMax/4)
		}
		if ok || m.Kind == messagesSampled {
			next.messages = append(next.messages, m)
		}
		if len(next.text) < batchBytes {
			return nil
		}

		j.batches <- next
		select {
		case next = <-j.free:
			next.messages = next.messages[:0]
			next.text = next.text[:0]
			return nil
		case <-j.stop:
			next = &batch{}
			return errStop
		}
	})

	j.batches <- next
	return err
}

// message reads a line of the journal. Eddy writes the body last, so it need not be scanned to find its end.
func (p *parser) message(line []byte) (m Message, ok bool) {
	if !bytes.HasSuffix(line, []byte{'}'}) {
		return m, false
	}
	if usual, ok := p.usualMessage(line); ok {
		return usual, true
	}

	head, body, last := bytes.Cut(line, []byte(`,"body":`))
	fields, ok := p.fields(&m, head)
	if !last {
		return m, ok
	}

	m.Body = body[:len(body)-1]
	if fields < 5 { // another program wrote the line
		_, ok = p.fields(&m, line)
	} else if !bytes.HasSuffix(m.Body, []byte{'}'}) {
		const length = `,"body_bytes":`
		if at := bytes.LastIndex(m.Body, []byte(length)); at >= 0 {
			m.Bytes = int(integer(m.Body[at+len(length):]))
			m.Body = m.Body[:at]
		}
	}
	return m, ok
}

// fields reads the fields of a message from a line or the beginning of one, and returns how many there are.
func (p *parser) fields(m *Message, line []byte) (n int, ok bool) {
	for field := jsontext.In(line); field.Next(); n++ {
		switch string(field.Name) {
		case "time":
			m.At = time.Duration(integer(field.Value))
		case "type":
			m.Kind, ok = messageKinds[string(inside(field.Value))]
		case "id":
			m.ID = integer(field.Value)
		case "src":
			m.Src = p.name(field.Value)
		case "dest":
			m.Dest = p.name(field.Value)
		case "body":
			m.Body = field.Value
		case "why":
			m.Why = p.name(field.Value)
		}
	}
	return n, ok && m.Kind != messagesSampled
}

// WithoutMark returns body without the "eddy" field, which tracing adds to messages between nodes.
func WithoutMark(body []byte) []byte {
	if mark, found := tracemark.Find(body); found {
		return mark.Cut(body)
	}
	return body
}

// Named reports whether the message has an ID that trace records can refer to.
func (m *Message) Named() bool {
	_, marked := tracemark.Find(m.Body)
	return m.untraced || marked
}

// Name returns the message's ID in the nodes' records, such as n1/17 for a traced message between nodes, or c5/12 for a
// client request. A message from a node to a client or a service carries no ID, so Name derives one from its body, such
// as n1>c5-12 for the reply to c5's request 12; [Record.Name] derives the same one. If the nodes recorded nothing, the
// ID contains the network's sequence number, as in n1:88.
func (m *Message) Name() string {
	switch {
	case m.name != "":
	case m.untraced && !wire.IsClient(m.Src):
		m.name = m.Src + ":" + strconv.FormatInt(m.ID, 10)
	default:
		m.name = messageName(m.Src, m.Dest, m.Body)
	}
	return m.name
}

// Name returns the same ID as [Message.Name] for the recorded message. It returns "" unless the record is from stdin or
// stdout.
func (e *Record) Name() string {
	if e.untraced {
		return string(e.ID)
	}

	switch e.Actor {
	case Stdin:
		return string(e.ID)
	case Stdout:
		if wire.IsClient(e.Dest) || wire.IsService(e.Dest) {
			if name := messageName(e.Node, e.Dest, e.BodyText()); name != "" {
				return name
			}
		}
		return string(e.ID)
	}
	return ""
}

func messageName(src, dest string, body []byte) string {
	if mark, found := tracemark.Find(body); found {
		return string(mark.Prefix) + strconv.FormatInt(mark.Number, 10)
	}

	msgID := jsontext.NonNull(body, "msg_id")
	inReplyTo := jsontext.NonNull(body, "in_reply_to")
	own := wire.IsClient(src) || wire.IsService(src)
	switch {
	case own && msgID != nil:
		return src + "/" + string(msgID)
	case own && inReplyTo != nil:
		return src + "/" + dest + "-" + string(inReplyTo)
	case inReplyTo != nil:
		return src + ">" + dest + "-" + string(inReplyTo)
	case msgID != nil:
		return src + ">" + dest + "/" + string(msgID)
	}
	return ""
}
