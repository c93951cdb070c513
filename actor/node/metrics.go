package node

import (
	"context"
	"io"
	"os"
	"runtime/pprof"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/internal/actorkit/overrides"
)

// MetricsVariable is the name of the environment variable that sets the metrics interval, such as 1s, if
// [Options.Metrics] is zero. `eddy test` sets it.
const MetricsVariable = "EDDY_METRICS"

// instruments manages the metrics, the pprof labels and the CPU profiling of a live (not simulated) node.
type instruments struct {
	id       string          // the node's id; written once, before idSet is closed
	idSet    chan struct{}   // closed when init has arrived
	metering *actor.Metering // nil if metrics are disabled
	reader   *readerMeter    // nil if metrics are disabled
	input    inputMeter      // nil if metrics are disabled
	profiler *profiler       // nil before init, or if profiling is disabled
	effects  overrides.Effects
	log      *zap.Logger
}

func newInstruments(o Options) *instruments {
	inst := &instruments{idSet: make(chan struct{}), effects: overrides.NewEffects(o.Actors), log: o.Log}
	interval := o.Metrics
	if interval == 0 {
		interval, _ = time.ParseDuration(os.Getenv(MetricsVariable)) // ignore a malformed value
	}
	if interval <= 0 {
		return inst
	}
	// Metrics are written to the same output as the trace, regardless of the node's log level.
	to := io.Writer(os.Stderr)
	if o.Trace.To != nil {
		to = linesWriter(o.Trace.To)
	}
	log := logcore.Runtime(newJSONLog(zapcore.AddSync(to), zapcore.InfoLevel))
	applied := zap.Skip()
	if len(o.Actors) > 0 {
		applied = zap.Strings("overrides", o.Actors)
	}
	inst.reader, inst.input = newReaderMeter(interval), make(inputMeter, 1)
	var input inputMetrics
	inst.metering = actor.MeterTo(interval, func(interval time.Duration, actors []actor.Metrics) {
		if id := inst.nodeID(); id != "" {
			edge, defaults := zap.Skip(), zap.Skip()
			if settings := inst.effects.Defaults(); settings != nil {
				defaults = zap.Strings("defaults", settings)
			}
			if input = inst.input.next(input); input != (inputMetrics{}) {
				edge = zap.Reflect("input", input)
			}
			log.Info("metrics", zap.String("node", id), zap.Int64("interval_ns", int64(interval)),
				zap.Int64("reader_busy_ns", int64(inst.reader.take())), edge, zap.Reflect("actors", actors), applied, defaults)
		}
	})
	return inst
}

// setNode sets the id of the node, and starts the profiler.
func (inst *instruments) setNode(id string) {
	inst.id, inst.profiler = id, startProfiler(id, inst.log)
	close(inst.idSet)
}

// nodeID returns the id of the node, or "" before init. Any goroutine may call it.
func (inst *instruments) nodeID() string {
	select {
	case <-inst.idSet:
		return inst.id
	default:
		return ""
	}
}

// systemOption returns the option that enables metrics and profile labels for a system of the node.
func (inst *instruments) systemOption() actor.SystemOption {
	return func(s *actor.System) {
		actor.WithMetering(inst.metering)(s)
		actor.WithProfileLabels(inst.nodeID)(s)
	}
}

// wrapService returns a service that passes the node's id to the instruments and then runs s.
func (inst *instruments) wrapService(s Service) Service {
	return func(n *Node) error {
		inst.setNode(n.id)
		inst.setLabels("stdin")
		return s(n)
	}
}

// setLabels sets the pprof labels of the calling goroutine.
func (inst *instruments) setLabels(path string) {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("node", inst.nodeID(), "actor", path)))
}

// wrapOutput returns a writer that adds the node's ID to the pprof labels of the stdout actor. That actor is spawned
// before the ID is known.
func (inst *instruments) wrapOutput(to io.Writer) io.Writer {
	return &labelledOutput{w: to, inst: inst}
}

// labelledOutput sets the pprof labels of the writing goroutine at the first write after init.
type labelledOutput struct {
	w        io.Writer
	inst     *instruments
	labelled bool
}

func (o *labelledOutput) Write(p []byte) (int, error) {
	if !o.labelled && o.inst.nodeID() != "" {
		o.labelled = true
		o.inst.setLabels("stdout")
	}
	return o.w.Write(p)
}

// close logs the final metrics and stops the CPU profiler.
func (inst *instruments) close() {
	if inst.metering != nil {
		inst.metering.Close()
	}
	if inst.nodeID() != "" {
		inst.profiler.stop()
	}
}

// linesWriter adapts [TraceOptions.To] to io.Writer. To may retain its argument, so Write passes it a copy.
type linesWriter func(lines []byte)

func (w linesWriter) Write(p []byte) (int, error) {
	w(append([]byte(nil), p...))
	return len(p), nil
}
