package runscmd

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
)

func TestRunsAreListedComparedAndPruned(t *testing.T) {
	t.Parallel()
	store := eddytest.StoreOf(t, "broadcast", "echo", "broadcast")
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
		t.Errorf("got the error %v, want one that says that there is no such run", err)
	}

	text.Reset()
	if err := stored.Prune(&text, store, all, 1, true); err != nil || !strings.HasSuffix(text.String(), "2 runs would be deleted, 1 kept\n") {
		t.Errorf("want \"2 runs would be deleted, 1 kept\" as the last line, got the error %v and:\n%s",
			err, text.String())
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
	c := runsCommand{program: eddy, store: eddytest.StoreOf(t, "g-counter", "pn-counter")}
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
	c := runsCommand{program: eddy, store: eddytest.StoreOf(t, "echo")}
	all, err := c.stored()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(all[0].Dir, stored.ResultsFile)); err != nil {
		t.Fatal(err)
	}
	if all, err = c.stored(); err != nil || len(all) != 1 || all[0].Verdict != "not judged" {
		t.Errorf(`got %+v, %v, want one run that is "not judged"`, all, err)
	}
	c.store = filepath.Join(c.store, "none")
	if _, err := c.stored(); err == nil || !strings.Contains(err.Error(), "there is no store") {
		t.Errorf("got the error %v, want one that says that there is no store", err)
	}
}
