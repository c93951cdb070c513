package model

import (
	"bytes"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/workloadkit/exits"
	"eddy/trace"
)

// Message is a message on the network, with its delivery outcome.
type Message struct {
	*trace.Message // the line of the journal in which it was sent
	Delivery
	AfterTest bool // see [Run.AfterTest]
}

// Delivery is the delivery outcome of a message. If it was neither delivered nor lost, it was in flight when the run
// ended.
type Delivery struct {
	Delivered bool
	Lost      string        // the reason for its loss; empty unless no copy arrived
	Ended     time.Duration // when the first copy arrived, or the last one was lost
	Late      bool          // it is a reply that its client no longer waited for
	Fault     int           // the index in [Run.Faults] of the fault that lost it, or -1
}

// Label returns the name of the message in listings. A message that has none is named by its number in the network.
func (m *Message) Label() string {
	if name := m.Name(); name != "" {
		return name
	}
	return m.Src + ":" + strconv.FormatInt(m.ID, 10)
}

// Type returns the type in the message's body.
func (m *Message) Type() string { return typeOf(m.Body) }

// BetweenNodes reports whether neither end of the message is a client. Maelstrom's services count as nodes.
func (m *Message) BetweenNodes() bool { return !wire.IsClient(m.Src) && !wire.IsClient(m.Dest) }

func typeOf(body []byte) string {
	text, _ := jsontext.Text(jsontext.Field(body, "type"))
	return text
}

// journal holds what one pass over the network's journal has found.
type journal struct {
	err        error
	deliveries map[int64]*[pageSize]packedDelivery // keyed by the network's sequence number divided by pageSize
	reasons    []string                            // the reasons for losses
	lastLoss   time.Duration                       // the time of the last line that records a loss
	impact     impact
	exits      *exits.Tracker
	clients    clients
	nodes      map[string]bool
	starts     map[string][]time.Duration // by node, the times at which it received init
	packets    bool                       // whether the nodes used their own sockets
}

// pageSize is the number of deliveries that are allocated together. The network numbers its messages consecutively.
const pageSize = 64

// packedDelivery is the compact form of a [Delivery].
type packedDelivery struct {
	ended     time.Duration
	fault     int32 // an index in Run.Faults, plus 1
	reason    uint8 // an index in journal.reasons, plus 1
	delivered bool
	isInit    bool
}

// readJournal reads the network's journal, unless it has been read before.
func (m *Run) readJournal() *journal {
	if m.journal != nil {
		return m.journal
	}

	m.journal = &journal{
		deliveries: make(map[int64]*[pageSize]packedDelivery),
		impact:     newImpact(m.Faults()),
		clients:    newClients(m.Files().Values),
		nodes:      make(map[string]bool),
		starts:     make(map[string][]time.Duration),
		exits:      exits.NewTracker(m.Exits()),
	}
	m.journal.err = m.Files().EachMessage(func(line *trace.Message) error {
		m.journal.add(line)

		isSampled := m.Files().Sampled != 0 && line.At >= m.Files().Sampled
		isSampledRequest := isSampled && line.Kind == trace.MessageSent && wire.IsClient(line.Src)
		if !isSampledRequest {
			m.journal.clients.add(line)
		}
		return nil
	})
	return m.journal
}

func (j *journal) add(line *trace.Message) {
	j.impact.advance(line.At)

	f := j.slot(line.ID)
	switch line.Kind {
	case trace.MessageSent:
		j.addSent(line, f)
	case trace.MessageReceived:
		j.addReceived(line, f)
	case trace.MessageLost:
		j.lastLoss = line.At
		fault := j.impact.lost(line)
		if !f.delivered {
			f.ended = line.At
			f.fault = int32(fault + 1)
			f.reason = j.numberOf(line.Why)
		}
	}
}

func (j *journal) addSent(line *trace.Message, f *packedDelivery) {
	f.isInit = wire.IsClient(line.Src) && typeOf(line.Body) == "init"
	j.packets = j.packets || bytes.HasPrefix(line.Body, []byte(`{"type":"tcp `))
	j.impact.sent(line)

	for _, end := range [...]string{line.Src, line.Dest} {
		if wire.IsNode(end) {
			j.nodes[end] = true
		}
	}
}

func (j *journal) addReceived(line *trace.Message, f *packedDelivery) {
	if f.delivered {
		j.impact.repeated(line)
		return
	}

	f.ended = line.At
	f.delivered = j.exits.Deliver(line.Dest, line.At, f.isInit)
	if !f.delivered {
		f.fault = 0
		f.reason = j.numberOf(exits.Loss)
	}
	if f.isInit {
		j.starts[line.Dest] = append(j.starts[line.Dest], line.At)
	}
}

func (j *journal) slot(number int64) *packedDelivery {
	page := j.deliveries[int64(uint64(number)/pageSize)]
	if page == nil {
		page = new([pageSize]packedDelivery)
		j.deliveries[int64(uint64(number)/pageSize)] = page
	}
	return &page[uint64(number)%pageSize]
}

// numberOf returns the number of a reason. Eddy has five; a foreign journal with hundreds shares the last number.
func (j *journal) numberOf(reason string) uint8 {
	if reason == "" {
		reason = "lost"
	}

	for i, known := range j.reasons {
		if known == reason || i == 254 {
			return uint8(i + 1)
		}
	}
	j.reasons = append(j.reasons, reason)
	return uint8(len(j.reasons))
}

// DeliveryOf returns the delivery outcome of the message with the given network sequence number.
func (m *Run) DeliveryOf(number int64) Delivery {
	j := m.readJournal()
	f := j.slot(number)
	if f.delivered || f.reason == 0 {
		return Delivery{Delivered: f.delivered, Ended: f.ended, Late: j.clients.unseen[number] != nil, Fault: -1}
	}
	return Delivery{Lost: j.reasons[f.reason-1], Ended: f.ended, Fault: int(f.fault) - 1}
}

// Messages calls each for every message, in the order in which they were sent. The message is valid only during the
// call.
func (m *Run) Messages(each func(*Message) error) error {
	if err := m.readJournal().err; err != nil {
		return err
	}

	var message Message
	return m.Files().EachMessage(func(line *trace.Message) error {
		if line.Kind != trace.MessageSent {
			return nil
		}
		message = Message{line, m.DeliveryOf(line.ID), m.AfterTest(line.ID)}
		return each(&message)
	})
}

// LastLoss returns the time at which the network last lost a copy of a message, or 0.
func (m *Run) LastLoss() (time.Duration, error) {
	j := m.readJournal()
	return j.lastLoss, j.err
}

// HasLosses reports whether the network has lost any copy of a message.
func (m *Run) HasLosses() bool { return len(m.readJournal().reasons) > 0 }
