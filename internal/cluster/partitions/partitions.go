// Package partitions decides whether the partitions of a run have tested its nodes. The rule is the same on every
// engine: they must cut links for long enough, and either lose a message, or separate nodes that need no messages while
// clients are served on both sides.
package partitions

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/nodekit/kvservice"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Evidence is what the rule needs to know about a run.
type Evidence struct {
	History history.History
	NodeOf  func(process int) string
	// TimeLimit is the time for which clients started operations. It is 0 if the run's times mean nothing.
	TimeLimit time.Duration
	Talked    bool // a node sent a message to another node
	Lost      bool // a partition may have lost a message
}

var services = kvservice.Names()

// CanCut reports whether m goes from one node to another. Partitions affect no other messages.
func CanCut(m *network.Message) bool {
	if m.Src == m.Dest || m.InvolvesClient() {
		return false
	}
	return !slices.Contains(services, m.Src) && !slices.Contains(services, m.Dest)
}

// Idle is the warning about partitions that had no effect.
const Idle = "The run does not test --nemesis partition, which affected no message."

// Partitions are too brief if they cut links for less than briefMax, and for less than 1/briefShare of the time limit.
const (
	briefMax   = time.Second
	briefShare = 10
)

// Untested returns a warning if the run's partitions have not tested its nodes, and "" otherwise.
func (r Evidence) Untested() string {
	cuts := r.History.Faults().Where(func(f *faults.Fault) bool { return f.Kind == faults.Partition && !f.Idle })
	if !r.Lost && (r.Talked || len(cuts.Where(r.servedOnBothSides)) == 0) {
		return Idle
	}
	if len(cuts) == 0 {
		return ""
	}

	var total time.Duration
	end := r.History[0].Time + r.TimeLimit
	for _, p := range cuts.Periods() {
		total += max(0, min(p.Until, end)-p.From)
	}
	if total >= min(briefMax, r.TimeLimit/briefShare) {
		return ""
	}
	return fmt.Sprintf("The run hardly tests --nemesis partition, which cut links for only %v of %v. "+
		"Try another --seed.", report.Brief(total), r.TimeLimit)
}

// servedOnBothSides reports whether operations succeeded during a partition on two nodes that it separates.
func (r Evidence) servedOnBothSides(f *faults.Fault) bool {
	h := r.History
	first := sort.Search(len(h), func(i int) bool { return h[i].Time >= f.From })

	served := make(map[string]bool)
	for i := first; i < len(h) && h[i].Time <= f.Until; i++ {
		if h[i].Type != history.OK || h[i].Process == history.Nemesis {
			continue
		}
		node := r.NodeOf(h[i].Process)
		if served[node] {
			continue
		}

		for other := range served {
			if f.Cuts(node, other) || f.Cuts(other, node) {
				return true
			}
		}
		served[node] = true
	}
	return false
}
