package kafka

import "slices"

// replication is the state machine that decides which items go to which peer when every node keeps every log. It is
// deterministic, and has no clock and no I/O. [replicated] connects it to the logs and the disk, and the link actors
// deliver its items.
//
// Once per window, a node sends its peers the entries that it has assigned offsets to, then the offsets that its
// clients have committed, and then a promise. The invariant is that a promise of offset P follows, on the same link,
// every entry of this node at or below P, and that this node never assigns such an offset afterwards. If a link loses
// items, the peer gets no promises until a [transfer] has restored the invariant.
//
// A node that starts without a journal may have lost its memory, including its earlier promises. It is ready to assign
// offsets only when it knows its peers' clocks, which are at or above every offset that they have received.
type replication struct {
	links         peerLinks
	offsets       *offsets
	assigner      assigner
	eagerPromises bool // polls wait for promises, so send a promise even in a window without entries
	bug           Bug
	progress      []*progress // by peer

	restored         bool // the journal had records
	handshakeStarted bool // startHandshake has been called
	ready            bool // offsets may be assigned

	assigned  int64           // number of entries that this incarnation has published; used as the mark of items
	published bool            // entries have been published in this window
	dirty     []string        // keys whose committed offset has grown in this window
	isDirty   map[string]bool // the keys in dirty, as a set
}

// peerLinks is the interface through which a replication sends items. [peers] implements it.
type peerLinks interface {
	push(to int, item []byte, mark int64)
	greet(to int)
	flushSoon()
	backlog(to int) int
}

// progress tracks which of this node's entries a peer has, and which of the peer's entries this node has.
type progress struct {
	peer int // index of the peer

	clockKnown bool  // the peer has sent its clock to this incarnation
	firstClock int64 // the first clock that the peer sent to this incarnation
	received   int64 // the peer's last promise: all its entries at or below this offset have arrived
	caughtUp   bool  // the peer has made a promise to this incarnation

	promised int64     // last offset promised to the peer; 0 after the link has discarded items
	transfer *transfer // nil if the peer has every entry, or will get it from its link
}

func newReplication(config Config, links peerLinks, peers int, o *offsets, a assigner) *replication {
	r := &replication{
		links: links, offsets: o, assigner: a, eagerPromises: config.Strategy == Leaderless, bug: config.Bug,
		ready: peers == 0 || config.Bug == EagerStart, isDirty: make(map[string]bool),
	}
	for peer := range peers {
		r.progress = append(r.progress, &progress{peer: peer})
	}
	return r
}

// restore initializes the state after a restart. promises is read from the journal, and holds for each peer the offset
// at or below which that peer will assign no more entries. The node does not know which entries it sent before it was
// killed, so every peer needs a state transfer to catch up.
func (r *replication) restore(promises []int64) {
	r.restored = true
	r.ready = r.ready || r.offsets.reserved > 0 // the reservation covers every offset assigned before
	for i, p := range r.progress {
		p.received, p.transfer = promises[i], &transfer{asking: true}
	}
}

// startHandshake announces this incarnation to the peers, and reports whether this is the first call. It must not be
// called at init, because the peers may not be running yet.
func (r *replication) startHandshake() (first bool) {
	if r.handshakeStarted {
		return false
	}
	r.handshakeStarted = true
	for _, p := range r.progress {
		if r.restored {
			r.requestTransfer(p)
		}
		if !r.ready {
			r.links.greet(p.peer)
		}
	}
	return true
}

// abandonHandshake allows offsets to be assigned although some peers have not sent their clocks.
func (r *replication) abandonHandshake() { r.ready = true }

// receiveHeader handles the header of a frame from a peer. It must be called before the frame's items are handled.
// known and lost are as in [link.Received].
func (r *replication) receiveHeader(from int, clock int64, known, lost bool) {
	p := r.progress[from]
	r.offsets.observe(clock)
	if known && !p.clockKnown { // an older frame's clock may be below the offsets of this node's previous incarnation
		p.clockKnown, p.firstClock = true, clock
		r.ready = r.ready || !slices.ContainsFunc(r.progress, func(p *progress) bool { return !p.clockKnown })
	}
	if lost {
		r.requestTransfer(p)
	}
	r.schedulePromises()
}

// receive handles an item from a peer, after the logs have been updated.
func (r *replication) receive(from int, it *item) {
	p := r.progress[from]
	switch it.Type {
	case itemEntry:
		r.offsets.observe(it.Offset)
		if r.assigner.assignedHere(it.Key, it.Offset) {
			r.republish(from, it)
		}
	case itemPromise:
		r.offsets.observe(it.Offset)
		p.received, p.caughtUp = max(p.received, it.Offset), true
	case itemAsk:
		r.push(p, item{Type: itemHas, Offset: p.received})
		if p.transfer != nil && p.transfer.asking { // the peer may have discarded its reply together with its queue
			r.push(p, item{Type: itemAsk})
		}
	case itemHas:
		r.startTransfer(p, it.Offset)
	}
}

// publish sends a new entry of this node to all peers. It returns the watermark that each link reports once its peer
// has acknowledged the entry.
func (r *replication) publish(key string, offset int64, value []byte) (mark int64) {
	r.assigned++
	if len(r.progress) == 0 {
		return r.assigned
	}
	data := item{Type: itemEntry, Key: key, Offset: offset, Value: value}.encode()
	for _, p := range r.progress {
		if p.transfer == nil || !p.transfer.includes(key, offset) {
			r.links.push(p.peer, data, r.mark(p))
		}
	}
	r.published = true
	r.links.flushSoon()
	return r.assigned
}

// republish relays an entry of an earlier incarnation of this node, which may not have sent it to all peers.
func (r *replication) republish(from int, it *item) {
	data := it.encode()
	for _, p := range r.progress {
		if p.peer != from {
			r.links.push(p.peer, data, r.mark(p))
		}
	}
	r.published = true
	r.links.flushSoon()
}

// mark returns how many entries of this node a peer has once it acknowledges an item that is pushed now. During a
// transfer that is 0, because older entries may follow the item.
func (r *replication) mark(p *progress) int64 {
	if p.transfer != nil {
		return 0
	}
	return r.assigned
}

// publishCommit schedules the committed offset of key to be sent to the peers at the end of the window.
func (r *replication) publishCommit(key string) {
	if len(r.progress) > 0 && !r.isDirty[key] {
		r.isDirty[key] = true
		r.dirty = append(r.dirty, key)
		r.links.flushSoon()
	}
}

// endWindow queues the changed committed offsets and any due promises, after the entries of the current window.
func (r *replication) endWindow() {
	for _, key := range r.dirty {
		data := item{Type: itemCommit, Key: key, Offset: r.offsets.committed[key]}.encode()
		for _, p := range r.progress {
			r.links.push(p.peer, data, r.mark(p))
		}
		delete(r.isDirty, key)
	}
	r.dirty = r.dirty[:0]
	for _, p := range r.progress {
		if r.owesPromise(p) {
			p.promised = r.offsets.promise()
			r.links.push(p.peer, item{Type: itemPromise, Offset: p.promised}.encode(), r.assigned)
		}
	}
	r.published = false
}

// schedulePromises schedules the end of the window if a promise is due. It must be called whenever
// [offsets.promise] may have grown.
func (r *replication) schedulePromises() {
	if slices.ContainsFunc(r.progress, r.owesPromise) {
		r.links.flushSoon()
	}
}

// owesPromise reports whether a new promise must be sent to the peer at the end of the window.
func (r *replication) owesPromise(p *progress) bool {
	return r.offsets.promise() > p.promised && (p.transfer == nil || r.bug == PromiseInTransfer) &&
		(r.eagerPromises || r.published || p.promised == 0)
}

// push queues an item with mark 0, so its acknowledgement does not imply that the peer has any entry.
func (r *replication) push(p *progress, it item) { r.links.push(p.peer, it.encode(), 0) }
