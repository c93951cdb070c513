// Package metrics logs the metrics of a live node, and manages its CPU profiles and their labels.
package metrics

import (
	"context"
	"io"
	"runtime/pprof"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/hosting"
	"eddy/actor/internal/kernel"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/nodekit/overrides"
)

// Options configure the [Instruments] of a node.
type Options struct {
	Interval   time.Duration // how often to log the metrics; they are disabled unless it is positive
	To         io.Writer     // receives the lines of metrics, regardless of the level of Log
	Overrides  []string      // see node.Options.Actors
	ProfileDir string        // the directory for CPU profiles; they are disabled if it is empty
	Log        *zap.Logger   // receives the profiler's errors
}

// Instruments manages the metrics, the pprof labels and the CPU profiling of a live (not simulated) node.
type Instruments struct {
	id       string          // the node's id; written once, before IDSet is closed
	IDSet    chan struct{}   // closed when init has arrived
	metering *actor.Metering // nil if metrics are disabled
	Reader   *ReaderMeter    // nil if metrics are disabled
	Input    InputMeter      // nil if metrics are disabled
	profiler *profiler       // nil before init, or if profiling is disabled
	Effects  overrides.Effects
	options  Options
}

// New starts the metrics, if they are enabled.
func New(o Options) *Instruments {
	inst := &Instruments{IDSet: make(chan struct{}), Effects: overrides.NewEffects(o.Overrides), options: o}
	if o.Interval <= 0 {
		return inst
	}

	log := logcore.Runtime(nodelog.NewJSON(zapcore.AddSync(o.To), zapcore.InfoLevel))
	applied := zap.Skip()
	if len(o.Overrides) > 0 {
		applied = zap.Strings("overrides", o.Overrides)
	}

	inst.Reader = newReaderMeter(o.Interval)
	inst.Input = make(InputMeter, 1)
	var input Input
	inst.metering = actor.MeterTo(o.Interval, func(interval time.Duration, actors []actor.Metrics) {
		id := inst.NodeID()
		if id == "" {
			return
		}

		defaults := zap.Skip()
		if settings := inst.Effects.Defaults(); settings != nil {
			defaults = zap.Strings("defaults", settings)
		}
		groups := zap.Skip()
		if patterns := inst.Effects.Groups(); patterns != nil {
			groups = zap.Strings("groups", patterns)
		}

		inputField := zap.Skip()
		input = inst.Input.next(input)
		if input != (Input{}) {
			inputField = zap.Reflect("input", input)
		}

		log.Info("metrics", zap.String("node", id), zap.Int64("interval_ns", int64(interval)),
			zap.Int64("reader_busy_ns", int64(inst.Reader.take())), inputField, zap.Reflect("actors", actors),
			applied, defaults, groups)
	})
	return inst
}

// SetNode sets the id of the node, and starts the profiler.
func (inst *Instruments) SetNode(id string) {
	inst.id = id
	inst.profiler = startProfiler(inst.options.ProfileDir, id, inst.options.Log)
	close(inst.IDSet)
	hosted.Reseed() // The service runs next.
}

// NodeID returns the id of the node, or "" before init. Any goroutine may call it.
func (inst *Instruments) NodeID() string {
	select {
	case <-inst.IDSet:
		return inst.id
	default:
		return ""
	}
}

// SystemOption returns the option that enables metrics and profile labels for a system of the node, and its reports to
// the simulator. It must follow the overrides.
func (inst *Instruments) SystemOption() actor.SystemOption {
	return func(s *actor.System) {
		actor.WithMetering(inst.metering)(s)
		actor.WithProfileLabels(inst.NodeID)(s)
		if hosted.Active {
			hosting.Observe(kernel.SystemOf(s), func() any { return s.States() })
		}
	}
}

// SetLabels sets the pprof labels of the calling goroutine.
func (inst *Instruments) SetLabels(path string) {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("node", inst.NodeID(), "actor", path)))
}

// WrapOutput returns a writer that adds the node's ID to the pprof labels of the stdout actor. That actor is spawned
// before the ID is known.
func (inst *Instruments) WrapOutput(to io.Writer) io.Writer {
	return &labelledOutput{w: to, inst: inst}
}

// labelledOutput sets the pprof labels of the writing goroutine at the first write after init.
type labelledOutput struct {
	w        io.Writer
	inst     *Instruments
	labelled bool
}

func (o *labelledOutput) Write(p []byte) (int, error) {
	if !o.labelled && o.inst.NodeID() != "" {
		o.labelled = true
		o.inst.SetLabels("stdout")
	}
	return o.w.Write(p)
}

// CloseWith makes the instruments stop together with a system, for a program that cannot call Close.
func (inst *Instruments) CloseWith(s *actor.System) {
	if inst.metering != nil {
		inst.metering.CloseWith(s)
	}
	if inst.profiler != nil {
		go func() {
			<-s.Done()
			inst.profiler.stop()
		}()
	}
}

// Close logs the final metrics and stops the CPU profiler.
func (inst *Instruments) Close() {
	if inst.metering != nil {
		inst.metering.Close()
	}
	if inst.NodeID() != "" {
		inst.profiler.stop()
	}
}
