package nodelog

import (
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
)

// Simulated adapts a logger to a simulated node. It uses virtual time, and discards entries once *killed is true, so
// that the termination of the node's actors is not logged. An entry at the fatal level calls fatal, which must not
// return. By default, zap would terminate the process, and with it the whole simulation.
func Simulated(log *zap.Logger, w *actor.Simulator, killed *bool, fatal func(zapcore.Entry, []zap.Field)) *zap.Logger {
	return log.WithOptions(zap.WithClock(virtualClock{w}), zap.WithFatalHook(fatalHook(fatal)),
		zap.WrapCore(func(c zapcore.Core) zapcore.Core { return aliveCore{c, killed} }))
}

type fatalHook func(zapcore.Entry, []zap.Field)

func (h fatalHook) OnWrite(entry *zapcore.CheckedEntry, fields []zap.Field) { h(entry.Entry, fields) }

// virtualClock makes a logger use virtual time.
type virtualClock struct{ simulator *actor.Simulator }

func (c virtualClock) Now() time.Time { return c.simulator.Now() }

// NewTicker panics, because a ticker would bring real time into the Simulator. Only zap's buffered writer calls it.
func (virtualClock) NewTicker(time.Duration) *time.Ticker {
	panic("node: a simulated node's logger does not support tickers")
}

// aliveCore is a zapcore.Core that discards log entries once the node has been killed.
type aliveCore struct {
	zapcore.Core
	killed *bool
}

func (c aliveCore) Enabled(l zapcore.Level) bool { return !*c.killed && c.Core.Enabled(l) }

func (c aliveCore) With(f []zapcore.Field) zapcore.Core { return aliveCore{c.Core.With(f), c.killed} }
