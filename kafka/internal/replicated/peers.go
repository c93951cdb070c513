package replicated

import (
	"math"

	"go.uber.org/zap"

	"eddy/actor"
	cluster "eddy/internal/nodekit/peers"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
)

// This file holds how a [Strategy] handles the items that its links deliver from peers.

func (r *Strategy) Receive(c *mailbox.Context, d exchange.Delivery) {
	r.prepare(c)
	if d.Incarnation != 0 {
		r.stop.ledger.Observe(r.replication.progress[d.From].id, d.Incarnation)
	}

	if !r.arbiter.keepsHistory() {
		r.apply(c, d)
		return
	}

	if err := r.arbiter.receive(d); err != nil {
		r.node.Log().Error("ignoring an invalid item from a peer", zap.String("src", r.replication.progress[d.From].id),
			zap.Error(err))
	}
	r.replication.receiveHeader(d.From, 0, false, d.Lost) // A loss concerns this node's items, so it cannot wait.
	r.arbitrate(c)
}

// apply handles a delivery from a peer that shares this node's history.
func (r *Strategy) apply(c *mailbox.Context, d exchange.Delivery) {
	r.replication.receiveHeader(d.From, d.Clock, d.Known, d.Lost)
	r.held.release(r.peers.Reached())

	for i := range d.Items {
		r.receiveItem(c, d.From, &d.Items[i])
	}
	r.replication.finishFrame()

	r.saveHistory(c)
	r.saver.savePromises(c)

	r.startup.release()
	r.transfer(c, d.From)
	r.sendSamples(c, r.replication.progress[d.From])

	if len(d.Items) > 0 && r.stop.ledger.Stopping(r.replication.progress[d.From].id) {
		r.peers.Hurry()
	}
	r.watchdog.watch(c)
}

func (r *Strategy) receiveItem(c *mailbox.Context, from int, it *item) {
	author := r.replication.progress[from].id
	if it.Type == itemStamp {
		author = it.Key
	}
	newStamp := it.Writer != 0 && r.arbiter.history.Observe(author, it.Stamp())

	isNew := r.applyItem(c, from, it)
	if newStamp && (!isNew || it.Type == itemStamp) { // No other record has the stamp.
		r.disk.saveLater(c, item{Type: itemStamp}.WithStamp(it.Stamp()), nil)
	}
}

// applyItem handles an item from a peer. It returns false for an entry or a commit that the node already has.
func (r *Strategy) applyItem(c *mailbox.Context, from int, it *item) (isNew bool) {
	switch it.Type {
	case itemEntry:
		inserted := r.replica.insert(c, it.Key, msglog.MemoryEntry(it.Offset, it.Value))
		if !inserted {
			r.conflicts.check(c, r.replica, r.replication.progress[from].id, *it)
			return false
		}
		r.watchdog.received()
		r.disk.saveLater(c, *it, nil)
	case itemCommit:
		advanced := r.replica.advanceCommitted(c, it.Key, it.Offset)
		if !advanced {
			return false
		}
		r.watchdog.received()
		r.disk.saveLater(c, *it, nil)
	case itemDigest:
		r.watchdog.writes++ // It may reveal a write that this node has missed.
	case itemStart:
		r.replica.drop(c, it.Key, it.Offset, 0)
		r.disk.saveLater(c, *it, nil)
	case itemSample:
		r.checkSample(c, r.replication.progress[from], *it)
	case itemDiffers:
		r.logDifference(r.replication.progress[from], r.node.ID(), *it)
	case itemStop, itemHolds, itemSync, itemSaved:
		r.receiveHandOver(r.replication.progress[from], *it)
	case exchange.ItemAppend:
		r.watchdog.writes++
		r.appendForwarded(c, from, *it)
	default:
		r.forwarder.ReceiveReply(it)
	}

	r.replication.receive(from, it)
	return true
}

// appendForwarded appends a message that a peer has forwarded. The link delivers it only once to each incarnation, but
// the journal outlives the incarnation, so it stores the message's number with the entry.
func (r *Strategy) appendForwarded(c *mailbox.Context, from int, request item) {
	isNew := r.replica.forwarded.add(&request)
	if r.config.Bugs.ForwardedTwice {
		isNew = true
	}
	if !isNew {
		r.forwarder.Reply(from, request.ID, 0, actor.ErrTimeout) // an earlier incarnation appended the message
		return
	}
	if r.peers.Stopping() {
		r.forwarder.Reject(from, request.ID)
		return
	}

	r.append(c, request, c.Elapsed()+forwardedDelay, func(offset, _ int64, err error) {
		r.forwarder.Reply(from, request.ID, offset, err)
	})
}

// transfer reads and sends parts of the logs as long as the transfer to a peer can continue.
func (r *Strategy) transfer(c *mailbox.Context, peer int) {
	next, ok := r.replication.nextPart(peer)
	if !ok {
		return
	}

	l := r.replica.logs.getOrCreate(next.key)
	r.replica.read(c, l, next.from, math.MaxInt64, next.budget(), func(entries []msglog.Entry, err error) {
		if err != nil {
			r.node.Log().Warn("cannot read entries for a peer; retrying", zap.String("key", next.key), zap.Error(err))
			next.abandon()
			c.After(r.config.Retry, timerRetryTransfer{peer})
			return
		}

		r.reportOverlong(next.key, entries)
		r.replication.sendPart(peer, next, l.Start(), entries)
		r.transfer(c, peer)
	})
}

// reportOverlong logs an entry that may not fit into a message. An earlier version may have accepted it, or a node with
// a higher limit.
func (r *Strategy) reportOverlong(key string, entries []msglog.Entry) {
	for _, e := range entries {
		size := len(key) + len(e.Value)
		if !r.loggedOverlong && size > cluster.PayloadMax(r.node) {
			r.loggedOverlong = true
			r.node.Log().Error("a stored entry may be too long for the peers, "+
				"which then receive nothing more from this node: raise --line-max on every node",
				zap.Int64("offset", e.Offset), zap.Int("bytes", size))
		}
	}
}
