package services

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/linkv"
	"eddy/workload/report"
)

// registers returns the options of a lin-kv run with Maelstrom's concurrency.
func registers(seed uint64, nodes int, rate float64, faults ...string) testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.Concurrency = "lin-kv", seed, nodes, "4n"
	o.Rate, o.TimeLimit = rate, 20*time.Second
	o.Nemesis, o.NemesisInterval = faults, 5*time.Second
	return o
}

func checked(t *testing.T, o testbench.Options, strategy string) (*linkv.Results, testbench.Outcome) {
	t.Helper()
	s := eddytest.Simulation(t, o, strategy)
	out := s.Run()
	if out.Err != nil {
		t.Fatalf("%s: %v", s.Command(), out.Err)
	}
	l := out.Results.Workload.(*linkv.Results)
	if l.Valid != checker.Valid || len(out.Results.Problems) > 0 {
		var page bytes.Buffer
		_ = report.Terminal(&page, out.Results, out.Meta)
		t.Errorf("%s: want a valid run without problems, got:\n%s", s.Command(), &page)
	}
	return l, out
}

func TestLinKVAnswersEverythingWithoutFaultsAndMostUnderPartitions(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	for _, nodes := range []int{3, 5} {
		for _, rate := range []float64{30, 300} {
			t.Run(fmt.Sprintf("%d nodes at %v", nodes, rate), func(t *testing.T) {
				if l, _ := checked(t, registers(1, nodes, rate), ""); *l.AnsweredFraction != 1 {
					t.Errorf("answered %v of all operations, want all", *l.AnsweredFraction)
				}
				// This relies on a disk. Without one, the partition at the start of the test prevents the cluster from
				// forming until it heals.
				if l, _ := checked(t, registers(1, nodes, rate, "partition"), ""); *l.AnsweredFraction < 0.7 {
					t.Errorf("answered %v of all operations under partitions, want 0.7", *l.AnsweredFraction)
				}
			})
		}
	}
}

// A node without a disk must rejoin under a new Raft ID. Otherwise most of these seeds end in a Raft panic ("tocommit
// is out of range") or lose acknowledged writes.
func TestKillsOfAMinorityWithoutADiskLoseNothing(t *testing.T) {
	t.Parallel()
	for i := range testscale.Seeds(1, 1, 12) {
		o := registers(179882163+i, 3, 50, "kill")
		o.NemesisInterval, o.Faults.Kill.Targets = 3*time.Second, []string{"one", "minority"}
		checked(t, o, "")
		o = appends(646872750+i, 5, "kill")
		o.Faults.Kill.Targets = []string{"one", "minority-third", "minority"}
		serializable(t, o, "--strategy raft")
	}
}

func TestBatchingKeepsServerMessagesBelowFourAnOperation(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	for _, reads := range []string{"index", "lease", "log"} {
		o := registers(1, 5, 300)
		o.TimeLimit = 3 * time.Second
		if _, out := checked(t, o, "--read "+reads); *out.Results.Net.Servers.MsgsPerOp >= 4 {
			t.Errorf("--read %s: %v server messages an operation, want fewer than 4", reads, *out.Results.Net.Servers.MsgsPerOp)
		}
	}
}

func TestLinKVIsLinearizableWhileMembersComeAndGo(t *testing.T) {
	t.Parallel()
	for seed := range testscale.Seeds(1, 1, 2) {
		for _, c := range []struct {
			nodes    int
			strategy string
			faults   []string
		}{
			{5, "", []string{"membership", "partition"}},
			{3, "--data simulated", []string{"membership", "loss", "kill"}},
			{5, "--data simulated", []string{"membership", "partition", "loss", "duplicate", "reorder", "pause", "kill"}},
		} {
			o := registers(seed, c.nodes, 50, c.faults...)
			o.NemesisInterval = 3 * time.Second
			checked(t, o, c.strategy)
		}
	}
}

// In this seed, a restarted replica must not count votes among the members from two changes earlier. If it does, two
// leaders commit different entries, and the messages with which they try to agree double every 10 ms.
func TestARestartedReplicaKnowsTheMembersOfTheLastChange(t *testing.T) {
	t.Parallel()
	o := registers(187, 5, 50, "membership", "partition", "loss", "duplicate", "reorder", "pause", "kill")
	o.NemesisInterval, o.TimeLimit = 3*time.Second, 20*time.Second
	if _, out := checked(t, o, "--data simulated"); out.Results.Net.Servers.MsgCount > 20_000 {
		t.Errorf("%d messages", out.Results.Net.Servers.MsgCount)
	}
}

func TestReportNamesTheNodesLatencyIfVotesArriveTooLate(t *testing.T) {
	for strategy, want := range map[string]bool{"": true, "--data simulated": true, "--latency 200ms": false} {
		o := registers(1, 3, 5)
		o.LatencyMs = 200
		warnings := eddytest.Simulation(t, o, strategy).Show(nil).Meta.Actors
		if strings.Contains(fmt.Sprint(warnings), "--latency") != want {
			t.Errorf("with %q, the warnings are %q", strategy, warnings)
		}
	}
}
