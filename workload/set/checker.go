// Package set checks grow-only sets for the broadcast and g-set workloads. [Checker] returns the checker, which
// produces [Results].
package set

import (
	"encoding/json"
	"fmt"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// The analysis follows Jepsen's set-full checker. For each value it needs three operations: the first one whose
// completion proves that the value exists (its add, or a read that returns it), the last read with the value, and the
// last read without it. Reads are ordered by invocation, because a read that began before the acknowledgement may
// legitimately miss the value.

// Checker returns the checker for a workload whose clients add values with the operation addF, and read them with
// "read".
func Checker(addF string) checker.Checker {
	return checker.Checker{
		Fs: []string{addF, "read"},
		Check: func(
			h history.History, pairs history.Pairing, o checker.Options,
		) (checker.WorkloadResults, []checker.Witness, error) {
			return check(addF, h, pairs, o)
		},
		Empty: func() checker.WorkloadResults { return &Results{} },
		Lists: true,
	}
}

func check(
	addF string, h history.History, pairs history.Pairing, o checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	fold, err := foldSet(addF, h, pairs)
	if err != nil {
		return nil, nil, err
	}

	result := fold.result(h)
	result.ExcessLatencies = fold.excess(h, o.NodeOf, o.Latency, result.Elements)
	fold.forgive(addF, h, o.KillsForget, result)
	witnesses := result.compareFinals(fold, h, pairs, o)
	return result, append(fold.witnesses(h, result.Elements), witnesses...), nil
}

// none stands for a missing operation.
const none = -1

// setFold collects the operations for each value. Values and operations are represented by integers, and most fields
// are slices indexed by value. Comparing one value with one read then costs only a sequential memory access, which
// matters with a hundred thousand values and thousands of reads.
type setFold struct {
	values   checker.Interner
	elements []int32 // IDs of the added values, in order

	added   []int32 // for each value, the last invocation of an add
	known   []int32 // for each value, the first completion that proves that it exists
	present []int32 // for each value, the invocation of the last read that returned it
	absent  []int32 // for each value, the invocation of the last read that missed it

	reads     int32           // number of reads completed so far
	seenIn    []int32         // for each value, the number of the last completed read that returned it
	firstSeen []int32         // for each value, the first completed read that returned it
	repeated  map[int32]int32 // highest count in a single read, for values that a read repeated
	lists     lists           // the reads whose results are stored as a history.List
}

func foldSet(addF string, h history.History, pairs history.Pairing) (*setFold, error) {
	f := &setFold{repeated: map[int32]int32{}}
	for i, op := range h {
		var err error
		switch {
		case op.Process == history.Nemesis:
		case op.F == addF && op.Type == history.Invoke:
			f.invokeAdd(int32(i), op)
		case op.F == addF:
			err = f.completeAdd(int32(i), op)
		case op.F == "read" && op.Type == history.OK:
			invocation, _ := pairs.Of(i) // Pair rejects completions without an invocation
			if !op.List.IsZero() {
				f.lists.add(f, int32(invocation), int32(i), op.List)
				continue
			}
			err = f.completeRead(int32(invocation), int32(i), op)
		}
		if err != nil {
			return nil, err
		}
	}

	f.lists.fold(f)
	return f, nil
}

// intern returns the ID of a value. For a new value, it also extends the slices that are indexed by ID.
func (f *setFold) intern(raw json.RawMessage) int32 {
	id := f.values.ID(raw)
	for int(id) >= len(f.added) {
		f.added = append(f.added, none)
		f.known = append(f.known, none)
		f.present = append(f.present, none)
		f.absent = append(f.absent, none)
		f.seenIn = append(f.seenIn, 0)
		f.firstSeen = append(f.firstSeen, none)
	}
	return id
}

// invokeAdd records the invocation of an add. As in Jepsen, a second add of a value resets everything known about it.
func (f *setFold) invokeAdd(position int32, op history.Op) {
	id := f.intern(op.Value)
	if f.added[id] == none {
		f.elements = append(f.elements, id)
	}

	f.added[id] = position
	f.known[id] = none
	f.present[id] = none
	f.absent[id] = none
}

func (f *setFold) completeAdd(position int32, op history.Op) error {
	id := f.intern(op.Value)
	if f.added[id] == none {
		return fmt.Errorf("operation %d: %s completes with the value %s, but it was invoked with a different value: "+
			"the two must match", op.Index, op.F, history.Canonical(op.Value))
	}
	if op.Type == history.OK && f.known[id] == none {
		f.known[id] = position
	}
	return nil
}

// completeRead records, for every added value, whether a read returned it.
func (f *setFold) completeRead(invocation, completion int32, op history.Op) error {
	f.reads++
	var times map[int32]int32 // number of extra occurrences of each value in this read
	isList := history.EachElement(op.Value, func(raw json.RawMessage) bool {
		id := f.intern(raw)
		if f.firstSeen[id] == none {
			f.firstSeen[id] = completion
		}
		if f.seenIn[id] != f.reads {
			f.seenIn[id] = f.reads
			return true
		}

		if times == nil {
			times = map[int32]int32{}
		}
		times[id]++
		f.repeated[id] = max(f.repeated[id], times[id]+1)
		return true
	})
	if !isList {
		return fmt.Errorf("operation %d: the value read is %.40s: expected a list of values; "+
			"is this history from a counter workload?", op.Index, history.Canonical(op.Value))
	}

	for _, id := range f.elements {
		if f.seenIn[id] == f.reads {
			if f.known[id] == none {
				f.known[id] = completion
			}
			f.present[id] = max(f.present[id], invocation)
		} else {
			f.absent[id] = max(f.absent[id], invocation)
		}
	}
	return nil
}
