package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/testbench/stored"
)

// storeOf creates a new store with one run for each of the given workloads.
func storeOf(t *testing.T, workloads ...string) string {
	t.Helper()
	store := t.TempDir()
	for i, w := range workloads {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.Seed, o.TimeLimit, o.NodeCount = w, uint64(i+1), time.Second, 3
		if out := eddytest.Simulation(t, o, "").Record(store, nil); out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	return store
}

func TestRunsAreListedComparedAndPruned(t *testing.T) {
	t.Parallel()
	store := storeOf(t, "broadcast", "echo", "broadcast")
	if err := os.MkdirAll(filepath.Join(store, "notes", "mine"), 0o755); err != nil {
		t.Fatal(err)
	}
	c := runsCommand{program: eddy, store: store}
	all, err := c.stored()
	if err != nil || len(all) != 3 || all[1].Workload != "echo" {
		t.Fatalf("%d runs, %v", len(all), err)
	}
	var text bytes.Buffer
	if err := listRuns(&text, store, all); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	if len(lines) != 6 || !strings.HasPrefix(lines[1], all[0].Name) || !strings.Contains(lines[1], "  valid  ") || !strings.HasPrefix(lines[5], "3 runs in ") {
		t.Errorf("the list:\n%s", text.String())
	}

	latest, err := c.named("latest")
	if err != nil || latest.Name != all[2].Name {
		t.Errorf("latest is %s, %v", latest.Name, err)
	}
	text.Reset()
	if err := c.compareRuns(&text, &all[0], &latest); err != nil || !strings.Contains(text.String(), "server messages per op") || !strings.Contains(text.String(), " %\n") {
		t.Errorf("%v, the comparison:\n%s", err, text.String())
	}
	if _, err := c.named("broadcast/never"); err == nil || !strings.Contains(err.Error(), "no such run") {
		t.Errorf("error %v", err)
	}

	text.Reset()
	if err := stored.Prune(&text, store, all, 1, true); err != nil || !strings.HasSuffix(text.String(), "2 runs would be deleted, 1 kept\n") {
		t.Errorf("%v: %s", err, text.String())
	}
	if err := stored.Prune(&text, store, all, 1, false); err != nil {
		t.Fatal(err)
	}
	if left, err := c.stored(); err != nil || len(left) != 1 || left[0].Name != all[2].Name {
		t.Errorf("%d runs are left, %v", len(left), err)
	}
	if _, err := os.Stat(filepath.Join(store, "notes", "mine")); err != nil {
		t.Errorf("what is no run: %v", err)
	}
}

func TestStoredRunsAreComparedInStaleness(t *testing.T) {
	t.Parallel()
	c := runsCommand{program: eddy, store: storeOf(t, "g-counter", "pn-counter")}
	all, err := c.stored()
	if err != nil {
		t.Fatal(err)
	}
	changes := stored.Compare(&all[0], &all[1])
	if !slices.ContainsFunc(changes, func(c stored.Change) bool {
		return c.Name == stored.StalenessMaxMs && c.Before != "-" && c.After != "-"
	}) {
		t.Errorf("the changes are %v", changes)
	}
}

func TestRunThatWasNotJudgedIsListedAsThat(t *testing.T) {
	t.Parallel()
	c := runsCommand{program: eddy, store: storeOf(t, "echo")}
	all, err := c.stored()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(all[0].Dir, stored.ResultsFile)); err != nil {
		t.Fatal(err)
	}
	if all, err = c.stored(); err != nil || len(all) != 1 || all[0].Verdict != "not judged" {
		t.Errorf("%+v, %v", all, err)
	}
	c.store = filepath.Join(c.store, "none")
	if _, err := c.stored(); err == nil || !strings.Contains(err.Error(), "there is no store") {
		t.Errorf("error %v", err)
	}
}

func TestFiguresOfRunsAreWrittenOut(t *testing.T) {
	t.Parallel()
	for value, want := range map[float64]string{0: "0", 0.0123456: "0.01235", 241.234: "241.2", 10021.3: "10021"} {
		if got := (&stored.Entry{Figures: map[string]float64{"x": value}}).Figure("x"); got != want {
			t.Errorf("%v is written %s, not %s", value, got, want)
		}
	}
}

func TestCommandsThatLackTheirSubjectSayWhatItIs(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"runs", "compare", "latest"}, "expected two runs, found 1"},
		{[]string{"trace", "--follow", ""}, `--follow "": expected a value`},
		{[]string{"bench", "--engine", "builtin"}, "missing workload: specify one of echo, "},
	} {
		root := commandLine{program: eddy}.rootCommand()
		root.SetArgs(c.args)
		root.SilenceErrors, root.SilenceUsage = true, true
		if err := root.Execute(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v", c.args, err)
		}
	}
}

func TestComparisonWarnsOfOtherClients(t *testing.T) {
	t.Parallel()
	simulate := func(flags string) string {
		store := t.TempDir()
		eddytest.Output(t, "sim kafka --challenge 5a --time-limit 1 --rate 50 --seed 1 "+flags+" --store", store)
		return filepath.Join(store, "latest")
	}
	official, other := simulate(""), simulate("--official-clients=false")
	eddytest.ExpectMatches(t, eddytest.Output(t, "runs compare", official, other), "different requests")
	eddytest.ExpectNone(t, eddytest.Output(t, "runs compare", official, official), "different requests")
}
