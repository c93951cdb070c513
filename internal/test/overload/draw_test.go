//go:build check

package overload

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/cluster/network"
	"eddy/internal/test/inputs"
	"eddy/testbench"
	"eddy/workload"
)

// subject is a service with its strategy, or a starter.
type subject struct {
	workload string
	flags    string // "starter" for a starter
	actors   string // those that may be the slowest, apart from stdout
	// interval holds the flags that set how often the service sends to each peer. Their defaults are too short for slow
	// actors, which could not even handle those messages.
	interval string
}

const (
	starter = "starter"
	raft    = "--batch"
)

var subjects = []subject{
	{"unique-ids", "", "ids", ""},
	{"broadcast", "--strategy paced", "gossip gossip/link/*", "--interval"},
	{"broadcast", "--strategy batch", "gossip gossip/link/*", "--interval --leaf-interval"},
	{"broadcast", "--strategy flood", "gossip", ""}, // Slow links would only defer work, which hides the capacity.
	{"g-set", "", "gossip gossip/link/*", "--interval --leaf-interval"},
	{"g-counter", "--strategy crdt", "counter", ""},
	{"pn-counter", "--strategy seq-kv", "counter rpc", ""},
	{"kafka", "--strategy leaderless", "kafka kafka/link/*", "--window"},
	{"kafka", "--strategy owner", "kafka kafka/link/*", "--window"},
	{"kafka", "--strategy cas", "kafka rpc", ""},
	{"kafka", "--strategy raft", "kafka replica", raft},
	{"lin-kv", "", "replica", raft},
	{"lock", "", "locks replica", raft},
	{"txn-rw-register", "", "txn", "--interval"},
	{"txn-list-append", "--strategy raft", "replica", raft},
	{"txn-list-append", "--strategy chunks", "transactor rpc", ""},
	{"unique-ids", starter, "ids", ""},
	{"broadcast", starter, "set set/link/*", ""},
	{"g-set", starter, "set", ""},
	{"g-counter", starter, "counter", ""},
	{"kafka", starter, "handlers broker rpc", ""},
	{"lin-kv", starter, "handlers rpc", ""},
	{"txn-rw-register", starter, "store", ""},
	{"echo", "", "echo", ""},
	{"echo", starter, "handlers", ""},
}

// usesRaft reports whether the subject is a service on Raft.
func (s subject) usesRaft() bool {
	isDefault := s.flags == "" && slices.Contains([]string{"lin-kv", "lock", "txn-list-append"}, s.workload)
	return isDefault || strings.Contains(s.flags, "--strategy raft")
}

// scenario is one run.
type scenario struct {
	subject
	seed         uint64
	nodes        int
	latencyMs    int64
	distribution network.Distribution
	serviceTime  time.Duration // applies to every actor, unless an override changes it
	overrides    []string
	load         float64 // as a multiple of the capacity
	fault        string  // an action that lasts for one timeout of the overload; may be empty
	repair       string  // the action that ends it
}

func (s scenario) String() string {
	return fmt.Sprintf("%s %s, %d nodes, latency %d ms %s, service time %v %v, load %.1f, fault %q",
		s.workload, s.flags, s.nodes, s.latencyMs, s.distribution, s.serviceTime, s.overrides, s.load, s.fault)
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// logUniform returns a number from low to high, whose logarithm is uniformly distributed. One draw in ten is high.
func logUniform(r *rand.Rand, low, high float64) float64 {
	return low * math.Pow(high/low, min(r.Float64()/0.9, 1))
}

func draw(seed uint64) scenario {
	r := rand.New(rand.NewPCG(seed, 0))
	s := scenario{subject: pick(r, subjects...), seed: seed, nodes: 1 + r.IntN(9), load: logUniform(r, 0.5, 10)}
	s.latencyMs, s.distribution = pick[int64](r, 0, 2, 10, 30), pick(r, network.Distributions()...)
	switch s.flags {
	case "--strategy flood": // It sends a message for each value and pair of nodes.
		s.nodes = min(s.nodes, 4)
	case "--strategy cas": // Each node reads what all others wrote. In a larger cluster, that outlasts the overload.
		s.nodes = min(s.nodes, 5)
	case "--strategy chunks": // Otherwise some nodes lose the race for the root until they time out, at any load.
		s.nodes, s.latencyMs = min(s.nodes, 2), min(s.latencyMs, 2)
	}
	if s.latencyMs == 0 {
		s.distribution = network.Constant
	}
	// The slowest actor limits the cluster to some hundred requests per second, which keeps the runs cheap.
	millis := 5 + s.nodes
	switch {
	case s.workload == "lin-kv": // Its clients wait for only a second.
		millis = 1
	case s.interval == raft: // The leader limits the cluster.
		millis = 3 - s.nodes/6
	}
	slowest := time.Duration(logUniform(r, 1, 2) * float64(millis) * float64(time.Millisecond)).Round(100 * time.Microsecond)
	switch interval := (4 * time.Duration(s.nodes) * slowest).Round(time.Millisecond); s.interval {
	case "":
	case raft:
		s.flags += fmt.Sprintf(" --batch %v --latency %v", interval, max(interval, 50*time.Millisecond))
	default:
		for name := range strings.FieldsSeq(s.interval) {
			s.flags += fmt.Sprintf(" %s %v", name, max(interval, 100*time.Millisecond))
		}
	}
	actor := pick(r, append(strings.Fields(s.actors), "stdout", "**")...)
	if strings.Contains(actor, "link") && s.nodes == 1 {
		actor = "**"
	}
	s.serviceTime, s.overrides = slowest/time.Duration(pick(r, 2, 4)), []string{fmt.Sprintf("%s:service-time=%v", actor, slowest)}
	if r.IntN(4) == 0 && s.nodes > 1 {
		one, other := r.IntN(s.nodes), 1+r.IntN(s.nodes-1)
		pair := fmt.Sprintf("n%d n%d", one, (one+other)%s.nodes)
		faults := [][2]string{{"cut " + pair, "heal"}, {"deafen " + pair, "heal"}, {"latency 100", fmt.Sprint("latency ", s.latencyMs)}}
		fault := pick(r, faults...)
		s.fault, s.repair = fault[0], fault[1]
	}
	return s
}

// build returns the node, and the options of a run without load.
func (s scenario) build(t *testing.T) (node.Service, testbench.Options) {
	all := builtin.Services()
	service := all[slices.IndexFunc(all, func(each service.Service) bool { return each.Workload.Name == s.workload })]
	if s.workload == "kafka" {
		service.Workload.FinalLimit = 5 * time.Minute // Slow actors need long for the final polls of all keys.
	}
	o := testbench.Defaults(workload.Workloads{service.Workload})
	o.Seed, o.NodeCount, o.LatencyMs, o.LatencyDist = s.seed, s.nodes, s.latencyMs, s.distribution
	o.ServiceTime, o.Overrides, o.NoActorChecks, o.MaxWork = s.serviceTime, s.overrides, true, 1000
	o.Topology = "total" // A node rejects only its own clients, so it cannot spare a neighbour that has more links.
	o.OpenLoop = true    // Otherwise thousands of clients would make final reads.
	if s.workload == "txn-rw-register" {
		o.ConsistencyModels = []string{"read-uncommitted"}
	}
	if s.flags == starter {
		inputs.Module() // The starters import packages that this test does not.
		return starters[s.workload], o
	}
	flags, args := pflag.NewFlagSet(s.workload, pflag.ContinueOnError), strings.Fields(s.flags)
	newService := service.Flags(flags)
	if err := flags.Parse(args); err != nil {
		t.Fatal(err)
	}
	built, err := newService()
	if err != nil {
		t.Fatal(err)
	}
	return built, o
}
