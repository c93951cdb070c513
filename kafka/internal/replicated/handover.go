package replicated

import (
	"fmt"

	"eddy/internal/peer/handover"
	"eddy/kafka/internal/mailbox"
)

// stopState is the progress of an orderly stop.
type stopState struct {
	begun   bool
	syncing bool // copies that peers sent before the stop are still being written
}

// HandOver returns the state of an orderly stop. The data is safe when one peer has it, because the others can fetch it
// from there. That takes seconds, so the node also waits for every peer that is responsive.
func (r *Strategy) HandOver(c *mailbox.Context) handover.Status {
	r.prepare(c)
	if !r.stop.begun {
		r.stop = stopState{begun: true, syncing: true}
		r.disk.writer.Sync(func(error) { r.stop.syncing = false })
		for _, p := range r.replication.progress {
			r.replication.push(p, item{Type: itemProbe})
		}
	}
	status := handover.Status{
		Busy: r.stop.syncing || r.writing > 0 || len(r.replica.reads) > 0 || len(r.startup.delayed) > 0 ||
			len(r.held.sends) > 0 || len(r.replication.dirty) > 0,
		Futile: true,
	}
	fewest := int64(-1) // the fewest writes that a peer is missing, among the peers that have completed a transfer
	for _, p := range r.replication.progress {
		if r.admission.ignores(p.peer) {
			continue
		}
		status.Futile = false
		missing, known := r.missingAt(p)
		if known && (fewest < 0 || missing < fewest) {
			fewest = missing
		}
		if (!known || missing > 0) && r.peers.Responsive(p.peer) {
			status.Busy = true
		}
	}
	switch keys := r.offsets.keyCount(); {
	case fewest == 1:
		status.Remains = "1 message or committed offset"
	case fewest > 1:
		status.Remains = fmt.Sprintf("%d messages or committed offsets", fewest)
	case fewest < 0 && keys == 1:
		status.Remains = "the data of 1 key"
	case fewest < 0 && keys > 1:
		status.Remains = fmt.Sprintf("the data of %d keys", keys)
	}
	return status
}

// missingAt returns the number of this node's entries and committed offsets that a peer has not acknowledged. The
// number is known only if the peer has acknowledged the end of its last transfer.
func (r *Strategy) missingAt(p *progress) (missing int64, known bool) {
	items, mark := r.peers.Acknowledged(p.peer)
	known = p.transfer == nil && items >= p.transferEnd && r.admission.acceptedBy(p.peer)
	return r.replication.published - mark + int64(len(r.replication.dirty)), known
}
