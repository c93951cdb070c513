package drawing

import (
	"cmp"
	"fmt"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/nodekit/kvservice"
	"eddy/internal/show/picture"
	"eddy/internal/show/series"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// Span is a time range within a run. If To is 0, the range extends to the end
// of the run.
type Span struct{ From, To time.Duration }

func (s Span) holds(at time.Duration) bool { return at >= s.From && (s.To == 0 || at <= s.To) }

// draw builds the charts and the diagram for part of a run, and reports whether the page has nothing to show. It keeps
// only the page, the facts and the run's model in memory.
func draw(m *model.Run, part Span) (page *picture.Page, isEmpty bool, err error) {
	run := m.Files()
	d := &drawing{
		page:    &picture.Page{},
		part:    part,
		journal: run.Messages != "",
		run:     run,
		model:   m,
		left:    make(map[string]picture.Hop),
	}
	d.logs = newLogList(part)
	d.page.Warn(d.model.Manifest().Warnings...)
	if d.model.Manifest().Prefix {
		d.page.Warn(model.PrefixWarning)
	}

	d.activity = series.NewActivity(part.From, cmp.Or(part.To, d.model.End()), d.model.Load())
	if err := run.Together(d.message, d.record); err != nil {
		return nil, false, err
	}
	d.addUnread()
	state, err := d.state()
	if err != nil {
		return nil, false, err
	}

	d.page.Charts(state)
	if !d.logs.isEmpty() {
		d.page.Logs(d.logs.list())
	}
	return d.page, d.page.Events() == 0 && len(state) == 0 && d.logs.isEmpty(), nil
}

func (d *drawing) hop(h picture.Hop) {
	if d.part.holds(h.Sent) {
		d.page.Hop(h)
	}
}

// drawing holds the state for building a diagram.
type drawing struct {
	page  *picture.Page
	part  Span
	run   *trace.Run
	model *model.Run

	facts    series.Facts
	activity *series.Activity
	logs     logList

	journal bool

	left     map[string]picture.Hop // messages that no node has read yet, keyed by name; used if there is no journal
	departed []string               // names of the messages added to left, in order
}

// message draws a message of the network's journal, given the line in which it was sent.
func (d *drawing) message(line *trace.Message) error {
	if line.Kind != trace.MessageSent || !d.part.holds(line.At) {
		return nil
	}

	delivery := d.model.DeliveryOf(line.ID)
	typ, _ := jsontext.Text(jsontext.Field(line.Body, "type"))
	h := picture.Hop{
		Message: line.Name(),
		Type:    typ,
		From:    outer(line.Src, trace.Stdout),
		To:      outer(line.Dest, trace.Stdin),
		Sent:    line.At,
	}
	switch {
	case delivery.Late:
		markLost(&h, "too late: the client had timed out")
	case delivery.Delivered:
		h.Got = delivery.Ended
	case delivery.Lost != "":
		markLost(&h, trace.LossWords(delivery.Lost))
	case d.model.Manifest().Prefix:
		markLost(&h, "still in flight when the trace ended")
	default:
		markLost(&h, "still in flight when the run ended")
	}

	d.page.Message(picture.Message{ID: h.Message, Body: body(line.Body, line.Dest)})
	d.page.Hop(h)
	return nil
}

// markLost marks the message of a hop as lost, for the given reason.
func markLost(h *picture.Hop, why string) {
	h.Lost = true
	h.Why = why
}

// replyBytesMax is the length to which replies to clients are truncated,
// because a read may return the entire state.
const replyBytesMax = 4 << 10

// body returns a message's body for display, without the field that tracing
// adds.
func body(text []byte, dest string) string {
	if wire.IsClient(dest) && len(text) > replyBytesMax {
		return fmt.Sprintf("%s … (%d bytes)", text[:replyBytesMax], len(text))
	}
	return string(trace.WithoutMark(text))
}

// bodyOf returns the body of a record's message, or "" if the journal already
// provides it.
func (d *drawing) bodyOf(e *trace.Record) string {
	if d.journal && d.run.Sampled == 0 {
		return ""
	}
	return body(e.BodyText(), e.Dest)
}

// outer returns the lane on which a node, a client or a service sends or
// receives network messages.
func outer(id, edge string) picture.Lane {
	switch {
	case wire.IsClient(id):
		return picture.Lane{Node: picture.Clients, Actor: id}
	case kvservice.Is(id):
		return picture.Lane{Node: id}
	}
	return picture.Lane{Node: id, Actor: edge}
}

// record draws one record from a node's trace.
func (d *drawing) record(e *trace.Record) error {
	d.facts.Add(e) // The state in a part of the run depends on all that came before.
	d.activity.Add(e)
	if !d.part.holds(e.At) {
		return nil
	}

	here := picture.Lane{Node: e.Node, Actor: e.Actor}
	switch {
	case e.Actor == trace.Stdin && e.Kind == trace.Receive:
		d.addReceived(e, here)
	case e.Actor == trace.Stdout && e.Kind == trace.Send:
		d.addSent(e, here)
	case e.Handled():
		d.addHandled(e, here)
	default:
		d.page.Event(picture.Event{At: e.At, Lane: here, Kind: e.Kind, Message: string(e.Cause), Text: e.Words()})
	}
	return nil
}

// addReceived draws a message that a node has read.
func (d *drawing) addReceived(e *trace.Record, here picture.Lane) {
	name := e.Name()
	d.page.Message(picture.Message{ID: name, Type: e.Type, Body: d.bodyOf(e)})
	if d.journal {
		return
	}

	h, known := d.left[name]
	if !known { // The message is from a client or a service, and those record nothing.
		h = picture.Hop{Message: name, Type: e.Type, From: outer(e.Src, trace.Stdout), To: here, Sent: e.At}
	}
	delete(d.left, name)
	h.Got = e.At
	d.hop(h)
}

// addSent draws a message that a node has written.
func (d *drawing) addSent(e *trace.Record, here picture.Lane) {
	name := e.Name()
	d.page.Message(picture.Message{ID: name, Type: e.Type, Body: d.bodyOf(e), Cause: string(e.Cause)})
	if e.From != "" {
		d.hop(picture.Hop{
			Message: name,
			Type:    e.Type,
			From:    picture.Lane{Node: e.Node, Actor: e.From},
			To:      here,
			Sent:    e.At - e.PausedWaiting - e.Waited,
			Got:     e.At,
		})
	}
	if d.journal {
		return
	}

	h := picture.Hop{Message: name, Type: e.Type, From: here, To: outer(e.Dest, trace.Stdin), Sent: e.At, Got: e.At}
	if wire.IsClient(e.Dest) || kvservice.Is(e.Dest) {
		d.hop(h)
		return
	}
	d.left[name] = h
	d.departed = append(d.departed, name)
}

// addHandled draws a message that an actor has handled.
func (d *drawing) addHandled(e *trace.Record, here picture.Lane) {
	id := string(e.ID)
	m := picture.Message{ID: id, Type: e.Type}
	if e.Kind == trace.Receive {
		m.Cause = string(e.Cause) // Ticks are excluded, because each is caused by the previous one in an endless chain.
	}
	d.page.Message(m)

	d.page.Event(picture.Event{
		At:      e.At,
		Took:    e.Took,
		Lane:    here,
		Kind:    e.Kind,
		Message: id,
		Depth:   e.Depth,
		Text:    e.Words(),
	})
	if e.Kind != trace.Receive {
		return
	}

	from := picture.Lane{Node: e.Node, Actor: e.From}
	if e.From == "" {
		from.Actor = trace.Stdin
	}
	sent := e.At - e.PausedWaiting - e.Waited
	d.hop(picture.Hop{Message: id, Type: e.Type, From: from, To: here, Sent: sent, Got: e.At})
}

// addUnread draws the messages that no node has read.
func (d *drawing) addUnread() {
	for _, name := range d.departed {
		if h, still := d.left[name]; still {
			markLost(&h, "never read")
			d.hop(h)
		}
	}
}
