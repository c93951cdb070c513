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
)

// MetricsVariable is the environment variable with the value for [Options.Metrics], such as 1s, if the program sets
// none. `eddy test` sets it.
const MetricsVariable = "EDDY_METRICS"

// instruments are the metrics, the profile labels and the CPU profile of a live node.
type instruments struct {
	id       string        // the node's id; written once, before named is closed
	named    chan struct{} // closed when init has arrived
	metering *actor.Metering
	profiler *profiler
	log      *zap.Logger
}

func newInstruments(o Options) *instruments {
	in := &instruments{named: make(chan struct{}), log: o.Log}
	every := o.Metrics
	if every == 0 {
		every, _ = time.ParseDuration(os.Getenv(MetricsVariable)) // a malformed value must not make a node fail
	}
	if every <= 0 {
		return in
	}
	// The lines go where the trace goes, whatever the level of the node's log.
	to := io.Writer(os.Stderr)
	if o.Trace.To != nil {
		to = linesWriter(o.Trace.To)
	}
	log := newJSONLog(zapcore.AddSync(to), zapcore.InfoLevel)
	in.metering = actor.MeterTo(every, func(interval time.Duration, actors []actor.Metrics) {
		if id := in.node(); id != "" {
			log.Info("metrics", zap.String("node", id), zap.Int64("interval_ns", int64(interval)),
				zap.Reflect("actors", actors))
		}
	})
	return in
}

// node returns the id of the node, or "" before init. Any goroutine may call it.
func (in *instruments) node() string {
	select {
	case <-in.named:
		return in.id
	default:
		return ""
	}
}

// option returns the option for each of the node's systems.
func (in *instruments) option() actor.SystemOption {
	return func(s *actor.System) {
		actor.WithMetering(in.metering)(s)
		actor.WithProfileLabels(in.node)(s)
	}
}

// service returns a service that passes the node's id to the instruments and then runs s.
func (in *instruments) service(s Service) Service {
	return func(n *Node) error {
		in.id, in.profiler = n.id, startProfiler(n.id, in.log)
		close(in.named)
		in.label("stdin")
		return s(n)
	}
}

// label sets the pprof labels of the calling goroutine.
func (in *instruments) label(path string) {
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("node", in.node(), "actor", path)))
}

// output returns a writer that completes the labels of the actor stdout, which is spawned before the node has an id.
func (in *instruments) output(to io.Writer) io.Writer { return &labelledOutput{to: to, in: in} }

type labelledOutput struct {
	to       io.Writer
	in       *instruments
	labelled bool
}

func (o *labelledOutput) Write(p []byte) (int, error) {
	if !o.labelled && o.in.node() != "" {
		o.labelled = true
		o.in.label("stdout")
	}
	return o.to.Write(p)
}

// close writes the last metrics and the rest of the profile.
func (in *instruments) close() {
	if in.metering != nil {
		in.metering.Close()
	}
	if in.node() != "" {
		in.profiler.stop()
	}
}

// linesWriter adapts [TraceOptions.To], which keeps its argument, to a writer.
type linesWriter func(lines []byte)

func (w linesWriter) Write(p []byte) (int, error) {
	w(append([]byte(nil), p...))
	return len(p), nil
}
