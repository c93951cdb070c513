package star

import (
	"slices"
	"testing"
)

func TestVersionListStopsAtTheFirstGap(t *testing.T) {
	var v versionVector
	a, b := incarnation{1, 77}, incarnation{0, 5}
	for _, s := range []valueID{{a, 1}, {b, 1}, {a, 4}, {a, 2}, {b, 2}} {
		if v.covers(s) {
			t.Errorf("%v is taken for known", s)
		}
		v.addRange(s.incarnation, s.seq, s.seq)
		if !v.covers(s) {
			t.Errorf("%v was entered and is not known", s)
		}
	}
	if list := v.list(); !slices.Equal(list, []int64{0, 5, 2, 1, 77, 2}) {
		t.Errorf("told %v", list)
	}
	if !v.covers(valueID{a, 4}) || v.covers(valueID{a, 3}) || v.covers(valueID{incarnation{1, 78}, 1}) {
		t.Error("what came behind a gap is known, and nothing else")
	}
	v.addRange(a, 3, 3)
	if list := v.list(); !slices.Equal(list, []int64{0, 5, 2, 1, 77, 4}) {
		t.Errorf("with the gap filled, told %v", list)
	}
}

func TestMergedVersionsOnlyGrow(t *testing.T) {
	var v versionVector
	a := incarnation{2, 9}
	v.addRange(a, 5, 5)
	v.merge([]int64{2, 9, 4, 3, 1, 1})
	v.merge([]int64{2, 9, 2})
	if list := v.list(); !slices.Equal(list, []int64{2, 9, 5, 3, 1, 1}) {
		t.Errorf("told %v", list)
	}
}
