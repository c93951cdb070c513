package timeline_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/timeline"
)

func TestCallsOnThePathPrecedeTheOthersWhichAreOrderedByOverlap(t *testing.T) {
	const ms = time.Millisecond
	request := &model.Request{ID: "c1/1", Began: 1000 * ms, Ended: 3000 * ms}
	timeout := func(typ string, at, until time.Duration) critical.Attempt {
		return critical.Attempt{Node: "n0", Type: typ, Dest: "n1", At: at * ms, Until: until * ms, TimedOut: true}
	}
	onPath := func(typ string, at time.Duration) critical.Attempt {
		a := timeout(typ, at, at+10)
		a.TimedOut = false
		a.Reply = "ok"
		a.OnPath = true
		return a
	}
	meanwhile := []critical.Attempt{timeout("before", 0, 1008), timeout("within", 1100, 1600), timeout("after", 2900, 5000)}

	for _, c := range []struct {
		onPath []critical.Attempt
		want   string
	}{
		{nil, "within after before"},
		{[]critical.Attempt{onPath("a", 2950)}, "a within after before"},
		{[]critical.Attempt{onPath("a", 2950), onPath("b", 2960), onPath("c", 2970)}, "a b c within"},
	} {
		path := &critical.Path{Request: request, Holds: make([]critical.Hold, 1), Attempts: slices.Concat(meanwhile, c.onPath)}
		var types []string
		for _, line := range timeline.DescribeWaits(path, true) {
			if _, rest, isCall := strings.Cut(line, " sent "); isCall {
				types = append(types, strings.Fields(rest)[0])
			}
		}
		if got := strings.Join(types, " "); got != c.want {
			t.Errorf("got the calls %q, want %q", got, c.want)
		}
	}
}
