package cli

import (
	"bytes"
	"cmp"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/cputime"
	"eddy/internal/cli/developer"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/sweeps"
	"eddy/internal/sweeps/search"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/history"
	"eddy/workload/report"
)

// soaked returns options with partitions, pauses, and lost, duplicated and reordered messages.
func soaked() testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = "broadcast", 1, 5, 20, 5*time.Second, 20
	o.Nemesis = []string{nemesis.FaultPartition, nemesis.FaultLoss, nemesis.FaultDuplicate, nemesis.FaultReorder, nemesis.FaultPause}
	o.NemesisInterval = time.Second
	return o
}

func TestWhatASearchPlansIsACommandLine(t *testing.T) {
	t.Parallel()
	asked := soaked()
	asked.Faults.Reorder.Rate = 0.3 // An ordered run does not use this rate.
	for _, name := range search.Names() {
		found, err := search.New(name, asked)
		if err != nil {
			t.Fatal(err)
		}
		for i := range int(testscale.Seeds(20, 20, 100)) {
			planned := found.Plan(i)
			if i%5 == 0 {
				planned.Branches = []testbench.Branch{{At: 1500 * time.Millisecond, Seed: 7}, {At: 2 * time.Second, Seed: 8}}
			}
			read := testbench.Defaults(eddy.Workloads)
			flags := pflag.NewFlagSet("", pflag.ContinueOnError)
			cmdline.Declare(flags, &read)
			read.Workload, read.Seed = planned.Workload, planned.Seed
			if err := flags.Parse(cmdline.Flags(planned, "seed")); err != nil {
				t.Fatalf("%s, run %d: %v", name, i, err)
			}
			if unused := cmdline.Unused(eddy.Workloads, flags, &read); cmdline.CheckValues(flags, &read) != nil || len(unused) > 0 {
				t.Fatalf("%s, run %d: %q", name, i, unused)
			}
			if a, b := cmdline.Shell(cmdline.Flags(planned)), cmdline.Shell(cmdline.Flags(read)); a != b {
				t.Errorf("%s, run %d: %s\nis read as %s", name, i, a, b)
			}
		}
	}
}

// before returns the entries of a history that precede the given time.
func before(h history.History, at time.Duration) history.History {
	n := slices.IndexFunc(h, func(op history.Op) bool { return op.Time >= at })
	return h[:max(n, 0)]
}

func TestABranchIsTheSameRunUpToItsMoment(t *testing.T) {
	t.Parallel()
	o := soaked()
	at := 2 * time.Second
	plain := eddytest.Simulation(t, o, "")
	o.Branches = []testbench.Branch{{At: at, Seed: 99}}
	first, again, branched := plain.Run(), plain.With(o).Run(), plain.With(o).Run()
	if !reflect.DeepEqual(again.History, branched.History) {
		t.Error("a branch has two histories")
	}
	if a, b := before(first.History, at), before(branched.History, at); len(a) < 10 || !reflect.DeepEqual(a, b) {
		t.Errorf("up to the branch there are %d entries and %d, which differ", len(a), len(b))
	}
	if reflect.DeepEqual(first.History, branched.History) {
		t.Error("the branch changes nothing")
	}
}

func TestPreemptionsHoldLinksUpAndNothingElse(t *testing.T) {
	t.Parallel()
	o := soaked()
	o.Nemesis = nil
	plain := eddytest.Simulation(t, o, "")
	o.Preempt = 3
	held := plain.With(o)
	a, b, c := plain.Run(), held.Run(), held.Run()
	switch {
	case !reflect.DeepEqual(b.History, c.History):
		t.Error("a run that is held up has two histories")
	case reflect.DeepEqual(a.History, b.History):
		t.Error("holding links up changes nothing")
	case !strings.Contains(held.Command(), "--preempt 3"):
		t.Errorf("the command is %s", held.Command())
	}
}

func TestASearchOverManyRunsDoesNotDependOnTheNumberOfCores(t *testing.T) {
	// Not parallel, because it sets GOMAXPROCS.
	o := soaked()
	o.TimeLimit, o.NodeCount = 2*time.Second, 3
	for _, name := range []string{search.Swarm, search.Coverage} {
		var first []string
		for _, cores := range []int{1, 3} {
			b, err := sweeps.NewSweep(eddytest.Simulation(t, o, ""), 20, name)
			if err != nil {
				t.Fatal(err)
			}
			b.KeepGoing = true
			before := setCores(cores)
			made, err := b.Run(t.Context(), func(int, int) {})
			if err != nil {
				t.Fatal(err)
			}
			setCores(before)
			var commands []string
			for _, v := range made.All {
				commands = append(commands, b.Planned(v.Seed).Command())
			}
			if first != nil && !slices.Equal(first, commands) {
				t.Errorf("%s makes other runs on %d cores", name, cores)
			}
			first = commands
		}
		if len(slices.Compact(slices.Clone(first))) < 10 {
			t.Errorf("%s makes only these runs: %s", name, first)
		}
	}
}

// knownSeeds holds the seeds at which the searches for rare bugs begin. If one no longer fails, the search continues.
var knownSeeds = map[string]uint64{"lin-kv no-truncation": 68}

// If the deliberate bugs went undetected, a service's other tests would prove less than they appear to.
// This test also checks that reports lead to their evidence: for one bug of each service, or at the level deep for all.
func TestConsecutiveSeedsFindEveryDeliberateBug(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	bugs, err := developer.Bugs(eddy, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	bugs = slices.DeleteFunc(bugs, func(b developer.Bug) bool { return b.Name == developer.NoBug })
	hunts := developer.Hunts{Searches: []string{search.Random}, Repetitions: 1, Seeds: 500, Limit: time.Hour}
	followed := make(map[string]bool)
	for _, bug := range bugs {
		hunts.First = cmp.Or(knownSeeds[bug.Service+" "+bug.Name], 1)
		h := hunts.Run(t.Context(), []developer.Bug{bug}, func(int, int) {})[0]
		if !h.Found {
			t.Errorf("%s: %d seeds do not find %s", h.Service, h.Seeds, h.Bug)
			continue
		}
		t.Run(h.Service+" "+h.Bug, func(t *testing.T) {
			if followed[h.Service] {
				testscale.DeepOnly(t)
			}
			followed[h.Service] = true
			o, nodeArgs, err := cmdline.Parse(eddy.Workloads, strings.Fields(h.Command)[2:])
			if err != nil {
				t.Fatal(err)
			}
			o.NoProgressCheck = true // As in the hunt; some bugs flood the network during that check.
			s, err := eddy.NewSimulation(o, nodeArgs, report.Meta{})
			if err != nil {
				t.Fatal(err)
			}
			out := s.Record(t.TempDir(), nil)
			command.ExplainRun(s, &out)
			var text strings.Builder
			if err := report.Terminal(&text, out.Results, out.Meta); err != nil || out.ExitStatus() == 0 {
				t.Fatalf("%s: %v, want a failed run:\n%s", h.Command, err, &text)
			}
			eddytest.FollowReport(t, out.Meta.Dir, text.String())
		})
	}
}

func TestAHuntFindsAMistakeAndNothingWithoutOne(t *testing.T) {
	t.Parallel()
	bugs, err := developer.Bugs(eddy, []string{"unique-ids"}, []string{developer.NoBug, "forgets-starts"})
	if err != nil {
		t.Fatal(err)
	}
	hunts := developer.Hunts{Searches: []string{search.Random, search.Swarm}, Repetitions: 2, Seeds: 10, Limit: time.Minute, First: 1}.
		Run(t.Context(), bugs, func(int, int) {})
	var table, file bytes.Buffer
	developer.PrintHunts(&table, hunts)
	if text := table.String(); strings.Count(text, "valid") != 2 || strings.Count(text, "never") != 1 || strings.Contains(text, "ALARM") {
		t.Errorf("both searches find the bug, and nothing without it:\n%s", text)
	}
	if err := developer.WriteHunts(&file, hunts); err != nil || strings.Count(file.String(), "\n") != 1+len(hunts) {
		t.Errorf("want a header and %v rows, got the error %v and:\n%s", len(hunts), err, &file)
	}
}

func TestHuntsAccountForTheCPUTimeOfTheirSimulations(t *testing.T) {
	// Not parallel, because it measures the CPU time of the whole process.
	bugs, err := developer.Bugs(eddy, []string{"lin-kv"}, []string{developer.NoBug})
	if err != nil {
		t.Fatal(err)
	}
	hunts := developer.Hunts{Searches: []string{search.Random, search.Swarm}, Repetitions: 1, Seeds: 2, Limit: time.Minute, First: 1}
	before, reported := cputime.OfProcess(), 0.0
	for _, h := range hunts.Run(t.Context(), bugs, func(int, int) {}) {
		reported += h.CPU
	}
	if used := (cputime.OfProcess() - before).Seconds(); reported < 0.75*used || reported > 1.01*used {
		t.Errorf("the hunts report %.3f s, and used %.3f s", reported, used)
	}
}

func TestFlagsOfABugReplaceThoseOfItsService(t *testing.T) {
	t.Parallel()
	bugs, err := developer.Bugs(eddy, []string{"lin-kv"}, []string{"lease-too-long"})
	if err != nil {
		t.Fatal(err)
	}
	if o := bugs[0].Run.Options; !slices.Equal(o.Nemesis, []string{nemesis.FaultPartition}) || o.Rate != 100 || len(o.Nodes()) != 5 {
		t.Errorf("the hunt runs %v at rate %v with %d nodes", o.Nemesis, o.Rate, len(o.Nodes()))
	}
}

func setCores(n int) (before int) { return runtime.GOMAXPROCS(n) }

func TestARunWhoseNodesPrintWithoutEndIsEnded(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, soaked(), "")
	c := s.Config(nil)
	c.PrintedMax = 1000
	if out := sim.Run(s.Options, c); !out.Interrupted || out.Run.Elapsed > time.Second {
		t.Errorf("interrupted: %v, after %v", out.Interrupted, out.Run.Elapsed)
	}
	c = s.Config(nil)
	c.PrintedMax = sweeps.PrintedMax
	if out := sim.Run(s.Options, c); out.Interrupted {
		t.Error("a run of a soak test is ended")
	}
}
