package reproduce

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

// This test starts with a simulated run and a live run. It executes every command that appears in their reports, or in
// the output of the commands that inspect them, and passes every printed message ID to --follow.
func TestEveryPrintedCommandAndIDWorksWhenPasted(t *testing.T) {
	// Not parallel, because its nodes run in real time.
	testscale.CheckOnly(t)
	const self = "'my tools/eddy' "
	const flags = " broadcast --node-count 3 --rate 20 --time-limit 1 --recovery 500ms --latency 20 --p-loss 0.5 --seed 1 --trace full --quiet" +
		" -- --strategy batch --interval 50ms --bug trusts-the-network"
	id := regexp.MustCompile(`\b[cn]\d+(?:\.\w+)?[/:]\d+(?:\.\d+)*`)
	for _, start := range []string{"sim" + strings.Replace(flags, " --quiet", " --quiet --no-actor-checks", 1), "test --engine builtin" + flags} {
		t.Run(start[:4], func(t *testing.T) {
			t.Parallel()
			run := eddytest.Shell(t)
			printed, _ := run(self + start)
			for _, command := range []string{"trace", "trace --slowest 2", "trace --actor gossip --event receive --between 0.2s.. --list 2", "replay", "cause --store none"} {
				out, _ := run(self + command)
				printed += out
			}
			ids := slices.Compact(slices.Sorted(slices.Values(id.FindAllString(printed, -1))))
			for _, each := range ids {
				if out, status := run(self + "trace --follow " + each); status != 0 {
					t.Errorf("--follow %s: exit status %d:\n%s", each, status, out)
				}
			}
			commands := 0
			for line := range strings.Lines(printed) {
				if at := strings.Index(line, self); at >= 0 {
					// A command that reproduces the run fails as the run did, with status 1. It must not replace the
					// latest run.
					command := strings.Replace(strings.TrimSpace(line[at:]), " broadcast ", " broadcast --no-store ", 1)
					if out, status := run(command); status > 1 || status == 1 && !strings.Contains(out, "broadcast: invalid") {
						t.Errorf("%s: exit status %d:\n%s", command, status, out)
					}
					commands++
				}
			}
			if commands < 2 || len(ids) < 3 {
				t.Errorf("only %d commands and %d IDs in\n%s", commands, len(ids), printed)
			}
			growth := eddytest.Decoded[stateGrowth](t, first(run(self+"trace --state n0 --growth --json")))
			if a := growth.Actors[0]; len(a.Sizes) != growthSamples || a.Sizes[0] >= a.Sizes[growthSamples-1] || a.Field == "" {
				t.Errorf("no state grows: %+v", growth)
			}
		})
	}
}

func first(text string, _ int) string { return text }
