package node

import (
	"bytes"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/internal/logcore"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/internal/tracing"
	"eddy/internal/actorkit/schedule"
	"eddy/internal/nodekit/nodestate"
	"eddy/internal/nodekit/overrides"
)

// Simulated represents a simulated node, which runs in an [actor.Simulator]. It parses, handles and writes messages
// with the same code as [Run], but the Simulator replaces the goroutines and pipes.
//
// A Simulator may hold any number of nodes. The caller delivers their lines, and uses [actor.Simulator.At] and
// [actor.Simulator.Rand] to model latency and loss. The run is then deterministic: the Simulator's seed determines it,
// byte for byte. A simulated node must be used only from the Simulator's goroutine.
type Simulated struct {
	//lint:ignore U1000 Package nodestate calls its promoted method.
	observed
	simulator   *actor.Simulator
	host        *actor.Host
	sys, output *actor.System
	node        *Node
	out         func(Line) // receives each line of output
	listOut     func(Line) // replaces out for lines with a shared list; see ShareLists
	options     Options
	spawns      *spawnLog // nil without Options.Actors
	exitErr     error     // the error with which the node has exited, if known
	killed      bool

	input       simInput
	inputClosed bool     // an orderly stop no longer reads the input
	onExit      []func() // the arguments of the calls of Stop that are in progress
}

// observed holds the test bench's observers of a simulated node; see package nodestate.
type observed = nodestate.Observed

// Simulate starts a node in the simulator w. The node then waits for an init message. name is the name of its actor
// system, which appears in traces and seeds the actors' random number generators; it is usually the ID that init will
// assign.
//
// The node passes each line of output to out, with its line feed, one at a time and in order. A rejection for overload
// waits for its turn like any line, but takes no service time. out is called inside a step of the simulator. It may
// call [actor.Simulator.At] and Feed, and may keep the line, but it must not run the simulator.
//
// Options.In and Options.Out are ignored. If Options.Log is nil, nothing is logged; otherwise the log uses virtual
// time. The logger's Fatal method terminates only the node; see [Simulated.Err].
func Simulate(w *actor.Simulator, name string, service Service, out func(Line), o Options) *Simulated {
	s := &Simulated{simulator: w, host: w.NewHost(), out: out}
	if o.Log == nil {
		o.Log = zap.NewNop()
	}
	s.options, _ = o.withDefaults()
	log := nodelog.Simulated(o.Log, w, &s.killed, s.exitOnFatal)
	observer := s.observerOption(log)

	o.Trace.To = o.traceDestination()
	tracer := newTracer(s.unlessKilled(o.Trace), o.Actors)
	if tracer != nil {
		tracer.ServiceTime = w.ServiceTime()
	}

	effects := nodestate.ObserversOf(s).Effects
	s.sys = actor.NewSystem(name, s.host,
		observer, withAdmission, tracer.SystemOption(), overridesOption(o.Actors, effects, forServiceSystem))
	s.output = actor.NewSystem(name+"/output", s.host, observer, overridesOption(o.Actors, effects, forOutputSystem))
	stdout := spawnSimulatedWriter(s, tracer)

	n := newNode(s.sys, log, tracer, s.options.LineMax)
	n.output = stdout
	n.listener = &s.input
	n.replied = make(repliedRequests, 1)
	n.disk = s.options.Disk
	n.observations = newObservations()
	n.control = schedule.Of(w)
	s.node = n

	in := newIngress(n, newLedger(n, stdout), service, s.options.Reader, s.options.ClientTimeout)
	s.input = simInput{simulator: w, host: s.host, exited: s.exited, timerAt: admission.Never}
	s.input.admitter = newAdmitter(in, s.input.wake)

	kernel.SystemOf(s.sys).BeforeDone(s.afterActors)
	kernel.SystemOf(s.sys).Executor().(loggingHost).OnLog(s.logStandard)
	return s
}

// observerOption returns the option that passes the events of the node's actors to its log and to the test bench. It
// also prepares the node's overrides.
func (s *Simulated) observerOption(log *zap.Logger) actor.SystemOption {
	events := simObserver{nodelog.Observer{Log: logcore.Runtime(log), NodeID: s.nodeID}, s}
	if len(s.options.Actors) == 0 {
		return actor.WithObserver(events)
	}

	s.spawns = &spawnLog{Observer: events, paths: make(map[string]bool)}
	nodestate.ObserversOf(s).Effects = overrides.NewEffects(s.options.Actors)
	_, s.exitErr = overrides.ParseAll(s.options.Actors)
	return actor.WithObserver(s.spawns)
}

// spawnSimulatedWriter spawns the counterpart of [writer]. It is no method, because a Ref in the signature of one would
// make every importer compile a mailbox.
func spawnSimulatedWriter(s *Simulated, tracer *tracing.Tracer) actor.Ref[Line] {
	sends := tracer.NewOutput()
	var filter replyFilter

	write := func(_ *actor.Context[Line], l Line) {
		s.input.admitter.in.ledger.remove(l.reply.entry)
		if !filter.passes(&l.reply) || !s.node.mayWrite(l.Dest, l.reply, s.simulator.Elapsed()) {
			return
		}

		l.Data = sends.RecordSend(l.Dest, l.Data, l.departure, s.simulator.Elapsed)
		sends.Flush()
		s.write(l)
	}
	newWriter := func(*actor.Context[Line]) actor.Actor[Line] { return actor.Func[Line](write) }
	return actor.Spawn(s.output, "stdout", newWriter, outputOptions()...)
}

// nodeID returns the ID of the node, or "" before init.
func (s *Simulated) nodeID() string {
	if s.node == nil {
		return ""
	}
	return s.node.id
}

// unlessKilled returns trace options that discard all records once the node has been killed.
func (s *Simulated) unlessKilled(o TraceOptions) TraceOptions {
	if to := o.To; to != nil {
		o.To = func(lines []byte) {
			if !s.killed {
				to(lines)
			}
		}
	}
	return o
}

// Feed passes the node a line of input, with or without its line feed. The node reads it in an event at the current
// virtual time, so Feed may be called from anywhere in the simulator's goroutine. Lines are read in the order in which
// they were fed. The node keeps line, so the caller must not modify it afterwards. A node that has exited ignores the
// line, and a paused node reads it when it resumes.
func (s *Simulated) Feed(line []byte) {
	s.simulator.At(s.simulator.Elapsed(), func() { s.host.Enter(func() { s.read(line) }) })
}

// Parsed is an input line whose envelope (src, dest and the raw body) has already been parsed.
type Parsed interface {
	// Parts returns the parts of the envelope. The body is a JSON object, and must never change.
	Parts() (src, dest string, body []byte)
	// Line returns the whole line, without its line feed.
	Line() []byte
}

// FeedMessage is like [Simulated.Feed], but avoids copying the body and parsing the envelope again. The node behaves
// exactly as if it had been fed the line.
func (s *Simulated) FeedMessage(p Parsed) {
	s.simulator.At(s.simulator.Elapsed(), func() { s.host.Enter(func() { s.readParsed(p) }) })
}

// read handles a line of input, unless the node has exited.
func (s *Simulated) read(line []byte) {
	if s.exited() {
		return
	}

	in := s.input.admitter.in
	// The line does not pass through a lineReader, so this applies the same limit as in a live node.
	line = bytes.TrimSuffix(line, []byte{'\n'})
	if len(line) > s.options.LineMax {
		in.rejectLongLine(&lineTooLongError{Prefix: line, Length: len(line), Limit: s.options.LineMax})
		return
	}

	m, err := in.reader.decoder.Decode(line)
	if err != nil {
		in.rejectLine(m, err)
		return
	}
	s.exitOnError(s.input.receive(m))
}

// These constants give an upper bound for the size of a line, given its body.
const (
	maxEnvelopeBytes = 64 // size of the envelope without the body, the source and the destination
	maxEscapedBytes  = 6  // size of one byte of a node ID after JSON escaping
)

// readParsed is like read for a line whose envelope is already parsed.
func (s *Simulated) readParsed(p Parsed) {
	if s.exited() {
		return
	}

	src, dest, body := p.Parts()
	m, err := s.options.Reader.decoder.DecodeBody(src, dest, body)
	lineBytesMax := len(body) + maxEscapedBytes*(len(src)+len(dest)) + maxEnvelopeBytes
	if err != nil || lineBytesMax > s.options.LineMax {
		s.read(p.Line()) // Errors must quote the whole line.
		return
	}
	s.exitOnError(s.input.receive(m))
}

func (s *Simulated) exited() bool { return s.killed || s.inputClosed || s.Err() != nil }

// exitOnError logs err and stops the node, unless err is nil or the node has been killed.
func (s *Simulated) exitOnError(err error) {
	if err != nil && !s.killed {
		s.node.log.Error("the node failed", nodelog.Error(err), nodelog.Stack(err))
		s.exitErr = err
		kernel.SystemOf(s.sys).Terminate(s.options.DrainFor)
	}
}

// write passes a line of output to the caller of Simulate, unless the node has been killed.
func (s *Simulated) write(l Line) {
	switch {
	case s.killed:
	case l.List != nil:
		s.listOut(l)
	default:
		s.out(l)
	}
}

// ShareLists avoids copying long lists. If a message's fields are a [wire.Lister] of at least bytesMin bytes, its line
// is passed to out instead of the function given to [Simulate]. The list's elements are then in Line.List, and are
// omitted from Line.Data. ShareLists must be called before the node receives its init.
func (s *Simulated) ShareLists(bytesMin int, out func(Line)) {
	s.node.minSharedListBytes = bytesMin
	s.listOut = out
}

// Kill terminates the node as SIGKILL terminates a process: it reads, writes and logs nothing more, and its state is
// lost. Another node with the same name may start immediately; its actors get different random numbers. Killing a node
// that has already exited has no effect. Kill may be called wherever Feed may.
func (s *Simulated) Kill() {
	if s.killed {
		return
	}

	s.exitErr = s.Err()
	s.killed = true
	s.node.state().Killed = true

	s.sys.BeginStop(0)
	s.output.BeginStop(0)
	s.host.Resume() // SIGKILL also terminates a paused process.
}

// Pause suspends the node as SIGSTOP suspends a process: messages and timers wait for [Simulated.Resume]. It may be
// called wherever Feed may, except inside a step of the node itself.
func (s *Simulated) Pause() { s.host.Pause() }

// Resume resumes a node that was suspended by [Simulated.Pause].
func (s *Simulated) Resume() { s.host.Resume() }

// SetClock sets the node's clock skew: its wall clock runs ahead of the Simulator's by the given duration, which may be
// negative. Timers and Elapsed are not affected.
func (s *Simulated) SetClock(ahead time.Duration) { s.host.SetClock(ahead) }

// Err returns the error with which the node exited, as [Run] would have returned it: its service failed to start, or an
// actor exhausted its restart budget. A log entry at the fatal level also becomes such an error. Err returns nil while
// the node is running. Killing the node does not change the result.
func (s *Simulated) Err() error {
	if s.exitErr != nil || s.killed {
		return s.exitErr
	}
	if err := s.sys.Err(); err != nil {
		return err
	}
	return s.output.Err()
}

// Stats returns the counters of the node's actors.
func (s *Simulated) Stats() []actor.Stats { return s.sys.Stats() }

// States returns the states of the node's actors. It must be called between steps of the simulator.
func (s *Simulated) States() []actor.State { return s.sys.States() }
