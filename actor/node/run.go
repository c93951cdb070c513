package node

import (
	"cmp"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/lines"
	"eddy/actor/node/internal/metrics"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/actorkit/overrides"
	"eddy/internal/actorkit/replay"
	"eddy/internal/text/overload"
)

// LineMaxDefault is the default maximum length of an input line, in bytes, excluding the line feed.
const LineMaxDefault = 64 << 20

// Options configure a node. The zero value is valid.
type Options struct {
	LineMax  int           // maximum length of an input line, in bytes; default LineMaxDefault
	DrainFor time.Duration // timeout for each phase of the shutdown (hand-over, drain, stop, flush); default 5 s
	In       io.Reader     // if nil, os.Stdin is used
	Out      io.Writer     // if nil, os.Stdout is used
	Log      *zap.Logger   // default: warnings and errors to standard error; a full trace adds the program's lines at the level info
	Trace    TraceOptions  // which messages to record; the zero value uses [TraceVariable]
	Metrics  time.Duration // how often to log the actors' metrics, to Trace.To or else standard error; 0 uses [MetricsVariable]
	Record   RecordOptions // where to record the node for a replay; the zero value uses [RecordVariable]
	Disk     Disk          // for services that store data; may be nil
	Reader   *Reader       // input decoder, which simulated nodes may share; if nil, a new one is used

	// ClientTimeout is how long the node's clients wait for a reply. If it is positive, the node rejects the requests that
	// it cannot serve in that time, or in that of [Node.AnswerWithin] if it is shorter. If it is negative, the node rejects
	// none, even after [Node.RejectOverload]. If it is zero, a live node uses the environment variable
	// EDDY_CLIENT_TIMEOUT, which holds a duration or the word none; `eddy test` sets it.
	ClientTimeout time.Duration

	// Actors override the options of the actors whose paths match a pattern. Each has the form of the flag --actor,
	// such as "gossip/link/*:mailbox=16,overflow=drop-oldest"; see docs/benchmarks.md and [actor.WithOverride].
	Actors []string

	// Stop begins an orderly stop of a live node when it is closed, for example on SIGTERM. The node then rejects its
	// clients' new requests with error 11, but goes on reading for up to DrainFor, so that Eddy's services can hand the
	// data that they have acknowledged to their peers. A node with a ClientTimeout also waits for the replies to the
	// requests that it has admitted, but only briefly for those of [Node.MayWait]. It then exits as it does at the end
	// of its input.
	Stop <-chan struct{}
	// Stopped is called at the end of an orderly stop, with a text that says whether any data remains only on this node.
	// If it is nil, the node logs that text as its last line, whatever the level of the log.
	Stopped func(text string)

	// Deprecated: Use Reader.
	Roster *Roster
}

// Run runs a node until the end of its input or [Options.Stop], and returns when it has handled all messages. It returns
// an error if the service fails to start, an actor exhausts its restart budget, an actor hangs during the shutdown, or
// the output is closed.
//
// If the node is traced, and uses standard input or output, the lines of packages log and slog become JSON lines with
// their time, node, actor and cause, also after Run has returned. An output or a handler that the program has set is
// left alone, and so is the log of a process that runs several nodes.
//
// After an error or a stop, a read of the input may still be pending. Its result is dropped.
func Run(service Service, o Options) error {
	if request := os.Getenv(replay.Variable); request != "" {
		return serveReplay(request, service)
	}
	if o.Record.Dir == "" {
		o.Record = recordOptionsFromEnv()
	}
	o, closeLog := o.withDefaults()
	defer closeLog()
	o.Log = logcore.Runtime(o.Log)
	if o.ClientTimeout == 0 {
		o.ClientTimeout = clientTimeoutFromEnv(o.Log)
	}
	o.Actors = slices.Concat(o.Actors, actorsFromEnv())
	if err := overrides.CheckLive(o.Actors); err != nil {
		o.Log.Error("the node failed", nodelog.Error(err))
		return err
	}
	var stopped stopResult
	defer func() { // This follows the last line of the metrics.
		if stopped.text != "" {
			stopped.report(o.Stopped, time.Now())
		}
	}()
	instruments := newInstruments(o)
	defer instruments.Close()
	var in *ingress
	var output *actor.System
	input, endRecording := o.start(func(on actor.Executor) func([]byte) {
		in, output = newLive(on, service, o, instruments)
		return in.handleInput
	}, instruments.IDSet, instruments.NodeID)
	defer endRecording()
	endStamping := o.stampLog(in.node, instruments.NodeID)
	defer endStamping()
	sys := in.node.System
	read, stop := make(chan error, 1), make(chan struct{})
	defer close(stop)
	live := newLiveInput(in, o, input, instruments, stop)
	go func() { read <- live.run(o.LineMax) }()
	var err error
	select {
	case err = <-read:
		live.takeEdge()
		live.drain(o.DrainFor, afterInput)
	case <-o.Stop:
		stopped, err = live.stopInOrder(o, read, output.Done())
	case <-sys.Done():
	case <-output.Done():
	}
	err = errors.Join(err, live.stopActors(o.DrainFor), output.Stop(o.DrainFor))
	if err != nil {
		o.Log.Error("the node failed", nodelog.Error(err), nodelog.Stack(err))
	}
	return err
}

// clientTimeoutFromEnv returns the value that the environment gives [Options.ClientTimeout].
func clientTimeoutFromEnv(log *zap.Logger) time.Duration {
	text := os.Getenv(overload.TimeoutVariable)
	switch timeout, err := time.ParseDuration(text); {
	case text == "":
	case text == "none":
		return -1
	case err == nil && timeout > 0:
		return timeout
	default:
		log.Warn(overload.TimeoutVariable+" is ignored: expected a positive duration, such as 5s, or none", zap.String("value", nodelog.Truncate(text)))
	}
	return 0
}

// newLive creates the actor systems of a live node. The stdout actor runs in a separate system that stops last, so that
// services can still reply while they stop. That system is not recorded for replay.
func newLive(on actor.Executor, service Service, o Options, instruments *metrics.Instruments) (in *ingress, output *actor.System) {
	observer, tracer := actor.WithObserver(nodelog.Observer{Log: o.Log, NodeID: instruments.NodeID}), newTracer(o.Trace, o.Actors)
	sys := actor.NewSystem("node", on, observer, withEdge, overridesOption(o.Actors, instruments.Effects, false), tracer.SystemOption(), instruments.SystemOption(), actor.WithWatchdog(watchdogTimeout))
	output = actor.NewSystem("output", actor.Live(), observer, overridesOption(o.Actors, instruments.Effects, true), instruments.SystemOption())
	began := sys.Began()
	now := func() time.Duration { return time.Since(began) }
	stdout := spawnWriter(output, instruments.WrapOutput(o.Out), tracer, now, func(dest string, reply clientReply, now time.Duration) bool {
		return in.node.mayWrite(dest, reply, now)
	}, func(answered []entryID) { in.node.ledger.report(answered) })
	in = newIngress(sys, o.Log, stdout, service, o.Reader, tracer)
	in.instruments = instruments
	in.node.edge.connect(stdout, substitutesTo(stdout), o.ClientTimeout)
	in.node.now, in.node.recorded, in.node.disk = now, o.Record.Dir != "", o.Disk
	if in.node.recorded && o.Disk != nil {
		in.node.disk = recordedDisk{sys, o.Disk.Name(), o.Disk}
	}
	in.node.state().LineMax = o.LineMax
	if !in.node.recorded { // A recording needs the hash of each whole line.
		in.node.minSharedListBytes = minWriterListBytes
	}
	return in, output
}

// watchdogTimeout is how long an actor may be unresponsive before the node logs its stack.
const watchdogTimeout = 3 * time.Second

// withDefaults returns the options with defaults in place of zero values, and a function that closes the default log.
func (o Options) withDefaults() (Options, func()) {
	closeLog := func() {}
	o.Trace.To = o.traceDestination()
	fromEnv := TraceOptions{}
	if o.Trace.Mode == "" {
		fromEnv = traceOptionsFromEnv()
	}
	if fromEnv.On() {
		if fromEnv.To == nil {
			fromEnv.To = o.Trace.To
		}
		o.Trace = fromEnv
	}
	hasOwnLog := o.Log != nil
	switch {
	case (fromEnv.On() || o.Trace.ToLog) && o.Trace.To == nil:
		var log *zap.Logger
		log, o.Trace.To, closeLog = NewTracedLog(os.Stderr, zapcore.WarnLevel)
		o.Log = cmp.Or(o.Log, log)
	case o.Log == nil:
		o.Log, closeLog = NewLog(os.Stderr, zapcore.WarnLevel)
	}
	if !hasOwnLog && o.Trace.Mode == TraceFull {
		o.Log = logcore.WithInfo(o.Log)
	}
	if o.Reader == nil {
		o.Reader = o.Roster
	}
	if o.Reader == nil {
		o.Reader = &Reader{}
	} else {
		o.Reader.decoder.Repeats = true
	}
	if o.LineMax <= 0 {
		o.LineMax = LineMaxDefault
	}
	if o.DrainFor <= 0 {
		o.DrainFor = 5 * time.Second
	}
	if o.In == nil {
		o.In = os.Stdin
	}
	if o.Out == nil {
		o.Out = os.Stdout
	}
	return o, closeLog
}

// rejectLongLine rejects a line that exceeds the limit. If the beginning of the line names its sender, the sender gets
// an error reply.
func (in *ingress) rejectLongLine(tooLong *lines.TooLongError) {
	m, _ := in.reader.decoder.Decode(tooLong.Prefix)
	in.rejectLine(m, tooLong)
}
