package node

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
	"eddy/internal/setting"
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
	BodyMax int       // bytes of each body to record; default TraceBodyMaxDefault
	Sample  int       // record one in Sample requests and ticks, with everything they cause; default 1
	// To receives the records as one or more JSON lines, each with its line feed. It is called from many goroutines,
	// and may keep the bytes.
	To func(lines []byte)
}

// TraceBodyMaxDefault is the default for [TraceOptions.BodyMax].
const TraceBodyMaxDefault = 256

// TraceVariable is the environment variable with the trace options of a node whose program sets none: the mode, and
// optionally BodyMax and Sample, as in full or full,1024,10. `eddy test --bin` sets it for --trace.
const TraceVariable = "EDDY_TRACE"

// Variable returns the options in the form of [TraceVariable].
func (o TraceOptions) Variable() string {
	return fmt.Sprintf("%s=%s,%d,%d", TraceVariable, o.Mode, o.BodyMax, o.Sample)
}

// traceOptionsFromEnv parses [TraceVariable]. It ignores a malformed value, which must not make a node fail.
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

// On reports whether the node records messages.
func (o TraceOptions) On() bool { return o.Mode == TraceMessages || o.Mode == TraceFull }

// tracer records the messages of a node. The first group of fields does not change after the first actor is spawned.
type tracer struct {
	TraceOptions
	began       int64 // start time of the executor, in nanoseconds since 1970
	node        []byte
	numbers     string         // prefix of the IDs of output lines
	peers       map[string]int // the cluster's nodes, which are the only receivers that understand marks
	tracing     *actor.Tracing // nil unless the mode is TraceFull
	serviceTime time.Duration  // the virtual time that the actor stdout spends on each line
	id          string         // the id of the node
	derived     *derivedIDs    // nil except in a replay

	// These belong to the reader of the input.
	stdin     *recordWriter
	clock     uint64
	roots     int
	batches   bool              // another read will follow and flush the records
	sinceRead int               // records since the last read
	origins   map[string]string // id prefixes of clients and services
	arriving  actor.Source      // origin of the message that is being routed
}

// newTracer returns a tracer, or nil if the node records nothing.
func newTracer(o TraceOptions) *tracer {
	if !o.On() || o.To == nil {
		return nil
	}
	if o.BodyMax == 0 {
		o.BodyMax = TraceBodyMaxDefault
	}
	t := &tracer{TraceOptions: o, origins: make(map[string]string)}
	t.stdin = t.recordWriter("stdin")
	if o.Mode == TraceFull {
		t.tracing = actor.TraceTo(t, o.Sample)
	}
	return t
}

// option returns the option for the system of the node.
func (t *tracer) option() actor.SystemOption {
	if t == nil {
		return actor.WithTracing(nil)
	}
	return actor.WithTracing(t.tracing)
}

// name sets the id of the node, after init.
func (t *tracer) name(n *Node) {
	t.began = n.Began().UnixNano()
	t.node = jsontext.AppendString(nil, n.id)
	t.id, t.peers = n.id, n.nodes.positions
	incarnation := ""
	if _, simulated := n.Executor().(*actor.Host); !simulated {
		incarnation = "." + strconv.FormatInt(n.Began().UnixMilli()/100%incarnationTags, 36)
	} else if n.Incarnation() > 0 {
		incarnation = "." + strconv.Itoa(n.Incarnation())
	}
	t.numbers = n.id + incarnation + "/"
	if t.tracing != nil {
		t.tracing.Name(n.id + incarnation + ":")
	}
}

// incarnationTags is the number of tags that distinguish the incarnations of a live node. A tag is four base-36 digits
// that count tenths of a second, so tags repeat after two days.
const incarnationTags = 36 * 36 * 36 * 36

// arrives records a message from the input, and sets its origin for the receiving actor.
func (t *tracer) arrives(m *wire.Message, at time.Duration) {
	mark, marked := findMark(m)
	_, peer := t.peers[m.Src]
	switch {
	case peer && t.derived != nil && (!marked || t.derived.always):
		t.arriving = actor.Source{ID: t.derived.of(m.Src, t.id, m.Body)}
	case marked:
		t.arriving = mark
	case peer:
		t.arriving = actor.Source{Skipped: true} // The sender did not trace it.
		return
	default:
		t.arriving = actor.Source{Skipped: true}
		if t.roots++; t.Sample > 1 && (t.roots-1)%t.Sample != 0 {
			return
		}
		t.arriving = actor.Source{ID: t.foreign(m)}
	}
	t.clock = max(t.clock, t.arriving.Clock) + 1
	t.arriving.Clock = t.clock
	s := t.stdin
	o := withID(s.begin(at, actor.RecordReceive).Text("type", m.Type), "id", t.arriving.ID).Text("src", m.Src).Int("clock", int64(t.clock))
	s.end(s.withBody(o, m.Body))
	if t.sinceRead++; !t.batches || t.sinceRead <= unbatchedLines {
		s.Flush()
	}
}

// unbatchedLines is the number of lines from one read whose records are passed on immediately, so that they precede the
// records of their handlers in the log. More lines in one read mean that the node is saturated, and batching saves
// time.
const unbatchedLines = 8

// input returns a reader that passes the batched records on before it waits for more input.
func (t *tracer) input(from io.Reader) io.Reader {
	if t == nil {
		return from
	}
	return tracedInput{from, t}
}

type tracedInput struct {
	from   io.Reader
	tracer *tracer
}

func (in tracedInput) Read(p []byte) (int, error) {
	in.tracer.stdin.Flush()
	n, err := in.from.Read(p)
	in.tracer.sinceRead, in.tracer.batches = 0, err == nil
	return n, err
}

// foreign derives an ID for a message from a client or a service from the message's own fields.
func (t *tracer) foreign(m *wire.Message) actor.MessageID {
	of, known := t.origins[m.Src]
	if !known {
		if len(t.origins) >= wire.MaxNames {
			clear(t.origins)
		}
		of = m.Src + "/"
		t.origins[m.Src] = of
	}
	switch {
	case m.HasMsgID:
		return actor.MessageID{Of: of, N: m.MsgID}
	case m.HasInReplyTo:
		return actor.MessageID{Of: of + m.Dest + "-", N: m.InReplyTo} // A service replies only once.
	}
	return actor.MessageID{Of: of + "?", N: int64(t.roots)}
}

// A traced message between nodes carries a mark, which is a body field with the message's ID and its sender's Lamport
// clock, such as "eddy":"n1/17@93".
const markField = `"eddy":"`

func findMark(m *wire.Message) (actor.Source, bool) {
	at := bytes.LastIndex(m.Body, []byte(markField))
	if at < 0 {
		return actor.Source{}, false
	}
	text, _, _ := bytes.Cut(m.Body[at+len(markField):], []byte{'"'})
	id, clock, ok := bytes.Cut(text, []byte{'@'})
	slash := bytes.LastIndexByte(id, '/')
	if !ok || slash < 0 || !bytes.HasPrefix(id, []byte(m.Src)) {
		return actor.Source{}, false
	}
	n, err := strconv.ParseInt(string(id[slash+1:]), 10, 64)
	then, err2 := strconv.ParseUint(string(clock), 10, 64)
	if err != nil || err2 != nil {
		return actor.Source{}, false
	}
	return actor.Source{ID: actor.MessageID{Of: string(id[:slash+1]), N: n}, Clock: then}, true
}

// source returns the origin of the message that is being routed, or nil without a trace.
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

// departure holds what a trace records about a line of output.
type departure struct {
	typ   string
	first int64 // first and last come from [Numbered]
	last  int64
	cause actor.Source
	at    time.Duration
}

// departs returns the departure of a line.
func (t *tracer) departs(typ string, fields any, from *actor.Source, at time.Duration) *departure {
	d := &departure{typ: typ, at: at}
	if n, numbered := fields.(Numbered); numbered {
		d.first, d.last = n.Numbers()
	}
	if from != nil {
		d.cause = *from
	}
	return d
}

// outlet records the messages that the node sends, and marks those to other nodes. It belongs to the writer.
type outlet struct {
	tracer  *tracer
	records *recordWriter
	last    int64
	clock   uint64
	roots   int
}

func (t *tracer) outlet() *outlet {
	if t == nil {
		return nil
	}
	return &outlet{tracer: t, records: t.recordWriter("stdout")}
}

func (o *outlet) leave(l *Line, elapsed func() time.Duration) {
	if o == nil || l.departure == nil || l.departure.cause.Skipped {
		return
	}
	t, d := o.tracer, l.departure
	if d.cause.ID.Of == "" {
		if o.roots++; t.Sample > 1 && (o.roots-1)%t.Sample != 0 {
			return
		}
	}
	o.last++
	o.clock = max(o.clock, d.cause.Clock) + 1
	id := actor.MessageID{Of: t.numbers, N: o.last}
	_, peer := t.peers[l.Dest]
	if peer && t.derived != nil {
		id = t.derived.of(t.id, l.Dest, bodyOf(l.Data))
	}
	s, now := o.records, elapsed()
	r := withID(withID(s.begin(now, actor.RecordSend).Text("type", d.typ), "id", id), "cause", d.cause.ID).
		Text("from", d.cause.From).Text("dest", l.Dest).Int("first", d.first).Int("last", d.last).
		Int("waited_ns", int64(now-d.at)).Int("took_ns", int64(min(t.serviceTime, now-d.at))).
		Int("clock", int64(o.clock))
	s.end(s.withBody(r, bodyOf(l.Data)))
	if peer {
		l.Data = mark(l.Data, id, o.clock)
	}
}

func (o *outlet) flush() {
	if o != nil {
		o.records.Flush()
	}
}

// lineEnd is the suffix of every output line. It closes the body and the envelope.
const lineEnd = "}}\n"

func mark(line []byte, id actor.MessageID, clock uint64) []byte {
	line = append(line[:len(line)-len(lineEnd)], ',')
	line = id.AppendText(append(line, markField...))
	line = strconv.AppendUint(append(line, '@'), clock, 10)
	return append(append(line, '"'), lineEnd...)
}

func bodyOf(line []byte) []byte {
	at := bytes.Index(line, []byte(`,"body":`))
	return line[at+len(`,"body":`) : len(line)-2]
}
