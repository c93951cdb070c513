//go:build check

package durability

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload"
)

var runs = flag.Int("runs", 0, "number of seeds for each row; by default, the rows of a service share up to 300")

// row is a service with one configuration.
type row struct {
	service, flags string
	traits         trait
}

type trait int

const (
	memory     trait = 1 << iota // the row is tested without --data
	disk                         // the row is tested with --data
	heartbeats                   // an idle cluster keeps sending
	needsAll                     // requests may wait for any node, so a lost node has to be replaced
	needsHub                     // the topology is fixed, so the loss of its hub disconnects the other nodes
	raft                         // a whole cluster is restored with --recover

	both = memory | disk
)

// table has the rows of the strategy tables, their variations, and the other services.
var table = slices.Concat(claimedRows(), []row{
	{"unique-ids", "--strategy counter", memory},
	{"unique-ids", "--strategy snowflake", both},
	{"broadcast", "--strategy batch --ack each", both | needsHub},
	{"g-set", "", both | needsHub},
	{"g-counter", "--strategy crdt --topology mesh", both},
	{"g-counter", "--strategy seq-kv --read owners", memory},
	{"g-counter", "--strategy seq-kv --write behind", both},
	{"pn-counter", "", both},
	{"kafka", "--strategy leaderless --acks all", both | needsAll},
	{"txn-rw-register", "--strategy transactions", both},
	{"txn-rw-register", "--strategy writes", both},
	{"txn-list-append", "--strategy raft", both | heartbeats | raft},
	{"txn-list-append", "--strategy chunks", memory},
	{"lin-kv", "", both | heartbeats | raft},
	{"lock", "", both | heartbeats | raft},
})

func (r row) has(t trait) bool { return r.traits&t != 0 }

// rowsOf returns the rows of a service, each either with or without --data.
func rowsOf(name string) (rows []row) {
	for _, r := range table {
		if r.service == name {
			rows = append(rows, r.variants()...)
		}
	}
	return rows
}

// variants returns a line of the table without --data and with it, as far as its traits include them.
func (r row) variants() (rows []row) {
	if r.has(memory) {
		rows = append(rows, row{r.service, r.flags, r.traits &^ disk})
	}
	if r.has(disk) {
		rows = append(rows, row{r.service, r.flags + " --data simulated", r.traits &^ memory})
	}
	return rows
}

// name returns a name such as "batch,ack,each,disk".
func (r row) name() string {
	words := strings.Fields(strings.NewReplacer("--strategy", "", "--data simulated", "disk", "--", "").Replace(r.flags))
	if r.has(memory) {
		words = append(words, "memory")
	}
	return strings.Join(words, ",")
}

func (r row) build(t *testing.T, s service.Service) node.Service {
	flags := pflag.NewFlagSet(r.service, pflag.ContinueOnError)
	build := s.Flags(flags)
	if err := flags.Parse(strings.Fields(r.flags)); err != nil {
		t.Fatal(err)
	}
	built, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return built
}

func TestContract(t *testing.T) {
	for _, s := range builtin.Services() {
		rows := rowsOf(s.Workload.Name)
		if len(rows) == 0 && s.Flags != nil && s.Workload.Name != "echo" {
			t.Errorf("the table has no row for %s", s.Workload.Name)
		}
		for i, r := range rows {
			seeds := (int(testscale.Size(2, 2, 60, 300)) + len(rows) - 1) / len(rows)
			if *runs > 0 {
				seeds = *runs
			}
			t.Run(r.service+"/"+r.name(), func(t *testing.T) {
				built := r.build(t, s)
				// With -short, the rows of a service take turns at the scenarios.
				for j, each := range scenarios {
					if !r.has(each.except) && (i+j)%2 < int(testscale.Seeds(1, 2, 2)) {
						t.Run(each.name, func(t *testing.T) { each.run(t, r, built) })
					}
				}
				t.Run("seeds", func(t *testing.T) { r.sweep(t, s.Workload, built, seeds) })
				t.Run("operations", func(t *testing.T) { r.operate(t, s, testscale.Offset()+1, seeds) })
			})
		}
	}
}

// sweep runs the workload with the maintenance faults. The seed selects the size of the cluster and the other faults.
func (r row) sweep(t *testing.T, w workload.Workload, built node.Service, seeds int) {
	faults := []string{simtest.FaultReplace, simtest.FaultRoll}
	others := [][]string{nil, {simtest.FaultPartition}, {simtest.FaultLoss, simtest.FaultDuplicate, simtest.FaultReorder}}
	if r.has(disk) {
		faults = append(faults, simtest.FaultRestore)
		others = append(others, []string{simtest.FaultKill}, []string{simtest.FaultKill, simtest.FaultPartition})
	}
	simtest.Run(t, simtest.Cluster{
		Service: built, Workload: w, Seeds: seeds, Nodes: 3, TimeLimit: 3 * time.Second, FaultInterval: time.Second,
		Stalls: simtest.StallsOff, SeedOffset: testscale.Offset(),
		Options: func(o *testbench.Options) {
			o.Nemesis = slices.Concat(faults, others[o.Seed%uint64(len(others))])
			if o.Seed%2 == 0 && !r.has(needsAll) {
				o.Nemesis = append(o.Nemesis, simtest.FaultRetire)
			}
			if o.Seed%7 == 0 {
				o.NodeCount = 5
			}
			o.Concurrency, o.Recovery, o.ConsistencyModels = "2n", r.settling(), r.consistency()
		},
	})
}

// settling returns the time in which a healthy cluster must catch up. It covers the longest retransmission timeout.
func (r row) settling() time.Duration {
	if r.has(heartbeats) {
		return 5 * time.Second
	}
	return 20 * time.Second
}

// consistency returns the row's consistency models, or nil for the default of its workload.
func (r row) consistency() []string {
	switch {
	case strings.Contains(r.flags, "--strategy transactions"):
		return []string{"read-committed", "read-atomic"}
	case strings.Contains(r.flags, "--strategy writes"):
		return []string{"read-uncommitted"}
	}
	return nil
}
