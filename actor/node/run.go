package node

import (
	"os"
	"time"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/metrics"
	"eddy/actor/node/internal/nodelog"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/nodekit/replay"
)

// Run runs a node until the end of its input or [Options.Stop], and returns when it has handled all messages. It
// returns an error if the service fails to start, an actor exhausts its restart budget, an actor hangs during the
// shutdown, or the output is closed.
//
// If the node reads standard input, and [Options.Log] is not a logger from [NewLog] that writes errors to [os.Stderr],
// the first panic of an actor or a handler is also printed there, so that it fails a test.
//
// If the node is traced, and uses standard input or output, the lines of packages log and slog become JSON lines with
// their time, node, actor and cause, also after Run has returned. An output or a handler that the program has set is
// left alone, and so is the log of a process that runs several nodes.
//
// After an error or a stop, a read of the input may still be pending. Its result is dropped.
func Run(service Service, o Options) error {
	if request := os.Getenv(replay.Variable); request != "" {
		return serveReplay(request, service)
	}

	o, closeLog := o.withDefaults()
	defer closeLog()
	o = o.withEnvironment()
	if err := overrides.CheckLive(o.Actors); err != nil {
		o.Log.Error("the node failed", nodelog.Error(err))
		return err
	}

	var stopped stopResult
	defer func() { // This follows the last line of the metrics.
		if stopped.text != "" {
			stopped.report(o.Stopped, time.Now())
		}
	}()
	instruments := newInstruments(o)
	defer instruments.Close()

	exited := make(chan struct{})
	exit := &liveExit{
		slot:    newAdmitterSlot(exited),
		signals: newInputSignals(),
		timeout: o.DrainFor,
		drained: make(chan *admitter, 1),
	}

	var a *admitter
	endRecording := o.start(instruments, func(on actor.Executor) {
		a, exit.output = newLive(on, service, o, instruments, exit.signals, exited)
	})
	defer endRecording()

	exit.node = a.in.node
	exit.patient = &patientExit{node: exit.node, output: a.output, stop: o.Stop, timeout: o.DrainFor}
	endStamping := o.stampLog(exit.node, instruments.NodeID)
	defer endStamping()

	// From here on, this goroutine gets the admitter only from the slot.
	read := make(chan error, 1)
	defer close(exited)
	go func() { read <- readInput(a, exit.slot, exit.signals, o, instruments) }()

	stopped, err := exit.await(o, read)
	if err != nil {
		o.Log.Error("the node failed", nodelog.Error(err), nodelog.Stack(err))
	}
	return err
}

// newLive creates a live node, and returns its admitter. The stdout actor runs in a separate system that stops last, so
// that services can still reply while they stop. That system is not recorded for replay.
func newLive(
	on actor.Executor, service Service, o Options, instruments *metrics.Instruments, signals *inputSignals,
	exited <-chan struct{},
) (a *admitter, output *actor.System) {
	var events actor.Observer = nodelog.Observer{Log: o.Log, NodeID: instruments.NodeID}
	if o.In == os.Stdin && !logcore.ErrorsReachStderr(o.Log) { // A test sees only the standard error of a node.
		events = nodelog.PrintFirstPanic(events, os.Stderr)
	}

	observer := actor.WithObserver(events)
	tracer := newTracer(o.Trace, o.Actors)
	sys := actor.NewSystem("node", on, observer, withAdmission,
		overridesOption(o.Actors, instruments.Effects, forServiceSystem),
		tracer.SystemOption(), instruments.SystemOption())

	// The stdout actor blocks on purpose while the output is read slowly.
	output = actor.NewSystem("output", actor.Live(), observer, actor.WithWatchdog(kernel.Never),
		overridesOption(o.Actors, instruments.Effects, forOutputSystem), instruments.SystemOption())

	n := newNode(sys, o.Log, tracer, o.LineMax)
	began := sys.Began()
	n.now = func() time.Duration { return time.Since(began) }
	n.listener = signals
	n.replied = make(repliedRequests, 1)

	n.disk = o.Disk
	n.recorded = o.Record.Dir != ""
	if n.recorded && o.Disk != nil {
		n.disk = recordedDisk{sys, o.Disk.Name(), o.Disk}
	}
	if !n.recorded { // A recording needs the hash of each whole line.
		n.minSharedListBytes = minWriterListBytes
	}

	var watched *watchedOutput
	if o.ClientTimeout <= 0 {
		watched = newWatchedOutput(o.Out, exited)
		o.Out = watched
	}
	stdout := spawnWriter(output, instruments.WrapOutput(o.Out), n)
	n.output = stdout

	in := newIngress(n, newLedger(n, stdout), service, o.Reader, o.ClientTimeout)
	in.instruments = instruments
	a = newAdmitter(in, signals.wake)
	a.output = watched
	return a, output
}
