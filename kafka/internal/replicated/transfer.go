package replicated

import (
	"maps"
	"math"
	"slices"

	"eddy/internal/nodekit/limits"
	"eddy/kafka/internal/exchange"
	"eddy/kafka/internal/msglog"
)

// transfer sends a peer the entries that it is missing, key by key, as fast as the peer acknowledges them.
//
// A transfer is needed when either node has started, when the queue to the peer has overflowed, and when the peer has
// lost contact with a third node. The peer first reports the offsets up to which it has the entries of this node, of
// itself, and of the nodes that it cannot reach. It is sent the later entries of these nodes, then the committed
// offsets, and then the promises that cover the entries. So its polls skip no entries.
//
//	asking  -> sending   the peer has reported what it has
//	sending -> reading   nextPart has returned a part
//	reading -> sending   sendPart has pushed the part, or the read has failed
//	sending -> done      no keys and no commits are left
type transfer struct {
	asking   bool // waiting for the peer's itemHas
	reading  bool // a part is being read from the log
	repeat   bool // the peer wants another transfer after this one
	handOver bool // this node is stopping, so it includes all entries of third nodes (handover.go)

	wanted  map[int]offsetRange // the entries to send, by the index of their author or exchange.ThisNode
	covered map[string]int64    // by the ID of another author, its last promise when the transfer started
	peerHas int64               // no entry up to this offset is wanted
	stamps  []item              // the last writes of the other authors when the transfer started

	keys    []string // the logs that remain to be sent, sorted
	from    int64    // the next offset in the first of those logs
	missed  int64    // the lowest offset of a new entry that the read in progress may have missed; 0 for none
	commits []string // the keys whose committed offsets remain to be sent
}

// offsetRange is the range of offsets (above, upTo].
type offsetRange struct{ above, upTo int64 }

// transferPart identifies the entries that a transfer needs next: the entries of key at or above offset from.
type transferPart struct {
	transfer *transfer
	key      string
	from     int64
}

// includes reports whether the transfer will send an entry that has just been added to the log.
func (t *transfer) includes(key string, offset int64) bool {
	if t.asking {
		return true
	}

	i, found := slices.BinarySearch(t.keys, key)
	inCurrentLog := found && i == 0
	if inCurrentLog && (t.missed == 0 || offset < t.missed) {
		t.missed = offset
	}
	return found
}

// advance moves past a part that has been sent: to the following entries, back to an entry that the part missed, or to
// the next log.
func (t *transfer) advance(sent []msglog.Entry) {
	if len(sent) > 0 {
		t.from = sent[len(sent)-1].Offset + 1
	}

	switch {
	case t.missed > 0:
		t.from = min(t.from, t.missed)
		t.missed = 0
	case len(sent) == 0:
		t.keys = t.keys[1:]
		t.from = t.peerHas + 1
	}
}

// requestTransfer starts a new transfer by asking the peer which entries it has. The peer is usually about to ask the
// same, so this node's reply goes first.
func (r *replication) requestTransfer(p *progress) {
	p.promised = 0
	p.transfer = &transfer{asking: true}
	r.pushHas(p)
	r.push(p, item{Type: itemAsk})
}

// pushHas reports to a peer which entries this node has.
func (r *replication) pushHas(p *progress) { r.push(p, r.report(p, itemHas)) }

// report returns an itemHas or an itemHolds for a peer.
func (r *replication) report(p *progress, itemType string) item {
	others := make(map[string]int64)
	if r.offsets.recovering {
		others[r.self] = r.offsets.complete
	}
	for _, other := range r.progress {
		if (other.absent || itemType == itemHolds) && other != p {
			others[other.id] = other.received
		}
	}
	return item{Type: itemType, Offset: p.received, Value: encodePromises(others)}.WithFlag(p.hasRun)
}

func (r *replication) receiveHas(p *progress, has *item) {
	p.replied = p.known
	if has.Flag() || has.Offset > 0 {
		r.learnOfPredecessor(has.Offset)
	}
	if p.transfer != nil && p.transfer.asking {
		r.startTransfer(p, has)
	}
}

// markAbsent asks the other peers for the entries and commits of a peer that has stopped replying. It may be lost for
// good, and may have sent them only to some nodes.
func (r *replication) markAbsent(absent *progress) {
	absent.absent = true
	for _, p := range r.progress {
		if p != absent {
			r.push(p, item{Type: itemWant})
		}
	}
}

// exclude treats a peer whose items are ignored as absent. Its new transfer never starts, so it is sent no entries.
func (r *replication) exclude(p *progress) {
	p.transfer = &transfer{asking: true}
	r.markAbsent(p)
}

// stampsOf returns the items that report which writes of a node this node has.
func (r *replication) stampsOf(id string) (items []item) {
	for _, s := range r.history.Open(id) {
		if s.Writes > 0 {
			items = append(items, item{Type: itemStamp, Key: id}.WithStamp(s))
		}
	}
	return items
}

// audit sends the peers a digest of this node's state.
func (r *replication) audit() {
	digest := r.offsets.digest()
	for _, p := range r.progress {
		if !p.absent {
			r.push(p, item{Type: itemDigest}.WithChecksum(digest))
		}
	}
}

// receiveDigest looks for absent peers if the digest differs from this node's. Those that reply send their own data.
func (r *replication) receiveDigest(from *progress, digest int64) {
	if digest == r.offsets.digest() {
		return
	}
	for _, p := range r.progress {
		if p.absent {
			r.push(from, item{Type: itemWant})
		} else if p != from {
			r.push(p, item{Type: itemAsk})
		}
	}
}

func (r *replication) receiveWant(p *progress) {
	if p.transfer == nil {
		r.requestTransfer(p)
	} else {
		p.transfer.repeat = true
	}
}

// receiveSent handles the end of a transfer from a peer.
func (r *replication) receiveSent(p *progress, sent *item) {
	r.finishCatchUp(p)
	promises := decodePromises(sent.Value)
	r.offsets.complete = max(r.offsets.complete, promises[r.self])
	for _, other := range r.progress {
		other.received = max(other.received, promises[other.id])
	}
}

// startTransfer starts sending the entries that the peer is missing, according to its report.
func (r *replication) startTransfer(p *progress, has *item) {
	own := min(max(has.Offset, p.queued[r.self]), p.resendAbove)
	t := &transfer{
		handOver: has.Type == itemHolds,
		wanted:   map[int]offsetRange{exchange.ThisNode: {own, math.MaxInt64}},
		covered:  make(map[string]int64),
		peerHas:  own,
		commits:  slices.Sorted(maps.Keys(r.offsets.committed)),
	}

	// A stop has little time, so an idle author's old promise must not make it read the logs from there.
	hasAllOwn := !r.offsets.recovering && len(r.offsets.unsynced) == 0 && r.lastOffset <= own
	if t.handOver && hasAllOwn {
		t.peerHas = r.offsets.clock
	}

	others := decodePromises(has.Value)
	for _, author := range r.progress {
		above, wanted := others[author.id]
		above = max(above, p.queued[author.id])
		switch {
		case wanted && author == p:
			t.wanted[author.peer] = offsetRange{above, math.MaxInt64}
		case wanted && t.handOver:
			t.wanted[author.peer] = offsetRange{above, author.highest}
		case wanted && above < author.received: // Above the promise, this node's copy may have gaps.
			t.wanted[author.peer] = offsetRange{above, author.received}
		default:
			continue
		}

		t.covered[author.id] = author.received
		t.stamps = append(t.stamps, r.stampsOf(author.id)...)
		if !t.handOver || above < author.highest {
			t.peerHas = min(t.peerHas, above)
		}
	}

	t.from = t.peerHas + 1
	t.keys = r.offsets.keysAbove(t.peerHas)
	p.transfer = t
}

// nextPart returns the part that the caller must read and pass to sendPart, if the transfer to a peer can continue. It
// must be called after every frame from the peer and after every sendPart.
func (r *replication) nextPart(peer int) (next transferPart, ok bool) {
	p := r.progress[peer]
	if p.transfer == nil && p.handOver.holds != nil && !p.handOver.transferred {
		r.startTransfer(p, p.handOver.holds)
	}
	t := p.transfer
	if t == nil || t.asking || t.reading {
		return transferPart{}, false
	}

	for len(t.keys) > 0 || len(t.commits) > 0 {
		if pausesTransfer(r.links.Backlog(peer)) {
			return transferPart{}, false
		}
		if len(t.keys) > 0 {
			t.reading = true
			return transferPart{t, t.keys[0], t.from}, true
		}
		r.push(p, item{Type: itemCommit, Key: t.commits[0], Offset: r.offsets.committed[t.commits[0]]})
		t.commits = t.commits[1:]
	}

	r.endTransfer(p)
	return r.nextPart(peer) // A hand-over may have waited for this transfer.
}

// pausesTransfer reports whether a link has too many unacknowledged items for the next part of a transfer. The backlog
// and that part must fit into the link's queue, because an overflow starts the same transfer again.
func pausesTransfer(items, bytes int) bool {
	itemsMax := min(limits.KafkaBacklogItems.Get(), limits.KafkaQueueItems.Get()/4)
	bytesMax := min(limits.KafkaBacklogBytes.Get(), limits.KafkaQueueBytes.Get()/2)
	return items > itemsMax || bytes > bytesMax
}

// budget returns the limit for reading a part. The key counts too, because every item repeats it.
func (p transferPart) budget() msglog.Budget {
	const syntaxBytes = len(`{"t":"e","o":,"k":"","v":}`)
	bytesMax := limits.KafkaQueueBytes.Get() / 4
	count := min(limits.KafkaQueueItems.Get()/4, bytesMax/(len(p.key)+syntaxBytes))
	return msglog.Budget{Count: max(count, 1), Bytes: min(limits.KafkaPartBytes.Get(), bytesMax)}
}

// endTransfer sends the items that follow the entries and commits of a transfer, and starts another one if the peer
// wants it.
func (r *replication) endTransfer(p *progress) {
	t := p.transfer
	p.transfer = nil
	p.resendAbove = math.MaxInt64
	maps.Copy(p.queued, t.covered)

	for _, it := range append(t.stamps, r.stampsOf(r.self)...) {
		r.push(p, it)
	}
	r.push(p, item{Type: itemSent, Value: encodePromises(t.covered)})
	r.pushPromise(p)

	p.transferEnd = r.links.Pushed(p.peer)
	p.handOver.transferred = p.handOver.transferred || t.handOver
	if t.repeat {
		r.requestTransfer(p)
	}
}

// sendPart sends the entries of a part. start is the offset at which their log starts.
func (r *replication) sendPart(peer int, read transferPart, start int64, entries []msglog.Entry) {
	p := r.progress[peer]
	t := read.transfer
	if p.transfer != t {
		return // a new transfer has replaced this one
	}

	if t.from == t.peerHas+1 && start > t.from {
		r.push(p, item{Type: itemStart, Key: read.key, Offset: start})
	}
	for _, e := range entries {
		wanted := t.wanted[r.assigner.author(read.key, e.Offset)]
		if wanted.above < e.Offset && e.Offset <= wanted.upTo {
			r.push(p, item{Type: itemEntry, Key: read.key, Offset: e.Offset, Value: e.Value})
		}
	}

	t.reading = false
	t.advance(entries)
}

// abandon cancels a part that could not be read. nextPart will return it again.
func (p transferPart) abandon() { p.transfer.reading = false }
