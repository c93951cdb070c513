package kafka

import (
	"maps"
	"slices"
)

// transfer sends a peer the entries that it is missing, key by key, as fast as the peer acknowledges them.
//
// A transfer is needed when the peer has restarted, when this node has restarted and does not know what it sent before,
// and when the queue to the peer has overflowed. First the node asks the peer which of its entries it has, and the peer
// replies with the last promise that it received. A peer without any promise has lost its memory, and is sent every log
// with the entries of all nodes. Any other peer is sent this node's entries above the promise. Both then get the
// committed offsets.
//
// The peer gets no promise until the transfer is complete, so its polls skip no entries.
//
//	asking  -> sending   the peer has replied
//	sending -> reading   nextPart has returned a part
//	reading -> sending   sendPart has pushed the part, or the read has failed
//	sending -> done      no keys are left
type transfer struct {
	asking  bool     // waiting for the peer's reply to itemAsk
	reading bool     // a part is being read from the log
	peerHas int64    // the peer has this node's entries up to this offset
	keys    []string // the logs that remain to be sent, sorted
	from    int64    // the next offset in the first of those logs
	missed  int64    // the lowest offset of a new entry that the read in progress may have missed; 0 for none
}

// transferPart identifies the entries that a transfer needs next: the entries of key at or above offset from.
type transferPart struct {
	transfer *transfer
	key      string
	from     int64
}

const (
	maxPartBytes       = 64 << 10 // maximum size of a part
	maxTransferBacklog = 4096     // the transfer pauses while more items than this are unacknowledged
)

// includes reports whether the transfer will send an entry that has just been added to the log.
func (t *transfer) includes(key string, offset int64) bool {
	if t.asking {
		return true
	}
	i, found := slices.BinarySearch(t.keys, key)
	if found && i == 0 && (t.missed == 0 || offset < t.missed) {
		t.missed = offset
	}
	return found
}

// advance moves past a part that has been sent: to the following entries, back to an entry that the part missed, or to
// the next log.
func (t *transfer) advance(sent []entry) {
	if len(sent) > 0 {
		t.from = sent[len(sent)-1].offset + 1
	}
	switch {
	case t.missed > 0:
		t.from, t.missed = min(t.from, t.missed), 0
	case len(sent) == 0:
		t.keys, t.from = t.keys[1:], t.peerHas+1
	}
}

// requestTransfer starts a new transfer by asking the peer which entries it has.
func (r *replication) requestTransfer(p *progress) {
	p.promised, p.transfer = 0, &transfer{asking: true}
	r.push(p, item{Type: itemAsk})
}

// startTransfer starts sending entries, after the peer has replied that it has this node's entries up to the given
// offset.
func (r *replication) startTransfer(p *progress, has int64) {
	if p.transfer != nil && p.transfer.asking {
		p.transfer = &transfer{peerHas: has, from: has + 1, keys: r.offsets.keysAbove(has)}
	}
}

// nextPart returns the part that the caller must read and pass to sendPart, if the transfer to a peer can continue. It
// must be called after every frame from the peer and after every sendPart.
func (r *replication) nextPart(peer int) (next transferPart, ok bool) {
	p := r.progress[peer]
	t := p.transfer
	switch {
	case t == nil || t.asking || t.reading:
		return transferPart{}, false
	case len(t.keys) == 0:
		p.transfer = nil
		for _, key := range slices.Sorted(maps.Keys(r.offsets.committed)) {
			r.push(p, item{Type: itemCommit, Key: key, Offset: r.offsets.committed[key]})
		}
		r.schedulePromises()
		return transferPart{}, false
	case r.links.backlog(peer) > maxTransferBacklog:
		return transferPart{}, false
	}
	t.reading = true
	return transferPart{t, t.keys[0], t.from}, true
}

// sendPart sends the entries of a part. start is the offset at which their log starts.
func (r *replication) sendPart(peer int, read transferPart, start int64, entries []entry) {
	p, t := r.progress[peer], read.transfer
	if p.transfer != t {
		return // a new transfer has replaced this one
	}
	if t.from == t.peerHas+1 && start > t.from {
		r.push(p, item{Type: itemStart, Key: read.key, Offset: start})
	}
	for _, e := range entries {
		if t.peerHas == 0 || r.assigner.assignedHere(read.key, e.offset) {
			r.push(p, item{Type: itemEntry, Key: read.key, Offset: e.offset, Value: e.value})
		}
	}
	t.reading = false
	if r.bug == MissedInTransfer {
		t.missed = 0
	}
	t.advance(entries)
}

// abandon cancels a part that could not be read. nextPart will return it again.
func (p transferPart) abandon() { p.transfer.reading = false }
