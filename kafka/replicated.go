package kafka

import (
	"math"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
	cluster "eddy/internal/peer/peers"
)

// replicated implements the strategies in which every node keeps every log: leaderless, owner and local. It connects
// the [replication] state machine to the clients, the logs and the disk.
type replicated struct {
	config      Config `eddy:"-"`
	node        *node.Node
	peers       *peers
	forwarder   *forwarder
	disk        *disk
	offsets     *offsets
	replica     *replica
	assigner    assigner
	replication *replication
	startup     *startup
	saver       *saver
	watchdog    *watchdog

	held           heldSends // sends that wait for all peers; used with --acks all
	conflicts      conflictDetector
	loggedOverlong bool // an entry that is too long for a message has been logged
}

// timerRetryTransfer continues the transfer to a peer after a failed read.
type timerRetryTransfer struct{ peer int }

func (timerRetryTransfer) isMessage() {}

func newReplicated(
	c *actor.Context[message], n *node.Node, config Config, p *peers, f *forwarder, d *disk, restored *restoredState,
) *replicated {
	r := &replicated{
		config: config, node: n, peers: p, forwarder: f, disk: d, offsets: restored.offsets,
		replica: newReplica(config, n.Log(), d, restored),
	}
	r.replica.declareInvariants(c)
	switch config.Strategy {
	case Local:
		r.assigner = localAssigner{r.offsets}
	case Owner:
		r.assigner = ownerAssigner{newOwnership(n.ID(), p.ids()), r.offsets}
	default:
		r.assigner = leaderlessAssigner{r.offsets, int64(p.self), int64(len(n.IDs())), config.Bug == ClosedTooEarly}
	}
	r.replication = newReplication(config, p, n.ID(), p.ids(), r.offsets, r.assigner)
	r.startup = &startup{logger: n.Log(), replication: r.replication, replyToInit: restored.replyToInit}
	r.saver = newSaver(config.Strategy, n.IDs(), d, r.replication, restored.promises)
	r.watchdog = newWatchdog(config, n.Log(), p, r.replication)
	if len(p.all) > 0 {
		c.After(handshakeDelay, timerGreet{})
	}
	return r
}

func (r *replicated) clock() int64 { return r.offsets.clock }
func (r *replicated) view() string { return describeKeys(r.replica.logs) }

func (r *replicated) endWindow(c *actor.Context[message]) {
	r.replication.endWindow()
	r.watchdog.watch(c)
}

func (r *replicated) checkSize(key string, value []byte) error {
	return cluster.CheckSize(r.node, itemSize(r.node.ID(), key, value))
}

func (r *replicated) handle(c *actor.Context[message], m message) {
	switch m := m.(type) {
	case timerGreet:
		r.prepare(c)
	case timerHandshake:
		r.startup.expireHandshake()
	case timerDelayed:
		r.startup.expireDelayed(c)
	case timerWatchdog:
		r.watchdog.expire(c)
	case timerHeldSend:
		r.held.expire(c)
	case timerRetrySave:
		r.saver.retry(c)
	case timerRetryTransfer:
		r.transfer(c, m.peer)
	case fetched:
		r.replica.finishRead(c, m)
	}
}

// prepare starts the handshake if necessary, and renews the reservation. It is called for every message from a client
// or a peer.
func (r *replicated) prepare(c *actor.Context[message]) {
	r.startup.begin(c)
	r.saver.reserve(c)
}

func (r *replicated) send(c *actor.Context[message], m send) {
	r.prepare(c)
	r.watchdog.writes++
	key := m.Body.Key
	if owner := r.assigner.owner(key); owner != thisNode {
		w, reply := r.forwarder.newWrite(key, m.Body.Msg), m.reply
		if r.config.Bug == ForwardedTwice {
			reply = r.forwardAgainAfterFailure(c, owner, m, w)
		}
		r.forwarder.send(c, owner, key, w, requestTimeout, reply)
		return
	}
	r.append(c, item{Key: key, Value: m.Body.Msg}, func(offset, mark int64, err error) {
		switch {
		case err != nil:
			m.Fail(err)
		case r.config.Acks == AcksAll && len(r.peers.all) > 0 && r.config.Bug != AckOneForAll:
			r.held.add(c, m, offset, mark)
		default:
			m.ReplyWith(offsetField(offset))
		}
	})
}

// appendForwarded appends a message that a peer has forwarded. The link delivers it only once to each incarnation, but
// the journal outlives the incarnation, so it stores the message's number with the entry.
func (r *replicated) appendForwarded(c *actor.Context[message], from int, request item) {
	if !r.replica.forwarded.add(&request) && r.config.Bug != ForwardedTwice {
		r.forwarder.reply(from, request.ID, 0, actor.ErrTimeout) // an earlier incarnation appended the message
		return
	}
	r.append(c, request, func(offset, _ int64, err error) { r.forwarder.reply(from, request.ID, offset, err) })
}

// append assigns an offset to a message, saves the entry, adds it to the log and publishes it. Then it calls done with
// the offset and the result of [replication.publish].
func (r *replicated) append(c *actor.Context[message], m item, done func(offset, mark int64, err error)) {
	r.prepare(c)
	if !r.replication.mayAssign() {
		r.startup.submit(c, delayedRequest{
			allowed: r.replication.mayAssign,
			run:     func() { r.append(c, m, done) },
			fail:    func(err error) { done(0, 0, err) },
		})
		return
	}
	key, value, offset := m.Key, m.Value, r.assigner.assign(m.Key)
	r.offsets.beginWrite(offset)
	saved := item{Type: itemEntry, Key: key, Offset: offset, Value: value, By: m.By, Seq: m.Seq}
	r.disk.save(c, saved, func(at record, err error) {
		// After a failed sync the entry may still be on the disk and reappear after a restart, so the node must never
		// tell peers that it has sent all entries up to this offset.
		if err == nil || r.disk.journal.Failed() == nil {
			r.offsets.endWrite(offset)
		}
		var mark int64
		if err == nil {
			r.replica.insert(c, key, at.entryOr(offset, value))
			mark = r.replication.publish(key, offset, value)
		}
		done(offset, mark, err)
		r.replication.schedulePromises()
	})
}

func (r *replicated) poll(c *actor.Context[message], m poll) {
	r.prepare(c)
	r.replica.poll(c, m, func(key string) int64 { return r.assigner.pollBound(key, r.replication) })
}

func (r *replicated) list(c *actor.Context[message], m list) {
	r.prepare(c)
	r.startup.submit(c, delayedRequest{allowed: r.replication.mayList, run: func() { r.replica.list(m) }, fail: m.Fail})
}

func (r *replicated) commit(c *actor.Context[message], m commit) {
	r.prepare(c)
	r.watchdog.writes++
	r.replica.commit(c, m.Body.Offsets, func(advanced []string, err error) {
		for _, key := range advanced {
			traceOffset(c, "committed", key, r.offsets.committed[key])
			r.replication.publishCommit(key)
		}
		m.reply(err)
	})
}

func (r *replicated) receive(c *actor.Context[message], from int, report linkReport, items []item) {
	r.prepare(c)
	r.replication.receiveHeader(from, report.peerClock, report.Known, report.Lost)
	r.held.release(r.peers.all)
	for i := range items {
		r.receiveItem(c, from, &items[i])
	}
	r.replication.finishFrame()
	r.saver.savePromises(c)
	r.startup.release()
	r.transfer(c, from)
	r.watchdog.watch(c)
}

func (r *replicated) receiveItem(c *actor.Context[message], from int, it *item) {
	switch it.Type {
	case itemEntry:
		if !r.replica.insert(c, it.Key, memoryEntry(it.Offset, it.Value)) {
			r.conflicts.check(c, r.replica, r.peers.all[from].id, *it)
			return
		}
		r.watchdog.received()
		r.saver.save(c, *it)
	case itemCommit:
		if !r.replica.advanceCommitted(c, it.Key, it.Offset) {
			return
		}
		r.watchdog.received()
		r.saver.save(c, *it)
	case itemDigest:
		r.watchdog.writes++ // It may reveal a write that this node has missed.
	case itemStart:
		r.saver.save(c, *it)
		r.replica.drop(c, it.Key, it.Offset, 0)
	case itemAppend:
		r.watchdog.writes++
		r.appendForwarded(c, from, *it)
	case itemAppended, itemIndefinite:
		r.forwarder.receiveReply(it)
	}
	r.replication.receive(from, it)
}

// transfer reads and sends parts of the logs as long as the transfer to a peer can continue.
func (r *replicated) transfer(c *actor.Context[message], peer int) {
	next, ok := r.replication.nextPart(peer)
	if !ok {
		return
	}
	l := r.replica.logs.getOrCreate(next.key)
	limit := budget{math.MaxInt, maxPartBytes}
	r.replica.read(c, l, next.from, math.MaxInt64, limit, func(entries []entry, err error) {
		if err != nil {
			r.node.Log().Warn("cannot read entries for a peer; retrying", zap.String("key", next.key), zap.Error(err))
			next.abandon()
			c.After(r.config.Retry, timerRetryTransfer{peer})
			return
		}
		r.reportOverlong(next.key, entries)
		r.replication.sendPart(peer, next, l.start, entries)
		r.transfer(c, peer)
	})
}

// reportOverlong logs an entry that may not fit into a message. An earlier version may have accepted it, or a node with
// a higher limit.
func (r *replicated) reportOverlong(key string, entries []entry) {
	for _, e := range entries {
		if !r.loggedOverlong && len(key)+len(e.value) > cluster.PayloadMax(r.node) {
			r.loggedOverlong = true
			r.node.Log().Error("a stored entry may be too long for the peers, which then receive nothing more from this node: "+
				"raise --line-max on every node", zap.Int64("offset", e.offset), zap.Int("bytes", len(key)+len(e.value)))
		}
	}
}
