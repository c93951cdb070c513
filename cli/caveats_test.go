package cli

import (
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/show/drawing"
	"eddy/internal/stored/model"
	"eddy/internal/sweeps"
	"eddy/internal/test/eddytest"
	"eddy/internal/workloadkit/caveat"
	"eddy/workload/checker"
)

func TestCaveatsGoWhereverTheVerdictGoes(t *testing.T) {
	t.Parallel()
	store := t.TempDir()
	out := eddytest.Simulation(t, eddytest.ShortOptions("broadcast", 2), "").Record(store, nil)
	out.NoteLateness(cluster.Delays{Count: 100, P99: time.Second, Max: time.Second})
	if err := out.Save(); err != nil {
		t.Fatal(err)
	}

	dir := out.Meta.Dir
	for _, command := range []string{"trace", "check"} {
		text := eddytest.Output(t, command, dir)
		if !strings.HasPrefix(text, "MACHINE TOO BUSY: the test ran up to") {
			t.Errorf("%s does not begin with the busy machine:\n%s", command, text)
		}
	}

	out.Results.Failures = []checker.Problem{{Node: "n0", Kind: checker.Panic, Text: "panicked."}}
	if err := out.Save(); err != nil {
		t.Fatal(err)
	}

	_, page := drawing.VerdictOf(model.Open(dir).Files(), eddytest.Program().Workloads)
	for view, text := range map[string]string{
		"trace":        eddytest.Output(t, "trace", dir),
		"runs":         eddytest.Output(t, "runs --store", store),
		"runs --json":  eddytest.Output(t, "runs --json - --store", store),
		"runs compare": eddytest.Output(t, "runs compare", dir, dir),
		"the page":     page.Doubt,
		"a sweep":      strings.Join(sweeps.VerdictOf(1, &out).Caveats, " "),
	} {
		if !strings.Contains(text, caveat.Overlooked) {
			t.Errorf("%s does not say that Maelstrom would accept the run:\n%s", view, text)
		}
		if !strings.Contains(strings.ToLower(text), "too busy") {
			t.Errorf("%s does not say that the machine was too busy:\n%s", view, text)
		}
	}
}
