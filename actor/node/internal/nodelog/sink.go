// Package nodelog writes the log of a node: JSON lines through zap, and the life cycle events of its actors.
//
// An actor writes the log, so that no handler blocks on standard error. That actor has its own system, which stops last
// and can therefore log every failure.
package nodelog

import (
	"errors"
	"io"
	"os"
	"strconv"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/internal/logcore"
	"eddy/internal/logformat/loggap"
)

// logSink is the actor that writes the log. It combines all queued lines into one write.
type logSink struct {
	w       io.Writer
	buffer  []byte
	limit   loggap.Limit
	backlog backlog
	wrote   chan<- struct{} // gets a token after each write
}

// logLines is the message type of logSink. It holds either lines to write or a flush request, to which the sink replies
// once it has written all earlier lines.
type logLines struct {
	text    []byte
	written actor.Reply[struct{}]
}

const (
	logCapacity = 4096     // mailbox capacity of the log sink; it grows beyond that, see backlog
	blockBytes  = 64 << 10 // the size from which its buffer is written
)

func (s *logSink) Receive(_ *actor.Context[logLines], l logLines) {
	s.backlog.remove(l.text)
	s.buffer = append(s.buffer, l.text...)
	if len(s.buffer) >= blockBytes || l.text == nil {
		s.flush()
	}
	l.written.Send(struct{}{})
}

// Idle flushes the log when the mailbox is empty.
func (s *logSink) Idle() { s.flush() }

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
	raise(s.wrote)

	s.buffer = s.buffer[:0]
	if cap(s.buffer) > 4*blockBytes {
		s.buffer = nil // do not retain a buffer that has grown large
	}
}

// logWriter passes lines from zap to the sink. If too many are waiting, it drops new ones, so that no actor blocks. The
// last line of the log reports how many were dropped.
type logWriter struct {
	sink    actor.Ref[logLines]
	backlog backlog
	wrote   <-chan struct{}
}

func (w logWriter) Write(p []byte) (int, error) {
	w.send(append([]byte(nil), p...))
	return len(p), nil
}

// send takes ownership of lines.
func (w logWriter) send(lines []byte) {
	if !w.backlog.hasSpace(lines) {
		if !w.backlog.drop() {
			return
		}
		// The gap is marked where it begins, because a node that is killed writes no last line.
		lines = loggap.Line(time.Now(), "standard error was read too slowly")
	}

	w.backlog.add(lines)
	w.sink.Send(logLines{text: lines})
}

// Sync waits until everything has been written, or the reader has stalled. zap calls it before a line of level panic or
// fatal terminates the process.
func (w logWriter) Sync() error {
	flush := func(written actor.Reply[struct{}]) logLines { return logLines{written: written} }
	lower(w.wrote)
	for {
		_, err := actor.Call(w.sink, stallTime, flush)
		if !errors.Is(err, actor.ErrTimeout) || !lower(w.wrote) {
			return err
		}
	}
}

// stallTime is how long Sync waits for standard error to take the next block.
const stallTime = 10 * time.Second

// Start starts the sink of a log; see node.NewTracedLog.
func Start(w io.Writer, level zapcore.Level) (log *zap.Logger, records func(lines []byte), end func()) {
	// The sink blocks on purpose while standard error is read slowly.
	sys := actor.NewSystem("log", actor.Live(), actor.WithWatchdog(kernel.Never))
	waiting := newBacklog()
	wrote := make(chan struct{}, 1)
	bytesMax, _ := strconv.ParseInt(os.Getenv(loggap.LimitVariable), 10, 64) // A malformed value means no limit.
	sink := actor.Spawn(sys, "stderr", func(*actor.Context[logLines]) actor.Actor[logLines] {
		return &logSink{w: w, limit: loggap.Limit{BytesMax: bytesMax, Traced: true}, backlog: waiting, wrote: wrote}
	}, actor.Capacity(logCapacity), actor.WhenFull(actor.Grow))

	writer := logWriter{sink, waiting, wrote}
	log = NewJSON(writer, level)
	return log, writer.send, func() {
		// The count comes after the backlog has gone, so that there is space for it.
		err := writer.Sync()
		if count := len(waiting.dropped); count > 0 && err == nil {
			log.Warn(loggap.Event, zap.Int("count", count), logcore.Mark())
			err = writer.Sync()
		}

		timeout := time.Second
		if err != nil { // The sink is stuck, and Sync has waited for it long enough.
			timeout = 0
		}
		_ = sys.Stop(timeout)
	}
}

// NewJSON returns a logger that writes JSON lines in the format described in docs/log-formats.md.
func NewJSON(to zapcore.WriteSyncer, level zapcore.Level) *zap.Logger {
	config := zap.NewProductionEncoderConfig()
	config.TimeKey = "time"
	config.EncodeTime = zapcore.EpochNanosTimeEncoder
	config.MessageKey = "event"
	return zap.New(logcore.Shared(zapcore.NewCore(zapcore.NewJSONEncoder(config), to, level)))
}
