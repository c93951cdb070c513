package stalls

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestAPlanSurvivesItsText(t *testing.T) {
	plan := Plan{Random: true, Burst: 4, Listed: []Stall{
		{Node: "n0", Path: "store", From: 410 * time.Millisecond, For: 2 * time.Millisecond},
		{Node: "n1", Path: "a, b@c:d+e#f 100%/µ", From: 1500 * time.Nanosecond, Skip: 3, For: 100 * time.Microsecond},
	}}
	if parsed, err := Parse(plan.String(), 1); err != nil || !reflect.DeepEqual(parsed, plan) {
		t.Errorf("%s gives %+v, %v", plan, parsed, err)
	}
	for _, text := range []string{"yes", "on,random", "bursts=1", "bursts=1001", "bursts=", "n0@1s+1s", "n0:a@1s", "n0:a@1s+0s", "n0:a@-1s+1s", "n0:a@1s#x+1s", "n0:a@1s+2h", ","} {
		if _, err := Parse(text, 1); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestHalfOfTheSeedsStallWhateverTheirParity(t *testing.T) {
	var counts [2]int
	for seed := uint64(1000); seed < 1400; seed++ {
		if plan, _ := Parse(On, seed); !plan.IsZero() {
			counts[seed%2]++
		}
	}
	if counts != [2]int{100, 100} {
		t.Errorf("of 200 even and 200 odd seeds, %v stall", counts)
	}
}

// drive lets three actors on each of two nodes take steps at random times, and returns the stalls.
func drive(s *Staller) []Stall {
	random := rand.New(rand.NewPCG(1, 1))
	until := make(map[string]time.Duration)
	for now := time.Duration(0); now < 20*time.Second; now += time.Duration(random.IntN(3)) * time.Millisecond {
		node, path := fmt.Sprint("n", random.IntN(2)), fmt.Sprint("a", random.IntN(3))
		if now >= until[node+path] {
			until[node+path] = now + s.Delay(now, node, path, time.Hour)
		}
	}
	return s.Made
}

func TestTheListOfARunRepeatsItsStalls(t *testing.T) {
	for seed := range uint64(12) {
		made := drive(NewStaller(Plan{Random: true}, seed, time.Second))
		plan, err := Parse(Plan{Listed: made}.String(), 0)
		listed := NewStaller(plan, 0, time.Second)
		if again := drive(listed); err != nil || len(made) == 0 || !slices.Equal(again, made) || len(listed.Unused()) > 0 {
			t.Errorf("seed %d: %d stalls became %d (%v)", seed, len(made), len(again), err)
		}
	}
}

func TestLongStallsTakeAtMostHalfOfANodesTime(t *testing.T) {
	const limit = 200 * time.Millisecond
	longest := time.Duration(0)
	for seed := range uint64(12) {
		var sum time.Duration
		for _, s := range drive(NewStaller(Plan{Random: true}, seed, limit)) {
			if longest = max(longest, s.For); s.Node == "n0" && s.For >= longFrom {
				sum += s.For
			}
		}
		if sum > 10*time.Second+limit {
			t.Errorf("seed %d: n0 was stalled for %v of 20 s", seed, sum)
		}
	}
	if longest != limit {
		t.Errorf("the longest stall took %v, expected %v", longest, limit)
	}
}
