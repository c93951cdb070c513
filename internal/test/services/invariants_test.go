package services

import (
	"regexp"
	"strings"
	"testing"

	"eddy/internal/cli/cmdline"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

func TestTheServicesInvariantsCatchTheirDeliberateBugs(t *testing.T) {
	t.Parallel()
	const faults = " --node-count 3 --concurrency 2n --rate 50 --time-limit 5 --latency 20 --latency-dist exponential --p-loss 0.2 -- "
	const acks = "the peer has what a link counts as acknowledged"
	for _, c := range []struct{ run, invariant, says string }{
		{"broadcast" + faults + "--strategy batch --bug trusts-the-network", acks, `gossip/link/n\d of n\d handled gossip.offer .* acked: 0 → 1`},
		{"broadcast" + faults + "--strategy batch --interval 50ms --bug acks-over-gaps", acks, `the value \d+ as acknowledged, but n\d does not have it`},
		{"g-counter" + faults + "--bug hears-all", acks, `counter/link/n\d .* acked: `},
		{"g-counter" + faults + "--bug join-adds", "no copy of a shard is ahead of its owner", `copy of the shard of n\d is`},
		{"kafka" + faults + "--bug commit-goes-back", "committed offsets never decrease", `went from \d+ to \d+`},
		{"kafka" + faults + "--strategy leaderless --bug closed-too-early", "a poll skips no entry", `after a poll had returned`},
	} {
		o, nodeArgs, err := cmdline.Parse(eddy.Workloads, strings.Fields(c.run))
		if err != nil {
			t.Fatal(err)
		}
		s, err := eddy.NewSimulation(o, nodeArgs, report.Meta{})
		if err != nil {
			t.Fatal(err)
		}
		text := "no seed breaks an invariant"
		for seed := range uint64(10) {
			s := s.Seeded(seed)
			if out := s.Run(); sim.ExplainInvariant(&out, func() sim.Config { return s.Config(nil) }) {
				text = out.Run.Broken.Name + ": " + out.Run.Broken.Err.Error() + ". " + out.Meta.Cause
				break
			}
		}
		if !strings.HasPrefix(text, c.invariant) || !regexp.MustCompile(c.says).MatchString(text) {
			t.Errorf("%s: got %q, want the invariant %q and a match for %q", c.run, text, c.invariant, c.says)
		}
	}
}
