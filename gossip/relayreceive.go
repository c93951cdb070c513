package gossip

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/gossip/internal/relay"
	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/link"
)

// This file holds how a [relayer] handles the messages of its peers.

// sender returns the peer that has sent a message, or nil if it is not in the cluster.
func (r *relayer) sender(id string) *peer {
	r.ensureStarted()
	if p := r.byID[id]; p != nil {
		return p
	}
	if _, listed := r.node.Place(id); !listed {
		return nil
	}
	return r.addPeer(id)
}

func (r *relayer) receiveFrame(from string, frame link.Frame) {
	p := r.sender(from)
	if p == nil {
		return
	}

	r.receiveValues(p, frame.Items, relay.Returned(&frame), func(err error) {
		if err != nil {
			frame.Items = nil
		}
		r.sendToLink(p, relay.ReceivedFrame{Log: r.set.Log, Frame: frame})

		restarted := p.detector.Frame(&frame, r.rules)
		r.noteContact(p, restarted)
	})
}

func (r *relayer) receiveBatch(from string, b relay.Body) {
	p := r.sender(from)
	if p == nil {
		return
	}

	r.receiveValues(p, b.Values, b.Returned != 0, func(err error) {
		m := relay.ReceivedBatch{
			Log: r.set.Log, ID: b.ID, Acked: b.Acked, SenderID: b.SenderID(), Empty: len(b.Values) == 0,
		}
		if err != nil && !m.Empty {
			m.ID = 0
		}
		r.sendToLink(p, m)

		restarted := p.detector.Batch(&b)
		r.noteContact(p, restarted)
	})
}

// catchUpTime is how long after its first contact a node still counts as having just started.
const catchUpTime = 3 * time.Second

// summarize replies to a peer's query.
func (r *relayer) summarize(p *peer, q relay.Query) {
	keys := r.store.sketchKeys()
	restored := r.set.restored
	if r.contacted && r.c.Elapsed()-r.contactedAt > catchUpTime {
		restored = len(keys)
	}
	r.node.For(r.c).Send(p.id, relay.SummaryType, keys.Summarize(q, restored))
}

// noteContact records that a peer has sent a message. If the peer has restarted, its link compares the sets.
func (r *relayer) noteContact(p *peer, restarted bool) {
	if !r.contacted {
		r.contacted = true
		r.contactedAt = r.c.Elapsed()
	}
	if restarted {
		p.restarts++
		r.resyncLink(int(p.index), 0)
	}
}

// receiveValues learns a peer's values, and then calls saved, which passes the message to the link. So only values that
// are in the set and, with --data, on the disk are acknowledged. If the disk fails, the link gets the message without
// the values, and the peer retransmits them.
func (r *relayer) receiveValues(p *peer, values []wire.Raw, returned bool, saved func(error)) {
	origin := set.Origin{Link: p.index, Hub: p.role.BetweenHubs && !returned}
	if returned && r.rules.Direct() {
		origin = fromClient
	}

	grown := r.set.learn(values, origin, saved)
	if grown {
		r.offerAll(origin)
		r.scheduleAudit()
	}
}
