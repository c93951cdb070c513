package services

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/internal/services/txn"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/strategies"
	"eddy/internal/test/testscale"
	"eddy/kafka"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

// durable lists the services and strategies that keep acknowledged data on disk.
var durable = eddytest.WithStrategies(func(r strategies.Row) bool { return r.Durable && r.Claims(setting.NetworkFaults) }, []eddytest.StrategyCase{
	{"pn-counter", "--topology mesh"},
	{"pn-counter", "--strategy seq-kv --write behind"},
	{"g-counter", "--strategy seq-kv --write behind --read owners"},
	{"unique-ids", "--strategy snowflake"},
	{"g-set", "--strategy origin --ack cumulative"},
	{"g-set", "--strategy batch --topology clusters:3"},
	{"g-set", "--strategy paced"},
	{"kafka", "--acks all"},
	{"txn-rw-register", ""},
	{"lin-kv", ""},
	{"txn-list-append", "--strategy raft"},
	{"lock", ""},
})

// killed returns the options of a run in which all nodes, or a majority, are repeatedly killed at the same time. Its
// other faults include full, slow and failing disks.
func killed(workload string, seed uint64) testbench.Options {
	o := eddytest.FaultyOptions(workload, seed, "kill", "disk", "partition", "loss", "duplicate", "reorder", "pause")
	o.Faults.Kill.Targets = []string{"all", "majority"}
	return asPromised(o)
}

// asPromised adjusts the options so that the run is checked against the guarantees that the service gives under kills.
func asPromised(o testbench.Options) testbench.Options {
	if o.Workload == "txn-rw-register" {
		// These models detect few lost writes; see package txn.
		o.ConsistencyModels = []string{"read-committed", "read-atomic"}
	}
	return o
}

func TestKillOfAllNodesLosesNothingThatIsOnADisk(t *testing.T) {
	t.Parallel()
	for _, s := range testscale.Cases(durable, 6) {
		t.Run(s.Workload+" "+s.Strategy, func(t *testing.T) {
			valid, lost := 0, int64(0)
			few := testscale.Size(1, 1, 3, 16)
			// For some services most runs are vacuous, so try more seeds if necessary.
			for seed := uint64(0); seed < few || (valid == 0 || lost == 0) && seed < 40; seed++ {
				out := eddytest.Simulation(t, killed(s.Workload, seed), s.Strategy+" --data simulated").Run()
				switch {
				case out.Results.Valid == checker.Valid:
					valid++
				// Without witnesses or problems, the nodes were merely down for too long to reach a verdict.
				case len(out.Results.Witnesses) > 0 || len(out.Results.Problems) > 0:
					t.Errorf("seed %d: %s, %+v, %+v", seed, sim.Failure(&out), out.Results.Witnesses, out.Results.Problems)
				}
				lost += out.Run.Net.Harm.LostWithNode
			}
			if valid == 0 || lost == 0 {
				t.Errorf("%d runs were valid, and %d messages were lost with their nodes", valid, lost)
			}
		})
	}
}

// A journal delays replies by one sync, but adds no messages to an operation. With write-behind, each node reads and
// writes the mark of its history once, which takes four messages.
func TestJournalsCostNoMessages(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	for _, s := range durable {
		perOp := func(data string) (sum float64) {
			for seed := range uint64(3) {
				o := testbench.Defaults(eddy.Workloads)
				o.Workload, o.Seed, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Recovery = s.Workload, seed, 5, "2n", 100, 5*time.Second, time.Second
				out := eddytest.Simulation(t, o, s.Strategy+data).Run()
				servers, share := out.Results.Net.Servers, 1.0
				if data != "" && strings.Contains(s.Strategy, "--write behind") {
					share -= float64(4*o.NodeCount) / float64(servers.MsgCount)
				}
				sum += share * float64(*servers.MsgsPerOp) / 3
			}
			return sum
		}
		without, with := perOp(""), perOp(" --data simulated")
		t.Logf("%s %s: %.3f messages per operation, with --data %.3f", s.Workload, s.Strategy, without, with)
		if with > 1.05*without+0.01 {
			t.Errorf("%s %s: %.3f messages per operation, with --data %.3f", s.Workload, s.Strategy, without, with)
		}
	}
}

// In these seeds, an owner is killed after it has appended a message that another node forwarded. The same message is
// then forwarded to its next incarnation.
func TestForwardedMessageIsAppendedOnceThoughItsOwnerIsKilled(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{359175962, 672681388} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Seed, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Recovery = "kafka", seed, 5, "2n", 50, 15*time.Second, 20*time.Second
		o.Nemesis, o.NemesisInterval = []string{"disk", "kill", "partition", "loss", "duplicate", "reorder", "pause"}, 3*time.Second
		if out := eddytest.Simulation(t, o, "--strategy owner --data simulated").Run(); out.Results.Valid != checker.Valid {
			t.Errorf("seed %d: %s, %+v", seed, sim.Failure(&out), out.Results.Witnesses)
		}
	}
}

// A reader that stays within the retention limit misses nothing. This holds even on nodes that were killed and whose
// disks hold different parts of a log than the other nodes have retained; seed 25 checks that a poll of such a node
// skips no entries. In a few seeds no send succeeds, because the owners of both keys are down or have no working disk
// whenever a client sends a request.
func TestRetentionLosesNothingToReadersThatKeepUp(t *testing.T) {
	t.Parallel()
	for strategy, faults := range map[string][]string{
		"--data simulated":                      {"kill", "disk"},
		"--data simulated --strategy owner":     {"kill", "disk"},
		"--strategy cas --chunk-bytes 500":      {"kill"},
		"--strategy fallback --chunk-bytes 500": {"kill"},
	} {
		vacuous, seeds := uint64(0), testscale.Seeds(1, 1, 2)
		for i := range seeds {
			seed := 25 + i
			o := testbench.Defaults(eddy.Workloads)
			o.Workload, o.Seed, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Recovery = "kafka", seed, 5, "2n", 100, 20*time.Second, 20*time.Second
			o.Nemesis, o.NemesisInterval = append(faults, "partition", "loss", "duplicate", "reorder", "pause"), 3*time.Second
			o.Operations.KeyCount, o.Operations.MaxWritesPerKey = 2, 100_000
			out := eddytest.Simulation(t, o, strategy+" --retention 300").Run()
			switch {
			case out.Results.Valid == checker.Valid:
			case sim.Vacuous(&out):
				vacuous++
			default:
				t.Errorf("%s, seed %d: %s, %+v", strategy, seed, sim.Failure(&out), out.Results.Witnesses)
			}
		}
		if vacuous > 1+seeds/20 {
			t.Errorf("%s: no send succeeded in %d of %d runs", strategy, vacuous, seeds)
		}
	}
}

// In these seeds, a node is killed before a value has reached its disk. Another node, which is also killed, must not
// assume that the first node has the value merely because it received the value from that node.
func TestValueThatAPeersDiskLostIsGivenBack(t *testing.T) {
	t.Parallel()
	for _, seed := range []uint64{271058058, 374876775} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Seed, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.Recovery = "broadcast", seed, 5, "2n", 20, 15*time.Second, 20*time.Second
		o.Nemesis, o.NemesisInterval = []string{"disk", "kill", "partition", "loss", "duplicate", "reorder", "pause"}, 3*time.Second
		if out := eddytest.Simulation(t, o, "--strategy paced --data simulated").Run(); out.Results.Valid != checker.Valid {
			t.Errorf("seed %d: %s, %+v", seed, sim.Failure(&out), out.Results.Witnesses)
		}
	}
}

// Nodes that all restart together need only a few messages to agree on what each of them has.
func TestRestartOfAllNodesCostsFewMessages(t *testing.T) {
	t.Parallel()
	o := journal.Options{Dir: "simulated"}
	for _, s := range []struct {
		name    string
		service node.Service
		write   string
		perPair int // kafka's nodes also compare their histories
	}{
		{"kafka", kafka.Service(kafka.Config{Journal: o}), `"type":"send","key":"%d","msg":%d`, 8},
		{"kafka owner", kafka.Service(kafka.Config{Strategy: kafka.Owner, Journal: o}), `"type":"send","key":"%d","msg":%d`, 9},
		{"txn-rw-register", txn.Service(txn.Config{Journal: o}), `"type":"txn","txn":[["w",%d,%d]]`, 8},
	} {
		c := nodetest.Empty(t, 1, s.service)
		c.IDs = []string{"n0", "n1", "n2"}
		c.StartAll()
		for i := range 1000 {
			c.Must(c.IDs[i%3], fmt.Sprintf(s.write, i%100, i))
		}
		c.Run(2 * time.Second)
		for _, id := range c.IDs {
			c.Kill(id)
		}
		c.StartAll()
		before := c.Sent
		c.Run(20 * time.Second)
		sent := c.Sent - before
		t.Logf("%s: %d messages", s.name, sent)
		if pairs := 6; sent == 0 || sent > s.perPair*pairs {
			t.Errorf("%s: %d messages between three nodes after the restart", s.name, sent)
		}
	}
}

// breakable lists the services whose journal options a test can set.
var breakable = []struct {
	workload string
	service  func(journal.Options) node.Service
}{
	{"g-counter", func(o journal.Options) node.Service { return counter.GCounter(counter.Config{Journal: o}) }},
	{"broadcast", func(o journal.Options) node.Service { return gossip.Broadcast(gossip.Config{Journal: o}) }},
	{"g-set", func(o journal.Options) node.Service {
		return gossip.GSet(gossip.Config{Dissemination: gossip.Paced, Journal: o})
	}},
	{"kafka", func(o journal.Options) node.Service { return kafka.Service(kafka.Config{Journal: o}) }},
	{"pn-counter", func(o journal.Options) node.Service {
		return counter.PNCounter(counter.Config{Strategy: counter.Store, Write: counter.Behind, Journal: o})
	}},
}

// The snapshot threshold is so low that the journals are replaced many times.
func TestJournalsAreReplacedWithoutLoss(t *testing.T) {
	t.Parallel()
	for _, s := range breakable {
		for seed := range testscale.Sweep(1, 1, 2, 6) {
			run := eddytest.Simulation(t, killed(s.workload, seed), "--data simulated")
			run.Actors.Service = s.service(journal.Options{Dir: "simulated", SyncLatency: 5 * time.Millisecond, SnapshotBytes: 200})
			if out := run.Run(); len(out.Results.Witnesses) > 0 || len(out.Run.Problems) > 0 {
				t.Errorf("%s, seed %d: %s, %+v, %+v", s.workload, seed, sim.Failure(&out), out.Results.Witnesses, out.Run.Problems)
			}
		}
	}
}

// A flipped bit never results in a wrong value. A node that detects one does not start, and reports the position of
// the damage.
func TestFlippedBitsOnDisksEndNodesAndChangeNoValue(t *testing.T) {
	t.Parallel()
	rejected := 0
	for _, s := range testscale.Cases(durable, 6) {
		for seed := range testscale.Sweep(1, 1, 3, 16) {
			o := eddytest.FaultyOptions(s.Workload, seed, "kill", "disk")
			o.Faults.Disk.Harms, o.Faults.Kill.Targets = []string{"flip"}, []string{"one", "minority"}
			out := eddytest.Simulation(t, asPromised(o), s.Strategy+" --data simulated").Run()
			if len(out.Results.Witnesses) > 0 && len(out.Results.Problems) == 0 {
				t.Errorf("%s %s, seed %d: %+v", s.Workload, s.Strategy, seed, out.Results.Witnesses)
			}
			for _, p := range out.Results.Problems {
				if strings.Contains(p.Text, "the simulated disk is") {
					rejected++
				}
			}
		}
	}
	if rejected == 0 {
		t.Error("no node refused to start")
	}
}
