package node

import (
	"bytes"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
	"eddy/internal/logformat/overload"
)

// A node that exits replies with an error to each request that its actors have left open. The ledger sends that
// substitute reply. It cannot know whether the request has taken effect, so the error is always the indefinite 13.
// A substitute for a peer has the field "exited", so that a call with a [Retry] can go on until the node is back.
//
// The ledger learns of replies with a delay, and an actor may still be running, so a substitute can race with the real
// reply. Both pass through the stdout actor, whose replyFilter lets only the first one leave.
//
// Substitutes do not come from a step of an actor, so a recording and its replay do not contain them.

// failOverdue fails the requests whose clients would time out before the node has exited. It must be called frequently
// from the beginning of the exit. It acts after a request's deadline, so that an actor's own timeout comes first. It
// leaves the requests of peers open, because a reply to a peer is never too late.
func (in *ingress) failOverdue() {
	if !in.node.clientsWait() {
		return
	}

	timeout := in.limits.timeout
	overdue := in.node.now() - max(timeout-replyMargin/2, timeout*3/4)
	in.ledger.fail(func(e *ledgerEntry) bool { return e.arrived <= overdue && wire.IsClient(e.from) })
}

// failRemaining is called when the actors have terminated. It rejects the messages that still wait for init or for
// admission, which have had no effect, and fails all open requests.
func (a *admitter) failRemaining() {
	a.rejectPreInit()
	a.controller.Close()
	a.serve()
	a.in.ledger.fail(func(*ledgerEntry) bool { return true })
}

// fail fails the open requests that match. It only logs those whose senders have timed out.
func (l *ledger) fail(match func(*ledgerEntry) bool) {
	n := l.node
	if n.clientsWait() {
		l.expire(n.now() - n.replyTimeout)
	}

	for id, e := range l.open {
		if match(e) {
			n.observations.removeRequest(e.from, e.msgID)
			l.send(e.substitute(n, id))
			l.abandon(id)
		}
	}
}

// substitute returns the error reply to a request.
func (e *ledgerEntry) substitute(n *Node, id entryID) Line {
	err := Errorf(maelstrom.Crash, "the node exited before its service was ready")
	if e.receiver != "" { // Only init has no receiver.
		const format = "the node exited before actor %s had replied, so the request may or may not have taken effect"
		err = Errorf(maelstrom.Crash, format, e.receiver)
	}
	fields := errorBody(err)
	fields.Exited = !wire.IsClient(e.from)

	header := wire.Header{Src: n.id, Dest: e.from, Type: "error", InReplyTo: e.msgID, HasInReplyTo: true}
	data, _ := appendMessage(nil, &header, fields) // These fields can always be encoded.
	data = n.addFingerprint(data, e.from)

	line := Line{Dest: e.from, Data: append(data, '\n'), cost: kernel.Free()}
	line.reply = clientReply{entry: id, isSubstitute: true}
	if wire.IsClient(e.from) {
		line.reply.expires = n.replyExpiry(e.arrived)
	}
	if n.tracer != nil {
		line.departure = n.tracer.NewDeparture("error", nil, nil, n.traceTime())
	}
	return line
}

// substituteReport describes the substitutes that need a warning. It belongs to the stdout actor, because only that
// actor knows whether a real reply has come first, such as one from an actor's Stopped method.
type substituteReport struct {
	count int
	first string
}

// add counts a substitute that is being written, if it needs a warning.
func (r *substituteReport) add(n *Node, dest string, line []byte) {
	peerRetries := !wire.IsClient(dest) && n.clientsWait()
	if peerRetries || !n.state().OwesReplies() {
		return
	}

	if r.count == 0 {
		r.first = string(bytes.TrimSpace(line))
	}
	r.count++
}

func (r *substituteReport) log(n *Node) {
	if r.count == 0 {
		return
	}

	remedy := "reply to every request; the exit waits for a timer only if it is due within three times Options.DrainFor"
	if n.clientsWait() {
		remedy = "keep the input open until the replies have come, or set " + overload.TimeoutVariable + "=none"
	}
	n.log.Warn("the exit failed requests that had no reply",
		zap.Int("count", r.count), zap.String("first", nodelog.Truncate(r.first)), zap.String("remedy", remedy))
}

// replyFilter keeps a request from getting both its real reply and a substitute. It belongs to the stdout actor.
type replyFilter struct {
	// latest holds, for each position in the ledger, the serial number of the newest request that has had a reply.
	latest      []uint32
	substituted map[entryID]bool
}

// passes reports whether a line with the given reply may be written.
func (f *replyFilter) passes(reply *clientReply) bool {
	id := reply.entry
	if id == (entryID{}) { // The ledger does not list a request for this line, so it has no substitute.
		return true
	}

	for len(f.latest) < int(id.position) {
		f.latest = append(f.latest, 0)
	}
	latest := &f.latest[id.position-1]

	if !reply.isSubstitute {
		// A peer may get a late reply after the position has been used again. Serial numbers wrap around.
		if *latest == 0 || int32(id.serial-*latest) > 0 {
			*latest = id.serial
		}
		return f.substituted == nil || !f.substituted[id]
	}

	if *latest == id.serial { // The real reply has come first.
		return false
	}
	if f.substituted == nil {
		f.substituted = make(map[entryID]bool)
	}
	f.substituted[id] = true
	return true
}
