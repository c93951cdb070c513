package clusters

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/internal/engine/realtime"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// killedProcesses lists the services that must survive repeated kills of all five of their processes, with journals in
// real files.
var killedProcesses = []struct{ workload, strategy string }{
	{"g-counter", ""},
	{"pn-counter", "--strategy seq-kv --write behind"},
	{"lin-kv", ""},
	{"broadcast", ""},
	{"g-set", "--strategy paced"},
	{"kafka", ""},
	{"kafka", "--strategy owner"},
	{"unique-ids", "--strategy snowflake"},
}

func TestKillsOfAllProcessesLoseNothingThatIsOnDisk(t *testing.T) {
	testscale.CheckOnly(t)
	t.Parallel()
	bin := eddytest.Executable(t)
	const kills = 20
	for _, c := range killedProcesses {
		t.Run(c.workload+" "+c.strategy, func(t *testing.T) {
			t.Parallel()
			o := testbench.Defaults(eddy.Workloads)
			o.Workload, o.Seed, o.NodeCount, o.Rate, o.Concurrency = c.workload, 1, 5, 100, "100"
			o.TimeLimit, o.Recovery = 2*kills*time.Second, 10*time.Second
			o.Nemesis, o.NemesisInterval, o.Faults.Kill.Targets, o.Faults.Kill.Duration = []string{"kill"}, 1300*time.Millisecond, []string{"all"}, 100*time.Millisecond
			// One run is enough unless the machine is busy, in which case the cluster needs more time between kills.
			for killed, succeeded := 0, 0; killed < kills || succeeded < 30*kills; o.Seed, o.NemesisInterval = o.Seed+1, o.NemesisInterval*3/2 {
				data := t.TempDir()
				o.Bin, o.Args = bin, append([]string{"serve", c.workload, "--data", data}, strings.Fields(c.strategy)...)
				out := realtime.Run(o, realtime.Config{Store: t.TempDir()})
				if out.Err != nil {
					t.Fatal(out.Err)
				}
				for _, op := range out.Run.History {
					if op.F == "kill" && strings.Contains(string(op.Value), "killed") {
						killed++
					}
				}
				succeeded += out.Results.Stats.OKCount
				t.Logf("%d kills, %d operations succeeded", killed, succeeded)
				if v := out.Results.Workload.Verdict(); v != checker.Valid || len(out.Results.Problems) > 0 {
					t.Fatalf("the verdict is %v (%s) with the witnesses %+v and the problems %+v, "+
						"want a valid run without problems",
						v, report.Reasons(out.Results), out.Results.Witnesses, out.Results.Problems)
				}
				for _, id := range o.Nodes() {
					all, err := os.ReadFile(filepath.Join(data, id+".journal"))
					if err != nil {
						t.Fatal(err)
					}
					if _, err := journal.Read(id, all); err != nil {
						t.Error(err)
					}
				}
			}
		})
	}
}
