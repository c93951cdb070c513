package node

import (
	"fmt"
	"maps"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/nodekit/nodestate"
)

// rpcMessage is the message type of the request table.
type rpcMessage struct {
	kind   rpcKind
	number int64        // msg_id; unused by rpcCall and rpcInputEnd
	call   *pendingCall // set for rpcCall
	answer *rpcReply    // set for rpcReplied
}

type rpcKind uint8

const (
	rpcCall     rpcKind = iota // begin a call
	rpcReplied                 // a reply arrived
	rpcRetry                   // timer: retransmit the request
	rpcDeadline                // timer: the call has timed out
	rpcInputEnd                // no more replies can arrive
)

// rpcReply is a reply from another node or a service.
type rpcReply struct {
	from, typ string
	body      wire.Raw
}

// rpcTable is the interface through which the rest of the node uses the request table.
type rpcTable interface {
	call(x *pendingCall, by actor.Asker[wire.Raw])
	deliverReply(number int64, r *rpcReply, source *actor.Source)
	endInput() (delivered bool)
}

// rpcTableRef implements rpcTable by sending messages to the actor.
type rpcTableRef struct{ to actor.Ref[rpcMessage] }

func (r rpcTableRef) call(call *pendingCall, by actor.Asker[wire.Raw]) {
	actor.AskBy(by, r.to, kernel.Later(call.within, requestTableGrace), func(reply actor.Reply[wire.Raw]) rpcMessage {
		call.answer = reply
		return rpcMessage{kind: rpcCall, call: call}
	})
}

func (r rpcTableRef) deliverReply(msgID int64, reply *rpcReply, source *actor.Source) {
	r.to.SendFrom(rpcMessage{kind: rpcReplied, number: msgID, answer: reply}, admitted{source})
}

func (r rpcTableRef) endInput() (delivered bool) {
	return r.to.Send(rpcMessage{kind: rpcInputEnd}) != actor.Rejected
}

// requestTable is the actor that owns this node's outstanding requests, with their msg_ids and deadlines.
type requestTable struct {
	node        *Node
	lastMsgID   *int64                 // the last msg_id used; survives restarts of the actor
	outstanding map[int64]*pendingCall // keyed by msg_id
	inputEnded  bool                   // no more replies can arrive
	lateCount   int                    // number of replies that matched no request
	nextLateLog int                    // the value of lateCount at which to log next
}

// rpcPath is the path of the request table.
const rpcPath = "rpc"

// rpcCapacity is the number of queued calls and replies above which further replies wait in the admitter.
const rpcCapacity = 1024

// spawnRPC spawns the request table. A late reply must never match a request of a later incarnation. Therefore msg_ids
// continue across a restart of the actor, and they start at the current time in microseconds, so that they differ from
// the msg_ids used before the node was killed. The clock may be skewed, even to a time before msgIDEpoch.
func spawnRPC(n *Node) actor.Ref[rpcMessage] {
	var last int64
	return actor.Spawn(n, rpcPath, func(c *actor.Context[rpcMessage]) actor.Actor[rpcMessage] {
		if c.Restarts() == 0 {
			last = c.Now().Sub(msgIDEpoch).Abs().Microseconds()
		}
		return &requestTable{node: n, lastMsgID: &last, outstanding: make(map[int64]*pendingCall), nextLateLog: 1}
	}, actor.Capacity(rpcCapacity), actor.WhenFull(actor.Grow))
}

// msgIDEpoch is the reference time for msg_ids: a node that starts at this time begins with msg_id 1. A Simulator's
// clock also starts at this time. This epoch keeps msg_ids below 2^53 for centuries, so every JSON parser represents
// them exactly.
var msgIDEpoch = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

func (t *requestTable) Receive(c *actor.Context[rpcMessage], m rpcMessage) {
	switch m.kind {
	case rpcCall:
		t.startCall(c, m.call)
	case rpcReplied:
		t.handleReply(c, m.number, m.answer)
	case rpcRetry:
		// The call is still outstanding, here and in the next case, because remove cancels both of its timers.
		call := t.outstanding[m.number]
		c.Trace(actor.RecordRetry, actor.Fact{About: actor.FactSent, Peer: call.dest, Last: m.number})
		t.send(c, m.number, call)
	case rpcDeadline:
		c.Trace(actor.RecordTimeout, actor.Fact{About: "silent", Peer: t.outstanding[m.number].dest, Last: m.number})
		t.remove(m.number).answer.Fail(actor.ErrTimeout)
	case rpcInputEnd:
		t.inputEnded = true
		// The calls fail in a fixed order, so that a simulation and a replay are deterministic.
		for _, msgID := range slices.Sorted(maps.Keys(t.outstanding)) {
			t.remove(msgID).answer.Fail(nodestate.ErrInputEnded)
		}
	}
}

// startCall sends the first step of a call. If the input has ended, the call then fails immediately.
func (t *requestTable) startCall(c *actor.Context[rpcMessage], call *pendingCall) {
	if call.err != nil {
		// The failure takes the path of a reply, because the caller's timers do not fire during a stop.
		call.answer.Fail(call.err)
		return
	}

	call.failsAt = kernel.Later(c.Elapsed(), call.within)
	msgID := t.add(c, call)

	isSimulated := t.node.observations != nil
	switch {
	case t.inputEnded && isSimulated: // A service that retries without a pause would otherwise stop virtual time.
		c.After(stopInterval, rpcMessage{kind: rpcInputEnd})
	case t.inputEnded:
		t.remove(msgID).answer.Fail(nodestate.ErrInputEnded)
	}
}

// add adds call to the table under a new msg_id, and sends its current step.
func (t *requestTable) add(c *actor.Context[rpcMessage], call *pendingCall) int64 {
	*t.lastMsgID++
	msgID := *t.lastMsgID
	t.outstanding[msgID] = call
	call.deadline = c.After(call.failsAt-c.Elapsed(), rpcMessage{kind: rpcDeadline, number: msgID})
	t.send(c, msgID, call)
	return msgID
}

// send sends the current step, and schedules its retransmission.
func (t *requestTable) send(c *actor.Context[rpcMessage], msgID int64, call *pendingCall) {
	from := c.Source()
	current := call.steps[0]
	header := wire.Header{Src: t.node.id, Dest: call.dest, Type: current.typ, MsgID: msgID, HasMsgID: true}
	t.node.write(header, current.fields, &from)

	wait := call.nextRetryDelay()
	if wait > 0 {
		wait = call.jittered(wait, c.Rand().Float64())
		call.retryTimer = c.After(wait, rpcMessage{kind: rpcRetry, number: msgID})
	}
}

// remove removes a request and its timers from the table.
func (t *requestTable) remove(msgID int64) *pendingCall {
	call := t.outstanding[msgID]
	delete(t.outstanding, msgID)
	call.retryTimer.Cancel()
	call.deadline.Cancel()
	return call
}

// handleReply completes the call that a reply belongs to, or sends the call's next step.
func (t *requestTable) handleReply(c *actor.Context[rpcMessage], msgID int64, r *rpcReply) {
	call := t.outstanding[msgID]
	if call == nil || call.dest != r.from {
		// Only the destination can complete a call, so a reply from another sender counts as late; see [RPC]. Admission
		// control takes a stream of late replies as a sign of a backlog in a peer or a store.
		t.countLate(msgID, r)
		t.node.notifyAdmitter(admission.Reply{At: t.node.now()})
		return
	}
	if r.typ == "error" && call.retry.First > 0 && isSubstitute(r.body) {
		return // No handler has replied, so a retransmission may still reach the node after its restart.
	}

	t.remove(msgID)
	switch {
	case r.typ == "error":
		call.answer.Fail(decodeError(r.body))
	case len(call.steps) == 1:
		call.answer.Send(r.body)
	default:
		call.steps = call.steps[1:]
		call.wait = 0
		t.add(c, call)
	}
}

// countLate counts a late reply, or one from the wrong node. To limit the log volume, it logs only when the count is a
// power of two.
func (t *requestTable) countLate(msgID int64, r *rpcReply) {
	t.lateCount++
	if t.lateCount == t.nextLateLog {
		t.nextLateLog *= 2
		t.node.log.Info("reply dropped: late, or from the wrong node", zap.String("src", nodelog.Truncate(r.from)),
			zap.String("type", nodelog.Truncate(r.typ)), zap.Int64("in_reply_to", msgID), zap.Int("count", t.lateCount))
	}
}

// isSubstitute reports whether the body of an error reply comes from the ledger of an exiting node.
func isSubstitute(body wire.Raw) bool {
	var fields errorFields
	return wire.Unmarshal(body, &fields) == nil && fields.Exited
}

// decodeError decodes the body of an error reply. If the body is malformed, it returns a crash error (code 13), which
// means that the outcome is unknown.
func decodeError(body wire.Raw) *Error {
	var fields struct {
		Code *int   `json:"code"`
		Text string `json:"text"`
	}
	if err := wire.Unmarshal(body, &fields); err != nil {
		return Errorf(maelstrom.Crash, "malformed error reply: %v", err)
	}
	if fields.Code == nil {
		return Errorf(maelstrom.Crash, "error reply has no code: %s", fields.Text)
	}
	return Errorf(*fields.Code, "%s", fields.Text)
}

// Describe implements [describe.Message].
func (m rpcMessage) Describe(d *describe.Description) {
	switch m.kind {
	case rpcCall:
		last := m.call.steps[len(m.call.steps)-1]
		d.Add("call {dest}: {type} {body}", m.call.dest, last.typ, wire.Raw("{"+string(last.fields)+"}"))
	case rpcReplied:
		d.Add("{src} replies to request {in_reply_to}: {body}", m.answer.from, m.number, m.answer.body)
	case rpcRetry:
		d.Add("request {msg_id} has no reply yet", m.number)
	case rpcDeadline:
		d.Add("request {msg_id} has timed out", m.number)
	case rpcInputEnd:
		d.Add("the input has ended, so all requests fail")
	}
}

// View implements [actor.Viewer].
func (t *requestTable) View() string {
	const shown = 5
	view := fmt.Sprintf("requests without a reply: %d", len(t.outstanding))
	for _, msgID := range slices.Sorted(maps.Keys(t.outstanding))[:min(len(t.outstanding), shown)] {
		call := t.outstanding[msgID]
		view += fmt.Sprintf("\n%d: %s to %s", msgID, call.steps[0].typ, call.dest)
	}
	return view
}
