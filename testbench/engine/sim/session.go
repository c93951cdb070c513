package sim

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/schedule"
	"eddy/internal/actorkit/stalls"
	"eddy/internal/actorkit/stdlog"
	"eddy/internal/nodekit/overrides"
	"eddy/internal/stored/actorevents"
	"eddy/testbench"
	"eddy/workload/checker"
)

// Session is a run that the caller advances step by step and may inspect between steps. It gives the same result as
// [Run].
type Session struct {
	config      Config
	simulator   *actor.Simulator
	nodes       []*host
	runner      *testbench.Runner
	seen        overrides.Seen // filled only if the actors have overrides
	actorEvents actorevents.Log
	over        bool
	overtime    overtime
	unchecked   bool // the rules for actors are not checked
	skews       int
	powerCuts   []testbench.PowerCut
	seed        uint64
	roundTrip   time.Duration // see [host.RoundTrip]
	setupLag    time.Duration // see [host.SetupLag]
	load        actorLoad
	turns       map[string]uint64 // number of steps that each node has taken in an ordered run

	loggedPanics actorevents.Log // for prebuilt modules, which report no events, and for blocked handlers

	logSink stdlog.Sink // nil unless the nodes share this process
	logged  bool        // a node has written a line with package log

	logBudget logBudget

	control     schedule.Control
	staller     *stalls.Staller    // nil unless the run has stalls or bursts and is not ordered
	ordersSteps bool               // the run is ordered, and its choices include the steps of actors
	actorSteps  []testbench.Choice // buffer that is reused for each choice
	unchosen    bool               // the most recent step was not a choice

	isHolding bool  // a method of the session has called [Actors.Hold], and has not returned yet
	holdErr   error // the error of [Actors.Hold], which ends the run

	steps     int
	maxWork   int   // see [host.MaxWork]
	attendDue bool  // enough work has been done since the last call to Attend
	printed   int64 // total number of bytes printed by all nodes
	invariant string
	broken    error
	ofActors  *actor.InvariantError // set if the broken invariant is an [actor.Invariant]
}

// progressLimit is how long nodes may take to recover from faults. It is generous, because virtual time is cheap
// and TCP retransmissions back off during a long partition.
const progressLimit = time.Minute

// attendEvery is the number of steps between calls to Attend, which corresponds to a few milliseconds of real time.
const attendEvery = 4096

// actorSpeed is the number of messages that a node built from actors handles in the CPU time that an external
// program needs for one.
const actorSpeed = 8

// roundTripJitters is the multiple of the median jitter within which nearly all round trips at latency 0 complete.
const roundTripJitters = 20

// Begin starts a run without taking any steps. The caller must close the session.
func Begin(options testbench.Options, config Config) (*Session, error) {
	if options.NodeCount < 0 || options.NodeCount > testbench.NodesMax {
		return nil, options.Validate() // testbench.New validates the other options
	}
	if options.Ordered() && config.Choose == nil {
		config.Choose = orderOf(&options)
	}
	if config.clientTimeout != nil {
		*config.clientTimeout = options.RequestTimeout()
	}

	s := &Session{
		config:    config,
		simulator: actor.NewSimulator(options.Seed),
		seed:      options.Seed,
		turns:     make(map[string]uint64),
	}
	defer s.hold()()
	if s.holdErr != nil {
		return nil, s.holdErr
	}

	s.maxWork = min(max(1, options.MaxWork), 1e9) // The limits that it multiplies must not overflow.
	if config.logs != nil {
		config.logs.now = s.simulator.Elapsed
	}
	s.simulator.Late(options.Jitter)
	if options.LatencyMs == 0 {
		s.roundTrip = roundTripJitters * options.Jitter
	}
	s.simulator.Busy(options.ServiceTime)
	s.unchecked = options.NoActorChecks
	if config.Actors && !s.unchecked {
		s.simulator.CheckRules()
	}

	s.control = schedule.Of(s.simulator)
	s.load = actorLoad{span: options.TimeLimit, due: setupTime(&options) + options.TimeLimit}
	if config.inProcess {
		s.logSink = s.control.CaptureLog()
	}

	plan := planOf(&options)
	s.ordersSteps = options.Ordered() && plan.Random
	if s.ordersSteps {
		s.control.Order(config.Steps)
	} else {
		config.Steps = nil
	}

	s.checkInvariants()
	if config.Simulator != nil {
		config.Simulator(s.simulator)
	}

	var ports []testbench.Node
	for _, id := range options.Nodes() {
		n := &host{run: s, id: id}
		s.nodes = append(s.nodes, n)
		ports = append(ports, n)
	}
	speed := 1.0
	if config.Actors || config.inProcess {
		speed = actorSpeed
	}

	var err error
	s.runner, err = testbench.New(options, testbench.Environment{
		Clock:         clock{s.simulator},
		Rand:          s.simulator.Rand(),
		Nodes:         ports,
		Recorder:      config.Recorder,
		Ended:         func() { s.over = true },
		OnFate:        config.OnFate,
		ProgressLimit: progressLimit,
		Speed:         speed,
		Steps:         config.Steps,
		OnLoad:        s.onOpenLoop,
	})
	if err != nil {
		return nil, err
	}

	if !plan.IsZero() && !options.Ordered() {
		s.stall(plan)
	}
	s.startNodes(&options)
	for _, b := range options.Branches {
		s.simulator.At(b.At, func() { s.branch(b.Seed) })
	}
	s.runner.Start()
	return s, nil
}

// branch makes the rest of the run draw its random numbers from another seed.
func (s *Session) branch(seed uint64) {
	s.simulator.Reseed(seed)
	s.runner.Reseed(seed)
	if s.staller != nil {
		s.seed = seed
		s.staller.Reseed(seed)
	}
}

// hold calls [Actors.Hold] for a method that executes the nodes' code. A session holds nothing between such methods, so
// that its caller can keep it open during other runs.
func (s *Session) hold() (release func()) {
	if s.config.Hold == nil || s.isHolding {
		return func() {}
	}

	end, err := s.config.Hold()
	s.isHolding = true
	s.holdErr = cmp.Or(s.holdErr, err)
	return func() {
		s.isHolding = false
		end()
	}
}

// Step takes the next step and reports whether the run continues.
func (s *Session) Step() bool {
	defer s.hold()()
	if s.holdErr != nil {
		return false
	}

	outer := stdlog.Swap(s.logSink)
	defer func() { stdlog.Swap(outer) }()
	return s.step()
}

// step is like Step for a goroutine that has set its sink already.
func (s *Session) step() bool {
	if !s.continues() {
		return s.stepOvertime()
	}
	if s.simulator.Elapsed() >= s.load.due {
		s.measureLoad()
	}

	if s.ordersSteps {
		return s.stepAmongActors()
	}
	if s.staller != nil {
		s.reseedAtNewTime()
	}
	if s.config.Choose != nil && s.quiet() {
		if choices, open := s.runner.Choices(); len(choices) > 0 {
			return s.choose(choices, open)
		}
		s.simulator.Reseed(s.seed ^ uint64(s.simulator.Elapsed()))
	}
	return s.simulator.Step()
}

// stepAmongActors takes the next step of an ordered run in which the steps of actors are also chosen.
func (s *Session) stepAmongActors() bool {
	s.actorSteps = s.actorSteps[:0]
	for _, step := range s.control.Steps() {
		s.actorSteps = append(s.actorSteps, testbench.Choice{
			Step:   testbench.StepActor,
			Src:    step.Path,
			Dest:   step.System,
			Number: int(step.ID),
			What:   step.What,
		})
	}
	if s.over || s.broken != nil {
		return false
	}

	choices, open := s.runner.ChoicesWith(s.actorSteps)
	chosen := open && len(choices) > 0
	if !chosen && !s.unchosen {
		s.config.Steps.Barrier()
	}
	s.unchosen = !chosen
	if len(choices) > 0 {
		return s.choose(choices, open)
	}

	s.simulator.Reseed(s.seed ^ uint64(s.simulator.Elapsed()))
	return s.control.PassTime()
}

// quiet reports whether the simulator has no more events at the current instant.
func (s *Session) quiet() bool {
	at, more := s.simulator.Next()
	return !more || at > s.simulator.Elapsed()
}

// choose selects and performs one of the possible next steps of an ordered run.
func (s *Session) choose(choices []testbench.Choice, open bool) bool {
	i := 0
	if open {
		i = s.config.Choose(choices)
	}
	if i < 0 {
		s.runner.Interrupt()
		return false
	}

	d := choices[i]
	if d.Step == testbench.StepActor {
		s.runner.Choose(d)
		s.control.Take(i)
		return !s.over
	}

	// The random numbers of a step must not depend on earlier steps of other nodes.
	s.turns[d.Dest]++
	h := fnv.New64a()
	fmt.Fprint(h, d.Dest, s.turns[d.Dest])
	s.simulator.Reseed(s.seed ^ h.Sum64())
	s.runner.Choose(d)
	return !s.over
}

// continues reports whether the run should take another step. It is called before each step.
func (s *Session) continues() bool {
	s.steps++
	if s.steps%attendEvery == 0 {
		s.runner.Stepped(attendEvery)
		s.attendDue = true
	}
	if s.attendDue && s.config.Attend != nil {
		s.attendDue = false
		s.config.Attend(s.runner)
	}

	if most := s.config.PrintedMax; most > 0 && s.printed > most && !s.over {
		s.runner.Interrupt()
	}
	// Probes retry requests, which an invariant may not expect.
	if s.config.Always != nil && s.broken == nil && !s.runner.Probing() {
		s.invariant, s.broken = s.config.Always()
	}
	return !s.over && s.broken == nil
}

// To advances the run to time t and reports whether the run continues.
func (s *Session) To(t time.Duration) bool {
	defer s.hold()()
	if s.holdErr != nil {
		return false
	}

	outer := stdlog.Swap(s.logSink)
	defer func() { stdlog.Swap(outer) }()
	for {
		if at, more := s.simulator.Next(); !more || at > t {
			return more && !s.over
		}
		if !s.step() {
			return false
		}
	}
}

// Err returns the error of [Actors.Hold] that has ended the run, if any.
func (s *Session) Err() error { return s.holdErr }

// Nodes returns the names of the nodes.
func (s *Session) Nodes() []string {
	names := make([]string, len(s.nodes))
	for i, n := range s.nodes {
		names[i] = n.id
	}
	return names
}

// Now returns the virtual time since the start of the run.
func (s *Session) Now() time.Duration { return s.simulator.Elapsed() }

// Runner returns the session's test runner.
func (s *Session) Runner() *testbench.Runner { return s.runner }

// Ahead returns how far a node's wall clock is ahead of the simulator's.
func (s *Session) Ahead(node int) time.Duration { return s.nodes[node].ahead }

// Changes returns a counter that increases whenever a node's state, a partition or a clock changes.
func (s *Session) Changes() int { return s.runner.Changes() + s.skews }

// Stats returns the counters and views of a node's actors. If the node is not built from actors, ok is false.
func (s *Session) Stats(node int) (all []actor.Stats, ok bool) {
	defer s.hold()()
	process, ok := s.nodes[node].process.(interface{ Stats() []actor.Stats })
	if !ok {
		return nil, false
	}
	return process.Stats(), true
}

// States returns the states of a node's actors, or nil if the node is not built from actors.
func (s *Session) States(node int) []actor.State {
	defer s.hold()()
	if process, ok := s.nodes[node].process.(interface{ States() []actor.State }); ok {
		return process.States()
	}
	return nil
}

// Run returns the result of a finished run. It returns an error if the run has not finished.
func (s *Session) Run() (testbench.Run, error) {
	defer s.hold()()
	switch {
	case s.holdErr != nil:
		return testbench.Run{}, s.holdErr
	case s.broken != nil:
		run := s.result()
		text := fmt.Sprintf("at %.3f s: %v", s.simulator.Elapsed().Seconds(), s.broken)
		run.Broken = s.ofActors
		problem := checker.Problem{Kind: checker.InvariantPrefix + s.invariant, Text: text}
		run.Problems = append([]checker.Problem{problem}, run.Problems...)
		return run, nil
	case s.over:
		return s.result(), nil
	}
	return testbench.Run{}, errors.New("the simulation ran out of events before the run was over")
}

func (s *Session) result() testbench.Run {
	run := s.runWithExits()
	run.Started = s.simulator.Now().Add(-s.simulator.Elapsed())
	run.PowerCuts = s.powerCuts
	run.Panics = s.actorEvents.Panics(run.History)
	if run.Panics == nil {
		run.Panics = s.loggedPanics.Panics(run.History)
	}
	run.Blocked, _ = s.loggedPanics.Blocked(run.History) // The report has the other findings as warnings.
	s.noteStalls(&run)

	if s.config.Nodes != nil {
		s.config.Nodes(&run)
	}

	for i, n := range s.nodes {
		all, _ := s.Stats(i)
		for _, a := range append(all, n.reports.stats()...) {
			run.Actors.Add(n.id, a)
			s.actorEvents.AddStats(n.id, a)
		}
	}
	run.Actors.Hottest = s.load.hottest
	run.Actors.BusyShare = s.load.busyShare
	run.Actors.Imbalance = s.load.imbalance

	completed := run.Err == nil && s.broken == nil && !run.Interrupted && run.Storm.Text == ""
	if len(s.config.overrides) > 0 && completed {
		for _, n := range s.nodes {
			n.noteActors()
		}
		run.Err = s.seen.Check(s.config.overrides)
		run.Actors.Defaults = s.seen.Defaults()
	}

	run.Violations = s.violations(&run)
	if !run.Interrupted {
		run.Digest = s.digest(&run)
	}
	return run
}

// digest returns a checksum of a finished run. The checksum is never 0.
func (s *Session) digest(run *testbench.Run) uint64 {
	sum := uint64(run.Net.All.Sends)
	for i := range run.History {
		sum = fold(sum, uint64(run.History[i].Time))
	}
	for _, n := range s.nodes {
		sum = fold(sum, n.digest())
	}
	return sum | 1
}

func fold(sum, value uint64) uint64 { return (sum<<7 | sum>>57 ^ value + 1) * 0x9e3779b97f4a7c15 }

// Close frees the resources of the nodes.
func (s *Session) Close() {
	defer s.hold()()
	s.control.Close()
	for _, n := range s.nodes {
		n.close()
	}
}
