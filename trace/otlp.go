package trace

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// WriteOTLP writes a run as OpenTelemetry spans in OTLP JSON, and returns the number of spans. There is a span for each
// message that an actor handled and each message between nodes, and a span of zero length for each state record. A
// client request or a tick forms one trace with everything that it causes, and each node is a service. Each fault is a
// span of the service "faults". Lines are kept below 1 MiB, because the file receiver of the OpenTelemetry collector
// truncates longer ones.
func WriteOTLP(w io.Writer, r *Run, f Filter) (spans int, err error) {
	return writeOTLP(w, r, f, 0xedd1edd1edd1edd1, 0)
}

// WriteOTLPOfMany is like [WriteOTLP], but for a collector that receives many runs. It gives each run distinct trace
// IDs, and shifts a simulated run to the real time at which it ran, so that its traces appear among the recent ones.
func WriteOTLPOfMany(w io.Writer, r *Run, f Filter) (spans int, err error) {
	later := int64(0)
	if r.simulated != 0 {
		later = r.simulated - r.began
	}
	return writeOTLP(w, r, f, hashOf(fmt.Appendf(nil, "%s %d %d", r.Dir, r.began, later)), later)
}

// writeOTLP implements [WriteOTLP]. The argument run is the first half of every trace ID, and later is a number of
// nanoseconds that is added to all times.
func writeOTLP(w io.Writer, r *Run, f Filter, run uint64, later int64) (spans int, err error) {
	o := &spanWriter{
		to:      w,
		run:     run,
		later:   later,
		causes:  make(map[uint64]uint64),
		firsts:  make(map[uint64]uint64),
		handled: make(map[uint64]bool),
		sent:    make(map[uint64]int64),
		copies:  make(map[uint64]uint64),
	}
	if err := o.index(r, f); err != nil {
		return 0, err
	}

	var end time.Duration
	err = r.Merged(func(e *Record) error {
		end = max(end, e.At)
		if f.Lets(e) {
			return o.add(e)
		}
		return nil
	})

	start := r.began + later
	for i, fault := range r.exportedFaults(f, end) {
		id := hashOf(fmt.Appendf(nil, "fault %d", i))
		span := &otlpSpan{
			Trace:      fmt.Sprintf("%016x%016x", run, id),
			ID:         fmt.Sprintf("%016x", id),
			Name:       fault.Text,
			Kind:       otlpInternal,
			Start:      start + int64(fault.From),
			End:        start + int64(fault.Until),
			Attributes: []otlpAttribute{{"eddy.event", otlpValue{Text: "fault"}}},
		}
		err = cmp.Or(err, o.put(faultsNode, span))
	}

	if err == nil && (o.bytes > 0 || o.all == 0) {
		err = o.flush()
	}
	return o.all, err
}

// index reads the cause of every message, and notes which of the selected messages were sent or handled.
func (o *spanWriter) index(r *Run, f Filter) error {
	relations, err := r.Relations(hashOf)
	if err != nil {
		return err
	}
	for _, relation := range relations {
		if _, known := o.causes[relation.ID]; !known && !relation.Tick {
			o.causes[relation.ID] = relation.Cause
		}
	}

	_, err = r.Records(func(e *Record) error {
		switch {
		case !f.Lets(e):
		case e.Actor == Stdout:
			o.sent[hashOf(e.ID)] = e.Time
		case e.Handled():
			o.handled[hashOf(e.ID)] = true
		}
		return nil
	})
	return err
}

// These types are the parts of OTLP JSON that are written (opentelemetry-proto, trace.proto). In that format, IDs are
// hexadecimal and 64-bit integers are strings.
type (
	otlpLine struct {
		Nodes []*otlpNode `json:"resourceSpans"`
	}
	otlpNode struct {
		Resource struct {
			Attributes []otlpAttribute `json:"attributes"`
		} `json:"resource"`
		Scopes [1]otlpScope `json:"scopeSpans"`
	}
	otlpScope struct {
		Scope struct {
			Name string `json:"name"`
		} `json:"scope"`
		Spans []json.RawMessage `json:"spans"`
	}
	otlpSpan struct {
		Trace      string          `json:"traceId"`
		ID         string          `json:"spanId"`
		Parent     string          `json:"parentSpanId,omitempty"`
		Name       string          `json:"name"`
		Kind       int             `json:"kind"`
		Start      int64           `json:"startTimeUnixNano,string"`
		End        int64           `json:"endTimeUnixNano,string"`
		Attributes []otlpAttribute `json:"attributes"`
	}
	otlpAttribute struct {
		Key   string    `json:"key"`
		Value otlpValue `json:"value"`
	}
	otlpValue struct {
		Text   string `json:"stringValue,omitempty"`
		Number int64  `json:"intValue,string,omitempty"`
	}
)

// The kinds of spans.
const (
	otlpInternal = 1
	otlpProducer = 4
	otlpConsumer = 5
)

const (
	otlpLineBytesMax = 1 << 20
	otlpNodeBytes    = 200     // size that a node adds to a line, apart from its name and its spans
	otlpTextBytesMax = 8 << 10 // limits the length of a name or an attribute
)

// spanWriter converts records to spans, and writes them in lines of limited length. It identifies a message by the hash
// of its ID.
type spanWriter struct {
	to      io.Writer
	run     uint64
	later   int64
	causes  map[uint64]uint64 // the cause of each message; a tick has none
	firsts  map[uint64]uint64 // for each message, the first message of its trace
	handled map[uint64]bool   // the messages that an actor handled
	sent    map[uint64]int64  // the time at which each message left its node
	copies  map[uint64]uint64 // number of spans for each original span ID; a message that arrives twice has two

	line  otlpLine
	nodes map[string]*otlpNode
	bytes int // estimated size of the line
	all   int // number of spans so far
}

func (o *spanWriter) flush() error {
	text, err := json.Marshal(o.line)
	if err == nil {
		_, err = o.to.Write(append(text, '\n'))
	}

	o.line = otlpLine{}
	o.nodes = nil
	o.bytes = 0
	return err
}

// put adds a span of a node to the current line. It first flushes the line if the span does not fit.
func (o *spanWriter) put(node string, s *otlpSpan) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}

	size := len(text) + otlpNodeBytes + 6*len(node)
	if o.bytes > 0 && o.bytes+size > otlpLineBytesMax {
		if err := o.flush(); err != nil {
			return err
		}
	}

	resource := o.nodes[node]
	if resource == nil {
		resource = o.addNode(node)
		o.bytes += size - len(text)
	}
	resource.Scopes[0].Spans = append(resource.Scopes[0].Spans, text)
	o.bytes += len(text) + 1
	o.all++
	return nil
}

// addNode adds a node without spans to the current line.
func (o *spanWriter) addNode(name string) *otlpNode {
	node := &otlpNode{}
	node.Resource.Attributes = []otlpAttribute{{"service.name", otlpValue{Text: name}}}
	node.Scopes[0].Scope.Name = "eddy"

	if o.nodes == nil {
		o.nodes = make(map[string]*otlpNode)
	}
	o.nodes[name] = node
	o.line.Nodes = append(o.line.Nodes, node)
	return node
}

// These constants distinguish the spans of one message. They are mixed into the IDs of the spans.
const (
	aboutHandling = 1 + iota
	aboutSending
	aboutFlight
	aboutState
)

func hashOf(id []byte) uint64 {
	h := fnv.New64a()
	_, _ = h.Write(id)
	return h.Sum64()
}

// spanOf returns the ID of the first span of the given kind for a message.
func spanOf(about, message uint64) uint64 { return message ^ about*0x9e3779b97f4a7c15 }

// traceHopsMax bounds the search for the first message of a trace.
const traceHopsMax = 1 << 16

// first returns the message that a trace begins with.
func (o *spanWriter) first(message uint64) uint64 {
	at := message
	for range traceHopsMax {
		if first, known := o.firsts[at]; known {
			at = first
			break
		}
		cause, known := o.causes[at]
		if !known {
			break
		}
		at = cause
	}

	o.firsts[message] = at
	return at
}

// add adds the span of a record.
func (o *spanWriter) add(e *Record) error {
	owner := e.ID
	if len(owner) == 0 {
		owner = e.Cause
	}
	if len(owner) == 0 {
		return nil // an actor that was started has no cause
	}

	message := hashOf(owner)
	s := otlpSpan{
		Trace:      fmt.Sprintf("%016x%016x", o.run, o.first(message)),
		Name:       jsontext.Abbreviate([]byte(spanName(e)), otlpTextBytesMax),
		Kind:       otlpInternal,
		Start:      e.Time,
		End:        e.Time + int64(e.Took),
		Attributes: attributes(e),
	}

	var id, parent uint64
	switch {
	case e.Actor == Stdout:
		s.Kind = otlpProducer
		s.Start = e.Time - int64(e.Waited)
		id = spanOf(aboutSending, message)
		parent = o.handlingOf(e.Cause)
	case e.Actor == Stdin && e.Kind == Receive:
		s.Kind = otlpConsumer
		id = spanOf(aboutFlight, message)
		if at, known := o.sent[message]; known {
			parent = spanOf(aboutSending, message)
			s.Start = min(at, e.Time)
		} else if request := o.causes[message]; o.sent[request] != 0 && wire.IsService(e.Src) {
			parent = spanOf(aboutSending, request)
		}
	case e.Handled():
		id = spanOf(aboutHandling, message)
		if e.Kind != Tick && e.From != "" {
			parent = o.handlingOf(e.Cause)
		} else if e.Kind != Tick {
			parent = spanOf(aboutFlight, message)
		}
	default:
		content := append([]byte(e.Node+e.Actor+e.Words()), e.Raw...)
		id = spanOf(aboutState, hashOf(content))
		parent = o.handlingOf(owner)
	}

	s.ID = fmt.Sprintf("%016x", o.unique(id))
	if parent != 0 {
		s.Parent = fmt.Sprintf("%016x", parent)
	}
	s.Start += o.later
	s.End += o.later
	return o.put(e.Node, &s)
}

// unique returns id if no span has used it yet, and otherwise a new ID that is derived from it.
func (o *spanWriter) unique(id uint64) uint64 {
	o.copies[id]++
	if n := o.copies[id]; n > 1 {
		return hashOf(fmt.Appendf(nil, "%x %d", id, n))
	}
	return id
}

// handlingOf returns the ID of the span in which an actor handled a message. If none did, it returns the ID of the
// span of the message's flight.
func (o *spanWriter) handlingOf(id []byte) uint64 {
	switch message := hashOf(id); {
	case len(id) == 0:
		return 0
	case o.handled[message]:
		return spanOf(aboutHandling, message)
	default:
		return spanOf(aboutFlight, message)
	}
}

func spanName(e *Record) string {
	switch {
	case e.Kind == State || e.Kind == Retry:
		return e.Words()
	case e.Actor == Stdin:
		return e.Type + " from " + e.Src
	case e.Actor == Stdout:
		return e.Type + " to " + e.Dest
	}
	return e.Actor + " " + e.Type
}

func attributes(e *Record) (all []otlpAttribute) {
	candidates := []struct {
		name   string
		text   string
		number int64
	}{
		{"eddy.event", e.Kind, 0},
		{"eddy.actor", e.Actor, 0},
		{"eddy.id", string(e.ID), 0},
		{"eddy.cause", string(e.Cause), 0},
		{"eddy.from", e.From, 0},
		{"eddy.text", e.Words(), 0},
		{"eddy.body", string(e.Body), 0},
		{"eddy.depth", "", int64(e.Depth)},
		{"eddy.waited_ns", "", int64(e.Waited)},
		{"eddy.clock", "", int64(e.Clock)},
		{"eddy.paused_waiting_ns", "", int64(e.PausedWaiting)},
		{"eddy.paused_ns", "", int64(e.Paused)},
	}

	for _, a := range candidates {
		if a.text != "" || a.number != 0 {
			text := jsontext.Abbreviate([]byte(a.text), otlpTextBytesMax)
			all = append(all, otlpAttribute{a.name, otlpValue{text, a.number}})
		}
	}
	return all
}
