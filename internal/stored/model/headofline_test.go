package model

import (
	"testing"
	"time"
)

func TestRequestWaitsOnlyBehindAnEarlierMessageToItsNode(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		src, dest      string
		sent, received time.Duration
		delivered      bool
		want           time.Duration
	}{
		"peer":             {"n1", "n0", 0, 100 * ms, true, 70 * ms},
		"service":          {"lin-kv", "n0", 0, 100 * ms, true, 70 * ms},
		"other node":       {"n1", "n2", 0, 100 * ms, true, 0},
		"other client":     {"c2", "n0", 0, 100 * ms, true, 0},
		"lost":             {"n1", "n0", 0, 100 * ms, false, 0},
		"sent later":       {"n1", "n0", 40 * ms, 100 * ms, true, 0},
		"delivered before": {"n1", "n0", 0, 20 * ms, true, 0},
	} {
		var waits HeadOfLineTracker
		waits.Add(HeadOfLineEvent{At: c.sent, Sent: true, ID: 1, Src: c.src, Dest: c.dest})
		waits.Add(HeadOfLineEvent{At: 30 * ms, Sent: true, ID: 2, Src: "c1", Dest: "n0"})
		waits.Add(HeadOfLineEvent{At: c.received, Received: c.delivered, ID: 1, Src: c.src, Dest: c.dest})
		got := waits.Add(HeadOfLineEvent{At: 105 * ms, Received: true, ID: 2, Src: "c1", Dest: "n0"})
		if got.Took != c.want || (got.From == c.src) != (c.want > 0) {
			t.Errorf("%s: %+v, want a wait of %v", name, got, c.want)
		}
	}
}
