package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/playcmd"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/traceview/slowest"
)

// maelstromRun creates a run in the state in which Maelstrom keeps it while the test is in progress, and points
// store/current at it. Its log covers the given times, and is written as if by a machine in another time zone.
func maelstromRun(t *testing.T, store string, start, end time.Time, nodeArgs string) (dir string) {
	t.Helper()
	zone := time.FixedZone("", -7*60*60)
	entry := func(at time.Time, text string) string {
		return at.In(zone).Format("2006-01-02 15:04:05,000") + "{GMT}\tINFO\t[jepsen test runner] jepsen.core: " + text + "\n"
	}
	name := filepath.Join("broadcast", start.In(zone).Format("20060102T150405.000Z0700"))
	writeRun(t, store, name, map[string]string{"jepsen.log": entry(start, "Command line:\nlein run test -w broadcast --bin ./eddy -- serve broadcast "+nodeArgs) +
		entry(start, "Relative time begins now") + entry(end, "Run complete")})
	dir = filepath.Join(store, name)
	_ = os.Remove(filepath.Join(store, "current")) // The link does not exist before the first run.
	record := fmt.Sprintf(`{"time":%d,"event":"receive","node":"n0","actor":"stdin","type":"read","id":"c1/%d","src":"c1"}`+"\n",
		start.Truncate(time.Millisecond).Add(2500*time.Millisecond).UnixNano(), start.Unix())
	for _, err := range []error{
		os.Symlink(name, filepath.Join(store, "current")),
		os.Mkdir(filepath.Join(dir, stored.LogDir), 0o755),
		os.WriteFile(filepath.Join(dir, stored.LogDir, "n0.log"), []byte(record), 0o644),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestCommandsReadTheNewestRunOfMaelstromsOwnStore(t *testing.T) {
	t.Parallel()
	store, start := t.TempDir(), time.Unix(1_700_000_000, 0)
	old := maelstromRun(t, store, start, start, "")
	for from, to := range map[string]string{
		"../internal/test/workloadtest/testdata/recordings/broadcast/lost": old,
		"../internal/engine/maelstrom/testdata/net-journal":                filepath.Join(old, "net-journal"),
	} {
		if err := os.CopyFS(to, os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	if err := stored.PointLatest(store, old); err != nil {
		t.Fatal(err)
	}
	if report := decoded[slowest.Report](t, eddytest.Output(t, "trace --slowest 2 --json --store", store)); len(report.Requests) != 2 {
		t.Errorf("--slowest found %d requests in Maelstrom's journal", len(report.Requests))
	}
	if open, remove, err := playcmd.OpenStored(eddy, old); err != nil || playcmd.Bench(eddy, open).Stored == nil {
		t.Errorf("play: %v", err)
	} else {
		remove()
	}
	if got := eddytest.Output(t, "trace --tail --store", store); !strings.Contains(got, "2.500 s") {
		t.Errorf("--tail does not count from the start of the history:\n%s", got)
	}

	maelstromRun(t, store, start.Add(time.Minute), start.Add(time.Minute), "")
	if got := eddytest.Output(t, "trace --actor stdin --store", store); !strings.Contains(got, "2.500 s") || !strings.Contains(got, "c1/1700000060") {
		t.Errorf("trace does not show the run in progress:\n%s", got)
	}
	if got := eddytest.Stderr(t, "trace", "--node", "none", filepath.Join(store, "latest")); !strings.Contains(got, "is not the newest run") {
		t.Errorf("no warning about the older run: %q", got)
	}
}

func TestRunOfMaelstromHasOnlyItsOwnRecordings(t *testing.T) {
	t.Parallel()
	run, dir, store := eddytest.Shell(t), t.TempDir(), t.TempDir()
	var runs []string
	for range 2 {
		start := time.Now()
		const init = `{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}`
		if out, status := run("echo '" + init + "' | 'my tools/eddy' serve broadcast --record " + dir); status != 0 {
			t.Fatalf("the node exited with %v, want 0:\n%v", status, out)
		}
		time.Sleep(2 * time.Millisecond) // The log's timestamps have millisecond resolution.
		runs = append(runs, maelstromRun(t, store, start, time.Now(), "--record "+dir))
	}
	for _, path := range runs {
		if out, status := run("'my tools/eddy' replay " + path); status != 0 || !strings.Contains(out, "IDENTICAL: 1 recording of 1 node") {
			t.Errorf("exit status %d:\n%s", status, out)
		}
	}
	if out, _ := run("'my tools/eddy' trace --state n0 " + dir); !strings.Contains(out, "may come from different runs") {
		t.Errorf("no warning about the two runs:\n%s", out)
	}
}
