package gossip

import (
	"math"
	"slices"
	"testing"
)

func TestTopologyWiderThanTheClusterIsAStar(t *testing.T) {
	for _, kind := range []string{"tree", "clusters"} {
		for i := range 4 {
			got := topology{kind: kind, width: math.MaxInt}.neighbours(i, 4)
			want := topology{kind: "star"}.neighbours(i, 4)
			if !slices.Equal(got, want) {
				t.Errorf("%s: node %d has the neighbours %v, want %v", kind, i, got, want)
			}
		}
	}
}
