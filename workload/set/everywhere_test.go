package set

import (
	"encoding/json"
	"strings"
	"testing"

	"eddy/internal/test/workloadtest"
	"eddy/workload/checker"
)

// A value that the last read returns does not count as lost, even if another node never receives it. The run fails
// nevertheless, unless the check is lenient.
func TestValuesThatSomeFinalReadsMissFailTheRun(t *testing.T) {
	h := workloadtest.RunOf(t,
		"0 0 invoke add 1", "1 0 ok add 1", "2 0 invoke add 2", "3 0 ok add 2",
		"10 1 invoke read -", "11 1 ok read [1]", "12 0 invoke read -", "13 0 ok read [1,2]")
	for i := range h {
		h[i].Final = h[i].F == "read"
	}
	options := checker.Options{NodeOf: func(process int) string { return []string{"n0", "n1"}[process] }}
	r, err := runChecker("add", h, options)
	const want = "1 value is not on every node after recovery: 2; n1 is missing 2"
	if err != nil || r.Valid != checker.Valid || r.Verdict() != checker.Invalid || r.Workload.Reason() != want {
		t.Errorf("got %v and %v, %q, %v, want valid only for Maelstrom", r.Valid, r.Verdict(), r.Workload.Reason(), err)
	}
	exited := options
	exited.Problems = []checker.Problem{{Node: "n0", Kind: checker.Exit}}
	if r, _ = runChecker("add", h, exited); r.Workload.Verdict() != checker.Valid || len(r.StrictFindings) != 1 {
		t.Errorf("after an exit: %v, %q, want only a finding", r.Workload.Verdict(), r.StrictFindings)
	}
	options.Lenient = true
	r, err = runChecker("add", h, options)
	if err != nil || r.Verdict() != checker.Valid || len(r.StrictFindings) != 1 || r.StrictFindings[0] != want {
		t.Errorf("got %v, %q, %v, want a valid run with the one finding %q", r.Valid, r.StrictFindings, err, want)
	}
	options.Strict = true
	r, err = runChecker("add", h, options)
	w := r.FirstLost()
	if err != nil || r.Valid != checker.Invalid || len(r.StrictFindings) > 0 || r.Workload.Reason() != want || w == nil || string(w.Value) != "2" || w.LastMissed.Index != 4 {
		t.Errorf("strict: %v, %q, %+v, %v", r.Valid, r.Workload.Reason(), w, err)
	}
	h[5].Value = json.RawMessage("[2,1]")
	if r, _ = runChecker("add", h, options); r.Valid != checker.Valid {
		t.Errorf("reads that agree: %v", r.Valid)
	}
}

func TestFinalReadsThatProveNoLossDoNotFailTheRun(t *testing.T) {
	for name, c := range map[string]struct{ add, read string }{
		"the read has timed out":         {"ok add 2", "info read -"},
		"the value was not acknowledged": {"info add 2", "ok read [1]"},
	} {
		h := workloadtest.RunOf(t,
			"0 0 invoke add 1", "1 0 ok add 1", "2 2 invoke add 2", "3 2 "+c.add,
			"10 1 invoke read -", "11 1 "+c.read, "12 0 invoke read -", "13 0 ok read [1,2]")
		for i := range h {
			h[i].Final = h[i].F == "read"
		}
		if r, err := runChecker("add", h, checker.Options{}); err != nil || r.Verdict() != checker.Valid {
			t.Errorf("%s: the verdict is %v (%v), want valid", name, r.Verdict(), err)
		}
	}
}

func TestAnInterruptedRunHasNoVerdict(t *testing.T) {
	lost := []string{"0 0 invoke add 1", "1 0 ok add 1", "2 0 invoke read -", "3 0 ok read []"}
	r := checked(t, checker.Options{Interrupted: true}, lost...)
	if text, err := json.Marshal(r); err != nil || r.Valid != checker.Unknown || !r.Interrupted || len(r.Witnesses) > 0 || !strings.Contains(string(text), `"valid?":"unknown"`) {
		t.Errorf("got %v, %s, %v, want the verdict unknown for an interrupted run, without witnesses",
			r.Valid, text, err)
	}
	if r := checked(t, checker.Options{}, lost...); r.Valid != checker.Invalid {
		t.Errorf("the whole run: %v", r.Valid)
	}
}
