package node

import (
	"strings"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/wire"
)

// Request is a message from a client or another node. Its fields are decoded into a Q, and its reply is an R. Each
// request must get one reply. An actor may store it and reply later ([Request.Keep]), or pass it on
// ([actor.Ref.Forward]). The node logs a client's request that gets no reply in time, and fails the requests that
// remain when it exits.
type Request[Q, R any] struct {
	From string // the node or client that sent it
	Body Q
	// origin is not embedded, because the compiler would generate its methods again for each route.
	origin origin
	tie
}

// tie connects a request with the actor that has called Keep. It has no exported members.
type tie = kernel.Tie

// WantsReply reports whether the sender waits for a reply. If it does not, Reply and Fail send nothing.
func (r Request[Q, R]) WantsReply() bool { return r.origin.wantsReply }

// Reply sends a reply with the fields of body. The reply's type is the request's type followed by _ok.
//
// The body may be one that has been received, as a map or a wire.Raw. Its own type, msg_id and in_reply_to are left
// out, except that a body of type error is sent as an error.
//
// If the body cannot be encoded, for example because it contains NaN, the sender gets error 13. The node logs that as a
// panic, which fails a test, but the caller continues.
func (r Request[Q, R]) Reply(body R) { r.origin.finish(r.tie, r.origin.typ, body, asSuccess) }

// ReplyWith sends a reply whose fields are already encoded.
func (r Request[Q, R]) ReplyWith(fields wire.Appender) {
	r.origin.finish(r.tie, r.origin.typ, fields, asSuccess)
}

// Fail replies with an error. An [*Error] keeps its code. [actor.ErrFull] and [actor.ErrStopped] become temporarily
// unavailable (11), [actor.ErrTimeout] becomes timeout (0), and any other cause, such as a panic, becomes crash (13).
func (r Request[Q, R]) Fail(cause error) { r.origin.fail(r.tie, cause) }

// Keep ties the request to the current incarnation of the actor whose Context is c. An actor calls it when it stores a
// request to reply later. If the incarnation ends before the reply, the sender immediately gets error 13, which leaves
// open whether the request has taken effect. [actor.Stopper.Stopped] can still reply.
//
// The runtime remembers the request until any copy of it gets a reply, so reply to every kept request, and do not keep
// one after its reply. If another actor calls Keep later, the request is tied to that actor instead, and
// [actor.Ref.Forward] unties it. Keep panics if c is a Node or a System.
func (r Request[Q, R]) Keep(c actor.Scope) { keptRequest{r.origin, r.tie}.keep(c) }

// keptRequest is the part of a kept request that is needed to fail it.
type keptRequest struct {
	origin origin
	tie    tie
}

func (k keptRequest) keep(c actor.Scope) {
	keeper := kernel.ActorOf(c)
	if keeper == nil {
		panic("node: Keep needs the Context of the actor that stores the request, but got a Node or a System")
	}
	kernel.Keep(k.tie, keeper, &k)
}

func (k *keptRequest) Fail(cause error) {
	k.origin.fail(k.tie, Errorf(maelstrom.Crash, "the actor that held the request has failed or stopped: %v", cause))
}

// MessageType returns the type of the request, for traces.
func (r Request[Q, R]) MessageType() string { return strings.TrimSuffix(r.origin.typ, "_ok") }

// Refuse implements [actor.Refusable]. It rejects the request by replying with an error. If the actor panics after it
// has already replied, Refuse sends a second reply, which clients and nodes drop.
func (r Request[Q, R]) Refuse(cause error) { r.Fail(cause) }

// None is an empty message body, such as the body of broadcast_ok.
type None struct{}
