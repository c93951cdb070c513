package task

import (
	"errors"
	"maps"
	"runtime"
	"slices"
	"time"
)

// strand is a sequential part of a task: its own function, or steps of [Each]. The strands of a task form a tree. A
// strand that has steps waits for them, and any other waits for one resumption.
type strand struct {
	task   *Task
	id     uint64
	worker *worker
	parent *strand            // the caller of Each; nil for the main strand
	work   func()             // runs steps of the parent; nil for the main strand
	steps  map[uint64]*strand // the unfinished strands of this strand's call of Each, by ID

	timeout     time.Duration // see [Task.SetTimeout]
	futileCalls int           // the number of calls in a row that have failed for a permanent reason
	throttled   bool          // the strand's call of Each has steps that wait for [maxSteps]
	calls       int           // the number of waits so far; a resumption for an earlier one is ignored
	unwinding   bool          // the strand has noticed that its task is terminated
	finished    bool
}

// errUnwind is the value of the panic that unwinds a strand.
var errUnwind = errors.New("task: the task has been terminated")

func (s *strand) init(t *Task) {
	t.host.lastID++
	s.task, s.id, s.worker = t, t.host.lastID, t.host.takeWorker()
	s.worker.strand = s
}

// run is called by the strand's coroutine. A panic terminates the task.
func (s *strand) run() {
	returned := false
	defer func() {
		s.finished = true
		switch value := recover(); {
		case value != nil && value != errUnwind:
			s.task.panicked(value)
		case !returned && !s.unwinding:
			s.task.panicked("runtime.Goexit was called")
		}
	}()
	if s.work != nil {
		s.work()
	} else {
		s.task.job.run(s.task)
	}
	returned = true
}

// panicked records the panic that is being recovered, and marks the task for termination.
func (t *Task) panicked(value any) {
	err := t.host.actor.ReportPanic(t.kind.name, value)
	if t.cause == nil {
		t.cause = err
	}
}

// resume runs the strand until it waits or finishes. The caller is the host or the strand's parent.
func (s *strand) resume() {
	h := s.task.host
	caller := h.running
	h.running = s
	alive := s.worker.coroutine.Resume()
	h.running = caller
	if !s.finished {
		return
	}
	if alive {
		h.returnWorker(s.worker)
	}
	if s.parent != nil {
		delete(s.parent.steps, s.id)
		h.steps--
	}
}

// expect returns the message that ends the strand's next wait.
func (s *strand) expect() *resumption {
	s.calls++
	return &resumption{strand: s, serial: s.calls}
}

// wait suspends the strand, which must be the caller. It does not return if the task is terminated. describe returns
// what the strand waits for.
func (s *strand) wait(describe func() string) {
	if s.unwinding {
		runtime.Goexit() // The strand may have recovered from errUnwind in a loop, but it cannot recover from this.
	}
	h := s.task.host
	if h.waiting != nil {
		h.waiting[s.id] = s.status(describe())
	}
	s.worker.coroutine.Yield()
	delete(h.waiting, s.id)
	if s.task.cause == errDeadline {
		h.logTermination(s, describe)
	}
	if s.task.cause != nil {
		s.beginUnwinding()
	}
}

// beginUnwinding runs the deferred functions of the calling strand, whose task is terminated. It does not return.
func (s *strand) beginUnwinding() {
	s.unwinding = true
	panic(errUnwind)
}

// unwind runs the deferred functions of a strand whose task is terminated, after those of its steps.
func (s *strand) unwind() {
	if s.finished {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(s.steps)) {
		s.steps[id].unwind()
	}
	s.resume()
}
