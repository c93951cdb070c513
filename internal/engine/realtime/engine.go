package realtime

import (
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/base/setting"
	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/engine/child"
	"eddy/internal/engine/netlog"
	"eddy/internal/logformat/logtimes"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/actorevents"
	"eddy/internal/stored/ending"
	"eddy/testbench"
	"eddy/workload/report"
)

// Config holds the engine's settings, as opposed to the options of the test.
type Config struct {
	Meta       report.Meta      // report metadata supplied by the caller: flags and targets
	Store      string           // directory in which runs are stored; empty means stored.DefaultStore
	Progress   io.Writer        // receives status lines and logs; nil discards them
	Terminal   bool             // whether Progress is a terminal
	Quiet      bool             // if set, Progress receives no status lines
	Interrupts <-chan os.Signal // the first signal stops the run early and the second calls Abort; may be nil
	Abort      func()           // terminates the program immediately; nil means os.Exit(2)
	Host       Host             // where the nodes run; nil means this machine
}

// Host starts nodes on other machines, which already have the program.
type Host interface {
	String() string // names the engine and its machines in reports
	Start(id string) (Process, error)
}

// Run runs a test and checks its history. If the test could not be run, the outcome's Err field holds the reason;
// Meta.Warnings lists less serious problems. All nodes have exited by the time Run returns.
func Run(options testbench.Options, config Config) testbench.Outcome {
	meta := config.Meta
	meta.Workload = options.Workload
	meta.Engine = prose.BuiltinEngine
	if config.Host != nil {
		meta.Engine = config.Host.String()
	}

	out, err := run(options, config, meta)
	if err != nil {
		return testbench.Outcome{Options: options, Meta: out.Meta, Err: err}
	}
	return out
}

// run implements [Run]. If it returns an error, only the outcome's Meta field is valid.
func run(options testbench.Options, config Config, meta report.Meta) (testbench.Outcome, error) {
	out := testbench.Outcome{Meta: meta}
	if err := options.Validate(); err != nil {
		return out, err
	}
	if err := checkFaults(options, config.Host != nil); err != nil {
		return out, err
	}

	bin := options.Bin
	if config.Host == nil {
		var err error
		bin, err = FindProgram(bin)
		if err != nil {
			return out, err
		}
	}

	if config.Store == "" {
		config.Store = stored.DefaultStore
	}
	var err error
	meta.Dir, err = stored.NewRunDir(config.Store, options.Workload, time.Now())
	if err != nil {
		return out, err
	}
	out.Meta = meta
	defer ending.MarkRunning(meta.Dir)()

	loop := newLoop()
	err = errors.Join(testbench.BeginAt(options, meta, loop.start), stored.PointLatest(config.Store, meta.Dir))
	if err != nil {
		return out, err
	}
	recording, err := stored.NewRecording(meta.Dir, options.StoreBytesMax)
	if err != nil {
		return out, err
	}

	e := &engine{
		options:   options,
		config:    config,
		dir:       meta.Dir,
		loop:      loop,
		recording: recording,
		console:   newConsole(config.Progress, config.Terminal),
	}
	measured, err := e.run(bin)
	if e.watch != nil {
		defer e.watch.end() // Keep watching, so that a second interrupt can also abort a slow checker.
	}
	e.console.close()
	if err != nil {
		return out, errors.Join(err, recording.Close())
	}

	out = recheck.Conclude(options, measured, meta, actorevents.Read(meta.Dir, measured.Started))
	out.Keep(recording)
	return out, nil
}

// checkFaults returns an error if the options ask for a fault that this engine cannot inject.
func checkFaults(options testbench.Options, remote bool) error {
	switch {
	case slices.Contains(options.Nemesis, nemesis.FaultSkew):
		return setting.Errorf("{nemesis} %s: the nodes of the built-in engine are processes, which share this "+
			"machine's clock; use eddy sim, which gives each node its own clock", nemesis.FaultSkew)
	case slices.Contains(options.Nemesis, nemesis.FaultDisk):
		return setting.Errorf("{nemesis} %s: the nodes of the built-in engine use this machine's real disks; "+
			"use eddy sim, which gives each node a simulated disk", nemesis.FaultDisk)
	case slices.Contains(options.Nemesis, nemesis.FaultPause) && !child.CanPause && !remote:
		return setting.Errorf("{nemesis} %s: processes cannot be paused on this operating system", nemesis.FaultPause)
	}
	return nil
}

// engine holds the state of one run. It is owned by the event loop.
type engine struct {
	options   testbench.Options
	config    Config
	dir       string
	loop      *loop
	console   *console
	recording *stored.Recording
	runner    *testbench.Runner
	processes []*process // all processes of the run, including killed ones
	starter   child.Starter
	starting  int // number of restarts in progress
	watch     *watch
	line      []byte      // reused for encoding each message to a node
	load      loadMonitor // only in an open-loop run

	repliesLate cluster.DelayMeter // how long the output of the nodes waited for the loop, in an open-loop run
	replyDelay  time.Duration      // the latest of those delays
}

// run starts the nodes, conducts the run and kills the nodes. It returns an error if the run could not start.
func (e *engine) run(bin string) (testbench.Run, error) {
	e.starter = child.NewStarter()
	defer e.starter.End()
	if err := e.prepare(bin); err != nil {
		e.stop()
		return testbench.Run{}, err
	}

	e.watch = watchInterrupts(e.config, e.processes, func() { e.loop.events <- e.runner.Interrupt })
	e.runner.Start()
	if !e.config.Quiet {
		e.repeat(e.console.statusInterval(), func() { e.console.update(e.runner.Status()) })
	}
	e.repeat(time.Second, e.recording.Flush)
	e.loop.run()

	e.monitorLoad(false) // if the run was stopped before its first operation
	measured := e.linger()
	measured.Started = e.loop.start
	for _, p := range e.processes {
		measured.Usage.PeakBytes = max(measured.Usage.PeakBytes, p.peakBytes())
	}

	late := e.stop()
	for _, p := range e.processes {
		measured.Usage.CPU += p.program.CPU()
	}

	measured.Delivery = late.Summary()
	if replies := e.repliesLate.Summary(); replies.P99 > measured.Delivery.P99 {
		measured.Delivery = replies
	}
	measured.Warnings = append(measured.Warnings, e.warnings(measured.Delivery)...)
	measured.Warnings = append(measured.Warnings, e.cutLogs()...)
	if measured.Load != nil {
		e.load.report(measured.Load)
	}
	return measured, nil
}

// lingerTime is how long the nodes keep running after the end. Otherwise an exit or a stray line directly after the
// last reply would be missed, although Maelstrom and the simulator notice it.
const lingerTime = 50 * time.Millisecond

// linger handles the nodes' events for [lingerTime], and returns the run as measured at its end.
func (e *engine) linger() (measured testbench.Run) {
	if e.options.OpenLoop { // The nodes' backlog would be added to their CPU time.
		return e.runner.Run()
	}

	end := e.loop.Now()
	deadline := time.After(lingerTime)
	for {
		select {
		case event := <-e.loop.events:
			e.loop.call(event, end)
		case event := <-e.loop.urgent:
			e.loop.call(event, end)
		case <-deadline:
			e.loop.call(func() { measured = e.runner.Run() }, end)
			return measured
		}
	}
}

// prepare starts the nodes.
func (e *engine) prepare(bin string) error {
	var nodes []testbench.Node
	for _, id := range e.options.Nodes() {
		n := &node{engine: e, id: id, bin: bin, logPath: filepath.Join(e.dir, stored.LogDir, id+".log")}
		var err error
		n.process, err = n.start()
		if err != nil {
			return err
		}
		e.processes = append(e.processes, n.process)
		nodes = append(nodes, n)
	}

	options := e.options
	options.IndependentStreams = true // This keeps process timing from affecting a seed's operations and faults.
	recorder := testbench.Recorder(e.recording)
	if options.OpenLoop { // Writing the files would take about as long as generating the load.
		recorder = testbench.Discard{}
	}

	var err error
	e.runner, err = testbench.New(options, testbench.Environment{
		Clock:    e.loop,
		Rand:     rand.New(rand.NewPCG(e.options.Seed, 0)),
		Nodes:    nodes,
		Recorder: netlog.Wrap(recorder, &e.options, e.console.tryLine),
		Ended:    e.loop.stop,
		OnLoad:   e.monitorLoad,
		Behind:   e.behind,

		InitTimeout:   initTimeout,
		JepsenPace:    true,
		ProgressLimit: progressLimit,
	})
	return err
}

// backlogMax is how long the loop may keep replies waiting before it stops starting the operations of an open-loop
// load.
const backlogMax = 10 * time.Millisecond

// behind reports whether replies wait too long for the loop, or the current callback has already taken that long.
func (e *engine) behind() bool {
	repliesWait := e.replyDelay > backlogMax && len(e.loop.events) > 0
	return repliesWait || e.loop.elapsed()-e.loop.Now() > backlogMax
}

// initTimeout is longer than the default, because starting many interpreters on a busy machine takes a while.
const initTimeout = 30 * time.Second

// repeat calls f immediately and then at the given interval, for as long as the loop runs.
func (e *engine) repeat(every time.Duration, f func()) {
	f()
	e.loop.At(e.loop.Now()+every, func() { e.repeat(every, f) })
}

// connect starts the goroutines that serve the pipes of a running process. Their events are queued until the loop runs.
func (e *engine) connect(p *process) {
	p.input = newInput(e.loop, p.program.Stdin())
	p.input.stalled = func(waiting int, since time.Duration) {
		if p.paused {
			return
		}
		what := fmt.Sprintf("has read nothing from stdin for %v, with %d lines waiting",
			since.Round(10*time.Millisecond), waiting)
		e.runner.Warn(p.id, "stalled stdin", what, "a node that keeps reading stdin while it handles requests")
	}
	p.input.dropped = func() {
		what := fmt.Sprintf("is not reading stdin: messages to it are dropped, "+
			"because more than %d MiB are already waiting", waitingBytesMax>>20)
		e.runner.Warn(p.id, "stalled stdin", what, "a node that keeps reading stdin while it handles requests")
	}

	copied := make(chan struct{}, 2) // receives one value each for stdout and stderr
	go func() {
		e.readOutput(p)
		select {
		case <-p.exited:
		case <-time.After(exitGrace):
			e.post(p, func() { e.runner.ClosedOutput(p.id) })
		}
		copied <- struct{}{}
	}()

	go func() {
		var show func(line string)
		if e.options.LogStderr {
			show = func(line string) {
				e.console.line(p.id + ": " + report.NodeLine(line, e.console.terminal && report.Colours()))
			}
		}
		times := logtimes.NewWriter(e.dir, p.id, e.loop.elapsed)
		p.log.copy(io.TeeReader(p.program.Stderr(), times), show)
		times.Flush()
		copied <- struct{}{}
	}()
	go e.await(p, copied)
}

// progressLimit is how long nodes may take to recover from faults, unless --recovery is longer.
const progressLimit = 10 * time.Second

// exitGrace limits how long to wait for the remaining output of a process that has exited. The pipe may stay open
// if a child of the process has inherited it. On a busy machine, the last output can take a while to arrive.
const exitGrace = 2 * time.Second

// await waits for a process to exit and for the rest of its output, and then notifies the runner.
func (e *engine) await(p *process, copied <-chan struct{}) {
	status, lost := p.program.Wait()
	close(p.exited)

	grace := time.AfterFunc(exitGrace, p.program.Release)
	<-copied
	<-copied
	grace.Stop()
	p.program.Release() // Otherwise a run with many kills would run out of file descriptors.
	close(p.ended)

	lastLines := p.log.last.Lines(math.MaxInt)
	e.post(p, func() {
		if lost != nil {
			e.runner.Lost(p.id, lost)
			return
		}
		e.runner.Exited(p.id, status, lastLines)
	})
}

// post makes the loop call f, unless the nemesis has killed the process by then. It may block, so the loop itself must
// not call it.
func (e *engine) post(p *process, f func()) {
	e.loop.events <- func() {
		if !p.killed {
			f()
		}
	}
}

// stopTimeout limits how long to wait for killed processes and for the goroutines that serve their pipes.
const stopTimeout = 5 * time.Second

// stop kills all processes, waits for them to exit, and returns the delays with which messages were delivered.
func (e *engine) stop() cluster.DelayMeter {
	var late cluster.DelayMeter
	for e.starting > 0 { // Wait for pending restarts: a process that started after the kills would outlive the run.
		(<-e.loop.events)()
	}

	for _, p := range e.processes {
		p.kill()
		p.input.end()
	}

	deadline := time.After(stopTimeout)
	for _, p := range e.processes {
		e.join(p, deadline)
		late.Merge(&p.input.late)
		p.program.Release()
	}
	return late
}

// join waits for a process and its goroutines to exit. It discards any events that they send, because the run is over.
func (e *engine) join(p *process, deadline <-chan time.Time) {
	ended := p.ended
	written := p.input.done
	for ended != nil || written != nil {
		select {
		case <-e.loop.events:
		case <-e.loop.urgent:
		case <-ended:
			ended = nil
		case <-written:
			written = nil
		case <-deadline:
			return
		}
	}
}

// warnings returns warnings about late deliveries and about lines that the console dropped.
func (e *engine) warnings(delivery cluster.Delays) []string {
	var warnings []string
	if delivery.Excessive() {
		warnings = append(warnings, fmt.Sprintf("The test bench delivered messages late (%v): "+
			"the machine is too slow or too busy for this cluster, "+
			"and measured latencies may be too high by the same amount.", delivery))
	}
	if e.console.dropped > 0 {
		warnings = append(warnings, fmt.Sprintf("%d lines of --log-net-send and --log-net-recv are not shown, "+
			"because the output was too slow. All messages are in %s.", e.console.dropped, stored.MessagesFile))
	}
	return warnings
}
