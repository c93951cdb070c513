package raftlog

import (
	"slices"
	"testing"

	"eddy/internal/nodekit/limits"
)

func TestLongHistoryKeepsItsOriginAndItsRecentTerms(t *testing.T) {
	var h History
	end := uint64(5 * limits.RaftHistoryPositions.Get())
	at := func(index uint64) Position { return Position{index/3*10 + 5, index} }
	for index := range end {
		h.Add(at(index))
	}
	if decoded, err := decodeHistory(h.Encode()); err != nil || !slices.Equal(decoded, h) || len(h) != limits.RaftHistoryPositions.Get() {
		t.Fatalf("%d positions decode to %d: %v", len(h), len(decoded), err)
	}
	for index := range end {
		if h.Excludes(at(index)) {
			t.Fatalf("the history excludes its own entry %d", index)
		}
	}
	for _, index := range []uint64{2, end - 100, end - 1} {
		for _, other := range []Position{{at(index).Term - 1, index}, {at(index).Term + 1, index}} {
			if !h.Outline(History{other}).Excludes(other) {
				t.Errorf("the outline allows %v in place of %v", other, at(index))
			}
		}
	}
}
