package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cluster/machine"
	"eddy/internal/sweeps"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// settled returns the simulation that a command with the given task makes of its arguments.
func settled(t *testing.T, p *program.Program, with command.Task, line string) sim.Simulation {
	t.Helper()
	var o testbench.Options
	var meta report.Meta
	cmd := &cobra.Command{}
	with.Declare(p, cmd, &o)
	if err := cmd.ParseFlags(strings.Fields(line)); err != nil {
		t.Fatal(err)
	}
	args, nodeArgs := command.SplitAtDash(cmd, cmd.Flags().Args())
	nodeArgs, err := with.Resolve(cmd.Flags(), args, nodeArgs, &o, &meta)
	if err != nil {
		t.Fatal(err)
	}
	s, err := p.NewSimulation(o, nodeArgs, meta)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestOnlyChallengesAndBenchmarksHaveAMachinesTiming(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	const (
		stored = " --time-limit 1 --seed 1 >/dev/null && cat store/latest/run.json"
		bench  = "bench echo --seeds 1 --time-limit 0.2 --csv - "
	)
	for line, want := range map[string]bool{
		"sim --challenge 3b" + stored:                       true,
		"sim --challenge 3b --jitter 0" + stored:            false,
		"sim --challenge 3b --actions '0.5s heal'" + stored: false,
		"sim --challenge 3b --operations 2" + stored:        false,
		"sim broadcast" + stored:                            false,
		"sim --challenge 3b --nemesis loss --seed 1 --node-count 2 --time-limit 1 --search exhaustive -- --strategy flood --ack none | grep ' sim '": false,
		bench:                true,
		bench + "--jitter 0": false,
		bench + "--goal 'throughput, p99 < 100ms' --service-time 20ms --concurrency 4": false,
	} {
		if out, status := run("'my tools/eddy' " + line); status != 0 || strings.Contains(out, "50us") != want {
			t.Errorf("%s: exit status %d, want jitter: %v\n%s", line, status, want, out)
		}
	}
	if o := settled(t, eddy, command.Task{Processes: true}, "--challenge 3b").Options; o.Jitter != 0 {
		t.Errorf("processes get a jitter of %v", o.Jitter)
	}
	if meta := settled(t, eddy, command.Task{Purpose: command.Predict}, "--challenge 3d --jitter 50us --wasm").Meta; len(meta.ChangedFlags) > 0 {
		t.Errorf("%q made the challenge unofficial", meta.ChangedFlags)
	}
}

func TestReportNamesJitterIfExactTimingMayDistortItsLatencies(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	for flags, want := range map[string]int{
		"broadcast --latency 20": 1, "g-counter --latency 20": 1, "broadcast --latency 20 --seeds 2": 1,
		"broadcast": 0, "echo --latency 20": 0, "broadcast --latency 20 --jitter 1ms": 0,
	} {
		if out, _ := run("'my tools/eddy' sim --no-store --seed 1 --time-limit 2 --rate 20 " + flags); strings.Count(out, "add --jitter 50us") != want {
			t.Errorf("%s: want %d lines about jitter in\n%s", flags, want, out)
		}
	}
}

func TestNearlyEqualIntervalsGiveNearlyEqualLatencies(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It needs the means of 40 runs.
	ratio := func(flags string) float64 {
		var sums [2]float64
		for i, interval := range []string{"99ms", "101ms"} {
			s := settled(t, eddy, command.Task{Purpose: command.Predict},
				"broadcast --node-count 9 --latency 100 --rate 50 --time-limit 10 --same-world "+flags+" -- --topology line --interval "+interval)
			for seed := range uint64(10) {
				median, _ := report.MedianStableLatency(0).Measure(s.Seeded(seed + 1).Run().Results)
				sums[i] += median
			}
		}
		return slices.Max(sums[:]) / slices.Min(sums[:])
	}
	if got, exact := ratio(""), ratio("--jitter 0"); !(got < 1.1 && exact > 1.5) {
		t.Errorf("the mean latencies differ by a factor of %.2f, and of %.2f in lockstep; want below 1.1 and above 1.5", got, exact)
	}
}

func TestJitterKeepsTheFaultsOfASeed(t *testing.T) {
	t.Parallel()
	faults := func(flags string) (all []string) {
		h := settled(t, eddy, command.Task{Purpose: command.Predict}, "--challenge 3c --nemesis-interval 3 --apart --seed 8 "+flags).Run().History
		for _, op := range h {
			if since := op.Time - h[0].Time; op.Process == history.Nemesis && since.Seconds() < 19 {
				all = append(all, since.String()+op.F+string(op.Value))
			}
		}
		return all
	}
	if got, want := faults(""), faults("--jitter 0"); len(want) < 4 || !slices.Equal(got, want) {
		t.Errorf("with jitter, the faults are\n%q\nwant\n%q", got, want)
	}
}

func TestRequestsOfAChallengeOverlapSoThatARacyNodeFails(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]checker.Verdict{"": checker.Invalid, "--jitter 0": checker.Valid} {
		s := settled(t, eddytest.RacyCounter(t, true), command.Task{Purpose: command.Predict}, "--challenge 4 --rate 1000 --time-limit 2 "+flags)
		for seed := range testscale.Seeds(1, 1, 5) {
			if out := s.Seeded(seed + 1).Run(); out.Results.Valid != want {
				t.Errorf("%s: %v, want %v", s.Seeded(seed+1).Command(), out.Results.Valid, want)
			}
		}
	}
}

func TestShrinkingKeepsTheJitterOnlyIfTheFailureNeedsIt(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t) // It needs hundreds of runs.
	const flood = " -- --strategy flood --ack none"
	for _, each := range []struct {
		of    *program.Program
		flags string
		needs bool
	}{
		{eddytest.RacyCounter(t, true), "--challenge 4 --rate 1000 --time-limit 1 --seed 1", true},
		{eddy, "--challenge 3c --apart --seed 8" + flood, false},
		{eddy, "--challenge 3b --p-loss 0.003 --latency 20 --seed 13" + flood, false}, // It takes another seed.
	} {
		s := settled(t, each.of, command.Task{Purpose: command.Predict}, each.flags)
		failure := sim.Failure(new(s.Run()))
		small, _ := sweeps.Shrink(t.Context(), s, failure, func(int, *testbench.Options) {})
		if failure == "" || sim.Failure(new(small.Run())) != failure || (small.Options.Jitter == machine.Jitter) != each.needs {
			t.Errorf("%s (%s) was shrunk to %s; want jitter: %v", each.flags, failure, small.Command(), each.needs)
		}
	}
}

func TestStoredBenchmarkReplaysWithItsTiming(t *testing.T) {
	t.Parallel()
	run := eddytest.Shell(t)
	earlier := inputs.Declare("testdata/kafka-ea880980.csv")
	out, status := run("'my tools/eddy' bench --quiet --csv again.csv --replay '" + earlier + "' --against '" + earlier + "' && head -n 1 again.csv")
	if status != 0 || !strings.Contains(out, `"--jitter=0"`) || strings.Contains(out, "50us") || strings.Contains(out, "the flags differ") {
		t.Errorf("a benchmark without --jitter must keep exact timing, but has status %d:\n%s", status, out)
	}
	alone, _ := run("'my tools/eddy' bench --quiet --replay '" + earlier + "'")
	for _, text := range []string{out, alone} {
		if strings.Count(strings.Join(strings.Fields(text), " "), "model of timing") != 1 || strings.Contains(text, "Got worse") {
			t.Errorf("the replay must say once that the model differs:\n%s", text)
		}
	}
	out, status = run("'my tools/eddy' bench broadcast --latency 20 --time-limit 2 --seeds 2 --quiet --csv a.csv && " +
		"'my tools/eddy' bench --replay a.csv --quiet --csv b.csv && diff a.csv b.csv")
	if status != 0 {
		t.Errorf("the replay of a benchmark with jitter differs:\n%s", out)
	}
}
