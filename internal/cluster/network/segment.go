package network

import (
	"time"

	"eddy/internal/base/saturate"
	"eddy/trace"
)

// packetJitter is the maximum random delay that is added to a packet's latency.
// Without it, servers that start together would stay in lockstep and could, for
// example, open and close connections to each other forever.
const packetJitter = 200 * time.Microsecond

// Carry sends a packet of a connection between two nodes. The packet uses the
// same link as their messages and is subject to the same faults. It arrives no
// earlier than after, and arrive is called for each copy. Carry returns the
// time at which the first copy is due.
//
// shown is the body that the journal records; if it is nil, the packet is not
// recorded. Packets are counted only in [Stats.Packets].
func (n *Network) Carry(src, dest string, shown []byte, after time.Duration, arrive func()) time.Duration {
	now := n.clock.Now()
	m := &Message{ID: -1, Src: src, Dest: dest, Body: shown, Due: now, Packet: true}
	outcome := n.travel(m, n.endpoints[dest])
	if shown != nil {
		m.ID = n.newID()
		n.stats.Packets++
		n.journal.Sent(now, m)
	}

	jitter := n.rng.N(packetJitter)
	m.Due = max(m.Due+m.jitter+jitter, after)

	lose := func(why string) {
		if shown != nil {
			n.lose(m, why)
		}
	}
	if outcome.Lost {
		lose(trace.LostOnTheWay)
		return m.Due
	}

	deliver := func() {
		if n.IsCut(dest, src) && !n.Spares() {
			lose(trace.LostInPartition)
			return
		}
		if shown != nil {
			n.journal.Received(n.clock.Now(), m)
		}
		arrive()
	}

	n.clock.At(m.Due, deliver)
	if outcome.Twice {
		n.clock.At(saturate.Add(m.Due, outcome.Again), deliver)
	}
	return m.Due
}
