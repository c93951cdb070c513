package gossip

import (
	"math"
	"slices"
	"testing"
)

func TestTreeWiderThanTheClusterIsAStar(t *testing.T) {
	for i := range 4 {
		got, want := topology{kind: "tree", width: math.MaxInt}.neighbours(i, 4), topology{kind: "star"}.neighbours(i, 4)
		if !slices.Equal(got, want) {
			t.Errorf("node %d has the neighbours %v, want %v", i, got, want)
		}
	}
}
