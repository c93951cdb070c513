package replicated

import (
	"maps"
	"slices"

	"eddy/internal/nodekit/limits"
	cluster "eddy/internal/nodekit/peers"
	"eddy/kafka/internal/mailbox"
)

// saver writes the promises of the nodes and this node's reservation to the journal. Without a journal, it does
// nothing.
//
// A promise of offset P in the journal follows all entries at or below P of the node that made it, and all those of
// this node too. So however much of the journal's end is missing, its promises show which entries the peers must send
// again. Which node an entry belongs to depends on the list of nodes, so each promise names the list.
type saver struct {
	disk        *disk        `eddy:"-"`
	replication *replication `eddy:"-"`
	nodes       string       // fingerprint of the list of nodes

	promises  []int64 // by peer, the last promise that was appended
	highest   int64   // the highest promise that was appended
	reserving bool    // a reservation is being written
}

// timerRetrySave fires when failed writes are to be retried.
type timerRetrySave struct{}

func (timerRetrySave) MessageType() string { return "kafka.timerRetrySave" }
func (timerRetrySave) ForBroker()          {}

// newSaver returns a saver, and restores the promises of r from those in the journal.
func newSaver(strategy Kind, nodes []string, d *disk, r *replication, journal promiseRecords) *saver {
	if strategy == Owner {
		nodes = slices.Sorted(slices.Values(nodes)) // The owner of a key does not depend on the order.
	}
	s := &saver{disk: d, replication: r, nodes: cluster.Fingerprint(nodes)}

	restored := journal.restore(strategy, s.nodes, r)
	r.restore(restored)
	s.promises = restored.peers
	s.highest = restored.own
	return s
}

// savePromises writes the promises that have grown, and renews the reservation if it is running out.
func (s *saver) savePromises(c *mailbox.Context) {
	if s.disk.journal == nil {
		return
	}

	r := s.replication
	s.reserve(c)
	if len(r.progress) == 0 {
		return
	}

	for i, p := range r.progress {
		promise := p.received
		if r.offsets.recovering {
			promise = min(promise, r.offsets.complete)
		}
		if promise > s.promises[i] {
			s.promises[i] = promise
			s.savePromise(c, p.id, promise)
		}
	}

	if own := r.offsets.promise(); own > s.highest+int64(limits.KafkaUnsavedPromise.Get()) {
		s.savePromise(c, r.self, own)
	}
}

func (s *saver) savePromise(c *mailbox.Context, by string, offset int64) {
	s.highest = max(s.highest, offset)
	s.disk.saveLater(c, item{Type: itemPromise, Key: s.nodes, By: by, Offset: offset}, nil)
}

// reserve renews the reservation. After a restart the reservation must be above every offset used before, so only a
// node that may assign offsets writes one.
func (s *saver) reserve(c *mailbox.Context) {
	r := s.replication
	upTo, due := r.offsets.reservation()
	if !due || s.reserving || !r.mayAssign() {
		return
	}

	s.reserving = true
	s.disk.saveLater(c, item{Type: itemPromise, Key: s.nodes, Offset: upTo}, func() {
		s.reserving = false
		r.offsets.reserved = max(r.offsets.reserved, upTo)
		r.schedulePromises()
	})
}

// promiseRecords holds the highest promises in a journal, by the fingerprint of the list of nodes and then by node ID.
type promiseRecords map[string]map[string]int64

// These keys of [promiseRecords] have a special meaning.
const (
	unrecordedList = "" // the fingerprint in the records of earlier versions, which did not record the list
	reservationID  = "" // the node ID of this node's reservation
)

func (p promiseRecords) add(it *item) {
	if p[it.Key] == nil {
		p[it.Key] = make(map[string]int64)
	}
	p[it.Key][it.By] = max(p[it.Key][it.By], it.Offset)
}

// restoredPromises holds the promises of a journal that are valid for the current list of nodes.
type restoredPromises struct {
	peers     []int64 // by peer, the offset up to which the journal has its entries
	own       int64   // the same for this node
	reserved  int64   // the last reservation
	sameNodes bool    // the last reservation was made for the current list of nodes
}

// restore returns the promises for the peers of r. nodes is the fingerprint of the current list.
func (p promiseRecords) restore(strategy Kind, nodes string, r *replication) (out restoredPromises) {
	earlier, removed := p.earlierPromises(strategy, r)

	out.own = p[nodes][r.self]
	for i, peer := range r.progress {
		promise := max(p[nodes][peer.id], earlier[i])
		out.peers = append(out.peers, promise)
		out.own = max(out.own, promise) // A peer's promise follows this node's entries too; see [saver].
	}

	for _, promises := range p {
		out.reserved = max(out.reserved, promises[reservationID])
	}
	forThisList := p[nodes][reservationID] == out.reserved
	forEarlierList := p[unrecordedList][reservationID] == out.reserved && !removed
	out.sameNodes = out.reserved > 0 && (forThisList || forEarlierList)
	return out
}

// earlierPromises returns, by peer of r, the promise that follows from the records of earlier versions. removed reports
// whether those records name a node that is no longer a peer.
//
// The records do not show the list of nodes. Their lowest promise is valid for the entries of every node, whatever the
// list was. With owners, each promise stays valid unless a node was removed, whose keys have moved to the others.
func (p promiseRecords) earlierPromises(strategy Kind, r *replication) (promises []int64, removed bool) {
	earlier := p[unrecordedList]

	// The reservation is the only record of this node, so it counts as its promise. A missing record counts as 0.
	lowest := earlier[reservationID]
	for _, id := range slices.Sorted(maps.Keys(earlier)) {
		lowest = min(lowest, earlier[id])
		if id != reservationID && r.progressOf(id) == nil {
			removed = true
		}
	}
	for _, peer := range r.progress {
		lowest = min(lowest, earlier[peer.id])
	}

	for _, peer := range r.progress {
		promise := lowest
		if strategy == Owner && !removed {
			promise = earlier[peer.id]
		}
		promises = append(promises, promise)
	}
	return promises, removed
}
