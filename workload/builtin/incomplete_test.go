package builtin

import (
	"encoding/json"
	"strings"
	"testing"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// operation returns the invocation and the completion of an operation.
func operation(f, value string) history.History {
	op := history.Op{Type: history.Invoke, F: f}
	if value != "" {
		op.Value = json.RawMessage(value)
	}
	done := op
	done.Type = history.OK
	return history.History{op, done}
}

func TestLineBreaksInAHistoryStayOutOfErrors(t *testing.T) {
	const forged = "x\nlock: valid"
	mismatched := operation("acquire", "")
	mismatched[1].F = forged
	for _, h := range []history.History{operation(forged, ""), mismatched, operation("acquire", "[\n1]")} {
		if _, err := Workloads().Check("lock", h, checker.Options{}); err == nil || strings.Contains(err.Error(), "\n") {
			t.Errorf("%+v: got the error %q, want one without a line break", h[1], err)
		}
	}
}

func TestHistoriesWithoutValuesOrKeysGetReadableMessages(t *testing.T) {
	if _, err := Workloads().Check("lock", operation("acquire", ""), checker.Options{}); err == nil || !strings.Contains(err.Error(), "acquire has no value") {
		t.Errorf("a lock history without values: %v", err)
	}
	h := append(operation("write", "1"), operation("read", "2")...)
	for i := range h {
		h[i].Index = i
	}
	r, err := Workloads().Check("lin-kv", h, checker.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := report.Terminal(&text, r, report.Meta{}); err != nil || r.Valid != checker.Invalid || strings.Contains(text.String(), "key null") {
		t.Errorf("a lin-kv history without keys: %v\n%s", err, text.String())
	}
}
