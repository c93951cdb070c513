package guest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/base/affinity"
	"eddy/internal/cluster"
	"eddy/internal/cluster/network"
	"eddy/internal/cluster/sockets"
	"eddy/internal/findings/goroutines"
	"eddy/internal/findings/withheld"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// Config holds the settings that all nodes of a run share.
type Config struct {
	Args        []string      // passed to every program
	ServiceTime time.Duration // virtual time that a step takes
	Pauses      string        // see testbench.Options.Pauses
	// ClientTimeout is the value of testbench.Options.RequestTimeout. Native programs and those built on Eddy find it
	// in their environment.
	ClientTimeout time.Duration
	Env           []string // further environment variables for programs that are built on Eddy
	// Hold suspends the run at a given time, so that a debugger can attach to one node's program; see [Holds].
	Hold Hold
	// Log receives what a node writes to its standard error. It may be nil.
	Log func(id string, text []byte)
}

// Hold specifies which node's program is suspended for a debugger, and when. Say is called with the command that
// attaches the debugger.
type Hold struct {
	Node string
	At   time.Duration
	Say  func(command string)
}

// Program is a running program. A guest never calls its methods concurrently.
type Program interface {
	// Continue runs the program until it blocks, and returns what it is waiting for. If the program has exited,
	// alive is false.
	Continue() (waits Wait, alive bool)
	// Failure describes how the program exited. Once the program has exited, the result is never nil.
	Failure() error
	// Close terminates the program immediately and frees its resources.
	Close()
}

// Holds is implemented by programs that a debugger can attach to.
type Holds interface {
	// Hold calls notify with the command that attaches a debugger, and returns when the debugger resumes the program.
	Hold(notify func(command string))
}

// Wait describes what a program is waiting for: input, a deadline, or whichever of the two comes first.
type Wait struct {
	Input bool
	Timed bool
	Due   time.Duration // the deadline, in virtual time
}

// Guest is one incarnation of a node. Only the simulator's goroutine may use it.
type Guest struct {
	Simulator *actor.Simulator
	Input     Input
	Sockets   *sockets.Machine

	id          string
	incarnation int
	offset      time.Duration // small constant offset of this node's wall clock

	cluster *Cluster
	home    Home
	program Program
	out     func(line []byte)
	bench   sim.Bench

	waiting Wait
	armed   int           // number of steps scheduled so far; only the latest one runs
	busy    time.Duration // when the last step finishes, if there is a service time
	began   bool
	paused  bool
	killed  bool
	ended   bool
	ahead   time.Duration // clock skew set by SetClock

	retries retries

	printed    [][]byte // lines printed during the current step
	output     network.Output
	overlong   bool // the program has printed a line that is too long
	errors     report.Tail
	rejections []rejection
	inspect    func([]actor.State) // see Inspect

	stampBytes int           // bytes of the next standard error output that belong to the trace; see hosted.ReportStamp
	clock      time.Duration // the program's time at that output; see hosted.ClockReport
}

// Attach sets the test bench that the guest reports to.
func (g *Guest) Attach(b sim.Bench) {
	g.bench = b
	g.retries.bench, _ = b.(pollingBench)
	if links, ok := b.(sockets.Links); ok {
		g.cluster.network.Links = links
	}
}

// Err returns the reason why the program exited or crashed, or nil if it has not.
func (g *Guest) Err() error {
	if !g.ended {
		return nil
	}
	return g.program.Failure()
}

// Feed appends a line to the program's standard input.
func (g *Guest) Feed(line []byte) {
	if g.killed || g.ended {
		return
	}

	g.retries.received(line)
	g.Input.add(line)
	if g.began && g.waiting.Input {
		g.arm()
	}
}

// Kill cuts the node's power: the program stops immediately, and its peers receive nothing more from it.
func (g *Guest) Kill() {
	if !g.killed {
		g.cluster.network.CutPower(g.id)
		g.stop()
	}
}

// KillProcess terminates the program immediately. The simulated kernel closes its sockets.
func (g *Guest) KillProcess() {
	if !g.killed {
		g.Sockets.End()
		g.stop()
	}
}

func (g *Guest) stop() {
	g.killed = true
	g.program.Close()
}

// Close terminates the program, frees its resources and removes its files.
func (g *Guest) Close() {
	if !g.killed {
		g.stop()
	}
	g.home.Remove()
}

// Pause suspends the program until Resume is called. Its clocks keep running, as they do for a stopped process.
func (g *Guest) Pause() { g.paused = true }

// Resume lets a paused program continue.
func (g *Guest) Resume() {
	g.paused = false
	g.arm()
}

// SetClock sets how far the program's wall clock is ahead of the simulator's.
func (g *Guest) SetClock(ahead time.Duration) { g.ahead = ahead }

// Now returns the program's wall-clock time.
func (g *Guest) Now() time.Time { return g.Simulator.Now().Add(g.ahead + g.offset) }

// Turn must be called before the node's process is woken; see [affinity.Group.Turn].
func (g *Guest) Turn(p *affinity.Process) { g.cluster.cpu.Turn(p) }

// ClientTimeout returns [Config.ClientTimeout].
func (g *Guest) ClientTimeout() time.Duration { return g.cluster.config.ClientTimeout }

// Pauses returns the value of testbench.Options.Pauses, which determines when the program's goroutines pause, and
// the pauses that the value lists explicitly for this incarnation.
func (g *Guest) Pauses() (how string, listed []goroutines.Pause) {
	all, err := goroutines.ParsePauses(g.cluster.config.Pauses)
	if err != nil {
		panic("guest: " + err.Error()) // The options have already been validated.
	}

	isOther := func(p goroutines.Pause) bool { return p.Node != g.id || p.Incarnation != g.incarnation }
	return g.cluster.config.Pauses, slices.DeleteFunc(all, isOther)
}

// Paused records the start of a goroutine pause.
func (g *Guest) Paused(position string, visit int, span time.Duration) {
	g.cluster.pauses = append(g.cluster.pauses, goroutines.Pause{
		Node:        g.id,
		Incarnation: g.incarnation,
		Place:       position,
		Visit:       visit,
		For:         span,
		At:          g.Simulator.Elapsed(),
	})
	if bench, ok := g.bench.(interface{ GoroutinePaused(time.Duration) }); ok {
		bench.GoroutinePaused(span)
	}
}

// Spun counts a loop that had to be interrupted towards the bound on the run's work.
func (g *Guest) Spun() {
	if bench, ok := g.bench.(interface{ Spun() }); ok {
		bench.Spun()
	}
}

// Computed counts statements that the program has executed towards the bound on the run's work. position is the source
// position of one of them.
func (g *Guest) Computed(position string, statements int) {
	if bench, ok := g.bench.(interface{ Computed(string, int) }); ok {
		bench.Computed(position, statements)
	}
}

// MaxWork returns the factor by which the limits on a program's work are multiplied. It is at least 1.
func (g *Guest) MaxWork() int {
	if bench, ok := g.bench.(interface{ MaxWork() int }); ok {
		return bench.MaxWork()
	}
	return 1
}

// WarnOnce adds a warning to the report, unless the run already has a warning about the same subject.
func (g *Guest) WarnOnce(kind, subject, what string) {
	if !g.cluster.warned[subject] && g.bench != nil {
		g.cluster.warned[subject] = true
		g.bench.Warn(kind, what, "")
	}
}

// Withheld notes that the program has read an environment variable that the user has set, but the program does not get.
func (g *Guest) Withheld(variable string) {
	if c := g.cluster; !slices.Contains(c.withheld, variable) {
		c.withheld = append(c.withheld, variable)
	}
}

// arm schedules the next step: immediately if the program is ready to run, and otherwise when its timer is due.
func (g *Guest) arm() {
	if g.killed || g.ended || g.paused {
		return
	}

	now := g.Simulator.Elapsed()
	at := max(now, g.busy)
	if g.began && !g.ready(at) {
		if !g.waiting.Timed {
			return // Feed schedules the step when input arrives.
		}
		at = max(at, g.waiting.Due)
	}

	g.armed++
	armed := g.armed
	g.Simulator.At(at, func() {
		if armed == g.armed && !g.killed && !g.ended && !g.paused {
			g.step()
		}
	})
}

// ready reports whether the program has something to do at the given time.
func (g *Guest) ready(at time.Duration) bool {
	if g.Sockets.Any() {
		return true
	}

	hasInput := g.waiting.Input && g.Input.any()
	timerIsDue := g.waiting.Timed && g.waiting.Due <= at
	return hasInput || timerIsDue
}

// step runs the program until it blocks, and then sends the lines that it printed.
func (g *Guest) step() {
	service := g.cluster.config.ServiceTime
	first := !g.began
	g.began = true
	g.Input.admit(service > 0)
	waiting, alive := g.program.Continue()
	g.waiting = waiting

	lines := g.printed
	g.printed = nil
	if service > 0 && !first {
		g.busy = g.Simulator.Elapsed() + service
		g.Simulator.At(g.busy, func() { g.pass(lines) })
	} else {
		g.busy = g.retries.nextStep(g.Simulator.Elapsed(), lines)
		g.pass(lines)
	}

	if !alive {
		g.end()
		return
	}
	g.arm()
}

func (g *Guest) pass(lines [][]byte) {
	for _, line := range lines {
		if g.killed {
			return
		}
		g.out(line)
	}
}

// stopper is implemented by benches that can stop a run without blaming the node.
type stopper interface {
	Limited(limit, detail, advice string)
	Lost(error)
}

// end reports why the program is no longer running.
func (g *Guest) end() {
	g.ended = true
	g.Sockets.End()
	if g.bench == nil || g.killed {
		return
	}

	failure := g.program.Failure()
	unsupported, reason := g.fatalRejection()
	bench, stops := g.bench.(stopper)
	var reached *LimitError
	switch {
	case stops && errors.As(failure, &reached):
		bench.Limited(reached.Limit, g.Input.handling(), reached.Advice)
	case stops && errors.Is(failure, ErrNoStart):
		bench.Lost(failure)
	case stops && unsupported != "":
		bench.Limited("supported system calls", "; it needs "+unsupported+" ("+reason+")",
			"To run it as a real process, use eddy test.")
	default:
		g.bench.Exited(failure.Error(), g.LastStderr())
	}
}

// Print handles text that the program writes to its standard output.
func (g *Guest) Print(text []byte) {
	if g.overlong {
		return
	}

	lines, tooLong := g.output.Split(text)
	g.printed = append(g.printed, lines...)
	if !tooLong {
		return
	}

	begin := bytes.Clone(g.output.Rest[:300])
	g.overlong = true
	g.output.Rest = nil
	g.Simulator.At(g.Simulator.Elapsed(), func() {
		if g.bench != nil && !g.killed {
			g.bench.LineTooLong(begin, lineBytesMax)
		}
	})
}

// Complain handles text that the program writes to its standard error.
func (g *Guest) Complain(text []byte) {
	_, _ = g.errors.Write(text)

	stamped := min(g.stampBytes, len(text))
	g.stampBytes -= stamped
	if bench, ok := g.bench.(interface{ Logged(bytes int) }); ok {
		bench.Logged(len(text) - stamped)
	}
	if bench, ok := g.bench.(interface{ Logs(int, time.Duration) }); ok {
		bench.Logs(len(g.printed), max(g.clock-g.Simulator.Elapsed(), 0))
	}
	if bench, ok := g.bench.(interface{ Stderr(text []byte) }); ok {
		bench.Stderr(text)
	}
	if g.cluster.config.Log != nil {
		g.cluster.config.Log(g.id, text)
	}
}

// LastStderr returns the last lines that the program has written to its standard error, without blank ones.
func (g *Guest) LastStderr() []string { return g.errors.Lines(math.MaxInt) }

// Executable is the code that a node runs: a WebAssembly module or a native binary. It is safe for concurrent use.
type Executable interface {
	// Home returns a new Home for one node in one run.
	Home(args []string) Home
}

// Home holds a node's files, which persist when its program is killed and restarted.
type Home interface {
	// Start starts the program with the node's files. The seed determines the program's random numbers.
	Start(g *Guest, seed [32]byte) Program
	sim.Disk
	// Races returns the race detector's output for all incarnations of the node.
	Races() []byte
	// Remove deletes the files at the end of the run.
	Remove()
}

// Cluster holds the nodes of one run. Only the simulator's goroutine may use it.
type Cluster struct {
	config      Config
	ids         []string
	network     *sockets.Network      // created when the first node starts
	executables map[string]Executable // keyed by node ID
	homes       map[string]Home
	warned      map[string]bool // subjects that have already been warned about
	withheld    []string        // see [Guest.Withheld]
	starts      map[string]int
	offsets     map[string]time.Duration
	pauses      []goroutines.Pause
	guests      map[string]*Guest   // latest incarnation of each node
	waits       map[string][]string // where each node's goroutines wait; a program can report that only once
	cpu         affinity.Group      // the simulator's goroutine and the processes of the nodes

	holdsAtStart bool // the time of the hold has passed before its node has started
}

// NewCluster returns a cluster of nodes with the given IDs. The first node runs the first executable, and so on. If
// there are more nodes than executables, the executables are assigned round-robin.
func NewCluster(ids []string, executables []Executable, config Config) *Cluster {
	c := &Cluster{
		config:      config,
		ids:         ids,
		executables: make(map[string]Executable),
		homes:       make(map[string]Home),
		warned:      make(map[string]bool),
		starts:      make(map[string]int),
		offsets:     make(map[string]time.Duration),
		guests:      make(map[string]*Guest),
	}
	for i, id := range ids {
		c.executables[id] = executables[i%len(executables)]
	}
	return c
}

// Config returns the configuration of a simulator that runs these nodes.
func (c *Cluster) Config() sim.Config {
	return sim.Config{
		Start:     c.Start,
		Disk:      func(id string) sim.Disk { return c.homes[id] },
		Nodes:     c.findings,
		Simulator: c.hold,
		Hold:      func() (func(), error) { return c.cpu.Begin(), nil },
	}
}

// offsetMax is the largest difference between the nodes' clocks in the absence of a fault. The clocks differ
// slightly because no two real machines agree on the time to the nanosecond.
const offsetMax = time.Millisecond

// Start starts a new incarnation of a node. It implements [sim.Start].
func (c *Cluster) Start(w *actor.Simulator, id string, out func(line []byte)) sim.Process {
	if c.homes[id] == nil {
		c.homes[id] = c.executables[id].Home(c.config.Args)
	}

	var seed [32]byte
	for i := range 4 {
		binary.LittleEndian.PutUint64(seed[8*i:], w.Rand().Uint64())
	}

	c.starts[id]++
	if c.starts[id] == 1 {
		c.offsets[id] = time.Duration(binary.LittleEndian.Uint64(seed[:]) % uint64(offsetMax))
	}

	g := &Guest{
		Simulator:   w,
		id:          id,
		incarnation: c.starts[id],
		offset:      c.offsets[id],
		cluster:     c,
		home:        c.homes[id],
		out:         out,
		output:      network.Output{LineMax: lineBytesMax},
	}
	if c.network == nil {
		c.network = sockets.New(c.ids, w)
	}
	g.Sockets = c.network.Machine(id)
	g.Sockets.Seed(binary.LittleEndian.Uint64(seed[8:]))
	g.Sockets.Begin(g.arm)
	c.guests[id] = g

	g.program = g.home.Start(g, seed)
	if c.holdsAtStart && id == c.config.Hold.Node {
		c.hold(w)
	}
	g.arm()
	return g
}

// findings adds the nodes' pauses, goroutine stacks and data races to run, and the warnings about the clock and the
// environment.
func (c *Cluster) findings(run *testbench.Run) {
	run.Pauses = c.pauses
	run.Warnings = append(run.Warnings, c.clockWarnings(run.Problems)...)
	run.Warnings = append(run.Warnings, c.missedPauses()...)
	if len(c.withheld) > 0 {
		text := withheld.Warning(c.withheld)
		run.Ineffective = append(run.Ineffective, text)
		run.Warnings = append(run.Warnings, text)
	}

	c.waits = make(map[string][]string)
	for i, p := range run.Problems {
		if p.Kind == cluster.KindSilence {
			run.Problems[i].Stack = c.waiting(append([]string{p.Node}, p.Others...))
		}
	}
	run.Stall.Stack = c.waiting(run.Stall.Silent)
	run.Storm.Stack = c.waiting(run.Storm.Nodes)
	run.Hang.Stack = c.waiting(run.Hang.Nodes)
	run.Unready.Stack = c.waiting(run.Unready.Nodes)

	for _, id := range c.ids {
		if home := c.homes[id]; home != nil {
			for _, race := range goroutines.Races(home.Races()) {
				if !slices.Contains(run.Races, race) {
					run.Races = append(run.Races, race)
				}
			}
		}
	}
}

// missedPauses returns a warning if a listed pause has not occurred. The run might otherwise pass for a fix.
func (c *Cluster) missedPauses() []string {
	listed, _ := goroutines.ParsePauses(c.config.Pauses) // The options have already been validated.
	for _, want := range listed {
		isWanted := func(p goroutines.Pause) bool {
			p.At = 0
			return p == want
		}
		if !slices.ContainsFunc(c.pauses, isWanted) {
			return []string{"The pause " + want.String() + " did not occur. If you have edited the program, " +
				"its lines may have moved: search again with --pauses often and --seeds."}
		}
	}
	return nil
}

// waitingNodesMax limits the number of nodes whose goroutines are described in a report.
const waitingNodesMax = 3

// waiting describes where the given nodes' goroutines are blocked at the end of a run, if their programs support that.
func (c *Cluster) waiting(ids []string) (lines []string) {
	for _, id := range ids[:min(len(ids), waitingNodesMax)] {
		g := c.guests[id]
		if g == nil { // The ID may name a service, because a node can use one as a message's src.
			continue
		}

		if p, ok := g.program.(interface{ Waiting() []string }); ok && !g.killed && c.waits[id] == nil {
			c.waits[id] = p.Waiting()
		}
		for _, line := range c.waits[id] {
			lines = append(lines, id+": "+line)
		}
	}
	return lines
}

// hold schedules the point at which the run is suspended for a debugger.
func (c *Cluster) hold(w *actor.Simulator) {
	hold := c.config.Hold
	if hold.Node == "" {
		return
	}

	w.At(hold.At, func() {
		g := c.guests[hold.Node]
		c.holdsAtStart = g == nil
		if g == nil || g.killed || g.ended {
			return
		}
		if p, ok := g.program.(Holds); ok {
			p.Hold(hold.Say)
		}
	})
}
