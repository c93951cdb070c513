package testbench

import (
	"strings"
	"testing"
	"time"

	"eddy/workload/history"
)

func TestEmptyPollsAreReportedOnlyIfAllAreEmpty(t *testing.T) {
	var h history.History
	for range 100 {
		h = append(h, history.Op{Type: history.OK, F: "send", Value: []byte(`[["send","9",[1,7]]]`)},
			history.Op{Type: history.OK, F: "poll", Value: []byte(`[["poll",{"9":[]}]]`)})
	}
	if text := emptyPolls(h); !strings.Contains(text, "All 100 successful polls were empty, although 100 sends were acknowledged, all with offset 1") {
		t.Errorf("got %q", text)
	}
	h = append(h, history.Op{Type: history.OK, F: "send", Value: []byte(`[["send","9",[4,8]]]`)})
	if text := emptyPolls(h); !strings.HasSuffix(text, "101 sends were acknowledged, with offsets from 1 to 4") {
		t.Errorf("got %q", text)
	}
	h = append(h, history.Op{Type: history.OK, F: "poll", Value: []byte(`[["poll",{"9":[[1,7]]}]]`)})
	if text := emptyPolls(h); text != "" {
		t.Error(text)
	}
}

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
		t.Errorf("got %q", text)
	}
	if text := mostlyFailing(h, []string{"renew"}); text != "" {
		t.Error(text)
	}
}
