// Package tracing writes the trace of a node: the records of its input, its output and its actors, and the marks that
// carry causes from one node to another. docs/log-formats.md describes the records.
package tracing

import (
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/active"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/tracemark"
)

// Options configure a [Tracer]; see node.TraceOptions.
type Options struct {
	Full      bool // also record the messages between actors
	BodyMax   int
	Sample    int
	To        func(lines []byte)
	Overrides []string              // see node.Options.Actors
	Subject   func(message any) any // returns the value that describes an actor's message
}

// Tracer records the messages of a node. The first group of fields does not change after the first actor is spawned.
type Tracer struct {
	Options
	startNanos  int64          // start time of the executor, in nanoseconds since 1970
	nodeJSON    []byte         // the node's ID, as a JSON string
	idPrefix    string         // prefix of the IDs of output lines
	peers       map[string]int // the cluster's nodes; only messages to them carry a mark
	tracing     *actor.Tracing // nil unless the trace is full
	active      active.Actors  // the running actors; valid if tracing is not nil
	ServiceTime time.Duration  // the virtual time that the stdout actor spends on each line
	nodeID      string         // the node's ID
	derived     *derivedIDs    // nil except in a replay
	nodeIDs     []string       // the IDs of all nodes

	// The decoders are added while the service's actors are already running. They may be read once routed is closed.
	routed   chan struct{}
	decoders map[string]func(body []byte) any // by message type

	holding, released chan struct{} // closed when [Tracer.Hold] begins and ends
	early             chan []byte   // carries the lines in between

	// Clients and services do not return a clock, so their messages get a later one than the node's output to them.
	// Unless the trace is full, no actor carries a clock either, so the output gets a later one than the input.
	outputClock, inputClock clockFeed

	// The following fields belong to the goroutine that reads the input.
	stdin      *recordWriter     // writes the records of received messages
	clock      uint64            // Lamport clock of the received messages
	rootCount  int               // number of messages from clients and services, for sampling
	batching   bool              // records may be buffered, because the next read flushes them
	sinceRead  int               // number of records written since the last read of the input
	idPrefixes map[string]string // ID prefixes of clients and services, by name
	arriving   actor.Source      // origin of the message that is being routed
}

// New returns a tracer. Most of its methods also accept a nil tracer, which records nothing.
func New(o Options) *Tracer {
	o.BodyMax = min(o.BodyMax, math.MaxInt/4) // Other limits are multiples of it.
	t := &Tracer{
		Options:     o,
		nodeJSON:    []byte(`""`),
		routed:      make(chan struct{}),
		decoders:    make(map[string]func([]byte) any),
		holding:     make(chan struct{}),
		released:    make(chan struct{}),
		early:       make(chan []byte),
		outputClock: newClockFeed(),
		inputClock:  newClockFeed(),
		idPrefixes:  make(map[string]string),
	}
	t.stdin = t.recordWriter("stdin")

	if o.Full {
		t.active = active.New()
		t.tracing = actor.TraceTo(t, o.Sample)
	}
	return t
}

// ActiveActors implements [active.Keeper].
func (t *Tracer) ActiveActors() active.Actors { return t.active }

// Running returns the Context of the actor that the calling goroutine runs. It is nil unless the trace is full.
func (t *Tracer) Running() active.Actor {
	if t == nil || !t.Full {
		return nil
	}
	return t.active.Current()
}

// SystemOption returns the option that configures tracing for the node's actor system.
func (t *Tracer) SystemOption() actor.SystemOption {
	if t == nil {
		return actor.WithTracing(nil)
	}
	return actor.WithTracing(t.tracing)
}

// SetNode sets the node's ID in records and in message IDs.
func (t *Tracer) SetNode(id string, sys *actor.System) {
	t.startNanos = startOf(sys)
	t.nodeJSON = jsontext.AppendString(nil, id)
	t.nodeID = id

	incarnation := ""
	_, simulated := sys.Executor().(*actor.Host)
	switch {
	case simulated && sys.Incarnation() > 0:
		incarnation = "." + strconv.Itoa(sys.Incarnation())
	case simulated:
	case hosted.Active: // The records look like those of a node in the simulator's own process.
		incarnation = strings.TrimSuffix("."+os.Getenv(hosted.IncarnationVariable), ".")
	default:
		incarnation = "." + strconv.FormatInt(sys.Began().UnixMilli()/100%incarnationTags, 36)
	}

	t.idPrefix = id + incarnation + "/"
	if t.tracing != nil {
		t.tracing.Name(id + incarnation + ":")
	}
}

// startOf returns the time at which a system began, in nanoseconds since 1970. A live system in a simulated program
// uses the simulator's time of day, so that the records of all nodes agree.
func startOf(sys *actor.System) (nanos int64) {
	if _, simulated := sys.Executor().(*actor.Host); simulated || !hosted.Active {
		return sys.Began().UnixNano()
	}
	hosted.Unobserved(func() { nanos = hosted.Now().UnixNano() - int64(time.Since(sys.Began())) })
	return nanos
}

// Clock returns the clock of a live system's records, in nanoseconds since 1970. Any goroutine may read it, and a
// recording does not notice that.
func Clock(sys *actor.System) (now func() int64) {
	start := startOf(sys)
	began := sys.Began()
	return func() int64 { return start + int64(time.Since(began)) }
}

// LogClock returns the same clock as [Clock], for the zap logger of a program that the simulator runs.
func LogClock(sys *actor.System) zapcore.Clock {
	return logClock{Clock: zapcore.DefaultClock, now: Clock(sys)}
}

type logClock struct {
	zapcore.Clock
	now func() int64
}

func (c logClock) Now() time.Time { return time.Unix(0, hosted.Peek(c.now)) }

// SetCluster sets the IDs of all nodes, and their indexes.
func (t *Tracer) SetCluster(ids []string, indexes map[string]int) {
	t.nodeIDs = ids
	t.peers = indexes
}

// incarnationTags is the number of tags that distinguish the incarnations of a live node. A tag is four base-36 digits
// that count tenths of a second, so tags repeat after two days.
const incarnationTags = 36 * 36 * 36 * 36

// RecordReceive records a message that leaves the admitter, and sets its origin for the receiving actor.
func (t *Tracer) RecordReceive(m *wire.Message, at, waited time.Duration) {
	hosted.Unobserved(func() { t.recordReceive(m, at, waited) })
}

func (t *Tracer) recordReceive(m *wire.Message, at, waited time.Duration) {
	mark, marked := tracemark.From(m.Src, m.Body)
	_, peer := t.peers[m.Src]
	switch {
	case peer && t.derived != nil && (!marked || t.derived.always):
		t.arriving = actor.Source{ID: t.derived.idFor(m.Src, t.nodeID, m.Body)}
	case marked:
		t.arriving = actor.Source{ID: actor.MessageID{Of: string(mark.Prefix), N: mark.Number}, Clock: mark.Clock}
	case peer:
		t.arriving = actor.Source{Skipped: true} // The sender did not trace this message.
		return
	default:
		t.arriving = actor.Source{Skipped: true}
		t.rootCount++
		if t.Sample > 1 && (t.rootCount-1)%t.Sample != 0 {
			return
		}
		t.arriving = actor.Source{ID: t.externalID(m), Clock: t.outputClock.latest()}
	}

	t.clock = max(t.clock, t.arriving.Clock) + 1
	t.arriving.Clock = t.clock
	if !t.Full {
		t.inputClock.publish(t.clock)
	}

	o := t.stdin.begin(at, actor.RecordReceive).
		text(`,"type":`, m.Type).
		id(`,"id":"`, t.arriving.ID).
		text(`,"src":`, m.Src).
		wait(t.startNanos+int64(at), waited).
		int(`,"clock":`, int64(t.clock))
	t.stdin.end(t.stdin.withBody(o, m.Src, m.Type, m.Body))

	t.sinceRead++
	if !t.batching || t.sinceRead <= unbatchedLines {
		t.stdin.Flush()
	}
}

// unbatchedLines is the number of input lines per read whose trace records are flushed immediately, so that they appear
// in the log before the records of their handlers. If one read returns more lines, the node is saturated, and the
// remaining records are batched to save time.
const unbatchedLines = 8

// FlushInput flushes the records of received messages. It must be called before the input's goroutine blocks.
func (t *Tracer) FlushInput() {
	if t != nil {
		t.stdin.Flush()
	}
}

// DidRead is called after each read of the input, with its error.
func (t *Tracer) DidRead(err error) {
	if t != nil {
		t.sinceRead = 0
		t.batching = err == nil
	}
}

// externalID derives an ID for a message from a client or a service from the message's own fields.
func (t *Tracer) externalID(m *wire.Message) actor.MessageID {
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

// Source returns the origin of the message that is being routed, or nil if tracing is disabled.
func (t *Tracer) Source() *actor.Source {
	if t == nil {
		return nil
	}
	from := t.arriving
	return &from
}
