package cli

import (
	"os"
	"path/filepath"
	"testing"
)

// Windows creates symbolic links only in developer mode.
func TestCommandsFindTheNewestRunWithoutALink(t *testing.T) {
	store := t.TempDir()
	for _, workload := range []string{"unique-ids", "echo"} {
		eddyOutput(t, "sim --seed 1 --time-limit 1 --trace full --quiet --store", store, workload)
	}
	latest := filepath.Join(store, "latest")
	if err := os.Remove(latest); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"trace", "--store", store}, {"top", "--store", store}, {"trace", latest}, {"check", latest}} {
		out := eddyOutput(t, "", args...)
		expectMatches(t, out, `echo`)
		expectNone(t, out, `generate|unique`)
	}
}
