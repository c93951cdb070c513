package kafka

import (
	"slices"
	"strings"
	"testing"

	"eddy/workload/checker"
)

func TestAStoppedRunReportsEmptyPollsOnlyIfAllAreEmpty(t *testing.T) {
	reason := func(lines ...[]string) string {
		return checked(t, checker.Options{Stopped: "stopped", Unfinished: true}, slices.Concat(lines...)...).Unjudged
	}
	var lines []string
	for i := range 100 {
		lines = slices.Concat(lines, ack(4*i, 0, "a", 1, i), polls(4*i+2, 1, "a", ""))
	}
	want := "stopped. All 100 successful polls were empty, although 100 sends were acknowledged, all with offset 1"
	if got := reason(lines); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := reason(lines, ack(400, 0, "a", 4, 100)); !strings.HasSuffix(got, "101 sends were acknowledged, with offsets from 1 to 4") {
		t.Errorf("with a second offset: got %q", got)
	}
	if got := reason(lines, polls(400, 1, "a", "[1,7]")); got != "stopped" {
		t.Errorf("with a polled message: got %q", got)
	}
}
