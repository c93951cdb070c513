package eddytest

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/internal/base/glob"
	"eddy/internal/base/lazy"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/program"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/stored"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testruns"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// Program returns the program with all built-in services. Its nodes cannot join a cluster over NATS.
var Program = lazy.Of(func() *program.Program {
	p, err := program.New(builtin.Services(), "", func(*pflag.FlagSet) {})
	if err != nil {
		panic(err)
	}
	return p
})

// Simulation returns the simulation that a command line with these options and strategy flags would create.
func Simulation(t *testing.T, o testbench.Options, strategy string) sim.Simulation {
	t.Helper()
	sim.CollectLess(&o)
	if !strings.Contains(strategy, "--data") { // the nodes have no disks
		isDisk := func(fault string) bool { return fault == nemesis.FaultDisk }
		o.Nemesis = slices.DeleteFunc(slices.Clone(o.Nemesis), isDisk)
	}

	s, err := Program().NewSimulation(o, strings.Fields(strategy), report.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Simulate simulates a test of eddy's own nodes. strategy holds the node flags, as they would appear after "--" on
// the command line.
func Simulate(t *testing.T, o testbench.Options, strategy string) testbench.Outcome {
	t.Helper()
	outcome := Simulation(t, o, strategy).Run()
	if outcome.Err != nil {
		t.Fatalf("%s, seed %d: %v", strategy, o.Seed, outcome.Err)
	}
	return outcome
}

// Files executes a fully traced run and returns the outputs that must be identical for the same seed.
func Files(t *testing.T, s sim.Simulation) map[string][]byte {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, stored.LogDir), 0o755); err != nil {
		t.Fatal(err)
	}

	s.Actors.Trace.Mode = node.TraceFull
	c, written := s.Watched(nil, filepath.Join(dir, stored.LogDir))
	var trace bytes.Buffer
	c.Simulator = func(w *actor.Simulator) { w.Trace(&trace) }

	out := sim.Record(dir, s.Options, c, nil)
	written.Close()
	if out.Err != nil {
		t.Fatal(out.Err)
	}

	logs := glob.In(out.Meta.Dir, stored.LogDir+"/*.log")
	if len(logs) != len(s.Options.Nodes()) {
		t.Fatalf("%d logs of %d nodes", len(logs), len(s.Options.Nodes()))
	}
	paths := append(logs,
		filepath.Join(out.Meta.Dir, stored.HistoryFile),
		filepath.Join(out.Meta.Dir, stored.MessagesFile),
		filepath.Join(out.Meta.Dir, stored.ResultsFile),
	)

	found := map[string][]byte{"trace": trace.Bytes()}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil || len(text) == 0 {
			t.Fatalf("%s: %d bytes, %v", path, len(text), err)
		}
		found[filepath.Base(path)] = text
	}
	return found
}

// Long skips a test under -short.
func Long(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("takes long")
	}
}

// FaultyOptions returns the options of a 15 s run with the given faults. The seed determines the cluster size and the
// latencies.
func FaultyOptions(workload string, seed uint64, faults ...string) testbench.Options {
	o := testbench.Defaults(Program().Workloads)
	o.Workload = workload
	o.Seed = seed
	o.Nemesis = faults
	testruns.Vary(&o)
	return o
}

// ShortOptions returns the options of a run of 2 s without faults or stalls.
func ShortOptions(workload string, nodes int) testbench.Options {
	o := testbench.Defaults(Program().Workloads)
	o.Workload = workload
	o.NodeCount = nodes
	o.Rate = 20
	o.TimeLimit = 2 * time.Second
	o.Seed = 1
	o.Stalls = "off"
	return o
}

// ChallengeOptions returns the options that correspond to a challenge's flags, and the challenge itself.
func ChallengeOptions(t *testing.T, number string, seed uint64) (testbench.Options, program.Challenge) {
	t.Helper()
	c, err := Program().Challenge(number)
	if err != nil {
		t.Fatal(err)
	}

	o := testbench.Defaults(Program().Workloads)
	flags := pflag.NewFlagSet("test", pflag.ContinueOnError)
	cmdline.Declare(flags, &o)
	if err := c.Apply(flags); err != nil {
		t.Fatal(err)
	}

	o.Workload = c.Workload
	o.Seed = seed
	return o, c
}

// StrategyCase is a workload with the flags of its nodes.
type StrategyCase = struct{ Workload, Strategy string }

// WithStrategies appends the selected rows of the strategy tables to a list of cases.
func WithStrategies(selected func(strategies.Row) bool, cases []StrategyCase) []StrategyCase {
	for _, r := range strategies.All() {
		if selected(r) {
			cases = append(cases, StrategyCase{r.Workload, r.Flag()})
		}
	}
	return cases
}
