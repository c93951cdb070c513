package timeline

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"eddy/internal/stored/model"
	"eddy/trace"
)

// This file finds the causes and the effects of a message.

// family is the set that consists of a message, its causes and its effects.
type family struct {
	seed      maphash.Seed
	members   map[uint64]bool  // hashes of IDs
	relations []trace.Relation // the causes of all messages in the run, sorted by ID
}

// familyOf returns the family of a message. The records name a call as the cause of its result, so the family of a
// request or a reply includes the effects of its call, and the family of a call's result includes the reply.
func familyOf(m *model.Run, id string) (*family, error) {
	f := &family{seed: maphash.MakeSeed()}
	causes, err := m.Causes()
	if err != nil {
		return nil, err
	}

	calls := make(map[uint64]bool)
	for call := range causes.Calls() {
		calls[f.hash([]byte(call))] = strings.Contains(id, "/")
	}

	all, err := m.Files().Relations(f.hash)
	f.members = relatives(all, f.hash([]byte(id)), calls)
	slices.SortFunc(all, func(a, b trace.Relation) int { return cmp.Compare(a.ID, b.ID) })
	f.relations = all
	for cause := range causes.Chain(id) {
		f.members[f.hash([]byte(cause))] = true
	}
	return f, err
}

func (f *family) hash(id []byte) uint64 { return maphash.Bytes(f.seed, id) }
func (f *family) has(id []byte) bool    { return len(id) > 0 && f.members[f.hash(id)] }

// includes reports whether a record is about a member, or about an event that a member caused.
func (f *family) includes(e *trace.Record) bool {
	if len(e.ID) == 0 {
		return f.has(e.Cause)
	}
	return f.has(e.ID)
}

// findRelation returns the index of a message in relations that are sorted by ID, and reports whether it is there.
func findRelation(all []trace.Relation, id uint64) (int, bool) {
	return slices.BinarySearchFunc(all, id, func(r trace.Relation, id uint64) int { return cmp.Compare(r.ID, id) })
}

// relatives returns the ID hashes of a message, its causes and its effects. If one of the calls has sent the message or
// the request that it replies to, the effects of that call count too.
func relatives(all []trace.Relation, of uint64, calls map[uint64]bool) map[uint64]bool {
	family := map[uint64]bool{of: true}
	queue := []uint64{of} // the members whose effects are still to be added

	// Follow the causes backwards, as far as a tick.
	slices.SortFunc(all, func(a, b trace.Relation) int { return cmp.Compare(a.ID, b.ID) })
	for at := of; ; {
		i, found := findRelation(all, at)
		if !found || all[i].Tick || family[all[i].Cause] {
			break
		}

		at = all[i].Cause
		family[at] = true
		if calls[at] && len(family) <= 3 {
			queue = append(queue, at)
		}
	}

	// Follow the effects forwards, breadth first.
	slices.SortFunc(all, func(a, b trace.Relation) int { return cmp.Compare(a.Cause, b.Cause) })
	for len(queue) > 0 && len(family) < stepsMax {
		next := queue[0]
		queue = queue[1:]

		i, _ := slices.BinarySearchFunc(all, next, func(r trace.Relation, id uint64) int {
			return cmp.Compare(r.Cause, id)
		})
		for ; i < len(all) && all[i].Cause == next; i++ {
			if !all[i].Tick && !family[all[i].ID] {
				family[all[i].ID] = true
				queue = append(queue, all[i].ID)
			}
		}
	}
	return family
}
