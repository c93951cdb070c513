package checker

import (
	"time"

	"eddy/internal/logformat/overload"
	"eddy/workload/history"
)

// Overload counts the operations that one node rejected with error 11 because it was overloaded, for one reason.
type Overload struct {
	Node     string        `json:"node,omitempty"` // empty if [Options.NodeOf] is nil
	Reason   string        `json:"reason"`         // as the node gave it, such as "its actor gossip is busy"
	Rejected int           `json:"rejected"`
	Unknown  int           `json:"unknown,omitempty"` // how many of them the workload records as unknown outcomes
	Final    int           `json:"final,omitempty"`   // how many of them belong to the final phase
	First    time.Duration `json:"first_ns"`
	Last     time.Duration `json:"last_ns"`
	// AfterFault is set if the nemesis had acted before the first of these rejections.
	AfterFault bool `json:"after_fault,omitempty"`
}

// overloadsOf returns the rejections in a history, in the order of their first occurrences. nodeOf may be nil.
func overloadsOf(h history.History, nodeOf func(process int) string) (all []Overload) {
	type key struct {
		node  string
		cause overload.Cause
	}
	index := make(map[key]int)
	afterFault := false

	for i := range h {
		op := &h[i]
		if op.Process == history.Nemesis {
			afterFault = true
			continue
		}
		cause, rejected := overload.FindRejection(op.Error)
		if !rejected {
			continue
		}

		k := key{cause: cause}
		if nodeOf != nil {
			k.node = nodeOf(op.Process)
		}
		if _, known := index[k]; !known {
			index[k] = len(all)
			all = append(all, Overload{Node: k.node, Reason: cause.String(), First: op.Time, AfterFault: afterFault})
		}

		o := &all[index[k]]
		o.Rejected++
		o.Last = op.Time
		if op.Type == history.Info {
			o.Unknown++
		}
		if op.Final {
			o.Final++
		}
	}
	return all
}
