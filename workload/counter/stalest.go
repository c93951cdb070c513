package counter

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/workloadkit/faults"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// stalestRead describes the read with the largest staleness. A sum does not show which adds it includes, so Adds holds
// the candidates. These are the adds on other nodes during the period by which the read was stale, and during any
// partition that overlaps this period and has dropped messages of the reading node. If those do not account for the
// difference, Adds also holds earlier adds.
type stalestRead struct {
	Process      int              `json:"process"`
	Node         string           `json:"node,omitempty"`
	Began        time.Duration    `json:"at_ns"`
	Value        int64            `json:"value"`
	Acknowledged int64            `json:"acknowledged"` // sum of the adds acknowledged before the read began
	Since        time.Duration    `json:"since_ns"`
	Adds         map[string]int64 `json:"adds,omitempty"` // sum of each node's adds between Since and Began
	Faults       string           `json:"faults,omitempty"`
}

// addCandidates fills in the adds that the read may have missed. Since must be the beginning of its staleness.
func (s *stalestRead) addCandidates(h history.History, o checker.Options) {
	nodeOf := o.NodeOf
	if nodeOf == nil {
		nodeOf = func(int) string { return "" }
	}
	s.Node = nodeOf(s.Process)

	var others []*history.Op // the acknowledged adds on other nodes, latest first
	for i := len(h) - 1; i >= 0; i-- {
		op := &h[i]
		if op.F != "add" || op.Type != history.OK || op.Time > s.Began {
			continue
		}
		s.Acknowledged += deltaOf(op)
		if nodeOf(op.Process) != s.Node {
			others = append(others, op)
		}
	}

	stale := s.Since
	during := s.partitions(h, o)
	if during != nil {
		stale = min(stale, during[0].From)
	}
	s.Faults = during.Brief()

	s.Adds = make(map[string]int64)
	missing := s.Acknowledged - s.Value
	for _, op := range others {
		if missing <= 0 && op.Time < stale {
			break
		}
		s.Adds[nodeOf(op.Process)] += deltaOf(op)
		missing -= deltaOf(op)
		s.Since = op.Time
	}
	s.Since = min(s.Since, stale)
}

// partitions returns the partitions between s.Since and the start of the read that dropped messages of its node.
func (s *stalestRead) partitions(h history.History, o checker.Options) faults.List {
	return h.Faults().During(s.Since, s.Began).Where(func(f *faults.Fault) bool {
		if f.Kind != faults.Partition || !f.Touches(s.Node) {
			return false
		}
		return o.LostInPartition != nil && o.LostInPartition(s.Node, f.From, min(f.Until, s.Began))
	})
}

// deltaOf returns the delta of an add. A read is stale only if all deltas are integers.
func deltaOf(add *history.Op) int64 {
	delta, _ := strconv.ParseInt(string(add.Value), 10, 64)
	return delta
}

// addersNamed is the number of nodes whose adds the report lists.
const addersNamed = 6

func (s *stalestRead) write(p *report.Page) {
	p.Row("stalest read", fmt.Sprintf("process %d%s at %s read %d, but %d had been acknowledged",
		s.Process, strings.TrimSuffix(" on "+s.Node, " on "), report.Seconds(s.Began), s.Value, s.Acknowledged))

	nodes := slices.SortedFunc(maps.Keys(s.Adds), func(a, b string) int {
		return cmp.Or(cmp.Compare(s.Adds[b], s.Adds[a]), cmp.Compare(a, b))
	})
	var adds []string
	for _, node := range nodes[:min(len(nodes), addersNamed)] {
		adds = append(adds, fmt.Sprintf("%d on %s", s.Adds[node], node))
	}
	if len(nodes) > addersNamed {
		adds = append(adds, "the rest on "+report.Plural(len(nodes)-addersNamed, "other node", "other nodes"))
	}

	if adds != nil {
		p.Row("", fmt.Sprintf("it may miss the adds since %s: %s", report.Seconds(s.Since), strings.Join(adds, ", ")))
	}
	if s.Faults != "" {
		p.Row("", "during "+s.Faults)
	}
}
