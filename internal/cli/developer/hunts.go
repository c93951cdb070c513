package developer

import (
	"cmp"
	"context"
	"math"
	"time"

	"eddy/internal/cli/cputime"
	"eddy/internal/sweeps"
	"eddy/testbench/engine/sim"
)

// Bug is a service with one of its deliberate bugs enabled, or with none.
type Bug struct {
	Service, Name string
	Run           sim.Simulation
}

// NoBug is the [Bug] name that stands for the correct service.
const NoBug = "(none)"

// Hunts configures a comparison of how quickly several search strategies find bugs. Each hunt executes runs until one
// fails or a limit is reached.
type Hunts struct {
	Searches    []string
	Repetitions int           // number of hunts for each bug and strategy
	Seeds       int           // maximum number of runs per hunt; 0 means no limit
	Limit       time.Duration // maximum CPU time per hunt
	First       uint64        // seed of the first hunt
}

// Hunt is the result of one search for one bug.
type Hunt struct {
	Service, Bug, Search string
	Repetition           int
	Found                bool
	Seeds                int     // number of runs executed
	CPU, Virtual         float64 // CPU time and virtual time, in seconds
	Failure, Command     string  // the failure that was found, and the command that reproduces it
}

// repetitionSeeds is the distance between the first seeds of two repetitions.
const repetitionSeeds = 1_000_000

// Run executes the hunts, stopping early if ctx is done. It calls took after each pair of bug and strategy. Once more
// than half of a pair's hunts have found nothing, their median is known and the rest are skipped.
//
// A simulation uses several goroutines, so a hunt is charged the CPU time of the whole process. The hunts therefore run
// sequentially, and their times include any other work that the caller does meanwhile.
func (h Hunts) Run(ctx context.Context, bugs []Bug, took func(pairs, of int)) []Hunt {
	var made []Hunt
	pairs := len(bugs) * len(h.Searches)
	for pair := 0; pair < pairs && ctx.Err() == nil; pair++ {
		bug := bugs[pair/len(h.Searches)]
		strategy := h.Searches[pair%len(h.Searches)]
		never := 0 // the number of hunts that have found nothing
		for r := 0; r < h.Repetitions && 2*never <= h.Repetitions && ctx.Err() == nil; r++ {
			one := h.one(ctx, bug, strategy, r)
			if !one.Found && ctx.Err() != nil {
				break // The hunt was interrupted, so its result is discarded.
			}

			made = append(made, one)
			if !one.Found {
				never++
			}
		}
		took(pair+1, pairs)
	}
	return made
}

// one executes a single hunt.
func (h Hunts) one(ctx context.Context, bug Bug, strategy string, repetition int) Hunt {
	began := cputime.OfProcess()
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	made := Hunt{Service: bug.Service, Bug: bug.Name, Search: strategy, Repetition: repetition}
	// Buggy nodes may exceed the limits of a bounded run during the progress check, which would leave the run without a
	// verdict.
	bug.Run.Options.NoProgressCheck = true
	firstSeed := h.First + uint64(repetition)*repetitionSeeds
	s, err := sweeps.NewSweep(bug.Run.Seeded(firstSeed), cmp.Or(h.Seeds, math.MaxInt), strategy)
	if err != nil {
		return made
	}
	s.Alone = true
	s.Bounded = true

	result, _ := s.Run(ctx, func(int, int) { // A local sweep cannot fail.
		if cputime.OfProcess()-began >= h.Limit {
			stop()
		}
	})

	for _, v := range result.All {
		made.Virtual += v.Elapsed.Seconds()
	}
	made.Seeds = len(result.All)
	if made.Seeds > 0 {
		if last := result.All[made.Seeds-1]; last.Failed() {
			made.Found = true
			made.Failure = last.Failure
			made.Command = s.Planned(last.Seed).Command()
		}
	}
	made.CPU = (cputime.OfProcess() - began).Seconds()
	return made
}
