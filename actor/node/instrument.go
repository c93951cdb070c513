package node

import (
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/metrics"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/nodekit/overrides"
)

// MetricsVariable is the name of the environment variable that sets the metrics interval, such as 1s, if
// [Options.Metrics] is zero. `eddy test` sets it.
const MetricsVariable = "EDDY_METRICS"

// ProfileVariable is the environment variable that names a directory for a node's CPU profiles. `eddy test --profile`
// sets it.
const ProfileVariable = "EDDY_PROFILE"

// Instrument connects an actor system to Eddy's tools. It is for a node that does not call [Run], such as one that is
// built on maelstrom.Node. Use it for one system per process, which must be named after the node:
//
//	sys := actor.NewSystem(n.ID(), actor.Live(), node.Instrument())
//
// The system then obeys [TraceVariable], [MetricsVariable], [ActorsVariable] and [ProfileVariable], which `eddy test`,
// `eddy sim` and `eddy bench` set. It also logs panics, rejected messages and blocked handlers, unless a later
// [actor.WithObserver] takes over. Each actor writes its own lines to standard error, so a slow reader slows the actors
// down. In a full trace, the lines that actors write with packages log and slog get their time, actor and cause. The
// option replaces those of package zaplog, and has no effect on an [actor.Simulator].
func Instrument() actor.SystemOption {
	return func(s *actor.System) {
		switch s.Executor().(type) {
		case *actor.Simulator, *actor.Host:
			return
		}

		o := instrumentOptions(s.Name(), os.Stderr)
		instruments := newInstruments(o)
		overridesOption(o.Actors, instruments.Effects, forServiceSystem)(s)
		instruments.SystemOption()(s)
		instruments.SetNode(s.Name())
		instruments.CloseWith(s)

		if o.Trace.Mode == TraceFull { // Messages between nodes are in the network's journal.
			tracer := newTracer(o.Trace, o.Actors)
			tracer.SetNode(s.Name(), s)
			o.Trace.To(tracer.StartLine(0, filepath.Base(os.Args[0]), make(map[string]any)))
			tracer.SystemOption()(s)
			stampLogOfActors(s, tracer)
		}

		actor.WithObserver(nodelog.Observer{Log: o.Log, NodeID: s.Name})(s)
	}
}

// instrumentOptions returns the options that the environment sets for [Instrument]. A system option cannot fail, so
// mistakes are logged.
func instrumentOptions(name string, stderr *os.File) Options {
	o := Options{
		Log:    logcore.Runtime(nodelog.NewJSON(stderr, zapcore.WarnLevel)),
		Trace:  traceOptionsFromEnv(),
		Actors: actorsFromEnv(),
	}
	if o.Trace.To == nil {
		o.Trace.To = func(lines []byte) { _, _ = stderr.Write(lines) } // The node works without a log.
	}

	if err := overrides.CheckLive(o.Actors); err != nil {
		o.Log.Error(ActorsVariable+" is ignored", nodelog.Error(err))
		o.Actors = nil
	}
	if strings.TrimRight(name, "0123456789") != "n" { // Maelstrom names its nodes n0, n1 and so on.
		const remedy = "create the system after init, and name it after the node"
		o.Log.Warn("traces and metrics will name the wrong node: "+remedy, zap.String("system", name))
	}
	return o
}

// newInstruments starts the metrics of a live node. They are written to the same output as the trace.
func newInstruments(o Options) *metrics.Instruments {
	m := metrics.Options{
		Interval:   o.Metrics,
		To:         os.Stderr,
		Overrides:  o.Actors,
		ProfileDir: os.Getenv(ProfileVariable),
		Log:        o.Log,
	}
	if m.Interval == 0 {
		m.Interval, _ = time.ParseDuration(os.Getenv(MetricsVariable)) // A malformed value is ignored.
	}
	if o.Trace.To != nil {
		m.To = linesWriter(o.Trace.To)
	}
	return metrics.New(m)
}

// linesWriter adapts [TraceOptions.To] to io.Writer. To may retain its argument, so Write passes it a copy.
type linesWriter func(lines []byte)

func (w linesWriter) Write(p []byte) (int, error) {
	w(append([]byte(nil), p...))
	return len(p), nil
}
