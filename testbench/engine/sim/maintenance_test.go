package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/gossip"
	"eddy/internal/cluster/nemesis"
	"eddy/testbench"
	"eddy/workload/builtin"
	"eddy/workload/history"
	"eddy/workload/report"
)

// maintained runs broadcast nodes with disks.
func maintained(t *testing.T, actions string, adjust func(*testbench.Options), wrap ...func(*actor.Simulator, Process) Process) testbench.Outcome {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Seed, o.Strict = "broadcast", 3, 20, 6*time.Second, 1, true
	var err error
	if o.Actions, err = testbench.ParseActions(actions); err != nil {
		t.Fatal(err)
	}
	adjust(&o)
	service := gossip.Broadcast(gossip.Config{Dissemination: gossip.Paced, Journal: journal.Options{Dir: "simulated"}})
	config := Actors{Service: service}.Config(report.Meta{})
	for _, wrap := range wrap {
		start := config.Start
		config.Start = func(w *actor.Simulator, id string, out func([]byte)) Process { return wrap(w, start(w, id, out)) }
	}
	return Run(o, config)
}

// slowToStop is a process that takes a second to stop. It records its setup requests, its stop and its exit.
type slowToStop struct {
	Process
	simulator *actor.Simulator
	events    *[]string
}

func (p slowToStop) Feed(line []byte) {
	for _, request := range []string{"init", "topology"} {
		if strings.Contains(string(line), `"type":"`+request+`"`) {
			*p.events = append(*p.events, request)
		}
	}
	p.Process.Feed(line)
}

func (p slowToStop) Stop(exited func()) {
	*p.events = append(*p.events, "stop")
	p.simulator.At(p.simulator.Elapsed()+time.Second, exited)
}

func (p slowToStop) Kill() {
	*p.events = append(*p.events, "kill")
	p.Process.Kill()
}

func (p slowToStop) KillProcess() {
	*p.events = append(*p.events, "exit")
	p.Process.Kill()
}

func TestMaintenanceStopsAndStartsNodesAsAnOperatorDoes(t *testing.T) {
	for actions, want := range map[string]string{
		"1s kill n0; 2s restart n0":                "kill init",
		"1s reboot n0":                             "kill init topology",
		"1s roll n0 1s; 4s kill n0":                "stop exit init topology kill init",
		"5.9s stop n0":                             "stop exit init topology",
		"1s pause n0; 2s replace n0":               "stop exit init topology",
		"1s replace n0; 1.5s kill n0":              "stop kill init topology",
		"1s replace n0; 1.5s retire n0":            "stop kill",
		"1s kill n0; 1s replace n0; 1s restart n0": "kill init topology",
		"1s backup n0,n1; 2s restore n0,n1":        "stop stop exit exit init init topology topology",
	} {
		var events []string
		out := maintained(t, actions, func(*testbench.Options) {}, func(w *actor.Simulator, p Process) Process {
			return slowToStop{p, w, &events}
		})
		if got := strings.Join(events[6:], " "); got != want || out.Err != nil || len(out.Run.Problems) > 0 {
			t.Errorf("%s: the events are %q, want %q; error %v, problems %v", actions, got, want, out.Err, out.Run.Problems)
		}
	}
}

func TestAClusterIsRolledBackToAnyBackup(t *testing.T) {
	for which, want := range map[string]string{"1": "[1,2]", "2": "[1]"} {
		out := maintained(t, "1s ask n0 broadcast 1; 2s backup n0,n1,n2; 3s ask n0 broadcast 2; 4s backup n0,n1,n2;"+
			"4.5s ask n0 broadcast 3; 5s restore n0,n1,n2 "+which, func(o *testbench.Options) { o.Rate = 0 })
		if got := string(out.History[len(out.History)-1].Whole()); got != want {
			t.Errorf("backup %s: the last read is %s, want %s; error: %v", which, got, want, out.Err)
		}
	}
}

func TestActionsRestoreAndReplaceADisk(t *testing.T) {
	out := maintained(t, "100ms ask n0 broadcast 1; 200ms backup n0; 300ms ask n0 broadcast 2; 400ms replace n0; 500ms ask n0 read;"+
		"600ms kill n0; 610ms restore n0; 620ms restart n0; 700ms ask n0 broadcast 3; 800ms reboot n0; 900ms ask n0 read; 1s restore n0",
		func(o *testbench.Options) { o.NodeCount, o.Rate = 1, 0 })
	var reads []string
	for _, op := range out.History {
		if op.F == "read" && op.Type == history.OK {
			reads = append(reads, string(op.Value))
		}
	}
	if got, want := strings.Join(reads, " "), "[] [1,3] [1]"; got != want || len(out.Run.Ineffective) > 0 {
		t.Errorf("the reads are %s, want %s; ineffective: %v; error: %v", got, want, out.Run.Ineffective, out.Err)
	}
}

func TestClientsAreIdleDuringARoll(t *testing.T) {
	out := maintained(t, "1s roll n2,n0,n1 1s", func(*testbench.Options) {})
	var killed []string
	for _, op := range out.History {
		killed = append(killed, op.Killed()...)
		if op.Type == history.Invoke && op.Time > time.Second && op.Time < 5*time.Second {
			t.Errorf("an operation started at %v", op.Time)
		}
	}
	if !slices.Equal(killed, []string{"n2", "n0", "n1"}) {
		t.Errorf("killed %v; error: %v", killed, out.Err)
	}
}

func TestRetiredNodesGetNoRequestsAndAreNotBlamed(t *testing.T) {
	for _, nodes := range []string{"n1", "n0,n1,n2"} {
		out := maintained(t, "1s idle 3s; 3.9s retire "+nodes+"; 5s restart n1", func(*testbench.Options) {})
		for _, op := range out.History {
			if op.Type == history.Invoke && op.Time > time.Second && out.Options.NodeOf()(op.Process) == "n1" {
				t.Errorf("%s: n1 got a request at %v", nodes, op.Time)
			}
		}
		if out.Err != nil || len(out.Run.Problems) > 0 || len(out.Run.Ineffective) != 1 || nodes == "n1" && Failure(&out) != "" {
			t.Errorf("%s: failure %q, error %v, ineffective: %v", nodes, Failure(&out), out.Err, out.Run.Ineffective)
		}
	}
}

func TestMaintenanceWaitsForAnIdleAndHealthyCluster(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(10) {
		out := maintained(t, "", func(o *testbench.Options) {
			o.Seed, o.Nemesis, o.NemesisInterval = seed, append(nemesis.Maintenance(), "partition"), time.Second
		})
		partitioned := false
		for i, op := range out.History {
			if strings.HasSuffix(op.F, "-partition") {
				partitioned = op.F == "start-partition"
			}
			if string(op.Value) != `"maintenance"` {
				continue
			}
			seen[op.F]++
			idle := op.Time - out.History[i-1].Time
			if killed := out.History[i+1].Killed(); len(killed) > 1 || len(killed) == 1 && (partitioned || idle < out.Options.Recovery) {
				t.Errorf("seed %d: %v killed at %v, idle for %v, partitioned: %v", seed, killed, op.Time, idle, partitioned)
			}
		}
		if operations := out.Run.PerSecond * 6; out.Err != nil || operations < 100 {
			t.Errorf("seed %d: %.0f operations, error %v", seed, operations, out.Err)
		}
	}
	if seen["retire"] != 10 || seen["replace"] == 0 || seen["restore"] == 0 || seen["kill"] == seen["replace"]+seen["restore"] {
		t.Errorf("the nemesis performed %v", seen)
	}
}

func TestImpossibleMaintenanceIsRejected(t *testing.T) {
	for want, out := range map[string]testbench.Outcome{
		"n0 has no backup": maintained(t, "1s backup n1; 2s restore n0", func(*testbench.Options) {}),
		"n1 has no backup": maintained(t, "1s backup n1; 2s restore n1 2", func(*testbench.Options) {}),
		"at least 3 nodes": maintained(t, "", func(o *testbench.Options) { o.NodeCount, o.Nemesis = 2, []string{"replace"} }),
	} {
		if out.Err == nil || !strings.Contains(out.Err.Error(), want) {
			t.Errorf("the error is %v, want one with %q", out.Err, want)
		}
	}
}
