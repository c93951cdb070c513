package replicated

import (
	"fmt"
	"time"

	"eddy/internal/nodekit/handover"
	"eddy/kafka/internal/mailbox"
)

// A stopping node hands everything that it holds to each peer, including the entries of third nodes, which may have
// been replaced since they sent them:
//
//  1. It sends itemStop, and the peer reports in itemHolds how far it has the entries of every node.
//  2. It sends the later entries and all committed offsets in a [transfer].
//  3. It sends itemSync, and the peer replies with itemSaved once its journal has them; see [handover.Ledger].

// stopState is the progress of the orderly stops of this node and its peers.
type stopState struct {
	ledger  *handover.Ledger `eddy:"-"`
	syncing bool             // copies that peers sent before the stop are still being written
}

// handOverProgress is the progress of this node's hand-over to one peer. It starts again if the link loses items.
type handOverProgress struct {
	holds       *item // the peer's itemHolds, or nil before it has arrived
	transferred bool  // the transfer for that report has been queued completely
}

// HandOver returns the state of an orderly stop. The data is safe when one peer has it, because the others can fetch it
// from there. That takes seconds, so the node also waits for every peer that is responsive.
func (r *Strategy) HandOver(c *mailbox.Context) handover.Status {
	r.prepare(c)

	ledger := r.stop.ledger
	now := c.Elapsed()
	version := 1 + r.replication.published
	if !ledger.Begun() {
		r.stop.syncing = true
		r.disk.writer.Sync(func(error) { r.stop.syncing = false })
	}
	ledger.Require(version, now)

	writing := r.writing > 0 || len(r.replication.dirty) > 0
	status := ledger.Status(describeKeys(r.offsets.keyCount()), now)
	alone := true
	for _, p := range r.replication.progress {
		if r.arbiter.ignores(p.peer) {
			continue
		}
		alone = false

		maySync := p.handOver.transferred && p.transfer == nil && !writing
		switch {
		case p.handOver.holds == nil:
			r.requestIfDue(p, item{Type: itemStop}, now)
		case maySync:
			r.requestIfDue(p, item{Type: itemSync, Offset: version}, now)
		}
		status.Busy = status.Busy || (r.isBehind(p) && r.peers.Responsive(p.peer))
	}

	usesDisk := writing || r.stop.syncing || len(r.replica.reads) > 0
	holdsRequests := len(r.startup.delayed) > 0 || len(r.held.sends) > 0
	status.Busy = status.Busy || usesDisk || holdsRequests
	status.Futile = status.Futile || alone
	return status
}

// requestIfDue sends a peer a request of the hand-over, unless it has confirmed or was sent one recently.
func (r *Strategy) requestIfDue(p *progress, request item, now time.Duration) {
	isDue := r.stop.ledger.Request(p.id, now)
	if isDue {
		r.replication.push(p, request)
	}
}

// describeKeys returns the [handover.Status.Remains] for a number of keys.
func describeKeys(count int) string {
	switch count {
	case 0:
		return ""
	case 1:
		return "the data of 1 key"
	}
	return fmt.Sprintf("the data of %d keys", count)
}

// isBehind reports whether a peer has yet to acknowledge a transfer, or one of this node's writes.
func (r *Strategy) isBehind(p *progress) bool {
	items, mark := r.peers.Acknowledged(p.peer)
	awaitsTransfer := p.transfer != nil || items < p.transferEnd
	return awaitsTransfer || mark < r.replication.published || !r.arbiter.acceptedBy(p.peer)
}

// receiveHandOver handles an item that serves the stop of this node or of the peer p.
func (r *Strategy) receiveHandOver(p *progress, it item) {
	ledger := r.stop.ledger
	switch it.Type {
	case itemStop:
		ledger.MarkStopping(p.id)
		r.replication.push(p, r.replication.report(p, itemHolds))
	case itemHolds:
		if ledger.Begun() && p.handOver.holds == nil {
			p.handOver.holds = &it
			ledger.Expedite(p.id)
		}
	case itemSync:
		r.replication.returnRelayed()
		reply := item{Type: itemSaved, Offset: it.Offset}.WithFlag(r.disk.journal == nil && ledger.Begun())
		r.disk.writer.Sync(ledger.Serve(p.id, func() {
			r.replication.push(p, reply)
			r.peers.Hurry()
		}))
	case itemSaved:
		if !r.sampler.logged[p.peer] { // Otherwise the peer's promises stand for other entries than this node's.
			ledger.Confirm(p.id, it.Offset, it.Flag())
		}
	}
}

// returnRelayed starts a transfer to each peer whose entries have come from a third node. Such a peer may have lost
// them, and have had its transfer from this node before they arrived.
func (r *replication) returnRelayed() {
	for _, p := range r.progress {
		if p.relayed {
			p.relayed = false
			r.receiveWant(p)
		}
	}
}
