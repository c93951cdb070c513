package node

import (
	"io"
	"os"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/nodelog"
)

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
	log, records, end = nodelog.Start(w, level)
	if w == io.Writer(os.Stderr) {
		log = logcore.OnStderr(log)
	}
	return log, records, end
}

// setLog derives the loggers of the runtime and of the service from log.
func (n *Node) setLog(log *zap.Logger) {
	n.log = logcore.Runtime(log)
	n.serviceLog = logcore.Program(log)
}

// nameActorInLog makes the node's log lines name the actor that [Node.actor] returns.
func (n *Node) nameActorInLog() { n.setLog(logcore.WithOrigin(n.log, n.actorFields)) }

// loggingActor is the part of an actor's context that a log line names.
type loggingActor interface {
	Path() string
	Message() actor.MessageID
}

// actorFields returns the log fields that identify the running actor and the message that it is handling.
func (n *Node) actorFields() (fields []zap.Field) {
	if ctx, ok := n.actor().(loggingActor); ok {
		fields = append(fields, zap.String("actor", ctx.Path()))
		if id := ctx.Message(); id.Of != "" {
			fields = append(fields, zap.Stringer("cause", id))
		}
	}
	return fields
}

// warningToken is the permission to log a warning once, from any actor. A nil token cannot be taken.
type warningToken <-chan struct{}

func newWarningToken() warningToken {
	token := make(chan struct{}, 1)
	token <- struct{}{}
	return token
}

// take reports whether the caller is the first to take the token.
func (t warningToken) take() bool {
	select {
	case <-t:
		return true
	default:
		return false
	}
}
