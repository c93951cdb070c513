package reproduce

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/logline"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
)

func TestLiveRunsReplayIdentically(t *testing.T) {
	// Not parallel, because its nodes run in real time.
	for _, flags := range testscale.Cases(eddytest.LiveRuns, 1) {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			run := eddytest.Shell(t)
			workload, rest, _ := strings.Cut(flags, " ")
			// The verdict does not matter: a run that fails must replay too.
			ran, _ := run(fmt.Sprintf("'my tools/eddy' test %s --engine builtin --node-count 3 --rate 50 --time-limit 2 --recovery 500ms "+
				"--nemesis-interval 0.5 --latency 5 --quiet %s", workload, rest))
			text, status := run("'my tools/eddy' replay --json")
			if status != 0 {
				t.Fatalf("status %d:\n%s\n%s", status, text, ran)
			}
			lines := 0
			for _, r := range eddytest.Decoded[[]nodeReplay](t, text) {
				if lines += r.Lines; !r.Identical || r.Ended != "" {
					t.Errorf("got %+v, want an identical replay that does not stop early", r)
				}
			}
			if states, _ := run("'my tools/eddy' trace --state n0,n1,n2"); strings.Contains(states, "other values") {
				t.Errorf("two replays gave different states:\n%s", states)
			}
			if lines == 0 {
				t.Errorf("no output was compared:\n%s", text)
			}
		})
	}
}

func TestReplayKeepsTheTimesOfPlainLines(t *testing.T) {
	t.Parallel()
	const record = `{"time":1735689600000000000,"event":"spawn","node":"n0","actor":"set"}`
	dir := eddytest.RunWithLines(t, record, "second", record, record, "fifth")
	part := filepath.Join(t.TempDir(), "trace")
	if err := os.WriteFile(part, []byte(record+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}

	for range 2 {
		if err := storeTrace(dir, "n0", []string{part}, &loggap.Limit{}); err != nil {
			t.Fatal(err)
		}
		eddytest.ExpectMatches(t, eddytest.Output(t, "trace --event log", dir), `^0.002 s n0 second 0.005 s n0 fifth\s*$`)
	}
}

func TestReplayKeepsOnlyTheCausesThatItDoesNotRenumber(t *testing.T) {
	t.Parallel()
	for cause, kept := range map[string]bool{"c1/2": true, "lin-kv/n0-4": true, "n1.bwma/7": false, "n0.bwma:2.9": false} {
		for _, text := range []string{"plain", `{"n":1}`} {
			stamp := logline.Stamp{Time: 1, Node: "n0", Actor: "set", Cause: cause}
			line := logline.AppendStamped(nil, stamp, text)
			if !kept {
				stamp.Cause = ""
			}
			if got, want := withoutOldCause(line), logline.AppendStamped(nil, stamp, text); string(got) != string(want) {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}
