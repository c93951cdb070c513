package trace

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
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

// writeOTLP is [WriteOTLP] with the first half of the ids of traces, and a time in ns that is added to all others.
func writeOTLP(w io.Writer, r *Run, f Filter, run uint64, later int64) (spans int, err error) {
	o := &spanWriter{to: w, run: run, later: later, causes: make(map[uint64]uint64), firsts: make(map[uint64]uint64), handled: make(map[uint64]bool),
		sent: make(map[uint64]int64), copies: make(map[uint64]uint64)}
	relations, err := r.Relations(hashOf)
	if err != nil {
		return 0, err
	}
	for _, of := range relations {
		if _, known := o.causes[of.ID]; !known && !of.Tick {
			o.causes[of.ID] = of.Cause
		}
	}
	if _, err = r.Records(func(e *Record) error {
		switch {
		case !f.Lets(e):
		case e.Actor == Stdout:
			o.sent[hashOf(e.ID)] = e.Time
		case e.Handled():
			o.handled[hashOf(e.ID)] = true
		}
		return nil
	}); err != nil {
		return 0, err
	}
	var end time.Duration
	err = r.Merged(func(e *Record) error {
		if end = max(end, e.At); f.Lets(e) {
			return o.add(e)
		}
		return nil
	})
	for i, fault := range r.exportedFaults(f, end) {
		id, start := hashOf(fmt.Appendf(nil, "fault %d", i)), r.began+later
		err = cmp.Or(err, o.put(faultsNode, &otlpSpan{
			Trace: fmt.Sprintf("%016x%016x", run, id), ID: fmt.Sprintf("%016x", id), Name: fault.Text, Kind: otlpInternal,
			Start: start + int64(fault.From), End: start + int64(fault.Until), Attributes: []otlpAttribute{{"eddy.event", otlpValue{Text: "fault"}}},
		}))
	}
	if err == nil && (o.bytes > 0 || o.all == 0) {
		err = o.flush()
	}
	return o.all, err
}

// The parts of OTLP JSON that are written (opentelemetry-proto, trace.proto). Ids are hexadecimal there, and 64-bit
// integers strings.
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
	otlpNodeBytes    = 200     // what a node adds to a line, besides its name and spans
	otlpTextBytesMax = 8 << 10 // of a name or an attribute
)

type spanWriter struct {
	to      io.Writer
	run     uint64
	later   int64
	causes  map[uint64]uint64 // by message; a tick has none
	firsts  map[uint64]uint64 // by message, what its trace begins with
	handled map[uint64]bool   // messages that an actor handled
	sent    map[uint64]int64  // when a message left its node
	copies  map[uint64]uint64 // spans by their first id: a message that arrives twice has two

	line  otlpLine
	nodes map[string]*otlpNode
	bytes int // of the line
	all   int
}

func (o *spanWriter) flush() error {
	text, err := json.Marshal(o.line)
	if err == nil {
		_, err = o.to.Write(append(text, '\n'))
	}
	o.line, o.nodes, o.bytes = otlpLine{}, nil, 0
	return err
}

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
	of := o.nodes[node]
	if of == nil {
		of = &otlpNode{}
		of.Resource.Attributes = []otlpAttribute{{"service.name", otlpValue{Text: node}}}
		of.Scopes[0].Scope.Name = "eddy"
		if o.nodes == nil {
			o.nodes = make(map[string]*otlpNode)
		}
		o.nodes[node], o.line.Nodes = of, append(o.line.Nodes, of)
		o.bytes += size - len(text)
	}
	of.Scopes[0].Spans = append(of.Scopes[0].Spans, text)
	o.bytes += len(text) + 1
	o.all++
	return nil
}

// What a span of a message is about, as a part of its id.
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

// spanOf is the id of the first span about a message.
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

func (o *spanWriter) add(e *Record) error {
	owner := e.ID
	if len(owner) == 0 {
		owner = e.Cause
	}
	if len(owner) == 0 {
		return nil // an actor that was started has no cause
	}
	message := hashOf(owner)
	s := otlpSpan{Trace: fmt.Sprintf("%016x%016x", o.run, o.first(message)), Name: jsontext.Abbreviate([]byte(spanName(e)), otlpTextBytesMax),
		Kind: otlpInternal, Start: e.Time, End: e.Time + int64(e.Took), Attributes: attributes(e)}
	var id, parent uint64
	switch {
	case e.Actor == Stdout:
		s.Kind, s.Start = otlpProducer, e.Time-int64(e.Waited)
		id, parent = spanOf(aboutSending, message), o.handlingOf(e.Cause)
	case e.Actor == Stdin && e.Kind == Receive:
		s.Kind, id = otlpConsumer, spanOf(aboutFlight, message)
		if at, known := o.sent[message]; known {
			parent, s.Start = spanOf(aboutSending, message), min(at, e.Time)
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
		id, parent = spanOf(aboutState, hashOf(append([]byte(e.Node+e.Actor+e.Words()), e.Raw...))), o.handlingOf(owner)
	}
	o.copies[id]++
	if n := o.copies[id]; n > 1 {
		id = hashOf(fmt.Appendf(nil, "%x %d", id, n))
	}
	s.ID = fmt.Sprintf("%016x", id)
	if parent != 0 {
		s.Parent = fmt.Sprintf("%016x", parent)
	}
	s.Start, s.End = s.Start+o.later, s.End+o.later
	return o.put(e.Node, &s)
}

// handlingOf is the span of the actor that handled a message.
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
	for _, a := range []struct {
		name   string
		text   string
		number int64
	}{
		{"eddy.event", e.Kind, 0}, {"eddy.actor", e.Actor, 0}, {"eddy.id", string(e.ID), 0}, {"eddy.cause", string(e.Cause), 0},
		{"eddy.from", e.From, 0}, {"eddy.text", e.Words(), 0}, {"eddy.body", string(e.Body), 0},
		{"eddy.depth", "", int64(e.Depth)}, {"eddy.waited_ns", "", int64(e.Waited)}, {"eddy.clock", "", int64(e.Clock)},
		{"eddy.paused_waiting_ns", "", int64(e.PausedWaiting)}, {"eddy.paused_ns", "", int64(e.Paused)},
	} {
		if a.text != "" || a.number != 0 {
			all = append(all, otlpAttribute{a.name, otlpValue{jsontext.Abbreviate([]byte(a.text), otlpTextBytesMax), a.number}})
		}
	}
	return all
}
