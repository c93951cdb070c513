// Package simtest runs deterministic simulations of a cluster in go test. A [Cluster] names a service, a workload and
// the faults to inject, and [Run] checks it with many seeds. [Finds] verifies that a deliberate bug is detected, and
// [Fuzz] lets the fuzzer choose the runs.
//
//	func TestLocksHaveOneHolder(t *testing.T) {
//		simtest.Run(t, simtest.Cluster{
//			Service:  serve,      // your func(*node.Node) error
//			Workload: lock.New(), // from eddy/workload/lock
//			Faults:   []string{"partition", "loss"},
//			Seeds:    1000,
//		})
//	}
//
// Seeds run in parallel on all cores, and the first failure stops the test. The failing run is shrunk to a smaller one
// that fails in the same way. The test prints the report of that run, the first thing that went wrong, and the command
// that reproduces it:
//
//	go test -run '^TestLocksHaveOneHolder$' -eddy.seed=17 -eddy.smaller=nodes=3,time-limit=2s
//
// A panic in an actor or a handler fails a run, and so does a write to memory that two actors share. Before the first
// run, eddyvet checks the source, and the test fails if the nodes share a variable that they write.
//
// # Stalls
//
// Half of the seeds stall single actors for a while and send requests in bursts, as happens on a real machine; see
// [Cluster.Stalls]. [Exhaustive] tries every order in a small cluster instead.
//
// # Invariants
//
// Clients may observe a bug long after it happened. To catch it earlier, let the service declare an
// [eddy/actor.Invariant], which may read the state of any actor on any node. A run then stops at the step that breaks
// it.
//
// A test can add checks of its own if it sets Start instead of Service. Start is called once for each run. It can
// define conditions that must hold after every step of the simulator, and states that at least one seed must reach:
//
//	Start: func(k *simtest.Checks) node.Service {
//		k.Sometimes("a transfer is refused", func() bool {
//			ledger, found := simtest.StateOf[*Ledger](k, "n0", "ledger")
//			return found && ledger.Refused > 0
//		})
//		return bank
//	},
package simtest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/stalls"
	"eddy/internal/actorkit/stdlog"
	"eddy/internal/base/pool"
	"eddy/internal/engine/programs"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/report"
)

var (
	seedFlag    = flag.Uint64("eddy.seed", 0, "run only this seed, and keep its files")
	seedsFlag   = flag.Int("eddy.seeds", 0, "number of seeds to run; overrides Cluster.Seeds")
	smallerFlag = flag.String("eddy.smaller", "",
		"with -eddy.seed: options of the shrunk run, as printed after a failure")
)

// Cluster describes the simulated runs of a test. Fields with a zero value take their documented default.
type Cluster struct {
	// Exactly one of Service, Start and Program must be set. Service is the service that runs on every node. Start
	// returns the service for one run, and may define invariants. Program is the directory of a Go program, such as
	// ".", that runs on every node with the arguments Args (see docs/server.md).
	Service node.Service
	Start   func(*Checks) node.Service
	Program string
	Args    []string
	// Workload generates the client operations and checks the history.
	Workload workload.Workload

	Nodes     int           // number of nodes; default 5
	Rate      float64       // operations per second; default 20
	TimeLimit time.Duration // how long clients keep starting operations; default 10 s
	LatencyMs int64         // mean of the exponentially distributed latency between nodes; default 10
	// Faults lists the faults to inject, by the names that eddy sim --nemesis accepts. FaultInterval is the mean time
	// between two faults; the default is 2 s.
	Faults        []string
	FaultInterval time.Duration
	// Seeds is the number of runs, starting with seed 1; the default is 100. With go test -short, it is divided by ten.
	Seeds int
	// SeedOffset is the number of seeds that [Run] and [Finds] skip, so that a repeated search can try new ones.
	SeedOffset uint64
	// Options, if not nil, adjusts the other options of a run, such as the number of clients. By default, runs are
	// checked as with --strict; see docs/verdicts.md. Set Lenient if actors panic on purpose.
	Options func(*testbench.Options)
	// Also, if not nil, is an additional validation function for runs that the workload finds valid. If it returns an
	// error, the run fails.
	Also func(*testbench.Outcome) error
	// StrictActors fails the test if actors violate the actor model: if they block in a handler, leave a request
	// unanswered, or are not deterministic (docs/actors.md). If it is false, these findings are only logged. A handler
	// that never returns fails the test anyway, and so does a write to shared memory, unless Options sets Lenient.
	StrictActors bool
	// Stalls is [StallsOn] or [StallsOff]. With StallsOn, half of the seeds stall single actors and send requests in
	// bursts, so that mailboxes fill, timers fire late and replies race with timeouts. That is the default, unless the
	// test has an Also check or a Program, or its Options set an availability bound, timing options or actions.
	Stalls string

	programs programs.Programs // Program, once it has been loaded
	doubt    string            // see [checker.Results.Doubt]; set after a failure
}

// These are the values of [Cluster.Stalls].
const (
	StallsOn  = stalls.On
	StallsOff = stalls.Off
)

// Checks holds the invariants of one run and the states that some seed must reach. It is passed to [Cluster.Start].
type Checks struct {
	Seed uint64

	always    []named[error]
	sometimes []named[bool]
	reached   []bool
	node      *node.Node // any node of the run; nil before the first has started
}

// StateOf returns the state of the actor with that path on a node, for a function that was passed to [Checks.Always] or
// [Checks.Sometimes]. found is false if no such actor is running, or if its state has another type than T.
func StateOf[T any](k *Checks, node, path string) (state T, found bool) {
	if k.node == nil {
		return state, false
	}
	return actor.StateOf[T](k.node, node, path)
}

type named[T any] struct {
	name  string
	check func() T
}

// Always adds an invariant, which is checked after every step. If check returns an error, the run stops and fails.
func (k *Checks) Always(name string, check func() error) {
	k.always = append(k.always, named[error]{name, check})
}

// Sometimes adds a reachability assertion: a state that at least one seed must reach. The predicate is called after
// every step, and reports whether the run is in that state. If no seed reaches the state, the test fails, because it
// has not exercised that state.
func (k *Checks) Sometimes(name string, reached func() bool) {
	k.sometimes = append(k.sometimes, named[bool]{name, reached})
}

// step checks the invariants and records which states have been reached.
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
	stallTriesMax    = 300
	shrinkTimeMax    = 30 * time.Second
)

func (c *Cluster) options(seed uint64) testbench.Options {
	o := testbench.Defaults(workload.Workloads{c.Workload})
	o.Seed = seed
	o.NodeCount = cmp.Or(c.Nodes, defaultNodes)
	o.Strict = true
	o.StrictActors = c.StrictActors
	o.Rate = cmp.Or(c.Rate, defaultRate)
	o.TimeLimit = cmp.Or(c.TimeLimit, defaultTimeLimit)
	o.LatencyMs = cmp.Or(c.LatencyMs, defaultLatencyMs)
	o.LatencyDist = "exponential"
	o.Nemesis = c.Faults
	o.NemesisInterval = cmp.Or(c.FaultInterval, defaultInterval)
	if c.Workload.GroupsOf != nil {
		o.Concurrency = fmt.Sprint(c.Workload.GroupsOf(o.NodeCount))
	}

	if c.Options != nil {
		c.Options(&o)
	}

	o.Stalls = cmp.Or(o.Stalls, c.Stalls)
	if o.Stalls == "" && c.Also == nil && c.Program == "" {
		o.Stalls = o.DefaultStalls()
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
		return fmt.Errorf("simtest: the Cluster must set exactly one of Service, Start and Program, but sets %d", nodes)
	case c.Stalls != "" && c.Stalls != StallsOn && c.Stalls != StallsOff:
		return fmt.Errorf("simtest: Stalls is %q: expected simtest.StallsOn or simtest.StallsOff", c.Stalls)
	case c.Stalls == StallsOn && c.Program != "":
		return errors.New("simtest: Stalls cannot be used with Program, whose actors the simulator cannot reach: " +
			"its goroutines pause instead")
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
		// The log of a test would be lost if a node called os.Exit.
		stdlog.Announce(stdlog.Announcement{To: os.Stderr, Advice: logAdvice})
		return c.checkSharing()
	}
	return c.loadProgram(&o)
}

// loadProgram builds the cluster's Program for runs with the given options.
func (c *Cluster) loadProgram(o *testbench.Options) error {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	loader := programs.NewLoader(filepath.Join(cache, "eddy"), func(text string) { fmt.Fprintln(os.Stderr, text) })
	defer loader.Close()

	build := programs.Build{PauseModules: strings.Join(o.PauseModules, ",")}
	c.programs, err = loader.Load(c.Program, build)
	if err != nil {
		return fmt.Errorf("simtest: Program: %w", err)
	}
	return nil
}

// logAdvice says how to see the lines that nodes write with package log.
const logAdvice = "With -eddy.seed=N, a test stores one run, which has them in " + stored.LogDir + "."

// run performs one run. It stores the run's files if dir is not empty.
func (c *Cluster) run(o testbench.Options, dir string) (testbench.Outcome, *Checks) {
	return c.recorded(o, dir, nil)
}

// recorded performs a run and stores its files in dir. If dir is empty, it passes the run's events to the recorder.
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
	nodes := sim.Actors{Service: c.Service, Suspects: suspects}
	if c.Start != nil {
		service := c.Start(k)
		nodes.Service = func(n *node.Node) error {
			k.node = n //eddyvet:ignore globals the checks observe all nodes of one simulation
			return service(n)
		}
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

// result holds the parts of a run's outcome that a sweep keeps.
type result struct {
	seed     uint64
	failure  string
	vacuous  bool
	checks   *Checks
	digest   uint64
	findings []string
	outcome  *testbench.Outcome // only if the run has failed
	common   testbench.CommonError
	waited   bool // a request has waited in a mailbox
	logged   bool // a node has used package log
}

// Run simulates the cluster once for each seed, and fails the test at the first seed that fails. If the flag -eddy.seed
// is set, it runs only that seed.
func Run(t testing.TB, c Cluster) {
	t.Helper()
	if err := c.check(); err != nil {
		t.Fatal(err)
	}
	if *smallerFlag != "" && *seedFlag == 0 {
		t.Fatal("-eddy.smaller requires -eddy.seed")
	}
	if *seedFlag != 0 {
		c.replay(t, c.options(*seedFlag), *smallerFlag)
		return
	}

	results := c.sweep(c.seeds())
	failed := slices.IndexFunc(results, func(r result) bool { return r.failure != "" && !r.vacuous })
	if failed >= 0 {
		c.logSource(t)
		c.reportFailure(t, results[failed])
		return
	}

	c.reportFindings(t, results)

	vacuous := 0
	reached := map[string]bool{}
	for _, r := range results {
		if r.vacuous {
			vacuous++
		}
		for i, s := range r.checks.sometimes {
			reached[s.name] = reached[s.name] || r.checks.reached[i]
		}
	}

	if vacuous == len(results) {
		c.logSource(t)
		c.reportVacuous(t, results)
	}
	for _, s := range results[0].checks.sometimes {
		if !reached[s.name] {
			t.Errorf("simtest: none of %[2]d seeds reached %[1]q. Try more seeds or other faults", s.name, len(results))
		}
	}

	if c.Program == "" && !slices.ContainsFunc(results, func(r result) bool { return r.waited }) {
		t.Log("not tested: no request ever waited in a mailbox; see Cluster.Stalls")
	}
	if i := slices.IndexFunc(results, func(r result) bool { return r.logged }); i >= 0 {
		t.Logf("the runs were not stored, so the nodes' log lines were discarded; "+
			"-eddy.seed=%d keeps those of one run", results[i].seed)
	}
	t.Logf("%d seeds: %d valid, %d vacuous", len(results), len(results)-vacuous, vacuous)
}

// reportFindings repeats the first seed to check that the service is deterministic, and logs the findings of the first
// seed that has any.
func (c *Cluster) reportFindings(t testing.TB, results []result) {
	t.Helper()
	if o := c.options(results[0].seed); !o.NoActorChecks {
		text := sim.Recheck(results[0].digest, o, c.configs(o))
		switch {
		case text != "" && o.StrictActors:
			c.logSource(t)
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

// Finds fails the test unless some seed fails with the given kind of failure, spelled as in a report (for example,
// "values lost"). Use it with a deliberate bug to show that the workload and the faults expose the bug.
func Finds(t testing.TB, c Cluster, failure string) {
	t.Helper()
	if err := c.check(); err != nil {
		t.Fatal(err)
	}

	others := map[string]int{}
	for i := range uint64(cmp.Or(c.Seeds, defaultSeeds)) {
		seed := firstSeed + c.SeedOffset + i
		switch failed := c.failureLike(failure, c.options(seed)); failed {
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

// failureLike returns how a run fails. An invariant or a stall can hide the wanted failure behind another one, so if
// the run has those and does not fail in that way, it is repeated without them.
func (c *Cluster) failureLike(wanted string, o testbench.Options) string {
	out, _ := c.run(o, "")
	failed := c.outcome(&out)
	mayBeHidden := out.Run.Broken != nil || out.Meta.Stalls != ""
	if failed == wanted || !mayBeHidden {
		return failed
	}

	if c.Stalls == "" && out.Run.Broken == nil {
		o.Stalls = StallsOff
	}
	config, _ := c.config(o, nil)
	config.Simulator = func(w *actor.Simulator) { w.CheckInvariants(nil) }
	if again := sim.Run(o, config); c.outcome(&again) == wanted {
		return wanted
	}
	return failed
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
		out, k := c.run(c.options(firstSeed+c.SeedOffset+uint64(i)), "")
		r := result{
			seed:     out.Options.Seed,
			failure:  c.outcome(&out),
			vacuous:  sim.Vacuous(&out),
			checks:   k,
			digest:   out.Run.Digest,
			findings: out.Results.StrictFindings,
			common:   out.Run.CommonError,
			waited:   out.Run.Actors.Waited,
			logged:   out.Meta.Logged,
		}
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

// outcome returns a short name for the run's failure, or "" if the run passed.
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
