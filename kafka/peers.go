package kafka

import (
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/peer/link"
	cluster "eddy/internal/peer/peers"
)

// peers manages the broker's link actors, one for each other node. It collects the items of the current window, and
// hands them to the links when the ticker ends the window. A peer is identified by its index in all.
type peers struct {
	c           *actor.Context[message]
	node        *node.Node
	config      Config `eddy:"-"`
	incarnation int64
	onReport    func(from int, r linkReport)
	links       *link.Set[message, linkCommand, linkReport] // by index in all

	ticker      actor.Ref[actor.Pace] // zero until the first tick is requested
	tickPending bool                  // a tick has been requested or is being handled, so new items need no further one
	nextWindow  time.Duration         // the earliest time for the next tick

	self  int            // index of this node among all nodes
	all   []*peer        // the other nodes, in the cluster's order
	index map[string]int // index in all, by node ID
}

// peer is the broker's state for one other node.
type peer struct {
	id string

	// outbox holds the items that the link is not known to have taken, because its mailbox may drop a batch. Batches
	// share a prefix of it, so its elements are never modified.
	outbox   []markedItem
	bytes    int        // total size of the items in outbox
	first    int64      // number of items before the outbox
	flushed  int        // number of items in outbox from earlier windows
	due      bool       // the link must be sent a batch when the window ends
	greeting bool       // the link must announce this node
	gen      generation // the link's generation, as of its last report

	// The link's status, copied from its last [linkReport].
	reached     int64
	settled     int64
	queuedBytes int
	stalled     bool
	lastFrameAt time.Duration // when the last frame arrived

	awaited      bool          // the peer has not acknowledged everything that was sent to it
	awaitedSince time.Duration // when awaited became true, or the last frame arrived after that
}

func newPeers(
	c *actor.Context[message], n *node.Node, config Config, incarnation int64, onReport func(int, linkReport),
) *peers {
	p := &peers{
		c: c, node: n, config: config, incarnation: incarnation, onReport: onReport, index: make(map[string]int),
	}
	p.links = link.NewSet[message](c, timerRetryLinks{}, link.Spec[linkCommand, linkReport]{
		Node: n, Options: config.mailboxOptions(), Open: p.openLink, OnReport: p.handleReport, Resync: p.resyncLink,
	})
	for i, id := range n.IDs() {
		if id == n.ID() {
			p.self = i
			continue
		}
		p.index[id], p.all = len(p.all), append(p.all, &peer{id: id})
	}
	return p
}

func (p *peers) ids() (ids []string) {
	for _, q := range p.all {
		ids = append(ids, q.id)
	}
	return ids
}

// push queues an encoded item, to be sent to a peer at the end of the window.
func (p *peers) push(to int, data []byte, mark int64) {
	q := p.all[to]
	q.outbox, q.due = append(q.outbox, markedItem{data, mark}), true
	q.bytes += len(data)
	p.flushSoon()
}

// greet schedules a handshake with a peer at the end of the window.
func (p *peers) greet(to int) {
	p.all[to].greeting, p.all[to].due = true, true
	p.flushSoon()
}

// flushSoon schedules the end of the current window. If the node has been idle, the window ends immediately.
func (p *peers) flushSoon() {
	if p.tickPending {
		return
	}
	if p.ticker.IsZero() {
		p.ticker = actor.SpawnTicker[message](p.c, "ticker", 0, tick{}, p.c.Self())
	}
	now := p.c.Elapsed()
	due := max(now, p.nextWindow)
	p.tickPending, p.nextWindow = true, due+p.config.Window
	p.ticker.Send(actor.Pace{Every: due - now, Once: true})
}

// flush ends the window. It first calls finish, which may push further items and returns the clock.
func (p *peers) flush(finish func() (clock int64)) {
	for i, q := range p.all {
		if q.flushed > maxQueuedItems { // the link actor is stuck
			p.lose(i)
		}
	}
	clock := finish()
	p.tickPending = false
	for i, q := range p.all {
		if q.due {
			q.due, q.flushed = false, len(q.outbox)
			if !q.awaited && q.flushed > 0 {
				q.awaited, q.awaitedSince = true, p.c.Elapsed()
			}
			p.links.Send(i, batch{slices.Clip(q.outbox), q.first, q.gen, q.greeting, clock})
		}
	}
}

// trim removes the first n items from the outbox.
func (q *peer) trim(n int) {
	for _, it := range q.outbox[:n] {
		q.bytes -= len(it.data)
	}
	q.first, q.flushed = q.first+int64(n), max(q.flushed-n, 0)
	if q.outbox = q.outbox[n:]; len(q.outbox) == 0 {
		q.outbox = nil
	}
}

// backlog returns the number and size of the items that a peer has not acknowledged.
func (p *peers) backlog(to int) budget {
	q := p.all[to]
	return budget{int(q.first-q.settled) + len(q.outbox), q.queuedBytes + q.bytes}
}

// unresponsive reports whether a peer has ignored a retransmission, and has sent nothing for longer than timeout.
func (p *peers) unresponsive(index int, timeout time.Duration) bool {
	return p.all[index].stalled && p.c.Elapsed()-p.all[index].lastFrameAt > timeout
}

func (p *peers) openLink(index int) (string, link.Constructor[linkCommand, linkReport]) {
	first, window, retry := p.incarnation, p.config.Window, p.config.Retry
	batchBytes := min(maxBatchBytes, cluster.PayloadMax(p.node))
	return p.all[index].id, func(env link.Env[linkCommand, linkReport], start link.Start) link.Machine[linkCommand] {
		incarnation := first
		if start.Restarts > 0 {
			incarnation = start.Incarnation()
		}
		return newPeerLink(env, incarnation, start.Restarts, batchBytes, window, retry)
	}
}

func (p *peers) handleReport(index int, r linkReport) {
	q := p.all[index]
	q.reached, q.settled, q.stalled = max(q.reached, r.reached), r.settled, r.stalled
	q.queuedBytes = r.queuedBytes
	q.trim(int(max(r.taken-q.first, 0)))
	if r.Lost {
		q.trim(len(q.outbox))
		q.gen.losses++
	}
	if r.Present {
		q.lastFrameAt = p.c.Elapsed()
		q.awaited, q.awaitedSince = q.settled < q.first+int64(q.flushed), q.lastFrameAt
		p.onReport(index, r)
	}
}

// resyncLink repeats the batch for a link that may have missed it.
func (p *peers) resyncLink(index, restarts int) {
	q := p.all[index]
	if restarts != q.gen.restarts {
		q.gen, q.greeting = generation{restarts: restarts}, true
		p.lose(index)
	}
	q.due = true
	p.flushSoon()
}

// lose discards the items for a peer, and reports the loss to the strategy as the link would.
func (p *peers) lose(index int) {
	q := p.all[index]
	q.trim(len(q.outbox))
	p.onReport(index, linkReport{Received: link.Received{Lost: true}})
}
