package cli

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/searches"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/explain"
	"eddy/internal/explain/again"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/history"
)

// clients returns the client operations in h that precede the given time, formatted as text.
func clients(h history.History, until time.Duration) (all []string) {
	for _, op := range h {
		if op.Process != history.Nemesis && op.Time < until {
			all = append(all, fmt.Sprint(op.Time, op.Type, op.Process, op.F, string(op.Value)))
		}
	}
	return all
}

// transcribed returns the outcomes of two runs. The first uses independent random streams, and the second replays the
// faults of the first as scripted actions.
func transcribed(t *testing.T, s sim.Simulation) (first, second testbench.Outcome) {
	t.Helper()
	var tr testbench.Transcript
	c := s.Config(nil)
	c.OnFate = tr.OnFate
	first = sim.Run(s.Options, c)
	bare, groups, err := tr.Written(s.Options, first.History)
	if err != nil || first.Err != nil {
		t.Fatal(err, first.Err)
	}
	written := bare.WithActions(groups)
	read, err := action.Parse(action.Format(written.Actions))
	if err != nil || action.Format(read) != action.Format(written.Actions) {
		t.Fatalf("the actions are read as others: %v", err)
	}
	return first, s.With(written).Run()
}

func TestARunWithChanceApartIsTheSameRunWithItsFaultsAsActions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ workload, strategy string }{
		{"broadcast", ""}, {"lin-kv", "--data d --disk-latency 20ms"}, {"kafka", "--strategy cas"}, {"g-counter", "--strategy seq-kv"},
	} {
		for seed := range testscale.Sweep(1, 1, 2, 5) {
			o := soaked()
			o.Workload, o.Seed, o.IndependentStreams, o.Concurrency, o.LatencyDist = c.workload, seed, true, "2n", "exponential"
			o.Nemesis = append(o.Nemesis, nemesis.FaultKill, nemesis.FaultSkew)
			o.Faults.Partition.Shapes = nemesis.AllShapes()
			s := eddytest.Simulation(t, o, c.strategy)
			first, second := transcribed(t, s)
			until := o.TimeLimit
			a, b := clients(first.History, until), clients(second.History, until)
			if !slices.Equal(a, b) {
				i := 0
				for i < min(len(a), len(b)) && a[i] == b[i] {
					i++
				}
				t.Errorf("%s, seed %d: entry %d of %d is %s, with actions %s", c.workload, seed, i, len(a), append(a, "-")[i], append(b, "-")[i])
			}
		}
	}
}

// decisionsOf tries seeds until a run fails. It returns the failure and the shrunk run.
func decisionsOf(t *testing.T, o testbench.Options, strategy string) (failure string, smallest sim.Simulation) {
	t.Helper()
	s := eddytest.Simulation(t, o, strategy)
	for ; s.Options.Seed < o.Seed+50; s = s.Seeded(s.Options.Seed + 1) {
		out := s.Run()
		if failure = sim.Failure(&out); failure != "" && !sim.Vacuous(&out) {
			smallest, _ = searches.Shrink(s, failure, progress.New(true))
			return failure, smallest
		}
	}
	t.Fatal("no seed fails")
	return "", smallest
}

func TestAFailureIsShrunkToTheDecisionsThatMatter(t *testing.T) {
	t.Parallel()
	o := soaked()
	o.IndependentStreams, o.TimeLimit = true, 4*time.Second
	for _, strategy := range []string{"--strategy flood --ack none", "--strategy flood --ack none --topology line"} {
		failure, smallest := decisionsOf(t, o, strategy)
		out := smallest.Run()
		if again := sim.Failure(&out); again != failure {
			t.Errorf("the shrunk run fails as %q, the first as %q", again, failure)
		}
		if n := len(smallest.Options.Actions); n == 0 || n > 3 || len(smallest.Options.Nemesis) > 0 {
			t.Fatalf("what is left is %s", smallest.Command())
		}
		want := fmt.Sprintf(". Cause: n0 receives nothing from n1 from %.3f s on", smallest.Options.Actions[0].At.Seconds())
		if text := again.Decisions(smallest); text != want {
			t.Errorf("it is told as %q", text)
		}
		for i := range smallest.Options.Actions {
			fewer := smallest.Options
			fewer.Actions = slices.Delete(slices.Clone(fewer.Actions), i, i+1)
			if out := smallest.With(fewer).Run(); sim.Failure(&out) == failure {
				t.Errorf("it fails without %s, too", smallest.Options.Actions[i])
			}
		}
	}
}

func TestDecideMakesEachRunWithItsOwnDisks(t *testing.T) {
	t.Parallel()
	o := soaked()
	o.Nemesis = append(o.Nemesis, nemesis.FaultKill)
	s := eddytest.Simulation(t, o, "--data d")
	runs := 0
	config := func() sim.Config {
		c, used := s.Config(nil), false
		c.Simulator = func(*actor.Simulator) {
			if runs++; used {
				t.Error("two runs share a configuration, and so their disks")
			}
			used = true
		}
		return c
	}
	sim.Decide(o, config, 10, func(testbench.Options) bool { return true })
	if runs < 2 {
		t.Errorf("%d runs were made: the test needs two", runs)
	}
}

func TestWhatDecidesIsSaidInASentence(t *testing.T) {
	t.Parallel()
	actions, err := action.Parse("1s late n0 n1 20ms; 1.2s kill n3; 1.31s cut n1 n2,n4; 2s heal n1 n2,n4; 2s lose n1 n2 2; 3s disk n0 sync; 4s twice n0 n1 5ms; 5s deafen n1,n2 n0")
	if err != nil {
		t.Fatal(err)
	}
	var said []string
	for _, d := range explain.Decided(actions, map[string]bool{"n31.2s": true}) {
		said = append(said, d.Text)
	}
	want := "n3 killed at 1.200 s between its append and its sync; n1 partitioned from n2 and n4 from 1.310 s to 2.000 s; disk fault (sync) on n0 from 3.000 s on; n1 and n2 receive nothing from n0 from 5.000 s on; " +
		"message 2 from n1 to n2 at 2.000 s lost; the message from n0 to n1 at 1.000 s delayed by 20ms; the message from n0 to n1 at 4.000 s duplicated"
	if got := strings.Join(said, "; "); got != want {
		t.Errorf("said is\n%s\nwant\n%s", got, want)
	}
}
