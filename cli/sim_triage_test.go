package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/cli/developer"
	"eddy/internal/cli/searches"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/sweeps"
)

func TestFailuresOfOneReasonAreOneGroup(t *testing.T) {
	t.Parallel()
	why := map[uint64]string{
		3: sweeps.Reason("value 0, acknowledged by n0 at 0.000 s, never reached n4: link n1 -> n4 sent it in n1/4 at 0.049 s, lost in a partition."),
		5: sweeps.Reason("value 17, acknowledged by n12 at 3.250 s, never reached n1: link n2 -> n1 sent it in n2/433 at 3.3 s, lost in a partition."),
		7: sweeps.Reason("value 17, acknowledged by n2 at 3.250 s, never reached n1: link n2 -> n1 never sent it."),
	}
	failures := []sweeps.Verdict{{Seed: 3, Failure: "values lost"}, {Seed: 5, Failure: "values lost"}, {Seed: 7, Failure: "values lost"}, {Seed: 9, Failure: "stuck"}}
	groups := sweeps.Grouped(failures, why)
	if len(groups) != 3 || len(groups[0].Seeds) != 2 || groups[0].Seeds[1] != 5 {
		t.Fatalf("got %+v, want 3 groups, the first with 2 seeds, of which the second is 5", groups)
	}

	file := filepath.Join(t.TempDir(), "before.json")
	const stored = `{"workload": "broadcast", "wording": 2, "runs": [
		{"seed": 1, "verdict": "failed", "cause": "values lost", "reason": "it was forgotten"},
		{"seed": 2, "verdict": "failed", "cause": "values lost", "reason": "it was never sent"},
		{"seed": 3, "verdict": "failed", "cause": "a node exited", "reason": "it panicked"}]}`
	if err := os.WriteFile(file, []byte(stored), 0o600); err != nil {
		t.Fatal(err)
	}
	before, err := sweeps.ReadGroups(file, "broadcast")
	if err != nil {
		t.Fatal(err)
	}

	var printed bytes.Buffer
	searches.PrintGroups(&printed, groups, before, func(sweeps.Group) string { return "eddy sim" })
	for _, want := range []string{
		"2 runs, still failing (2 of this kind before): values lost: value _, acknowledged by n_", "seeds 3, 5",
		"1 run, new: stuck", "gone: a node exited (1 before)", "      eddy sim",
	} {
		if !strings.Contains(printed.String(), want) {
			t.Errorf("no %q in\n%s", want, &printed)
		}
	}
}

func TestReasonsDoNotDependOnTheLengthOfMessages(t *testing.T) {
	t.Parallel()
	polled := sweeps.Reason(`key 3: one poll returned 4, then 9, and skipped 5, 6, 7. n0 was asked {"type":"poll","offsets":{"3":1,"4":2}} at 0.5 s and replied {"type":"poll_ok","msgs":{"3":[[1,2],... (400 bytes) at 0.6 s.`)
	if want := "key _: one poll returned _, then _, and skipped _. n_ was asked poll at _ s and replied poll_ok at _ s."; polled != want {
		t.Errorf("got %q, want %q", polled, want)
	}
}

func TestAFileOfAnEarlierSweepIsThatOfTheWorkload(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "sweep.json")
	for text, want := range map[string]string{"{}": "this file was not written by", `{"workload":"kafka"}`: "its workload is kafka, but this sweep runs broadcast"} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := sweeps.ReadGroups(file, "broadcast"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want one that contains %q", text, err, want)
		}
	}
}

func TestMutateTellsWhichFaultsNotice(t *testing.T) {
	t.Parallel()
	bugs, err := developer.Bugs(eddy, []string{"unique-ids"}, []string{developer.NoBug, "forgets-starts"})
	if err != nil {
		t.Fatal(err)
	}
	own := developer.Mutations{Seeds: 5, First: 1}
	faults := []string{developer.NoFault, nemesis.FaultKill, nemesis.FaultPause, developer.AllFaults}
	correct, wrong := own.Notice(t.Context(), bugs[0], faults), own.Notice(t.Context(), bugs[1], faults)
	if correct.Any() {
		t.Errorf("without a mistake: %+v", correct)
	}
	if wrong.Failed[developer.NoFault] != 0 || wrong.Failed[nemesis.FaultPause] != 0 || wrong.Failed[nemesis.FaultKill] == 0 {
		t.Errorf("ids that begin again after a kill: %+v", wrong)
	}
}
