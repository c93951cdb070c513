package txn

import (
	"encoding/json"
	"testing"
	"time"

	"eddy/internal/workloadkit/txn/analysis"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// The weakest model that write skew violates is repeatable-read. A user who asked for serializable may not know how
// the two are related, so the reason must name both.
func TestTheReasonNamesTheModelThatWasAskedFor(t *testing.T) {
	var h history.History
	for i, value := range []string{`[["w",1,1],["r",2,null]]`, `[["w",2,1],["r",1,null]]`, `[["w",1,1],["r",2,null]]`, `[["w",2,1],["r",1,null]]`} {
		kind := history.Invoke
		if i > 1 {
			kind = history.OK
		}
		h = append(h, history.Op{Index: i, Time: time.Duration(i), Type: kind, Process: i % 2, F: "txn", Value: json.RawMessage(value)})
	}
	for model, want := range map[string]string{
		"serializable":    "G2-item: violates repeatable-read, and so serializable",
		"repeatable-read": "G2-item: violates repeatable-read",
	} {
		r, _, err := Check(h, analysis.Registers, checker.Options{ConsistencyModels: []string{model}})
		if err != nil || r.Reason() != want {
			t.Errorf("%s: got %q, %v, want %q", model, r.Reason(), err, want)
		}
	}
}
