package relay

import (
	"time"

	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/link"
)

// Link is the state machine of a link actor for all strategies except paced. It selects the values that go to its
// peer and decides when to send them. Its sender tracks the acknowledgements and retransmits.
type Link struct {
	env    Env
	config *Config `eddy:"-"`
	role   Role
	sender sender

	// Invariant: the peer has each value before selected that the link carries, or the sender holds it, or the
	// comparison covers it. Later values wait in the log, and cost the link no memory.
	selected int
	logLen   int // length of the log in the last command

	comparison   comparison
	identified   bool // a message has shown an incarnation of the peer; queries wait for that
	unsure       bool // the peer may be missing any value, so a comparison of the whole log is due
	challenging  bool // the last frame came from an incarnation that has not proven itself
	peerRestarts int  // see [Resync]
	auditUpTo    int  // see [Resync]

	idle         bool // nothing was sent in the last interval, so the next value is sent immediately
	batchPending bool // timerBatch is set

	waiting      bool // the link expects a reply, and no message has arrived since waitingSince
	waitingSince time.Duration
	silent       bool // the link has reported PeerSilent, but not yet PeerBack
}

// silentAfter is how long a reply must be overdue before the link reports its peer as silent.
const silentAfter = 3 * time.Second

// cost returns the bytes that a value takes of a sender's capacity, including its entries in the queues.
func cost(value []byte) int { return len(value) + 64 }

// sender sends values to a peer and tracks their acknowledgements. It is implemented by [cumulative] and [each].
type sender interface {
	// enqueue queues a value. For the argument returned, see [Returned].
	enqueue(value []byte, returned bool)
	// full reports whether further values must wait for acknowledgements.
	full() bool
	// awaitsReply reports whether the peer has yet to acknowledge a message.
	awaitsReply() bool
	// peerRestarted is called before a comparison that covers all values that have been queued. It must request a
	// message from the peer's current incarnation: the [RestartDetector] may have seen a late message, and would
	// otherwise overlook further ones.
	peerRestarted()
	// pending reports whether any values are queued.
	pending() bool
	// flush sends the queued values. interval is the length of the batch interval that has just ended, or 0.
	flush(interval time.Duration)
	// maxDelay returns how long queued values can be held back without delaying their arrival at other nodes.
	maxDelay() time.Duration
	// roundTrip returns how long a reply usually takes at most, or 0 if that is not known.
	roundTrip() time.Duration
	// handshake announces this node to the peer.
	handshake()
	view() string
}

// NewLink returns a link. The incarnation is a random number from 1 to [link.IncarnationMax].
func NewLink(env Env, config *Config, incarnation int64, restarted bool) *Link {
	incarnation += comparesBase
	l := &Link{
		env:        env,
		config:     config,
		role:       config.Role,
		selected:   config.Restored,
		idle:       true,
		unsure:     restarted,
		comparison: comparison{env: env, config: config, lastID: incarnation},
	}

	if config.Ack == AckCumulative {
		l.sender = newCumulative(env, config, incarnation)
	} else {
		l.sender = newEach(env, config, incarnation)
	}
	l.comparison.sender = l.sender

	if l.role.used(config.Rules) {
		l.comparison.start(config.Restored, false)
	}
	return l
}

// Handle implements [link.Machine].
func (l *Link) Handle(command Command) {
	command.apply(l)
	l.detectSilence()
}

// View implements [link.Machine].
func (l *Link) View() string { return l.sender.view() }

// InFlight implements [link.FlightCounter]. Values have numbers only if acknowledgements are cumulative.
func (l *Link) InFlight() int {
	if connection := l.Connection(); connection != nil {
		return connection.InFlight()
	}
	return 0
}

// Connection returns the link's reliable connection, or nil unless acknowledgements are cumulative.
func (l *Link) Connection() *link.Link {
	if s, ok := l.sender.(*cumulative); ok {
		return s.endpoint.Link
	}
	return nil
}

func (m Offer) apply(l *Link) {
	l.selectFrom(m.Log)
	l.flushIfDue()
}

func (m BatchDue) apply(l *Link) {
	l.selectFrom(m.Log)
	l.idle = !l.sender.pending()
	if !l.idle {
		l.sender.flush(l.role.Interval)
	}
}

func (m Handshake) apply(l *Link) {
	if l.role.used(l.config.Rules) {
		l.sender.handshake()
	}
	Offer(m).apply(l)
}

func (m Resync) apply(l *Link) {
	if l.role != m.Role { // values may have been skipped under the old role
		l.role = m.Role
		l.unsure = l.unsure || l.role.used(l.config.Rules)
	}
	if l.peerRestarts != m.PeerRestarts {
		l.peerRestarts = m.PeerRestarts
		l.unsure = true
		l.sender.peerRestarted()
	}
	l.auditUpTo = m.AuditUpTo

	if m.Greet {
		Handshake{m.Log}.apply(l)
	} else {
		Offer{m.Log}.apply(l)
	}
}

func (m ReceivedFrame) apply(l *Link) {
	l.noteContact()

	r := l.sender.(*cumulative).receive(&m.Frame)
	if r.Present {
		l.identified = true
	}
	l.unsure = l.unsure || r.Lost
	l.challenging = !r.Present

	Offer{m.Log}.apply(l)
}

func (m ReceivedBatch) apply(l *Link) {
	l.noteContact()

	l.sender.(*each).receive(m)
	if m.SenderID != 0 {
		l.identified = true
	}

	Offer{m.Log}.apply(l)
}

func (m ReceivedSummary) apply(l *Link) {
	l.noteContact()
	l.challenging = false
	l.comparison.receive(m, l.carries)
	Offer{m.Log}.apply(l)
}

func (timerRetryQuery) apply(l *Link) { l.comparison.sendQuery(l.logLen) }

func (timerSecondPass) apply(l *Link) {
	l.comparison.startPass(true, wholeLog)
	l.comparison.sendQuery(l.logLen)
}

func (timerBatch) apply(l *Link) {
	l.batchPending = false
	if l.sender.pending() {
		l.sender.flush(0)
	}
}

// carries reports whether the strategy sends the peer the values of an origin.
func (l *Link) carries(from set.Origin) bool {
	return from.Link != l.config.Index && l.role.Carries(l.config.Rules, from)
}

// selectFrom queues the values that a comparison has found missing, and the new values that the link carries, as far as
// the sender has capacity.
func (l *Link) selectFrom(log set.Log) {
	l.logLen = log.Len()
	l.compare()

	c := &l.comparison
	for ; len(c.missing) > 0 && !l.sender.full(); c.missing = c.missing[1:] {
		i := int(c.missing[0])
		l.sender.enqueue(log.At(i), !l.carries(log.Origin(i)))
	}
	if len(c.missing) == 0 {
		c.missing = nil // Let the garbage collector free the array.
	}

	for ; l.selected < log.Len() && !l.sender.full(); l.selected++ {
		if l.carries(log.Origin(l.selected)) {
			l.sender.enqueue(log.At(l.selected), false)
		}
	}
}

// compare starts a comparison if one is due, and sends its next query.
func (l *Link) compare() {
	c := &l.comparison
	switch {
	case l.unsure:
		l.unsure = false
		l.selected = l.logLen
		c.start(l.logLen, l.peerRestarts > 0)
	case l.auditUpTo > c.upTo && c.finished():
		c.audit(l.auditUpTo)
	}

	switch {
	case !c.querying():
	case !l.identified:
		l.sender.handshake()
	case c.sends == 0 && l.challenging:
		c.retryLater() // the proof will start the comparison again, unless the frame was only late
	case c.sends == 0:
		c.sendQuery(l.logLen)
	}
}

// flushIfDue sends the queued values, unless they should wait for the end of the interval or for timerBatch.
func (l *Link) flushIfDue() {
	waitsForInterval := l.role.Interval > 0 && !l.idle
	if !l.sender.pending() || waitsForInterval {
		return
	}

	if l.role.Interval == 0 && l.config.Rules.Batches {
		if slack := l.sender.maxDelay(); slack > 0 {
			if !l.batchPending {
				l.batchPending = true
				l.env.SetTimer(timerBatch{}, slack)
			}
			return
		}
	}

	l.idle = false
	l.sender.flush(0)
}

// noteContact records that a message from the peer has arrived.
func (l *Link) noteContact() {
	l.waiting = false
	if l.silent {
		l.silent = false
		l.env.Report(PeerBack)
	}
}

// detectSilence reports a peer that does not reply. It needs no timer, because a link that waits also retransmits.
func (l *Link) detectSilence() {
	switch now := l.env.Now(); {
	case !l.sender.awaitsReply() && !l.comparison.querying():
		l.waiting = false
	case !l.waiting:
		l.waiting = true
		l.waitingSince = now
	case !l.silent && now-l.waitingSince >= l.config.AckDelay+silentAfter:
		l.silent = true
		l.env.Report(PeerSilent)
	}
}
