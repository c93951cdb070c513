package node

import (
	"cmp"
	"io"
	"os"
	"slices"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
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

	o, closeLog := o.withDefaults()
	defer closeLog()
	o = o.withEnvironment()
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

	exited := make(chan struct{})
	exit := &liveExit{
		slot:    newEdgeSlot(exited),
		signals: newInputSignals(),
		timeout: o.DrainFor,
		drained: make(chan *edge, 1),
	}

	var e *edge
	endRecording := o.start(instruments, func(on actor.Executor) {
		e, exit.output = newLive(on, service, o, instruments, exit.signals)
	})
	defer endRecording()

	exit.node = e.in.node
	endStamping := o.stampLog(exit.node, instruments.NodeID)
	defer endStamping()

	// From here on, this goroutine gets the edge only from the slot.
	read := make(chan error, 1)
	defer close(exited)
	go func() { read <- readInput(e, exit.slot, exit.signals, o, instruments) }()

	stopped, err := exit.await(o, read)
	if err != nil {
		o.Log.Error("the node failed", nodelog.Error(err), nodelog.Stack(err))
	}
	return err
}

// withEnvironment completes the options of a live node from its environment. They must have their defaults.
func (o Options) withEnvironment() Options {
	o.Log = logcore.Runtime(o.Log)
	if o.Record.Dir == "" {
		o.Record = recordOptionsFromEnv()
	}
	if o.ClientTimeout == 0 {
		o.ClientTimeout = clientTimeoutFromEnv(o.Log)
	}
	o.Actors = slices.Concat(o.Actors, actorsFromEnv())
	return o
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

// newLive creates a live node, and returns its edge. The stdout actor runs in a separate system that stops last, so that
// services can still reply while they stop. That system is not recorded for replay.
func newLive(
	on actor.Executor, service Service, o Options, instruments *metrics.Instruments, signals *inputSignals,
) (e *edge, output *actor.System) {
	observer := actor.WithObserver(nodelog.Observer{Log: o.Log, NodeID: instruments.NodeID})
	tracer := newTracer(o.Trace, o.Actors)
	sys := actor.NewSystem("node", on, observer, withEdge, overridesOption(o.Actors, instruments.Effects, false),
		tracer.SystemOption(), instruments.SystemOption(), actor.WithWatchdog(watchdogTimeout))
	output = actor.NewSystem("output", actor.Live(), observer, overridesOption(o.Actors, instruments.Effects, true),
		instruments.SystemOption())

	n := newNode(sys, o.Log, tracer, o.LineMax)
	began := sys.Began()
	n.now = func() time.Duration { return time.Since(began) }
	n.listener = signals
	n.answered = make(answeredRequests, 1)

	n.disk = o.Disk
	n.recorded = o.Record.Dir != ""
	if n.recorded && o.Disk != nil {
		n.disk = recordedDisk{sys, o.Disk.Name(), o.Disk}
	}
	if !n.recorded { // A recording needs the hash of each whole line.
		n.minSharedListBytes = minWriterListBytes
	}

	stdout := spawnWriter(output, instruments.WrapOutput(o.Out), n)
	n.output = stdout

	in := newIngress(n, newLedger(n, stdout), service, o.Reader, o.ClientTimeout)
	in.instruments = instruments
	return newEdge(in, signals.wake), output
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
