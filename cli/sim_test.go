package cli

import (
	"bytes"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/gossip"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/searches"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/stored"
	"eddy/internal/sweeps"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// seedCases covers every workload and every kind of strategy.
var seedCases = eddytest.WithStrategies(func(r strategies.Row) bool { return r.Nodes(5) == 5 }, []eddytest.StrategyCase{
	{"echo", ""},
	{"unique-ids", ""},
	{"unique-ids", "--strategy snowflake"},
	{"broadcast", "--strategy flood --ack none"},
	{"broadcast", "--strategy origin --ack cumulative"},
	{"broadcast", "--strategy detour --topology grid"},
	{"broadcast", "--strategy batch --topology clusters:3 --leaf-interval 50ms"},
	{"g-set", ""},
	{"g-set", "--strategy batch --topology mesh --mailbox 1"},
	{"pn-counter", ""},
	{"pn-counter", "--topology mesh --interval 500ms"},
	{"pn-counter", "--strategy seq-kv --read owners"},
	{"pn-counter", "--strategy seq-kv --write behind"},
	{"txn-rw-register", ""},
	{"lin-kv", "--data simulated --disk-latency 2ms --snapshot-every 20 --snapshot-behind 5"},
	{"txn-list-append", "--strategy raft"},
	{"txn-list-append", "--strategy chunks --chunk-bytes 100"},
})

func TestSameSeedLeavesTheSameFiles(t *testing.T) {
	// Not parallel, because it sets GOMAXPROCS.
	seeds := testscale.Sweep(1, 1, 2, 16)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for _, c := range testscale.Cases(seedCases, 10) {
		t.Run(c.Workload+" "+c.Strategy, func(t *testing.T) {
			for seed := range seeds {
				o := testbench.Defaults(eddy.Workloads)
				o.Workload, o.Seed, o.NodeCount, o.Rate, o.TimeLimit = c.Workload, seed, 5, 20, 3*time.Second
				o.Concurrency, o.LatencyMs, o.LatencyDist, o.Loss = "2n", 20, "exponential", 0.05
				o.Nemesis, o.NemesisInterval = nemesis.Known(), time.Second
				s := eddytest.Simulation(t, o, c.Strategy)
				runtime.GOMAXPROCS(1)
				alone := eddytest.Files(t, s)
				runtime.GOMAXPROCS(2)
				for name, text := range eddytest.Files(t, s) {
					if !bytes.Equal(text, alone[name]) {
						t.Errorf("seed %d: %s differs from run to run", seed, name)
					}
				}
			}
		})
	}
}

// A failure is explained from a second run with a full trace, which makes the messages between nodes longer.
func TestTracingDoesNotChangeARunWithSlowLinks(t *testing.T) {
	t.Parallel()
	for _, workload := range []string{"broadcast", "kafka", "lin-kv"} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Seed, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = workload, 1, 3, "2n", 20, time.Second
		o.Bandwidth = 50_000
		s := eddytest.Simulation(t, o, "")
		plain := s.Run()
		s.Actors.Trace.Mode = node.TraceFull
		c, written := s.Watched(nil, t.TempDir())
		traced := sim.Run(s.Options, c)
		written.Close()
		if plain.Run.Digest == 0 || traced.Run.Digest != plain.Run.Digest {
			t.Errorf("%s: the digest is %d without a trace, and %d with one", workload, plain.Run.Digest, traced.Run.Digest)
		}
	}
}

func TestAnotherSeedIsAnotherRun(t *testing.T) {
	t.Parallel()
	o, _ := eddytest.ChallengeOptions(t, "3c", 1)
	s := eddytest.Simulation(t, o, "")
	one, other := eddytest.Files(t, s), eddytest.Files(t, s.Seeded(2))
	for _, name := range []string{stored.HistoryFile, stored.MessagesFile, "trace"} {
		if bytes.Equal(one[name], other[name]) {
			t.Errorf("%s of two seeds is the same", name)
		}
	}
}

func TestReplayCommandMakesTheRunAgain(t *testing.T) {
	t.Parallel()
	o, c := eddytest.ChallengeOptions(t, "3c", 77)
	o.Loss, o.NemesisInterval, o.Stalls = 0.125, 1500*time.Millisecond, "on"
	s := eddytest.Simulation(t, o, "--strategy flood --topology tree:3")
	line := s.Command()
	if !strings.HasPrefix(line, "eddy sim broadcast --seed 77 ") || !strings.HasSuffix(line, " -- --strategy flood --topology tree:3") {
		t.Fatalf("the command is %s", line)
	}
	words := strings.Fields(line)
	again := testbench.Defaults(eddy.Workloads)
	flags := pflag.NewFlagSet("sim", pflag.ContinueOnError)
	cmdline.Declare(flags, &again)
	if err := flags.Parse(words[3:slices.Index(words, "--")]); err != nil {
		t.Fatal(err)
	}
	again.Workload = c.Workload
	if fmt.Sprintf("%+v", again) != fmt.Sprintf("%+v", o) {
		t.Errorf("%s\n gives %+v\n instead of %+v", line, again, o)
	}
}

func TestArgumentsSurviveTheShell(t *testing.T) {
	t.Parallel()
	if got := cmdline.Shell([]string{"eddy", "a b", "it's", "", "x=1"}); got != `eddy 'a b' 'it'\''s' '' x=1` {
		t.Errorf("the line is %s", got)
	}
}

// quiet is a progress line that shows nothing and is never interrupted.
var quiet = progress.New(true)

// forgetful returns a simulation of nodes that never retransmit, which is a bug that a sweep must find.
func forgetful(t *testing.T, o testbench.Options) sim.Simulation {
	t.Helper()
	s := eddytest.Simulation(t, o, "")
	s.Actors.Service = gossip.Broadcast(gossip.Config{Bug: gossip.SkipRetries})
	return s
}

func TestSeedsFindMissingRetransmissionAndShrinkIt(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit = "broadcast", 9, 50, 10*time.Second
	o.LatencyMs, o.Loss, o.Nemesis = 100, 0.02, []string{"partition"}
	o.Seed = 1
	b := sweeps.Sweep{Base: forgetful(t, o), First: 1, Count: 20}
	made, err := b.Run(t.Context(), func(int, int) {})
	failures := made.Failures
	if err != nil || len(failures) != 1 || failures[0].Failure != "values lost" {
		t.Fatalf("20 seeds find %+v, %v", failures, err)
	}
	smallest, tries := searches.Shrink(b.Base.Seeded(failures[0].Seed), failures[0].Failure, quiet)
	if smallest.Options.TimeLimit >= 5*time.Second || len(smallest.Options.Nodes()) >= 9 {
		t.Errorf("shrunk to %s", smallest.Command())
	}
	t.Logf("seed %d, after %d tries: %s", failures[0].Seed, tries, smallest.Command())
	if out := smallest.Run(); sim.Failure(&out) != "values lost" {
		t.Errorf("the shrunk run does not lose values: %q", sim.Failure(&out))
	}
}

func TestFirstFailureDoesNotDependOnTheNumberOfCores(t *testing.T) {
	// Not parallel, because it sets GOMAXPROCS.
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Loss = "broadcast", 3, 5, 2*time.Second, 0.05
	var first uint64
	for _, cores := range []int{1, 2, 4} {
		before := runtime.GOMAXPROCS(cores)
		made, err := sweeps.Sweep{Base: forgetful(t, o), First: 1, Count: 50}.Run(t.Context(), func(int, int) {})
		failures := made.Failures
		runtime.GOMAXPROCS(before)
		if err != nil || len(failures) != 1 {
			t.Fatalf("on %d cores: %+v, %v", cores, failures, err)
		}
		if first != 0 && failures[0].Seed != first {
			t.Errorf("on %d cores seed %d fails first, on 1 seed %d", cores, failures[0].Seed, first)
		}
		first = failures[0].Seed
	}
}

func TestOnlyFailingSeedsLeaveFiles(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit = "broadcast", 3, 5, 2*time.Second
	own := searches.Search{Seeds: 5, To: command.Outputs{Store: t.TempDir(), Quiet: true}}
	if err := own.RunSeeds(eddytest.Simulation(t, o, "")); err != nil {
		t.Fatal(err)
	}
	if runs, _ := filepath.Glob(filepath.Join(own.To.Store, "*", "2*")); len(runs) != 0 {
		t.Errorf("valid runs left %v", runs)
	}
	o.Loss = 0.3
	if err := own.RunSeeds(forgetful(t, o)); err != command.ExitStatus(1) {
		t.Errorf("failing seeds end with %v", err)
	}
	if runs, _ := filepath.Glob(filepath.Join(own.To.Store, "*", "2*")); len(runs) != 1 {
		t.Errorf("the first failing run left %v", runs)
	}
}
