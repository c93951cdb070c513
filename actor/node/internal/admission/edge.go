package admission

import (
	"cmp"
	"math"
	"slices"
	"time"

	"eddy/actor/node/wire"
)

// Node gives an [Edge] readings of the queues inside a node.
type Node interface {
	// Mailbox returns a reading of a queue that was passed to [Edge.AddRoute], except for the field Taken. The edge
	// does not keep the result.
	Mailbox(queue any) *Backlog
	// Watch completes that reading if the queue may hold up a message.
	Watch(*Backlog)
	// Shared returns the long queues to which any message may lead. The edge does not keep the slice.
	Shared(now time.Duration) []Backlog
}

// Cause is what holds up a message: the backlog of an actor, or the window of a type of request.
type Cause struct {
	Actor string
	Type  string
	Open  int // the number of requests of that type that are in progress
}

// Decision is what happens to a message.
type Decision uint8

// The decisions about a message.
const (
	Wait Decision = iota
	Admit
	Reject
	Behind // like Wait, but the message follows another one, so that the edge has nothing new to decide
	Closed // like Reject, but because of [Edge.Close]
)

// Never is the result of [Edge.Retry] if only a change in the node's queues can admit a message.
const Never = time.Duration(math.MaxInt64)

const (
	// MaxBytes limits the memory of the waiting messages, separately for clients and for all other senders. A single
	// message may be larger.
	MaxBytes = 32 << 20
	// maxSlowedBytes replaces MaxBytes at an edge that does not reject. It reads ahead only to find replies and peers'
	// messages.
	maxSlowedBytes = 1 << 20
)

// Edge holds the messages that a node has read, until its actors have room for them.
type Edge struct {
	node    Node
	timeout time.Duration // how long the node has for a client's request
	budget  time.Duration // see clock
	rejects bool
	closed  bool

	routes    []*Route
	mailboxes map[any]*mailbox
	shared    sharedQueues

	replies, peers lane
	clients        []*lane // one for each route if the edge rejects, and one for all other messages
	turns          []*lane // the result of clientsInTurn
	senders        map[string]sender
	length         int           // number of waiting messages
	slowAt         time.Duration // when requests last were limited, rejected or about to time out, or 0
	sharedHeldAt   time.Duration // when a shared queue last held up a message, or 0
	heardAt        time.Duration // when a reply or a peer's message was last read, or 0
	stalledAt      time.Duration // since when the node has not been reading its clients' requests as they come, or 0
	clientBytes    int
	standing       bool // a gate has caused a rejection since no client was last waiting
	serial         uint64
	slowServedAt   uint64   // like lane.servedAt, for all slow types of request
	admitted       [2]int64 // number of admitted messages from clients and from peers
	retry          time.Duration
}

// The indexes of Edge.admitted.
const (
	fromClient = 0
	fromPeer   = 1
)

// sender describes the waiting messages of one client or peer. They are all in one lane, so that they keep their order.
type sender struct {
	lane    *lane
	waiting int
}

// Route is a type of message that leads to one mailbox.
type Route struct {
	progress
	typ     string
	index   int
	mailbox *mailbox
	lane    *lane // for requests from clients
}

// mailbox is a queue to which routes lead.
type mailbox struct {
	queue    any
	gates    gates
	admitted [2]int64 // see Edge.admitted
}

// New returns an edge without routes.
func New(node Node) *Edge {
	return &Edge{
		node:      node,
		mailboxes: make(map[any]*mailbox),
		clients:   []*lane{{}},
		senders:   make(map[string]sender),
		retry:     Never,
	}
}

// AddRoute returns a new route to a queue. It may also be called after Start.
func (e *Edge) AddRoute(typ string, queue any) *Route {
	if e.mailboxes[queue] == nil {
		e.mailboxes[queue] = &mailbox{
			queue: queue,
			gates: gates{clients: gate{direct: true}, peers: gate{direct: true}},
		}
	}

	r := &Route{typ: typ, index: len(e.routes), mailbox: e.mailboxes[queue], lane: e.clients[0]}
	e.routes = append(e.routes, r)
	if e.rejects {
		e.giveOwnLane(r)
	}
	return r
}

// giveOwnLane prepares a route of a node that rejects requests.
func (e *Edge) giveOwnLane(r *Route) {
	r.mailbox.gates.clients.hasDeadline = true
	r.lane = &lane{}
	e.clients = append(e.clients, r.lane)
}

// Exempt removes the window of a route.
func (r *Route) Exempt() { r.window.state = exempt }

// IsRoute reports whether clients' messages have been admitted to a queue.
func (e *Edge) IsRoute(queue any) bool {
	return e.mailboxes[queue] != nil && e.mailboxes[queue].admitted[fromClient] > 0
}

// Start must be called once, before the first message. timeout is how long the node has for a client's request, and
// budget is the part of it before the request's deadline. rejects says whether the node knows that its clients have
// such a timeout.
func (e *Edge) Start(timeout, budget time.Duration, rejects bool) {
	const longest = 24 * time.Hour // keeps the arithmetic on times from overflowing
	e.timeout = min(max(timeout, time.Millisecond), longest)
	e.budget = min(budget, e.timeout)
	e.rejects = rejects

	if rejects {
		for _, r := range e.routes {
			e.giveOwnLane(r)
		}
	}
}

// clock holds what gates and windows need to know about the edge at one moment.
type clock struct {
	now      time.Duration
	timeout  time.Duration // how long the node has for a request
	admitted int64         // the number of messages that have passed the gate
	budget   time.Duration // the time from the reading of a request to its deadline
	isAlone  bool          // no peer or store has sent a message within the timeout
}

func (e *Edge) clock(now time.Duration, admitted int64) clock {
	return clock{
		now:      now,
		timeout:  e.timeout,
		admitted: admitted,
		budget:   e.budget,
		isAlone:  e.heardAt == 0 || now-e.heardAt >= e.timeout,
	}
}

// Close makes the edge reject all requests of clients, including those that are waiting.
func (e *Edge) Close() { e.closed = true }

// Len returns the number of waiting messages.
func (e *Edge) Len() int { return e.length }

// Bytes returns the size of the waiting messages.
func (e *Edge) Bytes() int { return e.clientBytes + e.replies.bytes + e.peers.bytes }

// IsFull reports whether the node must stop reading. It is valid after Next has returned Wait.
func (e *Edge) IsFull() bool {
	return max(e.clientBytes, e.replies.bytes+e.peers.bytes) > e.maxBytes()
}

func (e *Edge) maxBytes() int {
	if e.rejects {
		return MaxBytes
	}
	return maxSlowedBytes
}

// Retry returns when to call Next at the latest, after it has returned Wait. Next must also be called when an entry
// leaves a watched or shared queue, after a reply, and after Offer has returned [Wait].
func (e *Edge) Retry() time.Duration { return e.retry }

// Oldest returns when the node read the message that has waited longest, and what holds it up. There must be one.
func (e *Edge) Oldest() (read time.Duration, cause Cause) {
	read = Never
	consider := func(l *lane) {
		if !l.isEmpty() && l.first().Read < read {
			read = l.first().Read
			cause = l.cause
		}
	}

	consider(&e.replies)
	consider(&e.peers)
	for _, l := range e.clients {
		consider(l)
	}
	return read, cause
}

// Offer passes a message to the edge, and returns [Admit], [Closed], [Wait] or [Behind]. If the message has to wait,
// the edge keeps a copy.
func (e *Edge) Offer(m *Message, now time.Duration) Decision {
	l := e.laneOf(m)
	if !e.isForClients(l) {
		e.heardAt = now
	} else if e.closed && m.HasMsgID {
		return Closed
	} else if e.stalledAt > 0 {
		m.Read = e.stalledAt // It may have been in the pipe since then.
	}
	m.Since = m.Read

	isFirst := e.length == 0 || (l.isEmpty() && !e.isForClients(l))
	if isFirst && m.Read == now && e.passes(l, m, now) {
		e.admit(l, m, now)
		return Admit
	}

	isBehind := !l.isEmpty()
	hadGuests := l.guests > 0
	if l.cause == (Cause{}) && m.Route != nil {
		l.cause.Actor = e.node.Mailbox(m.Route.mailbox.queue).Actor
	}

	e.serial++
	m.serial = e.serial
	l.waiting.push(m)
	e.count(l, m, 1)

	hasGuests := l.guests > 0
	if isBehind && now < e.retry && !e.IsFull() && hadGuests == hasGuests {
		return Behind
	}
	return Wait
}

// laneOf returns the lane for a new message.
func (e *Edge) laneOf(m *Message) *lane {
	if len(e.senders) > 0 {
		if s, isWaiting := e.senders[m.Src]; isWaiting && (s.lane == &e.peers || !m.HasInReplyTo) {
			return s.lane
		}
	}

	switch {
	case m.HasInReplyTo:
		return &e.replies
	case !wire.IsClient(m.Src):
		return &e.peers
	case m.Route == nil:
		return e.clients[0]
	}
	return m.Route.lane
}

func (e *Edge) isForClients(l *lane) bool { return l != &e.replies && l != &e.peers }

// count counts a message that enters a lane (1) or leaves it (-1).
func (e *Edge) count(l *lane, m *Message, change int) {
	e.length += change
	l.bytes += change * m.size()
	if e.isForClients(l) {
		e.clientBytes += change * m.size()
		if m.Route != nil && m.Route.lane != l {
			l.guests += change
		}
	}

	tracksSender := l == &e.peers || (e.rejects && l != &e.replies)
	if tracksSender {
		if waiting := e.senders[m.Src].waiting + change; waiting > 0 {
			e.senders[m.Src] = sender{l, waiting}
		} else {
			delete(e.senders, m.Src)
		}
	}

	if e.clientBytes < MaxBytes/2 {
		e.stalledAt = 0
	}
	if l.isEmpty() {
		l.rejecting = false
	}
	if e.clientBytes <= 0 {
		e.standing = false
	}
}

// Next moves a waiting message to m if it is admitted or rejected now. For a rejection, it also returns the cause.
func (e *Edge) Next(m *Message, now time.Duration) (Decision, Cause) {
	e.retry = Never
	if e.length == 0 {
		return Wait, Cause{}
	}

	if e.takeFrom(&e.replies, m, now) || e.takeFrom(&e.peers, m, now) {
		return Admit, Cause{}
	}

	if l := e.expired(now); l != nil {
		l.rejecting = true
		e.standing = e.standing || l.cause.Type == ""
		e.slowAt = now

		l.waiting.pop(m)
		e.count(l, m, -1)
		if e.closed {
			return Closed, Cause{}
		}
		return Reject, l.cause
	}

	for _, l := range e.clientsInTurn(now) {
		turn := e.lastTurn(l) // This depends on the first message, which takeFrom removes.
		if e.takeFrom(l, m, now) {
			e.serial++
			*turn = e.serial
			return Admit, Cause{}
		}
	}
	return Wait, Cause{}
}

// clientsInTurn returns the clients' lanes that have messages, in the order in which their first messages arrived.
// Under overload, each type of request that finishes quickly gets its own turn instead, so that a frequent type does
// not shut it out. The slow types share one turn, in the order of their expiry, because a rare one could otherwise take
// all of the node's time.
func (e *Edge) clientsInTurn(now time.Duration) []*lane {
	lanes := e.turns[:0]
	takeTurns := e.standing
	for _, l := range e.clients {
		if !l.isEmpty() {
			lanes = append(lanes, l)
			takeTurns = takeTurns || now-l.first().Read > e.timeout/4
		}
	}
	e.turns = lanes

	slices.SortFunc(lanes, func(a, b *lane) int {
		x, y := a.first(), b.first()
		byArrival := cmp.Compare(x.serial, y.serial)
		if !takeTurns {
			return byArrival
		}

		byTurn := cmp.Compare(*e.lastTurn(a), *e.lastTurn(b))
		byExpiry := cmp.Compare(e.expiry(a, x), e.expiry(b, y))
		return cmp.Or(byTurn, byExpiry, byArrival)
	})
	return lanes
}

// Each of these constants is the n of a fraction 1/n.
const (
	slowDivisor         = 64 // types of request that take more than this fraction of the timeout share one turn
	standingWaitDivisor = 4  // in a standing queue, a request waits for at most this fraction of the timeout
	minWaitDivisor      = 16 // every request may wait for this fraction of the timeout
	marginDivisor       = 16 // the expected latency of a request gets this fraction as a margin
)

// lastTurn returns the variable that records when a lane last had its turn. The lane must not be empty.
func (e *Edge) lastTurn(l *lane) *uint64 {
	if r := l.first().Route; r != nil && r.expectedLatency(e.timeout) > e.timeout/slowDivisor {
		return &e.slowServedAt
	}
	return &l.servedAt
}

// takeFrom moves the first message of a lane to m if it can be admitted.
func (e *Edge) takeFrom(l *lane, m *Message, now time.Duration) bool {
	if l.isEmpty() || !e.passes(l, l.first(), now) {
		return false
	}

	l.front().pop(m)
	e.count(l, m, -1)
	e.admit(l, m, now)

	if !e.isForClients(l) || !m.HasMsgID {
		m.Since = now // No client is waiting for it.
	}
	if !e.rejects && !l.isEmpty() {
		l.first().Since = now // A request must not time out only because the node has read ahead.
	}
	return true
}

// expired returns a lane whose first waiting message must be rejected, or nil.
func (e *Edge) expired(now time.Duration) *lane {
	if !e.rejects && !e.closed {
		return nil
	}

	var largest *lane
	switch {
	case e.clientBytes <= MaxBytes:
	case e.standing || !e.clock(now, 0).isAlone:
		largest = slices.MaxFunc(e.clients, func(a, b *lane) int { return a.bytes - b.bytes })
	case e.stalledAt == 0: // Nothing has to overtake the rest of a large burst, so it can wait in the pipe.
		e.stalledAt = max(now, 1)
	}

	for _, l := range e.clients {
		for l.waiting.length > 0 {
			m := l.waiting.first()
			expiry := e.expiry(l, m)
			mustFreeMemory := l == largest && l.waiting.length+l.overdue.length > 1
			if !e.closed && now <= expiry && !mustFreeMemory {
				e.retry = min(e.retry, expiry+1)
				break
			}

			if m.HasMsgID && m.Route != nil {
				return l
			}
			// This message cannot be rejected, so it waits until it is admitted.
			var kept Message
			l.waiting.pop(&kept)
			l.overdue.push(&kept)
		}
	}
	return nil
}

// expiry returns until when a client's request may wait. A burst may use the whole timeout, but a standing queue only
// adds latency.
func (e *Edge) expiry(l *lane, m *Message) time.Duration {
	wait := e.budget
	if m.Route != nil {
		latency := m.Route.expectedLatency(e.timeout)
		wait -= latency + latency/marginDivisor
	}

	// Behind a tight limit, all requests could otherwise keep being admitted just before their deadlines, and fail.
	hasTightLimit := m.Route != nil && m.Route.window.state > cautious
	if e.standing || l.rejecting || hasTightLimit {
		wait = min(wait, e.timeout/standingWaitDivisor)
	}
	return m.Read + max(wait, e.timeout/minWaitDivisor)
}

// passes reports whether the first message of a lane may enter. If not, it notes the cause and the time of the retry.
func (e *Edge) passes(l *lane, m *Message, now time.Duration) bool {
	r := m.Route
	if r == nil {
		return true
	}
	hold := func(cause Cause, retry time.Duration) bool {
		l.cause = cause
		e.retry = min(e.retry, retry)
		return false
	}

	b := e.node.Mailbox(r.mailbox.queue)
	from := e.classOf(l)
	c := e.clock(now, r.mailbox.admitted[from])
	limit := e.limitOf(r.mailbox, b, from, c)
	if b.Full || b.Length >= limit {
		e.node.Watch(b)
	}

	if b.Full {
		return hold(Cause{Actor: b.Actor}, Never)
	}
	if m.HasInReplyTo {
		return true
	}

	if ok, retry := r.mailbox.gates.passes(from, b, limit, c); !ok {
		sharedLowersLimit := e.rejects && from == fromClient && e.isHeldByShared(now)
		if sharedLowersLimit && l.cause.Actor != "" {
			return hold(l.cause, retry) // The limit is low only because of the shared queue.
		}
		return hold(Cause{Actor: b.Actor}, retry)
	}

	if q, retry := e.closedQueue(from, r, now); q != nil {
		e.sharedHeldAt = now
		return hold(Cause{Actor: q.Actor}, retry)
	}

	// If the requests in progress wait for no peer or store, they may wait for a guest, such as the release of a lock.
	if e.hasTicket(from, m) && (l.guests == 0 || !c.isAlone) {
		if ok, retry := r.passes(c, l.rejecting, e.standing); !ok {
			e.slowAt = now
			return hold(Cause{Type: r.typ, Open: r.open}, retry)
		}
	}
	return true
}

// isHeldByShared reports whether a shared queue has recently held up a message.
func (e *Edge) isHeldByShared(now time.Duration) bool {
	return e.sharedHeldAt > 0 && now-e.sharedHeldAt < initialPatience
}

func (e *Edge) classOf(l *lane) int {
	if !e.isForClients(l) {
		return fromPeer
	}
	return fromClient
}

func (e *Edge) hasTicket(from int, m *Message) bool {
	return e.rejects && from == fromClient && m.HasMsgID
}

// limitOf returns the length at which the mailbox of a route holds up a message.
func (e *Edge) limitOf(box *mailbox, b *Backlog, from int, c clock) int {
	switch {
	case from == fromPeer && e.rejects: // Half of a large mailbox remains for the messages of other actors.
		return max(b.Capacity/2, box.gates.meter.room+peerRoom, MinRoom+peerRoom)
	case from == fromPeer:
		return b.Capacity + peerRoom
	case e.rejects:
		limit := box.gates.meter.shortLimit(b, c)
		if e.isHeldByShared(c.now) { // What waits here will add to that backlog.
			limit = min(limit, max(box.gates.meter.room, 2*minSlowRoom))
		}
		return limit
	}
	return b.Capacity
}

// admit counts a message that passes has just allowed.
func (e *Edge) admit(l *lane, m *Message, now time.Duration) {
	r := m.Route
	if r == nil || m.HasInReplyTo {
		return
	}

	from := e.classOf(l)
	e.admitted[from]++
	r.mailbox.admitted[from]++
	if e.hasTicket(from, m) {
		m.Ticket = r.admit(r.index, m.Since, e.clock(now, 0))
	}
}

// Replied tells the edge about a reply.
func (e *Edge) Replied(reply Reply) {
	c := e.clock(reply.At, 0)
	t := reply.Ticket
	if t == (Ticket{}) {
		for _, r := range e.routes {
			r.advance(c)
			r.current.late++
		}
		return
	}

	r := e.routes[t.route-1]
	latency := reply.At - t.admitted
	// If the request has waited in a queue, the next one will take longer in proportion to those in progress.
	next := latency / time.Duration(t.open) * time.Duration(r.open)
	tookLong := r.window.state != exempt && latency > e.timeout/4
	if tookLong && (max(latency, next) >= e.budget || e.IsSlow(reply.At)) {
		e.slowAt = reply.At
	}

	r.replied(reply, c)
}

// IsSlow reports whether requests have recently been limited, rejected or about to time out.
func (e *Edge) IsSlow(now time.Duration) bool { return e.slowAt > 0 && now-e.slowAt < e.timeout }

// Open returns the number of clients' requests that are in progress and have not timed out, and how many of those do
// not wait on purpose.
func (e *Edge) Open(now time.Duration) (all, working int) {
	for _, r := range e.routes {
		r.advance(e.clock(now, 0))
		if now > r.expires {
			continue
		}

		all += r.open
		if r.window.state != exempt {
			working += r.open
		}
	}
	return all, working
}

// ForgetRequests must be called if some replies could not be passed to Replied.
func (e *Edge) ForgetRequests() {
	for _, r := range e.routes {
		r.open = 0
		r.cohorts = [epochs]int{}
	}
}
