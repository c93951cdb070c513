package node

import (
	"bytes"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/internal/active"
	"eddy/actor/node/wire"
	"eddy/internal/setting"
	"eddy/internal/text/jsontext"
)

// TraceMode selects which messages a node records.
type TraceMode string

const (
	// TraceOff records nothing, and costs nothing.
	TraceOff TraceMode = "off"
	// TraceMessages records the messages that the node receives and sends.
	TraceMessages TraceMode = "messages"
	// TraceFull also records the messages between actors, and facts about their state.
	TraceFull TraceMode = "full"
)

// TraceOptions configure the trace of a node. docs/log-formats.md describes the records.
type TraceOptions struct {
	Mode    TraceMode // default TraceOff
	BodyMax int       // maximum bytes of each body to record; if zero, TraceBodyMaxDefault is used
	Sample  int       // record one in Sample requests and ticks, with everything they cause; default 1
	// To receives the records as one or more JSON lines, each with its line feed. It is called from many goroutines,
	// and may keep the bytes.
	To func(lines []byte)
}

// TraceBodyMaxDefault is the default maximum number of bytes of a message body that a trace records; see
// [TraceOptions.BodyMax].
const TraceBodyMaxDefault = 256

// TraceVariable is the name of the environment variable that provides the [TraceOptions] if the program sets no
// mode. Its value is the mode, optionally followed by BodyMax and Sample, as in "full" or "full,1024,10". `eddy test
// --bin` sets it for --trace.
const TraceVariable = "EDDY_TRACE"

// Variable returns the options in the form of [TraceVariable].
func (o TraceOptions) Variable() string {
	return fmt.Sprintf("%s=%s,%d,%d", TraceVariable, o.Mode, o.BodyMax, o.Sample)
}

// traceOptionsFromEnv parses [TraceVariable]. A malformed value is ignored, so that the node still starts.
func traceOptionsFromEnv() TraceOptions {
	var o TraceOptions
	words := strings.Split(os.Getenv(TraceVariable), ",")
	o.Mode = TraceMode(words[0])
	for i, to := range []*int{&o.BodyMax, &o.Sample} {
		if len(words) > i+1 {
			n, err := strconv.Atoi(words[i+1])
			if err != nil {
				return TraceOptions{}
			}
			*to = n
		}
	}
	if o.Check() != nil {
		return TraceOptions{}
	}
	return o
}

// Settings returns the command-line settings for the options.
func (o *TraceOptions) Settings() setting.List {
	return setting.List{
		{Name: "trace", Field: &o.Mode, Default: TraceOff, Help: "trace level for eddy trace: off, messages (between nodes) or full (also between actors)"},
		{Name: "trace-body", Field: &o.BodyMax, Default: TraceBodyMaxDefault, Help: "`bytes` of each message body to record", Refusal: "must be at least 1"},
		{Name: "trace-sample", Field: &o.Sample, Default: 1, Help: "record one in `n` requests and ticks, with everything they cause", Refusal: "must be at least 1"},
	}
}

// Check returns an error for invalid options.
func (o TraceOptions) Check() error {
	switch o.Mode {
	case "", TraceOff, TraceMessages, TraceFull:
		return o.Settings().Check()
	}
	return setting.Errorf("{trace} %s: unknown value; choose one of %s, %s, %s", o.Mode, TraceOff, TraceMessages, TraceFull)
}

// On reports whether tracing is enabled.
func (o TraceOptions) On() bool { return o.Mode == TraceMessages || o.Mode == TraceFull }

// tracer records the messages of a node. The first group of fields does not change after the first actor is spawned.
type tracer struct {
	TraceOptions
	startNanos  int64          // start time of the executor, in nanoseconds since 1970
	nodeJSON    []byte         // the node's ID, as a JSON string
	idPrefix    string         // prefix of the IDs of output lines
	peers       map[string]int // the cluster's nodes; only messages to them carry a markField
	tracing     *actor.Tracing // nil unless the mode is TraceFull
	active      active.Actors  // the running actors; valid if tracing is not nil
	serviceTime time.Duration  // the virtual time that the stdout actor spends on each line
	nodeID      string         // the node's ID
	derived     *derivedIDs    // nil except in a replay
	nodeIDs     []string       // the IDs of all nodes

	// The service's routes add decoders while its actors are already running. They may be read once routed is closed.
	routed   chan struct{}
	decoders map[string]bodyDecoder // by message type

	// The following fields belong to the goroutine that reads the input.
	stdin      *recordWriter     // writes the records of received messages
	clock      uint64            // Lamport clock of the received messages
	rootCount  int               // number of messages from clients and services, for sampling
	batching   bool              // records may be buffered, because the next read flushes them
	sinceRead  int               // number of records written since the last read of the input
	idPrefixes map[string]string // ID prefixes of clients and services, by name
	arriving   actor.Source      // origin of the message that is being routed
}

// newTracer returns a tracer, or nil if the node records nothing.
func newTracer(o TraceOptions) *tracer {
	if !o.On() || o.To == nil {
		return nil
	}
	if o.BodyMax == 0 {
		o.BodyMax = TraceBodyMaxDefault
	}
	o.BodyMax = min(o.BodyMax, math.MaxInt/4) // Other limits are multiples of it.
	t := &tracer{TraceOptions: o, idPrefixes: make(map[string]string)}
	t.routed, t.decoders = make(chan struct{}), make(map[string]bodyDecoder)
	t.stdin = t.recordWriter("stdin")
	if o.Mode == TraceFull {
		t.active = active.New()
		t.tracing = actor.TraceTo(t, o.Sample)
	}
	return t
}

// ActiveActors implements [active.Keeper].
func (t *tracer) ActiveActors() active.Actors { return t.active }

// systemOption returns the option that configures tracing for the node's actor system.
func (t *tracer) systemOption() actor.SystemOption {
	if t == nil {
		return actor.WithTracing(nil)
	}
	return actor.WithTracing(t.tracing)
}

// setNode sets the node's ID and its peers when init arrives.
func (t *tracer) setNode(n *Node) {
	t.setName(n.id, n.System)
	t.peers, t.nodeIDs = n.nodes.positions, n.nodes.ids
	if t.tracing != nil {
		n.nameActorInLog()
	}
}

// setName sets the node's ID in records and in message IDs.
func (t *tracer) setName(id string, sys *actor.System) {
	t.startNanos = sys.Began().UnixNano()
	t.nodeJSON = jsontext.AppendString(nil, id)
	t.nodeID = id
	incarnation := ""
	if _, simulated := sys.Executor().(*actor.Host); !simulated {
		incarnation = "." + strconv.FormatInt(sys.Began().UnixMilli()/100%incarnationTags, 36)
	} else if sys.Incarnation() > 0 {
		incarnation = "." + strconv.Itoa(sys.Incarnation())
	}
	t.idPrefix = id + incarnation + "/"
	if t.tracing != nil {
		t.tracing.Name(id + incarnation + ":")
	}
}

// incarnationTags is the number of tags that distinguish the incarnations of a live node. A tag is four base-36 digits
// that count tenths of a second, so tags repeat after two days.
const incarnationTags = 36 * 36 * 36 * 36

// recordReceive records a message that leaves the edge, and sets its origin for the receiving actor.
func (t *tracer) recordReceive(m *wire.Message, at, waited time.Duration) {
	mark, marked := findMark(m)
	_, peer := t.peers[m.Src]
	switch {
	case peer && t.derived != nil && (!marked || t.derived.always):
		t.arriving = actor.Source{ID: t.derived.idFor(m.Src, t.nodeID, m.Body)}
	case marked:
		t.arriving = mark
	case peer:
		t.arriving = actor.Source{Skipped: true} // The sender did not trace this message.
		return
	default:
		t.arriving = actor.Source{Skipped: true}
		if t.rootCount++; t.Sample > 1 && (t.rootCount-1)%t.Sample != 0 {
			return
		}
		t.arriving = actor.Source{ID: t.externalID(m)}
	}
	t.clock = max(t.clock, t.arriving.Clock) + 1
	t.arriving.Clock = t.clock
	s := t.stdin
	o := s.begin(at, actor.RecordReceive).text(`,"type":`, m.Type).id(`,"id":"`, t.arriving.ID).text(`,"src":`, m.Src).
		int(`,"waited_ns":`, int64(waited)).int(`,"clock":`, int64(t.clock))
	s.end(s.withBody(o, m.Src, m.Type, m.Body))
	if t.sinceRead++; !t.batching || t.sinceRead <= unbatchedLines {
		s.Flush()
	}
}

// unbatchedLines is the number of input lines per read whose trace records are flushed immediately, so that they appear
// in the log before the records of their handlers. If one read returns more lines, the node is saturated, and the
// remaining records are batched to save time.
const unbatchedLines = 8

// flushInput flushes the records of received messages. It must be called before the input's goroutine blocks.
func (t *tracer) flushInput() {
	if t != nil {
		t.stdin.Flush()
	}
}

// didRead is called after each read of the input, with its error.
func (t *tracer) didRead(err error) {
	if t != nil {
		t.sinceRead, t.batching = 0, err == nil
	}
}

// externalID derives an ID for a message from a client or a service from the message's own fields.
func (t *tracer) externalID(m *wire.Message) actor.MessageID {
	prefix, known := t.idPrefixes[m.Src]
	if !known {
		if len(t.idPrefixes) >= wire.MaxNames {
			clear(t.idPrefixes)
		}
		prefix = m.Src + "/"
		t.idPrefixes[m.Src] = prefix
	}
	switch {
	case m.HasMsgID:
		return actor.MessageID{Of: prefix, N: m.MsgID}
	case m.HasInReplyTo:
		return actor.MessageID{Of: prefix + m.Dest + "-", N: m.InReplyTo} // A service replies only once.
	}
	return actor.MessageID{Of: prefix + "?", N: int64(t.rootCount)}
}

// markField is the prefix of a mark: the body field that carries the trace context of a message between nodes. A mark
// holds the message's ID and its sender's Lamport clock, such as "eddy":"n1/17@93".
const markField = `"eddy":"`

// findMark parses the trace context in the body of m (see markField), and reports whether it is present and valid.
func findMark(m *wire.Message) (actor.Source, bool) {
	if !bytes.Contains(m.Body, []byte(markField[1:])) { // This search is much faster than the one from the end.
		return actor.Source{}, false
	}
	i := bytes.LastIndex(m.Body, []byte(markField))
	if i < 0 {
		return actor.Source{}, false
	}
	text, _, _ := bytes.Cut(m.Body[i+len(markField):], []byte{'"'})
	id, clock, ok := bytes.Cut(text, []byte{'@'})
	slash := bytes.LastIndexByte(id, '/')
	if !ok || slash < 0 || !bytes.HasPrefix(id, []byte(m.Src)) {
		return actor.Source{}, false
	}
	n, err := strconv.ParseInt(string(id[slash+1:]), 10, 64)
	lamport, err2 := strconv.ParseUint(string(clock), 10, 64)
	if err != nil || err2 != nil {
		return actor.Source{}, false
	}
	return actor.Source{ID: actor.MessageID{Of: string(id[:slash+1]), N: n}, Clock: lamport}, true
}

// source returns the origin of the message that is being routed, or nil if tracing is disabled.
func (t *tracer) source() *actor.Source {
	if t == nil {
		return nil
	}
	from := t.arriving
	return &from
}

// Numbered is implemented by messages that carry numbered items, so that a trace can show the numbers. First is 0 if
// the items are not consecutive; both are 0 if there are none.
type Numbered interface{ Numbers() (first, last int64) }

// departure holds the trace metadata of an outgoing message.
type departure struct {
	typ   string // message type
	first int64  // first and last come from [Numbered]
	last  int64
	cause actor.Source  // the message that caused this line to be sent
	at    time.Duration // when the line was passed to the writer
}

// newDeparture returns the trace metadata for an outgoing message.
func (t *tracer) newDeparture(typ string, fields any, from *actor.Source, at time.Duration) *departure {
	d := &departure{typ: typ, at: at}
	if n, numbered := fields.(Numbered); numbered {
		d.first, d.last = n.Numbers()
	}
	if from != nil {
		d.cause = *from
	}
	return d
}

// sendTracer records the messages that the node sends, and adds the trace context to messages for other nodes. It is
// used only by the writer actor.
type sendTracer struct {
	tracer    *tracer
	records   *recordWriter
	lastID    int64  // number of the most recent message ID
	clock     uint64 // Lamport clock of the sent messages
	rootCount int    // number of lines without a cause, for sampling
}

// newSendTracer returns the tracer for the node's output, or nil if the node is not traced.
func (t *tracer) newSendTracer() *sendTracer {
	if t == nil {
		return nil
	}
	return &sendTracer{tracer: t, records: t.recordWriter("stdout")}
}

// recordSend records a line of output, and adds the trace context (see markField) if its destination is another node.
func (st *sendTracer) recordSend(l *Line, elapsed func() time.Duration) {
	if st == nil || l.departure == nil || l.departure.cause.Skipped {
		return
	}
	t, d := st.tracer, l.departure
	if d.cause.ID.Of == "" {
		if st.rootCount++; t.Sample > 1 && (st.rootCount-1)%t.Sample != 0 {
			return
		}
	}
	st.lastID++
	st.clock = max(st.clock, d.cause.Clock) + 1
	id := actor.MessageID{Of: t.idPrefix, N: st.lastID}
	_, peer := t.peers[l.Dest]
	if peer && t.derived != nil {
		id = t.derived.idFor(t.nodeID, l.Dest, bodyOf(l.Data))
	}
	s, now := st.records, elapsed()
	r := s.begin(now, actor.RecordSend).text(`,"type":`, d.typ).id(`,"id":"`, id).id(`,"cause":"`, d.cause.ID).
		text(`,"from":`, d.cause.From).text(`,"dest":`, l.Dest).int(`,"first":`, d.first).int(`,"last":`, d.last).
		int(`,"waited_ns":`, int64(now-d.at)).int(`,"took_ns":`, int64(min(t.serviceTime, now-d.at))).
		int(`,"clock":`, int64(st.clock))
	s.end(s.withBody(r, l.Dest, d.typ, bodyOf(l.Data)))
	if peer {
		l.Data = appendMark(l.Data, id, st.clock)
	}
}

func (st *sendTracer) flush() {
	if st != nil {
		st.records.Flush()
	}
}

// lineEnd is the suffix of every output line. It closes the body and the envelope.
const lineEnd = "}}\n"

// appendMark adds the trace context (see markField) as the last field of the line's body.
func appendMark(line []byte, id actor.MessageID, clock uint64) []byte {
	line = append(line[:len(line)-len(lineEnd)], ',')
	line = id.AppendText(append(line, markField...))
	line = strconv.AppendUint(append(line, '@'), clock, 10)
	return append(append(line, '"'), lineEnd...)
}

// bodyOf returns the body of an output line.
func bodyOf(line []byte) []byte {
	i := bytes.Index(line, []byte(`,"body":`))
	return line[i+len(`,"body":`) : len(line)-2]
}
