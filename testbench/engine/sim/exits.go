package sim

import (
	"errors"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/logformat/crash"
	"eddy/testbench"
	"eddy/workload/checker"
)

// PollExit calls checkErr, unless the process reports its own exit. Such a process omits an exit that a limit of the
// simulator has caused.
func (n *host) PollExit() {
	if _, reports := n.process.(Attached); !reports {
		n.checkErr()
	}
}

// checkErr reports to the runner if the process has exited with an error. A node that is built from actors gets the
// status and the reason that its real process would have.
func (n *host) checkErr() {
	if n.ended || n.process == nil {
		return
	}
	err := n.process.Err()
	if err == nil {
		return
	}

	if _, ofActors := n.process.(*node.Simulated); !ofActors {
		n.Exited("error: "+err.Error(), nil)
		return
	}

	position := ""
	if panicked, ok := errors.AsType[*actor.PanicError](err); ok {
		position = panicked.Place
	}
	n.Exited("exit status 1", []string{crash.NodeFailure(err.Error(), position)})
}

// overtime is the time after the end of a run in which a node may still exit because of its last request. A failure may
// not yet have reached the root supervisor, because handlers take time or are stalled. In a program of --bin, the
// goroutine that is about to fail may be paused. Other runs have no overtime.
type overtime struct {
	due         bool          // an actor has failed
	pausedUntil time.Duration // the end of the last pause of a goroutine
	steps       int
	before      *testbench.Run // the result at the end of the run; nil if there was no overtime
}

const (
	exitDelayMax     = 5 * time.Second // the default of [actor.StopWithin]
	overtimeStepsMax = 100_000

	// laterPausesMax is the time after the end of a run in which new pauses extend the overtime. A busy program may
	// always have a paused goroutine.
	laterPausesMax = 100 * time.Millisecond
)

// planOvertime notes an event after which a node may exit with a delay. After a mere panic, that requires slow actors:
// others have handled all their messages when the run ends.
func (s *Session) planOvertime(r *actor.Record) {
	slow := s.staller != nil || s.control.TakesTime()
	slowPanic := r.Kind == actor.RecordPanic && slow
	if r.Kind == actor.RecordEscalate || slowPanic {
		s.overtime.due = true
	}
}

// GoroutinePaused notes that the simulator has paused one of the node's goroutines for the given time.
func (n *host) GoroutinePaused(span time.Duration) {
	n.run.runner.Delayed(n.id, span, false)

	o := &n.run.overtime
	now := n.run.Now()
	if o.before == nil || now <= o.before.Elapsed+laterPausesMax {
		o.pausedUntil = max(o.pausedUntil, now+span)
	}
}

// stepOvertime takes a step after the end of the run if a node may be about to exit, and reports whether it did.
func (s *Session) stepOvertime() bool {
	o := &s.overtime
	at, _ := s.simulator.Next()
	paused := o.pausedUntil > 0 && at <= o.pausedUntil
	mayExit := o.due || paused
	if !mayExit || o.steps == overtimeStepsMax || s.broken != nil {
		return false
	}

	s.pollExits()
	// A failed run needs no overtime, and open operations must not complete in it.
	if now := s.runner.Status(); now.Problems > 0 || now.Invoked > now.OK+now.Failed+now.Unknown {
		return false
	}

	o.steps++
	if o.before == nil {
		o.before = new(s.runner.Run())
	}
	completed := !o.before.Interrupted && o.before.Err == nil && o.before.Storm.Text == ""
	return completed && at <= o.before.Elapsed+exitDelayMax && s.simulator.Step()
}

func (s *Session) pollExits() {
	for _, n := range s.nodes {
		n.PollExit()
	}
}

// runWithExits returns the runner's result, including the exits that no later message has revealed.
func (s *Session) runWithExits() testbench.Run {
	s.pollExits()
	run := s.runner.Run()
	if before := s.overtime.before; before != nil {
		exits := slices.DeleteFunc(run.Problems, func(p checker.Problem) bool { return p.Kind != checker.Exit })
		run = *before
		run.Problems = slices.Concat(run.Problems, exits)
	}
	return run
}
