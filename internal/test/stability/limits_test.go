//go:build check

package stability

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv"
	"eddy/internal/test/testscale"
	"eddy/kafka/raft"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/checker"
	kafkaworkload "eddy/workload/kafka"
	"eddy/workload/linkv"
)

// drawAtLimits returns the options of a small run with disk faults, requests that name many keys, and in half of the
// runs a limited bandwidth.
func drawAtLimits(r *rand.Rand, seed uint64, load workload.Workload) testbench.Options {
	o := testbench.Defaults(workload.Workloads{load})
	o.Seed, o.SameWorld, o.NoActorChecks = seed, true, true
	o.NodeCount, o.Concurrency = 2+r.IntN(4), "4n"
	o.Rate, o.TimeLimit = logUniform(r, 20, 150), 4*time.Second
	o.LatencyMs, o.LatencyDist = int64(logUniform(r, 2, 30)), pick(r, network.Uniform, network.Exponential)
	o.Nemesis, o.NemesisInterval = append(drawFaults(r), nemesis.FaultDisk), time.Second
	o.Nemesis = slices.DeleteFunc(o.Nemesis, func(fault string) bool { return fault == nemesis.FaultLatency })
	o.Faults.Disk.Slowdown = pick(r, 100.0, 2000) // a slow disk, or a stalled one
	o.Operations.KeyCount = pick(r, o.Operations.KeyCount, 30)
	if r.IntN(2) == 0 {
		o.Bandwidth = int64(logUniform(r, 30e3, 1e6))
	}
	return o
}

func atLimitsRuns() uint64 {
	if *runs > 0 {
		return *runs
	}
	return testscale.Size(20, 20, 48, 300)
}

func TestRunsAtTheLimitsAreValidAndFallSilent(t *testing.T) {
	for i := range atLimitsRuns() {
		seed := testscale.Offset() + 1 + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkAtLimits(t, seed) })
	}
}

// In this run, a window holds five values, and a restarted node is missing hundreds.
func TestFullWindowDoesNotWaitForDelayedAcknowledgements(t *testing.T) { checkAtLimits(t, 840227) }

// In these runs, the journal's queue holds one or two records, and a message has five or seven.
func TestMessagesThatOverflowTheJournalTakeOneRetransmission(t *testing.T) {
	for _, seed := range []uint64{2410087, 2410127} {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkAtLimits(t, seed) })
	}
}

func checkAtLimits(t *testing.T, seed uint64) {
	t.Log(limits.Shrink(t, seed))
	r, strategies := rand.New(rand.NewPCG(seed, 0)), slices.Concat(routed, fixed)
	s := scenario{strategy: strategies[seed%uint64(len(strategies))]}
	// Small batches and windows need a message for each value, and one to acknowledge it.
	s.perRequest = max(s.perRequest, 15)
	var load workload.Workload
	s.service, load = s.start(r, true)
	s.options = drawAtLimits(r, seed, load)
	s.options.Recovery = settleTime + s.retransmissionTime() + silence
	check(t, s)
}

// retransmissionTime returns how much longer the batch strategy may take to catch up if the values of one message can
// overflow the journal's queue. The receiver then keeps the values, but acknowledges only their retransmission, so a
// link moves one window per timeout. The usual queue holds thousands of messages.
func (s scenario) retransmissionTime() time.Duration {
	const valueBytes, timeout = 64 + len("999"), 1750 * time.Millisecond // see cost in package relay, and --retry
	window := limits.CumulativeBytes.Get()/valueBytes + 1
	if !strings.HasPrefix(s.name, "batch") || window <= limits.JournalQueue.Get() {
		return 0
	}
	values := int(s.options.Rate*s.options.TimeLimit.Seconds()) / 2 // The other operations are reads.
	return time.Duration(values/window+1) * timeout
}

// Raft never falls silent, so its runs only have to be valid.
func TestRaftAtTheLimitsIsValid(t *testing.T) {
	for i := range atLimitsRuns() / 4 {
		seed := testscale.Offset() + 1 + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Log(limits.Shrink(t, seed))
			r := rand.New(rand.NewPCG(seed, 0))
			var service node.Service
			var load workload.Workload
			if seed%2 == 0 {
				service, load = kv.Service(kv.Config{Data: "simulated", SnapshotBehind: 1, Read: pick(r, kv.ReadIndex, kv.ReadLog)}), linkv.New()
			} else {
				service, load = raft.Service(raft.Config{Raft: kv.Config{Data: "simulated", SnapshotBehind: 1}}), kafkaworkload.New()
			}
			o := drawAtLimits(r, seed, load)
			if err := o.Validate(); err != nil {
				t.Fatal(err)
			}
			simulation := sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}
			out := sim.Run(o, simulation.Config(nil))
			if out.Err != nil || out.Results.Valid != checker.Valid && !sim.Vacuous(&out) {
				t.Errorf("%v: error %v, results %.600s", scenario{options: o}, out.Err, fmt.Sprintf("%+v %+v", out.Results.Problems, out.Results.Workload))
			}
		})
	}
}
