package testbench

import (
	"strings"
	"testing"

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
