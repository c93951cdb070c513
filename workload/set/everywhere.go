package set

import (
	"encoding/json"
	"fmt"
	"slices"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Maelstrom checks only whether the last read returns a value. It can therefore accept a run in which some nodes never
// receive the value, as long as another node replies last. Final reads happen after the recovery, so nodes that still
// differ then will never converge.

// Partial describes values that some final reads returned and others did not.
type Partial struct {
	Count  int               `json:"count"`
	Some   []json.RawMessage `json:"some"`   // the first few of these values
	Misses *checker.Event    `json:"misses"` // a final read that did not return Some[0]
	Node   string            `json:"node"`   // the node that served that read; empty if unknown
	Finals int               `json:"finals"` // number of final reads

	wasPromised bool // Some[0] was acknowledged or read before the final reads
}

// partialShown limits the length of Partial.Some.
const partialShown = 5

// partial finds the values that some final reads returned and others did not. It returns nil if the final reads agree.
func (f *setFold) partial(
	h history.History, pairs history.Pairing, o checker.Options, s *Results,
) (*Partial, []checker.Witness) {
	finals := f.countFinalReads(h)
	var promised, others []int32
	for _, e := range s.Elements {
		n := finals.returning[e.id]
		switch {
		case n == 0 || n == finals.count || e.Outcome != Stable:
		case h[f.known[e.id]].Final: // Its add has not succeeded, and may still be taking effect.
			others = append(others, e.id)
		default:
			promised = append(promised, e.id)
		}
	}
	missing := slices.Concat(promised, others)
	if len(missing) == 0 {
		return nil, nil
	}

	p := &Partial{Count: len(missing), Finals: finals.count, wasPromised: len(promised) > 0}
	for _, id := range missing[:min(partialShown, len(missing))] {
		p.Some = append(p.Some, f.values.Value(id))
	}

	first := missing[0]
	at := slices.IndexFunc(h, func(op history.Op) bool { return isFinalRead(&op) && !f.shows(op, first) })
	p.Misses = invocationOf(h, pairs, at)
	if o.NodeOf != nil {
		p.Node = o.NodeOf(h[at].Process)
	}

	return p, []checker.Witness{{
		Kind:       checker.Lost,
		Value:      f.values.Value(first),
		Invoked:    checker.EventOf(h[f.added[first]]),
		Known:      checker.EventOf(h[f.known[first]]),
		LastSeen:   invocationOf(h, pairs, int(finals.lastReturning[first])),
		LastMissed: p.Misses,
	}}
}

// finalReads summarises the successful final reads of a history. Its slices are indexed by the ID of a value.
type finalReads struct {
	count         int
	returning     []int   // the number of final reads that returned the value
	lastReturning []int32 // the position in the history of the last one that did
}

// countFinalReads counts the final reads, and those among them that returned each value.
func (f *setFold) countFinalReads(h history.History) finalReads {
	finals := finalReads{returning: make([]int, len(f.added)), lastReturning: make([]int32, len(f.added))}
	counted := make([]int, len(f.added)) // for each value, the number of the last final read that counted it

	for i, op := range h {
		if !isFinalRead(&op) {
			continue
		}
		finals.count++
		history.EachElement(op.Whole(), func(raw json.RawMessage) bool {
			if id := f.values.ID(raw); counted[id] < finals.count {
				counted[id] = finals.count
				finals.lastReturning[id] = int32(i)
				finals.returning[id]++
			}
			return true
		})
	}
	return finals
}

func isFinalRead(op *history.Op) bool {
	return op.Final && op.F == "read" && op.Type == history.OK && op.Process != history.Nemesis
}

// shows reports whether a read returned a value.
func (f *setFold) shows(read history.Op, value int32) bool {
	found := false
	history.EachElement(read.Whole(), func(raw json.RawMessage) bool {
		found = f.values.ID(raw) == value
		return !found
	})
	return found
}

func invocationOf(h history.History, pairs history.Pairing, completion int) *checker.Event {
	if invocation, paired := pairs.Of(completion); paired {
		return checker.EventOf(h[invocation])
	}
	return checker.EventOf(h[completion])
}

// text describes the finding in one clause.
func (p *Partial) text() string {
	who := p.Node
	if who == "" {
		who = fmt.Sprintf("process %d", p.Misses.Process)
	}
	return fmt.Sprintf("%s not on every node after recovery: %s; %s is missing %s",
		report.Plural(p.Count, "value is", "values are"), examples(p.Some), who, report.Clip(string(p.Some[0])))
}

// StrictFindings reports values that are missing from some nodes, unless they already determined the verdict.
func (s *Results) StrictFindings() []string {
	if s.Partial == nil || s.Verdict() == checker.Invalid {
		return nil
	}
	return []string{s.Partial.text()}
}

// compareFinals records any disagreement between the final reads.
func (s *Results) compareFinals(
	f *setFold, h history.History, pairs history.Pairing, o checker.Options,
) []checker.Witness {
	if s.LostCount > 0 {
		return nil // the run is invalid anyway
	}

	var witnesses []checker.Witness
	s.Partial, witnesses = f.partial(h, pairs, o, s)
	switch {
	case s.Partial == nil:
	case o.Strict:
		s.Valid = checker.Invalid
	case s.Partial.wasPromised && !o.Lenient:
		s.Overlooked = true
	default:
		return nil
	}
	return witnesses
}
