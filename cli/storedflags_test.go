package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/cli/builtin"
	"eddy/internal/cli/cmdline"
	"eddy/internal/nodekit/replay"
	"eddy/internal/test/eddytest"
)

func TestStoredCommandsGetTodaysFlags(t *testing.T) {
	t.Parallel()
	for stored, want := range map[string]string{
		"echo --deeds 1s:heal --seed 1":                       "echo --actions 1s:heal --seed 1",
		"broadcast --deeds=1s:heal -- --fault=gives-up":       "broadcast --actions=1s:heal -- --bug=gives-up",
		"txn-list-append -- --shelf 99 --strategy chunks":     "txn-list-append -- --cache-chunks 99 --strategy chunks",
		"txn-list-append --vary shelf=9,99 --vary=rate=1,2":   "txn-list-append --vary cache-chunks=9,99 --vary=rate=1,2",
		"kafka --vary idle=1s,2s -- --idle 1m --window 5ms":   "kafka -- --window 5ms",
		"kafka -- --bug missed-in-transfer --strategy owner":  "kafka -- --strategy owner",
		"serve broadcast --fault gives-up --record r":         "serve broadcast --bug gives-up --record r",
		"kafka -- --bug eager-start":                          "kafka -- --bug eager-start",
		"kafka --bin node --vary idle=1,2 -- --fault x -v --": "kafka --bin node --vary idle=1,2 -- --fault x -v --",
	} {
		if got := strings.Join(eddy.Services.Translate(strings.Fields(stored)), " "); got != want {
			t.Errorf("%s becomes %s, want %s", stored, got, want)
		}
	}
}

func TestStoredFlagsOfAUsersServiceStayUnchanged(t *testing.T) {
	t.Parallel()
	own := serviceWithFlags([]string{"fault", "shelf", "idle", "bug"})
	own.Workload = builtin.Kafka().Workload

	const stored = "kafka -- --fault a --shelf b --idle c --bug missed-in-transfer"
	if got := strings.Join(cmdline.Services{own}.Translate(strings.Fields(stored)), " "); got != stored {
		t.Errorf("%s becomes %s", stored, got)
	}
}

// withOldFlag replaces the name of a flag in a stored file.
func withOldFlag(t *testing.T, pattern, current, old string) (path string) {
	t.Helper()
	paths, _ := filepath.Glob(pattern)
	if len(paths) != 1 {
		t.Fatalf("%s matches %q, want one file", pattern, paths)
	}
	text, err := os.ReadFile(paths[0])
	if err != nil || !strings.Contains(string(text), current) {
		t.Fatalf("%s does not contain %s: %v", paths[0], current, err)
	}
	if err := os.WriteFile(paths[0], []byte(strings.ReplaceAll(string(text), current, old)), 0o644); err != nil {
		t.Fatal(err)
	}
	return paths[0]
}

func TestFilesWithOldFlagsAreRepeated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const run = " txn-list-append --node-count 1 --time-limit 1 --seed 1 --quiet "
	const nodeFlags = "--strategy=chunks --cache-chunks=99"

	eddytest.Output(t, "sim"+run+"--store", dir, "--", "--strategy=chunks", "--cache-chunks=99")
	manifest := withOldFlag(t, filepath.Join(dir, "txn-list-append", "2*", "run.json"), "cache-chunks", "shelf")
	s, err := eddy.StoredSimulation(filepath.Dir(manifest))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(s.Command(), nodeFlags) {
		t.Errorf("the stored run has the command %s, want the flags %s", s.Command(), nodeFlags)
	}

	_, advice, _ := eddytest.Run(t, "replay", filepath.Dir(manifest))
	eddytest.ExpectMatches(t, advice, nodeFlags)

	file := filepath.Join(dir, "sweep.csv")
	eddytest.Output(t, "bench"+run+"--seeds 1 --vary cache-chunks=98,99 --csv", file, "--", "--strategy=chunks")
	withOldFlag(t, file, "cache-chunks", "shelf")
	eddytest.ExpectMatches(t, eddytest.Output(t, "bench --quiet --replay", file), "cache-chunks")
}

func TestOnlyAReplayAcceptsOldFlags(t *testing.T) {
	line := commandLine{eddy, strings.Fields("serve txn-list-append --shelf=1 --strategy=chunks")}
	if err := line.execute(); err == nil || !strings.Contains(err.Error(), "unknown flag") {
		t.Errorf("got the error %v, want an unknown flag", err)
	}

	// The variable affects the whole process, so this test is not parallel. The invalid value stops the command.
	t.Setenv(replay.Variable, "{}")
	if err := line.execute(); err == nil || !strings.Contains(err.Error(), "cache-chunks") {
		t.Errorf("in a replay, got the error %v, want one about the value of --cache-chunks", err)
	}
}
