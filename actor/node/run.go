package node

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/internal/overrides"
	"eddy/internal/replay"
)

// Options configure a node. The zero value is valid.
type Options struct {
	LineMax  int           // maximum length of an input line, in bytes; default LineMaxDefault
	DrainFor time.Duration // timeout for each phase of the shutdown (drain, stop, flush); default 5 s
	In       io.Reader     // default standard input
	Out      io.Writer     // default standard output
	Log      *zap.Logger   // default: warnings and errors to standard error
	Trace    TraceOptions  // which messages to record; the zero value uses [TraceVariable]
	Metrics  time.Duration // how often to log the actors' metrics, to Trace.To or else standard error; 0 uses [MetricsVariable]
	Record   RecordOptions // where to record the node for a replay; the zero value uses [RecordVariable]
	Disk     Disk          // for services that store data; may be nil
	Reader   *Reader       // shared by the nodes of a Simulator; default: a new one

	// Actors override the options of the actors whose paths match a pattern. Each has the form of the flag --actor, such
	// as "gossip/link/*:mailbox=16,overflow=drop-oldest"; see docs/benchmarks.md and [actor.WithOverride].
	Actors []string

	// Deprecated: Use Reader.
	Roster *Roster
}

// Run runs a node until the end of its input, and returns when it has handled all messages. It returns an error if the
// service fails to start, an actor exhausts its restart budget, an actor hangs during the shutdown, or the output is
// closed.
//
// After an error, a read of the input may still be pending. Its result is dropped.
func Run(service Service, o Options) error {
	if request := os.Getenv(replay.Variable); request != "" {
		return serveReplay(request, service)
	}
	if o.Record.Dir == "" {
		o.Record = recordOptionsFromEnv()
	}
	o, closeLog := o.filled()
	defer closeLog()
	o.Actors = slices.Concat(o.Actors, actorsFromEnv())
	if err := overrides.CheckLive(o.Actors); err != nil {
		o.Log.Error("the node failed", errorField(err))
		return err
	}
	instruments := newInstruments(o)
	defer instruments.close()
	var in *ingress
	var output *actor.System
	input, endRecording := o.start(func(on actor.Executor) func([]byte) {
		in, output = newLive(on, service, o, instruments)
		return in.input
	}, instruments.named, instruments.node)
	defer endRecording()
	sys := in.node.System
	read, stop := make(chan error, 1), make(chan struct{})
	defer close(stop)
	go func() {
		lines := newLineReader(in.node.tracer.input(o.In), o.LineMax)
		read <- recovered("stdin", func() error { return in.readAll(lines, input, stop) })
	}()
	var err error
	select {
	case err = <-read:
		in.finish(o.DrainFor, input)
	case <-sys.Done():
	case <-output.Done():
	}
	err = errors.Join(err, sys.Stop(o.DrainFor), output.Stop(o.DrainFor))
	if err != nil {
		o.Log.Error("the node failed", errorField(err), stackOf(err))
	}
	return err
}

// newLive creates the systems of a live node. The output is a separate system that stops last, so that services can
// still reply while they stop. It is never recorded.
func newLive(on actor.Executor, service Service, o Options, instruments *instruments) (in *ingress, output *actor.System) {
	observer, tracer := actor.WithObserver(recorder{o.Log}), newTracer(o.Trace)
	sys := actor.NewSystem("node", on, observer, overridesOf(o.Actors, false), tracer.option(), instruments.option(), actor.WithWatchdog(watchdogTimeout))
	output = actor.NewSystem("output", actor.Live(), observer, overridesOf(o.Actors, true), instruments.option())
	began := sys.Began()
	now := func() time.Duration { return time.Since(began) }
	in = newIngress(sys, o.Log, spawnWriter(output, instruments.output(o.Out), tracer, now), instruments.service(service), o.Reader, tracer)
	in.node.now, in.node.recorded, in.node.disk = now, o.Record.Dir != "", o.Disk
	if in.node.recorded && o.Disk != nil {
		in.node.disk = recordedDisk{sys, o.Disk.Name(), o.Disk}
	}
	return in, output
}

// watchdogTimeout is how long an actor may be unresponsive before the node logs its stack.
const watchdogTimeout = 3 * time.Second

func (o Options) filled() (Options, func()) {
	closeLog := func() {}
	asked := TraceOptions{}
	if o.Trace.Mode == "" && o.Trace.To == nil {
		asked = traceOptionsFromEnv()
	}
	switch {
	case asked.On():
		log, records, end := NewTracedLog(os.Stderr, zapcore.WarnLevel)
		o.Trace, closeLog = asked, end
		if o.Trace.To = records; o.Log == nil {
			o.Log = log
		}
	case o.Log == nil:
		o.Log, closeLog = defaultLog()
	}
	if o.Reader == nil {
		o.Reader = o.Roster
	}
	if o.Reader == nil {
		o.Reader = &Reader{}
	} else {
		o.Reader.decoder.Repeats = true
	}
	if o.LineMax <= 0 {
		o.LineMax = LineMaxDefault
	}
	if o.DrainFor <= 0 {
		o.DrainFor = 5 * time.Second
	}
	if o.In == nil {
		o.In = os.Stdin
	}
	if o.Out == nil {
		o.Out = os.Stdout
	}
	return o, closeLog
}

// readAll feeds lines to the node until the input ends or the node exits.
func (in *ingress) readAll(r *lineReader, input func([]byte), stop <-chan struct{}) error {
	for {
		line, err := r.next()
		select {
		case <-stop:
			return nil
		default:
		}
		switch {
		case err == nil:
			if input(line); in.failure != nil {
				return in.failure
			}
		case errors.Is(err, io.EOF):
			if waiting := len(in.waiting.messages); waiting > 0 {
				in.node.log.Warn("the input ended before init: the first message must be init", zap.Int("unanswered", waiting))
			}
			return nil
		default:
			long := new(tooLong)
			if !errors.As(err, &long) {
				return fmt.Errorf("node: read standard input: %w", err)
			}
			input(long.encode())
		}
	}
}

// rejectLong rejects a line that exceeds the limit. If the beginning of the line names its sender, the sender gets an
// error reply.
func (in *ingress) rejectLong(long *tooLong) {
	m, _ := in.reader.decoder.Decode(long.begin)
	in.rejectLine(m, long)
}

// finish drains the node before any actor stops: it waits until the actors have handled the last messages and
// everything that those caused. It polls the counters of all actors until they no longer change, no mailbox holds a
// message, and no request is outstanding. Replies from other nodes can no longer arrive at this point.
func (in *ingress) finish(within time.Duration, input func([]byte)) {
	n, pause, handled := in.node, 10*time.Microsecond, uint64(0)
	for until := n.now() + within; n.now() < until; {
		if !in.endDelivered {
			input([]byte(inputEnded))
		}
		before, open := handled, 0
		handled = 0
		for _, s := range n.Stats() {
			handled += s.Received
			open += s.Waiting + s.Asking
		}
		if in.endDelivered && open == 0 && handled == before {
			return
		}
		time.Sleep(pause)
		pause = min(2*pause, pauseMax)
	}
}

// pauseMax is the longest pause between two rounds of finish.
const pauseMax = 10 * time.Millisecond
