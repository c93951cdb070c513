package node

import (
	"errors"
	"io"
	"os"
	"strconv"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/internal/actorkit/lifecycle"
	"eddy/internal/text/loggap"
)

// An actor writes the log, so that no handler blocks on standard error. That actor has its own system, which stops last
// and can therefore log every failure.

// logSink is the actor that writes the log. It combines all queued lines into one write.
type logSink struct {
	w       io.Writer
	buffer  []byte
	limit   loggap.Limit
	dropped <-chan struct{} // signals that the mailbox has dropped lines
}

// logLines is the message type of logSink. It holds either lines to write or a flush request, to which the sink replies
// once it has written all earlier lines.
type logLines struct {
	text    []byte
	written actor.Reply[struct{}]
}

// logCapacity is the mailbox capacity of the log sink.
const logCapacity = 4096

func (s *logSink) Receive(_ *actor.Context[logLines], l logLines) {
	s.buffer = append(s.buffer, l.text...)
	if len(s.buffer) >= blockBytes || l.text == nil {
		s.flush()
	}
	l.written.Send(struct{}{})
}

// Idle flushes the log, and marks a gap as soon as there is time for it: a node that is killed writes no last line.
func (s *logSink) Idle() {
	select {
	case <-s.dropped:
		s.buffer = append(s.buffer, loggap.Line(time.Now(), "standard error was read too slowly")...)
	default:
	}
	s.flush()
}

func (s *logSink) Stopped() { s.flush() }

// flush writes the buffered lines. It ignores errors: the node works without a log.
func (s *logSink) flush() {
	if len(s.buffer) == 0 {
		return
	}
	if kept := s.limit.Filter(s.buffer); len(kept) > 0 {
		_, _ = s.w.Write(kept)
		s.limit.Bytes += int64(len(kept))
	}
	s.buffer = s.buffer[:0]
	if cap(s.buffer) > 4*blockBytes {
		s.buffer = nil // do not retain a buffer that has grown large
	}
}

// logWriter passes lines from zap to the sink. If the sink's mailbox is full, the newest lines are dropped, so that no
// actor blocks. The last line of the log reports how many were dropped.
type logWriter struct {
	sink    actor.Ref[logLines]
	dropped chan<- struct{}
}

func (w logWriter) Write(p []byte) (int, error) {
	w.send(append([]byte(nil), p...))
	return len(p), nil
}

// send takes ownership of lines.
func (w logWriter) send(lines []byte) {
	if w.sink.Send(logLines{text: lines}) != actor.Accepted {
		select {
		case w.dropped <- struct{}{}:
		default: // The sink has yet to mark an earlier gap.
		}
	}
}

// Sync waits until everything has been written. zap calls it before a line of level panic or fatal terminates the
// process.
func (w logWriter) Sync() error {
	for deadline := time.Now().Add(syncTimeout); ; time.Sleep(time.Millisecond) {
		_, err := actor.Call(w.sink, syncTimeout, func(written actor.Reply[struct{}]) logLines { return logLines{written: written} })
		if !errors.Is(err, actor.ErrFull) || time.Now().After(deadline) {
			return err
		}
	}
}

// syncTimeout is how long Sync waits for standard error.
const syncTimeout = time.Second

// NewLog returns a logger that writes JSON lines to w, and a function that flushes and closes it. Call that function
// after the last use of the logger. If lines were dropped, the last line reports how many. It renames fields as
// [Node.Log] does, except that its user may set node, actor and cause.
func NewLog(w io.Writer, level zapcore.Level) (*zap.Logger, func()) {
	log, _, end := NewTracedLog(w, level)
	return log, end
}

// NewTracedLog is like [NewLog], but also returns a function for [TraceOptions.To] that writes records to the same
// output.
func NewTracedLog(w io.Writer, level zapcore.Level) (log *zap.Logger, records func(lines []byte), end func()) {
	sys, dropped := actor.NewSystem("log", actor.Live()), make(chan struct{}, 1)
	bytesMax, _ := strconv.ParseInt(os.Getenv(loggap.LimitVariable), 10, 64) // A malformed value means no limit.
	sink := actor.Spawn(sys, "stderr", func(*actor.Context[logLines]) actor.Actor[logLines] {
		return &logSink{w: w, limit: loggap.Limit{BytesMax: bytesMax, Traced: true}, dropped: dropped}
	}, actor.Capacity(logCapacity), actor.WhenFull(actor.DropNewest))
	writer := logWriter{sink, dropped}
	log = newJSONLog(writer, level)
	return log, writer.send, func() {
		for _, s := range sys.Stats() {
			if s.Rejected > 0 {
				select {
				case <-dropped: // The last line takes the place of the mark.
				default:
				}
				log.Warn(loggap.Event, zap.Int("count", s.Rejected), logcore.Mark())
			}
		}
		_ = sys.Stop(time.Second)
	}
}

// newJSONLog returns a logger that writes JSON lines in the format described in docs/log-formats.md.
func newJSONLog(to zapcore.WriteSyncer, level zapcore.Level) *zap.Logger {
	config := zap.NewProductionEncoderConfig()
	config.TimeKey, config.EncodeTime = "time", zapcore.EpochNanosTimeEncoder
	config.MessageKey = "event"
	return zap.New(logcore.Shared(zapcore.NewCore(zapcore.NewJSONEncoder(config), to, level)))
}

// setLog derives the loggers of the runtime and of the service from log.
func (n *Node) setLog(log *zap.Logger) {
	n.log, n.serviceLog = logcore.Runtime(log), logcore.Program(log)
}

// nameActorInLog makes the node's log lines name the actor that [Node.actor] returns.
func (n *Node) nameActorInLog() { n.setLog(logcore.WithOrigin(n.log, n.actorFields)) }

// actorFields returns the log fields that identify the running actor and the message that it is handling.
func (n *Node) actorFields() (fields []zap.Field) {
	if ctx, ok := n.actor().(interface {
		Path() string
		Message() actor.MessageID
	}); ok {
		fields = append(fields, zap.String("actor", ctx.Path()))
		if id := ctx.Message(); id.Of != "" {
			fields = append(fields, zap.Stringer("cause", id))
		}
	}
	return fields
}

// defaultLog returns the logger that is used if [Options.Log] is nil, and a function that closes it.
func defaultLog() (*zap.Logger, func()) { return NewLog(os.Stderr, zapcore.WarnLevel) }

// logObserver writes the life cycle events of actors to a node's log.
type logObserver struct {
	log    *zap.Logger
	nodeID func() string // returns "" before init
}

func (o logObserver) Record(e *actor.Record) {
	level := zapcore.WarnLevel
	switch e.Kind {
	case actor.RecordSpawn, actor.RecordStop:
		level = zapcore.DebugLevel
	case actor.RecordLate:
		level = zapcore.InfoLevel
	case actor.RecordPanic, actor.RecordEscalate, actor.RecordHung, actor.RecordBlocked, actor.RecordOverrideRejected:
		level = zapcore.ErrorLevel
	}
	entry := o.log.Check(level, string(e.Kind))
	if entry == nil {
		return
	}
	var fields []zap.Field
	if id := o.nodeID(); id != "" {
		fields = append(fields, zap.String("node", id))
	}
	fields = append(fields, zap.String("actor", e.Path))
	if e.Type != "" {
		fields = append(fields, zap.String("type", e.Type))
	}
	if e.Count > 0 {
		fields = append(fields, zap.Int("count", e.Count))
	}
	if e.Text != "" && (e.Kind == actor.RecordRejected || e.Kind == actor.RecordDeadLetter) {
		fields = append(fields, zap.String("text", e.Text))
	}
	if e.Err != nil {
		fields = append(fields, zap.Error(e.Err))
	}
	if e.Kind == actor.RecordPanic {
		fields = append(fields, stackField(e.Err))
	}
	if blocked, ok := e.Err.(*actor.BlockedError); ok {
		fields = append(fields, zap.String("state", blocked.State), zap.String("at", blocked.Position), zap.String("stack", blocked.Stack))
	}
	entry.Write(fields...)
}

func init() {
	lifecycle.Observe = func(simulated any, each func(*actor.Record)) { simulated.(*Simulated).observe = each }
}

// simObserver passes the events of a simulated node to its log, and to the function of [lifecycle.Observe].
type simObserver struct {
	log  logObserver
	node *Simulated
}

func (o simObserver) Record(e *actor.Record) {
	if o.node.observe != nil && !o.node.killed {
		o.node.observe(e)
	}
	o.log.Record(e)
}

// errorField returns err as a log field, truncated if it is long.
func errorField(err error) zap.Field { return zap.String("error", truncate(err.Error())) }

// stackField returns the stack of a panic as a log field, or an empty field for other errors.
func stackField(err error) zap.Field {
	var panicked *actor.PanicError
	if !errors.As(err, &panicked) {
		return zap.Skip()
	}
	return zap.ByteString("stack", panicked.Stack)
}
