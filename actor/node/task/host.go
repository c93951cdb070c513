package task

import (
	"maps"
	"slices"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node"
	"eddy/internal/actorkit/actorpath"
)

// The messages of a host. The other two are request and background, which start a task.
type (
	message interface {
		actor.MessageTyper
		handle(*host)
	}

	// resumption carries the result for which a strand waits.
	resumption struct {
		Value  any
		Err    error
		strand *strand `eddy:"-"`
		serial int     `eddy:"-"` // the value of strand.calls for this call
	}

	// expiry is sent by the timer for a task's deadline.
	expiry struct {
		task *Task `eddy:"-"`
	}
)

// kind holds what the tasks for one type of request have in common. Its counters belong to the host.
type kind struct {
	name, resumed string // the message types of a request and of its resumptions
	waiting       int
	rejected      uint
	terminated    uint // at their deadline, after futile calls, or when the node gave up on them
	cutShort      uint // tasks with a deferred function whose call could not wait
}

func newKind(name string) *kind { return &kind{name: name, resumed: name + actorpath.Resumed} }

// host is the actor that runs tasks. Its coroutines use it too, because only one of them or the actor runs at a time.
type host struct {
	context *actor.Context[message]
	node    *node.Node
	log     *zap.Logger
	actor   *kernel.Actor

	simulated bool `eddy:"-"` // false in a live node, and in its replay

	tasks    map[uint64]*Task `eddy:"-"` // the tasks that have waited and not finished, by the ID of their main strand
	running  *strand          `eddy:"-"` // nil while the actor itself runs
	lastID   uint64           `eddy:"-"` // the ID of the latest strand
	steps    int              `eddy:"-"` // the number of strands that run steps of Each
	sleeping kernel.Sleeps    `eddy:"-"` // the strands of handlers that are in Sleep
	polling  int              `eddy:"-"` // the number of strands that [strand.pace] is delaying
	idle     []*worker        `eddy:"-"`

	// These fields are nil in a live node, whose state cannot be inspected.
	waiting   map[uint64]*status // by the ID of the strand
	positions positions          `eddy:"-"`
}

func newHost(c *actor.Context[message], n *node.Node) *host {
	h := &host{context: c, node: n, log: n.Log(), actor: kernel.ActorOf(c), tasks: make(map[uint64]*Task)}
	if !h.isLive() {
		h.waiting = make(map[uint64]*status)
		h.positions = make(positions)
	}

	c.Cleanup(h.release)
	if simulated, ok := h.actor.Queue().(kernel.Closable); ok {
		h.simulated = true
		cancel := simulated.OnClose(func() {
			h.log = zap.NewNop() // The node has not stopped; only its simulation is over.
			h.release()
		})
		c.Cleanup(cancel)
	}
	return h
}

func (h *host) isLive() bool { return kernel.IsLive(h.actor.System().Executor()) }

func (h *host) Receive(_ *actor.Context[message], m message) { m.handle(h) }

// Sleeping implements [kernel.Sleeper].
func (h *host) Sleeping() kernel.Sleeps { return h.sleeping }

// beginSleep notes that a strand of a handler sleeps for d. Only a node's exit uses the time, so a recording need not
// store it.
func (h *host) beginSleep(d time.Duration) {
	end := kernel.Later(h.actor.System().Executor().Elapsed(), d)
	h.sleeping.Until = max(h.sleeping.Until, end)
	h.sleeping.Count++
}

func (h *host) endSleep() {
	h.sleeping.Count--
	if h.sleeping.Count == 0 {
		h.sleeping.Until = 0
	}
}

func (m *resumption) MessageType() string { return m.strand.task.kind.resumed }

func (m *resumption) handle(h *host) {
	if s := m.strand; !s.finished && s.calls == m.serial {
		h.advance(s)
	}
}

func (m expiry) MessageType() string { return m.task.kind.name + actorpath.Expired }

func (m expiry) handle(h *host) {
	m.task.escalate(errDeadline)
	h.settle(m.task)
}

// start runs a new task until it first waits. A task that never waits needs no timer and no entry in the table.
func (h *host) start(t *Task) {
	t.host = h
	t.main.init(t)
	h.advance(&t.main)
	if t.main.finished {
		return
	}

	h.tasks[t.main.id] = t
	t.kind.waiting++
	if t.stage == working && t.deadline != never {
		t.timer = h.context.After(t.deadline-t.Elapsed(), expiry{t})
	}
}

// advance resumes a strand, and then each caller of Each that can thereby return or start further steps.
func (h *host) advance(s *strand) {
	t := s.task
	s.resume()

	for t.main.stage == t.stage && s.finished && s.parent != nil {
		parentCanContinue := len(s.parent.steps) == 0 || s.parent.throttled
		if !parentCanContinue {
			break
		}
		s = s.parent
		s.resume()
	}

	h.settle(t)
}

// settle is called when no strand of a task is running. It takes the strands into the task's stage, and removes the
// task from the table if it has finished.
func (h *host) settle(t *Task) {
	if !t.main.finished && t.main.stage != t.stage {
		h.announceStage(t)
	}

	if t.main.finished {
		t.timer.Cancel()
		if h.tasks[t.main.id] != nil {
			delete(h.tasks, t.main.id)
			t.kind.waiting--
		}
	}

	// The sender of a terminated request need not wait for the deferred functions.
	isTerminatedRequest := t.cause != nil && t.from != ""
	if !t.reported && (t.main.finished || isTerminatedRequest) {
		t.reported = true
		t.job.ended(h, t.cause)
	}
}

// release terminates all tasks, the oldest first, and makes all coroutines exit.
func (h *host) release() {
	for _, id := range slices.Sorted(maps.Keys(h.tasks)) {
		t := h.tasks[id]
		t.stage = overdue
		t.cause = errStopped
		h.settle(t)
	}

	for _, w := range h.idle {
		w.exit()
	}
	h.idle = nil
}
