package node

import (
	"fmt"
	"strings"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/internal/actorkit/lifecycle"
)

func init() {
	lifecycle.OnFatal = func(simulated any, exited func(line string)) { simulated.(*Simulated).onFatal = exited }
}

// fatalHook terminates a simulated node that logs at the fatal level. By default, zap would terminate the process, and
// with it the whole simulation.
type fatalHook struct{ node *Simulated }

func (h fatalHook) OnWrite(entry *zapcore.CheckedEntry, fields []zapcore.Field) {
	s, err := h.node, fmt.Errorf("the node logged a fatal error: %s", truncate(entry.Message))
	if !s.killed {
		s.exitErr = err
		s.Kill()
		if s.onFatal != nil {
			var line strings.Builder
			log := newJSONLog(zapcore.AddSync(&line), zapcore.FatalLevel).With(zap.String("node", s.nodeID()))
			_ = log.Core().Write(entry.Entry, fields) // A Builder returns no error.
			s.onFatal(strings.TrimSpace(line.String()))
		}
	}
	panic(err) // Fatal must not return. A node that has been killed reports no panics.
}
