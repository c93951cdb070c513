package margin

import "testing"

func TestALatencyNeedsFifteenPercentOfMargin(t *testing.T) {
	for latency, want := range map[float64]bool{0: false, 510: false, 510.5: true, 599: true} {
		if got := IsNarrow(latency, 600); got != want {
			t.Errorf("Is(%v, 600) = %t, want %t", latency, got, want)
		}
	}
}

func TestWarningIsOneSentenceForAllLatencies(t *testing.T) {
	if got := NarrowWarning(nil); got != "" {
		t.Errorf("got %q without a latency, want no warning", got)
	}

	got := NarrowWarning([]Latency{
		{Name: "median", Value: 18.456, Target: 20, Text: "18.5"},
		{Name: "maximum", Value: 589, Target: 600, Where: " in seed 3"},
	})
	const want = "The margin is narrow: the simulated median (18.5 of 20 ms) and maximum (589 of 600 ms in seed 3) " +
		"are less than 15 % below their targets, so try sending sooner, or confirm the result with eddy test."
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
