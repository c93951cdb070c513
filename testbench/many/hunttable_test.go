package many

import (
	"slices"
	"testing"

	"eddy/testbench/many/search"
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
