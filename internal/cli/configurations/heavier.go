package configurations

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/engine"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// These limit the loads that [Set.HeavierLoad] tries, so that each attempt takes only a few seconds.
const (
	heavierClientsMax       = 512 // clients per node
	heavierSimulatedRateMax = 2500
	// heavierTimeMax limits the real time of the simulated runs together. Overloaded nodes may retry without end, and a
	// limit on steps would not help, because one step can handle any number of timers.
	heavierTimeMax = 15 * time.Second
)

// HeavierLoad looks for a load that fills the mailboxes, for a comparison whose own load was too light. It tries a few
// loads with one short run each, and returns the flags of the first load whose run is valid and fills a mailbox.
// neverFills is true if all the runs were valid and none of them filled a mailbox. The search gives up at an interrupt,
// and when its simulated runs have taken 15 seconds.
func (s *Set) HeavierLoad(light *ranking.LightLoad, interrupts <-chan os.Signal) (flags []string, neverFills bool) {
	neverFills = true
	deadline := time.Now().Add(heavierTimeMax)
	for _, load := range s.heavierLoads(light) {
		trial := Set{
			Program:   s.Program,
			Options:   s.Options,
			NodeArgs:  s.NodeArgs,
			Combine:   s.Combine,
			Processes: s.Processes,
			Axes:      slices.Concat(s.Axes, load),
		}

		values := slices.Clone(light.Values)
		var flags []string
		if s.Maelstrom { // Maelstrom is slow to start and cannot generate such a load.
			flags = append(flags, "--engine="+engine.NameBuiltin)
		}
		for _, a := range load {
			name, value := cmdline.TestFlag(a, a.Values[0])
			values = append(values, a.Values[0])
			flags = append(flags, "--"+name+"="+value)
		}

		c := trial.At(values)
		if c.Wrong != "" {
			return nil, false
		}

		out := trial.runUntil(&c, deadline, interrupts)
		exceedsSize := light.Size > 0 && out.Run.Actors.DeepestWatched > light.Size
		switch {
		case out.Interrupted:
			return nil, false
		case sim.Failure(&out) != "":
			neverFills = false
		case out.Run.Actors.Refused > 0 || exceedsSize:
			return flags, false
		}
	}
	return nil, neverFills
}

// runUntil runs a configuration once. Unlike [Configuration.Run], it stops a simulation at an interrupt or a deadline.
func (s *Set) runUntil(c *Configuration, deadline time.Time, interrupts <-chan os.Signal) testbench.Outcome {
	if s.Processes {
		return c.Run(s.Options.Seed, interrupts)
	}
	isOver := func() bool { return time.Now().After(deadline) }
	return simulateUntil(c.simulated.Seeded(s.Options.Seed), interrupts, isOver)
}

// simulateUntil runs a simulation, and stops it at an interrupt or when isOver returns true.
func simulateUntil(simulated sim.Simulation, interrupts <-chan os.Signal, isOver func() bool) testbench.Outcome {
	config := simulated.Config(nil)
	config.Attend = func(run *testbench.Runner) {
		select {
		case <-interrupts:
			run.Interrupt()
		default:
			if isOver() {
				run.Interrupt()
			}
		}
	}
	return sim.Run(simulated.Options, config)
}

// heavierLoads returns the loads to try, lightest first. Each load is a list of test flags, represented as axes with a
// single value.
func (s *Set) heavierLoads(light *ranking.LightLoad) (loads [][]ranking.Axis) {
	o := s.At(light.Values).Options
	flag := func(name string, value any) ranking.Axis {
		return ranking.Axis{Flag: name, Values: []string{fmt.Sprint(value)}, OfTest: true}
	}
	rate := func(least float64) ranking.Axis {
		return flag("rate", strconv.FormatFloat(max(o.Rate, least), 'f', -1, 64))
	}

	// Each client has one request in flight, so a mailbox fills only if the number of clients exceeds its capacity.
	clients := max(32, min(2*light.Size, heavierClientsMax), clientsPerNode(&o))
	common := []ranking.Axis{flag("concurrency", fmt.Sprint(clients+clients%2, "n"))}
	if light.Size == 0 { // A small mailbox triggers the overflow policy sooner.
		common = append(common, flag(light.Pattern+":mailbox", 2))
	}

	if s.Processes {
		common = append(common, flag("time-limit", 1))
		if o.Recovery > time.Second && len(o.Nemesis) == 0 {
			common = append(common, flag("recovery", "1s"))
		}
		return [][]ranking.Axis{
			append([]ranking.Axis{rate(5000)}, common...),
			append([]ranking.Axis{rate(50_000)}, common...),
		}
	}

	least := float64(min(len(o.Nodes())*max(200, 4*light.Size), heavierSimulatedRateMax))
	for _, serviceTime := range []string{"5ms", "20ms", "100ms"} {
		load := slices.Concat([]ranking.Axis{rate(least), flag("time-limit", 2)}, common)
		loads = append(loads, append(load, flag(light.Pattern+":service-time", serviceTime)))
	}
	return loads
}

func clientsPerNode(o *testbench.Options) int { return o.Workers() / len(o.Nodes()) }
