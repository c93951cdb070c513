package node

import (
	"cmp"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/logformat/overload"
)

// LineMaxDefault is the default maximum length of an input line, in bytes, excluding the line feed.
const LineMaxDefault = 64 << 20

// Options configure a node. The zero value is valid.
//
// Log must not have an open [zap.Namespace], because that would hide the node's own fields from Eddy's tools.
type Options struct {
	LineMax  int           // maximum length of an input line, in bytes; default LineMaxDefault
	DrainFor time.Duration // timeout for each phase of the shutdown (hand-over, drain, stop, flush); default 5 s
	In       io.Reader     // if nil, os.Stdin is used
	Out      io.Writer     // if nil, os.Stdout is used
	Log      *zap.Logger   // default: warnings and errors to stderr; a full trace adds the program's info lines
	Trace    TraceOptions  // which messages to record; the zero value uses [TraceVariable]
	Metrics  time.Duration // how often to log metrics, to Trace.To or else stderr; 0 uses [MetricsVariable]
	Record   RecordOptions // where to record the node for a replay; the zero value uses [RecordVariable]
	Disk     Disk          // for services that store data; may be nil
	Reader   *Reader       // input decoder, which simulated nodes may share; if nil, a new one is used

	// ClientTimeout is how long the node's clients wait for a reply. If it is positive, the node rejects the requests
	// that it cannot serve in that time, or in that of [Node.AnswerWithin] if it is shorter. If it is zero, a live
	// node uses the environment variable EDDY_CLIENT_TIMEOUT, which holds a duration or the word none; `eddy test` sets
	// it.
	//
	// A negative value, or none, means that no client is waiting. So does an In that is a regular file, whatever the
	// value. The node then rejects no request as late and drops no reply, even after [Node.RejectOverload], and its
	// exit waits for a slow reader of Out, and for open requests within the limits in the package comment.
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
	// Stopped is called at the end of an orderly stop, with a text that says whether any data remains only on this
	// node. If it is nil, the node logs that text as its last line, whatever the level of the log.
	Stopped func(text string)
}

// withDefaults returns the options with defaults in place of zero values, and a function that closes the default log.
func (o Options) withDefaults() (Options, func()) {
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

	closeLog := func() {}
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

// withEnvironment completes the options of a live node from its environment. They must have their defaults.
func (o Options) withEnvironment() Options {
	o.Log = logcore.Runtime(nodelog.Hosted(o.Log))
	if o.Record.Dir == "" {
		o.Record = recordOptionsFromEnv()
	}
	if o.ClientTimeout == 0 {
		o.ClientTimeout = clientTimeoutFromEnv(o.Log)
	}
	if isRegularFile(o.In) {
		o.ClientTimeout = -1 // Nobody is waiting at the other end of a file.
	}
	o.Actors = slices.Concat(o.Actors, actorsFromEnv())
	return o
}

// isRegularFile reports whether a node's input is a regular file. That of a simulated process only stands for a pipe.
func isRegularFile(in io.Reader) bool {
	file, canStat := in.(interface{ Stat() (fs.FileInfo, error) })
	if !canStat || hosted.Active {
		return false
	}

	info, err := file.Stat()
	return err == nil && info.Mode().IsRegular()
}

// clientTimeoutFromEnv returns the value that the environment gives [Options.ClientTimeout].
func clientTimeoutFromEnv(log *zap.Logger) time.Duration {
	text := os.Getenv(overload.TimeoutVariable)
	switch text {
	case "":
		return 0
	case "none":
		return -1
	}

	timeout, err := time.ParseDuration(text)
	if err != nil || timeout <= 0 {
		log.Warn(overload.TimeoutVariable+" is ignored: expected a positive duration, such as 5s, or none",
			zap.String("value", nodelog.Truncate(text)))
		return 0
	}
	return timeout
}
