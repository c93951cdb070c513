package cli

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// With this bug, a leader and a follower exchange ever longer messages once the operations are complete.
func TestProgressCheckIsStoppedWhenMessagesKeepGrowing(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.LatencyMs = "lin-kv", 3, "4n", 200, 5*time.Second, 5
	o.Nemesis, o.NemesisInterval = []string{"partition", "kill"}, 700*time.Millisecond
	want := regexp.MustCompile(`waited for failed requests to succeed again: the nodes and services sent each other .* \d+ MiB of bodies.* of type raft to n\d`)
	const knownSeed = 22 // A change to the protocol may need a later one.
	for o.Seed = knownSeed; o.Seed < knownSeed+40; o.Seed++ {
		const bug = "--data d --disk-latency 2ms --bug no-truncation"
		out := eddytest.Simulation(t, o, bug).Run()
		if out.Results.Valid != checker.Valid || !want.MatchString(strings.Join(out.Results.StrictFindings, " ")) {
			continue
		}
		o.Strict = true
		if out = eddytest.Simulation(t, o, bug).Run(); out.Results.Valid != checker.Invalid || sim.Failure(&out) != "a node made no progress" {
			t.Errorf("seed %d with --strict: %s", o.Seed, report.Reasons(out.Results))
		}
		return
	}
	t.Error("no valid run was stopped in the progress check")
}
