package star

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/gossip/internal/preview"
	"eddy/internal/link"
)

// MessageType is the type of the messages between nodes.
const MessageType = "star"

// LinkConfig is the configuration of a [Link]; see [Coordinator.LinkConfig].
type LinkConfig struct {
	Config
	self, peer  int   // node indices of this node and the peer
	incarnation int64 // this node's incarnation
	recalled    int   // number of items restored from the journal; the peer may no longer have them
	peerEmpty   bool  // the peer is known to have no values, so no handshake is needed
}

// Link is the state machine for one peer. It tracks what the peer has, sends what it is missing, retransmits, and
// acknowledges. If the peer is the hub, the link also times the batches.
//
// A link that is awaiting an acknowledgement or a handshake has timerRetry set. When that fires, a link to the hub
// reports to the coordinator, and a link to a leaf retransmits. After maxRetries attempts the leaf counts as unresponsive, and
// is only pinged until it sends a message.
type Link struct {
	env         link.Env[Command, Report]
	config      LinkConfig
	node        snapshot // the coordinator's state, as of the last instruction
	progress    progress
	ownVersions versionCache // this node's version vector, for handshakes

	awaiting     bool          // an acknowledgement or a handshake is outstanding, so timerRetry is set
	retries      int           // retransmissions since the last acknowledgement
	unresponsive bool          // the peer has ignored maxRetries retransmissions
	pingedAt     time.Duration // when the link last sent a ping

	owesAck    bool          // the peer has sent values that this node has not acknowledged yet
	ackSince   time.Duration // when owesAck was set
	gapPending bool          // timerGap is set

	pacer        pacer   // times the batches if the peer is the hub
	batchPending bool    // timerBatch is set
	arrival      arrival // the last message from the peer, if it is a leaf
}

// arrival records when a leaf's last message arrived, so that the leaf can learn how long its messages take.
type arrival struct {
	at     time.Duration // time of arrival, by this node's clock
	sentAt int64         // time of sending in µs, by the leaf's clock; 0 once reported back to the leaf
}

const (
	// maxRetries is the number of times that a link retransmits to a leaf before the leaf counts as unresponsive.
	maxRetries = 6
	// gapTimeout is how long a link waits for missing values before it treats them as lost rather than reordered.
	gapTimeout = 100 * time.Millisecond
	// retryJitter is the random jitter of the retransmission timeout, as a fraction of the timeout.
	retryJitter = 0.05
)

// NewLink returns a link that has not exchanged any messages.
func NewLink(env link.Env[Command, Report], config LinkConfig) *Link {
	return &Link{env: env, config: config, progress: newProgress(config)}
}

// Handle implements [link.Machine].
func (l *Link) Handle(command Command) {
	if instruction, ok := command.(interface{ state() snapshot }); ok {
		node := instruction.state()
		if node.moves != l.node.moves {
			l.pacer = pacer{}
		}
		l.node = node
	}
	command.apply(l)
}

// Acknowledged returns the position in the history up to which the peer has acknowledged everything, and whether the
// peer has sent any message.
func (l *Link) Acknowledged() (position int, heardFrom bool) {
	return l.progress.acked, l.progress.incarnation != 0
}

// View implements [link.Machine].
func (l *Link) View() string {
	p := &l.progress
	inFlight, queued := p.missing(l.node.items, p.acked, p.sent), p.missing(l.node.items, p.sent, len(l.node.items))
	return fmt.Sprintf("acknowledged up to %d, %d sent, %d queued; received up to %d%s",
		p.acked, len(inFlight), len(queued), p.upTo, preview.Queued(queued))
}

func (l *Link) isHub() bool   { return l.config.peer == l.node.hub }
func (l *Link) pending() bool { return l.progress.pending(l.node.items) }

func (r received) apply(l *Link) {
	b, p := &r.body, &l.progress
	if r.restarted {
		p.forget(r.known)
		l.stopAwaiting()
		l.owesAck = false
		l.trace(actor.RecordState, actor.FactForgot, 0, 0)
	}
	p.incarnation = b.Incarnation
	if l.unresponsive {
		l.stopAwaiting()
	}
	if l.unresponsive || r.joined {
		l.unresponsive = false
		p.rewind()
	}
	if b.WantsVersions != 0 {
		if !p.synced {
			l.stopAwaiting()
		}
		p.sync(b.Versions)
	}
	if r.restarted && l.isHub() {
		l.pacer = pacer{} // the new process has a different clock
		l.sendOwnFirst()
	}
	l.receiveTimes(b)
	l.receiveValues(b)
	l.receiveAck(b)
	if b.Ping != 0 {
		l.pong(b)
	}
	if l.node.isLeaf && l.pending() {
		l.env.Report(leafBehind)
	}
	l.scheduleBatch()
	if !p.synced && !l.awaiting && (l.isHub() || l.node.isLeaf) {
		l.exchangeVersions()
	}
}

// receiveTimes handles the timestamps of a message. A leaf learns from them when the hub's windows close; a hub records
// when the leaf's message arrived.
func (l *Link) receiveTimes(b *Body) {
	if !l.isHub() {
		l.arrival = arrival{at: l.env.Now(), sentAt: b.SentAt}
		return
	}
	if b.Window > 0 {
		l.pacer.observeHub(l.env.Now(), fromMicros(b.SentAt), fromMicros(b.Closes), fromMicros(b.Window))
	}
	if b.ArrivedOf > 0 {
		l.pacer.observeArrival(fromMicros(b.ArrivedOf), fromMicros(b.Arrived))
	}
}

// receiveValues records which part of the peer's history has arrived, and schedules the acknowledgement.
func (l *Link) receiveValues(b *Body) {
	if b.Epoch == 0 {
		return
	}
	if l.progress.receive(b) {
		l.trace(actor.RecordState, actor.FactHas, 0, l.progress.upTo)
	}
	if !l.owesAck {
		l.owesAck, l.ackSince = true, l.env.Now()
		switch {
		case l.node.isLeaf: // the acknowledgement is sent when a window closes
		case l.isHub():
			l.env.SetTimer(timerAck{}, l.config.AckDelay)
		default: // the peer mistakes this node for its hub or its leaf, and the acknowledgement corrects the peer
			l.env.SetTimer(timerAck{}, l.config.Window)
		}
	}
	if l.progress.hasGap() && !l.gapPending {
		l.gapPending = true
		l.env.SetTimer(timerGap{}, gapTimeout)
	}
}

func (l *Link) receiveAck(b *Body) {
	p := &l.progress
	if b.AckIncarnation != l.config.incarnation {
		return
	}
	if p.ack(b, len(l.node.items)) {
		l.stopAwaiting()
		l.trace(actor.RecordState, actor.FactAcked, 0, int64(p.acked))
		if p.unacked() {
			l.await()
		}
	}
	if p.reportsGap(b) && !l.config.SkipRetries {
		l.rewindForRetry()
		l.sendPending()
	}
}

func (handshake) apply(l *Link) { l.exchangeVersions() }
func (offer) apply(l *Link)     { l.scheduleBatch() }
func (hubChanged) apply(*Link)  {}
func (leaveHub) apply(l *Link)  { l.send(Outgoing{}) }
func (seekHub) apply(l *Link)   { l.ping(true) }

// apply sends the leaf the values that it is missing. If there are none, it sends an acknowledgement that has been
// pending for half a window. A more recent acknowledgement is delayed, so that it can be piggybacked on the next batch.
func (windowClosed) apply(l *Link) {
	switch {
	case l.unresponsive || l.node.window == 0:
	case !l.progress.synced || l.pending():
		l.sendPending()
	case l.owesAck && l.env.Now()-l.ackSince >= l.node.window/2:
		l.send(Outgoing{})
	}
}

func (forwardLate) apply(l *Link) {
	if !l.unresponsive && l.progress.synced && l.pending() {
		l.sendPending()
	}
}

func (j joinHub) apply(l *Link) {
	l.progress.ownOnly, l.unresponsive = false, false
	if j.ownFirst {
		l.sendOwnFirst()
	}
}

func (probeHub) apply(l *Link) {
	l.stopAwaiting()
	l.progress.rewind()
	if l.progress.synced {
		l.sendPendingAndPing()
	} else {
		l.exchangeVersions()
	}
}

func (resumeHub) apply(l *Link) {
	l.progress.rewind()
	l.sendPending()
}

func (inviteLeaf) apply(l *Link) {
	if l.progress.incarnation == 0 || !l.progress.synced {
		l.ping(true)
	}
}

func (p pingCandidate) apply(l *Link) {
	if p.minGap == 0 || l.pingedAt == 0 || l.env.Now()-l.pingedAt > p.minGap {
		l.ping(false)
	}
}

func (timerBatch) apply(l *Link) {
	l.batchPending = false
	l.sendBatch()
}

func (timerAck) apply(l *Link) {
	if l.owesAck {
		l.send(Outgoing{})
	}
}

func (timerGap) apply(l *Link) {
	l.gapPending = false
	if l.progress.hasGap() {
		l.send(Outgoing{Body: Body{Gap: 1}})
	}
}

func (timerSendAll) apply(l *Link) {
	if l.isHub() && l.progress.ownOnly {
		l.progress.ownOnly, l.progress.synced = false, false
		l.progress.startEpoch()
		l.stopAwaiting()
		l.exchangeVersions()
	}
}

func (timerRetry) apply(l *Link) {
	p := &l.progress
	l.awaiting = false
	switch {
	case p.synced && !p.unacked() && !l.unresponsive || l.config.SkipRetries:
	case l.isHub():
		l.env.Report(hubOverdue)
	case l.node.isLeaf:
		l.retransmit()
	default:
		p.rewind() // the peer has a different hub by now
	}
}

// scheduleBatch sends the hub what it is missing, at the time that the pacer chooses.
func (l *Link) scheduleBatch() {
	if !l.isHub() || l.batchPending || !l.pending() {
		return
	}
	if wait := l.pacer.wait(l.env.Now()); wait > 0 {
		l.batchPending = true
		l.env.SetTimer(timerBatch{}, wait)
		return
	}
	l.sendBatch()
}

// sendBatch sends the pending values to the hub. If the hub is suspected of having failed, they are held until it
// replies.
func (l *Link) sendBatch() {
	if l.isHub() && l.node.hubTrusted {
		l.sendPending()
	}
}

// sendOwnFirst restricts the link to values that started on this node, because other nodes send a new hub the rest.
// timerSendAll lifts the restriction.
func (l *Link) sendOwnFirst() {
	l.progress.ownOnly = true
	l.env.SetTimer(timerSendAll{}, settleWindows*l.config.Window+l.node.pongTimeout)
}

// retransmit resends the values that a leaf has not acknowledged. A leaf that never replies is either unreachable or
// has switched to another hub.
func (l *Link) retransmit() {
	l.retries++
	l.unresponsive = l.unresponsive || l.retries > maxRetries
	if l.unresponsive || !l.progress.synced {
		l.exchangeVersions()
		return
	}
	l.rewindForRetry()
	l.sendPendingAndPing()
	l.await()
}

func (l *Link) rewindForRetry() {
	l.trace(actor.RecordRetry, actor.FactSent, int64(l.progress.acked)+1, int64(len(l.node.items)))
	l.progress.rewind()
}

// sendPending sends the values that the peer is missing, or starts a handshake if the peer's version vector is unknown.
func (l *Link) sendPending() {
	if !l.progress.synced {
		if !l.awaiting {
			l.exchangeVersions()
		}
		return
	}
	for l.pending() {
		l.send(l.progress.next(l.node.items, l.config.BatchBytes))
	}
	if l.progress.unacked() {
		l.await()
	}
}

// sendPendingAndPing sends the values that the peer is missing, with a ping in the last message, so that the pong
// acknowledges everything.
func (l *Link) sendPendingAndPing() {
	var last Outgoing
	for more := l.pending(); more; {
		last = l.progress.next(l.node.items, l.config.BatchBytes)
		if more = l.pending(); more {
			l.send(last)
		}
	}
	last.Ping = l.timestamp()
	l.send(last)
}

// exchangeVersions starts a handshake, which is retried until the peer has sent its version vector.
func (l *Link) exchangeVersions() {
	l.ping(false)
	l.await()
}

// ping requests a pong with the peer's version vector.
func (l *Link) ping(hubSilent bool) {
	b := Body{Ping: l.timestamp(), WantsVersions: 1, Versions: l.ownVersions.list(l.node.items)}
	if hubSilent {
		b.HubSilent = 1
	}
	l.send(Outgoing{Body: b})
}

func (l *Link) pong(ping *Body) {
	b := Body{Pong: ping.Ping}
	if ping.WantsVersions != 0 {
		b.WantsVersions, b.Versions = 1, l.ownVersions.list(l.node.items)
	}
	l.send(Outgoing{Body: b})
}

// send fills in the fields that are common to all messages, and sends m to the peer.
func (l *Link) send(m Outgoing) {
	m.Incarnation, m.Hub, m.Moves = l.config.incarnation, int64(l.node.hub), l.node.moves
	m.AckIncarnation, m.AckEpoch, m.Ack = l.progress.incarnation, l.progress.peerEpoch, l.progress.upTo
	l.owesAck = false
	switch {
	case l.isHub():
		m.SentAt, m.Lead = l.timestamp(), l.pacer.lead().Microseconds()
		m.Closes = l.pacer.aim(l.env.Now()).Microseconds()
	case l.node.isLeaf:
		m.SentAt, m.Closes, m.Window = l.timestamp(), l.node.closes.Microseconds(), l.node.window.Microseconds()
		if l.node.window != 0 && l.arrival.sentAt != 0 {
			m.Arrived, m.ArrivedOf = l.arrival.at.Microseconds(), l.arrival.sentAt
			l.arrival.sentAt = 0
		}
	}
	if m.Ping != 0 {
		l.pingedAt = l.env.Now()
	}
	l.env.Send(MessageType, m)
}

// timestamp returns the current time in microseconds. It never returns 0, because 0 marks an absent field in a message.
func (l *Link) timestamp() int64 { return max(1, l.env.Now().Microseconds()) }

// await sets timerRetry, unless it is set already.
func (l *Link) await() {
	if l.awaiting {
		return
	}
	after := l.config.Retry
	switch {
	case l.unresponsive:
		after = l.config.returnInterval()
	case !l.progress.synced: // the peer replies to a handshake immediately
		after = l.node.pongTimeout
	case l.isHub():
		after = suspectWindows*l.config.Window + l.node.pongTimeout
	case l.retries > 0: // the retransmission included a ping
		after = l.node.pongTimeout
	}
	l.awaiting = true
	l.env.SetJitteredTimer(timerRetry{}, after, retryJitter)
}

func (l *Link) stopAwaiting() {
	l.awaiting, l.retries = false, 0
	l.env.StopTimer(timerRetry{})
}

func (l *Link) trace(kind actor.RecordKind, about string, first, last int64) {
	l.env.Trace(kind, actor.Fact{About: about, First: first, Last: last})
}
