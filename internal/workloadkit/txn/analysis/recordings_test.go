package analysis

import (
	"encoding/json"
	"slices"
	"testing"

	"eddy/workload/history"
)

// recorded holds the results that the real Maelstrom, with Elle 0.2.2, produced for a history.
type recorded struct {
	Valid   bool     `json:"valid?"`
	Types   []string `json:"anomaly-types"`
	Not     []string `json:"not"`
	AlsoNot []string `json:"also-not"`
}

func checkRecording(t *testing.T, name string, data Data, strict bool, models ...string) (recorded, *Analysis) {
	t.Helper()
	dir := "../../../test/workloadtest/testdata/recordings/" + name
	h, err := history.ReadFile(dir + "/history.edn.gz")
	if err != nil {
		t.Fatal(err)
	}
	raw, err := history.ReadResultsFile(dir + "/results.edn")
	if err != nil {
		t.Fatal(err)
	}
	var theirs struct {
		Workload recorded `json:"workload"`
	}
	if err := json.Unmarshal(raw, &theirs); err != nil {
		t.Fatal(err)
	}
	return theirs.Workload, check(t, h, data, strict, models...)
}

// analyse runs a strict check, which also finds the anomalies that Elle does not report.
func analyse(t *testing.T, h history.History, data Data, models ...string) *Analysis {
	t.Helper()
	return check(t, h, data, true, models...)
}

func check(t *testing.T, h history.History, data Data, strict bool, models ...string) *Analysis {
	t.Helper()
	pairs, err := h.Pair()
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := ParseModels(models)
	if err != nil {
		t.Fatal(err)
	}
	a, err := Check(h, pairs, data, parsed, strict)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestAnomaliesAreThoseElleFound(t *testing.T) {
	for _, c := range []struct {
		name   string
		data   Data
		models []string
	}{
		{"txn-rw-register/valid", Registers, []string{"read-committed"}},
		{"txn-rw-register/invalid", Registers, nil},
		{"txn-list-append/valid", Lists, nil},
	} {
		theirs, ours := checkRecording(t, c.name, c.data, false, c.models...)
		if theirs.Valid != (len(ours.Forbidden) == 0) || !slices.Equal(ours.Forbidden, theirs.Types) {
			t.Errorf("%s: found %v, Elle %v", c.name, ours.Forbidden, theirs.Types)
		}
		if _, strictly := checkRecording(t, c.name, c.data, true, c.models...); theirs.Valid != (len(strictly.Forbidden) == 0) {
			t.Errorf("%s: strictly found %v", c.name, strictly.Forbidden)
		}
		if !theirs.Valid && (!slices.Equal(ours.Not, theirs.Not) || !slices.Equal(ours.AlsoNot, theirs.AlsoNot)) {
			t.Errorf("%s: not %v, also not %v; Elle: not %v, also not %v", c.name, ours.Not, ours.AlsoNot, theirs.Not, theirs.AlsoNot)
		}
	}
}

// Elle timed out after a second on the only component of this history, and reported the cycle that it had found so far.
// Every anomaly that it reported is found too, under the same name or as a worse one, and the same models are ruled
// out.
func TestWhereElleGaveUpNothingItFoundIsMissing(t *testing.T) {
	theirs, ours := checkRecording(t, "txn-list-append/invalid", Lists, true)
	found := implied(ours.Forbidden...)
	for _, name := range theirs.Types {
		if name != "cycle-search-timeout" && !found[name] {
			t.Errorf("Elle found %s, here there are %v", name, ours.Forbidden)
		}
	}
	for _, name := range []string{"G0", "incompatible-order", "lost-update"} {
		if !slices.Contains(ours.Forbidden, name) {
			t.Errorf("no %s: %v", name, ours.Forbidden)
		}
	}
	if !slices.Equal(ours.Not, theirs.Not) || !slices.Equal(ours.AlsoNot, theirs.AlsoNot) {
		t.Errorf("not %v, also not %v; Elle: not %v, also not %v", ours.Not, ours.AlsoNot, theirs.Not, theirs.AlsoNot)
	}
}
