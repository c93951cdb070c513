package star

import (
	"slices"
	"testing"
)

func TestVersionListStopsAtTheFirstGap(t *testing.T) {
	var v versionVector
	a := incarnation{1, 77}
	b := incarnation{0, 5}
	for _, s := range []valueID{{a, 1}, {b, 1}, {a, 4}, {a, 2}, {b, 2}} {
		if v.covers(s) {
			t.Errorf("%v is covered before it was added, want it unknown", s)
		}
		v.addRange(s.incarnation, s.seq, s.seq)
		if !v.covers(s) {
			t.Errorf("%v is not covered after it was added, want it known", s)
		}
	}

	if want := []int64{0, 5, 2, 1, 77, 2}; !slices.Equal(v.list(), want) {
		t.Errorf("list = %v, want %v", v.list(), want)
	}
	for _, c := range []struct {
		id   valueID
		want bool
	}{
		{valueID{a, 4}, true}, // behind the gap
		{valueID{a, 3}, false},
		{valueID{incarnation{1, 78}, 1}, false},
	} {
		if got := v.covers(c.id); got != c.want {
			t.Errorf("covers(%v) = %v, want %v", c.id, got, c.want)
		}
	}

	v.addRange(a, 3, 3)
	if want := []int64{0, 5, 2, 1, 77, 4}; !slices.Equal(v.list(), want) {
		t.Errorf("with the gap filled, list = %v, want %v", v.list(), want)
	}
}

func TestMergedVersionsOnlyGrow(t *testing.T) {
	var v versionVector
	a := incarnation{2, 9}
	v.addRange(a, 5, 5)
	v.merge([]int64{2, 9, 4, 3, 1, 1})
	v.merge([]int64{2, 9, 2})
	if want := []int64{2, 9, 5, 3, 1, 1}; !slices.Equal(v.list(), want) {
		t.Errorf("list = %v, want %v", v.list(), want)
	}
}
