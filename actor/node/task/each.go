package task

import (
	"cmp"
	"errors"
	"strconv"

	"eddy/actor/node/internal/nilerror"
)

// maxSteps limits the concurrent steps of one host. Each call of Each gets at least one, so nested calls cannot
// deadlock.
const maxSteps = 20_000

// Each calls step for all items concurrently, and waits until all calls have returned. It returns their results in the
// order of the items, even if some have failed, and the error of the first item that has one.
//
// Steps use the Task of their caller, and may call Each themselves. They start in order, and only one runs at a time,
// until it waits. So they may use the caller's local variables without a lock. A panic in a step terminates the task.
//
// At most 20,000 steps of a node's handlers wait at a time, plus one for each call. A call that has reached this limit
// starts further steps whenever one of its own returns.
func Each[I, R any](t *Task, items []I, step func(item I) (R, error)) ([]R, error) {
	results := make([]R, len(items))
	errs := make([]error, len(items))
	t.running().each(len(items), func(i int) {
		errs[i] = errStepAborted
		results[i], errs[i] = step(items[i])
		errs[i] = nilerror.Normalize(errs[i])
	})
	return results, cmp.Or(errs...)
}

// errStepAborted is the result of a step that has not returned. Only a deferred function of a panic can see it.
var errStepAborted = errors.New("task: the step was terminated")

// each calls step for the indexes up to count. A new strand is needed only when all earlier ones are waiting.
func (s *strand) each(count int, step func(i int)) {
	t := s.task
	h := t.host
	next := 0     // the index of the next step to start
	returned := 0 // the number of steps that have returned
	remains := func() bool { return next < count && s.stage == t.stage && !s.interrupted }

	before := s.series
	work := func() {
		child := h.running
		for remains() {
			child.timeout = s.timeout
			child.futileCalls = 0
			child.series = before

			next++
			step(next - 1)
			returned++

			s.series.join(&child.series)
			if s.throttled && h.steps < maxSteps {
				return // The caller can now start more steps than this strand could.
			}
		}
	}

	describe := func() string { return "its steps, " + strconv.Itoa(count) + " in all" }
	s.calls++
	s.steps = make(map[uint64]*strand)
	for {
		s.throttled = false
		for remains() && (h.steps < maxSteps || len(s.steps) == 0) {
			child := &strand{parent: s, work: work}
			child.init(t)
			s.steps[child.id] = child
			h.steps++
			child.resume()
		}

		if len(s.steps) == 0 && s.stage == t.stage {
			break
		}
		s.throttled = remains()
		s.suspend(describe)
	}

	interrupted := s.interrupted
	s.steps = nil
	s.interrupted = false
	if interrupted {
		s.beginUnwinding()
	}
	if returned < count {
		s.unwind(describe)
	}
}
