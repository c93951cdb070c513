//go:build check

package programs

// The tests in this file run on both engines for Go programs.

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/findings/goroutines"
	"eddy/internal/stored"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
)

// onBothEngines builds the package in dir for each engine of this system, and runs a subtest with it.
func onBothEngines(t *testing.T, dir string, test func(t *testing.T, p Programs)) {
	for name, how := range map[string]Build{"native": {}, "wasm": {WASM: true}} {
		if !how.WASM && runtime.GOOS != "linux" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, load(t, dir, how))
		})
	}
}

func load(t *testing.T, list string, how Build) Programs {
	inputs.Module()
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = t.TempDir()
	}
	loader := NewLoader(filepath.Join(cache, "eddy"), func(string) {})
	defer loader.Close()
	p, err := loader.Load(list, how)
	if err != nil || p.HaveWASM() != how.WASM {
		t.Fatalf("WebAssembly: %v, error %v", p.HaveWASM(), err)
	}
	return p
}

// options returns the options of a short run under load, with pauses.
func options(workload string, nodes int) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Seed = workload, nodes, "4n", 100, 3*time.Second, 1
	o.Recovery, o.Pauses = time.Second, goroutines.PausesOften
	return o
}

func run(p Programs, o testbench.Options, args ...string) (out testbench.Outcome, failure string) {
	out = sim.Run(o, p.Config(&o, args, nil))
	return out, sim.Failure(&out)
}

const mistakesDir = "../native/testdata/mistakes"

// mistakes lists the bugs in mistakesDir, with the workload and the number of nodes that expose each one.
var mistakes = []struct {
	workload, name string
	nodes          int
	rare           bool   // only a few seeds expose the bug
	seedFactor     uint64 // multiplies the number of seeds to try
}{
	{"g-counter", "counter-shared-sum", 3, false, 1},
	{"g-counter", "counter-flush", 3, false, 1},
	{"g-counter", "counter-retry", 3, false, 1},
	{"g-counter", "counter-two-locks", 1, false, 1},
	{"unique-ids", "ids-two-locks", 1, false, 1},
	{"unique-ids", "ids-clock", 1, false, 1},
	{"unique-ids", "ids-lazy", 1, true, 1},
	{"unique-ids", "ids-reserved", 3, false, 1},
	{"broadcast", "broadcast-map", 1, true, 1},
	{"broadcast", "broadcast-append", 1, true, 1},
	{"broadcast", "broadcast-lazy", 1, true, 1},
	{"broadcast", "broadcast-batch", 3, false, 1},
	{"broadcast", "broadcast-sent", 2, false, 1},
	{"kafka", "log-two-locks", 1, false, 1},
	{"kafka", "log-gap", 1, true, 10},
	{"kafka", "log-shared-offset", 3, false, 1},
	{"txn-list-append", "txn-two-locks", 1, false, 1},
	{"txn-list-append", "txn-lock-for-each", 1, false, 1},
	{"lin-kv", "register-compare-then-swap", 3, false, 1},
	{"lin-kv", "register-early-reply", 1, false, 1},
}

func TestMistakesWithGoroutinesAreFound(t *testing.T) {
	onBothEngines(t, mistakesDir, func(t *testing.T, p Programs) {
		// The search stops at the first failure. About one seed in seven finds the hardest of the mistakes that are not
		// rare. Of 400 seeds, six find log-gap natively, and two as WebAssembly.
		seeds, tried := testscale.Seeds(50, 50, 100), ""
		if p.HaveWASM() {
			seeds = testscale.Size(50, 50, 50, 100)
		}
		for _, m := range mistakes {
			if seeds < 100 && (m.rare || m.workload == tried) { // In a quick run, test only one bug per workload.
				continue
			}
			tried = m.workload
			o, failure := options(m.workload, m.nodes), ""
			seeds := seeds * m.seedFactor
			for o.Seed = 1; o.Seed <= seeds && failure == ""; o.Seed++ {
				_, failure = run(p, o, m.name)
			}
			if t.Logf("%s: seed %d: %s", m.name, o.Seed-1, failure); failure == "" {
				t.Errorf("%s: no run of %d fails", m.name, seeds)
			}
			o.Seed, o.Pauses = 1, goroutines.PausesNever
			if _, failure := run(p, o, m.name); failure != "" {
				t.Errorf("%s: the mistake shows without pauses, too: %s", m.name, failure)
			}
		}
	})
}

func TestSeedOrListOfPausesDeterminesTheRun(t *testing.T) {
	onBothEngines(t, mistakesDir, func(t *testing.T, p Programs) {
		for seed := range testscale.Sweep(1, 1, 2, 20) {
			o := options("broadcast", 3)
			o.Seed, o.TimeLimit, o.LatencyMs = seed, time.Second, 10
			want, _ := run(p, o, "broadcast-batch")
			if len(want.Run.Pauses) < 10 {
				t.Fatalf("seed %d has %d pauses", seed, len(want.Run.Pauses))
			}
			for _, o.Pauses = range []string{goroutines.PausesOften, goroutines.ListPauses(want.Run.Pauses)} {
				got, _ := run(p, o, "broadcast-batch")
				if !slices.Equal(got.Run.Pauses, want.Run.Pauses) || !reflect.DeepEqual(got.History, want.History) {
					t.Errorf("seed %d with --pauses %.40s gives another run", seed, o.Pauses)
				}
			}
		}
	})
}

// The run is long enough for several garbage collections, whose timing orders the goroutines.
func TestWithoutPausesAPackageRunsLikeItsPrebuiltModule(t *testing.T) {
	testscale.DeepOnly(t)
	const dir = "../../../examples/nodes/go"
	module := filepath.Join(t.TempDir(), "go") // The program sees its name.
	build := exec.Command("go", "build", "-trimpath", "-o", module, ".")
	build.Dir, build.Env = dir, append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	p := load(t, dir+","+module, Build{WASM: true})
	o := options("broadcast", 3)
	o.Concurrency, o.TimeLimit, o.LatencyMs, o.Pauses = "1n", 6*time.Second, 10, goroutines.PausesNever
	o.Nemesis, o.NemesisInterval, o.Recovery = []string{"partition", "loss"}, 3*time.Second, 2*time.Second
	messages := func(p Programs) []byte {
		dir := t.TempDir()
		out := sim.Record(dir, o, p.Config(&o, nil, nil), nil)
		text, err := os.ReadFile(filepath.Join(dir, stored.MessagesFile))
		if err != nil || out.Err != nil {
			t.Fatal(err, out.Err)
		}
		return text
	}
	if !bytes.Equal(messages(p[:1]), messages(p[1:])) {
		t.Error("the messages differ")
	}
}

// Many solutions to Gossip Glomers have a go.mod from that time.
func TestModuleForGo119RunsWithTheRulesOfItsVersion(t *testing.T) {
	onBothEngines(t, "testdata/old", func(t *testing.T, p Programs) {
		out, failure := run(p, options("echo", 1))
		if failure != "" {
			t.Errorf("the run fails with %q: %v", failure, out.Results.Problems)
		}
		if replies := out.Results.Stats.OKCount; replies < 50 {
			t.Errorf("got %d replies, want at least 50", replies)
		}
	})
}

func TestHabitsOfGoroutines(t *testing.T) {
	onBothEngines(t, "testdata/waits", func(t *testing.T, p Programs) {
		for _, habit := range []string{"spin-lock", "yielding-lock", "poll", "next-millisecond", "clock-ids", "signal", "locked-map"} {
			for seed := range testscale.Sweep(1, 1, 2, 20) {
				o := options("unique-ids", 1)
				o.Seed, o.TimeLimit = seed, time.Second
				if out, failure := run(p, o, habit); failure != "" || out.Results.Stats.OKCount < 50 {
					t.Errorf("%s, seed %d: %d replies, failure %q, %s", habit, seed, out.Results.Stats.OKCount, failure, out.Results.Unjudged)
				}
			}
		}
		o := options("unique-ids", 1)
		o.Rate = 500
		var log bytes.Buffer
		for o.Seed = 1; o.Seed <= 10 && log.Len() == 0; o.Seed++ {
			sim.Run(o, p.Config(&o, []string{"unlocked-map"}, func(_ string, text []byte) { log.Write(text) }))
		}
		if !strings.HasPrefix(log.String(), "fatal error: concurrent map writes") {
			t.Errorf("the log of a node that writes a map without a lock is %.200q", &log)
		}
		if _, failure := run(p, o, "unlocked-update"); p.HaveWASM() && failure != "a node exited" {
			t.Errorf("a node that increments a variable without a lock fails with %q", failure)
		}
		o = options("unique-ids", 1)
		o.Pauses = "n0 main.go:999#1 5ms"
		if out, _ := run(p, o, "locked-map"); !strings.Contains(fmt.Sprint(out.Meta.Warnings), "main.go:999#1 5ms did not occur") {
			t.Errorf("with a pause at no place, the warnings are %q", out.Meta.Warnings)
		}
		o = options("unique-ids", 1)
		o.TimeLimit = 30 * time.Second
		out, _ := run(p, o, "deadlock")
		if got := fmt.Sprint(out.Results.Problems); !strings.Contains(got, "wait at main.go:75 [sync.Mutex.Lock]") {
			t.Errorf("the report of a deadlock is %s", got)
		}
	})
}

func TestEndlessLoopReachesALimitDespitePauses(t *testing.T) {
	testscale.DeepOnly(t)
	onBothEngines(t, "testdata/waits", func(t *testing.T, p Programs) {
		if out, _ := run(p, options("unique-ids", 1), "loop"); !strings.Contains(out.Results.Unjudged, "the simulator's limit of") {
			t.Errorf("an endless loop gives %v: %s", out.Results.Valid, out.Results.Unjudged)
		}
	})
}
