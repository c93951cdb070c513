package cli

import (
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/checkcmd"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
)

func TestCheckFindsTheHistoryAndTheWorkloadOfADirectory(t *testing.T) {
	t.Parallel()
	run := filepath.Join(t.TempDir(), "store", "g-set", "20261127T160124Z")
	if err := os.MkdirAll(run, 0o755); err != nil {
		t.Fatal(err)
	}
	if _, err := checkcmd.Open(eddy, []string{run}); err == nil || !strings.Contains(err.Error(), "no history in this directory: expected history.jsonl, history.edn or history.txt") {
		t.Errorf("an empty directory: %v", err)
	}
	file := filepath.Join(run, "history.edn")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	latest := filepath.Join(filepath.Dir(filepath.Dir(run)), "latest")
	if err := os.Symlink(run, latest); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args               []string
		workload, path, no string
	}{
		{[]string{run}, "g-set", file, ""},
		{[]string{latest}, "g-set", file, ""},
		{[]string{"broadcast", run}, "broadcast", file, ""},
		{[]string{"echo", file}, "echo", file, ""},
		{nil, "", "", "expected a workload and a history, such as broadcast history.edn, or the directory of a run"},
		{[]string{file}, "", "", "specify the workload before the history"},
		{[]string{filepath.Dir(run)}, "", "", "this is a directory of runs: specify one of them, such as " + run},
		{[]string{filepath.Dir(latest)}, "", "", "this is a store of runs: specify one of them, such as " + latest},
		{[]string{t.TempDir()}, "", "", "is not the name of a workload"},
		{[]string{"nowhere"}, "", "", "there is no run or history nowhere"},
	} {
		opened, err := checkcmd.Open(eddy, c.args)
		if c.no != "" {
			if err == nil || !strings.Contains(err.Error(), c.no) {
				t.Errorf("check %q: %v; want %s", c.args, err, c.no)
			}
			continue
		}
		real, _ := filepath.EvalSymlinks(c.path)
		if err != nil {
			t.Fatalf("check %q: %v", c.args, err)
		}
		workload := opened.Options.Workload
		path := opened.HistoryFile
		if workload != c.workload || path != c.path && path != real {
			t.Errorf("check %q: %s, %s; want %s, %s", c.args, workload, path, c.workload, c.path)
		}
	}
}

// checked returns the outcome of eddy check with the given arguments.
func checked(t *testing.T, args ...string) testbench.Outcome {
	t.Helper()
	run, err := checkcmd.Open(eddy, args)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	return checkcmd.Check(run)
}

func TestWhatIsTakenForGrantedIsSaid(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]string{
		"maelstrom.edn": "", "no-times.edn": "no indices and no times", "no-processes.edn": "no processes", "elle.edn": "only completions", "etcd.log": "not operations: 1",
	} {
		out := checked(t, workloadOfFile[file], "../docs/examples/histories/"+file)
		if said := strings.Join(out.Meta.Warnings, " "); out.Err != nil || !strings.Contains(said, want) || want == "" && said != "" {
			t.Errorf("%s: got the error %v and the warnings %q, want the warning %q", file, out.Err, said, want)
		}
	}
}

var workloadOfFile = map[string]string{"maelstrom.edn": "broadcast", "no-times.edn": "lin-kv", "no-processes.edn": "g-counter", "elle.edn": "txn-list-append", "etcd.log": "lin-kv", "key-field.edn": "lin-kv"}

func TestBinaryHistoriesAreRefusedWithTheRemedy(t *testing.T) {
	t.Parallel()
	dir := "../docs/examples/histories/echo/20261130T100000.000Z"
	if _, err := checkcmd.Open(eddy, []string{dir}); err == nil || !strings.Contains(err.Error(), "Jepsen's binary format, which eddy cannot read: expected history.edn or history.txt") {
		t.Errorf("the directory: %v", err)
	}
	if err := checked(t, "echo", dir+"/test.jepsen").Err; err == nil || !strings.Contains(err.Error(), "Jepsen's binary format") {
		t.Errorf("the file: %v", err)
	}
}

func TestARunOfMaelstromIsJudgedAgainWithTheOptionsOfItsLog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"jepsen.log":    "2026-12-24 INFO [main] jepsen.cli - Test options\n2026-12-24 INFO [main] jepsen.core - Command line:\nlein run test -w txn-rw-register --bin ./node --node-count 2 --availability 0.9 --consistency-models read-committed\n",
		"history.jsonl": "",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	out := checked(t, dir)
	o := out.Options
	if o.Availability != "0.9" || !slices.Equal(o.ConsistencyModels, []string{"read-committed"}) || out.Meta.NodeOf(3) != "n1" {
		t.Errorf("availability %q, models %q", o.Availability, o.ConsistencyModels)
	}
}

func TestRunIsJudgedAgainAsItWas(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.Seed, o.TimeLimit, o.NodeCount, o.Availability = "echo", 1, time.Second, 2, "total"
	store := t.TempDir()
	out := eddytest.Simulation(t, o, "").Record(store, nil)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	made, known, err := runfiles.ReadManifest(out.Meta.Dir)
	if err != nil || !known || made.Workload != "echo" || made.Availability != "total" || made.Nodes != 2 || made.Concurrency != "1n" {
		t.Errorf("got the manifest %+v (known: %v), %v, want echo with total availability, "+
			"2 nodes and the concurrency 1n", made, known, err)
	}
	o.NodeCount, o.NodeNames = 0, []string{"a", "b"}
	named := eddytest.Simulation(t, o, "").Record(t.TempDir(), nil)
	if run := model.Open(named.Meta.Dir); run.NodeOf() == nil || run.NodeOf()(1) != "b" {
		t.Errorf("nodes by name: %+v", run.Manifest())
	}
	other := filepath.Join(store, "elsewhere")
	if err := os.Rename(out.Meta.Dir, other); err != nil {
		t.Fatal(err)
	}
	if workload := checked(t, other).Options.Workload; workload != "echo" {
		t.Errorf("away from its place: workload %q", workload)
	}
	for _, wrong := range []string{`{"workload":"echo","concurrency":"x"}`, `{"nodes":-1,"concurrency":"1n"}`, `half`} {
		if err := os.WriteFile(filepath.Join(other, stored.RunFile), []byte(wrong), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := checkcmd.Open(eddy, []string{other}); err == nil || !strings.Contains(err.Error(), "read ") {
			t.Errorf("%s: got the error %v, want one about reading the file", wrong, err)
		}
	}
}

// A program may go on after Run, with more data than the limit of the check allows.
func TestCheckRestoresTheMemoryLimit(t *testing.T) {
	// Not parallel, because it observes the memory of the whole process.
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, before := range []int64{math.MaxInt64, 8 << 30} {
		debug.SetMemoryLimit(before)
		if err := checked(t, "broadcast", "../docs/examples/histories/maelstrom.edn").Err; err != nil {
			t.Fatal(err)
		}
		if after := debug.SetMemoryLimit(-1); after != before {
			t.Errorf("the memory limit is %d after the check, want %d", after, before)
		}
	}
}
