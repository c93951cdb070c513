package node

import (
	"fmt"
	"strings"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor/internal/kernel"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/actorkit/stdlog"
	"eddy/internal/base/panicsite"
	"eddy/internal/logformat/crash"
	"eddy/internal/logformat/logline"
	"eddy/internal/nodekit/nodestate"
)

// loggingHost is the executor of a simulated node.
type loggingHost interface {
	OnLog(func(*kernel.Actor, stdlog.Line) bool)
}

// logStandard logs a line that the node has written with package log or slog. The actor is nil if the line comes from
// the service function or a route.
func (s *Simulated) logStandard(a *kernel.Actor, line stdlog.Line) (taken bool) {
	isOutput := a != nil && a.System() != kernel.SystemOf(s.sys)
	if isOutput { // The output calls the test bench, which is not part of the node.
		return false
	}

	if logged := nodestate.ObserversOf(s).Logged; logged != nil {
		logged()
	}
	s.writePlain(a, line)

	if line.Level == logline.Fatal {
		err := fmt.Errorf("log.Fatal at %s: %s", panicsite.Short(line.At), nodelog.Truncate(line.Text))
		s.exitNow(err, crash.NodeFailure(err.Error(), ""))
	}
	return true
}

// writePlain writes a line of package log or slog to the node's log. As in a process, the level of the node's logger
// does not apply, so the line is dropped only if there is no log.
func (s *Simulated) writePlain(a *kernel.Actor, line stdlog.Line) {
	log := s.node.serviceLog
	if !log.Core().Enabled(zapcore.FatalLevel) {
		return
	}
	if a != nil && s.node.actor() == nil {
		log = logcore.WithOrigin(log, func() []zap.Field { return []zap.Field{zap.String("actor", a.Path())} })
	}

	entry := zapcore.Entry{LoggerName: logline.PlainLogger, Time: s.simulator.Now(), Message: line.Text}
	entry.Level, _ = zapcore.ParseLevel(line.Level.OrInfo().String()) // zap knows all of these names.
	mark := zap.String(logline.StampKey, logline.PlainMark)
	_ = log.Core().Write(entry, []zap.Field{mark}) // The node works without a log.
}

// exitOnFatal terminates the node, which has logged an entry at the fatal level.
func (s *Simulated) exitOnFatal(entry zapcore.Entry, fields []zap.Field) {
	var line strings.Builder
	log := nodelog.NewJSON(zapcore.AddSync(&line), zapcore.FatalLevel).With(zap.String("node", s.nodeID()))
	_ = log.Core().Write(entry, fields) // A Builder returns no error.

	err := fmt.Errorf("the node logged a fatal error: %s", nodelog.Truncate(entry.Message))
	s.exitNow(err, strings.TrimSpace(line.String()))
}

// exitNow terminates the node as os.Exit terminates a process, and does not return. A report shows lastLine.
func (s *Simulated) exitNow(err error, lastLine string) {
	if !s.killed {
		s.exitErr = err
		s.Kill()
		if exited := nodestate.ObserversOf(s).Fatal; exited != nil {
			exited(lastLine)
		}
	}
	panic(err) // A node that has been killed reports no panics.
}
