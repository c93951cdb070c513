package gossip

import (
	"slices"
	"time"

	"go.uber.org/zap"

	"eddy/gossip/internal/relay"
)

// This file holds what a [relayer] does about nodes that may be lost for good.
//
// If a strategy relies on the origin of a value to send it to every node, the origin may be lost after it has reached
// only some. So each node audits the next two in the node list that reply, which keeps the ring closed if one is lost
// later. An audit compares the sets, up to the values that should have arrived by then. A node that gets a value from
// an audit sends it to all others.
//
// The other strategies forward every value, so they reach all nodes unless the topology is cut. They can only log that.

// auditAfter is how long the origin gets to deliver a value, and the minimum time between two audits.
const auditAfter = 3 * time.Second

// auditEvery is the time between two audits while values keep arriving and all peers reply.
const auditEvery = 30 * time.Second

// timerAudit starts an audit of the log before a position.
type timerAudit struct{ upTo int }

func (timerAudit) isMessage() {}

// scheduleAudit schedules an audit of the values that the node has now, if the strategy needs one.
func (r *relayer) scheduleAudit() {
	if r.auditPending || !r.rules.Direct() || r.config.Ack == AckNone || len(r.node.IDs()) < 3 {
		return
	}
	r.auditPending = true
	r.c.After(auditAfter, timerAudit{r.set.Len()})
}

func (r *relayer) startAudit(upTo int) {
	r.auditPending = false

	busy := r.set.Len() > upTo
	anySilent := slices.ContainsFunc(r.peers, func(p *peer) bool { return p.silent })
	if !busy || anySilent || r.c.Elapsed()-r.auditedAt >= auditEvery {
		r.auditUpTo = upTo
		r.auditedAt = r.c.Elapsed()
		r.audit()
	}

	if busy {
		r.scheduleAudit()
	}
}

// audit passes auditUpTo to the links to the following nodes, up to the second that is not silent.
func (r *relayer) audit() {
	ids := r.node.IDs()
	self, _ := r.node.Place(r.node.ID())

	replying := 0
	for i := 1; i < len(ids) && replying < 2 && r.auditUpTo > 0; i++ {
		p := r.byID[ids[(self+i)%len(ids)]]
		if p.auditUpTo < r.auditUpTo {
			p.auditUpTo = r.auditUpTo
			r.resyncLink(int(p.index), 0)
		}
		if !p.silent {
			replying++
		}
	}
}

// handleReport handles the report of a link.
func (r *relayer) handleReport(index int, report relay.Report) {
	p := r.peers[index]
	p.silent = report == relay.PeerSilent

	switch {
	case report == relay.PeerBack:
		r.node.Log().Info("a peer replies again", zap.String("peer", p.id))
	case r.rules.Direct():
		r.node.Log().Warn("a peer does not reply, and may be missing values", zap.String("peer", p.id))
		r.audit()
	default:
		r.node.Log().Warn("a neighbour does not reply, so reads may miss the values that must pass through it; "+
			"if it is lost, start an empty node with its name", zap.String("peer", p.id))
	}
}
