package task

import (
	"errors"
	"math/bits"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/logcore"
	"eddy/actor/node"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/nilerror"
	"eddy/internal/actorkit/actorpath"
	"eddy/internal/nodekit/nodestate"
)

const (
	// maxWaiting limits the waiting handlers of each request type. Each type has its own limit, so that waiting
	// requests cannot keep out the requests that would release them.
	// A node that does not reject overload slows down its input at that number.
	maxWaiting = admission.MaxOpen
	// mailboxCapacity is the capacity of the actor that runs the handlers.
	mailboxCapacity = 256
)

// Handle calls handler in a new [Task] for each message of type typ, and replies with its result. The fields of the
// message are decoded into a Q, as by [node.Handle]. R is a struct, a map or a wire.Appender. Use [node.None] for a
// request or a reply without fields. A handler may return a map that it has received; see [node.Request.Reply].
//
// Handlers of all types start in the order in which their messages were read, and each runs without interruption until
// it waits. If the node is overloaded, that order holds for each sender. The sender gets an error reply in these cases:
//
//   - The handler returns a [*node.Error], which keeps its code. Most codes promise that the request had no effect (see
//     [node.Definite]), so a handler that has already changed something must not pass such an error on.
//   - The handler returns [actor.ErrTimeout], or is still waiting at its deadline: code 0. The deadline is 200 ms
//     before a client's timeout (see [node.Request.Deadline]), also for messages from other nodes.
//   - The handler returns any other error, panics, or is waiting when the node stops: code 13. A panic is logged, and
//     does not affect other requests. A result that cannot be encoded counts as a panic.
//   - 10,000 handlers of this type are already waiting: code 11. The handler is not called. A node that does not
//     reject overload slows down its input instead, for as long as some of them keep finishing.
//
// If the sender expects no reply, an error is logged instead.
//
// Only a [node.Service] may call Handle, once for each type. The first call spawns an actor named handlers.
func Handle[Q, R any](n *node.Node, typ string, handler func(t *Task, request Q) (R, error)) {
	if handler == nil {
		panic("task: the handler for " + typ + " is nil")
	}
	k := newKind(typ)
	node.Handle(n, typ, handlersOf(n), func(r node.Request[Q, R]) message {
		return &request[Q, R]{Request: r, handler: handler, kind: k}
	})
}

// handlersOf returns the actor that runs the node's handlers, and spawns it if necessary.
func handlersOf(n *node.Node) actor.Ref[message] {
	state := nodestate.Of(n)
	if state.Started {
		panic("task: Handle was called after the service had returned: declare all handlers in the service")
	}

	if state.Handlers == nil {
		state.Handlers = actor.Spawn(n, actorpath.Handlers, func(c *actor.Context[message]) actor.Actor[message] {
			return newHost(c, n)
		}, actor.Capacity(mailboxCapacity), actor.WhenFull(actor.Grow))
	}
	return state.Handlers.(actor.Ref[message])
}

// request is the message that starts a handler, and the job of its task.
type request[Q, R any] struct {
	node.Request[Q, R]
	handler func(*Task, Q) (R, error)
	kind    *kind `eddy:"-"`
}

func (r *request[Q, R]) handle(h *host) {
	if r.kind.waiting >= maxWaiting {
		r.Fail(h.reject(r.kind))
		return
	}
	h.start(&Task{job: r, kind: r.kind, from: r.From, deadline: r.Deadline()})
}

func (r *request[Q, R]) body() any { return &r.Body }

func (r *request[Q, R]) run(t *Task) {
	reply, err := r.handler(t, r.Body)
	switch {
	case t.cause != nil: // The handler has recovered from its termination.
	case nilerror.Normalize(err) != nil:
		r.fail(t.host, err)
	default:
		r.Reply(reply)
	}
}

func (r *request[Q, R]) ended(h *host, cause error) {
	if cause != nil {
		r.fail(h, cause)
	}
}

func (r *request[Q, R]) fail(h *host, err error) {
	if !r.WantsReply() {
		logcore.Runtime(h.log).Warn("a handler failed, and its sender expects no reply",
			zap.String("type", r.kind.name), zap.String("src", r.From), zap.Error(err))
	}
	r.Fail(replyError(err))
}

// replyError returns the error to reply with. Package node would report an actor's rejection as definite, but the
// handler may have had other effects before it.
func replyError(err error) error {
	if errors.Is(err, actor.ErrFull) || errors.Is(err, actor.ErrStopped) {
		return node.Errorf(maelstrom.Crash, "%v", err)
	}
	return err
}

// reject counts a request beyond the limit, and returns the error for it. To limit the log volume, it logs only when
// the count is a power of two.
func (h *host) reject(k *kind) error {
	k.rejected++
	if bits.OnesCount(k.rejected) == 1 {
		logcore.Runtime(h.log).Warn("rejected a request: too many handlers are waiting",
			zap.String("type", k.name), zap.Int("waiting", k.waiting), zap.Uint("count", k.rejected))
	}

	return node.Errorf(maelstrom.TemporarilyUnavailable,
		"%d handlers of %s are already waiting; retry later", k.waiting, k.name)
}
