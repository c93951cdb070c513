package task

import "time"

// strand is a sequential part of a task: its own function, or steps of [Each]. The strands of a task form a tree. A
// strand that has steps waits for them, and any other waits for one resumption.
type strand struct {
	task   *Task
	id     uint64
	worker *worker
	parent *strand            // the caller of Each; nil for the main strand
	work   func()             // runs steps of the parent; nil for the main strand
	steps  map[uint64]*strand // the unfinished strands of this strand's call of Each, by ID; nil outside Each

	timeout     time.Duration // see [Task.SetTimeout]
	futileCalls int           // the number of calls in a row that have failed for a permanent reason
	throttled   bool          // the strand's call of Each has steps that wait for [maxSteps]
	calls       int           // the number of waits so far; a resumption for an earlier one is ignored
	series      series        // its latest calls; used only in a simulation
	finished    bool

	stage       stage // the latest stage of its task that the strand has entered
	spared      bool  // the strand runs a deferred function of a panic, which the termination does not interrupt
	interrupted bool  // its call of Each starts no further steps, and will not return
	unwinding   bool  // its deferred functions have been started by [strand.unwind]
	skipped     int   // the number of waits that have returned early so that a panic can continue
}

func (s *strand) init(t *Task) {
	t.host.lastID++
	s.id = t.host.lastID
	s.task = t
	s.stage = t.stage

	s.worker = t.host.takeWorker()
	s.worker.strand = s
}

// run is called by the strand's coroutine. A panic terminates the task.
func (s *strand) run() {
	returned := false
	defer func() {
		s.finished = true
		value := recover()
		switch {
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

// wait suspends the strand, which must be the caller, until its resumption arrives. describe returns what the strand
// waits for. If the task is terminated, wait does not return, except as [strand.unwind] does; it then reports false.
func (s *strand) wait(describe func() string) (resumed bool) {
	for s.stage != overdue {
		if s.suspend(describe) {
			return true
		}
	}
	s.unwind(describe)
	return false
}

// suspend yields once. It reports false if the strand is resumed because its task has entered another stage.
func (s *strand) suspend(describe func() string) (resumed bool) {
	s.yield(describe)
	if s.stage == s.task.stage {
		return true
	}
	s.enterStage(describe)
	return false
}

// yield returns control to the host or to the strand's parent.
func (s *strand) yield(describe func() string) {
	h := s.task.host
	if h.waiting != nil {
		h.waiting[s.id] = s.status(describe())
	}
	s.worker.coroutine.Yield()
	delete(h.waiting, s.id)
}
