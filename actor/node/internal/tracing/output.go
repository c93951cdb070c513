package tracing

import (
	"bytes"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/logformat/tracemark"
)

// Departure holds the trace metadata of an outgoing message.
type Departure struct {
	typ   string // message type
	first int64  // first and last come from node.Numbered
	last  int64
	cause actor.Source  // the message that caused this line to be sent
	at    time.Duration // when the line was passed to the writer
}

// NewDeparture returns the trace metadata for an outgoing message.
func (t *Tracer) NewDeparture(typ string, fields any, from *actor.Source, at time.Duration) *Departure {
	d := &Departure{typ: typ, at: at}
	if n, numbered := fields.(interface{ Numbers() (first, last int64) }); numbered {
		d.first, d.last = n.Numbers()
	}

	if from != nil {
		d.cause = *from
	}
	// The cause of a reply is its request, but the reply also follows everything that its sender has awaited since.
	if sender, known := t.Running().(interface{ Source() actor.Source }); known {
		d.cause.Clock = max(d.cause.Clock, sender.Source().Clock)
	}
	return d
}

// Output records the messages that the node sends, and adds the trace context to messages for other nodes. It is
// used only by the writer actor.
type Output struct {
	tracer    *Tracer
	records   *recordWriter
	lastID    int64  // number of the most recent message ID
	clock     uint64 // Lamport clock of the sent messages
	rootCount int    // number of lines without a cause, for sampling
}

// NewOutput returns the tracer for the node's output, or nil if the node is not traced.
func (t *Tracer) NewOutput() *Output {
	if t == nil {
		return nil
	}
	return &Output{tracer: t, records: t.recordWriter("stdout")}
}

// RecordSend records a line of output, and returns it with a mark (see package tracemark) if its destination is
// another node.
func (st *Output) RecordSend(dest string, line []byte, d *Departure, elapsed func() time.Duration) []byte {
	if st == nil || d == nil || d.cause.Skipped {
		return line
	}
	hosted.Unobserved(func() { line = st.recordSend(dest, line, d, elapsed) })
	return line
}

func (st *Output) recordSend(dest string, line []byte, d *Departure, elapsed func() time.Duration) []byte {
	t := st.tracer
	if d.cause.ID.Of == "" {
		st.rootCount++
		if t.Sample > 1 && (st.rootCount-1)%t.Sample != 0 {
			return line
		}
	}

	st.lastID++
	st.clock = max(st.clock, d.cause.Clock, t.inputClock.latest()) + 1
	id := actor.MessageID{Of: t.idPrefix, N: st.lastID}
	_, peer := t.peers[dest]
	if peer && t.derived != nil {
		id = t.derived.idFor(t.nodeID, dest, bodyOf(line))
	}

	now := elapsed()
	r := st.records.begin(now, actor.RecordSend).
		text(`,"type":`, d.typ).
		id(`,"id":"`, id).
		id(`,"cause":"`, d.cause.ID).
		text(`,"from":`, d.cause.From).
		text(`,"dest":`, dest).
		int(`,"first":`, d.first).
		int(`,"last":`, d.last).
		wait(t.startNanos+int64(now), now-d.at).
		int(`,"took_ns":`, int64(min(t.ServiceTime, now-d.at))).
		int(`,"clock":`, int64(st.clock))
	st.records.end(st.records.withBody(r, dest, d.typ, bodyOf(line)))

	if peer {
		return appendMark(line, id, st.clock)
	}
	t.outputClock.publish(st.clock)
	return line
}

// Flush passes the buffered records on.
func (st *Output) Flush() {
	if st != nil {
		st.records.Flush()
	}
}

// lineEnd is the suffix of every output line. It closes the body and the envelope.
const lineEnd = "}}\n"

// appendMark adds a mark as the last field of the line's body, unless the program uses its name.
func appendMark(line []byte, id actor.MessageID, clock uint64) []byte {
	if tracemark.KeyIsTaken(bodyOf(line)) {
		return line
	}

	line = append(line[:len(line)-len(lineEnd)], ',')
	line = id.AppendText(append(line, `"`+tracemark.Key+`":"`...))
	line = strconv.AppendUint(append(line, '@'), clock, 10)
	return append(append(line, '"'), lineEnd...)
}

// bodyOf returns the body of an output line.
func bodyOf(line []byte) []byte {
	i := bytes.Index(line, []byte(`,"body":`))
	return line[i+len(`,"body":`) : len(line)-2]
}
