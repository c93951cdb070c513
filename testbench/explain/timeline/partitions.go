package timeline

import (
	"encoding/json"
	"slices"
	"time"

	"eddy/trace"
	"eddy/workload/history"
)

// Partition is a period in which the nemesis cut some links.
type Partition struct {
	From  time.Duration `json:"from_ns"`
	Until time.Duration `json:"until_ns"` // the end of the history, if the partition never healed
}

// cut is a partition with its links.
type cut struct {
	Partition
	senders map[string][]string // for each node, the nodes whose messages it does not receive
}

type partitions []cut

// partitionsOf reads the partitions of a history. Each lasts from the completion of the operation that starts it to the
// next operation that stops it or starts another.
func partitionsOf(h history.History) (all partitions) {
	open := false
	for i := range h {
		op := &h[i]
		var result []json.RawMessage
		starts := op.F == "start-partition" && json.Unmarshal(op.Value, &result) == nil && len(result) == 2
		if open {
			all[len(all)-1].Until, open = op.Time, !starts && op.F != "stop-partition"
		}
		if starts {
			c := cut{Partition{op.Time, op.Time}, make(map[string][]string)}
			if json.Unmarshal(result[1], &c.senders) != nil || c.senders == nil {
				c.senders = make(map[string][]string)
			}
			all, open = append(all, c), true
		}
	}
	return all
}

// addLoss notes the link of a message that a partition dropped. The history of a large cluster does not list the links.
func (all partitions) addLoss(m *trace.Message) {
	for _, c := range all {
		if m.Why == "partition" && c.From <= m.At && m.At <= c.Until && !slices.Contains(c.senders[m.Dest], m.Src) {
			c.senders[m.Dest] = append(c.senders[m.Dest], m.Src)
		}
	}
}

// during returns the partitions that cut the link of a hold during any part of it.
func (all partitions) during(h *Hold) (found []Partition) {
	for _, c := range all {
		if c.From < h.Until && h.From < c.Until && slices.Contains(c.senders[h.To], h.Node) {
			found = append(found, c.Partition)
		}
	}
	return found
}
