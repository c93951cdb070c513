package kafka

import (
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/link"
)

// peers manages the broker's link actors, one for each other node. It collects the items of the current window, and
// hands them to the links when the ticker ends the window. A peer is identified by its index in all.
type peers struct {
	c           *actor.Context[message]
	node        *node.Node
	config      Config `eddy:"-"`
	incarnation int64
	onReport    func(from int, r linkReport)
	ticker      *link.Ticker[message]
	flushing    bool // flush is running, so new items need no further tick

	self  int            // index of this node among all nodes
	all   []*peer        // the other nodes, in the cluster's order
	index map[string]int // index in all, by node ID
}

// peer is the broker's state for one other node.
type peer struct {
	id   string
	link *link.Handle[message, linkCommand, linkReport] // nil until first used
	next batch                                          // the batch to send when the window ends

	flushedItems int64 // the number of items in all earlier batches

	// The link's status, copied from its last [linkReport].
	reached     int64
	settled     int64
	stalled     bool
	lastFrameAt time.Duration // when the last frame arrived
}

func newPeers(
	c *actor.Context[message], n *node.Node, config Config, incarnation int64, onReport func(int, linkReport),
) *peers {
	p := &peers{
		c: c, node: n, config: config, incarnation: incarnation, onReport: onReport,
		ticker: link.NewTicker[message](c, "ticker", tick{}), index: make(map[string]int),
	}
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
	b := &p.all[to].next
	b.items = append(b.items, markedItem{data, mark})
	p.flushSoon()
}

// greet schedules a handshake with a peer at the end of the window.
func (p *peers) greet(to int) {
	p.all[to].next.greet = true
	p.flushSoon()
}

// flushSoon schedules the end of the current window. If the node has been idle, the window ends immediately.
func (p *peers) flushSoon() {
	if !p.flushing {
		p.ticker.Soon(p.config.Window)
	}
}

// flush ends the window. It first calls finish, which may push further items and returns the clock.
func (p *peers) flush(finish func() (clock int64)) {
	p.flushing = true
	clock := finish()
	p.flushing = false
	for i, q := range p.all {
		if len(q.next.items) == 0 && !q.next.greet {
			continue
		}
		q.next.clock = clock
		q.flushedItems += int64(len(q.next.items))
		p.linkTo(i).Send(q.next)
		q.next = batch{losses: q.next.losses}
	}
}

// backlog returns the number of items that a peer has not acknowledged.
func (p *peers) backlog(to int) int {
	q := p.all[to]
	return int(q.flushedItems-q.settled) + len(q.next.items)
}

// unresponsive reports whether a peer has ignored a retransmission, and has sent nothing for longer than timeout.
func (p *peers) unresponsive(index int, timeout time.Duration) bool {
	return p.all[index].stalled && p.c.Elapsed()-p.all[index].lastFrameAt > timeout
}

// linkTo returns the link to a peer, and spawns it if necessary.
func (p *peers) linkTo(index int) *link.Handle[message, linkCommand, linkReport] {
	q := p.all[index]
	if q.link != nil {
		return q.link
	}
	incarnation, window, retry := p.incarnation, p.config.Window, p.config.Retry
	q.link = link.Spawn(p.c, link.Spec[message, linkCommand, linkReport]{
		Node: p.node, Peer: q.id, Poll: pollLink{index}, Options: p.config.mailboxOptions(),
		New: func(env link.Env[linkCommand, linkReport], _ link.Start) link.Machine[linkCommand] {
			return newPeerLink(env, incarnation, window, retry)
		},
		OnReport: func(r linkReport) {
			q.reached, q.settled, q.stalled = r.reached, r.settled, r.stalled
			if r.Lost {
				q.next.items = nil
				q.next.losses++
			}
			if r.Present {
				q.lastFrameAt = p.c.Elapsed()
				p.onReport(index, r)
			}
		},
	})
	return q.link
}
