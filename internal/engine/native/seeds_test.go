//go:build linux && check

package native

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/internal/stored"
	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
)

// cacheDir returns the build cache directory, which is the same one that users' programs use.
func cacheDir() string {
	inputs.Module() // Every test that builds a program calls this function.
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = os.TempDir()
	}
	return filepath.Join(cache, "eddy")
}

var load = sync.OnceValues(func() (*Program, error) { return Build{}.Load("testdata/habits", cacheDir()) })

// habits returns the program in testdata/habits and the names of its habits.
func habits(t testing.TB) (p *Program, names []string) {
	t.Helper()
	p, err := load()
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile("testdata/habits/habits.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, found := range regexp.MustCompile(`(?m)^\t"(.+)": func\(n \*node\)`).FindAllSubmatch(source, -1) {
		names = append(names, string(found[1]))
	}
	if len(names) < 50 {
		t.Fatalf("testdata/habits/habits.go has %d habits", len(names))
	}
	return p, names
}

// record executes a run and returns its messages.
func record(t *testing.T, o testbench.Options, p *Program, args ...string) []byte {
	t.Helper()
	dir := t.TempDir()
	out := sim.Record(dir, o, guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: args}).Config(), nil)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	for _, p := range out.Results.Problems {
		t.Fatalf("want no problems, got: %s: %s: %s\n%s", p.Node, p.Kind, p.Text, strings.Join(p.Stderr, "\n"))
	}
	messages, err := os.ReadFile(filepath.Join(dir, stored.MessagesFile))
	if err != nil {
		t.Fatal(err)
	}
	return messages
}

// TestSameSeedGivesTheSameMessages runs each habit twice with each seed. The runs are concurrent with other runs,
// to check that nothing depends on the machine's load.
func TestSameSeedGivesTheSameMessages(t *testing.T) {
	p, names := habits(t)
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.Recovery, o.LatencyMs = "broadcast", 3, 20, time.Second, 500*time.Millisecond, 10
	o.Nemesis, o.NemesisInterval = []string{"partition", "pause", "kill", "skew"}, 300*time.Millisecond
	for _, name := range testscale.Cases(names, (len(names)+3)/4) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := o
			var before []byte
			for seed := range testscale.Sweep(1, 1, 2, 8) {
				o.Seed = seed
				first := record(t, o, p, name)
				if second := record(t, o, p, name); !bytes.Equal(first, second) {
					t.Fatalf("seed %d: %s", seed, firstDifference(first, second))
				}
				if seed > 0 && bytes.Equal(first, before) {
					t.Errorf("seeds %d and %d give the same messages", seed-1, seed)
				}
				before = first
			}
		})
	}
}

// firstDifference describes the first message that differs between two runs.
func firstDifference(a, b []byte) string {
	x, y := strings.Split(string(a), "\n"), strings.Split(string(b), "\n")
	for i := range min(len(x), len(y)) {
		if x[i] != y[i] {
			return "message " + x[i] + "\nand then " + y[i]
		}
	}
	return "one run has more messages than the other"
}
