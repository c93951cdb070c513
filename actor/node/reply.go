package node

import (
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/handover"
)

// origin holds the parts of a request that are needed to reply to it.
type origin struct {
	node       *Node
	from       string           // the sender of the request
	typ        string           // message type of the reply
	id         int64            // msg_id of the request
	wantsReply bool             // the sender waits for a reply
	isDynamic  bool             // see route.hasDynamicReply
	arrived    time.Duration    // the time from which the sender's timeout is counted
	deadline   time.Duration    // see Request.Deadline
	ticket     admission.Ticket // zero unless the admitter counts the request
	entry      entryID          // zero unless the ledger lists the request
	source     *actor.Source    // cause of the reply, for the trace; nil if the node is not traced
	duty       *replyDuty       // nil unless a replyWatch watches the request
}

// The values of the argument failed of [origin.finish], which becomes [admission.Reply.Failed].
const (
	asFailure = true
	asSuccess = false
)

func (o *origin) fail(t tie, cause error) {
	// The conversion calls the methods of the program's error, which may be a nil pointer.
	var err *Error
	if broken := o.node.isolate("reply", "error", func() { err = toProtocolError(cause) }); broken != nil {
		err = Errorf(maelstrom.Crash, "the request has failed, and its error is lost: %v", broken)
	}

	// Overload can cause only these errors. For admission, any other one shows that the request was served.
	isSymptom := err.Code == maelstrom.Timeout ||
		err.Code == maelstrom.TemporarilyUnavailable ||
		err.Code == maelstrom.Crash
	o.finish(t, "error", errorBody(err), isSymptom)
}

func (o *origin) reply(typ string, fields any) { o.finish(tie{}, typ, fields, asSuccess) }

// finish sends a reply, unless the sender expects none. failed says whether it is an error that overload can cause.
func (o *origin) finish(t tie, typ string, fields any, failed bool) {
	if !o.wantsReply {
		if typ == o.typ { // An error is not the reply that the program may be expecting.
			o.warnOfDiscardedReply()
		}
		return
	}

	n := o.node
	if n.control != nil && n.control.IsStray() {
		copied := *o
		n.control.RelaySend(func() { copied.finish(t, typ, fields, failed) })
		return
	}

	kernel.Untie(t)
	o.duty.fulfil()
	if o.isDynamic {
		n.checkFields(fields)
	}
	if o.typ == handover.Type+"_ok" {
		// The poll of an orderly stop comes from the node itself, so its reply is not written.
		n.reportStatus(fields)
		return
	}
	n.observations.removeRequest(o.from, o.id)

	// Only a reply to a client is dropped for being late, so a reply to a peer need not read the clock.
	var now time.Duration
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
	if !n.declared.routes.has(o.typ) {
		return
	}

	if n.replyWarning.take() {
		const problem = " has a handler, but is discarded, because a message from n.Send gets no reply: "
		const remedy = "use task.RPC, which returns the reply, or send it back with n.Send"
		n.log.Warn("the reply "+o.typ+problem+remedy, zap.String("dest", nodelog.Truncate(o.from)))
	}
}

// send sends a reply, unless the sender is a client that has timed out. It needs the time only for a client.
func (o *origin) send(to output, typ string, fields any, failed bool, now time.Duration) {
	n := o.node
	reply := clientReply{ticket: o.ticket, entry: o.entry, failed: failed}
	header := wire.Header{Src: n.id, Dest: o.from, Type: typ, InReplyTo: o.id, HasInReplyTo: true}

	if wire.IsClient(o.from) && now-o.arrived > n.replyTimeout && n.clientsWait() {
		// Maelstrom stops reading from a node that writes to a client that has timed out. The line never reaches the
		// stdout actor, so the request is reported to the admitter and the ledger here.
		n.dropReply(o.from, reply, zap.Int64("in_reply_to", o.id))
		n.replied.report([]entryID{o.entry})
		if n.recorded { // Record the dropped reply too, because a replay compares all replies.
			var line []byte
			_ = n.isolate("reply", typ, func() { line, _ = appendMessage(nil, &header, fields) })
			n.Output(line)
		}
		return
	}

	// The client may still time out while the line waits for the stdout actor. Init has a longer timeout.
	if wire.IsClient(o.from) && typ != "init_ok" {
		reply.expires = n.replyExpiry(o.arrived)
	}

	var m encodedMessage
	if err := n.isolate("reply", typ, func() { m = n.encode(header, fields) }); err != nil {
		// The code must be indefinite, because the handler has run.
		failure := Errorf(maelstrom.Crash, "the request was handled, but its reply is lost: %v", err)
		header.Type = "error"
		m = n.encode(header, errorBody(failure))
	}

	line := n.newLine(&m, o.source)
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
	if reply.expires > 0 && now > reply.expires && n.clientsWait() {
		n.dropReply(dest, reply, zap.Skip())
		return false
	}
	n.reportReply(reply.ticket, reply.failed)
	return true
}

func (n *Node) dropReply(client string, reply clientReply, request zap.Field) {
	n.log.Warn("reply dropped: the client has stopped waiting", zap.String("dest", nodelog.Truncate(client)), request)
	n.reportReply(reply.ticket, asFailure)
}

// reportReply reports to the admitter that a request is no longer in progress.
func (n *Node) reportReply(t admission.Ticket, failed bool) {
	if t != (admission.Ticket{}) {
		n.notifyAdmitter(admission.Reply{Ticket: t, At: n.now(), Failed: failed})
	}
}

func (n *Node) notifyAdmitter(r admission.Reply) {
	if n.listener != nil {
		n.listener.replied(r)
	}
}

// wantsReply reports whether the sender of m expects a reply, which is the case if m has a msg_id and a source.
func wantsReply(m *wire.Message) bool { return m.HasMsgID && m.Src != "" }
