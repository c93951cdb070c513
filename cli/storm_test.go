package cli

import (
	"regexp"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// With this bug, a leader and a follower exchange ever longer messages once the operations are complete.
func TestProgressCheckIsStoppedWhenMessagesKeepGrowing(t *testing.T) {
	testscale.CheckOnly(t)
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.LatencyMs = "lin-kv", 3, "4n", 200, 5*time.Second, 5
	o.Nemesis, o.NemesisInterval = []string{"partition", "kill"}, 700*time.Millisecond
	want := regexp.MustCompile(`waited for failed requests to succeed again: the nodes and services sent each other .* \d+ MiB of bodies.* of type raft to n\d`)
	for o.Seed = 1; o.Seed <= 40; o.Seed++ {
		out := simulated(t, o, "--data d --disk-latency 2ms --bug no-truncation").Run()
		if reasons := report.Reasons(out.Results); want.MatchString(reasons) {
			if out.Results.Valid == checker.Valid || out.ExitStatus() != 1 {
				t.Errorf("seed %d: status %d: %s", o.Seed, out.ExitStatus(), reasons)
			}
			return
		}
	}
	t.Error("no seed was stopped in the progress check")
}
