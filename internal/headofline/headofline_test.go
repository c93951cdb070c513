package headofline

import (
	"testing"
	"time"

	"eddy/trace"
)

func TestRequestWaitsOnlyBehindAnEarlierMessageToItsNode(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		src, dest      string
		sent, received time.Duration
		outcome        trace.MessageKind
		want           time.Duration
	}{
		"peer":             {"n1", "n0", 0, 100 * ms, trace.MessageReceived, 70 * ms},
		"service":          {"lin-kv", "n0", 0, 100 * ms, trace.MessageReceived, 70 * ms},
		"other node":       {"n1", "n2", 0, 100 * ms, trace.MessageReceived, 0},
		"other client":     {"c2", "n0", 0, 100 * ms, trace.MessageReceived, 0},
		"lost":             {"n1", "n0", 0, 100 * ms, trace.MessageLost, 0},
		"sent later":       {"n1", "n0", 40 * ms, 100 * ms, trace.MessageReceived, 0},
		"delivered before": {"n1", "n0", 0, 20 * ms, trace.MessageReceived, 0},
	} {
		var waits Tracker
		waits.Add(&trace.Message{At: c.sent, ID: 1, Src: c.src, Dest: c.dest})
		waits.Add(&trace.Message{At: 30 * ms, ID: 2, Src: "c1", Dest: "n0"})
		waits.Add(&trace.Message{At: c.received, Kind: c.outcome, ID: 1, Src: c.src, Dest: c.dest})
		got := waits.Add(&trace.Message{At: 105 * ms, Kind: trace.MessageReceived, ID: 2, Src: "c1", Dest: "n0"})
		if got.Took != c.want || (got.From == c.src) != (c.want > 0) {
			t.Errorf("%s: %+v, want a wait of %v", name, got, c.want)
		}
	}
}
