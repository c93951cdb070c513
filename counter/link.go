package counter

import (
	"fmt"
	"maps"
	"time"

	"eddy/internal/link"
)

// linkCommand is an input to a crdtLink.
type linkCommand interface{ apply(*crdtLink) }

// The commands from the replica.
type (
	// handshake makes the link announce this node, unless the neighbour has already made contact.
	handshake struct{ state snapshot }
	// batchDue ends a gossip interval, so the link sends any pending changes.
	batchDue struct{ state snapshot }
	// received is a message from the neighbour, after the replica has merged its shards.
	received struct {
		header  stateHeader
		covered []version // shards for which the message was at least as new as the replica
		// state.lastChange is higher than the change number in any earlier message to the neighbour. state.shards is
		// only set if the message requests an immediate reply.
		state snapshot
	}
)

// snapshot is an immutable copy of a replica's shards.
type snapshot struct {
	shards     []entry `eddy:"-"`
	lastChange int64
}

// version identifies a state of a shard.
type version struct {
	position int   // index of the shard in snapshot.shards
	change   int64 // number of the change that produced the state
}

// noReport is the report type of a crdtLink, which sends no reports to its parent.
type noReport struct{}

// linkConfig is the configuration of a crdtLink.
type linkConfig struct {
	ids         []string // IDs of all nodes
	incarnation int64    // this node's incarnation
	interval    time.Duration
	bug         Bug
}

// crdtLink is the state machine of a link actor. It tracks which shards one neighbour has, and sends it the others at
// the end of each interval. It does not use the frames of package link, because it delivers only the latest state of a
// shard, not every change.
//
// The neighbour has a shard if the shard's last change is at most acked, or if the neighbour sent that state itself.
//
// A neighbour that is killed comes back as a different incarnation, and may have lost shards. Incarnations are random
// numbers, so a message from an unknown one may also be a late message from an earlier one. The link treats the sender
// of the last message as the current incarnation, and assumes that it has nothing. If that sender replaces another
// incarnation, it is confirmed only when it acknowledges a change that is newer than its first message, which an
// earlier incarnation cannot do. Until then the link keeps sending hellos.
type crdtLink struct {
	env    link.Env[linkCommand, noReport]
	config linkConfig `eddy:"-"`

	peerIncarnation int64 // the neighbour's incarnation; 0 before its first message
	confirmed       bool  // peerIncarnation is known to be current and has seen this node's incarnation
	confirmAt       int64 // the change that the neighbour must acknowledge to be confirmed

	// Delivery of this node's changes, which are identified by their numbers.
	acked      int64         // the neighbour has all changes up to this one
	sent       int64         // the last message included all changes up to this one
	covered    map[int]int64 // by shard, the latest change after acked that the neighbour is known to have
	sentShards int           // number of shards in the last message

	receivedUpTo  int64         // all changes of the neighbour up to this one have arrived
	awaitingReply bool          // a message has requested a reply, and none has arrived
	owesReply     bool          // the neighbour must be sent a message at the end of the interval
	sentAt        time.Duration // when the last message was sent
}

func newCRDTLink(env link.Env[linkCommand, noReport], config linkConfig) *crdtLink {
	return &crdtLink{env: env, config: config, covered: make(map[int]int64)}
}

// Handle implements [link.Machine].
func (l *crdtLink) Handle(command linkCommand) { command.apply(l) }

// View implements [link.Machine].
func (l *crdtLink) View() string {
	return fmt.Sprintf("acknowledged up to change %d, sent up to %d, shards in the last message: %d; received up to %d",
		l.acked, l.sent, l.sentShards, l.receivedUpTo)
}

func (m handshake) apply(l *crdtLink) {
	if !l.confirmed && !l.awaitingReply {
		l.send(m.state, true)
	}
}

// apply sends a message if the neighbour is missing a new change or waits for a reply. Changes that were sent before
// are retransmitted only after two intervals, because the neighbour acknowledges at the end of its own interval.
func (m batchDue) apply(l *crdtLink) {
	overdue := l.env.Now()-l.sentAt > l.config.interval*3/2 && l.config.bug != TellsOnce
	since := l.sent
	if overdue {
		since = l.acked
	}
	switch {
	case overdue && !l.confirmed:
		l.send(m.state, true)
	case l.owesReply || len(l.missingShards(m.state, since)) > 0:
		l.send(m.state, false)
	}
}

func (m received) apply(l *crdtLink) {
	h := m.header
	if h.From != l.peerIncarnation {
		if l.peerIncarnation != 0 {
			l.confirmAt, l.awaitingReply = m.state.lastChange, false
		}
		l.peerIncarnation, l.confirmed = h.From, false
		l.acked, l.sent, l.receivedUpTo = 0, 0, 0
		clear(l.covered)
	}
	for _, v := range m.covered {
		l.covered[v.position] = v.change
	}
	if h.To == l.config.incarnation && h.Ack < m.state.lastChange {
		l.awaitingReply = false
		l.confirmed = l.confirmed || h.Ack >= l.confirmAt
		l.acknowledge(h.Ack)
	}
	if h.addressedTo(l.config.incarnation) {
		l.receivedUpTo = max(l.receivedUpTo, h.UpTo)
	} else {
		l.owesReply = true // the message was for an earlier incarnation, so announce the current one
	}
	l.owesReply = l.owesReply || h.WantsAck
	if h.Hello {
		l.send(m.state, false)
	}
}

// acknowledge records that the neighbour has all changes up to and including change.
func (l *crdtLink) acknowledge(change int64) {
	l.acked = max(l.acked, change)
	maps.DeleteFunc(l.covered, func(_ int, change int64) bool { return change <= l.acked })
}

// missingShards returns the shards that have changed since the given change, and that the neighbour may not have.
func (l *crdtLink) missingShards(s snapshot, since int64) (missing []entry) {
	for i, e := range s.shards {
		if e.changed > max(since, l.acked) && e.changed > l.covered[i] {
			missing = append(missing, e)
		}
	}
	return missing
}

// send sends the neighbour the shards that it may be missing. If hello is true, it requests an immediate reply.
func (l *crdtLink) send(s snapshot, hello bool) {
	shards := l.missingShards(s, l.acked)
	wantsAck := hello || len(shards) > 0 || !l.confirmed && !l.awaitingReply
	l.env.Send(stateType, outgoing{
		stateHeader{
			From: l.config.incarnation, To: l.peerIncarnation, UpTo: s.lastChange, Ack: l.receivedUpTo,
			WantsAck: wantsAck, Hello: hello,
		},
		shards, l.config.ids,
	})
	l.sent, l.sentAt, l.sentShards = s.lastChange, l.env.Now(), len(shards)
	l.owesReply, l.awaitingReply = false, l.awaitingReply || wantsAck
	if l.config.bug == HearsAll {
		l.acknowledge(s.lastChange)
	}
}
