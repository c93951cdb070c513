package admission

import (
	"cmp"
	"math"
	"slices"
	"time"

	"eddy/actor/node/wire"
)

// Node gives a [Controller] readings of the queues inside a node.
type Node interface {
	// Mailbox returns a reading of a queue that was passed to [Controller.AddRoute], except for the field Taken. The
	// controller does not keep the result.
	Mailbox(queue any) *Backlog
	// Watch completes that reading if the queue may hold up a message.
	Watch(*Backlog)
	// Shared returns the long queues to which any message may lead. The controller does not keep the slice.
	Shared(now time.Duration) []Backlog
	// CollectReplies brings [Quota.Open] up to date, and reports whether the output holds up further replies.
	CollectReplies() (isOutputBlocked bool)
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
	Behind // like Wait, but the message follows another one, so that the controller has nothing new to decide
	Closed // like Reject, but because of [Controller.Close]
)

// Never is the result of [Controller.Retry] if only a change in the node's queues can admit a message.
const Never = time.Duration(math.MaxInt64)

const (
	// maxBytes limits the memory of the waiting messages, separately for clients and for all other senders. A single
	// message may be larger.
	maxBytes = 32 << 20
	// maxSlowedBytes replaces maxBytes in a controller that does not reject. It reads ahead only to find replies and
	// peers' messages.
	maxSlowedBytes = 1 << 20
)

// Controller holds the messages that a node has read, until its actors have capacity for them.
type Controller struct {
	node    Node
	timeout time.Duration // how long the node has for a client's request
	budget  time.Duration // see clock
	rejects bool
	closed  bool

	hasDeadlines bool // see Start

	routes    []*Route
	mailboxes map[any]*mailbox
	shared    sharedQueues

	replies, peers lane
	clients        []*lane // one for each route if the controller rejects, and one for all other messages
	turns          []*lane // the result of clientsInTurn
	senders        map[string]sender
	length         int           // number of waiting messages
	slowAt         time.Duration // when requests last were limited, rejected or about to time out, or 0
	sharedHeldAt   time.Duration // when a shared queue last held up a message, or 0
	peerReadAt     time.Duration // when a reply or a peer's message was last read, or 0
	stalledAt      time.Duration // since when the node has not been reading its clients' requests as they come, or 0
	clientBytes    int
	standing       bool // a gate has caused a rejection since no client was last waiting
	serial         uint64
	slowServedAt   uint64   // like lane.servedAt, for all slow types of request
	admitted       [2]int64 // number of admitted messages from clients and from peers
	retry          time.Duration
}

// The indexes of Controller.admitted.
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
	lane    *lane  // for requests from clients
	quota   *Quota // nil if the route has none
}

// mailbox is a queue to which routes lead.
type mailbox struct {
	queue    any
	gates    gates
	admitted [2]int64 // see Controller.admitted
}

// New returns a controller without routes.
func New(node Node) *Controller {
	return &Controller{
		node:      node,
		mailboxes: make(map[any]*mailbox),
		clients:   []*lane{{}},
		senders:   make(map[string]sender),
		retry:     Never,
	}
}

// AddRoute returns a new route to a queue. It may also be called after Start.
func (ctl *Controller) AddRoute(typ string, queue any) *Route {
	if ctl.mailboxes[queue] == nil {
		// A gate's state describes a queue, so all routes to one mailbox share its gates.
		ctl.mailboxes[queue] = &mailbox{
			queue: queue,
			gates: gates{clients: gate{direct: true}, peers: gate{direct: true}},
		}
	}

	r := &Route{typ: typ, index: len(ctl.routes), mailbox: ctl.mailboxes[queue], lane: ctl.clients[0]}
	ctl.routes = append(ctl.routes, r)
	if ctl.rejects { // Start has done this for the routes before it.
		ctl.giveOwnLane(r)
	}
	return r
}

// giveOwnLane prepares a route of a node that rejects requests.
func (ctl *Controller) giveOwnLane(r *Route) {
	r.mailbox.gates.clients.hasDeadline = true
	r.lane = &lane{}
	ctl.clients = append(ctl.clients, r.lane)
}

// Exempt removes the window of a route.
func (r *Route) Exempt() { r.window.state = exempt }

// IsRoute reports whether clients' messages have been admitted to a queue.
func (ctl *Controller) IsRoute(queue any) bool {
	return ctl.mailboxes[queue] != nil && ctl.mailboxes[queue].admitted[fromClient] > 0
}

// Start must be called once, before the first message. timeout is how long the node has for a client's request, and
// budget is the part of it before the request's deadline, or longer if requests have no deadlines. rejects says whether
// the node knows that its clients have such a timeout.
func (ctl *Controller) Start(timeout, budget time.Duration, rejects bool) {
	const longest = 24 * time.Hour // keeps the arithmetic on times from overflowing
	ctl.hasDeadlines = budget <= timeout
	ctl.timeout = min(max(timeout, time.Millisecond), longest)
	ctl.budget = min(budget, ctl.timeout)
	ctl.rejects = rejects

	if rejects {
		for _, r := range ctl.routes {
			ctl.giveOwnLane(r)
		}
	}
}

// clock holds what gates and windows need to know about the controller at one moment.
type clock struct {
	now      time.Duration
	timeout  time.Duration // how long the node has for a request
	admitted int64         // the number of messages that have passed the gate
	budget   time.Duration // the time from the reading of a request to its deadline
	isAlone  bool          // no peer or store has sent a message within the timeout
}

func (ctl *Controller) clock(now time.Duration, admitted int64) clock {
	return clock{
		now:      now,
		timeout:  ctl.timeout,
		admitted: admitted,
		budget:   ctl.budget,
		isAlone:  ctl.peerReadAt == 0 || now-ctl.peerReadAt >= ctl.timeout,
	}
}

// Close makes the controller reject all requests of clients, including those that are waiting.
func (ctl *Controller) Close() { ctl.closed = true }

// Len returns the number of waiting messages.
func (ctl *Controller) Len() int { return ctl.length }

// Bytes returns the size of the waiting messages.
func (ctl *Controller) Bytes() int { return ctl.clientBytes + ctl.replies.bytes + ctl.peers.bytes }

// IsFull reports whether the node must stop reading. It is valid after Next has returned Wait.
func (ctl *Controller) IsFull() bool {
	return max(ctl.clientBytes, ctl.replies.bytes+ctl.peers.bytes) > ctl.maxBytes()
}

func (ctl *Controller) maxBytes() int {
	if ctl.rejects {
		return maxBytes
	}
	return maxSlowedBytes
}

// Retry returns when to call Next at the latest, after it has returned Wait. Next must also be called when an entry
// leaves a watched or shared queue, after a reply, and after Offer has returned [Wait].
func (ctl *Controller) Retry() time.Duration { return ctl.retry }

// Oldest returns when the node read the message that has waited longest, and what holds it up. There must be one.
func (ctl *Controller) Oldest() (read time.Duration, cause Cause) {
	read = Never
	consider := func(l *lane) {
		if !l.isEmpty() && l.first().Read < read { // A lane is in the order of arrival.
			read = l.first().Read
			cause = l.cause
		}
	}

	consider(&ctl.replies)
	consider(&ctl.peers)
	for _, l := range ctl.clients {
		consider(l)
	}
	return read, cause
}

// Offer passes a message to the controller, and returns [Admit], [Closed], [Wait] or [Behind]. If the message has to
// wait, the controller keeps a copy.
func (ctl *Controller) Offer(m *Message, now time.Duration) Decision {
	// Replies and peers' messages are never rejected, even after Close, and neither is a message without a msg_id,
	// whose sender could not be notified.
	l := ctl.laneOf(m)
	if !ctl.isForClients(l) {
		ctl.peerReadAt = now
	} else if ctl.closed && m.HasMsgID {
		return Closed
	} else if ctl.stalledAt > 0 {
		m.Read = ctl.stalledAt // It may have been in the pipe since then.
	}
	m.Since = m.Read

	// The usual message passes without being queued. Replies and peers' messages may overtake waiting clients, but not
	// their own lane. A message that has already waited, for init or in the pipe, may have expired, so it is left to
	// Next.
	isFirst := ctl.length == 0 || (l.isEmpty() && !ctl.isForClients(l))
	if isFirst && m.Read == now && ctl.passes(l, m, now) {
		ctl.admit(l, m, now)
		return Admit
	}

	isBehind := !l.isEmpty()
	hadGuests := l.guests > 0
	if l.cause == (Cause{}) && m.Route != nil {
		// The message may be rejected before passes has examined it, and the error must name a cause.
		l.cause.Actor = ctl.node.Mailbox(m.Route.mailbox.queue).Actor
	}

	ctl.serial++
	m.serial = ctl.serial
	l.waiting.push(m)
	ctl.count(l, m, 1)

	// Only the first message of a lane is examined, so a later one saves the caller a call of Next. That does not hold
	// if a retry is due, if memory must be freed, or if this is the lane's first guest, which may lift the window; see
	// passes.
	hasGuests := l.guests > 0
	if isBehind && now < ctl.retry && !ctl.IsFull() && hadGuests == hasGuests {
		return Behind
	}
	return Wait
}

// laneOf returns the lane for a new message.
func (ctl *Controller) laneOf(m *Message) *lane {
	// A message follows the waiting ones of its sender, whatever its type, so that they keep their order. A peer's
	// reply does so too.
	if len(ctl.senders) > 0 {
		if s, isWaiting := ctl.senders[m.Src]; isWaiting && (s.lane == &ctl.peers || !m.HasInReplyTo) {
			return s.lane
		}
	}

	switch {
	case m.HasInReplyTo:
		return &ctl.replies
	case !wire.IsClient(m.Src):
		return &ctl.peers
	case m.Route == nil:
		return ctl.clients[0]
	}
	return m.Route.lane
}

func (ctl *Controller) isForClients(l *lane) bool { return l != &ctl.replies && l != &ctl.peers }

// count counts a message that enters a lane (1) or leaves it (-1).
func (ctl *Controller) count(l *lane, m *Message, change int) {
	ctl.length += change
	l.bytes += change * m.size()
	if ctl.isForClients(l) {
		ctl.clientBytes += change * m.size()
		// laneOf has put such a message behind an earlier one of its sender.
		if m.Route != nil && m.Route.lane != l {
			l.guests += change
		}
	}

	// In a controller that does not reject, all clients share one lane, which already keeps their order.
	tracksSender := l == &ctl.peers || (ctl.rejects && l != &ctl.replies)
	if tracksSender {
		if waiting := ctl.senders[m.Src].waiting + change; waiting > 0 {
			ctl.senders[m.Src] = sender{l, waiting}
		} else {
			delete(ctl.senders, m.Src)
		}
	}

	// With half of the memory free, the node is taken to have caught up with its pipe.
	if ctl.clientBytes < maxBytes/2 {
		ctl.stalledAt = 0
	}
	// The shorter waits that follow a rejection last until the queue has emptied; see expiry.
	if l.isEmpty() {
		l.rejecting = false
	}
	if ctl.clientBytes <= 0 {
		ctl.standing = false
	}
}

// Next moves a waiting message to m if it is admitted or rejected now. For a rejection, it also returns the cause.
func (ctl *Controller) Next(m *Message, now time.Duration) (Decision, Cause) {
	ctl.retry = Never
	if ctl.length == 0 {
		return Wait, Cause{}
	}

	// Replies and peers' messages go first. If they waited behind the requests of clients, an overloaded node could not
	// finish even the requests that it has admitted.
	if ctl.takeFrom(&ctl.replies, m, now) || ctl.takeFrom(&ctl.peers, m, now) {
		return Admit, Cause{}
	}

	// Rejections precede admissions, so that the actors spend no time on a request that would miss its deadline.
	if l := ctl.expired(now); l != nil {
		l.rejecting = true
		// A cause without a type is a gate, which has measured a queue. A window only infers one.
		ctl.standing = ctl.standing || l.cause.Type == ""
		ctl.slowAt = now

		l.waiting.pop(m)
		ctl.count(l, m, -1)
		if ctl.closed {
			return Closed, Cause{}
		}
		return Reject, l.cause
	}

	// A lane whose first message is held up does not hold up the other lanes.
	for _, l := range ctl.clientsInTurn(now) {
		turn := ctl.lastTurn(l) // This depends on the first message, which takeFrom removes.
		if ctl.takeFrom(l, m, now) {
			ctl.serial++
			*turn = ctl.serial
			return Admit, Cause{}
		}
	}
	return Wait, Cause{}
}

// clientsInTurn returns the clients' lanes that have messages, in the order in which their first messages arrived.
// Under overload, each type of request that finishes quickly gets its own turn instead, so that a frequent type does
// not shut it out. The slow types share one turn, in the order of their expiry, because a rare one could otherwise take
// all of the node's time.
func (ctl *Controller) clientsInTurn(now time.Duration) []*lane {
	lanes := ctl.turns[:0]
	takeTurns := ctl.standing
	for _, l := range ctl.clients {
		if !l.isEmpty() {
			lanes = append(lanes, l)
			// A long wait shows an overload before there has been a rejection.
			takeTurns = takeTurns || now-l.first().Read > ctl.timeout/4
		}
	}
	ctl.turns = lanes

	slices.SortFunc(lanes, func(a, b *lane) int {
		x, y := a.first(), b.first()
		byArrival := cmp.Compare(x.serial, y.serial)
		if !takeTurns {
			return byArrival
		}

		byTurn := cmp.Compare(*ctl.lastTurn(a), *ctl.lastTurn(b))
		byExpiry := cmp.Compare(ctl.expiry(a, x), ctl.expiry(b, y))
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
func (ctl *Controller) lastTurn(l *lane) *uint64 {
	if r := l.first().Route; r != nil && r.expectedLatency(ctl.timeout) > ctl.timeout/slowDivisor {
		return &ctl.slowServedAt
	}
	return &l.servedAt
}

// takeFrom moves the first message of a lane to m if it can be admitted.
func (ctl *Controller) takeFrom(l *lane, m *Message, now time.Duration) bool {
	if l.isEmpty() || !ctl.passes(l, l.first(), now) {
		return false
	}

	l.front().pop(m)
	ctl.count(l, m, -1)
	ctl.admit(l, m, now)

	if !ctl.isForClients(l) || !m.HasMsgID {
		m.Since = now // No client is waiting for it.
	}
	if !ctl.rejects && !l.isEmpty() {
		l.first().Since = now // A request must not time out only because the node has read ahead.
	}
	return true
}

// expired returns a lane whose first waiting message must be rejected, or nil.
func (ctl *Controller) expired(now time.Duration) *lane {
	if !ctl.rejects && !ctl.closed {
		// The clients have no known timeouts, so their requests may wait for any time.
		return nil
	}

	// When the clients' messages exceed their memory, the node must either reject some or stop reading.
	var largest *lane
	switch {
	case ctl.clientBytes <= maxBytes:
	case ctl.standing || !ctl.clock(now, 0).isAlone:
		// The overload is no mere burst, or the node must go on reading to get the messages of its peers and stores.
		largest = slices.MaxFunc(ctl.clients, func(a, b *lane) int { return a.bytes - b.bytes })
	case ctl.stalledAt == 0: // Nothing has to overtake the rest of a large burst, so it can wait in the pipe.
		ctl.stalledAt = max(now, 1) // Zero would mean that the node has not stalled.
	}

	for _, l := range ctl.clients {
		for l.waiting.length > 0 {
			m := l.waiting.first()
			expiry := ctl.expiry(l, m)
			// A lane's only message stays, because one that is larger than maxBytes could otherwise never be served.
			mustFreeMemory := l == largest && l.waiting.length+l.overdue.length > 1
			if !ctl.closed && now <= expiry && !mustFreeMemory {
				// The rest of the lane is examined when this message has left it.
				ctl.retry = min(ctl.retry, expiry+1)
				break
			}

			if m.HasMsgID && m.Route != nil {
				return l
			}
			// This message cannot be rejected: its sender expects no reply, or it has no route and gets error 10 from
			// the ingress. It waits until it is admitted, in another queue, so that the requests behind it can still
			// expire.
			var kept Message
			l.waiting.pop(&kept)
			l.overdue.push(&kept)
		}
	}
	return nil
}

// expiry returns until when a client's request may wait. A burst may use the whole timeout, but a standing queue only
// adds latency.
func (ctl *Controller) expiry(l *lane, m *Message) time.Duration {
	// The request must leave early enough to be served by its deadline.
	wait := ctl.budget
	if m.Route != nil {
		latency := m.Route.expectedLatency(ctl.timeout)
		wait -= latency + latency/marginDivisor
	}

	// Behind a tight limit, all requests could otherwise keep being admitted just before their deadlines, and fail.
	hasTightLimit := m.Route != nil && m.Route.window.state > cautious
	if ctl.standing || l.rejecting || hasTightLimit {
		wait = min(wait, ctl.timeout/standingWaitDivisor)
	}
	return m.Read + max(wait, ctl.timeout/minWaitDivisor)
}

// passes reports whether the first message of a lane may enter. If not, it notes the cause and the time of the retry.
func (ctl *Controller) passes(l *lane, m *Message, now time.Duration) bool {
	r := m.Route
	if r == nil { // The message enters no queue, because the node will reject its type.
		return true
	}
	hold := func(cause Cause, retry time.Duration) bool {
		l.cause = cause
		ctl.retry = min(ctl.retry, retry)
		return false
	}

	b := ctl.node.Mailbox(r.mailbox.queue)
	from := ctl.classOf(l)
	c := ctl.clock(now, r.mailbox.admitted[from])
	limit := ctl.limitOf(r.mailbox, b, from, c)
	if b.Full || b.Length >= limit {
		// The message may have to wait, so the driver must be woken when the mailbox gets shorter.
		ctl.node.Watch(b)
	}

	if b.Full {
		// No trial applies to a full mailbox, so there is no time at which to retry. The watch reports when there may
		// be space.
		return hold(Cause{Actor: b.Actor}, Never)
	}
	if m.HasInReplyTo {
		// Replies are not subject to gates, because an actor with a backlog may be waiting for one.
		return true
	}

	// A message must pass the gate of its own mailbox, the gates of the shared queues, and the window of its type.
	if ok, retry := r.mailbox.gates.passes(from, b, limit, c); !ok {
		sharedLowersLimit := ctl.rejects && from == fromClient && ctl.isHeldByShared(now)
		if sharedLowersLimit && l.cause.Actor != "" {
			return hold(l.cause, retry) // The limit is low only because of the shared queue.
		}
		return hold(Cause{Actor: b.Actor}, retry)
	}

	if q, retry := ctl.closedQueue(from, r, now); q != nil {
		ctl.sharedHeldAt = now
		return hold(Cause{Actor: q.Actor}, retry)
	}

	hasQuota := !ctl.rejects && from == fromClient && r.quota != nil
	if hasQuota && !ctl.passesQuota(r.quota, now) {
		return hold(Cause{Type: r.typ, Open: r.quota.Open}, now+quotaInterval)
	}

	// If the requests in progress wait for no peer or store, they may wait for a guest, such as the release of a lock.
	if ctl.hasTicket(from, m) && (l.guests == 0 || !c.isAlone) {
		if ok, retry := r.passes(c, l.rejecting, ctl.standing); !ok {
			ctl.slowAt = now
			return hold(Cause{Type: r.typ, Open: r.open}, retry)
		}
	}
	return true
}

// isHeldByShared reports whether a shared queue has recently held up a message.
func (ctl *Controller) isHeldByShared(now time.Duration) bool {
	return ctl.sharedHeldAt > 0 && now-ctl.sharedHeldAt < initialWait
}

func (ctl *Controller) classOf(l *lane) int {
	if !ctl.isForClients(l) {
		return fromPeer
	}
	return fromClient
}

func (ctl *Controller) hasTicket(from int, m *Message) bool {
	return ctl.rejects && from == fromClient && m.HasMsgID
}

// limitOf returns the length at which the mailbox of a route holds up a message.
func (ctl *Controller) limitOf(box *mailbox, b *Backlog, from int, c clock) int {
	switch {
	case from == fromPeer && ctl.rejects: // Half of a large mailbox remains for the messages of other actors.
		return max(b.Capacity/2, box.gates.meter.throughput+peerHeadroom, MinQueueLimit+peerHeadroom)
	case from == fromPeer:
		// Clients stop at the capacity, so a peer's message can still enter when they have filled the mailbox.
		return b.Capacity + peerHeadroom
	case ctl.rejects:
		// A request can be rejected only while it waits here, so the mailbox is kept short.
		limit := box.gates.meter.shortLimit(b, c)
		if ctl.isHeldByShared(c.now) { // What waits here will add to that backlog.
			limit = min(limit, max(box.gates.meter.throughput, 2*minSlowQueueLimit))
		}
		return limit
	}
	return b.Capacity
}

// admit counts a message that passes has just allowed.
func (ctl *Controller) admit(l *lane, m *Message, now time.Duration) {
	r := m.Route
	if r == nil || m.HasInReplyTo {
		// Gates and windows do not apply to these messages, so they must not count them.
		return
	}

	from := ctl.classOf(l)
	ctl.admitted[from]++
	r.mailbox.admitted[from]++
	if ctl.hasTicket(from, m) {
		m.Ticket = r.admit(r.index, m.Since, ctl.clock(now, 0))
	}
}

// Replied reports a reply to the controller.
func (ctl *Controller) Replied(reply Reply) {
	c := ctl.clock(reply.At, 0)
	t := reply.Ticket
	if t == (Ticket{}) {
		// This is a late reply from a peer or a store. The node no longer knows which type of request has caused the
		// call, so every window counts it.
		for _, r := range ctl.routes {
			r.advance(c)
			r.current.late++
		}
		return
	}

	r := ctl.routes[t.route-1]
	latency := reply.At - t.admitted
	// If the request has waited in a queue, the next one will take longer in proportion to those in progress.
	next := latency / time.Duration(t.open) * time.Duration(r.open)
	// While requests count as slow, the node looks for the mailbox in which they wait; see IsSlow. A deliberate wait
	// says nothing about queues. A long latency starts that state only if it threatens a deadline, and otherwise merely
	// prolongs it.
	tookLong := r.window.state != exempt && latency > ctl.timeout/4
	if tookLong && (max(latency, next) >= ctl.budget || ctl.IsSlow(reply.At)) {
		ctl.slowAt = reply.At
	}

	r.replied(reply, c)
}

// IsSlow reports whether requests have recently been limited, rejected or about to time out.
func (ctl *Controller) IsSlow(now time.Duration) bool {
	return ctl.slowAt > 0 && now-ctl.slowAt < ctl.timeout
}

// Open returns the number of clients' requests that are in progress and have not timed out, and how many of those do
// not wait on purpose.
func (ctl *Controller) Open(now time.Duration) (all, working int) {
	for _, r := range ctl.routes {
		r.advance(ctl.clock(now, 0))
		// The cohorts time out by their admission, but a client's timeout has begun earlier, when the request was read.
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
func (ctl *Controller) ForgetRequests() {
	for _, r := range ctl.routes {
		r.open = 0
		r.cohorts = [epochs]int{}
	}
}
