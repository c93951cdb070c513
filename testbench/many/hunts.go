package many

import (
	"cmp"
	"context"
	"math"
	"runtime"
	"slices"
	"time"

	"eddy/internal/cputime"
	"eddy/internal/pool"
	"eddy/testbench/engine/sim"
)

// Bug is a service with one of its deliberate bugs, or with none.
type Bug struct {
	Service, Name string
	Run           sim.Simulation
}

// NoBug is the name of a service without a bug.
const NoBug = "(none)"

// Hunts look for bugs with several search strategies. Each hunt makes runs until one fails or a limit is reached.
type Hunts struct {
	Searches    []string
	Repetitions int           // hunts for each bug and strategy
	Seeds       int           // most runs of a hunt; 0 for no limit
	Limit       time.Duration // of a hunt's processor time
	First       uint64        // seed of the first hunt
}

// Hunt is one search for one bug.
type Hunt struct {
	Service, Bug, Search string
	Repetition           int
	Found                bool
	Seeds                int     // runs made
	CPU, Virtual         float64 // seconds
	Failure, Command     string  // of the failed run
}

// repetitionSeeds is the distance between the first seeds of two repetitions.
const repetitionSeeds = 1_000_000

// Make makes the hunts until ctx ends, one at a time for each pair of bug and strategy, and calls took after each pair.
// Once more than half of a pair's hunts have found nothing, their median is known and the rest are skipped.
func (h Hunts) Make(ctx context.Context, bugs []Bug, took func(pairs, of int)) []Hunt {
	pairs, done := len(bugs)*len(h.Searches), 0
	results := make([][]Hunt, pairs)
	work := func(pair int) (made []Hunt) {
		bug, never := bugs[pair/len(h.Searches)], 0
		for r := 0; r < h.Repetitions && 2*never <= h.Repetitions && ctx.Err() == nil; r++ {
			one := h.one(ctx, bug, h.Searches[pair%len(h.Searches)], r)
			if !one.Found && ctx.Err() != nil {
				break // this hunt is incomplete
			}
			if made = append(made, one); !one.Found {
				never++
			}
		}
		return made
	}
	pool.Do(pairs, runtime.GOMAXPROCS(0), work, func(pair int, made []Hunt) bool {
		results[pair] = made
		done++
		took(done, pairs)
		return ctx.Err() == nil
	})
	return slices.Concat(results...)
}

func (h Hunts) one(ctx context.Context, bug Bug, strategy string, repetition int) Hunt {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	began := cputime.OfThread()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	made := Hunt{Service: bug.Service, Bug: bug.Name, Search: strategy, Repetition: repetition}
	// Broken nodes may exceed the bounds of a run while its progress is checked, and the run would then lose its verdict.
	bug.Run.Options.NoProgressCheck = true
	s, err := NewSweep(bug.Run.Seeded(h.First+uint64(repetition)*repetitionSeeds), cmp.Or(h.Seeds, math.MaxInt), strategy)
	if err != nil {
		return made
	}
	s.Alone, s.Bounded = true, true
	result, _ := s.Make(ctx, func(int, int) { // it does not fail here
		if cputime.OfThread()-began >= h.Limit {
			stop()
		}
	})
	for _, v := range result.All {
		made.Virtual += v.Elapsed.Seconds()
	}
	if made.Seeds = len(result.All); made.Seeds > 0 {
		if last := result.All[made.Seeds-1]; last.Failed() {
			made.Found, made.Failure, made.Command = true, last.Failure, s.Planned(last.Seed).Command()
		}
	}
	made.CPU = (cputime.OfThread() - began).Seconds()
	return made
}
