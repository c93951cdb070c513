package tracecmd

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/cli/cmdline"
	"eddy/internal/test/eddytest"
)

func TestSummaryBeginsByNamingItsRun(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	args := append(strings.Fields("sim echo --node-count 1 --time-limit 1 --seed 1 --trace full --store"), store)
	eddytest.Output(t, "", args...)
	dir, err := filepath.EvalSymlinks(filepath.Join(store, "latest"))
	if err != nil {
		t.Fatal(err)
	}

	summary := eddytest.Output(t, "trace --store", store)
	want := "Run: " + cmdline.Shell([]string{dir}) + "\nMade by: " + cmdline.Shell(args) + "\n"
	if !strings.HasPrefix(summary, want) {
		t.Errorf("the summary does not begin with %q:\n%s", want, summary)
	}

	var decoded struct {
		Run runName
		Ops int
	}
	if err := json.Unmarshal([]byte(eddytest.Output(t, "trace --json --store", store)), &decoded); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(decoded.Run.Paths, []string{dir}) || decoded.Ops == 0 {
		t.Errorf("the JSON has %+v, want the directory %s and some operations", decoded, dir)
	}

	log := filepath.Join(dir, "node-logs", "n0.log")
	summary = eddytest.Output(t, "trace", log)
	if want := "Run: " + cmdline.Shell([]string{log}) + "\n"; !strings.HasPrefix(summary, want) {
		t.Errorf("the summary of a log does not begin with %q:\n%s", want, summary)
	}
}

func TestTraceOfAnEmptyStoreExplainsHowToGetARunOfGlomers(t *testing.T) {
	t.Parallel()
	_, stderr, status := eddytest.Run(t, "trace", "--store", t.TempDir())
	if status != 2 || !strings.Contains(stderr, "glomers") {
		t.Errorf("status %d, want 2 and a hint about glomers:\n%s", status, stderr)
	}
}
