package star

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"eddy/actor"
	"eddy/gossip/internal/preview"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/route"
)

// MessageType is the type of the messages between nodes.
const MessageType = "star"

// LinkConfig is the configuration of a [Link]; see [Coordinator.LinkConfig].
type LinkConfig struct {
	Config
	MessageBytes int   // how many bytes of values, IDs and versions fit into a line; 0 for no limit
	self, peer   int   // node indices of this node and the peer
	incarnation  int64 // this node's incarnation
	peerEmpty    bool  // the peer is known to have no values, so no handshake is needed
}

// Link is the state machine for one peer. It tracks what the peer has, sends what it is missing, retransmits, and
// acknowledges. If the peer is the hub, the link also times the batches.
//
// A link whose peer becomes its hub or its leaf first exchanges version vectors with it, in a ping and a pong. When an
// acknowledgement is overdue, the link retransmits with a ping, and it reports a peer that leaves pings without a
// pong. After maxRetries attempts it stops retransmitting, and starts again from the exchange of vectors. Until the
// peer replies, the link still sends each new value once, because the peer may be able to receive but not to send.
type Link struct {
	env         link.Env[Command, Report]
	config      LinkConfig
	snapshot    snapshot // the coordinator's state, as of the last instruction
	started     bool     // an instruction has arrived
	messages    int      `eddy:"-"` // the number of the last message that has been handled
	checks      int      `eddy:"-"` // the value of snapshot.checks at the last check
	progress    progress
	ownVersions versionCache // this node's version vector, for handshakes

	next       Body          // the ping and the pong for the next message
	sentAt     time.Duration // when the last message with values was sent
	signalled  route.Signals // the router's probe and pong that were sent last
	advertised route.Advert  // the advert in the last message

	detector detector // which acknowledgement or pong is due

	owesAck    bool // the peer has sent values that this node has not acknowledged yet
	gapPending bool // timerGap is set

	pacer        pacer   // times the batches if the peer is the hub
	batchPending bool    // timerBatch is set
	arrival      arrival // the last message from the peer, if it is a leaf

	catchUpTo int `eddy:"-"` // only for [Link.LogDecisions]
}

// arrival records when a leaf's last message arrived, so that the leaf can learn how long its messages take.
type arrival struct {
	at     time.Duration // time of arrival, by this node's clock
	sentAt int64         // time of sending in µs, by the leaf's clock; 0 once reported back to the leaf
}

// gapTimeout is how long a link waits for missing values before it treats them as lost rather than reordered.
const gapTimeout = 100 * time.Millisecond

// NewLink returns a link that has not exchanged any messages. restarts is the number of earlier links to the same peer
// in this incarnation of the node.
func NewLink(env link.Env[Command, Report], config LinkConfig, restarts int) *Link {
	config.MessageBytes = cmp.Or(config.MessageBytes, math.MaxInt)
	return &Link{env: env, config: config, progress: newProgress(config, restarts)}
}

// Handle implements [link.Machine]. Most steps compare the link's state with the coordinator's snapshot, so they also
// make up for commands that a full mailbox has dropped.
func (l *Link) Handle(command Command) {
	l.adoptSnapshot(command)
	l.sendSignals()
	l.replayMissed()
	command.apply(l)
	l.handshakeIfNeeded()
	l.scheduleBatch()
	l.sendPingAndPong()
}

// adoptSnapshot takes over the coordinator's state from a command. The link's own timers do not carry one.
func (l *Link) adoptSnapshot(command Command) {
	if instruction, ok := command.(interface{ state() snapshot }); ok {
		l.observe(instruction.state())
	}
}

// replayMissed handles the peer's recent messages whose commands the link has missed.
func (l *Link) replayMissed() {
	for _, m := range l.snapshot.recent {
		if m.number > l.messages {
			l.receive(m)
		}
	}
}

// handshakeIfNeeded pings a hub or a leaf whose values the link does not know, or about which the router has doubts.
func (l *Link) handshakeIfNeeded() {
	needed := !l.progress.synced || l.checks != l.snapshot.checks
	if needed && l.snapshot.role != peerIsNeither && !l.detector.pinging() {
		l.ping()
	}
	l.checks = l.snapshot.checks
}

// sendPingAndPong sends a ping or a pong that no message with values has carried.
func (l *Link) sendPingAndPong() {
	if l.next.Ping != 0 || l.next.Pong != 0 {
		l.send(Outgoing{})
	}
}

// Acknowledged returns the position in the history up to which the peer has acknowledged everything, and whether the
// peer has sent any message.
func (l *Link) Acknowledged() (position int, contacted bool) {
	return l.progress.acked, l.progress.incarnation != 0
}

// View implements [link.Machine].
func (l *Link) View() string {
	p := &l.progress
	items := l.snapshot.items
	queued := p.missing(items, p.sent, len(items))
	return fmt.Sprintf("acknowledged up to %d, %d in flight, %d queued; received up to %d%s",
		p.acked, l.InFlight(), len(queued), l.snapshot.inbound.upTo, preview.Queued(queued))
}

// InFlight implements [link.FlightCounter].
func (l *Link) InFlight() (values int) {
	p := &l.progress
	for i := p.acked; i < p.sent; i++ {
		if p.needs(i, &l.snapshot.items[i]) {
			values++
		}
	}
	return values
}

// observe adopts a snapshot, and handles what has changed since the previous one.
func (l *Link) observe(s snapshot) {
	p := &l.progress
	before := l.snapshot
	l.snapshot = s
	p.lostBefore = s.inbound.lostBefore

	if !l.started {
		// The first role is not a change of role, which would force a handshake even in a new cluster.
		l.started = true
		before.role = s.role
		if n := len(s.recent); n > 0 { // an earlier link may have handled these long ago
			l.messages = s.recent[n-1].number
		}
	}

	// lostBefore reveals a replacement that the incarnation does not: the link may have missed the commands between an
	// incarnation's retirement and its return; see [member.reconsider].
	replaced := p.incarnation != s.inbound.incarnation || before.inbound.lostBefore != p.lostBefore
	if p.incarnation != 0 && replaced {
		l.peerRestarted()
		before.inbound = inbound{} // the old positions do not apply to the new incarnation
	}
	p.incarnation = s.inbound.incarnation

	if s.role != before.role {
		// The timeouts, the hub's schedule and the restriction to own values all belong to the old role. The peer may
		// have had other neighbours, so a new handshake must find out which values it has.
		l.stopAwaiting()
		timerSendAll{}.apply(l)
		l.pacer = pacer{}
		p.synced = false
	}

	// Comparing parts rather than upTo also acknowledges a duplicate, whose sender may have missed the acknowledgement.
	if s.inbound.parts != before.inbound.parts {
		l.scheduleAck(before.inbound)
	}
	if before.role == peerIsHub && s.role == peerIsNeither {
		l.send(Outgoing{}) // the advert makes the old hub stop sending
	}
}

// scheduleAck schedules the acknowledgement of the values that have just arrived. A leaf gets it when a window closes.
func (l *Link) scheduleAck(before inbound) {
	in := l.snapshot.inbound
	beganEpoch := in.epoch != before.epoch && in.upTo > 0
	if beganEpoch || in.upTo > before.upTo {
		l.trace(actor.RecordState, actor.FactHas, 0, in.upTo)
	}

	// The next batch usually carries the acknowledgement, so the timer waits for at least a window. Further values do
	// not restart it, or a steady stream would postpone it forever.
	if !l.owesAck {
		l.owesAck = true
		l.env.SetTimer(timerAck{}, max(l.config.AckDelay, l.config.Window))
	}

	// A peer outside the tree does not retransmit, and a silent one would probably not get the report. The timer gives
	// reordered messages time to close the gap.
	reportsGaps := l.snapshot.role != peerIsNeither && !l.detector.silent()
	if reportsGaps && in.hasGap() && !l.gapPending {
		l.gapPending = true
		l.env.SetTimer(timerGap{}, gapTimeout)
	}
}

func (r received) apply(l *Link) {
	l.receiveTimes(r.body)
	l.receive(r.numbered)
}

// receive handles the ping, the pong, the versions and the acknowledgement in a message.
func (l *Link) receive(m numbered) {
	b := m.body
	p := &l.progress
	l.messages = m.number
	// A peer that sends while the link waits for it gets more pings before it is reported; see [detector.suspects].
	l.detector.heardLately = l.detector.awaiting

	if b.pingsLink() {
		// The pong leaves with the next message, at the latest at the end of [Link.Handle].
		l.next.Pong = b.Ping
		l.next.WantsVersions = max(l.next.WantsVersions, b.WantsVersions)
	}
	p.versions.merge(b.Versions)
	// An acknowledgement or a pong for an earlier incarnation refers to another history and another clock.
	if b.AckIncarnation == l.config.incarnation {
		l.receiveAck(b)
	}

	switch {
	case l.snapshot.role == peerIsNeither:
		// This peer gets no values, so there is nothing to resume.
	case l.detector.silent():
		// A pong would have ended the silence in receiveAck. If the peer has pinged, the reply can carry a ping without
		// an extra message.
		if l.next.Pong != 0 {
			l.ping() // only a pong proves that the peer can hear this node again
		}
	case b.WantsVersions != 0 && !p.synced:
		// The peer's version vector completes the handshake, so the link can send what the peer is missing.
		p.synced = true
		p.known = true
		if p.flight.mayBeQueued(fromMicros(b.Pong)) {
			l.ping() // the pong will show whether the values are lost
		} else {
			l.catchUp()
		}
	case l.snapshot.role == peerIsLeaf && l.pending():
		// A leaf gets its values when a window closes, and the batch timer may have stopped.
		l.env.Report(leafBehind)
	}
}

// receiveTimes handles the timestamps of a message. A leaf learns from them when the hub's windows close; a hub records
// when the leaf's message arrived.
func (l *Link) receiveTimes(b *Body) {
	if l.snapshot.role != peerIsHub {
		l.arrival = arrival{at: l.env.Now(), sentAt: b.SentAt}
		return
	}

	if b.Window > 0 { // a hub whose batch timer has stopped reports no window
		l.pacer.observeHub(l.env.Now(), fromMicros(b.SentAt), fromMicros(b.Closes), fromMicros(b.Window))
	}
	if b.ArrivedOf > 0 {
		l.pacer.observeArrival(fromMicros(b.ArrivedOf), fromMicros(b.Arrived))
	}
}

func (f flush) apply(l *Link) {
	if l.snapshot.role != peerIsLeaf {
		return // [Coordinator.Resync] sends a flush to any link, but only a leaf gets batches
	}
	// A silent leaf probably receives nothing, so its batches are spaced out: to every third window if the windows have
	// their full length, and to fewer of them if they are shorter.
	if l.detector.silent() && l.env.Now()-l.sentAt < l.config.Window*5/2 {
		return
	}

	l.sendPending()

	// If a batch has just left, it has carried the acknowledgement and the advert. Otherwise they go alone, because the
	// leaf expects its acknowledgement at the end of the window, and needs the advert to repair the tree.
	ackIsDue := f.acks && l.owesAck
	if !l.detector.silent() && (ackIsDue || l.snapshot.advert.Differs(l.advertised)) {
		l.send(Outgoing{})
	}
}

// These commands only deliver a snapshot, on which a step of [Link.Handle] acts.

func (update) apply(*Link)  {} // see scheduleBatch
func (check) apply(*Link)   {} // see handshakeIfNeeded
func (routing) apply(*Link) {} // see sendSignals

// sendSignals sends the router's probe and pong, if they are new.
func (l *Link) sendSignals() {
	s := l.signalled.Advance(l.snapshot.signals)
	if s == (route.Signals{}) {
		return
	}

	m := Outgoing{Ping: s.Probe, Pong: s.Pong}
	if s.Probe != 0 {
		m.HubSilent = 1
	}
	l.transmit(m)
}

func (timerBatch) apply(l *Link) {
	l.batchPending = false
	if l.snapshot.role == peerIsHub {
		l.sendPending()
	}
}

func (timerAck) apply(l *Link) {
	if l.owesAck {
		l.send(Outgoing{})
	}
}

func (timerGap) apply(l *Link) {
	l.gapPending = false
	if l.snapshot.inbound.hasGap() {
		l.send(Outgoing{Gap: 1})
	}
}

// pending reports whether there are values that the link may send.
func (l *Link) pending() bool {
	windowIsOpen := l.progress.synced && !l.progress.flight.full()
	return (windowIsOpen || l.detector.silent()) && l.progress.pending(l.snapshot.items)
}

// scheduleBatch sends the hub what it is missing, at the time that the pacer chooses.
func (l *Link) scheduleBatch() {
	if l.snapshot.role != peerIsHub || l.batchPending || !l.pending() {
		return
	}

	wait := l.pacer.wait(l.env.Now())
	if l.detector.silent() {
		// A silent hub may report no schedule, and without one the pacer would send every value immediately.
		wait = l.sentAt + l.config.Window - l.env.Now()
	}

	if wait > 0 {
		l.batchPending = true
		l.env.SetTimer(timerBatch{}, wait)
		return
	}
	l.sendPending()
}

// sendPending sends the values that the peer is missing. If a ping is due, it goes into the last message, so that the
// pong acknowledges everything.
func (l *Link) sendPending() {
	for more := l.pending(); more; {
		m := l.progress.next(l.snapshot.items, l.config.BatchBytes, l.config.MessageBytes)
		// Only positions that are new in this epoch are traced here. [Link.retransmit] traces a retransmission, but the
		// values that the catch-up after a handshake sends again are not traced as sent.
		if before := l.progress.sentMax; l.progress.sent > before {
			l.progress.sentMax = l.progress.sent
			l.trace(actor.RecordState, actor.FactSent, max(int64(before), m.First)+1, m.To)
		}
		l.sentAt = l.env.Now()
		// The send window does not apply to a silent peer, which may never acknowledge these messages.
		if !l.detector.silent() {
			l.progress.flight.add(l.sentAt, &m)
		}

		more = l.pending()
		if more {
			l.transmit(m) // unlike send, this leaves the ping and the pong for the last message
			continue
		}

		// A ping saves the separate message that timerRetry would send a silent peer, and its pong opens a full window.
		if l.detector.silent() || l.progress.flight.full() {
			l.ping()
		}
		l.send(m)
		l.awaitAck()
	}
}

// send sends m with the ping and the pong that are due.
func (l *Link) send(m Outgoing) {
	m.Ping = l.next.Ping
	m.Pong = l.next.Pong
	m.WantsVersions = l.next.WantsVersions
	l.next = Body{}

	if m.WantsVersions != 0 {
		m.setVersions(l.ownVersions.list(l.snapshot.items), l.config.MessageBytes)
	}
	l.transmit(m)
}

// transmit fills in the fields that are common to all messages, and sends m to the peer.
func (l *Link) transmit(m Outgoing) {
	now := l.env.Now()
	m.Incarnation = l.config.incarnation

	advert := &l.snapshot.advert
	m.Hub = int64(advert.Parent)
	m.Moves = advert.Version
	m.Path = advert.Path
	l.advertised = *advert

	// Every message carries the acknowledgement, so a delayed one no longer has to be sent by itself.
	in := &l.snapshot.inbound
	m.AckIncarnation = in.incarnation
	m.AckEpoch = in.epoch
	m.Ack = in.upTo
	if l.owesAck {
		l.owesAck = false
		l.env.StopTimer(timerAck{})
	}

	switch l.snapshot.role {
	case peerIsHub:
		// The hub chooses the length of its windows from Lead, and recognizes a late batch by Closes.
		m.SentAt = route.Stamp(now)
		m.Lead = l.pacer.lead().Microseconds()
		m.Closes = l.pacer.aim(now).Microseconds()
	case peerIsLeaf:
		// The leaf's pacer needs these times. It takes each arrival as a new sample, so each is reported only once.
		// An arrival travels only with the times of an open window, although the pacer would also accept it alone.
		m.SentAt = route.Stamp(now)
		m.Missing = advert.Missing
		m.Closes = l.snapshot.closes.Microseconds()
		m.Window = l.snapshot.window.Microseconds()
		if l.snapshot.window != 0 && l.arrival.sentAt != 0 {
			m.Arrived = l.arrival.at.Microseconds()
			m.ArrivedOf = l.arrival.sentAt
			l.arrival.sentAt = 0
		}
	}

	l.env.Send(MessageType, m)
}

func (l *Link) trace(kind actor.RecordKind, about string, first, last int64) {
	l.env.Trace(kind, actor.Fact{About: about, First: first, Last: last})
}
