package node

import (
	"bytes"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/internal/overrides"
)

// Simulated is a node in a Simulator. It parses, handles and writes messages with the code of [Run]; a Simulator
// replaces the goroutines and pipes.
//
// A Simulator may hold any number of nodes. The caller carries their lines, and uses [actor.Simulator.At] and
// [actor.Simulator.Rand] for latency and loss. Then the Simulator's seed fixes the run, byte for byte. A Simulated
// belongs to the Simulator's goroutine.
type Simulated struct {
	simulator   *actor.Simulator
	host        *actor.Host
	sys, output *actor.System
	in          *ingress
	out         func(Line)
	lists       func(Line) // see ShareLists
	options     Options
	spawns      *spawnLog // nil without Options.Actors
	failed      error
	killed      bool
}

// Simulate starts a node in w that waits for its init. The name is the system's, for traces and for the seeds of its
// actors; it is usually the id that init will bring.
//
// Each line of output is handed to out, with its line feed, one at a time and in the order in which the node wrote
// them. out is called inside a step of the simulator: it may call [actor.Simulator.At] and Feed, and keep the line, but
// must not run the simulator.
//
// Of the Options In and Out do not count. Without a Log nothing is logged; with one its time is the Simulator's.
func Simulate(w *actor.Simulator, name string, service Service, out func(Line), o Options) *Simulated {
	s := &Simulated{simulator: w, host: w.NewHost(), out: out}
	if o.Log == nil {
		o.Log = zap.NewNop()
	}
	s.options, _ = o.filled()
	log := o.Log.WithOptions(zap.WithClock(virtualClock{w}), zap.WrapCore(func(c zapcore.Core) zapcore.Core { return aliveCore{c, s} }))
	recording := actor.WithObserver(recorder{log})
	if len(o.Actors) > 0 {
		s.spawns = &spawnLog{Observer: recorder{log}, paths: make(map[string]bool)}
		recording = actor.WithObserver(s.spawns)
		_, s.failed = overrides.ParseAll(o.Actors)
	}
	tracer := newTracer(s.unlessKilled(o.Trace))
	if tracer != nil {
		tracer.serviceTime = w.ServiceTime()
	}
	s.sys = actor.NewSystem(name, s.host, recording, tracer.option(), overridesOf(o.Actors, false))
	s.output = actor.NewSystem(name+"/output", s.host, recording, overridesOf(o.Actors, true))
	sink := actor.Spawn(s.output, "stdout", func(*actor.Context[Line]) actor.Actor[Line] {
		leaving := tracer.outlet()
		return actor.Func[Line](func(c *actor.Context[Line], l Line) {
			leaving.leave(&l, c.Elapsed)
			leaving.flush()
			s.write(l)
		})
	}, outputOptions()...)
	s.in = newIngress(s.sys, log, sink, service, s.options.Reader, tracer)
	s.in.node.disk, s.in.node.observed = s.options.Disk, newObserved()
	return s
}

// unlessKilled has a killed node record nothing.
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

// Feed gives the node a line of standard input, with or without its line feed. The node reads it in an event of the
// simulator at the present virtual time, so Feed may be called from anywhere in the simulator's goroutine. Lines keep
// their order. The node keeps line, which must not change any more. A node that has ended ignores it, and a paused one
// reads it when it resumes.
func (s *Simulated) Feed(line []byte) {
	s.simulator.At(s.simulator.Elapsed(), func() { s.host.Enter(func() { s.read(line) }) })
}

// Parsed is a line whose envelope its sender still has.
type Parsed interface {
	// Parts are the parts of the envelope. The body is a JSON object that never changes.
	Parts() (src, dest string, body []byte)
	// Line is the whole line, without its line feed.
	Line() []byte
}

// FeedMessage is [Simulated.Feed] without a copy of the body and without parsing the envelope again. The node does
// exactly what it does with the line.
func (s *Simulated) FeedMessage(p Parsed) {
	s.simulator.At(s.simulator.Elapsed(), func() { s.host.Enter(func() { s.readParsed(p) }) })
}

func (s *Simulated) read(line []byte) {
	line = bytes.TrimSuffix(line, []byte{'\n'})
	switch {
	case s.ended():
	case len(line) > s.options.LineMax:
		s.in.refuseLong(&tooLong{begin: line, bytes: len(line), max: s.options.LineMax})
	default:
		s.fail(s.in.feed(line))
	}
}

// Bounds on what the envelope adds to a line: its own bytes, and those of a character of a name.
const (
	envelopeBytesMax = 64
	escapedBytesMax  = 6
)

func (s *Simulated) readParsed(p Parsed) {
	if s.ended() {
		return
	}
	src, dest, body := p.Parts()
	m, err := s.in.reader.decoder.DecodeBody(src, dest, body)
	if err != nil || len(body)+escapedBytesMax*(len(src)+len(dest))+envelopeBytesMax > s.options.LineMax {
		s.read(p.Line()) // errors quote the line
		return
	}
	s.fail(s.in.take(m))
}

func (s *Simulated) ended() bool { return s.killed || s.Err() != nil }

func (s *Simulated) fail(err error) {
	if err != nil {
		s.in.node.log.Error("the node failed", because(err), stackOf(err))
		s.failed = err
		s.sys.BeginStop(s.options.DrainFor)
	}
}

func (s *Simulated) write(l Line) {
	switch {
	case s.killed:
	case l.List != nil:
		s.lists(l)
	default:
		s.out(l)
	}
}

// ShareLists sends the lines with a [wire.Lister] of at least so many bytes to another function. Their Data lacks the
// elements of the list. It must be called before the node gets its init.
func (s *Simulated) ShareLists(bytesMin int, out func(Line)) {
	s.in.node.lists, s.lists = bytesMin, out
}

// Kill ends the node as SIGKILL ends a process: it reads, writes and logs nothing more, and its state is gone. Another
// node of the same name may start at once; its actors draw other random numbers. Killing a node that has ended changes
// nothing. Kill may be called wherever Feed may.
func (s *Simulated) Kill() {
	if s.killed {
		return
	}
	s.failed, s.killed = s.Err(), true
	s.sys.BeginStop(0)
	s.output.BeginStop(0)
	s.host.Resume() // SIGKILL ends stopped processes, too
}

// Pause stops the node as SIGSTOP stops a process: messages and timers wait for [Simulated.Resume]. It may be called
// wherever Feed may, except inside a step of the node itself.
func (s *Simulated) Pause() { s.host.Pause() }

// Resume ends a pause.
func (s *Simulated) Resume() { s.host.Resume() }

// SetClock sets the node's time of day ahead of the Simulator's, or behind it for a negative value. Timers, and what
// its actors see as Elapsed, do not change.
func (s *Simulated) SetClock(ahead time.Duration) { s.host.SetClock(ahead) }

// Err is why the node ended by itself, what [Run] would have returned: its service refused to start, or an actor failed
// beyond its restart budget. It is nil while the node runs, and stays what it was when the node is killed.
func (s *Simulated) Err() error {
	if s.failed != nil || s.killed {
		return s.failed
	}
	if err := s.sys.Err(); err != nil {
		return err
	}
	return s.output.Err()
}

// Stats are the counters of the node's actors.
func (s *Simulated) Stats() []actor.Stats { return s.sys.Stats() }

// States returns the states of the node's actors. It must be called between steps of the simulator.
func (s *Simulated) States() []actor.State { return s.sys.States() }

// virtualClock gives a log virtual time.
type virtualClock struct{ simulator *actor.Simulator }

func (c virtualClock) Now() time.Time { return c.simulator.Now() }

// NewTicker would bring real time into the Simulator. Only zap's buffered writer calls it.
func (virtualClock) NewTicker(time.Duration) *time.Ticker {
	panic("node: a log in a Simulator cannot be written by a ticker")
}

// aliveCore keeps a killed node from logging the end of its actors.
type aliveCore struct {
	zapcore.Core
	node *Simulated
}

func (c aliveCore) Enabled(l zapcore.Level) bool { return !c.node.killed && c.Core.Enabled(l) }

func (c aliveCore) With(f []zapcore.Field) zapcore.Core { return aliveCore{c.Core.With(f), c.node} }
