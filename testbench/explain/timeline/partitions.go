package timeline

import (
	"encoding/json"
	"slices"
	"time"

	"eddy/trace"
	"eddy/workload/history"
)

// partition is a period in which the nemesis cut some links.
type partition struct {
	from, until time.Duration       // until is the end of the history if the partition never healed
	senders     map[string][]string // for each node, the nodes whose messages it does not receive
}

type partitions []partition

// partitionsOf reads the partitions of a history. Each lasts from the completion of the operation that starts it to the
// next operation that stops it or starts another.
func partitionsOf(h history.History) (all partitions) {
	open := false
	for i := range h {
		op := &h[i]
		var result []json.RawMessage
		starts := op.F == "start-partition" && json.Unmarshal(op.Value, &result) == nil && len(result) == 2
		if open {
			all[len(all)-1].until, open = op.Time, !starts && op.F != "stop-partition"
		}
		if starts {
			c := partition{from: op.Time, until: op.Time}
			if json.Unmarshal(result[1], &c.senders) != nil || c.senders == nil {
				c.senders = make(map[string][]string)
			}
			all, open = append(all, c), true
		}
	}
	return all
}

// addLoss records that the link of m was cut, if a partition dropped m. This is
// needed because the history of a large cluster does not list the cut links.
func (all partitions) addLoss(m *trace.Message) {
	for _, c := range all {
		if m.Why == "partition" && c.from <= m.At && m.At <= c.until && !slices.Contains(c.senders[m.Dest], m.Src) {
			c.senders[m.Dest] = append(c.senders[m.Dest], m.Src)
		}
	}
}

// addTo records in h the partitions that cut its link at any time during the
// hold.
func (all partitions) addTo(h *Hold) {
	for _, c := range all {
		if c.from < h.Until && h.From < c.until && slices.Contains(c.senders[h.To], h.Node) {
			if h.Partitions++; h.Partitions == 1 {
				h.CutFrom = c.from
			}
			h.CutUntil = c.until
		}
	}
}
