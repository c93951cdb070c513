package task

import (
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/internal/base/modpath"
)

// stage is how far the termination of a task has progressed. The task enters a stage first. The host then resumes the
// main strand, which enters the stage and resumes its steps, so that they do too. Until then, strands start no further
// steps.
type stage uint8

const (
	working    stage = iota
	terminated       // the strands unwind, and the calls of their deferred functions work until the new deadline
	overdue          // no strand can wait any more
)

const (
	// cleanupTime is how long the stage terminated lasts at most.
	cleanupTime = 5 * time.Second
	// maxSkippedWaits limits the waits of one strand that return early; see [strand.unwind].
	maxSkippedWaits = 100
)

var (
	// These are reasons for which a task is terminated. The others are a panic and a [futileError].
	errDeadline = fmt.Errorf("the handler was still waiting at its client's timeout: %w", actor.ErrTimeout)
	errStopped  = errors.New("the node stopped while the handler was waiting")

	// errUnwind is the value of the panic that unwinds a strand.
	errUnwind = errors.New("task: the task has been terminated")
	// errOverdue is the result of a call that has not waited for its reply.
	errOverdue = fmt.Errorf("the time for deferred functions has run out: %w", actor.ErrTimeout)
)

// futileError is the reason for terminating a task after [maxFutileCalls].
type futileError struct{ last error }

func (e *futileError) Error() string {
	return fmt.Sprintf("%d calls in a row have failed for a permanent reason: %v", maxFutileCalls, e.last)
}

// escalate takes a task into its next stage. A task that is already terminated keeps its cause.
func (t *Task) escalate(cause error) {
	if t.stage == working {
		t.stage = terminated
		t.cause = cause
	} else {
		t.stage = overdue
	}
}

// panicked records the panic that is being recovered, and terminates the task unless it is terminated already.
func (t *Task) panicked(value any) {
	err := t.host.actor.ReportPanic(t.kind.name, value)
	if t.stage == working {
		t.escalate(err)
	}
}

// announceStage makes the strands of a task enter its stage.
func (h *host) announceStage(t *Task) {
	t.timer.Cancel()
	if t.stage == terminated {
		t.deadline = kernel.Later(t.Elapsed(), cleanupTime)
	}

	t.main.resume()
	if !t.main.finished {
		t.timer = h.context.After(t.deadline-t.Elapsed(), expiry{t})
	}
}

// enterStage takes the calling strand, which was waiting, and its steps into the stage of their task. That interrupts
// the wait, except in a deferred function of a panic. A caller of Each must still wait for its steps to unwind.
func (s *strand) enterStage(describe func() string) {
	wasWorking := s.stage == working
	s.stage = s.task.stage
	s.futileCalls = 0
	s.spared = (s.parent != nil && s.parent.spared) || isPanicking()
	interrupts := wasWorking && !s.spared

	if isCaller := s.steps != nil; isCaller {
		s.interrupted = s.interrupted || interrupts
		for _, id := range slices.Sorted(maps.Keys(s.steps)) {
			s.steps[id].resume()
		}
		return
	}

	if wasWorking {
		s.logStage(terminated, describe) // A task whose node stops has skipped this stage.
	}
	if interrupts {
		s.beginUnwinding()
	}
}

// unwind makes the calling strand leave a call that cannot be completed, and run its remaining deferred functions.
//
// That would replace a panic of the strand's own, whose value only recover can get. So during such a panic, unwind
// returns, and the call fails. If the deferred function keeps trying, the panic is reported with only its stack.
func (s *strand) unwind(describe func() string) {
	if s.stage == overdue {
		s.logStage(overdue, describe)
	}

	switch panicking := isPanicking(); {
	case panicking && s.skipped < maxSkippedWaits:
		s.skipped++
		return
	case panicking:
		s.task.panicked("the value of this panic is unknown, because a deferred function kept waiting")
	case !s.unwinding:
		s.beginUnwinding()
	}

	s.unwinding = true
	runtime.Goexit() // The strand may recover from errUnwind in a loop, but it cannot recover from this.
}

// beginUnwinding runs the deferred functions of the calling strand. It does not return.
func (s *strand) beginUnwinding() {
	s.unwinding = true
	panic(errUnwind)
}

// isPanicking reports whether the caller runs in a function that was deferred, and has been called by a panic or by
// runtime.Goexit, unless that comes from a strand's unwinding.
func isPanicking() bool {
	callers := make([]uintptr, 64)
	count := runtime.Callers(0, callers)
	for count == len(callers) {
		callers = make([]uintptr, 4*count)
		count = runtime.Callers(0, callers)
	}

	frames := runtime.CallersFrames(callers[:count])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function == "runtime.gopanic" || f.Function == "runtime.Goexit" {
			caller, _ := frames.Next()
			method, ours := strings.CutPrefix(caller.Function, modpath.Task+".(*strand).")
			isUnwinding := ours && (method == "unwind" || method == "beginUnwinding")
			return !isUnwinding
		}
	}
	return false
}
