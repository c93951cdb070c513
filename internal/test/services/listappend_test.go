package services

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/services/txn/serial"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/internal/workloadkit/txn"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// appends returns the options of a txn-list-append run that is checked for strict serializability.
func appends(seed uint64, nodes int, faults ...string) testbench.Options {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.NodeCount, o.Concurrency = "txn-list-append", seed, nodes, "4n"
	o.Rate, o.TimeLimit, o.ConsistencyModels = 50, 15*time.Second, []string{"strict-serializable"}
	o.LatencyMs, o.LatencyDist = 10, "exponential"
	o.Nemesis, o.NemesisInterval = faults, 3*time.Second
	return o
}

// serializable executes a run and fails the test unless it is valid.
func serializable(t *testing.T, o testbench.Options, strategy string) testbench.Outcome {
	t.Helper()
	s := eddytest.Simulation(t, o, strategy)
	out := s.Run()
	if out.Err != nil {
		t.Fatalf("%s: %v", s.Command(), out.Err)
	}
	if out.Results.Valid != checker.Valid || len(out.Run.Problems) > 0 || out.Run.Storm.Text != "" {
		var page bytes.Buffer
		_ = report.Terminal(&page, out.Results, out.Meta)
		t.Errorf("%s: want a valid run without problems or a storm, got:\n%s", s.Command(), &page)
	}
	return out
}

func TestListsAreStrictlySerializableThroughEveryFault(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	spared := []string{"partition", "loss", "duplicate", "reorder", "pause"}
	all := append(slices.Clone(spared), "kill", "skew")
	for _, c := range []struct {
		strategy string
		faults   []string
	}{
		{"--strategy raft", spared},
		{"--strategy raft --read log", spared},
		{"--strategy raft --data simulated --disk-latency 2ms --snapshot-every 40 --snapshot-behind 10", all},
		{"--strategy chunks", all},
		{"--strategy chunks --chunk-bytes 100 --cache-chunks 16 --pause 5ms --retry 30ms", all},
	} {
		t.Run(c.strategy, func(t *testing.T) {
			for seed := range testscale.Sweep(1, 1, 2, 4) {
				o := appends(seed, 3+2*int(seed%2), c.faults...)
				o.LatencyMs = 1 + 10*int64(seed%3)
				if strings.Contains(c.strategy, "--data") {
					o.TimeLimit *= 2 // With kills, the faults may leave Raft without a majority for most of 15 s.
				}
				serializable(t, o, c.strategy)
			}
		})
	}
}

func TestListsAreServedWithoutFaultsAndThroughPartitions(t *testing.T) {
	t.Parallel()
	eddytest.Long(t)
	for _, c := range []struct {
		strategy string
		faults   []string
		least    float64
	}{
		{"raft", nil, 1}, {"raft", []string{"partition"}, 0.7},
		{"chunks", []string{"partition"}, 1}, // partitions never cut off a store
	} {
		o := appends(1, 5, c.faults...)
		o.TimeLimit = 10 * time.Second
		if out := serializable(t, o, "--strategy "+c.strategy); float64(out.Results.Availability.OKFraction) < c.least {
			t.Errorf("%s, faults %v: ok fraction %v, want %v", c.strategy, c.faults, out.Results.Availability.OKFraction, c.least)
		}
	}
}

// With constant latencies, a node that started its next commit immediately after the previous one would starve all
// other nodes.
func TestEveryNodeCommits(t *testing.T) {
	t.Parallel()
	o := appends(1, 5)
	o.LatencyDist, o.Rate, o.Concurrency = "constant", 100, "10n"
	out := serializable(t, o, "--strategy chunks")
	if f := out.Results.Availability.OKFraction; f != 1 {
		t.Errorf("ok fraction %v", f)
	}
	if metric := float64(*out.Results.Net.Servers.MsgsPerOp); metric > 4 {
		t.Errorf("%.2f server messages an operation, want at most 4", metric)
	}
}

// Each deliberate bug must be detected, through an anomaly that it is known to cause.
func TestMistakesInTransactionsAreFoundByName(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	realtime := []string{"G-single-item-realtime", "G-nonadjacent-item-realtime"}
	torn := []string{"G-single-item", "G-nonadjacent-item", "G1c", "G2-item"}
	for _, c := range []struct {
		strategy serial.Strategy
		bug      serial.Bug
		names    []string
	}{
		{serial.Raft, serial.StaleRead, realtime},
		{serial.Chunks, serial.StaleRead, realtime},
		{serial.Raft, serial.Interleaved, torn},
		{serial.Chunks, serial.BlindRoot, []string{"incompatible-order", "lost-update"}},
	} {
		t.Run(string(c.strategy)+" "+string(c.bug), func(t *testing.T) {
			s := eddytest.Simulation(t, appends(1, 3), "")
			s.Actors.Service = serial.Service(serial.Config{Strategy: c.strategy, Bug: c.bug})
			var found []string
			for seed := range uint64(5) {
				out := s.Seeded(seed).Run()
				w := out.Results.Workload.(*txn.Results)
				if w.Valid == checker.Invalid && slices.ContainsFunc(w.AnomalyTypes, func(name string) bool { return slices.Contains(c.names, name) }) {
					t.Logf("seed %d: %v", seed, w.AnomalyTypes)
					return
				}
				found = append(found, w.AnomalyTypes...)
			}
			t.Errorf("five seeds show %v, not one of %v", found, c.names)
		})
	}
}
