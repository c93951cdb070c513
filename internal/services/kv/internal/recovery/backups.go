package recovery

import (
	"slices"

	"eddy/internal/services/kv/internal/raftid"
)

// startCounts holds how often each node is known to have started and settled. It lets a cluster that is restored from
// backups of different ages wait for the latest one, although a majority may restart without the others.
//
// A node is started again after its backup, and the later backups of its peers record that. A replica whose journal has
// a lower count than a peer has recorded therefore waits for the reports of all voters. Unlike a mark, the count does
// not disqualify it from voting.
type startCounts struct {
	counts  []uint64 // by node index; this node's own count rises only after it is durable
	seen    uint64   // the highest count that a peer has recorded for this node
	counted bool     // this start has been counted
	unsaved bool     // the count of a peer has risen since the last write
	saving  bool
}

// note records the count that a peer has announced.
func (s *startCounts) note(nodeIndex int, count uint64) {
	if count > s.counts[nodeIndex] {
		s.counts[nodeIndex] = count
		s.unsaved = true
	}
}

// isRestored reports whether a peer knows of a start that this replica's journal is missing.
func (v *Machine) isRestored() bool {
	s := &v.starts
	return s.seen > s.counts[v.survey.self]
}

// needsRestored reports whether this replica is restored, or whether peers are and the other voters that have reported
// are no majority. In the second case, the next peer to start may show that this replica is restored too.
func (v *Machine) needsRestored() bool {
	s := &v.survey
	voters := v.latestVoters()
	restored := 0
	for _, id := range voters {
		if p := s.reportOf(id); p != nil && p.Starts < v.starts.counts[raftid.NodeIndex(id)] {
			restored++
		}
	}

	majorityNeedsRestored := restored > 0 && s.present(voters)-restored <= len(voters)/2
	return v.isRestored() || majorityNeedsRestored
}

// saveStarts counts the start of a settled replica, and saves the counts if they have changed.
func (v *Machine) saveStarts() {
	s := &v.starts
	rises := !s.counted || v.isRestored()
	changed := rises || s.unsaved
	if v.phase != settled || s.saving || !changed {
		return
	}

	counts := slices.Clone(s.counts)
	if rises {
		self := v.survey.self
		counts[self] = max(counts[self], s.seen) + 1
	}

	s.counted = true
	s.unsaved = false
	s.saving = true
	v.do(SaveStarts{counts})
}

// StartsSaved is called when the counts of a [SaveStarts] are durable. It announces a rise of this node's count.
func (v *Machine) StartsSaved(f Facts, counts []uint64) []Action {
	v.replica = f
	s := &v.starts
	self := v.survey.self

	rises := counts[self] > s.counts[self]
	s.counts[self] = counts[self]
	s.saving = false
	if rises {
		v.queryAll()
	}
	return v.take()
}
