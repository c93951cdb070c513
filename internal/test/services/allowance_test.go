package services

import (
	"slices"
	"strings"
	"testing"

	"eddy/internal/cluster/action"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// missedTargets simulates a challenge with changed options, and returns the names of the targets that it misses.
func missedTargets(t *testing.T, number, strategy string, change func(*testbench.Options)) (missed []string) {
	t.Helper()
	o, c := eddytest.ChallengeOptions(t, number, 1)
	change(&o)
	results := eddytest.Simulate(t, o, strategy).Results
	if results.Valid != checker.Valid {
		t.Fatalf("challenge %s: the verdict is %v, want valid", number, results.Valid)
	}

	for _, target := range c.Targets {
		if !target.Met(results) {
			missed = append(missed, target.Name)
		}
	}
	return missed
}

// A slow machine starts fewer operations than the challenge requests.
func TestOnlyUnbatchedNodesMissEddysTargetsAtLowRates(t *testing.T) {
	t.Parallel()
	messages := []string{report.ServerMessagesPerOp(0).Name}
	for _, c := range []struct {
		challenge, strategy string
		rate                float64
		want                []string
	}{
		{"5c", "", 200, nil},
		{"5c", "", 50, nil},
		{"5c", "", 20, nil},
		{"5c", "--window 1us", 5, messages},
		{"5c", "--window 1us", 200, messages},
		{"5c", "--window 1us", 50, messages},
		{"5c", "--strategy owner", 200, messages},
		{"5c", "--strategy cas", 50, messages},
		{"lin-kv", "", 150, nil},
		{"lin-kv", "", 60, nil},
		{"lin-kv", "", 5, nil},
		{"lin-kv", "--batch 1us", 200, messages},
	} {
		got := missedTargets(t, c.challenge, c.strategy, func(o *testbench.Options) { o.Rate = c.rate })
		if !slices.Equal(got, c.want) {
			t.Errorf("challenge %s %s at rate %v misses %q, want %q", c.challenge, c.strategy, c.rate, got, c.want)
		}
	}
}

func TestKafkasTargetsAllowTwoLongStalls(t *testing.T) {
	t.Parallel()
	const (
		twice      = "2s pause NODES; 8s resume NODES; 10s pause NODES; 16s resume NODES"
		throughout = "2s pause NODES; 19s resume NODES"
	)
	failures := []string{report.NotOK(0).Name}
	for _, c := range []struct {
		challenge, nodes, script string
		want                     []string
	}{
		{"5a", "n0", twice, nil},
		{"5c", "n0,n1", twice, nil},
		{"5a", "n0", throughout, failures},
		{"5c", "n0,n1", throughout, failures},
	} {
		script := strings.ReplaceAll(c.script, "NODES", c.nodes)
		actions, err := action.Parse(script)
		if err != nil {
			t.Fatal(err)
		}

		got := missedTargets(t, c.challenge, "", func(o *testbench.Options) {
			o.Rate = 200
			o.Actions = actions
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("challenge %s with %q misses %q, want %q", c.challenge, script, got, c.want)
		}
	}
}
