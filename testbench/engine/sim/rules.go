package sim

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/stdlog"
	"eddy/internal/base/modpath"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// violations returns the violations of the rules for actors in a finished run.
func (s *Session) violations(run *testbench.Run) (all []checker.Problem) {
	all = append(all, s.config.violations...)
	for _, v := range s.simulator.Violations() {
		all = append(all, checker.Problem{Node: v.System, Kind: v.Rule, Text: v.Text, About: v.Position})
	}

	first, count := s.openRequests()
	switch {
	case count == 0 || run.Interrupted || run.Storm.Text != "":
	case run.Unanswered != "":
		run.Unanswered += fmt.Sprintf("; actor %s of %s received %s and never replied", first.Actor, first.node, first)
	default:
		text := fmt.Sprintf("actor %s received %s at %.3f s and never replied, "+
			"although its node was neither killed nor paused and the faults have ended%s. "+
			"Reply to every request, even if only with Fail.",
			first.Actor, first, first.Arrived.Seconds(), others(count-1))
		all = append(all, checker.Problem{Node: first.node, Kind: checker.UnansweredRequest, Text: text})
	}
	return all
}

func others(n int) string {
	if n == 0 {
		return ""
	}
	return "; the same applies to " + report.Plural(n, "more request", "more requests")
}

type openRequest struct {
	node.OpenRequest
	node string
}

// openRequests returns the oldest overdue request and the total number of overdue requests. A request is overdue if
// it has had no reply, and the client timeout has elapsed since both the request and the last fault.
func (s *Session) openRequests() (first openRequest, count int) {
	if !s.config.Actors || s.unchecked {
		return first, 0
	}

	for _, n := range s.nodes {
		process, ok := n.process.(*node.Simulated)
		if !ok || n.disturbed || n.ended || process.Err() != nil {
			continue
		}
		for _, r := range process.OpenRequests() {
			if !s.runner.Overdue(r.Arrived) {
				break
			}
			count++
			if count == 1 || r.Arrived < first.Arrived {
				first = openRequest{r, n.id}
			}
		}
	}
	return first, count
}

// stepAll runs the session to completion. For nodes that are built from actors, it returns an error if a handler
// blocks or calls runtime.Goexit. For a handler that blocks, that error wraps an [actor.BlockedError].
func (s *Session) stepAll() error {
	if !s.config.Actors && !s.config.inProcess {
		return s.stepGuarded()
	}

	result := make(chan func() error)
	go func() { // Goexit must not end the caller's goroutine, because nothing would then finish the run.
		var err error
		returned := false
		defer func() {
			if value := recover(); value != nil {
				result <- func() error { panic(value) }
				return
			}
			if !returned {
				err = fmt.Errorf("at %.3f s, a handler called runtime.Goexit, as t.Fatal does, "+
					"and the simulator cannot continue after that. To make an actor fail, panic instead",
					s.Now().Seconds())
			}
			result <- func() error { return err }
		}()
		err = s.stepGuarded()
		returned = true
	}()
	return (<-result)()
}

func (s *Session) stepGuarded() error {
	steps := func() {
		outer := stdlog.Swap(s.logSink)
		defer func() { stdlog.Swap(outer) }()

		var sends <-chan func()
		if s.config.inProcess {
			sends = s.control.Confine()
		}
		for s.step() {
			for range len(sends) {
				(<-sends)()
			}
		}
	}

	if !s.config.Actors {
		steps()
		return nil
	}

	var blocked *actor.BlockedError
	if !errors.As(s.simulator.Guard(steps), &blocked) {
		return nil
	}
	return abandoned(blocked)
}

// isStuck reports whether a handler waits for something that a slow machine cannot explain, such as a channel or a
// lock. Computations, sleeps and I/O may still finish, and so may a sync.Once that another run is executing.
func isStuck(blocked *actor.BlockedError) bool {
	computing := goroutine.Stack{State: blocked.State}.Computing()
	mayFinish := slices.Contains([]string{"sleep", "syscall", "IO wait"}, blocked.State)
	isInOnce := strings.Contains(blocked.Stack, "sync.(*Once).")
	return !isService(blocked) && !computing && !mayFinish && !isInOnce
}

// stuckRun returns the result of a run up to the step whose handler is stuck. It reads nothing that handlers modify,
// such as the actors' statistics, because the handler's goroutine still exists.
func (s *Session) stuckRun(blocked *actor.BlockedError) testbench.Run {
	run := s.runner.Run()
	run.Started = s.simulator.Now().Add(-s.simulator.Elapsed())
	run.Panics = s.actorEvents.Panics(run.History)
	run.Abandoned = fmt.Sprintf("the run was stopped at %.3f s, when a handler blocked", blocked.At.Seconds())
	run.Err = nil // The blocked handler is the reason if a node has not replied to init.

	// The text is the same as for a live node.
	text := fmt.Sprintf("actor %s on %s has not returned from its handler (%s%s).",
		blocked.Path, blocked.System, blocked.State, goroutine.At(blocked.Position))
	message := strings.TrimSpace("the message: " + blocked.Message + " " + blocked.Contents)
	details := append(strings.Split(blocked.Stack, "\n"), message, adviceFor(blocked, false)+".")
	run.Blocked = []checker.Problem{{
		Node:  blocked.System,
		Kind:  checker.BlockedHandler,
		Text:  text,
		Stack: details,
		First: blocked.At,
		About: blocked.Position,
	}}
	return run
}

// abandoned describes a handler or a service for which the simulator has stopped waiting. Unless it [isStuck], it may
// still be using the session, so the run cannot be checked.
func abandoned(blocked *actor.BlockedError) error {
	computing := goroutine.Stack{State: blocked.State}.Computing()
	kind := "handler"
	limit := "3 s of real time for a handler that waits"
	switch {
	case isService(blocked):
		kind = "service"
		limit = "10 s of real time for the start of a service"
	case computing:
		limit = "10 s of real time for a handler that computes"
	}

	// A sweep keeps only the first line, so that has the limit too.
	stack := strings.ReplaceAll(blocked.Stack, "\n", "\n  ")
	return fmt.Errorf("at %.3f s, %w. The result is unknown, because the run reached the simulator's limit of %s; "+
		"EDDY_WATCHDOG=off removes that limit.\n%s. The %s is in:\n  %s",
		blocked.At.Seconds(), blocked, limit, adviceFor(blocked, computing), kind, stack)
}

func isService(blocked *actor.BlockedError) bool { return blocked.Path == "" }

// adviceFor says how to avoid that a handler or a service blocks the node.
func adviceFor(blocked *actor.BlockedError, computing bool) string {
	inTask := strings.Contains(blocked.Stack, "\n"+modpath.Task+".")
	switch {
	case isService(blocked):
		return "A service only spawns actors and declares handlers, " +
			"and the node keeps running after it has returned. For a loop, use actor.SpawnTicker or task.Spawn"
	case inTask && computing:
		return "A loop in a task must wait, as in Task.Sleep. " +
			"If the work is intended, use task.Call to pass it to an actor that calls actor.Do"
	case inTask:
		return "A task waits only in package task, as in Task.Sleep and task.Call. " +
			"A lock, a sync.Once, a channel or I/O stops all tasks, so leave shared state and I/O to an actor"
	case computing:
		return "If the work is intended, move it into actor.Do"
	}
	return "A handler must not block: use actor.Do for work that waits, and actor.Ask for a reply"
}
