package actor

import (
	"context"
	"strconv"
	"time"
)

// Do runs work beside the actor, where it may block, on I/O for example. Its result, error or panic ([*PanicError])
// arrives as the message that wrap returns for it. work must not use the actor's state. Its context ends when the actor
// restarts or stops, which waits for the work until its deadline and drops the result.
//
// An actor runs as many at once as its option [Workers] says. More wait, in order.
//
// On a [Simulator], work runs at once unless [Takes] says how much virtual time it takes. It must not wait for other
// actors there.
//
// A [Recording] stores the result, and a [Replay] does not repeat the work. The result must then be plain data: numbers,
// strings, times, and structs, slices, maps and pointers made of them. An error keeps its text and what errors.Is finds
// in it, but not its type. Any other result ends the recording, unless the work is [Pure].
func Do[M, A any](c *Context[M], work func(context.Context) (A, error), wrap func(Answer[A]) M, opts ...WorkOption) {
	l := &c.loop
	j := job{task: &task[M, A]{actor: c, work: work, wrap: wrap}, parent: &l.core, incarnation: l.restarts, cause: l.trail.current()}
	for _, opt := range opts {
		opt(&j)
	}
	f := l.ensureFamily()
	if f.workers == nil {
		f.workers = &workers{}
		f.workers.ctx, f.workers.cancel = context.WithCancel(context.Background())
	}
	j.ctx = f.workers.ctx
	f.workers.waiting = append(f.workers.waiting, j)
	f.workers.start(l, int(l.limits.workersMax))
}

// WorkOption configures one call of [Do].
type WorkOption func(*job)

// Takes sets the virtual time that the work takes on a [Simulator]. It has no effect on a live actor.
func Takes(d time.Duration) WorkOption { return func(j *job) { j.takes = d } }

// Pure declares that the work has no side effects, and that its result depends only on the values that it was given. A
// [Recording] then does not store the result, and a [Replay] repeats the work.
func Pure() WorkOption { return func(j *job) { j.pure = true } }

type job struct {
	task interface {
		run(ctx context.Context, path string)
		// result returns a pointer to the Answer that run stores.
		result() any
		// finish sends the actor its message.
		finish()
	}
	ctx         context.Context
	takes       time.Duration // virtual; 0 for now
	pure        bool          // a replay repeats the work
	parent      *core
	incarnation int32 // of the parent
	cause       Source
	worker      worker // that did it
}

// worker is the Ref of an actor that does jobs. Its type is an interface because of what an actor's own type costs: see
// typed.go.
type worker interface {
	SendBy(Scope, job) Delivery
}

// MessageType implements [MessageTyper].
func (job) MessageType() string { return "work" }

// task is a job with its types.
type task[M, A any] struct {
	actor  *Context[M]
	work   func(context.Context) (A, error)
	wrap   func(Answer[A]) M
	answer Answer[A]
}

func (t *task[M, A]) result() any { return &t.answer }
func (t *task[M, A]) finish()     { handleDerived(t.actor, t.wrap(t.answer)) }

func (t *task[M, A]) run(ctx context.Context, path string) {
	returned := false
	defer func() {
		if value := recover(); value != nil {
			t.answer.Err = newPanicError(path, value)
		} else if !returned {
			t.answer.Err = newPanicError(path, "runtime.Goexit")
		}
	}()
	t.answer.Value, t.answer.Err = t.work(ctx)
	returned = true
}

// workers are the children of an incarnation that do its work.
type workers struct {
	ctx     context.Context
	cancel  context.CancelFunc
	idle    []worker
	started int
	waiting []job
}

func (f *family) endWork() {
	if f != nil && f.workers != nil {
		f.workers.cancel()
		f.workers = nil
	}
}

// start gives waiting jobs to workers, until most are busy.
func (w *workers) start(s Scope, most int) {
	for len(w.waiting) > 0 {
		if len(w.idle) == 0 {
			if w.started == most {
				return
			}
			w.started++
			w.idle = append(w.idle, Spawn(s, "work/"+strconv.Itoa(w.started), newWorker, Capacity(1)))
		}
		last := len(w.idle) - 1
		worker := w.idle[last]
		w.idle = w.idle[:last]
		worker.SendBy(s, w.waiting[0])
		w.waiting[0] = job{}
		w.waiting = w.waiting[1:]
	}
}

// isWorker reports whether the actor runs the work of [Do]. Any goroutine may call it.
func (l *loop) isWorker() bool {
	_, is := l.typed.(*Context[job])
	return is
}

func newWorker(c *Context[job]) Actor[job] {
	return Func[job](func(c *Context[job], j job) {
		if j.takes > 0 && c.loop.box.sim != nil {
			wait := j.takes
			j.takes = 0
			c.After(wait, j)
			return
		}
		if tape := c.System().tape; tape != nil && !j.pure {
			tape.external(j.task.result(), func() { j.task.run(j.ctx, c.Path()) })
		} else {
			j.task.run(j.ctx, c.Path())
		}
		j.worker = c.Self()
		j.parent.inbox.deliver(&signal{action: &j})
	})
}

func (*job) name() string { return "worked" }

// apply passes the result of a finished job to the actor that started it.
func (j *job) apply(l *loop) {
	if j.incarnation != l.restarts || !l.phase.active() {
		return
	}
	w := l.family.workers
	w.idle = append(w.idle, j.worker)
	w.start(l, int(l.limits.workersMax))
	j.task.finish()
}
