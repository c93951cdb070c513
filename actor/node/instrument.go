package node

import (
	"os"
	"strings"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/internal/actorkit/overrides"
)

// Instrument connects an actor system to Eddy's tools. It is for a node that does not call [Run], such as one that is
// built on maelstrom.Node. Use it for one system per process, which must be named after the node:
//
//	sys := actor.NewSystem(n.ID(), actor.Live(), node.Instrument())
//
// The system then obeys [TraceVariable], [MetricsVariable], [ActorsVariable] and [ProfileVariable], which `eddy test`
// and `eddy bench` set. It also logs panics, rejected messages and blocked handlers, unless a later
// [actor.WithObserver] takes over. Each actor writes its own lines to standard error, so a slow reader slows the actors
// down. The option replaces those of package zaplog, and has no effect on an [actor.Simulator].
func Instrument() actor.SystemOption {
	return func(s *actor.System) {
		switch s.Executor().(type) {
		case *actor.Simulator, *actor.Host:
			return
		}
		o := instrumentOptions(s.Name(), os.Stderr)
		instruments := newInstruments(o)
		instruments.setNode(s.Name())
		instruments.systemOption()(s)
		if instruments.metering != nil {
			instruments.metering.CloseWith(s)
		}
		if instruments.profiler != nil {
			go func() {
				<-s.Done()
				instruments.profiler.stop()
			}()
		}
		if o.Trace.Mode == TraceFull { // Messages between nodes are in the network's journal.
			tracer := newTracer(o.Trace)
			tracer.setName(s.Name(), s)
			tracer.systemOption()(s)
		}
		overridesOption(o.Actors, instruments.effects, false)(s)
		actor.WithObserver(logObserver{o.Log, s.Name})(s)
		actor.WithWatchdog(watchdogTimeout)(s)
	}
}

// instrumentOptions returns the options that the environment sets for [Instrument]. A system option cannot fail, so
// mistakes are logged.
func instrumentOptions(name string, stderr *os.File) Options {
	o := Options{Log: logcore.Runtime(newJSONLog(stderr, zapcore.WarnLevel)), Trace: traceOptionsFromEnv(), Actors: actorsFromEnv()}
	o.Trace.To = func(lines []byte) { _, _ = stderr.Write(lines) } // The node works without a log.
	err := overrides.CheckLive(o.Actors)
	if err != nil {
		o.Log.Error(ActorsVariable+" is ignored", errorField(err))
		o.Actors = nil
	}
	if strings.TrimRight(name, "0123456789") != "n" { // Maelstrom names its nodes n0, n1 and so on.
		o.Log.Warn("traces and metrics will name the wrong node: create the system after init, and name it after the node",
			zap.String("system", name))
	}
	return o
}
