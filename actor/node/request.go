package node

import (
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/bodies"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/peer/handover"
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

// origin holds the parts of a request that are needed to reply to it.
type origin struct {
	node       *Node
	from       string           // the sender of the request
	typ        string           // message type of the reply
	id         int64            // msg_id of the request
	wantsReply bool             // the sender waits for a reply
	arrived    time.Duration    // the time from which the sender's timeout is counted
	deadline   time.Duration    // see Request.Deadline
	ticket     admission.Ticket // zero unless the edge counts the request
	entry      entryID          // zero unless the ledger lists the request
	source     *actor.Source    // cause of the reply, for the trace; nil if the node is not traced
}

// WantsReply reports whether the sender waits for a reply. If it does not, Reply and Fail send nothing.
func (r Request[Q, R]) WantsReply() bool { return r.origin.wantsReply }

// Reply sends a reply with the fields of body. The reply's type is the request's type followed by _ok.
//
// The body may be one that has been received, as a map or a wire.Raw. Its own type, msg_id and in_reply_to are left
// out, except that a body of type error is sent as an error.
func (r Request[Q, R]) Reply(body R) { r.origin.finish(r.tie, r.origin.typ, body, false) }

// ReplyWith sends a reply whose fields are already encoded.
func (r Request[Q, R]) ReplyWith(fields wire.Appender) {
	r.origin.finish(r.tie, r.origin.typ, fields, false)
}

// Fail replies with an error. An [*Error] keeps its code. [actor.ErrFull] and [actor.ErrStopped] become temporarily
// unavailable (11), [actor.ErrTimeout] becomes timeout (0), and any other cause, such as a panic, becomes crash (13).
func (r Request[Q, R]) Fail(cause error) { r.origin.fail(r.tie, toProtocolError(cause)) }

// Keep ties the request to the current incarnation of the actor whose Context is c. An actor calls it when it stores a
// request to reply later. If the incarnation ends before the reply, the sender immediately gets error 13, which leaves
// open whether the request has taken effect. [actor.Stopper.Stopped] can still reply.
//
// The runtime remembers the request until any copy of it is answered, so answer every kept request, and do not keep an
// answered one. If another actor calls Keep later, the request is tied to that actor instead, and [actor.Ref.Forward]
// unties it. Keep panics if c is a Node or a System.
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

func (o *origin) fail(t tie, err *Error) {
	isSymptom := err.Code == maelstrom.Timeout || err.Code == maelstrom.TemporarilyUnavailable || err.Code == maelstrom.Crash
	o.finish(t, "error", errorBody(err), isSymptom)
}

func (o *origin) reply(typ string, fields any) { o.finish(tie{}, typ, fields, false) }

// finish sends a reply, unless the sender expects none. failed says whether it is an error that overload can cause.
func (o *origin) finish(t tie, typ string, fields any, failed bool) {
	if !o.wantsReply {
		if typ == o.typ {
			o.warnOfDiscardedReply()
		}
		return
	}
	n, now := o.node, time.Duration(0)
	if n.control != nil && n.control.IsStray() {
		copied := *o
		n.control.RelaySend(func() { copied.finish(t, typ, fields, failed) })
		return
	}
	kernel.Untie(t)
	if o.typ == handover.Type+"_ok" {
		n.reportStatus(fields)
		return
	}
	n.observations.removeRequest(o.from, o.id)
	if wire.IsClient(o.from) {
		now = n.now()
	}
	o.send(n.output, typ, fields, failed, now)
}

// warnOfDiscardedReply warns once if the program has a route for a reply that is not sent. Maelstrom's library would
// send that reply, and pass it to the handler of its type.
func (o *origin) warnOfDiscardedReply() {
	n := o.node
	if n == nil { // A test may reply to a Request that it has made itself.
		return
	}
	if _, routed := n.declared.routes[o.typ]; routed && n.replyWarning.take() {
		n.log.Warn("the reply "+o.typ+" has a handler, but is discarded, because a message from n.Send gets no reply: "+
			"use task.RPC, which returns the reply, or send it back with n.Send", zap.String("dest", nodelog.Truncate(o.from)))
	}
}

// send sends a reply, unless the sender is a client that has timed out. It needs the time only for a client.
func (o *origin) send(to output, typ string, fields any, failed bool, now time.Duration) {
	n, reply := o.node, clientReply{ticket: o.ticket, entry: o.entry, failed: failed}
	header := wire.Header{Src: n.id, Dest: o.from, Type: typ, InReplyTo: o.id, HasInReplyTo: true}
	if wire.IsClient(o.from) && now-o.arrived > n.replyTimeout {
		n.dropReply(o.from, reply, zap.Int64("in_reply_to", o.id))
		n.answered.report([]entryID{o.entry})
		if n.recorded { // Record the dropped reply too, because a replay compares all replies.
			line, _ := bodies.AppendMessage(n.anyForm, nil, &header, fields)
			n.Output(line)
		}
		return
	}
	if wire.IsClient(o.from) && typ != "init_ok" {
		reply.expires = n.replyExpiry(o.arrived)
	}
	line := n.encode(header, fields, o.source)
	line.reply = reply
	to.Send(line)
}

// replyExpiry returns the time after which the stdout actor drops the reply to a client's request.
func (n *Node) replyExpiry(arrived time.Duration) time.Duration {
	return kernel.Later(kernel.Later(arrived, n.replyTimeout), replyMargin/2)
}

// clientReply is what the stdout actor needs to know about a reply to a client, which may wait in its mailbox.
type clientReply struct {
	expires time.Duration // the time after which it must not be written
	ticket  admission.Ticket
	entry   entryID // also set in a reply to a peer
	failed  bool    // see origin.finish

	isSubstitute bool // the reply comes from the ledger; see exit_substitute.go
}

// mayWrite is called by the stdout actor for each line, and reports whether its destination is still waiting. now need
// only reflect that actor's own delays.
func (n *Node) mayWrite(dest string, reply clientReply, now time.Duration) bool {
	if reply.expires > 0 && now > reply.expires {
		n.dropReply(dest, reply, zap.Skip())
		return false
	}
	n.reportReply(reply.ticket, reply.failed)
	return true
}

func (n *Node) dropReply(client string, reply clientReply, request zap.Field) {
	n.log.Warn("reply dropped: the client has stopped waiting", zap.String("dest", nodelog.Truncate(client)), request)
	n.reportReply(reply.ticket, true)
}

// reportReply tells the edge that a request is no longer in progress.
func (n *Node) reportReply(t admission.Ticket, failed bool) {
	if t != (admission.Ticket{}) {
		n.tellEdge(admission.Reply{Ticket: t, At: n.now(), Failed: failed})
	}
}

func (n *Node) tellEdge(r admission.Reply) {
	if n.listener != nil {
		n.listener.replied(r)
	}
}

// wantsReply reports whether the sender of m expects a reply, which is the case if m has a msg_id and a source.
func wantsReply(m *wire.Message) bool { return m.HasMsgID && m.Src != "" }

// None is an empty message body, such as the body of broadcast_ok.
type None struct{}
