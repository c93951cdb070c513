package network

import (
	"time"

	"eddy/trace"
)

// packetJitter is the most that a packet takes beyond its latency. Without it, servers that start together would stay in
// step, and for example open and close connections to each other for ever.
const packetJitter = 200 * time.Microsecond

// Carry sends a packet of a connection between two nodes, on the link that their messages take and with the same faults.
// It arrives no earlier than after, and arrive is called for each copy. Carry returns when the first one would arrive.
//
// shown is the body that the journal records; nil leaves the packet out. Packets count in [Stats.Packets] only.
func (n *Network) Carry(src, dest string, shown []byte, after time.Duration, arrive func()) time.Duration {
	now := n.clock.Now()
	m := &Message{ID: -1, Src: src, Dest: dest, Body: shown, Due: now, Packet: true}
	fate := n.travel(m, n.endpoints[dest])
	if shown != nil {
		m.ID = n.newID()
		n.stats.Packets++
		n.journal.Sent(now, m)
	}
	m.Due = max(m.Due+time.Duration(n.rng.Int64N(int64(packetJitter))), after)
	lose := func(why string) {
		if shown != nil {
			n.lose(m, why)
		}
	}
	if fate.Lost {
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
	if fate.Twice {
		n.clock.At(m.Due+fate.Again, deliver)
	}
	return m.Due
}
