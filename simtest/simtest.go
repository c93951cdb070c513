// Package simtest runs simulated clusters in go test: a service, a workload, faults and many seeds.
//
//	func TestLocksHaveOneHolder(t *testing.T) {
//		simtest.Run(t, simtest.Cluster{
//			Service:  lock.Service(lock.Config{}),
//			Workload: lockworkload.New(),
//			Faults:   []string{"partition", "loss"},
//			Seeds:    1000,
//		})
//	}
//
// Seeds run on all cores, and the first failure ends the test. It is reduced to a smaller run that fails in the same
// way. The test prints the report of that run, what went wrong first, and the command that repeats it:
//
//	go test -run '^TestLocksHaveOneHolder$' -eddy.seed=17 -eddy.smaller=nodes=3,time-limit=2s
//
// # Invariants
//
// Clients may notice a mistake long after it happened. To find it earlier, set Start instead of Service. Start is
// called for each run. It defines invariants that must hold after every step of the simulator, and states that at least
// one seed must reach. A run uses one goroutine, so the checks may read the state of the service:
//
//	Start: func(k *simtest.Checks) node.Service {
//		var ledger Ledger
//		k.Always("balances are never negative", ledger.Check)
//		k.Sometimes("a transfer is refused", func() bool { return ledger.Refused > 0 })
//		return bank(&ledger)
//	},
package simtest

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	"eddy/internal/pool"
	"eddy/testbench"
	"eddy/testbench/engine/programs"
	"eddy/testbench/engine/sim"
	"eddy/testbench/stored"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

var (
	seedFlag    = flag.Uint64("eddy.seed", 0, "run only this seed, and keep its files")
	seedsFlag   = flag.Int("eddy.seeds", 0, "number of seeds to run, instead of the test's own")
	smallerFlag = flag.String("eddy.smaller", "", "with -eddy.seed: options of a smaller run, as printed after a failure")
)

// Cluster describes the runs. Fields that are zero have the default given beside them.
type Cluster struct {
	// Service runs on every node. Start returns the service of one run, and may define invariants. Program is the
	// directory of a Go program to run instead, with the arguments Args, such as "." (docs/server.md). Exactly one of
	// the three is required.
	Service node.Service
	Start   func(*Checks) node.Service
	Program string
	Args    []string
	// Workload generates the operations of the clients and checks the history.
	Workload workload.Workload

	Nodes     int           // 5
	Rate      float64       // operations per second; 20
	TimeLimit time.Duration // how long clients start operations; 10 s
	LatencyMs int64         // mean between nodes, exponentially distributed; 10
	// Faults are the names that eddy sim --nemesis takes. FaultInterval is the mean time between two faults; 2 s.
	Faults        []string
	FaultInterval time.Duration
	// Seeds is the number of runs, starting with seed 1; 100. With go test -short it is a tenth.
	Seeds int
	// Options changes other options of a run, such as the number of clients. It may be nil. Runs are checked as with
	// --strict, see docs/fidelity.md.
	Options func(*testbench.Options)
	// Also checks the runs that the workload finds valid. If it returns an error, the run fails. It may be nil.
	Also func(*testbench.Outcome) error
	// StrictActors fails the test if actors break their rules: if they share memory that is modified, block in a handler,
	// leave a request unanswered, or are not deterministic (docs/actors.md). Without it these findings are only logged. A
	// handler that never returns always fails the test.
	StrictActors bool

	programs programs.Programs // loaded
}

// Checks are the invariants of a run and the states that a seed must reach. See [Cluster.Start].
type Checks struct {
	Seed uint64

	always    []named[error]
	sometimes []named[bool]
	reached   []bool
}

type named[T any] struct {
	name  string
	check func() T
}

// Always adds an invariant, which is checked after every step. An error ends the run as a failure.
func (k *Checks) Always(name string, check func() error) {
	k.always = append(k.always, named[error]{name, check})
}

// Sometimes adds a state that at least one seed must reach. It is checked after every step. If no seed reaches the
// state, the test fails, because it proved nothing about it.
func (k *Checks) Sometimes(name string, reached func() bool) {
	k.sometimes = append(k.sometimes, named[bool]{name, reached})
}

// step checks the invariants, and notes the states that are reached.
func (k *Checks) step() (invariant string, broken error) {
	for _, c := range k.always {
		if err := c.check(); err != nil {
			return c.name, err
		}
	}
	for i, c := range k.sometimes {
		k.reached[i] = k.reached[i] || c.check()
	}
	return "", nil
}

// Defaults and limits.
const (
	defaultNodes     = 5
	defaultRate      = 20
	defaultTimeLimit = 10 * time.Second
	defaultLatencyMs = 10
	defaultInterval  = 2 * time.Second
	defaultSeeds     = 100
	firstSeed        = 1
	shortPart        = 10
	shrinkTriesMax   = 100
	shrinkTimeMax    = 30 * time.Second
)

func (c *Cluster) options(seed uint64) testbench.Options {
	o := testbench.Defaults(workload.Workloads{c.Workload})
	o.Seed = seed
	o.NodeCount = cmp.Or(c.Nodes, defaultNodes)
	o.Strict, o.StrictActors = true, c.StrictActors
	o.Rate = cmp.Or(c.Rate, defaultRate)
	o.TimeLimit = cmp.Or(c.TimeLimit, defaultTimeLimit)
	o.LatencyMs, o.LatencyDist = cmp.Or(c.LatencyMs, defaultLatencyMs), "exponential"
	o.Nemesis, o.NemesisInterval = c.Faults, cmp.Or(c.FaultInterval, defaultInterval)
	if c.Workload.GroupsOf != nil {
		o.Concurrency = fmt.Sprint(c.Workload.GroupsOf(o.NodeCount))
	}
	if c.Options != nil {
		c.Options(&o)
	}
	return o
}

// check reports fields that are missing or wrong, and prepares the process for the runs.
func (c *Cluster) check() error {
	nodes := 0
	for _, given := range []bool{c.Service != nil, c.Start != nil, c.Program != ""} {
		if given {
			nodes++
		}
	}
	switch {
	case nodes != 1:
		return fmt.Errorf("simtest: the Cluster needs one of Service, Start and Program, and has %d", nodes)
	case c.Seeds < 0:
		return fmt.Errorf("simtest: Seeds is %d: expected at least 1", c.Seeds)
	}
	if err := c.Workload.Validate(); err != nil {
		return fmt.Errorf("simtest: %w", err)
	}
	o := c.options(firstSeed)
	if err := o.Validate(); err != nil {
		return fmt.Errorf("simtest: %w", err)
	}
	sim.CollectLess(&o)
	if c.Program == "" {
		return nil
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	loader := programs.NewLoader(filepath.Join(cache, "eddy"), func(text string) { fmt.Fprintln(os.Stderr, text) })
	defer loader.Close()
	if c.programs, err = loader.Load(c.Program, programs.Build{}); err != nil {
		return fmt.Errorf("simtest: Program: %w", err)
	}
	return nil
}

// run makes one run. It writes files if dir is not empty.
func (c *Cluster) run(o testbench.Options, dir string) (testbench.Outcome, *Checks) {
	return c.recorded(o, dir, nil)
}

// recorded makes a run with files in dir or, if that is empty, with a recorder.
func (c *Cluster) recorded(o testbench.Options, dir string, to testbench.Recorder) (testbench.Outcome, *Checks) {
	if dir == "" {
		config, k := c.config(o, nil)
		config.Recorder = to
		return sim.Run(o, config), k
	}
	logDir := filepath.Join(dir, stored.LogDir)
	logs := sim.LogsIn(logDir, false, zapcore.InfoLevel)
	defer logs.Close()
	config, k := c.config(o, logs)
	if err := os.MkdirAll(logDir, 0o755); err != nil {
		return testbench.Outcome{Options: o, Err: err}, k
	}
	return sim.Record(dir, o, config, nil), k
}

// config returns the configuration and the checks of one run. If logs is not nil, the nodes write a full trace to it.
func (c *Cluster) config(o testbench.Options, logs *sim.Logs) (sim.Config, *Checks) {
	k := &Checks{Seed: o.Seed}
	nodes := sim.Actors{Service: c.Service}
	if c.Start != nil {
		nodes.Service = c.Start(k)
	}
	k.reached = make([]bool, len(k.sometimes))
	if logs != nil {
		nodes.Trace = node.TraceOptions{Mode: node.TraceFull}
	}
	s := sim.Simulation{Options: o, Meta: report.Meta{NodeOf: o.NodeOf()}, Actors: nodes, NodeArgs: c.Args}
	if c.programs != nil {
		s.Programs = c.programs
	}
	config := s.Config(logs)
	if len(k.always)+len(k.sometimes) > 0 {
		config.Always = k.step
	}
	return config, k
}

// configs returns a function that makes a new configuration of a run each time it is called.
func (c *Cluster) configs(o testbench.Options) func() sim.Config {
	return func() sim.Config {
		config, _ := c.config(o, nil)
		return config
	}
}

// result is what a sweep keeps of a run.
type result struct {
	seed     uint64
	failure  string
	vacuous  bool
	checks   *Checks
	digest   uint64
	findings []string
	outcome  *testbench.Outcome // only if the run has failed
}

// Run runs all seeds. The first seed that fails fails the test. With -eddy.seed it runs only that seed.
func Run(t testing.TB, c Cluster) {
	t.Helper()
	if err := c.check(); err != nil {
		t.Fatal(err)
	}
	if *smallerFlag != "" && *seedFlag == 0 {
		t.Fatal("-eddy.smaller requires -eddy.seed")
	}
	if *seedFlag != 0 {
		c.replay(t, *seedFlag, *smallerFlag)
		return
	}
	results := c.sweep(c.seeds())
	failed := slices.IndexFunc(results, func(r result) bool { return r.failure != "" && !r.vacuous })
	if failed >= 0 {
		c.reportFailure(t, results[failed])
		return
	}
	c.reportFindings(t, results)
	vacuous, reached := 0, map[string]bool{}
	for _, r := range results {
		if r.vacuous {
			vacuous++
		}
		for i, s := range r.checks.sometimes {
			reached[s.name] = reached[s.name] || r.checks.reached[i]
		}
	}
	if vacuous == len(results) {
		t.Errorf("simtest: all %d runs are vacuous, because too few requests succeeded. Try a longer TimeLimit or FaultInterval, or a higher Rate", vacuous)
	}
	for _, s := range results[0].checks.sometimes {
		if !reached[s.name] {
			t.Errorf("simtest: none of %[2]d seeds reached %[1]q. Try more seeds or other faults", s.name, len(results))
		}
	}
	t.Logf("%d seeds: %d valid, %d vacuous", len(results), len(results)-vacuous, vacuous)
}

// reportFindings repeats the first seed to check that the service is deterministic, and logs the findings of the first
// seed that has any.
func (c *Cluster) reportFindings(t testing.TB, results []result) {
	t.Helper()
	if o := c.options(results[0].seed); !o.NoActorChecks {
		switch text := sim.Recheck(results[0].digest, o, c.configs(o)); {
		case text != "" && o.StrictActors:
			t.Errorf("%s: %s", checker.NotDeterministic, text)
		case text != "":
			t.Logf("finding: %s: %s", checker.NotDeterministic, text)
		}
	}
	if i := slices.IndexFunc(results, func(r result) bool { return len(r.findings) > 0 }); i >= 0 {
		for _, finding := range results[i].findings {
			t.Logf("finding in seed %d: %s. Set StrictActors to fail the test for this.", results[i].seed, finding)
		}
	}
}

// Finds fails the test unless a seed fails in the given way, named as in a report, such as "values lost". Use it with a
// deliberate bug, to show that the workload and the faults reveal it.
func Finds(t testing.TB, c Cluster, failure string) {
	t.Helper()
	if err := c.check(); err != nil {
		t.Fatal(err)
	}
	others := map[string]int{}
	for seed := uint64(firstSeed); seed < firstSeed+uint64(cmp.Or(c.Seeds, defaultSeeds)); seed++ {
		out, _ := c.run(c.options(seed), "")
		switch failed := c.outcome(&out); failed {
		case failure:
			t.Logf("seed %d: %s", seed, failed)
			return
		case "":
		default:
			others[failed]++
		}
	}
	instead := "all were valid"
	if len(others) > 0 {
		instead = fmt.Sprintf("failures of other kinds: %v", others)
	}
	t.Errorf("simtest: none of %d seeds failed with %q; %s", cmp.Or(c.Seeds, defaultSeeds), failure, instead)
}

func (c *Cluster) seeds() int {
	n := cmp.Or(c.Seeds, defaultSeeds)
	if testing.Short() {
		n = max(1, n/shortPart)
	}
	if *seedsFlag > 0 {
		n = *seedsFlag
	}
	return n
}

// sweep runs seeds on all cores until one fails, and returns the results in the order of the seeds.
func (c *Cluster) sweep(seeds int) []result {
	var all []result
	work := func(i int) result {
		out, k := c.run(c.options(firstSeed+uint64(i)), "")
		r := result{out.Options.Seed, c.outcome(&out), sim.Vacuous(&out), k, out.Run.Digest, out.Results.StrictFindings, nil}
		if r.failure != "" && !r.vacuous {
			r.outcome = &out
		}
		return r
	}
	pool.Do(seeds, runtime.GOMAXPROCS(0), work, func(_ int, r result) bool {
		all = append(all, r)
		return r.failure == "" || r.vacuous
	})
	slices.SortFunc(all, func(a, b result) int { return cmp.Compare(a.seed, b.seed) })
	return all
}

// outcome returns a short name of the failure, or nothing.
func (c *Cluster) outcome(out *testbench.Outcome) string {
	if out.Err != nil {
		return "could not run: " + out.Err.Error()
	}
	failure := sim.Failure(out)
	if failure == "" && c.Also != nil {
		if err := c.Also(out); err != nil {
			failure = err.Error()
		}
	}
	return failure
}
