package replicated

import (
	"math"
	"slices"

	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/history"
)

// replication is the state machine that decides which items go to which peer when every node keeps every log. It is
// deterministic, and has no clock and no I/O. [Strategy] connects it to the logs and the disk, and the link actors
// deliver its items.
//
// Once per window, a node sends its peers the entries that it has assigned offsets to, then the offsets that its
// clients have committed, and then a promise. The invariant is that a promise of offset P follows, on the same link,
// every entry of this node at or below P, and that this node never assigns such an offset afterwards. If a link loses
// items, the peer gets no promises until a [transfer] has restored the invariant.
//
// A node that has just started may have lost entries and promises; see [recovery].
type replication struct {
	links         peerLinks
	offsets       *offsets
	assigner      assigner
	self          string // this node's ID
	eagerPromises bool   // polls wait for promises, so send a promise even in a window without entries
	bugs          Bugs
	progress      []*progress // by peer
	recovery      recovery

	history history.History `eddy:"-"` // the history of the [arbiter], or nil
	stamp   history.Stamp   // the last durable write of this incarnation

	published  int64           // number of entries and commits that this incarnation has published; the mark of items
	lastOffset int64           // no entry that this node has published is above this offset
	dirty      []string        // keys whose committed offset has grown in this window
	isDirty    map[string]bool // the keys in dirty, as a set
}

// peerLinks is the interface through which a replication sends items. [exchange.Peers] implements it.
type peerLinks interface {
	Push(to int, item []byte, mark int64)
	Pushed(to int) int64
	ScheduleHandshake(to int)
	FlushSoon()
	Backlog(to int) (items, bytes int)
}

// progress tracks which of this node's entries a peer has, and which of the peer's entries this node has.
type progress struct {
	// queued holds, by author, the offset up to which the peer has the entries or the link will deliver them. On a slow
	// link, that is more than the peer reports.
	queued map[string]int64

	peer int // index of the peer
	id   string

	known    bool  // the peer has sent a frame to this incarnation
	clock    int64 // the highest clock in such a frame
	replied  bool  // the peer has reported to this incarnation which entries it has
	caughtUp bool  // the peer has completed a transfer to this incarnation
	received int64 // the peer's last promise: all its entries at or below this offset have arrived
	hasRun   bool  // the peer's current incarnation may not be its first
	absent   bool  // the peer has stopped replying, so the other peers are asked for its entries
	highest  int64 // this node has no entry of the peer above this offset
	relayed  bool  // a third node has sent new entries of the peer; see [replication.returnRelayed]

	promised    int64     // last offset promised to the peer
	resendAbove int64     // the next transfer includes this node's entries above this offset, even if the peer has them
	transfer    *transfer // nil if the peer has every entry, or will get it from its link
	transferEnd int64     // the number of items that had been pushed when the last transfer ended
	handOver    handOverProgress
}

func newReplication(config Config, links peerLinks, self string, peers []string, o *offsets, a assigner) *replication {
	r := &replication{
		links:         links,
		offsets:       o,
		assigner:      a,
		self:          self,
		eagerPromises: config.Strategy == Leaderless,
		bugs:          config.Bugs,
		isDirty:       make(map[string]bool),
	}
	r.recovery.ready = len(peers) == 0 || config.Bugs.EagerStart
	o.recovering = len(peers) > 0

	highest := o.highest()
	for peer, id := range peers {
		r.progress = append(r.progress, &progress{
			peer: peer, id: id, highest: highest, resendAbove: math.MaxInt64, queued: make(map[string]int64),
		})
	}
	return r
}

// progressOf returns the progress of the peer with an ID, or nil if there is no such peer.
func (r *replication) progressOf(id string) *progress {
	if i := slices.IndexFunc(r.progress, func(p *progress) bool { return p.id == id }); i >= 0 {
		return r.progress[i]
	}
	return nil
}

// receiveHeader handles the header of a frame from a peer. It must be called before the frame's items are handled.
// known and lost are as in [exchange.Delivery].
func (r *replication) receiveHeader(from int, clock int64, known, lost bool) {
	p := r.progress[from]
	r.offsets.observe(clock)
	if known { // an older frame's clock may be below the offsets of this node's previous incarnation
		p.known = true
		p.absent = false
		p.clock = max(p.clock, clock)
	}

	if lost {
		p.hasRun = true
		p.handOver = handOverProgress{}
		clear(p.queued)
		r.requestTransfer(p)
	}
}

// receive handles an item from a peer, after the logs have been updated. It is not called for entries and committed
// offsets that the node already had.
func (r *replication) receive(from int, it *item) {
	p := r.progress[from]
	switch it.Type {
	case itemEntry:
		r.offsets.observe(it.Offset)
		if index := r.assigner.author(it.Key, it.Offset); index == exchange.ThisNode {
			r.regain(it.Offset)
		} else if it.Offset >= 0 {
			author := r.progress[index]
			author.highest = max(author.highest, it.Offset)
			author.relayed = author.relayed || author != p
		}
	case itemCommit:
		if !p.caughtUp { // An earlier incarnation may have sent it only to this peer.
			r.publishCommit(it.Key)
		}
	case itemPromise:
		r.offsets.observe(it.Offset)
		p.received = max(p.received, it.Offset)
		if !p.caughtUp { // A promise follows the entries that it covers, so it ends a catch-up as itemSent does.
			r.finishCatchUp(p)
		}
	case itemAsk:
		r.pushHas(p)
		if p.transfer != nil && p.transfer.asking { // the peer may have discarded its reply together with its queue
			r.push(p, item{Type: itemAsk})
		}
	case itemHas:
		r.receiveHas(p, it)
	case itemDigest:
		r.receiveDigest(p, it.Checksum())
	case itemWant:
		r.receiveWant(p)
	case itemSent:
		r.receiveSent(p, it)
	}
}

// finishFrame must be called after the items of a frame have been handled.
func (r *replication) finishFrame() {
	r.advanceRecovery()
	r.schedulePromises()
}

// recordWrite records that the write with a stamp, which may be zero, is durable.
func (r *replication) recordWrite(s history.Stamp) {
	changed := r.history.Observe(r.self, s)
	if changed {
		r.stamp = s
	}
}

// publish sends a new entry of this node to all peers. It returns the watermark that each link reports once its peer
// has acknowledged the entry.
func (r *replication) publish(key string, offset int64, value []byte) (mark int64) {
	r.published++
	if len(r.progress) == 0 {
		return r.published
	}

	r.pushWrite(item{Type: itemEntry, Key: key, Offset: offset, Value: value})
	r.lastOffset = max(r.lastOffset, offset)
	r.links.FlushSoon()
	return r.published
}

// pushWrite queues an entry or a commit for all peers. Its mark and its stamp stand for all earlier writes too, so they
// are omitted during a transfer, in which older entries may follow it.
func (r *replication) pushWrite(it item) {
	data := it.WithStamp(r.stamp).Encode()
	for _, p := range r.progress {
		if p.transfer == nil {
			r.links.Push(p.peer, data, r.published)
			continue
		}

		included := it.Type != itemCommit && p.transfer.includes(it.Key, it.Offset)
		if !included {
			r.push(p, it)
		}
	}
}

// publishCommit schedules the committed offset of key to be sent to the peers at the end of the window.
func (r *replication) publishCommit(key string) {
	if len(r.progress) > 0 && !r.isDirty[key] {
		r.isDirty[key] = true
		r.dirty = append(r.dirty, key)
		r.links.FlushSoon()
	}
}

// endWindow queues the changed committed offsets and any due promises, after the entries of the current window.
func (r *replication) endWindow() {
	for _, key := range r.dirty {
		r.published++
		r.pushWrite(item{Type: itemCommit, Key: key, Offset: r.offsets.committed[key]})
		delete(r.isDirty, key)
	}
	r.dirty = r.dirty[:0]

	for _, p := range r.progress {
		if r.owesPromise(p) {
			r.pushPromise(p)
		}
	}
}

func (r *replication) pushPromise(p *progress) {
	p.promised = r.offsets.promise()
	if p.transfer == nil {
		p.queued[r.self] = p.promised
	}
	r.links.Push(p.peer, item{Type: itemPromise, Offset: p.promised}.Encode(), r.published)
}

// schedulePromises schedules the end of the window if a promise is due. It must be called whenever
// [offsets.promise] may have grown.
func (r *replication) schedulePromises() {
	if slices.ContainsFunc(r.progress, r.owesPromise) {
		r.links.FlushSoon()
	}
}

// owesPromise reports whether a new promise must be sent to the peer at the end of the window. A window may end
// before the handshake has started, and a promise must not precede the first transfer.
func (r *replication) owesPromise(p *progress) bool {
	awaitsTransfer := p.transfer != nil
	if r.bugs.PromiseInTransfer {
		awaitsTransfer = false
	}
	if !r.recovery.started || awaitsTransfer {
		return false
	}

	isNeeded := r.eagerPromises || p.promised < r.lastOffset
	return isNeeded && r.offsets.promise() > p.promised
}

// push queues an item with mark 0, so its acknowledgement does not imply that the peer has any entry.
func (r *replication) push(p *progress, it item) { r.links.Push(p.peer, it.Encode(), 0) }
