package txn

import (
	"bytes"

	"eddy/actor/node/wire"
)

// replica is the state that a node replicates, and that its journal holds.
//
// A client's transaction is applied once its record is durable. Writes from peers are applied immediately and saved in
// the background; see [saver]. These records are numbered, because earlier releases did not retry one that had failed.
// The versions in those that follow a gap are ignored, and the node then fetches the missing writes again.
type replica struct {
	place     int   // index of this node
	clock     int64 // Lamport clock; at least the time of every stamp seen
	registers registers
	have      versions // the transactions that the registers include
	serial    int64    // number of the last record with writes from peers
}

func newReplica(index int, bug Bug) *replica {
	return &replica{place: index, registers: newRegisters(bug), have: versions{}}
}

// replay applies a record of the journal.
func (s *replica) replay(text []byte) error {
	var r recordBody
	if err := shapeOfRecord.Unmarshal(text, &r); err != nil {
		return err
	}

	s.apply(r.Groups)
	switch {
	case r.Serial == 0: // The record holds a transaction of this node, or is from an earlier release.
		for _, g := range r.Groups {
			if g.Node == s.place {
				s.have.merge(g.Incarnation, g.Time)
			}
		}
		if len(r.Received) == 3 {
			s.have.merge(r.Received[1], r.Received[2])
		}
	case r.Serial <= s.serial+1 || r.Kind == itemState:
		s.serial = max(s.serial, r.Serial)
		s.have.merge(r.Have...)
	}
	return nil
}

// snapshot returns records that reproduce the replica.
func (s *replica) snapshot() [][]byte {
	s.serial++
	r := record{kind: itemState, groups: s.registers.groups(nil), have: s.have.list(len(s.have)), serial: s.serial}
	return [][]byte{r.encode()}
}

// apply applies writes from another node or an earlier incarnation, and returns the ones that changed a register.
func (s *replica) apply(groups []groupBody) (news []group) {
	for i := range groups {
		g := &groups[i]
		applied := group{stamp: stamp{time: g.Time, node: g.Node, incarnation: g.Incarnation, index: g.Index}}
		if s.registers.bug != ClockStays {
			s.clock = max(s.clock, g.Time)
		}

		for j := 0; j+1 < len(g.Writes) && (j == 0 || s.registers.bug != ForgetsTheRest); j += 2 {
			name, err := wire.Canonical(g.Writes[j])
			if err != nil {
				continue // no node sends such a key
			}
			w := write{bytes.Clone(g.Writes[j]), bytes.Clone(g.Writes[j+1])}
			if s.registers.write(string(name), w, applied.stamp) {
				applied.writes = append(applied.writes, w)
			}
		}

		if len(applied.writes) > 0 {
			news = append(news, applied)
		}
	}
	return news
}
