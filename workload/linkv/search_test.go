package linkv

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// Each read returns the value of a different write with an unknown outcome. The search must finish within a small
// memory limit, which rules out trying every subset of the writes.
func TestOpenWritesCostNoSearchOfTheirSubsets(t *testing.T) {
	const writes = 200
	var h history.History
	add := func(typ history.Type, process int, f string, value string) {
		h = append(h, history.Op{Index: len(h), Type: typ, Process: process, F: f, Value: json.RawMessage(value)})
	}
	for i := range writes {
		add(history.Invoke, i, "write", fmt.Sprintf("[0,%d]", i))
	}
	for i := range writes {
		add(history.Invoke, writes, "read", "[0,null]")
		add(history.OK, writes, "read", fmt.Sprintf("[0,%d]", i*7%writes))
	}
	if r, err := runChecker(h, checker.Options{SearchBytes: 8 << 20}); err != nil || r.Valid != checker.Valid {
		t.Errorf("got %v, %v, want a valid history", r.Valid, err)
	}
	add(history.Invoke, writes, "read", "[0,null]")
	add(history.OK, writes, "read", "[0,0]") // this value was already read and then overwritten
	if r, err := runChecker(h, checker.Options{SearchBytes: 8 << 20}); err != nil || r.Valid != checker.Invalid {
		t.Errorf("with an impossible read: %v, %v", r.Valid, err)
	}
}

func TestSearchAgreesWithTryingEveryOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	count := map[bool]int{}
	for range 5000 {
		actions := randomActions(rng)
		possible := anyOrder(actions, make([]bool, len(actions)), absent)
		count[possible]++
		slices.SortStableFunc(actions, func(a, b action) int { return a.called - b.called })
		if got := linearizable(limits{bytes: 1 << 20}, actions); got != checker.VerdictOf(possible) {
			t.Fatalf("%v, want %v: %+v", got, possible, actions)
		}
	}
	if count[true] < 500 || count[false] < 500 {
		t.Errorf("the histories are too much alike: %v", count)
	}
}

func randomActions(rng *rand.Rand) []action {
	all := make([]action, 1+rng.IntN(7))
	for i := range all {
		d := action{f: []string{"read", "write", "cas"}[rng.IntN(3)], from: 1 + rng.IntN(2), to: 1 + rng.IntN(3), called: 2 * rng.IntN(10)}
		d.op = &history.Op{Process: i}
		if d.f == "read" {
			d.to = rng.IntN(4)
		}
		if d.returned = d.called + 1 + 2*rng.IntN(5); d.f != "read" && rng.IntN(2) == 0 {
			d.unknown, d.returned = true, endless
		}
		all[i] = d
	}
	return all
}

// anyOrder reports, by brute force, whether the remaining operations can take effect in some order. Operations with an
// unknown outcome need not take effect at all.
func anyOrder(all []action, done []bool, holds int) bool {
	first, finished := endless, true
	for i, d := range all {
		if !done[i] && !d.unknown {
			first, finished = min(first, d.returned), false
		}
	}
	if finished {
		return true
	}
	for i := range all {
		if done[i] || all[i].called > first {
			continue
		}
		if ok, then := all[i].step(holds); ok {
			done[i] = true
			possible := anyOrder(all, done, then)
			done[i] = false
			if possible {
				return true
			}
		}
	}
	return false
}
