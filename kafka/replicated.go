package kafka

import (
	"math"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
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

	waiting    []func()  // requests that are delayed until this node may assign offsets
	held       heldSends // sends that wait for all peers; used with --acks all
	reserving  bool      // an offset reservation is being written to the journal
	saveFailed []bool    // by peer: writing one of its items failed, so its later promises are not saved
}

// The timers of the replicated strategies.
type (
	// timerHandshake ends the wait for the peers' clocks.
	timerHandshake struct{}
	// timerGreet starts the handshake of a restarted node that has received no message.
	timerGreet struct{}
	// timerRetryTransfer continues the transfer to a peer after a failed read.
	timerRetryTransfer struct{ peer int }
)

func (timerHandshake) isMessage()     {}
func (timerGreet) isMessage()         {}
func (timerRetryTransfer) isMessage() {}

const (
	// handshakeTimeout is how long a node waits for the clocks of all peers before it assigns offsets without them. It
	// is shorter than a client's timeout.
	handshakeTimeout = 2 * time.Second
	// handshakeDelay is how long a restarted node waits for a first message before it sends one. Its peers may not be
	// running yet.
	handshakeDelay = 5 * time.Second
)

func newReplicated(
	c *actor.Context[message], n *node.Node, config Config, p *peers, f *forwarder, d *disk, restored *restoredState,
) *replicated {
	r := &replicated{
		config: config, node: n, peers: p, forwarder: f, disk: d, offsets: restored.offsets,
		replica: newReplica(config, n.Log(), d, restored), saveFailed: make([]bool, len(p.all)),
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
	r.replication = newReplication(config, p, len(p.all), r.offsets, r.assigner)
	if restored.records > 0 {
		r.offsets.reserved = restored.promises[""]
		var promises []int64
		for _, id := range p.ids() {
			promises = append(promises, restored.promises[id])
		}
		r.replication.restore(promises)
		c.After(handshakeDelay, timerGreet{})
	}
	return r
}

func (r *replicated) clock() int64 { return r.offsets.clock }
func (r *replicated) endWindow()   { r.replication.endWindow() }
func (r *replicated) view() string { return describeKeys(r.replica.logs) }

func (r *replicated) handle(c *actor.Context[message], m message) {
	switch m := m.(type) {
	case timerHandshake:
		r.replication.abandonHandshake()
		r.runWaiting()
	case timerGreet:
		r.startHandshake(c)
	case timerHeldSend:
		r.held.expire(c)
	case timerRetryTransfer:
		r.transfer(c, m.peer)
	case fetched:
		r.replica.finishRead(c, m)
	}
}

// startHandshake starts the handshake if necessary, and renews the reservation. It is called for every message from a
// client or a peer.
func (r *replicated) startHandshake(c *actor.Context[message]) {
	r.reserve(c)
	if r.replication.startHandshake() && !r.replication.ready {
		c.After(handshakeTimeout, timerHandshake{})
	}
}

// runWaiting runs the waiting requests if offsets may be assigned.
func (r *replicated) runWaiting() {
	if !r.replication.ready {
		return
	}
	waiting := r.waiting
	r.waiting = nil
	for _, run := range waiting {
		run()
	}
}

func (r *replicated) send(c *actor.Context[message], m send) {
	key := m.Body.Key
	if owner := r.assigner.owner(key); owner != thisNode {
		r.forwarder.send(c, owner, key, r.forwarder.newWrite(key, m.Body.Msg), requestTimeout, m.reply)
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
	r.startHandshake(c)
	if !r.replication.ready {
		r.waiting = append(r.waiting, func() { r.append(c, m, done) })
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
	r.startHandshake(c)
	r.replica.poll(c, m, func(key string) int64 { return r.assigner.pollBound(key, r.replication) })
}

func (r *replicated) list(c *actor.Context[message], m list) {
	r.startHandshake(c)
	r.replica.list(m)
}

func (r *replicated) commit(c *actor.Context[message], m commit) {
	r.startHandshake(c)
	r.replica.commit(c, m.Body.Offsets, func(advanced []string, err error) {
		for _, key := range advanced {
			traceOffset(c, "committed", key, r.offsets.committed[key])
			r.replication.publishCommit(key)
		}
		m.reply(err)
	})
}

func (r *replicated) receive(c *actor.Context[message], from int, report linkReport, items []item) {
	r.startHandshake(c)
	r.replication.receiveHeader(from, report.peerClock, report.Known, report.Lost)
	r.runWaiting()
	r.held.release(r.peers.all)
	for i := range items {
		r.receiveItem(c, from, &items[i])
	}
	r.reserve(c)
	r.transfer(c, from)
}

func (r *replicated) receiveItem(c *actor.Context[message], from int, it *item) {
	switch it.Type {
	case itemEntry:
		r.saveReceived(c, from, *it)
		r.replica.insert(c, it.Key, memoryEntry(it.Offset, it.Value))
	case itemCommit:
		if r.replica.advanceCommitted(c, it.Key, it.Offset) && r.config.Retention > 0 {
			r.saveReceived(c, from, *it) // the committed offset determines which entries the journal may drop
		}
	case itemStart:
		r.saveReceived(c, from, *it)
		r.replica.drop(c, it.Key, it.Offset, 0)
	case itemPromise:
		if !r.saveFailed[from] {
			r.saveReceived(c, from, item{Type: itemPromise, By: r.peers.all[from].id, Offset: it.Offset})
		}
	case itemAppend:
		r.appendForwarded(c, from, *it)
	case itemAppended, itemIndefinite:
		r.forwarder.receiveReply(it)
	}
	r.replication.receive(from, it)
}

// saveReceived writes an item from a peer to the journal. It does not wait for the write, because the peer has the item
// on its own disk.
func (r *replicated) saveReceived(c *actor.Context[message], from int, it item) {
	if r.disk.journal == nil {
		return
	}
	r.disk.save(c, it, func(at record, err error) {
		if err != nil {
			r.saveFailed[from] = true
		} else if it.Type == itemEntry && at.at != 0 {
			r.replica.logs.getOrCreate(it.Key).relocate(at.entry(it.Offset))
		}
	})
}

// reserve writes a new offset reservation to the journal when the reserved offsets are running out.
func (r *replicated) reserve(c *actor.Context[message]) {
	upTo, due := r.offsets.reservation()
	if !due || r.reserving {
		return
	}
	r.reserving = true
	r.disk.save(c, item{Type: itemPromise, Offset: upTo}, func(_ record, err error) {
		r.reserving = false
		if err == nil {
			r.offsets.reserved = max(r.offsets.reserved, upTo)
			r.replication.schedulePromises()
		}
	})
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
		r.replication.sendPart(peer, next, l.start, entries)
		r.transfer(c, peer)
	})
}
