package counter

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/peer/handover"
	"eddy/internal/peer/rtt"
)

// With CRDT, a node that stops sends a hello with its shards to every peer, and not only to its neighbours, because the
// hub may be down. That includes its copies of other shards, whose owners may be lost. With Store, it writes its shard.

type (
	// handOver polls the service during an orderly stop.
	handOver struct {
		node.Request[node.None, handover.Status]
	}
	// timerHandOver retransmits the shards to the peers that have not acknowledged them.
	timerHandOver struct{ retries int }
	// deliver makes a link send a hello, even if its peer is not a neighbour.
	deliver struct{ state snapshot }
)

// The delay before timerHandOver doubles from minHandOverRetry to maxHandOverRetry.
const (
	minHandOverRetry = 100 * time.Millisecond
	maxHandOverRetry = time.Second
)

// drainTimeout is how long a stopping node waits for seq-kv on behalf of requests that it has not acknowledged.
const drainTimeout = 1500 * time.Millisecond

// departure is the state of a crdtCounter's orderly stop.
type departure struct {
	change    int64 // the change that the peers must acknowledge; 0 before the stop
	own       shard // this node's shard as of that change
	graceEnds time.Duration
	timer     actor.Timer
}

// copies records which of a replica's shards are known to be on other nodes.
type copies struct {
	acked   map[int]receipt // by peer, the last acknowledgement of its current incarnation
	sources map[int]receipt // by shard, the last peer that has shown its current state
}

// receipt is the evidence that an incarnation of a peer has one of the replica's changes.
type receipt struct {
	peer                int
	incarnation, change int64
}

// record takes the evidence from a peer's message. incarnation is this node's.
func (c *copies) record(peer int, m *received, incarnation int64) {
	h, acked := &m.header, c.acked[peer]
	if acked.incarnation != h.From {
		acked = receipt{peer, h.From, 0}
	}
	if h.To == incarnation && h.Ack < m.state.lastChange {
		acked.change = max(acked.change, h.Ack)
	}
	c.acked[peer] = acked
	for _, v := range m.covered {
		c.sources[v.position] = receipt{peer, h.From, v.change}
	}
}

// unconfirmed returns the number of shards whose current state no peer is known to have.
func (c *copies) unconfirmed(shards []entry) (count int) {
	var acked int64
	for _, r := range c.acked {
		acked = max(acked, r.change)
	}
	for i, e := range shards {
		source := c.sources[i]
		if e.changed > acked && (e.changed > source.change || source.incarnation != c.acked[source.peer].incarnation) {
			count++
		}
	}
	return count
}

// peersBehind returns the peers that have not acknowledged a change.
func (r *replica) peersBehind(change int64) (behind []int) {
	for peer := range r.roster.IDs() {
		if peer != r.own.node && r.copies.acked[peer].change < change {
			behind = append(behind, peer)
		}
	}
	return behind
}

func (m handOver) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	r.releaseReads()
	d := &r.departure
	unconfirmed := r.replica.copies.unconfirmed(r.replica.shards)
	if len(r.replica.shards) > 0 && (d.change == 0 || !d.own.equal(r.saved.durable)) {
		r.replica.lastChange++ // Only a peer that is running now can acknowledge this number.
		d.change, d.own, d.graceEnds = r.replica.lastChange, r.saved.durable, c.Elapsed()+handover.Grace
		timerHandOver{}.applyToCRDT(r, c)
	}
	lingers := c.Elapsed() < d.graceEnds && (r.savingCopies || len(r.replica.peersBehind(d.change)) > 0)
	status := handover.Status{Busy: lingers || !r.saved.inFlight.empty(), Futile: len(r.node.IDs()) == 1}
	if unconfirmed > 0 {
		status.Remains = fmt.Sprintf("the latest adds in %d of the counter's shards", unconfirmed)
	}
	m.Reply(status)
}

func (t timerHandOver) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	d := &r.departure
	for _, peer := range r.replica.peersBehind(d.change) {
		r.sendToLink(peer, deliver{r.replica.snapshot(peer)})
	}
	d.timer.Cancel()
	d.timer = c.After(rtt.Backoff(minHandOverRetry, t.retries, maxHandOverRetry), timerHandOver{t.retries + 1})
}

func (m deliver) apply(l *crdtLink) {
	l.move(m.state)
	l.send(m.state, helloMessage)
}

func (m handOver) applyToStore(s *storeCounter, c *actor.Context[storeMessage]) {
	if s.drainEnds == 0 {
		s.drainEnds = c.Elapsed() + drainTimeout
		tick{}.applyToStore(s, c)
	}
	s.write(c)
	drains := c.Elapsed() < s.drainEnds && len(s.waiting)+len(s.inWrite)+len(s.others.pendingReads) > 0
	status := handover.Status{Busy: drains || len(s.held) > 0 || !s.saved.inFlight.empty(), Futile: s.foreign}
	if s.config.Write == Behind && (!s.pending.empty() || !s.loaded && !s.saved.durable.empty()) {
		status.Remains = "that its latest adds are in seq-kv"
	}
	m.Reply(status)
}
