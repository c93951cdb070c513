package jepsen

import (
	"bytes"
	"image/png"
	"slices"
	"testing"
	"time"

	"eddy/workload/history"
)

func TestAnOperationIsADotAtItsTimeAndLatency(t *testing.T) {
	begin := 5 * time.Second
	p, err := plotsOf(history.History{
		{Type: history.Invoke, F: "read", Time: begin}, {Type: history.OK, F: "read", Time: begin + time.Millisecond},
		{Type: history.Invoke, F: "read", Time: 10 * time.Second},
	})
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := p.latencies(&file); err != nil {
		t.Fatal(err)
	}
	pixels, err := png.Decode(&file)
	if err != nil {
		t.Fatal(err)
	}
	y := bottomPx - int(p.latencyScale().At(1)*(bottomPx-topPx))
	if got, want := pixels.At((leftPx+rightPx)/2, y), p.lines[0].colour; got != want {
		t.Errorf("colour %v, want %v", got, want)
	}
}

func TestOverlappingFaultsAreShadedUntilTheLastEnds(t *testing.T) {
	var h history.History
	for i, op := range [][2]string{
		{"resume", `{}`}, {"start-partition", `["isolated",{"n0":["n1"]}]`}, {"kill", `{"n0":"killed"}`}, {"stop-partition", `"network-healed"`},
		{"resume", `{}`}, {"start", `{"n0":"started"}`}, {"pause", `{"n1":"paused"}`},
	} {
		// A nemesis operation appears twice: when it is invoked and when it completes.
		invoked := history.Op{Process: history.Nemesis, Type: history.Info, F: op[0], Time: time.Duration(i) * time.Second}
		completed := invoked
		completed.Value = []byte(op[1])
		h = append(h, invoked, completed)
	}
	p, err := plotsOf(h)
	if err != nil {
		t.Fatal(err)
	}
	if want := []float64{1, 5, 6}; !slices.Equal(p.faulty, want) {
		t.Errorf("shading begins and ends at %v, want %v", p.faulty, want)
	}
}
