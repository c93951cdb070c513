package task

import (
	"cmp"
	"errors"
	"time"

	"eddy/actor"
	"eddy/actor/internal/method"
	"eddy/actor/node"
	"eddy/actor/node/internal/nilerror"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/nodestate"
)

// Call sends a request to an actor and waits for the reply. The function build puts the [actor.Reply] into the message,
// as for [actor.Ask], and the errors are those of an [actor.Answer]. Call has no timeout other than the task's
// deadline, unless [Task.SetTimeout] has set one.
func Call[M, A any](t *Task, to actor.Ref[M], build func(actor.Reply[A]) M) (A, error) {
	s := t.running()
	if s.series.compares() {
		build = comparing(s, build)
	}

	result := s.expect()
	actor.Ask(t.host.context, to, s.limit(s.timeout, never), build, withAnswer[A](result))
	s.await(result, func() string { return "a reply from the actor " + to.Path() })

	value, _ := result.Value.(A) // The assertion fails for a nil interface value.
	return value, result.Err
}

// Ask calls a method of an actor's state (see [actor.Own]), and waits for its results. The method has the form that
// [node.Serve] takes:
//
//	func (b *broker) send(e entry) (position, error) { ... }
//
//	at, err := task.Ask(t, ref, (*broker).send, e)
//
// If the method returns an error, Ask returns that error and the zero R. The other errors, and the timeout, are those
// of [Call]. Both the body and the result are messages. So unlike a method of node.Serve, whose result is encoded
// immediately, this one must not return memory that the actor modifies later.
func Ask[S, Q, R any](t *Task, to actor.Ref[actor.Method[S]], handler func(*S, Q) (R, error), body Q) (R, error) {
	if handler == nil {
		panic("task: the method for Ask is nil")
	}

	return Call(t, to, func(reply actor.Reply[R]) actor.Method[S] {
		return method.NewQuery(handler, body, func(result R, err error) {
			if nilerror.Normalize(err) != nil {
				reply.Fail(err)
				return
			}
			reply.Send(result)
		})
	})
}

// callGrace is how long after the deadline of a task its calls expire, so that the task is terminated first.
const callGrace = 100 * time.Millisecond

// limit returns the timeout of a request, which is fallback unless timeout is positive. In any case the request expires
// soon after its task, so that it is neither kept nor retransmitted for longer.
func (s *strand) limit(timeout, fallback time.Duration) time.Duration {
	if timeout <= 0 {
		timeout = fallback
	}
	if t := s.task; t.deadline != never {
		return min(timeout, max(t.deadline-t.Elapsed(), 0)+callGrace)
	}
	return timeout
}

// maxFutileCalls is the number of calls in a row that may fail for a permanent reason. Such calls fail immediately, so
// a loop that retries them would flood the output.
const maxFutileCalls = 1000

// await waits for the result of a call. It terminates the task if its calls cannot succeed any more.
func (s *strand) await(result *resumption, describe func() string) {
	if !s.wait(describe) {
		result.Err = errOverdue
		return
	}

	isFutile := errors.Is(result.Err, actor.ErrStopped) || errors.Is(result.Err, nodestate.ErrInputEnded) ||
		errors.Is(result.Err, nodestate.ErrUnsendable)
	if !isFutile {
		s.futileCalls = 0
		s.pace(result, describe)
		return
	}

	s.futileCalls++
	if s.futileCalls == maxFutileCalls {
		s.task.escalate(&futileError{result.Err})
		s.suspend(describe)
		if s.stage == overdue {
			s.unwind(describe)
		}
	}
}

// RPC sends a request to another node or a service, waits for the reply, and decodes its fields into an A. It returns
// the same errors as [node.RPC]. If call.Within is zero, the task's timeout applies; see [Task.SetTimeout].
func RPC[A any](t *Task, call node.Call) (A, error) {
	s := t.running()
	call.Within = s.limit(call.Within, cmp.Or(s.timeout, node.WithinDefault))
	if s.series.compares() {
		s.series.request = digest(call.Fields)
	}

	result := s.expect()
	node.RPC(t.host.context, t.host.node, call, withAnswer[wire.Raw](result))
	s.await(result, func() string { return "a reply to " + call.Type + " from " + call.Dest })
	return decode[A](t, result)
}

// withAnswer returns a function that completes m with the outcome of a request.
func withAnswer[A any](m *resumption) func(actor.Answer[A]) message {
	return func(a actor.Answer[A]) message {
		m.Value = a.Value
		m.Err = a.Err
		return m
	}
}

// withError completes m with the outcome of a request whose reply has no fields.
func (m *resumption) withError(err error) message {
	m.Err = err
	return m
}

// decode decodes the JSON in m. It runs in the task, so that a panic in a type's own decoder fails only that task.
func decode[A any](t *Task, m *resumption) (value A, err error) {
	if m.Err != nil {
		return value, m.Err
	}
	err = t.Node().Unmarshal(m.Value.(wire.Raw), &value)
	if err == nil {
		nodestate.Of(t.Node()).CheckReply(m.Value.(wire.Raw), &value)
	}
	return value, err
}
