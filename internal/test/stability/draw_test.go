//go:build check

package stability

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/network"
	"eddy/internal/test/strategies"
	"eddy/kafka"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/broadcast"
	counterworkload "eddy/workload/counter"
	"eddy/workload/gset"
	kafkaworkload "eddy/workload/kafka"
)

// strategy is a service with its configuration, and the part of the space in which it is meant to work.
type strategy struct {
	name   string
	config any // a gossip.Config, counter.Config or kafka.Config

	maxNodes     int
	maxLatencyMs int64
	// In one second, the cluster may send perNode messages for each node. A strategy that does not batch may also send
	// perRequest messages for each node and each request per second.
	perNode, perRequest float64
}

// routed lists the strategies that have a router. They get two thirds of the runs.
var routed = []strategy{
	{"paced", gossip.Config{Dissemination: gossip.Paced}, 256, 2500, 50, 0},
	{"paced, target", gossip.Config{Dissemination: gossip.Paced, LatencyTarget: 560 * time.Millisecond}, 256, 2500, 50, 0},
	{"paced, slow", gossip.Config{Dissemination: gossip.Paced, Interval: 1500 * time.Millisecond}, 256, 2500, 50, 0},
	{"paced, clusters", gossip.Config{Dissemination: gossip.Paced, Topology: "clusters:8"}, 256, 2500, 50, 0},
	{"crdt", counter.Config{}, 256, 2500, 50, 0},
	{"crdt, fast", counter.Config{Interval: 300 * time.Millisecond}, 128, 2500, 50, 0},
}

// fixed lists further configurations. Those in which all pairs of nodes exchange messages are linear only in the number
// of pairs, and get small clusters. Those that reply only after several round trips get latencies at which they can do
// so before the request times out.
var fixed = []strategy{
	{"batch", gossip.Config{}, 256, 2500, 15, 0.5},
	{"batch, clusters", gossip.Config{Topology: "clusters:8"}, 128, 2500, 25, 0.5},
	{"flood", gossip.Config{Dissemination: gossip.Flood}, 16, 2500, 15, 25},
	{"origin", gossip.Config{Dissemination: gossip.Origin}, 16, 2500, 15, 15},
	{"detour", gossip.Config{Dissemination: gossip.Detour, Ack: gossip.AckCumulative}, 16, 2500, 50, 5},
	{"crdt, mesh", counter.Config{Topology: counter.Mesh}, 16, 2500, 150, 0},
	{"seq-kv", counter.Config{Strategy: counter.Store}, 16, 100, 50, 5},
	{"seq-kv, behind", counter.Config{Strategy: counter.Store, Write: counter.Behind}, 16, 100, 50, 5},
	{"seq-kv, owners", counter.Config{Strategy: counter.Store, Read: counter.FromOwners, Patience: 3 * time.Second}, 16, 100, 50, 5},
	{"leaderless", kafka.Config{}, 16, 2500, 200, 0},
	{"leaderless, acks", kafka.Config{Acks: kafka.AcksAll}, 8, 300, 50, 15},
	{"owner", kafka.Config{Strategy: kafka.Owner}, 16, 300, 50, 5},
	{"cas", kafka.Config{Strategy: kafka.CAS}, 16, 100, 50, 10},
	{"fallback", kafka.Config{Strategy: kafka.Fallback}, 16, 100, 50, 10},
}

// strategyOf returns the limits of a row in a strategy table. A row makes no claim about its cost, so it gets a small
// cluster, in which it may send as many messages as the most expensive configurations above.
func strategyOf(row strategies.Row) strategy {
	s := strategy{row.Name, row.Config, 16, 2500, 200, 25}
	if i := slices.IndexFunc(fixed, func(f strategy) bool { return f.name == row.Name }); i >= 0 {
		s.maxLatencyMs = fixed[i].maxLatencyMs
	}
	return s
}

// scenario is one drawn run.
type scenario struct {
	strategy
	service node.Service
	options testbench.Options
}

// handshakeMessages is what a node sends to a peer when either of them starts, or a partition between them ends. kafka
// sends its position, its own history, all histories that it knows, and its promise. Gossip sends a hello, and the
// queries and values of a comparison. Each also replies to the same from the peer.
const handshakeMessages = 8

// overtakenMessages is what a busy leaderless node sends to a peer in one second if its batches overtake each other. In
// each window of 100 ms, it sends a batch, and about one message that reports or fills a gap.
const overtakenMessages = 2 * 10

// overtakingLatencyMs is the mean latency, two windows, below which too few batches are overtaken to matter.
const overtakingLatencyMs = 200

// maxPerSecond returns how many messages the cluster may send in one second.
func (s scenario) maxPerSecond() int {
	nodes := float64(s.options.NodeCount)
	perNode := s.perNode + s.perRequest*s.options.Rate
	// These have a link to every peer. Unlike plain leaderless, they have a perNode that does not allow for those links.
	if slices.Contains([]string{"owner", "origin", "detour", "leaderless, acks"}, s.name) {
		perNode += handshakeMessages * (nodes - 1)
	}
	if s.name == "leaderless" && s.options.LatencyDist != network.Constant && s.options.LatencyMs >= overtakingLatencyMs {
		perNode = max(perNode, overtakenMessages*(nodes-1))
	}
	return int(nodes * perNode)
}

// watchdogTimeout is the time without a reply after which a kafka node takes a peer to be absent.
const watchdogTimeout = 2 * time.Second

// hasFalseAbsences reports whether the run is of leaderless kafka, and its round trips can reach the watchdogTimeout.
func (s scenario) hasFalseAbsences() bool {
	roundTrip := 2 * time.Duration(s.options.LatencyMs) * time.Millisecond
	if s.options.LatencyDist != network.Constant {
		roundTrip *= 2 // This is the maximum of uniform latencies. One exponential round trip in eleven takes longer.
	}
	return s.name == "leaderless" && roundTrip >= watchdogTimeout
}

// allowingFalseAbsences extends the recovery by the limit that docs/kafka.md states for slow networks. After the last
// write, a node may take each peer to be absent once, and each transfer that follows may cause the next absence.
func (s scenario) allowingFalseAbsences() scenario {
	const transferLatencies = 5 // want, ask, has, sent, and the acknowledgement
	latency := time.Duration(s.options.LatencyMs) * time.Millisecond
	if s.hasFalseAbsences() {
		s.options.Recovery += time.Duration(s.options.NodeCount-1) * (watchdogTimeout + transferLatencies*latency)
	}
	return s
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// logUniform returns a number from low to high, whose logarithm is uniformly distributed. One draw in ten is high.
func logUniform(r *rand.Rand, low, high float64) float64 {
	return math.Round(low * math.Pow(high/low, min(r.Float64()/0.9, 1)))
}

func draw(seed uint64) scenario {
	r := rand.New(rand.NewPCG(seed, 0))
	return drawFor(pick(r, pick(r, routed, routed, fixed)...), r, seed, true)
}

// drawFor draws a run of a strategy. kills reports whether the strategy can survive them.
func drawFor(chosen strategy, r *rand.Rand, seed uint64, kills bool) scenario {
	s := scenario{strategy: chosen}
	faults := slices.DeleteFunc(drawFaults(r), func(fault string) bool { return fault == nemesis.FaultKill && !kills })
	service, load := s.start(r, slices.Contains(faults, nemesis.FaultKill))

	o := testbench.Defaults(workload.Workloads{load})
	o.Seed, o.SameWorld, o.NoActorChecks = seed, true, true
	o.NodeCount = int(logUniform(r, 2, float64(s.maxNodes)))
	o.Rate, o.TimeLimit = logUniform(r, 3, 100), pick(r, 5*time.Second, 10*time.Second, 15*time.Second)
	o.LatencyDist = pick(r, network.Distributions()...)
	if r.IntN(10) > 0 {
		o.LatencyMs = int64(logUniform(r, 20, float64(s.maxLatencyMs)))
	} else {
		o.LatencyDist = network.Constant
		faults = slices.DeleteFunc(faults, func(fault string) bool { return fault == nemesis.FaultLatency })
	}
	latency := time.Duration(o.LatencyMs) * time.Millisecond
	if slices.Contains(faults, nemesis.FaultLatency) {
		latency *= 10 // the fault's factor; its messages are still in flight, and block others, after it has ended
	}
	o.Recovery = settleTime + settleLatencies*latency + silence
	if latency > 250*time.Millisecond {
		o.ClientTimeout = 20 * latency // a request waits behind the messages that are in flight to its node
	}
	o.Nemesis, o.NemesisInterval = faults, pick(r, 2*time.Second, 5*time.Second)
	o.Faults.Partition.Shapes = nemesis.AllShapes()
	o.Stalls = pick(r, "off", "on")
	if r.IntN(3) == 0 {
		capacity, overflow := pick(r, 1, 2, 16), pick(r, "reject", "drop-newest", "drop-oldest")
		if r.IntN(4) == 0 {
			overflow = "grow"
		}
		o.Overrides = []string{fmt.Sprintf("**:mailbox=%d,overflow=%s", capacity, overflow)}
	}
	s.service, s.options = service, o
	return s
}

// drawFaults returns no faults for about a third of the runs.
func drawFaults(r *rand.Rand) (faults []string) {
	if r.IntN(3) == 0 {
		return nil
	}
	for _, fault := range []string{"partition", "loss", "duplicate", "reorder", "latency", "pause", "skew", "kill"} {
		if r.IntN(5) < 2 {
			faults = append(faults, fault)
		}
	}
	return faults
}

// start returns the strategy's service and a workload for it. If durable is true, the service survives kills.
func (s strategy) start(r *rand.Rand, durable bool) (node.Service, workload.Workload) {
	var disk journal.Options
	if durable {
		disk.Dir = "simulated"
	}
	switch c := s.config.(type) {
	case gossip.Config:
		c.Journal = disk
		if r.IntN(3) == 0 {
			return gossip.GSet(c), gset.New()
		}
		return gossip.Broadcast(c), broadcast.New()
	case counter.Config:
		if c.Strategy != counter.Store || c.Write == counter.Behind {
			c.Journal = disk
		}
		return counter.PNCounter(c), counterworkload.PN()
	case kafka.Config:
		if c.Strategy != kafka.CAS && c.Strategy != kafka.Fallback {
			c.Journal = disk
		}
		return kafka.Service(c), kafkaworkload.New()
	}
	panic("unknown type of configuration in strategy " + s.name)
}

func (s scenario) String() string {
	o := &s.options
	return fmt.Sprintf("%s (%s), %d nodes, rate %v for %v, latency %d ms %s, faults %v, stalls %s, actors %v, bandwidth %d",
		o.Workload, s.name, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs, o.LatencyDist, o.Nemesis, o.Stalls, o.Overrides, o.Bandwidth)
}
