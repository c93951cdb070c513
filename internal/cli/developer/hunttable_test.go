package developer

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/sweeps/search"
)

func TestATableOfHuntsComparesWithRandom(t *testing.T) {
	var hunts []Hunt
	add := func(bug, name string, seeds int, found bool, cpu float64) {
		for r := range 3 {
			hunts = append(hunts, Hunt{Service: "s", Bug: bug, Search: name, Repetition: r, Seeds: seeds, Found: found, CPU: cpu, Virtual: 10 * cpu})
		}
	}
	add("easy", search.Random, 8, true, 4)
	add("easy", search.Swarm, 2, true, 1)
	add("hard", search.Random, 100, false, 64)
	add("hard", search.Swarm, 9, true, 4)
	add("odd", search.Random, 1, true, 1)
	add("odd", search.Swarm, 100, false, 64)
	ratio, missed := tabulate(hunts).against(search.Swarm)
	if ratio < 0.99 || ratio > 1.01 { // the geometric mean of 1/4, 1/16 and 64
		t.Errorf("swarm takes %.3f of random's time, want 1", ratio)
	}
	if !slices.Equal(missed, []string{"s odd"}) {
		t.Errorf("swarm misses %q", missed)
	}
}

func TestTableNamesTheLimitThatEndedAHunt(t *testing.T) {
	var table strings.Builder
	PrintHunts(&table, []Hunt{{Service: "s", Bug: "hard", Search: search.Random, Seeds: 40, CPU: 3}})
	if text := table.String(); !strings.Contains(text, "never (40, 3.00 s)") || !strings.Contains(text, "--cpu-limit") {
		t.Errorf("want \"never (40, 3.00 s)\" and the flag --cpu-limit, got:\n%s", text)
	}
}

func TestHuntsSavedByASpreadsheetAreReadOrRejected(t *testing.T) {
	for _, found := range []string{"TRUE", "FALSE", "WAHR"} {
		path := filepath.Join(t.TempDir(), "hunts.csv")
		text := strings.Join(huntColumns, ",") + "\ns,b,random,0," + found + ",1,1,1,,\n"
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		hunts, err := readHunts(path)
		if (err != nil) != (found == "WAHR") || err == nil && hunts[0].Found != (found == "TRUE") {
			t.Errorf("%s: got %+v, %v, want an error only for WAHR, and Found only for TRUE", found, hunts, err)
		}
	}
}
