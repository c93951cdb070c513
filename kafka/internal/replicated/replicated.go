package replicated

import (
	"maps"
	"math"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/limits"
	"eddy/internal/peer/handover"
	cluster "eddy/internal/peer/peers"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/history"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/msglog"
	"eddy/kafka/internal/protocol"
)

// Strategy implements the broker's interface strategy for leaderless, owner and local. It connects the [replication]
// state machine to the clients, the logs and the disk.
type Strategy struct {
	config      Config `eddy:"-"`
	node        *node.Node
	peers       *exchange.Peers
	forwarder   *exchange.Forwarder
	disk        *disk
	offsets     *offsets
	replica     *replica
	assigner    assigner
	replication *replication
	arbiter     *arbiter
	startup     *startup
	saver       *saver
	watchdog    *watchdog

	held           heldSends // sends that wait for all peers; used with --acks all
	conflicts      conflictDetector
	sampler        sampler
	loggedOverlong bool // an entry that is too long for a message has been logged
	writing        int  // number of sends and commits that wait for the journal
	stop           stopState

	foreignError    *node.Error // the reply to all requests once the node's standing is foreign
	loggedRejection string      // the text of the last historyError that was logged
}

// timerRetryTransfer continues the transfer to a peer after a failed read.
type timerRetryTransfer struct{ peer int }

func (timerRetryTransfer) MessageType() string { return "kafka.timerRetryTransfer" }

// New returns a strategy that takes over the state in s. It calls started, possibly more than once, when the handshake
// with the peers has finished or timed out.
func New(
	c *mailbox.Context, n *node.Node, s *Storage, p *exchange.Peers, f *exchange.Forwarder, started func(),
) *Strategy {
	config, d, restored := s.config, s.disk, s.restored
	r := &Strategy{
		config: config, node: n, peers: p, forwarder: f, disk: d, offsets: restored.offsets,
		replica: newReplica(config, n.Log(), d, restored), stop: stopState{ledger: handover.NewLedger(n.ID(), n.IDs())},
		sampler: newSampler(d, restored.offsets),
	}
	r.replica.declareInvariants(c)
	switch config.Strategy {
	case Local:
		r.assigner = localAssigner{r.offsets}
	case Owner:
		r.assigner = ownerAssigner{exchange.NewOwnership(n.ID(), p.IDs()), r.offsets}
	default:
		self, _ := n.Place(n.ID())
		r.assigner = leaderlessAssigner{r.offsets, int64(self), int64(len(n.IDs())), config.Bugs.ClosedTooEarly}
	}
	r.replication = newReplication(config, p, n.ID(), p.IDs(), r.offsets, r.assigner)
	r.replication.history = d.history
	var incarnation int64
	if d.history != nil {
		incarnation = 1 + c.Rand().Int64N(history.MaxID)
	}
	r.arbiter = newArbiter(p, n.ID(), len(p.IDs()), d.history, incarnation)
	r.startup = &startup{logger: n.Log(), replication: r.replication, started: started}
	r.saver = newSaver(config.Strategy, n.IDs(), d, r.replication, restored.promises)
	r.watchdog = newWatchdog(config, n.Log(), p, r.replication)
	if len(n.IDs()) > 1 {
		c.After(handshakeDelay, timerGreet{})
	}
	return r
}

func (r *Strategy) Clock() int64   { return r.offsets.clock }
func (r *Strategy) Keys() []string { return slices.Sorted(maps.Keys(r.replica.logs)) }

func (r *Strategy) EndWindow(c *mailbox.Context) {
	r.replication.endWindow()
	r.watchdog.watch(c)
}

func (r *Strategy) CheckSize(key string, value []byte) error {
	return cluster.CheckSize(r.node, exchange.ItemSize(r.node.ID(), key, value))
}

func (r *Strategy) Handle(c *mailbox.Context, m mailbox.Message) {
	switch m := m.(type) {
	case timerGreet:
		r.prepare(c)
	case timerHandshake:
		if r.arbiter.history != nil {
			r.arbiter.overdue = true
			r.arbitrate(c)
		}
		r.startup.expireHandshake()
	case timerDelayed:
		r.startup.expireDelayed(c)
	case timerWatchdog:
		r.watchdog.expire(c)
	case timerHeldSend:
		r.held.expire(c)
	case timerRetrySave:
		r.disk.writer.Retry(c)
	case timerRetryTransfer:
		r.transfer(c, m.peer)
	case fetched:
		r.replica.finishRead(c, m)
	}
}

// prepare starts the handshake if necessary, and renews the reservation. It is called for every message from a client
// or a peer.
func (r *Strategy) prepare(c *mailbox.Context) {
	if !r.replication.recovery.started {
		r.arbiter.announceToAll()
		r.saveHistory(c)
	}
	r.startup.begin(c)
	r.saver.reserve(c)
}

func (r *Strategy) Send(c *mailbox.Context, m mailbox.Send) {
	r.prepare(c)
	if !r.arbiter.mayServe() {
		r.delay(c, m.Deadline(), func() { r.Send(c, m) }, m.Fail)
		return
	}
	r.watchdog.writes++
	key := m.Body.Key
	if owner := r.assigner.owner(key); owner != exchange.ThisNode {
		if r.arbiter.ignores(owner) {
			m.Fail(node.Errorf(maelstrom.TemporarilyUnavailable, "the key belongs to %s, which has the wrong data directory: "+
				"restart that node empty", r.replication.progress[owner].id))
			return
		}
		w, reply := r.forwarder.NewWrite(key, m.Body.Msg), m.Finish
		if r.config.Bugs.ForwardedTwice {
			reply = r.forwardAgainAfterFailure(c, owner, m, w)
		}
		r.forwarder.Send(c, owner, key, w, mailbox.TimeLeft(c, m), reply)
		return
	}
	r.append(c, item{Key: key, Value: m.Body.Msg}, m.Deadline(), func(offset, mark int64, err error) {
		switch {
		case err != nil:
			m.Fail(err)
		case r.config.AcksAll && len(r.replication.progress) > 0 && !r.config.Bugs.AckOneForAll:
			r.held.add(c, m, offset, mark)
		default:
			m.ReplyWith(protocol.Offset(offset))
		}
	})
}

// appendForwarded appends a message that a peer has forwarded. The link delivers it only once to each incarnation, but
// the journal outlives the incarnation, so it stores the message's number with the entry.
func (r *Strategy) appendForwarded(c *mailbox.Context, from int, request item) {
	if !r.replica.forwarded.add(&request) && !r.config.Bugs.ForwardedTwice {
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

// append assigns an offset to a message, saves the entry, adds it to the log and publishes it. Then it calls done with
// the offset and the result of [replication.publish].
func (r *Strategy) append(c *mailbox.Context, m item, deadline time.Duration, done func(offset, mark int64, err error)) {
	r.prepare(c)
	if !r.replication.mayAssign() {
		r.startup.submit(c, delayedRequest{
			allowed:  r.replication.mayAssign,
			run:      func() { r.append(c, m, deadline, done) },
			deadline: deadline,
			fail:     func(err error) { done(0, 0, err) },
		})
		return
	}
	key, value, offset := m.Key, m.Value, r.assigner.assign(m.Key)
	r.offsets.beginWrite(offset)
	saved := item{Type: itemEntry, Key: key, Offset: offset, Value: value, By: m.By, Seq: m.Seq}
	stamp := r.arbiter.nextStamp()
	r.writing++
	r.disk.save(c, saved.WithStamp(stamp), func(at record, err error) {
		r.writing--
		// After a failed sync the entry may still be on the disk and reappear after a restart, so the node must never
		// tell peers that it has sent all entries up to this offset.
		if err == nil || r.disk.journal.Failed() == nil {
			r.offsets.endWrite(offset)
		}
		var mark int64
		if err == nil {
			r.replica.insert(c, key, at.entryOr(offset, value))
			r.replication.recordWrite(stamp)
			mark = r.replication.publish(key, offset, value)
		}
		done(offset, mark, err)
		r.replication.schedulePromises()
	})
}

func (r *Strategy) Poll(c *mailbox.Context, m mailbox.Poll) {
	r.prepare(c)
	if !r.arbiter.mayServe() {
		r.delay(c, m.Deadline(), func() { r.Poll(c, m) }, m.Fail)
		return
	}
	r.replica.poll(c, m, func(key string) int64 { return r.assigner.pollBound(key, r.replication) })
}

func (r *Strategy) List(c *mailbox.Context, m mailbox.List) {
	r.prepare(c)
	if !r.arbiter.mayServe() {
		r.delay(c, m.Deadline(), func() { r.List(c, m) }, m.Fail)
		return
	}
	r.startup.submit(c, delayedRequest{
		allowed: r.replication.mayList, run: func() { r.replica.list(m) }, fail: m.Fail, deadline: m.Deadline(),
	})
}

func (r *Strategy) Commit(c *mailbox.Context, m mailbox.Commit) {
	r.prepare(c)
	if !r.arbiter.mayServe() {
		r.delay(c, m.Deadline(), func() { r.Commit(c, m) }, m.Fail)
		return
	}
	r.watchdog.writes++
	stamp := r.arbiter.nextStamp()
	r.writing++
	r.replica.commit(c, m.Body.Offsets, stamp, func(advanced []string, written bool, err error) {
		r.writing--
		if written {
			r.replication.recordWrite(stamp)
		}
		if written && len(advanced) == 0 { // The peers need the stamp nevertheless, to recognize a backup that has it.
			r.replication.publishCommit(slices.Min(slices.Collect(maps.Keys(m.Body.Offsets))))
		}
		for _, key := range advanced {
			r.replication.publishCommit(key)
		}
		m.Finish(err)
	})
}

func (r *Strategy) Receive(c *mailbox.Context, d exchange.Delivery) {
	r.prepare(c)
	if d.Incarnation != 0 {
		r.stop.ledger.Observe(r.replication.progress[d.From].id, d.Incarnation)
	}
	if r.arbiter.history == nil {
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
	if isNew := r.applyItem(c, from, it); newStamp && (!isNew || it.Type == itemStamp) { // No other record has the stamp.
		r.disk.saveLater(c, item{Type: itemStamp}.WithStamp(it.Stamp()), nil)
	}
}

// applyItem handles an item from a peer. It returns false for an entry or a commit that the node already has.
func (r *Strategy) applyItem(c *mailbox.Context, from int, it *item) (isNew bool) {
	switch it.Type {
	case itemEntry:
		if !r.replica.insert(c, it.Key, msglog.MemoryEntry(it.Offset, it.Value)) {
			r.conflicts.check(c, r.replica, r.replication.progress[from].id, *it)
			return false
		}
		r.watchdog.received()
		r.disk.saveLater(c, *it, nil)
	case itemCommit:
		if !r.replica.advanceCommitted(c, it.Key, it.Offset) {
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

// transfer reads and sends parts of the logs as long as the transfer to a peer can continue.
func (r *Strategy) transfer(c *mailbox.Context, peer int) {
	next, ok := r.replication.nextPart(peer)
	if !ok {
		return
	}
	l := r.replica.logs.getOrCreate(next.key)
	limit := msglog.Budget{Count: math.MaxInt, Bytes: limits.KafkaPartBytes.Get()}
	r.replica.read(c, l, next.from, math.MaxInt64, limit, func(entries []msglog.Entry, err error) {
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
		if !r.loggedOverlong && len(key)+len(e.Value) > cluster.PayloadMax(r.node) {
			r.loggedOverlong = true
			r.node.Log().Error("a stored entry may be too long for the peers, which then receive nothing more from this node: "+
				"raise --line-max on every node", zap.Int64("offset", e.Offset), zap.Int("bytes", len(key)+len(e.Value)))
		}
	}
}
