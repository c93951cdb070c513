package contract

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"time"
	"weak"

	"eddy/actor"
)

// Mode selects the executor of a run, and what observes it.
type Mode int

// The modes of a run.
const (
	Simulated Mode = iota // on an actor.Simulator
	Live                  // on actor.Live
	Observed              // live, with tracing, metrics, profile labels and a fast watchdog
	Recorded              // like Observed, but also recorded and then replayed
)

// Options configure a run.
type Options struct {
	Mode Mode
	// Timeout is how long the run waits for something that must happen. It is virtual time in a simulation.
	Timeout time.Duration
	// VirtualTime declares that a live run is in a bubble of package testing/synctest, where time passes only while all
	// goroutines wait. The run then also checks that deadlines do not expire late.
	VirtualTime bool
	// Memory makes the run check that incarnations are released. It runs the garbage collector, which is slow.
	Memory bool
}

const (
	clients       = 3 // number of goroutines outside the actors
	clientActions = 8
	maxEvents     = 1 << 16
)

// run is one execution of a program. Its fields do not change while actors run; only the goroutine of [Run] uses the
// events of the history.
type run struct {
	Options
	seed      uint64
	world     world
	sys       *actor.System
	events    chan *event
	history   *History
	peers     []peer                                 // the top-level actors
	transient chan weak.Pointer[actor.Context[step]] // receives the actor that must not stay reachable
}

// log appends an event to the history. Sends to a buffered channel do not synchronize the senders with each other, so
// logging hides no races.
func (r *run) log(e event) {
	e.at = r.sys.Elapsed()
	select {
	case r.events <- &e:
	default:
		panic("contract: the program is too long")
	}
}

// Record implements [actor.Observer].
func (r *run) Record(record *actor.Record) {
	kind := map[actor.RecordKind]eventKind{
		actor.RecordRestart:  restarted,
		actor.RecordEscalate: escalated,
		actor.RecordStop:     terminated,
		actor.RecordHung:     abandoned,
	}[record.Kind]
	if record.Kind == actor.RecordDeadLetter && record.Type == "work" {
		kind = lostWork
	}
	if kind != "" && record.Path != "" {
		r.log(event{kind: kind, path: record.Path, err: record.Err})
	}
}

// collect moves the logged events to the history.
func (r *run) collect() {
	for len(r.events) > 0 {
		r.history.events = append(r.history.events, <-r.events)
	}
}

// Run executes the program with the given seed, and returns its history. The error reports a replay that differs from
// the recorded run.
func Run(seed uint64, o Options) (*History, error) {
	r := newRun(seed, o)
	var options []actor.SystemOption
	if o.Mode >= Observed {
		metering := actor.MeterTo(time.Millisecond, func(time.Duration, []actor.Metrics) {})
		defer metering.Close()
		options = append(options, actor.WithMetering(metering), actor.WithWatchdog(10*time.Millisecond),
			actor.WithProfileLabels(func() string { return "node" }))
	}

	if o.Memory && o.Mode == Live { // The watchdog refers to a terminated actor until its next round.
		options = append(options, actor.WithWatchdog(10*time.Millisecond))
	}

	switch o.Mode {
	case Simulated:
		simulator := actor.NewSimulator(seed)
		r.history.sequential = true
		r.history.punctual = seed%4 > 0
		if !r.history.punctual {
			simulator.Late(shortTime)
		}
		r.world = simulatedWorld{simulator}
		r.drive(r.start(simulator, options))
	case Recorded:
		var file bytes.Buffer
		r.world = liveWorld{recorded: true}
		program := func(on actor.Executor) func([]byte) { return r.start(on, options) }
		recording := actor.StartRecording(&file, program, actor.RecordingOptions{})
		r.drive(recording.Input)
		if err := recording.Close(); err != nil {
			return r.history, err
		}
		return r.history, replay(&file, newRun(seed, o))
	default:
		r.world = liveWorld{}
		r.drive(r.start(actor.Live(), options))
	}
	return r.history, nil
}

func newRun(seed uint64, o Options) *run {
	h := &History{hurried: seed%7 >= 5, punctual: o.VirtualTime}
	h.root.reverse = seed%3 == 2
	return &run{
		Options:   o,
		seed:      seed,
		events:    make(chan *event, maxEvents),
		history:   h,
		transient: make(chan weak.Pointer[actor.Context[step]], 1),
	}
}

// replay executes a recording again, with a new run of the same program.
func replay(file *bytes.Buffer, r *run) error {
	r.world = liveWorld{recorded: true, replayed: true}
	program := func(on actor.Executor) func([]byte) { return r.start(on, nil) }
	replay, err := actor.NewReplay(file, program, actor.ReplayOptions{OtherBuild: true})
	if err != nil {
		return err
	}

	for replay.Step() {
	}
	return errors.Join(replay.Err(), replay.Ended())
}

// These are the inputs of a program. Each is followed by a seed. An input makes at most one call, because a replay
// cannot resume two inputs that wait for calls in any order.
const (
	inputAction   = iota // a client performs one random action
	inputJam             // a client starts a jam
	inputJamCall         // it calls the jam
	inputJamEnd          // it releases the jam
	inputLastCall        // a client makes a call without a deadline
	inputStop            // the system begins to stop
)

func input(kind byte, seed uint64) []byte {
	return binary.LittleEndian.AppendUint64([]byte{kind}, seed)
}

// start creates the system and its first actors, and returns the function that handles the program's inputs.
func (r *run) start(on actor.Executor, options []actor.SystemOption) func([]byte) {
	options = append(options, actor.WithObserver(r))
	if r.Mode >= Observed || (r.Mode == Simulated && r.seed%11 < 3) {
		options = append(options, actor.WithTracing(actor.TraceTo(discard{}, 1+int(r.seed%2))))
	}
	if r.history.root.reverse {
		options = append(options, actor.WithStopInReverse())
	}
	r.sys = actor.NewSystem("contract", on, options...)

	d := &doer{run: r, random: rand.New(rand.NewPCG(r.seed, 1))}
	for range 2 + d.random.IntN(3) {
		d.spawn(r.sys, r.newSpec(d.random, nil, 0), spawn)
	}
	r.peers = d.peers
	r.startTicker(d)
	r.startFlaky(d)
	r.startTransient()

	var jam *jam
	return func(data []byte) {
		seed := binary.LittleEndian.Uint64(data[1:])
		d := &doer{run: r, mayBlock: true, random: rand.New(rand.NewPCG(seed, 2)), peers: r.peers}
		switch data[0] {
		case inputAction:
			d.act()
		case inputJam:
			jam = r.startJam(d)
		case inputJamCall:
			d.depth = maxDepth
			d.call(jam.peer, shortTime/50)
		case inputJamEnd:
			close(jam.release)
		case inputLastCall:
			d.depth = maxDepth + 1
			d.call(pick(d.random, r.peers...), forever)
		case inputStop:
			r.log(event{kind: systemStops})
			r.sys.BeginStop(pick(d.random, time.Hour, forever))
			r.log(event{kind: stopHasBegun})
		}
	}
}

// drive feeds the program its inputs, and stops the system. In most runs it first waits for everything that must
// happen.
func (r *run) drive(handle func([]byte)) {
	random := rand.New(rand.NewPCG(r.seed, 3))
	early := random.IntN(4) == 0 // The system stops while the clients are busy.
	finished := make(chan struct{}, clients+1)
	stop := func() { handle(input(inputStop, r.seed)) }
	if early {
		r.world.after(random.N(shortTime), stop)
	}

	for client := range clients {
		seed := random.Uint64()
		r.world.start(func() {
			for i := range uint64(clientActions) {
				handle(input(inputAction, seed+i))
			}
			if client == 0 && r.seed%4 == 1 {
				handle(input(inputJam, seed))
				for i := range uint64(jamCalls) {
					handle(input(inputJamCall, seed+i))
				}
				handle(input(inputJamEnd, seed))
			}
			finished <- struct{}{}
		})
	}

	ok := r.await(func() []Violation { return unless(len(finished) == clients, "a call from outside does not return") })
	if ok && !early {
		ok = r.await(r.history.outstanding)
		if ok {
			r.inspect()
		}
	}

	// Stop the system while a call without a deadline is in flight.
	if !early {
		r.world.after(shortTime, stop)
	}
	if ok {
		r.world.start(func() {
			handle(input(inputLastCall, r.seed))
			finished <- struct{}{}
		})
	}
	hasStopped := r.await(func() []Violation { return unless(isClosed(r.sys.Done()), "the system does not stop") })

	if hasStopped && ok {
		r.log(event{kind: systemStopped, err: r.sys.Err()})
		haveReturned := r.await(func() []Violation {
			return unless(len(finished) > clients, "a caller waits after the system has stopped")
		})
		if haveReturned {
			r.await(r.history.outstanding)
		}
	}
	r.collect()
}

// inspect checks the counters and the memory of a system that has nothing left to do.
func (r *run) inspect() {
	r.log(event{kind: settled})
	for _, stats := range r.sys.Stats() {
		r.log(event{kind: counted, path: stats.Path, stats: &stats})
	}
	if !r.Memory {
		return
	}

	var transient weak.Pointer[actor.Context[step]]
	r.await(func() []Violation { // A goroutine that is about to exit may still refer to an incarnation.
		if len(r.transient) > 0 {
			transient = <-r.transient
		}
		runtime.GC()
		if transient.Value() != nil {
			return []Violation{{memory, "a terminated actor is retained by a watch or a request", "anchor/transient"}}
		}
		return r.history.unreleased()
	})
}

// await waits until missing returns nothing, and reports whether that happened in time.
func (r *run) await(missing func() []Violation) bool {
	var waited time.Duration
	pause := shortTime / 4
	for {
		r.collect()
		overdue := missing()
		if len(overdue) == 0 {
			return true
		}
		if waited > r.Timeout {
			r.history.overdue = append(r.history.overdue, overdue...)
			return false
		}

		r.world.sleep(pause)
		waited += pause
		pause = min(2*pause, r.Timeout/16)
	}
}

func unless(ok bool, rule string) []Violation {
	if ok {
		return nil
	}
	return []Violation{{progress, rule, "the test gave up waiting"}}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// world is what a program needs from its surroundings, apart from the actor runtime.
type world interface {
	start(f func())                  // runs f outside the actors, concurrently if that is possible
	after(d time.Duration, f func()) // runs f outside the actors after d
	sleep(d time.Duration)           // lets the actors run for d
	stall(d time.Duration)           // delays the caller, so that mailboxes fill and stops time out
	hold(release <-chan struct{})    // blocks a handler until release is closed, if that is possible
	survivesGoexit() bool            // reports whether a handler may call runtime.Goexit
	workMaySend() bool               // reports whether work that was started by Do may send messages
	hasContexts() bool               // reports whether a context may end a call
}

type simulatedWorld struct{ *actor.Simulator }

func (w simulatedWorld) start(f func())                  { f() }
func (w simulatedWorld) after(d time.Duration, f func()) { w.At(w.Elapsed()+d, f) }
func (w simulatedWorld) sleep(d time.Duration)           { w.Run(d) }
func (simulatedWorld) stall(time.Duration)               {}
func (simulatedWorld) hold(<-chan struct{})              {}
func (simulatedWorld) survivesGoexit() bool              { return false } // It ends the test, as t.Fatal must.
func (simulatedWorld) workMaySend() bool                 { return true }
func (simulatedWorld) hasContexts() bool                 { return true }

// liveWorld uses goroutines and the wall clock. A recording ends at calls that it cannot replay, so a recorded program
// does without them. The other live modes make those calls.
type liveWorld struct{ recorded, replayed bool }

func (liveWorld) start(f func())                  { go f() }
func (liveWorld) after(d time.Duration, f func()) { time.AfterFunc(d, f) }
func (liveWorld) sleep(d time.Duration)           { time.Sleep(d) }
func (w liveWorld) survivesGoexit() bool          { return !w.recorded }
func (w liveWorld) workMaySend() bool             { return !w.recorded }
func (w liveWorld) hasContexts() bool             { return !w.recorded }

func (w liveWorld) stall(d time.Duration) {
	if !w.replayed {
		time.Sleep(d)
	}
}

func (w liveWorld) hold(release <-chan struct{}) {
	if !w.replayed {
		<-release
	}
}

// discard is a tracer that reads each record and keeps nothing.
type discard struct{}

func (discard) Trail(string) actor.Trail { return discard{} }
func (discard) Record(r *actor.Record)   { _ = fmt.Sprint(r.ID) }
func (discard) Body(any)                 {}
func (discard) Flush()                   {}
