package node

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/internal/tracing"
	"eddy/internal/actorkit/describe"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/handover"
	"eddy/internal/nodekit/nodestate"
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
	// ToLog sends the records and the metrics through [Options.Log] instead of To, at level info. The logger's encoder,
	// level, fields, hooks and sinks then apply, but not its sampling, as package zaplog describes. `eddy trace` reads
	// the output if it is JSON. This is slower, and actors wait for a slow sink. Without a Log, they go to standard
	// error.
	ToLog bool
}

// TraceBodyMaxDefault is the default maximum number of bytes of a message body that a trace records; see
// [TraceOptions.BodyMax].
const TraceBodyMaxDefault = 256

// TraceVariable is the name of the environment variable that provides the [TraceOptions] if the program sets no
// mode. Its value is the mode, optionally followed by BodyMax and Sample, as in "full" or "full,1024,10". `eddy test
// --bin` and `eddy sim --bin` set it for --trace.
const TraceVariable = "EDDY_TRACE"

// Variable returns the options in the form of [TraceVariable].
func (o TraceOptions) Variable() string {
	return fmt.Sprintf("%s=%s,%d,%d", TraceVariable, o.Mode, o.BodyMax, o.Sample)
}

// traceOptionsFromEnv parses [TraceVariable]. A malformed value is ignored, so that the node still starts. To is
// set only if the simulator runs the program.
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

	if hosted.Active && o.On() {
		o.To = hosted.Trace
	}
	return o
}

// Settings returns the command-line settings for the options.
func (o *TraceOptions) Settings() setting.List {
	return setting.List{
		{
			Name: "trace", Field: &o.Mode, Default: TraceOff,
			Help: "trace level for eddy trace: off, messages (between nodes) or full (also between actors)",
		},
		{
			Name: "trace-body", Field: &o.BodyMax, Default: TraceBodyMaxDefault, Rejection: "must be at least 1",
			Help: "`bytes` of each message body to record",
		},
		{
			Name: "trace-sample", Field: &o.Sample, Default: 1, Rejection: "must be at least 1",
			Help: "record one in `n` requests and ticks, with everything they cause",
		},
	}
}

// Check returns an error for invalid options.
func (o TraceOptions) Check() error {
	switch o.Mode {
	case "", TraceOff, TraceMessages, TraceFull:
		return o.Settings().Check()
	}
	return setting.Errorf("{trace} %s: unknown value; choose one of %s, %s, %s",
		o.Mode, TraceOff, TraceMessages, TraceFull)
}

// On reports whether tracing is enabled.
func (o TraceOptions) On() bool { return o.Mode == TraceMessages || o.Mode == TraceFull }

// Numbered is implemented by messages that carry numbered items, so that a trace can show the numbers. First is 0 if
// the items are not consecutive; both are 0 if there are none.
type Numbered interface{ Numbers() (first, last int64) }

// newTracer returns a tracer, or nil if the node records nothing.
func newTracer(o TraceOptions, overrides []string) (t *tracing.Tracer) {
	if !o.On() || o.To == nil {
		return nil
	}

	hosted.Unobserved(func() {
		t = tracing.New(tracing.Options{
			Full:      o.Mode == TraceFull,
			BodyMax:   cmp.Or(o.BodyMax, TraceBodyMaxDefault),
			Sample:    o.Sample,
			To:        o.To,
			Subject:   subjectOf,
			Overrides: overrides,
		})
	})
	return t
}

// traceDestination returns the function that receives the node's records, or nil.
func (o Options) traceDestination() func(lines []byte) {
	switch {
	case !o.Trace.ToLog:
		return o.Trace.To
	case o.Log == nil:
		return nil
	}
	return nodelog.Forward(o.Log)
}

// traceTime returns the time for a record. It replaces n.now wherever only a traced node reads the clock.
func (n *Node) traceTime() time.Duration { return hosted.Peek(n.now) }

// startTrace is called when init arrives at a traced node. Records are held back until the service has announced its
// settings or has returned, so that those come first.
func (n *Node) startTrace(service Service) {
	at := n.traceTime()
	release := n.tracer.Hold()

	state := n.state()
	state.Service = runtime.FuncForPC(reflect.ValueOf(service).Pointer()).Name()
	state.Settings = make(map[string]any)
	state.BeginTrace = func() {
		state.BeginTrace = nil
		state.Settings["line-max"] = state.LineMax
		hosted.Unobserved(func() { release(n.tracer.StartLine(at, state.Service, state.Settings)) })
	}

	n.tracer.SetNode(n.id, n.System)
	n.tracer.SetCluster(n.nodes.ids, n.nodes.positions)
	state.TraceDecision = func(d describe.Decision) { n.tracer.RecordDecision(d, n.traceTime()) }

	if _, simulated := n.System.Executor().(*actor.Host); hosted.Active && !simulated {
		n.setLog(n.log.WithOptions(zap.WithClock(tracing.LogClock(n.System))))
	}
	if n.tracer.Full {
		n.nameActorInLog()
		state.LogInfo = func() { n.setLog(logcore.WithInfo(n.log)) }
	}
}

// RecordDecision records a change in how the node runs its protocol, such as a new leader, unless before and after are
// equal. The topic is a fixed word that eddy trace --type selects, and peer is the node that the decision concerns, or
// "". An empty value is shown as none.
//
// Decisions are never sampled, and the page of a run draws them as bands. A node that is not traced logs them at level
// info. Any actor or handler may call RecordDecision.
func (n *Node) RecordDecision(topic, peer, before, after string) {
	if decisions := nodestate.Decisions(n); decisions != nil {
		// In a record, an arrow separates the two values.
		shown := func(value string) string { return cmp.Or(strings.ReplaceAll(value, "->", "→"), "none") }
		decisions.Change(cmp.Or(topic, describe.DecisionType), peer, shown(before), shown(after))
	}
}

// payload returns a pointer to a copy of the body, which has the methods of both kinds of receiver.
func (r Request[Q, R]) payload() any {
	if r.origin.typ == handover.Type+"_ok" {
		return stopPoll{}
	}
	if !describe.Supports((*Q)(nil)) {
		return nil
	}
	body := r.Body
	return &body
}

// stopPoll describes the request of an orderly stop, which has no body.
type stopPoll struct{}

func (stopPoll) Describe(d *describe.Description) {
	d.Add("the node is stopping: report what remains to be handed over")
}

// subjectOf returns the value that describes a message: the message itself, or else the body of its request.
func subjectOf(message any) (subject any) {
	if pair, ok := message.(describe.Pair); ok {
		return describe.Pair{Value: subjectOf(pair.Value), Argument: subjectOf(pair.Argument)}
	}
	if request, ok := message.(interface{ payload() any }); ok && !describe.Supports(message) {
		defer func() { _ = recover() }() // The message may embed a nil pointer to a request.
		return request.payload()
	}
	return message
}
