package testbench

import (
	"testing"
	"time"

	"eddy/workload/history"
)

func TestFailuresAreReportedOnlyIfTheyOutnumberSuccesses(t *testing.T) {
	var h history.History
	for i := range 100 {
		for _, f := range []string{"cas", "renew", "poll"} {
			h = append(h, history.Op{Type: history.Fail, F: f, Time: time.Duration(i+1) * time.Second, Error: []byte(`"no key"`)})
		}
		h = append(h, history.Op{Type: history.OK, F: "poll"})
	}
	want := `. 100 operations of type poll had failed, and 99 had succeeded. The first failed at 1.000 s with the error "no key"`
	if text := mostlyFailing(h[:len(h)-1], []string{"renew"}); text != want {
		t.Errorf("got %q, want %q", text, want)
	}
	if text := mostlyFailing(h, []string{"renew"}); text != "" {
		t.Errorf("got %q, want no report", text)
	}
}
