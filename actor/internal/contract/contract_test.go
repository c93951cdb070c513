package contract_test

import (
	"flag"
	"maps"
	"os"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor/internal/contract"
	"eddy/internal/test/testscale"
)

var (
	programs = flag.Uint64("programs", 0, "run this many programs in each mode")
	seed     = flag.Uint64("seed", 0, "run only the program with this seed, and print its history")
	all      = flag.Bool("all", false, "continue after a violation, and count the programs that break each rule")
	timeout  = flag.Duration("patience", 20*time.Second, "how long to wait for something that must happen")
)

// The sample of the gate must include seed 314, in which an abandoned actor has a backlog, and seed 425, in which the
// stop timeout of an idle actor wakes it in each round of the system's stop.
func TestSimulated(t *testing.T) {
	check(t, runIn(contract.Simulated), testscale.Size(100, 150, 1000, 3000))
}
func TestLive(t *testing.T)     { check(t, runIn(contract.Live), testscale.Size(30, 100, 500, 2000)) }
func TestObserved(t *testing.T) { check(t, runIn(contract.Observed), testscale.Size(10, 30, 200, 500)) }
func TestRecorded(t *testing.T) { check(t, runIn(contract.Recorded), testscale.Size(10, 30, 200, 500)) }

// On the wall clock, a late deadline may be the operating system's fault. In virtual time, it is the runtime's.
func TestPunctualLive(t *testing.T) {
	check(t, func(seed uint64) (history *contract.History, err error) {
		synctest.Test(t, func(*testing.T) {
			options := contract.Options{Mode: contract.Live, Timeout: *timeout, VirtualTime: true}
			history, err = contract.Run(seed, options)
			time.Sleep(time.Second) // Abandoned actors may still be running.
		})
		return history, err
	}, testscale.Size(30, 100, 500, 2000))
}

// runner runs the program with a seed.
type runner func(seed uint64) (*contract.History, error)

func runIn(mode contract.Mode) runner {
	return func(seed uint64) (*contract.History, error) {
		return contract.Run(seed, contract.Options{Mode: mode, Timeout: *timeout, Memory: seed%5 == 0})
	}
}

// check runs n programs, and checks their histories.
func check(t *testing.T, run runner, n uint64) {
	const eventsPerProgramMin = 300 // With fewer, the programs do too little to test anything.
	goroutines := runtime.NumGoroutine()
	first := 1 + testscale.Offset()
	if *programs > 0 {
		n = *programs
	}
	if *seed > 0 {
		first = *seed
		n = 1
	}

	events := 0
	broken := make(map[string]int)
	for s := first; s < first+n; s++ {
		history, err := run(s)
		violations := history.Check()
		if err != nil {
			violations = append(violations, contract.Violation{Rule: "the replay differs", Detail: err.Error()})
		}
		if *seed > 0 {
			t.Log(history)
		}
		events += history.Len()

		reported := make(map[string]bool)
		for _, v := range violations {
			if !reported[v.Rule] && broken[v.Rule] == 0 {
				t.Errorf("-seed %d: %v", s, v)
				saveHistory(t, history)
			}
			reported[v.Rule] = true
		}
		for rule := range reported {
			broken[rule]++
		}
		if t.Failed() && !*all {
			return
		}
	}

	for _, rule := range slices.Sorted(maps.Keys(broken)) {
		t.Logf("%5d of %d programs: %s", broken[rule], n, rule)
	}
	t.Logf("%d programs with %d events", n, events)
	if want := eventsPerProgramMin * int(n); *seed == 0 && events < want {
		t.Errorf("the programs have %d events, want at least %d", events, want)
	}

	for deadline := time.Now().Add(*timeout); runtime.NumGoroutine() > goroutines; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			var profile strings.Builder
			_ = pprof.Lookup("goroutine").WriteTo(&profile, 1)
			t.Fatalf("%d goroutines are left:\n%s", runtime.NumGoroutine()-goroutines, &profile)
		}
	}
}

// saveHistory writes a history to a file that outlives the test, because a live run cannot be repeated.
func saveHistory(t *testing.T, history *contract.History) {
	file, err := os.CreateTemp("", "eddy-history-*.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteString(history.String()); err != nil {
		t.Fatal(err)
	}
	t.Log("the history is in", file.Name())
}
