// Package nodelog writes the log of a node: JSON lines through zap, and the life cycle events of its actors.
//
// An actor writes the log, so that no handler blocks on standard error. That actor has its own system, which stops last
// and can therefore log every failure.
package nodelog

import (
	"io"
	"os"
	"strconv"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/internal/logcore"
	"eddy/internal/text/loggap"
)

// logWriter passes lines from zap to the queue. It never blocks.
type logWriter struct{ queue actor.Ref[message] }

func (w logWriter) Write(p []byte) (int, error) {
	w.send(append([]byte(nil), p...))
	return len(p), nil
}

// send takes ownership of lines.
func (w logWriter) send(lines []byte) { w.queue.Send(message{kind: addLines, text: lines}) }

// Sync waits until everything has been written, or the reader has stalled. zap calls it before a line of level panic
// or fatal terminates the process.
func (w logWriter) Sync() error {
	_, err := w.flush()
	return err
}

// flush is like Sync, and also returns how many messages the queue has dropped.
func (w logWriter) flush() (dropped int, err error) {
	return actor.Call(w.queue, kernel.Never, func(r actor.Reply[int]) message {
		return message{kind: addFlush, flush: r}
	})
}

// queueCapacity is the capacity of the queue's mailbox, which grows beyond it during a burst.
const queueCapacity = 4096

// Start starts the queue of a log; see node.NewTracedLog.
func Start(w io.Writer, level zapcore.Level) (log *zap.Logger, records func(lines []byte), end func()) {
	// The system has no observer, because its only place to report a blocked standard error is standard error.
	sys := actor.NewSystem("log", actor.Live(), actor.WithObserver(nil))
	bytesMax, _ := strconv.ParseInt(os.Getenv(loggap.LimitVariable), 10, 64) // A malformed value means no limit.
	writer := logWriter{actor.Spawn(sys, "stderr", func(*actor.Context[message]) actor.Actor[message] {
		return &queue{w: w, limit: loggap.Limit{BytesMax: bytesMax, Traced: true}}
	}, actor.Capacity(queueCapacity), actor.WhenFull(actor.Grow), actor.Workers(1))}

	log = NewJSON(writer, level)
	return log, writer.send, func() {
		dropped, err := writer.flush()
		if dropped > 0 {
			log.Warn(loggap.Event, zap.Int("count", dropped), logcore.Mark())
			_, err = writer.flush()
		}

		timeout := time.Second
		if err != nil { // The worker is stuck, and the flush has waited for it long enough.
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
