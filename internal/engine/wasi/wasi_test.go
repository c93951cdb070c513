package wasi

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/internal/stored"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
	"eddy/workload/checker"
)

// host returns the Host that all tests share. Programs are built and compiled once, and stored in the user's cache.
var host = sync.OnceValues(func() (*Host, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return NewHost(filepath.Join(cache, "eddy"))
})

var (
	loading sync.Mutex
	loaded  = map[string]*Program{}
)

// program builds and compiles one of the nodes in testdata.
func program(t testing.TB, name string) *Program {
	t.Helper()
	if _, isTest := t.(*testing.T); isTest {
		testscale.CheckOnly(t) // It compiles the standard library for WASI.
	}
	h, err := host()
	if err != nil {
		t.Fatal(err)
	}
	loading.Lock()
	defer loading.Unlock()
	if loaded[name] == nil {
		p, err := h.Load(filepath.Join("testdata", name))
		if err != nil {
			t.Fatal(err)
		}
		loaded[name] = p
	}
	return loaded[name]
}

// options returns the options for a short run.
func options(workload string) testbench.Options {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Seed = workload, 3, 20, 3*time.Second, 1
	o.LatencyMs = 10
	return o
}

// config returns a configuration that runs p on every node.
func config(o testbench.Options, p *Program, args ...string) sim.Config {
	return guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: args}).Config()
}

func run(o testbench.Options, p *Program, args ...string) testbench.Outcome {
	return sim.Run(o, config(o, p, args...))
}

func wantValid(t *testing.T, out testbench.Outcome) {
	t.Helper()
	if out.Err != nil || out.Results.Valid != checker.Valid {
		t.Fatalf("err %v, valid %v, problems %v", out.Err, out.Results.Valid, out.Results.Problems)
	}
}

func TestNodeWithTheOfficialLibraryAnswers(t *testing.T) {
	wantValid(t, run(options("echo"), program(t, "echo")))
}

func TestNodeThatRetriesDeliversThroughLossAndPartitions(t *testing.T) {
	o := options("broadcast")
	o.Nemesis, o.NemesisInterval = []string{"partition", "loss"}, time.Second
	wantValid(t, run(o, program(t, "flood")))
}

func TestNodeThatSendsOnceLosesWhatTheNetworkLoses(t *testing.T) {
	o := options("broadcast")
	o.Loss = 0.5
	out := run(o, program(t, "flood"), "-once")
	if got := sim.Failure(&out); got != "values lost" {
		t.Errorf("failure %q, want values lost; err %v", got, out.Err)
	}
}

// record executes a run and returns the encoded messages that its nodes and clients sent.
func record(t *testing.T, o testbench.Options, p *Program) []byte {
	t.Helper()
	dir := t.TempDir()
	out := sim.Record(dir, o, config(o, p), nil)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	messages, err := os.ReadFile(filepath.Join(dir, stored.MessagesFile))
	if err != nil {
		t.Fatal(err)
	}
	return messages
}

func TestSameSeedGivesTheSameMessages(t *testing.T) {
	o := options("broadcast")
	o.Nemesis, o.NemesisInterval = []string{"partition", "loss", "duplicate", "reorder", "pause", "kill", "skew"}, time.Second
	p := program(t, "flood")
	want := record(t, o, p)
	if len(want) == 0 {
		t.Fatal("the run recorded no messages")
	}
	for _, name := range []string{"again", "beside others", "beside others too"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := record(t, o, p); !bytes.Equal(got, want) {
				t.Errorf("want the same messages as in the first run: %v", firstDifference(got, want))
			}
		})
	}
	another := o
	another.Seed = 2
	if bytes.Equal(record(t, another, p), want) {
		t.Error("another seed gave the same messages")
	}
}

// firstDifference describes the first message that differs between two runs.
func firstDifference(got, want []byte) string {
	g, w := strings.Split(string(got), "\n"), strings.Split(string(want), "\n")
	for i := range min(len(g), len(w)) {
		if g[i] != w[i] {
			return "message " + g[i] + "\nwant    " + w[i]
		}
	}
	return "one run has more messages than the other"
}
