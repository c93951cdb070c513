//go:build linux && check

package native

import (
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/testbench/engine/guest"
	"eddy/testbench/engine/sim"
	"eddy/testbench/goroutines"
)

// mistakes lists the bugs in testdata/mistakes, with the workload and the number of nodes that expose each one.
var mistakes = []struct {
	workload, name string
	nodes          int
	rare           bool // only a few seeds expose the bug
}{
	{"g-counter", "counter-shared-sum", 3, false},
	{"g-counter", "counter-flush", 3, false},
	{"g-counter", "counter-retry", 3, false},
	{"g-counter", "counter-two-locks", 1, false},
	{"unique-ids", "ids-two-locks", 1, false},
	{"unique-ids", "ids-clock", 1, false},
	{"unique-ids", "ids-lazy", 1, true},
	{"unique-ids", "ids-reserved", 3, false},
	{"broadcast", "broadcast-map", 1, true},
	{"broadcast", "broadcast-append", 1, true},
	{"broadcast", "broadcast-lazy", 1, true},
	{"broadcast", "broadcast-batch", 3, false},
	{"broadcast", "broadcast-sent", 2, false},
	{"kafka", "log-two-locks", 1, false},
	{"kafka", "log-gap", 1, true},
	{"kafka", "log-shared-offset", 3, false},
	{"txn-list-append", "txn-two-locks", 1, false},
	{"txn-list-append", "txn-lock-for-each", 1, false},
	{"lin-kv", "register-compare-then-swap", 3, false},
	{"lin-kv", "register-early-reply", 1, false},
}

func TestMistakesWithGoroutinesAreFound(t *testing.T) {
	p, err := Load("testdata/mistakes", cacheDir())
	if err != nil {
		t.Fatal(err)
	}
	// The search stops at the first failure. About one seed in seven finds the hardest of the mistakes that are not
	// rare.
	seeds, tried := testscale.Seeds(50, 50, 100), ""
	for _, m := range mistakes {
		if seeds < 100 && (m.rare || m.workload == tried) { // In a quick run, test only one bug per workload.
			continue
		}
		tried = m.workload
		o := options(m.workload)
		o.NodeCount, o.Rate, o.TimeLimit = m.nodes, 100, 3*time.Second
		o.Concurrency = "4n"
		failure := func(how string) string {
			o.Pauses = how
			out := sim.Run(o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: []string{m.name}, Pauses: how}).Config())
			return sim.Failure(&out)
		}
		found := false
		for o.Seed = 1; o.Seed <= seeds && !found; o.Seed++ {
			found = failure(goroutines.PausesOften) != ""
		}
		if !found {
			t.Errorf("%s: no run of %d fails", m.name, seeds)
		}
		o.Seed = 1
		if why := failure(goroutines.PausesNever); why != "" {
			t.Errorf("%s: the mistake shows without pauses, too: %s", m.name, why)
		}
	}
}
