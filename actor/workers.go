package actor

import (
	"context"
	"errors"
	"fmt"
	"math/bits"
	"strconv"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/internal/sim"
)

// workerPool is the pool of child actors that run the jobs of one incarnation.
type workerPool struct {
	owner     *kernel.Actor
	ctx       context.Context
	cancel    context.CancelFunc
	hasEnded  bool             // the incarnation has ended
	idle      []worker         // workers without a job
	workers   []*kernel.Actor  // all workers
	discarded int              // number of results that arrived after the end of the incarnation
	failed    int              // how many of those were errors other than the cancellation
	skipped   bool             // a job that was queued has returned the cancellation
	gauge     *kernel.JobQueue // nil until the queue has exceeded the owner's capacity
	queue     []job            // jobs that are waiting for a worker
}

func newWorkerPool(owner *kernel.Actor) kernel.Work {
	w := &workerPool{owner: owner}
	w.ctx, w.cancel = context.WithCancel(owner.System().Serving)
	return w
}

// add queues a job.
func (w *workerPool) add(j job) {
	isLate := w.owner.IsInLateHandler()
	if !w.owner.Phase().Active() && !isLate {
		w.reportLoss(1, "actor.Do was called after the end of the incarnation. "+
			"In Stopped and in a cleanup, do the work directly")
		return
	}

	j.pool = w
	j.cause = tracerOf(w.owner).cause()
	if w.owner.HasHooks() {
		j.queuedAt = w.owner.System().Executor().Elapsed()
	}
	j.wasQueued = isLate || (len(w.idle) == 0 && len(w.workers) == w.owner.MaxWorkers())
	w.queue = append(w.queue, j)
	if !isLate { // Otherwise the workers of the previous pool may still be running, so the job waits for End.
		w.dispatch()
	}
}

// End cancels the context of all jobs, and leaves the queued ones to the workers, which are about to be stopped.
func (w *workerPool) End(deadline time.Duration) {
	sim.CancellingWork(w.owner)
	w.hasEnded = true
	w.cancel()
	if len(w.workers) == 0 { // All jobs come from late handlers.
		w.startLateJobs(deadline)
	}

	queue := w.queue
	w.queue = nil
	w.updateGauge()
	if len(w.idle) == len(w.workers) {
		return
	}

	if deadline == 0 {
		w.reportUncalled(len(queue))
		queue = nil
	}

	last := &lastJobs{pool: w, jobs: queue, left: make(chan int, len(queue)), deadline: deadline}
	for i := range queue {
		queue[i].wasQueued = true
		last.left <- i
	}
	if len(queue) > 0 {
		w.owner.Cleanup(func() {
			uncalled := w.owner.System().Executor().Value(func() int { return len(last.left) })
			w.reportUncalled(uncalled)
		})
	}

	for _, worker := range w.workers {
		worker.Deliver(kernel.NewSignal(last))
	}
}

// startLateJobs starts the workers for a pool that has none, unless it is too late for that.
func (w *workerPool) startLateJobs(deadline time.Duration) {
	if len(w.queue) > 0 && w.owner.System().Executor().Clock() < deadline {
		w.dispatch()
		return
	}
	w.reportUncalled(len(w.queue))
}

// updateGauge lets a node's admission control see a long queue.
func (w *workerPool) updateGauge() {
	if w.gauge == nil && w.owner.Overflow() == kernel.Grow && len(w.queue) > w.owner.Capacity() {
		w.gauge = kernel.NewJobQueue(w.owner)
	}
	if w.gauge != nil {
		w.gauge.SetLength(len(w.queue))
	}
}

// discard reports a result that no handler gets, unless it is the expected end of work that was running when it was
// cancelled. As for messages, only counts that are powers of two are reported.
func (w *workerPool) discard(j *job) {
	err := j.task.err()
	panicked := j.hasPanicked()
	cancelled := j.wasCancelled()
	if cancelled && !j.wasQueued {
		return
	}
	if !cancelled {
		w.owner.NoteUnfinished()
	}

	w.discarded++
	warns := panicked
	switch {
	case panicked:
		w.owner.FailStop(err)
	case cancelled:
		warns = !w.skipped
		w.skipped = true
	case err != nil:
		w.failed++
		warns = bits.OnesCount(uint(w.failed)) == 1
	}

	if warns {
		w.reportLoss(w.discarded,
			"a function that was passed to actor.Do has failed after a stop or a restart cancelled it: "+err.Error())
	} else if bits.OnesCount(uint(w.discarded)) == 1 {
		w.reportLoss(w.discarded, "")
	}
}

// hasPanicked reports whether the work has panicked. A recording keeps the result, but not the type of an error.
func (j *job) hasPanicked() bool {
	return kernel.Decide(j.pool.owner.System().Executor(), func() bool {
		_, panicked := j.task.err().(*PanicError)
		return panicked
	})
}

// wasCancelled reports whether the work has returned the cancellation of its context.
func (j *job) wasCancelled() bool {
	return errors.Is(j.task.err(), context.Canceled) && !j.hasPanicked()
}

// reportUncalled reports a number of jobs that will never run. Any goroutine may call it.
func (w *workerPool) reportUncalled(n int) {
	if n > 0 {
		w.owner.NoteUnfinished()
		w.reportLoss(n, fmt.Sprintf("a failure or the deadline of a stop has left %d of the functions "+
			"that were passed to actor.Do uncalled", n))
	}
}

func (w *workerPool) reportLoss(count int, warning string) {
	w.owner.System().Report(&kernel.Event{
		Kind:  kernel.EventDeadLetter,
		Path:  w.owner.Path(),
		Type:  job{}.MessageType(),
		Count: count,
		Text:  warning,
	})
}

// spawnWorker starts another worker.
func (w *workerPool) spawnWorker(sys *System) worker {
	path := w.owner.Path() + "/work/" + strconv.Itoa(len(w.workers)+1)
	c := newContext(sys, path, newWorker, sys.optionsFor(path, "", []Option{
		Fixed(Capacity(1), "a worker gets one job at a time"),
		func(o options) options {
			o.Worker = true
			return o
		},
	}))
	if c.owner().HasHooks() {
		c.owner().AddHook(jobWait{pool: w})
	}

	sys.inner.Spawn(w.owner, c.owner())
	w.workers = append(w.workers, c.owner())
	return c.Self()
}

// dispatch hands queued jobs to workers, as far as the option [Workers] allows.
func (w *workerPool) dispatch() {
	defer w.updateGauge()

	s := w.owner.Context().(Scope)
	for len(w.queue) > 0 {
		if len(w.idle) == 0 {
			if len(w.workers) == w.owner.MaxWorkers() {
				return
			}
			w.idle = append(w.idle, w.spawnWorker(s.system()))
		}

		last := len(w.idle) - 1
		worker := w.idle[last]
		w.idle = w.idle[:last]

		// The job counts as queued only if it was still waiting for its turn when its context was cancelled.
		next := &w.queue[0]
		next.wasQueued = next.wasQueued && (w.hasEnded || w.owner.System().IsStopping())
		worker.sendBy(s, *next)
		w.queue[0] = job{}
		w.queue = w.queue[1:]
	}
}

// jobWait is the last hook of a worker. A job enters the worker's mailbox only when the worker is free, so jobWait
// replaces the time and the cause of that send with those of the call of [Do].
type jobWait struct {
	kernel.NoHook
	pool *workerPool
}

func (h jobWait) Sending(sig *kernel.Signal, from *kernel.Actor) *kernel.Signal {
	if n := sig.Note(); n != nil && n.Timed && from != nil && sig.IsMessage() {
		j := &h.pool.queue[0]
		n.SentAt = j.queuedAt
		if t := tagOf(n); j.cause != nil && t != nil {
			t.source.ID = j.cause.ID
			t.source.Skipped = j.cause.Skipped
		}
	}
	return sig
}

// workerState is an actor that runs the jobs of [Do].
type workerState struct {
	delayed *job          // on a Simulator: the job whose virtual time is passing, or nil
	timer   Timer         // ends that time
	since   time.Duration // when that time began
}

func newWorker(*Context[job]) Actor[job] { return &workerState{} }

func (s *workerState) Receive(c *Context[job], j job) {
	// Work that a stop has cancelled takes no virtual time.
	_, simulated := sim.ServiceTimeOf(c.owner())
	if simulated && j.takes > 0 && s.delayed == nil && !c.owner().System().IsStopping() {
		s.timer = c.After(j.takes, j)
		s.delayed = &j
		s.since = c.Elapsed()
		return
	}

	// In a trace, the worker has been busy while its timer ran.
	if tr := tracerOf(c.owner()); tr != nil && s.delayed != nil {
		tr.record.At -= min(j.takes, c.Elapsed()-s.since)
	}
	s.delayed = nil
	s.timer = Timer{}

	j.worker = c.Self()
	j.run(c.owner())
}

// run runs the job in a worker, and sends it back with its result.
func (j *job) run(worker *kernel.Actor) {
	j.task.run(j.pool.ctx, worker, j.pure)
	j.pool.owner.Deliver(kernel.NewSignal(j))
}

// lastJobs holds the jobs that the workers run before they stop. Their context is cancelled, so they take no virtual
// time.
type lastJobs struct {
	pool     *workerPool
	jobs     []job
	left     chan int      // the indexes of the jobs that no worker has taken
	deadline time.Duration // no job starts after this time
}

func (*lastJobs) Name() string { return "last-work" }

func (l *lastJobs) Apply(worker *kernel.Actor) {
	e := worker.System().Executor()
	s := worker.Incarnation().(*workerState)
	wasDelayed := s.timer.Cancel()
	if wasDelayed {
		if e.Elapsed() < l.deadline {
			s.delayed.run(worker)
		} else {
			l.pool.reportUncalled(1)
		}
	}

	for j := l.take(e); j != nil; j = l.take(e) {
		j.run(worker)
	}
}

// take returns the next job, or nil. The workers race for the jobs, so the executor must see the result.
func (l *lastJobs) take(e kernel.Executor) *job {
	if len(l.jobs) == 0 {
		return nil
	}

	index := -1
	err := e.External(&index, func() {
		if e.Elapsed() < l.deadline {
			select {
			case index = <-l.left:
			default:
			}
		}
	})
	if err != nil || index < 0 {
		return nil
	}
	return &l.jobs[index]
}

func (*job) Name() string   { return "worked" }
func (*job) Effect() string { return "handles the result of Do" }

// Apply passes the result of a finished job to the actor that started it.
func (j *job) Apply(a *kernel.Actor) {
	w := j.pool
	if w.hasEnded {
		w.discard(j)
		return
	}

	w.idle = append(w.idle, j.worker)
	w.dispatch()

	// A handler that starts its work again after each result would otherwise keep a stopping system busy.
	if j.wasCancelled() && a.System().IsStopping() {
		w.discard(j)
		return
	}
	j.task.finish()
}
