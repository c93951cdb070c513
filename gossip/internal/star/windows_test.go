package star

import (
	"testing"
	"time"
)

func TestWindowsAdaptToLatencyTarget(t *testing.T) {
	w := newWindows(Config{LatencyTarget: 600 * time.Millisecond, Window: WindowMax(600 * time.Millisecond)})
	const ms = time.Millisecond
	for i, c := range []struct {
		leads []time.Duration
		want  time.Duration
	}{
		{nil, 300 * ms}, // no leaf knows its lead
		{[]time.Duration{110 * ms, 110 * ms, 110 * ms}, 450 * ms},
		{[]time.Duration{110 * ms, 110 * ms, 150 * ms}, 450 * ms}, // one leaf uses up the margin
		{[]time.Duration{110 * ms, 110 * ms, 200 * ms}, 400 * ms}, // or more
		{[]time.Duration{110 * ms, 260 * ms, 260 * ms}, 300 * ms}, // narrows immediately
		{[]time.Duration{900 * ms}, 200 * ms},                     // out of reach: a third of the target
		{[]time.Duration{110 * ms}, 300 * ms},                     // widens by half
		{[]time.Duration{110 * ms}, 450 * ms},
	} {
		w.adapt(c.leads)
		if w.length != c.want {
			t.Fatalf("step %d: with leads of %v the window is %v, want %v", i, c.leads, w.length, c.want)
		}
	}
}
