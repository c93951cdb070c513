package set

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Results holds the results of a broadcast or g-set run.
//
// A value is stable if the last reads return it, lost if it was known to exist but is missing from the last reads, and
// never read otherwise. A stable value is also stale if some read missed it after it was known. Lists are sorted by
// [history.Compare].
type Results struct {
	Valid          checker.Verdict   `json:"valid?"` // Unknown if no value is lost or stable
	AttemptCount   int               `json:"attempt-count"`
	StableCount    int               `json:"stable-count"`
	LostCount      int               `json:"lost-count"`
	Lost           []json.RawMessage `json:"lost"`
	NeverReadCount int               `json:"never-read-count"`
	NeverRead      []json.RawMessage `json:"never-read"`
	StaleCount     int               `json:"stale-count"`
	Stale          []json.RawMessage `json:"stale"`
	WorstStale     []StaleElement    `json:"worst-stale"` // the 8 stalest values, worst first
	// Forgotten lists the missing values that only killed nodes had, and ForgottenCount is their number; see
	// [checker.Options.KillsForget].
	ForgottenCount int               `json:"forgotten-count,omitempty"`
	Forgotten      []json.RawMessage `json:"forgotten,omitempty"`

	StableLatencies *checker.Quantiles `json:"stable-latencies,omitempty"`
	LostLatencies   *checker.Quantiles `json:"lost-latencies,omitempty"`
	// ExcessLatencies is like StableLatencies, but is measured from the earliest time at which the partitions allowed
	// each value to reach every node.
	ExcessLatencies *checker.Quantiles `json:"excess-latencies,omitempty"`

	// Maelstrom intends Duplicated to hold the values that a single read returns twice, but it tests for fewer than one
	// occurrence instead of more than one. Duplicated is therefore always empty, and Repeated holds those values.
	DuplicatedCount int                    `json:"duplicated-count"`
	Duplicated      checker.Multiplicities `json:"duplicated"`
	Repeated        checker.Multiplicities `json:"repeated,omitempty"`

	// Unknown describes values that reads returned although no client added them. It is nil if there are none.
	Unknown *Unknown `json:"strange,omitempty"`

	// Partial describes values that only some nodes have at the end of the run. It is nil if there are none.
	Partial *Partial `json:"not-everywhere,omitempty"`

	// Overlooked is set if Partial fails the run although Valid does not.
	Overlooked bool `json:"overlooked,omitempty"`

	// Error holds the error from Maelstrom's checker, if that checker failed.
	Error json.RawMessage `json:"error,omitempty"`

	// Elements holds every added value, for charts. It is not part of the stored results.
	Elements []Element `json:"-"`
}

// Verdict returns Invalid if a value was lost, or if a final read misses it.
func (s *Results) Verdict() checker.Verdict {
	if s.Overlooked {
		return checker.Invalid
	}
	return s.Valid
}

// MaelstromsVerdict returns the verdict without what Maelstrom overlooks, unless the check was strict.
func (s *Results) MaelstromsVerdict() checker.Verdict { return s.Valid }

// StaleElement is a stale value, with the operation that made it known and the last read without it.
type StaleElement struct {
	Element         json.RawMessage `json:"element"`
	Outcome         string          `json:"outcome"`        // always "stable"
	StableLatencyMs int64           `json:"stable-latency"` // in whole milliseconds
	LostLatencyMs   *int64          `json:"lost-latency"`   // always null
	Known           history.Op      `json:"known"`
	LastAbsent      history.Op      `json:"last-absent"`
}

// Outcome classifies what became of an added value.
type Outcome uint8

// These are the possible outcomes of a value. [Results] defines them.
const (
	NeverRead Outcome = iota
	Stable
	LostElement
	ForgottenElement // the value is missing, but only killed nodes had it
)

// Element describes an added value and its outcome.
type Element struct {
	Value     json.RawMessage // the value in canonical form
	Added     time.Duration   // time at which the add was invoked
	Outcome   Outcome
	LatencyMs int64 // time until it became stable or was lost; 0 if it was never read

	id int32
}

// element determines the outcome of a value. Its latency runs from when it became known until just after the start of
// the deciding read.
func (f *setFold) element(h history.History, id int32) Element {
	e := Element{Value: f.values.Value(id), Added: h[f.added[id]].Time, id: id}
	known := f.known[id]
	present := f.present[id]
	absent := f.absent[id]

	switch {
	case present != none && absent < present:
		e.Outcome = Stable
		e.LatencyMs = latencyMs(h, known, absent)
	case known != none && absent != none && known < absent:
		e.Outcome = LostElement
		e.LatencyMs = latencyMs(h, known, present)
	}
	return e
}

// latencyMs returns the time in milliseconds from the operation at position known until just after the operation at
// position last. It returns 0 if that time is negative, or if last is none.
func latencyMs(h history.History, known, last int32) int64 {
	if last == none {
		return 0
	}
	return max(0, h[last].Time+time.Nanosecond-h[known].Time).Milliseconds()
}

// worstStaleMax is the number of stale values that Jepsen lists.
const worstStaleMax = 8

func (f *setFold) result(h history.History) *Results {
	f.values.Sort(f.elements)
	s := &Results{
		Lost:         []json.RawMessage{},
		NeverRead:    []json.RawMessage{},
		Stale:        []json.RawMessage{},
		WorstStale:   []StaleElement{},
		Elements:     make([]Element, 0, len(f.elements)),
		AttemptCount: len(f.elements),
		Repeated:     f.repetitions(),
		Unknown:      f.unknown(h),
	}

	var stale []Element
	var stableMs, lostMs []int64
	for _, id := range f.elements {
		e := f.element(h, id)
		s.Elements = append(s.Elements, e)
		switch e.Outcome {
		case Stable:
			stableMs = append(stableMs, e.LatencyMs)
			if e.LatencyMs > 0 {
				stale = append(stale, e)
				s.Stale = append(s.Stale, e.Value)
			}
		case LostElement:
			lostMs = append(lostMs, e.LatencyMs)
			s.Lost = append(s.Lost, e.Value)
		case NeverRead:
			s.NeverRead = append(s.NeverRead, e.Value)
		}
	}

	s.StableCount = len(stableMs)
	s.LostCount = len(lostMs)
	s.NeverReadCount = len(s.NeverRead)
	s.StaleCount = len(s.Stale)
	s.StableLatencies = checker.QuantilesOf(stableMs)
	s.LostLatencies = checker.QuantilesOf(lostMs)
	s.WorstStale = append(s.WorstStale, f.worstStale(h, stale)...)
	s.setVerdict()
	return s
}

// setVerdict sets the verdict from the numbers of lost and stable values.
func (s *Results) setVerdict() {
	switch {
	case s.LostCount > 0:
		s.Valid = checker.Invalid
	case s.StableCount == 0:
		s.Valid = checker.Unknown
	default:
		s.Valid = checker.Valid
	}
}

// worstStale returns the values with the longest latencies. Ties are in descending order of value.
func (f *setFold) worstStale(h history.History, stale []Element) []StaleElement {
	slices.SortStableFunc(stale, func(a, b Element) int { return int(a.LatencyMs - b.LatencyMs) })
	slices.Reverse(stale)

	var worst []StaleElement
	for _, e := range stale[:min(worstStaleMax, len(stale))] {
		worst = append(worst, StaleElement{
			Element:         e.Value,
			Outcome:         "stable",
			StableLatencyMs: e.LatencyMs,
			Known:           asAdd(h[f.known[e.id]]),
			LastAbsent:      asAdd(h[f.absent[e.id]]),
		})
	}
	return worst
}

// asAdd renames broadcast to add, as Maelstrom does before the check.
func asAdd(op history.Op) history.Op {
	if op.F == "broadcast" {
		op.F = "add"
	}
	return op
}

func (f *setFold) repetitions() checker.Multiplicities {
	ids := slices.Collect(maps.Keys(f.repeated))
	f.values.Sort(ids)
	var all checker.Multiplicities
	for _, id := range ids {
		all = append(all, checker.Multiplicity{Value: f.values.Value(id), Times: int(f.repeated[id])})
	}
	return all
}

// witnesses returns a witness for each of the first few lost values.
func (f *setFold) witnesses(h history.History, elements []Element) []checker.Witness {
	var all []checker.Witness
	for _, e := range elements {
		if e.Outcome != LostElement {
			continue
		}

		w := checker.Witness{
			Kind:       checker.Lost,
			Value:      e.Value,
			Invoked:    checker.EventOf(h[f.added[e.id]]),
			Known:      checker.EventOf(h[f.known[e.id]]),
			LastMissed: checker.EventOf(h[f.absent[e.id]]),
		}
		if f.present[e.id] != none {
			w.LastSeen = checker.EventOf(h[f.present[e.id]])
		}

		all = append(all, w)
		if len(all) == checker.WitnessesMax {
			break
		}
	}
	return all
}
