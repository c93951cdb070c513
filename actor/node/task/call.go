package task

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
)

// Call sends a request to an actor and waits for the reply. The function build puts the [actor.Reply] into the message,
// as for [actor.Ask], and the errors are those of an [actor.Answer]. Call has no timeout other than the task's deadline,
// unless [Task.SetTimeout] has set one.
func Call[M, A any](t *Task, to actor.Ref[M], build func(actor.Reply[A]) M) (A, error) {
	s := t.running()
	result := s.expect()
	actor.Ask(t.host.context, to, s.askTimeout(), build, withAnswer[A](result))
	s.wait(func() string { return "a reply from the actor " + to.Path() })
	value, _ := result.Value.(A) // The assertion fails for a nil interface value.
	return value, result.Err
}

// askTimeout returns the timeout of a request to an actor. Without a timeout of its own, the request expires soon after
// the task, so that the runtime does not keep it for ever.
func (s *strand) askTimeout() time.Duration {
	switch t := s.task; {
	case s.timeout > 0:
		return s.timeout
	case t.deadline == never:
		return never
	default:
		return max(t.deadline-t.Elapsed(), 0) + deadlineMargin
	}
}

// RPC sends a request to another node or a service, waits for the reply, and decodes its fields into an A. It returns
// the same errors as [node.RPC]. If call.Within is zero, the task's timeout applies; see [Task.SetTimeout].
func RPC[A any](t *Task, call node.Call) (A, error) {
	s := t.running()
	if call.Within <= 0 {
		call.Within = s.timeout
	}
	result := s.expect()
	node.RPC(t.host.context, t.host.node, call, withAnswer[wire.Raw](result))
	s.wait(func() string { return "a reply to " + call.Type + " from " + call.Dest })
	return decode[A](result)
}

// withAnswer returns a function that completes m with the outcome of a request.
func withAnswer[A any](m *resumption) func(actor.Answer[A]) message {
	return func(a actor.Answer[A]) message {
		m.Value, m.Err = a.Value, a.Err
		return m
	}
}

// withError completes m with the outcome of a request whose reply has no fields.
func (m *resumption) withError(err error) message {
	m.Err = err
	return m
}

// decode decodes the JSON in m. It runs in the task, so that a panic in a type's own decoder fails only that task.
func decode[A any](m *resumption) (value A, err error) {
	if m.Err != nil {
		return value, m.Err
	}
	err = wire.Unmarshal(m.Value.(wire.Raw), &value)
	return value, err
}
