package task

import (
	"eddy/actor"
	"eddy/actor/node"
)

// Spawn starts a background task, for work that belongs to no request, such as a loop that sends a peer what it has not
// acknowledged. The task has no deadline, and its local variables are its state.
//
// It runs in a top-level actor with the given name and options, which stops when run returns. If run panics, the actor
// restarts and calls it again, within the budget of [actor.Restarts]. Like [actor.Spawn], Spawn panics if the name is
// taken.
func Spawn(n *node.Node, name string, run func(t *Task), options ...actor.Option) {
	if run == nil {
		panic("task: the function for " + name + " is nil")
	}
	actor.Spawn(n, name, func(c *actor.Context[message]) actor.Actor[message] {
		c.After(0, background(run))
		return newHost(c, n)
	}, options...)
}

// background is the message that starts a background task, and the job of that task.
type background func(*Task)

func (background) MessageType() string { return "task" }
func (background) body() any           { return nil }
func (b background) run(t *Task)       { b(t) }

func (b background) handle(h *host) {
	h.start(&Task{job: b, kind: newKind(b.MessageType()), deadline: never})
}

// ended leaves a panic to the actor's supervisor. The stack of the task has already been recorded.
func (background) ended(h *host, cause error) {
	if failure, panicked := cause.(*actor.PanicError); panicked {
		panic(failure.Value)
	}
	if cause == nil {
		h.context.Stop()
	}
}
