package task

import (
	"math"
	"math/rand/v2"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
)

// Task is one execution of a request handler or a background function. Only that function may use it, including the
// steps that it passes to [Each]. It must not be sent to an actor or kept after the function has returned.
type Task struct {
	host     *host
	job      job
	kind     *kind
	from     string
	deadline time.Duration // when its stage ends, relative to the start of the executor; never for a background task
	timer    actor.Timer   // fires at the deadline; set when the task first waits in a stage
	main     strand        // runs the task's function
	stage    stage
	cause    error // why the task is being terminated; nil in the stage working
	logged   stage // the latest stage whose beginning needs no further line in the log
	reported bool  // job.ended has been called
}

// never is the deadline of a task that has none.
const never = time.Duration(math.MaxInt64)

// job is the work of a task: a request or a background function.
type job interface {
	// run calls the user's function, in the task's coroutine.
	run(*Task)
	// body returns the fields of the request, or nil.
	body() any
	// ended is called once by the host, when the task has finished. cause is nil unless the task was terminated. If a
	// request is terminated, ended does not wait for its deferred functions.
	ended(h *host, cause error)
}

// Node returns the node on which the task runs.
func (t *Task) Node() *node.Node { return t.host.node }

// From returns the ID of the client or node that sent the request. It returns "" in a background task.
func (t *Task) From() string { return t.from }

// Now returns the time of day, which is virtual in a simulation.
func (t *Task) Now() time.Time { return t.host.context.Now() }

// Elapsed returns the time on a monotonic clock; see [actor.Context.Elapsed].
func (t *Task) Elapsed() time.Duration { return t.host.context.Elapsed() }

// Rand returns a random number generator that is deterministic in a simulation and in a replay.
func (t *Task) Rand() *rand.Rand { return t.host.context.Rand() }

// Log returns the node's logger, with fields for the type and the sender of the request.
func (t *Task) Log() *zap.Logger { return t.withRequest(t.host.log) }

func (t *Task) withRequest(log *zap.Logger) *zap.Logger {
	if t.from == "" {
		return log
	}
	return log.WithLazy(zap.String("type", t.kind.name), zap.String("src", t.from))
}

// Sleep suspends the task for d. Other tasks run in the meantime.
func (t *Task) Sleep(d time.Duration) {
	s := t.running()
	describe := func() string { return "the end of a sleep of " + d.String() }
	if d > 0 {
		s.futileCalls = 0
	}

	resumed := s.sleep(d, describe)
	if resumed && d <= 0 {
		s.pace(&resumption{}, describe)
	}
}

// sleep suspends the calling strand for d. It has the result of [strand.wait].
func (s *strand) sleep(d time.Duration, describe func() string) (resumed bool) {
	h := s.task.host
	timer := h.context.After(d, s.expect())
	defer timer.Cancel()

	if s.task.deadline != never {
		h.beginSleep(d)
		defer h.endSleep()
	}
	return s.wait(describe)
}

// SetTimeout sets how long each later call of the task waits for its reply, before it returns [actor.ErrTimeout]. By
// default, and if d is not positive, a call to a peer or a store waits for [node.WithinDefault], and a call to an actor
// has no timeout. The deadline of the request applies in any case.
//
// A step of [Each] starts with the timeout of its caller, and changes only its own.
func (t *Task) SetTimeout(d time.Duration) { t.running().timeout = max(d, 0) }

// running returns the strand of the task that is running.
func (t *Task) running() *strand {
	s := t.host.running
	if s == nil || s.task != t {
		panic("task: a Task was used outside its own function: do not keep it, or pass it to an actor or a goroutine")
	}
	return s
}
