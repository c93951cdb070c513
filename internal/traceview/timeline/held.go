package timeline

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// Hold is a period during which a node had a value but had not yet sent it to a
// neighbour that first received it from this node. Messages that were lost do not end a hold.
type Hold struct {
	Node  string        `json:"node"`
	Actor string        `json:"actor,omitempty"` // the sending actor; empty if the nodes recorded nothing
	To    string        `json:"to"`
	From  time.Duration `json:"from_ns"`
	Until time.Duration `json:"until_ns"`
	Lost  int           `json:"lost,omitempty"` // messages from Node to To that were lost during the hold
	Why   string        `json:"why,omitempty"`  // why the first of them was lost

	// Partitions is the number of partitions that cut the link from Node to To
	// during the hold. The first began at CutFrom, and the last ended at
	// CutUntil.
	Partitions int           `json:"partitions,omitempty"`
	CutFrom    time.Duration `json:"cut_from_ns,omitempty"`
	CutUntil   time.Duration `json:"cut_until_ns,omitempty"`

	shown  time.Duration // the duration, rounded as a part of a longer delay; 0 if it is not such a part
	copies int           // the lost messages that are known to have had the value
	faults *faults.List  // the faults that may have prolonged the hold; a pointer keeps Hold comparable
}

// Only the holdsShown longest holds are reported. Holds shorter than holdMin
// are ignored, because every message waits briefly.
const (
	holdsShown = 5
	holdMin    = 10 * time.Millisecond
)

// holds returns the longest holds of the value, in chronological order.
func (v *ValueTrace) holds() ([]Hold, error) {
	var all []Hold
	for _, node := range v.Nodes {
		first := v.firstDelivery(node)
		if first == nil || v.isSampled(first) {
			continue
		}

		has, known := v.LearnedBy(first.Src)
		sent := v.firstOnLink(first, has.At)
		if arrived, learned := v.LearnedBy(node); known && learned && arrived.At >= first.Received {
			all = append(all, Hold{Node: first.Src, Actor: sent.actor, To: node, From: has.At, Until: sent.Written})
		}
	}

	all = longest(all)
	return all, describeHolds(v.model, all)
}

// isSampled reports whether a transfer was sent after the sampling of messages had begun. It may then be a later copy,
// so it does not show how long its sender held the value.
func (v *ValueTrace) isSampled(t *Transfer) bool {
	from := v.model.Files().Sampled
	return from > 0 && t.Sent >= from
}

// describeHolds adds to each hold the partitions that lost messages on its link, and the messages that were lost on it.
func describeHolds(m *model.Run, all []Hold) error {
	if len(all) == 0 {
		return nil
	}

	for i := range all {
		h := &all[i]
		hindering := m.Hindering(h.Node, h.To, h.From+1, h.Until-1)
		for _, f := range hindering.Where(func(f *faults.Fault) bool { return f.Kind == faults.Partition }) {
			h.Partitions++
			if h.Partitions == 1 {
				h.CutFrom = f.From
			}
			h.CutUntil = min(f.Until, m.End())
		}
	}

	if !m.HasLosses() {
		return nil
	}
	return m.Messages(func(message *model.Message) error {
		if message.Lost == "" {
			return nil
		}

		for i := range all {
			h := &all[i]
			onLink := message.Src == h.Node && message.Dest == h.To
			if onLink && h.From <= message.Ended && message.Ended <= h.Until {
				h.Lost++
				h.Why = cmp.Or(h.Why, message.Lost)
			}
		}
		return nil
	})
}

// String describes the hold in one line.
func (h *Hold) String() string {
	text := fmt.Sprintf("%s held it for %s before sending it to %s at %s",
		strings.TrimSpace(h.Node+" "+h.Actor), Short(cmp.Or(h.shown, h.Until-h.From)), h.To, report.Seconds(h.Until))

	from := report.Seconds(h.CutFrom)
	until := report.Seconds(h.CutUntil)
	switch {
	case h.Partitions == 1:
		text += fmt.Sprintf(": the partition from %s to %s cut that link", from, until)
	case h.Partitions > 1:
		text += fmt.Sprintf(": %d partitions between %s and %s cut that link", h.Partitions, from, until)
	}

	if h.faults != nil {
		text += meanwhile(h.faults.Where(func(f *faults.Fault) bool { return !f.Cuts(h.Node, h.To) }))
	}

	if h.Lost > 0 {
		text += fmt.Sprintf("; meanwhile, %s %s", report.Plural(h.Lost, "message was", "messages were"),
			trace.LossWords(h.Why))
		if h.copies > 0 {
			text += ", including " + report.Plural(h.copies, "earlier copy", "earlier copies")
		}
	}
	return text
}
