package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// Hold is a time for which a node had a value before it sent the message that first brought it to a neighbour.
type Hold struct {
	Node  string        `json:"node"`
	Actor string        `json:"actor,omitempty"` // that sent it; empty if the nodes recorded nothing
	To    string        `json:"to"`
	From  time.Duration `json:"from_ns"`
	Until time.Duration `json:"until_ns"`
	Lost  int           `json:"lost,omitempty"` // messages from Node to To that were lost meanwhile
	Why   string        `json:"why,omitempty"`  // of the first of them

	// Partitions is the number of partitions that cut the link from Node to To meanwhile. The first began at CutFrom,
	// and the last ended at CutUntil.
	Partitions int           `json:"partitions,omitempty"`
	CutFrom    time.Duration `json:"cut_from_ns,omitempty"`
	CutUntil   time.Duration `json:"cut_until_ns,omitempty"`

	cause string // the message that the actor handled when it sent the value
}

// Of all holds, the longest are kept. Shorter ones than holdMin say nothing: each message waits a moment.
const (
	holdsShown = 5
	holdMin    = 10 * time.Millisecond
)

// holds finds which nodes kept the value longest, in the order of time.
func (v *ValueTrace) holds(recording *claim.Recording) ([]Hold, error) {
	r := recording.Run
	var all []Hold
	for _, node := range v.Nodes {
		first := v.firstDelivery(node)
		if first == nil {
			continue
		}
		has, known := v.LearnedBy(first.Src)
		if arrived, learned := v.LearnedBy(node); known && learned && arrived.At >= first.Received && first.Sent-has.At >= holdMin {
			all = append(all, Hold{Node: first.Src, Actor: first.actor, To: node, From: has.At, Until: first.Sent, cause: first.cause})
		}
	}
	slices.SortStableFunc(all, func(a, b Hold) int { return cmp.Compare(b.Until-b.From, a.Until-a.From) })
	all = all[:min(len(all), holdsShown)]
	slices.SortStableFunc(all, func(a, b Hold) int { return cmp.Compare(a.From, b.From) })
	if len(all) == 0 {
		return nil, nil
	}
	if err := nameCallers(r, all); err != nil {
		return nil, err
	}
	partitions := partitionsOf(recording.History)
	err := r.EachMessage(func(m *trace.Message) error {
		for i := range all {
			if h := &all[i]; m.Kind == trace.MessageLost && m.Src == h.Node && m.Dest == h.To && m.At >= h.From && m.At <= h.Until {
				h.Lost++
				h.Why = cmp.Or(h.Why, m.Why)
				partitions.addLoss(m)
			}
		}
		return nil
	})
	for i := range all {
		partitions.addTo(&all[i])
	}
	return all, err
}

// rpcActor is the actor of a node that sends requests for others.
const rpcActor = "rpc"

// nameCallers names the actors that had the requests sent, in place of the one that sends them all.
func nameCallers(r *trace.Run, all []Hold) error {
	if !slices.ContainsFunc(all, func(h Hold) bool { return h.Actor == rpcActor }) {
		return nil
	}
	_, err := r.Records(func(e *trace.Record) error {
		for i := range all {
			if h := &all[i]; h.Actor == rpcActor && e.Actor == rpcActor && e.Node == h.Node && string(e.ID) == h.cause && e.From != "" {
				h.Actor = e.From
			}
		}
		return nil
	})
	return err
}

// String is the hold as a line.
func (h *Hold) String() string {
	text := fmt.Sprintf("%s held it for %s before sending it to %s at %s",
		strings.TrimSpace(h.Node+" "+h.Actor), Short(h.Until-h.From), h.To, report.Seconds(h.Until))
	switch from, until := report.Seconds(h.CutFrom), report.Seconds(h.CutUntil); {
	case h.Partitions == 1:
		text += fmt.Sprintf(": the partition from %s to %s cut that link", from, until)
	case h.Partitions > 1:
		text += fmt.Sprintf(": %d partitions between %s and %s cut that link", h.Partitions, from, until)
	}
	if h.Lost > 0 {
		text += fmt.Sprintf("; meanwhile, %s %s", report.Plural(h.Lost, "message was", "messages were"),
			trace.LossWords(h.Why))
	}
	return text
}
