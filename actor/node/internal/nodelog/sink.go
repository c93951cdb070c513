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
	"eddy/actor/internal/logcore"
	"eddy/internal/text/loggap"
)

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

const (
	logCapacity = 4096     // mailbox capacity of the log sink
	blockBytes  = 64 << 10 // the size from which its buffer is written
)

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
	flush := func(written actor.Reply[struct{}]) logLines { return logLines{written: written} }
	deadline := time.Now().Add(syncTimeout)
	for {
		_, err := actor.Call(w.sink, syncTimeout, flush)
		if !errors.Is(err, actor.ErrFull) || time.Now().After(deadline) {
			return err
		}
		time.Sleep(time.Millisecond)
	}
}

// syncTimeout is how long Sync waits for standard error.
const syncTimeout = time.Second

// Start starts the sink of a log; see node.NewTracedLog.
func Start(w io.Writer, level zapcore.Level) (log *zap.Logger, records func(lines []byte), end func()) {
	sys := actor.NewSystem("log", actor.Live())
	dropped := make(chan struct{}, 1)
	bytesMax, _ := strconv.ParseInt(os.Getenv(loggap.LimitVariable), 10, 64) // A malformed value means no limit.
	sink := actor.Spawn(sys, "stderr", func(*actor.Context[logLines]) actor.Actor[logLines] {
		return &logSink{w: w, limit: loggap.Limit{BytesMax: bytesMax, Traced: true}, dropped: dropped}
	}, actor.Capacity(logCapacity), actor.WhenFull(actor.DropNewest))

	writer := logWriter{sink, dropped}
	log = NewJSON(writer, level)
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

// NewJSON returns a logger that writes JSON lines in the format described in docs/log-formats.md.
func NewJSON(to zapcore.WriteSyncer, level zapcore.Level) *zap.Logger {
	config := zap.NewProductionEncoderConfig()
	config.TimeKey = "time"
	config.EncodeTime = zapcore.EpochNanosTimeEncoder
	config.MessageKey = "event"
	return zap.New(logcore.Shared(zapcore.NewCore(zapcore.NewJSONEncoder(config), to, level)))
}
