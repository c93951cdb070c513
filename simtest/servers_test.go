package simtest_test

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"sync"
	"testing"
	"time"

	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/broadcast"
	"eddy/workload/gset"
	"eddy/workload/linkv"
)

func TestNodesMayBeAProgram(t *testing.T) {
	testscale.CheckOnly(t) // It builds a program for the simulator.
	simtest.Run(t, simtest.Cluster{Program: "../internal/engine/wasi/testdata/flood", Workload: broadcast.New(), Nodes: 3, TimeLimit: time.Second, Seeds: 2})
}

// serverSeeds is small because one run of a whole server takes seconds. The flag -eddy.seeds runs more.
const serverSeeds = 1

// Whole servers stay linearizable, and each seed gives the same run twice. docs/server.md has the results.
func TestRealServersStayLinearizable(t *testing.T) {
	testscale.WideOnly(t)
	for _, server := range []string{"etcd", "hashicorp-raft"} {
		for _, fault := range []string{"partition", "kill", "process", "pause", "loss", "disk"} {
			t.Run(server+"/"+fault, func(t *testing.T) {
				if server == "etcd" {
					testscale.DeepOnly(t) // It takes long to build.
				}
				var first sync.Map // the outcome of each seed
				c := simtest.Cluster{
					Program: "../examples/" + server, Workload: linkv.New(), Nodes: 3, LatencyMs: 5,
					Faults: []string{fault}, FaultInterval: 3 * time.Second, Seeds: serverSeeds,
					Also: func(out *testbench.Outcome) error {
						text, err := json.Marshal(out.Run.History)
						sum := fnv.New64a()
						fmt.Fprintf(sum, "%s %+v", text, out.Run.Net)
						if before, twice := first.LoadOrStore(out.Options.Seed, sum.Sum64()); twice && before != sum.Sum64() {
							return fmt.Errorf("seed %d gives another run the second time", out.Options.Seed)
						}
						return err
					},
				}
				if fault == "kill" || fault == "process" {
					c.Rate = 40 // The cluster is often without a leader, and at the default rate no cas may succeed.
				}
				if fault == "process" {
					c.Faults, c.Options = []string{"kill"}, func(o *testbench.Options) { o.KillProcess = true }
				}
				simtest.Run(t, c)
				simtest.Run(t, c)
			})
		}
	}
}

// When all servers of NATS lose power, acknowledged messages are lost, unless each is synced before.
func TestRealServersOfNATSLoseWhatIsNotSynced(t *testing.T) {
	testscale.DeepOnly(t)
	c := simtest.Cluster{
		Program: "../examples/nats", Workload: gset.New(), Nodes: 3, LatencyMs: 5, TimeLimit: 30 * time.Second,
		Faults: []string{"kill"}, FaultInterval: 10 * time.Second, Seeds: 20,
		Options: func(o *testbench.Options) {
			o.Concurrency, o.Faults.Kill.Targets = "2n", []string{simtest.TargetAll}
			o.CrashModel = "ext4" // NATS does not sync directories, so the strict model can remove a whole stream.
		},
	}
	simtest.Finds(t, c, "values lost")
	c.Args, c.Seeds = []string{"--sync-always"}, serverSeeds
	simtest.Run(t, c)
}

// A node of serf shows the values that it has received only while it sees all members.
func TestRealServersOfSerfAgreeAfterPartitions(t *testing.T) {
	testscale.WideOnly(t)
	simtest.Run(t, simtest.Cluster{
		Program: "../examples/serf", Workload: gset.New(), Nodes: 5, LatencyMs: 5, TimeLimit: 30 * time.Second,
		Faults: []string{"partition"}, FaultInterval: 10 * time.Second, Seeds: serverSeeds,
		Options: func(o *testbench.Options) { o.Recovery = 2 * time.Minute },
	})
}
