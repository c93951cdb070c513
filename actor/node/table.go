package node

import (
	"fmt"
	"maps"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
)

type rpcMessage struct {
	kind   rpcKind
	number int64        // msg_id; unused by rpcCall and rpcInputEnd
	call   *pendingCall // set for rpcCall
	answer *rpcReply    // set for rpcAnswer
}

type rpcKind uint8

const (
	rpcCall     rpcKind = iota // begin a call
	rpcAnswer                  // a reply arrived
	rpcRetry                   // timer: retransmit the request
	rpcDeadline                // timer: the call has timed out
	rpcInputEnd                // no more replies can arrive
)

type rpcReply struct {
	from, typ string
	body      wire.Raw
}

// requests is the interface through which the rest of the node uses the request table.
type requests interface {
	call(x *pendingCall, by actor.Asker[wire.Raw])
	answered(number int64, r *rpcReply, source *actor.Source)
	endInput() (told bool)
}

type requestsRef struct{ to actor.Ref[rpcMessage] }

func (r requestsRef) call(x *pendingCall, by actor.Asker[wire.Raw]) {
	actor.AskBy(by, r.to, x.within+requestTableGrace, func(answer actor.Reply[wire.Raw]) rpcMessage {
		x.answer = answer
		return rpcMessage{kind: rpcCall, call: x}
	})
}

func (r requestsRef) answered(number int64, reply *rpcReply, source *actor.Source) {
	r.to.SendFrom(rpcMessage{kind: rpcAnswer, number: number, answer: reply}, source)
}

func (r requestsRef) endInput() (told bool) {
	return r.to.Send(rpcMessage{kind: rpcInputEnd}) != actor.Rejected
}

// requestTable is the actor that owns this node's outstanding requests, with their msg_ids and deadlines.
type requestTable struct {
	node       *Node
	last       *int64 // the last msg_id used; survives restarts of the actor
	open       map[int64]*pendingCall
	inputEnded bool
	late       int
	lateAt     int // the value of late at which to log next
}

const rpcCapacity = 1024

// spawnRPC spawns the request table. A late reply must never match a request of a later incarnation. Therefore msg_ids
// continue across a restart of the actor, and they start at the current time in microseconds, so that they differ from
// the msg_ids used before the node was killed. The clock may be skewed, even to a time before firstMsgIDAt.
func spawnRPC(n *Node) actor.Ref[rpcMessage] {
	var last int64
	return actor.Spawn(n, "rpc", func(c *actor.Context[rpcMessage]) actor.Actor[rpcMessage] {
		if c.Restarts() == 0 {
			last = c.Now().Sub(firstMsgIDAt).Abs().Microseconds()
		}
		return &requestTable{node: n, last: &last, open: make(map[int64]*pendingCall), lateAt: 1}
	}, actor.Capacity(rpcCapacity))
}

// firstMsgIDAt is the time at which msg_ids start at 1. A Simulator's clock starts at the same time. For centuries,
// msg_ids stay below 2^53, up to which every JSON parser represents integers exactly.
var firstMsgIDAt = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

func (t *requestTable) Receive(c *actor.Context[rpcMessage], m rpcMessage) {
	switch m.kind {
	case rpcCall:
		t.begin(c, m.call)
	case rpcAnswer:
		t.arrive(c, m.number, m.answer)
	case rpcRetry:
		c.Trace(actor.RecordRetry, actor.Fact{About: actor.FactSent, Peer: t.open[m.number].dest, Last: m.number})
		t.send(c, m.number, t.open[m.number])
	case rpcDeadline:
		c.Trace(actor.RecordTimeout, actor.Fact{About: "silent", Peer: t.open[m.number].dest, Last: m.number})
		t.end(m.number).answer.Fail(actor.ErrTimeout)
	case rpcInputEnd:
		t.inputEnded = true
		for _, number := range slices.Sorted(maps.Keys(t.open)) {
			t.end(number).answer.Fail(errInputEnded)
		}
	}
}

// errInputEnded is indefinite: the request may have taken effect.
var errInputEnded = fmt.Errorf("the input has ended: %w", actor.ErrTimeout)

func (t *requestTable) begin(c *actor.Context[rpcMessage], x *pendingCall) {
	x.failsAt = c.Elapsed() + x.within
	number := t.enter(c, x)
	if t.inputEnded {
		t.end(number).answer.Fail(errInputEnded)
	}
}

// enter adds x to the table under a new msg_id, and sends its current step.
func (t *requestTable) enter(c *actor.Context[rpcMessage], x *pendingCall) int64 {
	*t.last++
	number := *t.last
	t.open[number] = x
	x.deadline = c.After(x.failsAt-c.Elapsed(), rpcMessage{kind: rpcDeadline, number: number})
	t.send(c, number, x)
	return number
}

// send sends the current step, and schedules its retransmission.
func (t *requestTable) send(c *actor.Context[rpcMessage], number int64, x *pendingCall) {
	from := c.Source()
	t.node.write(wire.Header{Src: t.node.id, Dest: x.dest, Type: x.steps[0].typ, MsgID: number, HasMsgID: true}, x.steps[0].fields, &from)
	if wait := x.nextWait(); wait > 0 {
		x.retryTimer = c.After(x.jittered(wait, c.Rand().Float64()), rpcMessage{kind: rpcRetry, number: number})
	}
}

// end removes a request and its timers from the table.
func (t *requestTable) end(number int64) *pendingCall {
	x := t.open[number]
	delete(t.open, number)
	x.retryTimer.Cancel()
	x.deadline.Cancel()
	return x
}

func (t *requestTable) arrive(c *actor.Context[rpcMessage], number int64, r *rpcReply) {
	x := t.open[number]
	if x == nil || x.dest != r.from {
		t.countLate(number, r)
		return
	}
	t.end(number)
	switch {
	case r.typ == "error":
		x.answer.Fail(errorOf(r.body))
	case len(x.steps) == 1:
		x.answer.Send(r.body)
	default:
		x.steps, x.wait = x.steps[1:], 0
		t.enter(c, x)
	}
}

// countLate counts a late reply, or one from the wrong node. It logs the 1st, 2nd, 4th and so on.
func (t *requestTable) countLate(number int64, r *rpcReply) {
	if t.late++; t.late == t.lateAt {
		t.lateAt *= 2
		t.node.log.Info("reply dropped: late, or from the wrong node", zap.String("src", clip(r.from)),
			zap.String("type", clip(r.typ)), zap.Int64("in_reply_to", number), zap.Int("count", t.late))
	}
}

// errorOf decodes an error. A malformed one becomes a crash (13), which is indefinite.
func errorOf(body wire.Raw) *Error {
	var fields struct {
		Code *int   `json:"code"`
		Text string `json:"text"`
	}
	if err := wire.Unmarshal(body, &fields); err != nil {
		return Errorf(maelstrom.Crash, "malformed error: %v", err)
	}
	if fields.Code == nil {
		return Errorf(maelstrom.Crash, "error without a code: %s", fields.Text)
	}
	return Errorf(*fields.Code, "%s", fields.Text)
}
