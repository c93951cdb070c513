package checker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/workload/history"
)

func TestRatesOmitMaelstromsUnmarkedFinalPolls(t *testing.T) {
	for operations, want := range map[string]float64{
		"0 send, 1 crash, 2 poll, 13 crash, 14 assign, 15 poll": 0.5,
		"0 send, 1 crash, 2 poll":                               0.5,
		"0 send, 12 crash, 13 poll, 20 send":                    0.1, // this gap is due to a low rate, not to recovery
		"0 send, 20 poll":                                       0.05,
	} {
		var h history.History
		for process, text := range strings.Split(operations, ", ") {
			var second time.Duration
			var f string
			if _, err := fmt.Sscanf(text, "%d %s", &second, &f); err != nil {
				t.Fatal(err)
			}
			for _, typ := range []history.Type{history.Invoke, history.OK} {
				h = append(h, history.Op{Index: len(h), Time: second * time.Second, Type: typ, Process: process, F: f})
			}
		}
		if got := LatenciesOf(h)["send"].PerSecond; got != want {
			t.Errorf("%s: %v sends per second, want %v", operations, got, want)
		}
	}
}

func TestRatesOmitTheUnmarkedFinalReadsOfASet(t *testing.T) {
	var h history.History
	for i, second := range []time.Duration{0, 1, 2, 2, 12, 12} {
		for _, typ := range []history.Type{history.Invoke, history.OK} {
			h = append(h, history.Op{Index: len(h), Time: second * time.Second, Type: typ, Process: i % 2, F: []string{"add", "read"}[min(i/2, 1)]})
		}
	}
	if got := LatenciesOf(h); got["add"].PerSecond != 1 || got["read"].Count != 2 {
		t.Errorf("the latencies are %+v", got)
	}
}
