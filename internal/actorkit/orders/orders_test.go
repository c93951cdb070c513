package orders

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// program has threads that read and write a few variables. What a thread does next depends on what it has read.
type program struct {
	seed      uint64
	left      []int    // the steps of each thread
	seen      []uint64 // a checksum of what each thread has read
	variables [3]uint64
}

// run runs the program of a seed in the order that search chooses, and returns its final state, or "" if it is blocked.
func run(seed uint64, search *Search, reduced bool) string {
	random := rand.New(rand.NewPCG(seed, 0))
	p := program{seed: seed, left: []int{1 + random.IntN(3), 1 + random.IntN(3), 1 + random.IntN(2)}, seen: make([]uint64, 3)}
	for {
		var choices []Choice
		for thread, left := range p.left {
			if c := (Choice{ID: ID(thread)}); left > 0 && reduced {
				choices = append(choices, c)
			} else if left > 0 {
				choices = append(choices, Choice{ID: c.ID, Eager: true, Mask: Everything})
			}
		}
		if len(choices) == 0 {
			return fmt.Sprint(p.seen, p.variables)
		}
		i := search.Choose(choices)
		if i < 0 {
			return ""
		}
		p.step(int(choices[i].ID), search)
	}
}

func (p *program) step(thread int, search *Search) {
	p.left[thread]--
	random := rand.New(rand.NewPCG(p.seed+uint64(100*thread+p.left[thread]), p.seen[thread]))
	if v := random.IntN(len(p.variables)); random.IntN(2) == 0 {
		search.Read(ID(v), 0)
		p.seen[thread] = 31*p.seen[thread] + p.variables[v] + 1
	} else {
		search.Write(ID(v), 0)
		p.variables[v] = random.Uint64()
	}
}

func TestTheReductionKeepsEveryFinalState(t *testing.T) {
	var runs [2]int
	for seed := range uint64(300) {
		states := [2]map[string]bool{{}, {}}
		for i := range states {
			var search Search
			for more := true; more; more = search.Next() {
				runs[i]++
				states[i][run(seed, &search, i == 0)] = true
			}
			delete(states[i], "")
		}
		if !maps.Equal(states[0], states[1]) {
			t.Fatalf("seed %d: %d of %d final states were reached", seed, len(states[0]), len(states[1]))
		}
	}
	if 5*runs[0] > runs[1] {
		t.Errorf("the reduced search made %d of %d runs", runs[0], runs[1])
	}
}

func TestSimplestFindsTheFewestDeviations(t *testing.T) {
	long, short := Order{{1, 1}, {2, 1}, {3, 1}}, Order{{4, 2}, {6, 1}}
	try := func(o Order) ([]int, bool) {
		return []int{2, 2, 2, 3, 1, 2}, slices.Equal(o, long) || slices.Equal(o, short)
	}
	if got, proven := Simplest(long, 100, try); !slices.Equal(got, short) || !proven {
		t.Errorf("got %v, %v, want %v, true", got, proven, short)
	}
	if got, proven := Simplest(long, 10, try); !slices.Equal(got, long) || proven {
		t.Errorf("with too few runs: got %v, %v", got, proven)
	}
	if parsed, err := ParseOrder(short.String()); err != nil || !slices.Equal(parsed, short) {
		t.Errorf("%v is parsed as %v, %v", short, parsed, err)
	}
}
