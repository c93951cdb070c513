package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cli/command"
	"eddy/internal/cluster"
	"eddy/internal/show/drawing"
	"eddy/internal/stored"
	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/runfiles"
	"eddy/trace"
	"eddy/workload/report"
	"eddy/workload/set"
)

func TestThePictureOfAFailedRunSaysWhyAndNamesTheLostValues(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, faultyOptions(1), "--bug gives-up")
	out := s.Record(t.TempDir(), nil)
	command.ExplainRun(s, &out)
	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	lost := out.Results.Workload.(*set.Results).Lost
	title, v := drawing.VerdictOf(run, eddy.Workloads)
	if !strings.HasPrefix(title, "broadcast ") || v.Word != "invalid" || v.Heading != "Lost values" || v.Total != len(lost) {
		t.Errorf("%s: %+v, of %d lost values", title, v, len(lost))
	}
	if v.Cause == "" || v.Cause != out.Meta.Cause {
		t.Errorf("the cause is kept as %q, not %q", v.Cause, out.Meta.Cause)
	}
	for _, value := range lost {
		if !slices.Contains(v.Values, string(value)) {
			t.Errorf("lost value %s is not among %q", value, v.Values)
		}
	}

	// After a run is moved out of the store, its parent directory no longer names the workload, but its verdict must
	// still be available.
	moved := filepath.Join(t.TempDir(), "kept")
	if err := os.Rename(out.Meta.Dir, moved); err != nil {
		t.Fatal(err)
	}
	run, err = trace.Open(moved)
	if err != nil {
		t.Fatal(err)
	}
	if _, again := drawing.VerdictOf(run, eddy.Workloads); again.Word != "invalid" || again.Cause != v.Cause {
		t.Errorf("moved elsewhere it is %+v", again)
	}
}

func TestThePictureOfAValidRunNamesNoValues(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, faultyOptions(1), "")
	out := s.Record(t.TempDir(), nil)
	command.ExplainRun(s, &out)
	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, v := drawing.VerdictOf(run, eddy.Workloads); v.Word != "valid" || !strings.HasSuffix(v.Reason, "none lost") || v.Cause != "" || len(v.Values) > 0 {
		t.Errorf("got %+v, want a valid verdict with none lost, and without a cause or values", v)
	}
}

func TestRunKeepsItsMissedTargetsAndABusyMachineForThePage(t *testing.T) {
	t.Parallel()
	s := eddytest.Simulation(t, eddytest.ShortOptions("broadcast", 2), "")
	s.Meta.Targets = []report.Target{report.ServerMessagesPerOp(0.001), report.MaxStableLatency(time.Hour)}
	out := s.Record(t.TempDir(), nil)
	out.NoteLateness(cluster.Delays{Count: 100, P99: time.Second, Max: time.Second})
	if err := out.Save(); err != nil {
		t.Fatal(err)
	}
	made, _, _ := runfiles.ReadManifest(out.Meta.Dir)
	eddytest.ExpectMatches(t, strings.Join(made.Warnings, " "), `^The machine was too busy: .* Missed targets: server messages per op < [\d.]+\.$`)

	out.Meta.ChangedFlags = []string{"--time-limit 6"}
	if err := out.Save(); err != nil {
		t.Fatal(err)
	}
	made, _, _ = runfiles.ReadManifest(out.Meta.Dir)
	eddytest.ExpectMatches(t, strings.Join(made.Warnings, " "), `Missed targets, with flags that are not official: server messages per op`)

	const late = "The test bench delivered messages late: the machine is too slow or too busy for this cluster."
	out.Meta.Busy, out.Meta.Targets, out.Meta.Warnings = "", nil, []string{"--seed has no effect.", late}
	if err := out.Save(); err != nil {
		t.Fatal(err)
	}
	if made, _, _ = runfiles.ReadManifest(out.Meta.Dir); !slices.Equal(made.Warnings, out.Meta.Warnings) {
		t.Errorf("after short delays, the warnings are %q", made.Warnings)
	}
}

func TestThePageOfARunHasItsDoubt(t *testing.T) {
	t.Parallel()
	out := eddytest.Simulation(t, eddytest.ShortOptions("echo", 1), "").Record(t.TempDir(), nil)
	out.Results.Doubt = "this may be wrong, because main.go:7 breaks a rule for actors"
	if err := report.WriteJSON(filepath.Join(out.Meta.Dir, stored.ResultsFile), out.Results); err != nil {
		t.Fatal(err)
	}

	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, v := drawing.VerdictOf(run, eddy.Workloads); v.Doubt != out.Results.Doubt {
		t.Errorf("the doubt is %q, want %q", v.Doubt, out.Results.Doubt)
	}
}
