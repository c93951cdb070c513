package inspect_test

import (
	"encoding/json"
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/inspect"
)

type cell struct{ next *cell }

var generous = inspect.Limits{Depth: 4, Elements: 3, Bytes: 1000}

func TestRendering(t *testing.T) {
	ref := actor.Spawn(actor.NewSystem("s", actor.NewSimulator(1)), "link/n7", func(*actor.Context[int]) actor.Actor[int] { return nil })
	ring := &cell{}
	ring.next = ring
	for _, c := range []struct {
		value any
		want  string
	}{
		{nil, `null`},
		{map[int]bool{10: true, 9: false, 11: true, 100: true}, `{"9":false,"10":true,"11":true,"…":"… 1 more"}`},
		{[]int{1, 2, 3, 4, 5}, `[1,2,3,"… 2 more"]`},
		{ring, `{"next":"… (cycle)"}`},
		{[][][][][]int{{{{{1}}}}}, `[[[["…"]]]]`},
		{[]float64{math.NaN(), 1.5}, `["NaN",1.5]`},
		{[][]byte{[]byte(`{"a":1}`), []byte("two\nlines"), {0, 255}}, `[{"a":1},"two\nlines",[0,255]]`},
		{struct {
			to     actor.Ref[int]
			reply  actor.Reply[int]
			secret string `eddy:"-"`
			then   func()
			at     time.Time
			wait   time.Duration
			err    error
		}{ref, actor.Reply[int]{}, "x", nil, time.Unix(1, 0), time.Second, errors.New("full")},
			`{"to":"actor link/n7","at":"1970-01-01T00:00:01Z","wait":"1s","err":"full"}`},
	} {
		if got := string(inspect.Append(nil, c.value, generous)); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestOutputIsValidAndBoundedAtEverySize(t *testing.T) {
	type row struct {
		name  string
		cells map[string][]int
	}
	rows := make([]row, 100)
	for i := range rows {
		rows[i] = row{strings.Repeat("é", 500), map[string][]int{"a": make([]int, 100), "b": nil}}
	}
	for size := range 300 {
		got := inspect.Append(nil, rows, inspect.Limits{Depth: 9, Elements: 1000, Bytes: size})
		if !json.Valid(got) || len(got) > size+100 {
			t.Fatalf("with a limit of %d bytes: %s", size, got)
		}
	}
}

func TestChangesLeaveOutTheEqualEntriesOfLongListsAndMaps(t *testing.T) {
	list := func(n int, more ...int) []int { return append(make([]int, n), more...) }
	set := func(n, without int) map[int]bool {
		all := make(map[int]bool)
		for i := range n {
			all[i] = true
		}
		delete(all, without)
		return all
	}
	rows := func(v any) []inspect.Row {
		return inspect.Rows(inspect.Append(nil, struct{ held any }{v}, inspect.Limits{Depth: 4, Elements: 100, Bytes: 1 << 16}))
	}
	for want, c := range map[string][2]any{
		`[0,0] → [0,0,7]`:                                                                   {list(2), list(2, 7)},
		`[] → [0] (and 40 equal entries)`:                                                   {list(40), list(41)},
		`[1] → [2,3] (and 41 equal entries)`:                                                {list(40, 1, 9), list(40, 2, 3, 9)},
		`["… 744 more"] → ["… 749 more"] (and 100 equal entries)`:                           {list(844), list(849)},
		`[1,"… 1 more"] → [2,"… 1 more"] (and 99 equal entries)`:                            {list(99, 1, 0), list(99, 2, 0)},
		`{"100":true,"…":"… 99 more"} → {"5":true,"…":"… 100 more"} (and 99 equal entries)`: {set(200, 5), set(200, -1)},
	} {
		if got := inspect.Changes(rows(c[0]), rows(c[1])); len(got) != 1 || got[0].Value != want {
			t.Errorf("got  %v\nwant %s", got, want)
		}
	}
}

// Depending on its size, a map has one row, or a row for each entry.
func TestChangeOfAMapNeverShowsItsEqualEntriesAsNewOrGone(t *testing.T) {
	rows := func(size int) []inspect.Row {
		var state struct{ inner struct{ seen map[int]bool } }
		state.inner.seen = make(map[int]bool)
		for i := range size {
			state.inner.seen[i] = true
		}
		return inspect.Rows(inspect.Append(nil, state, inspect.Limits{Depth: 4, Elements: 100, Bytes: 1 << 16}))
	}
	for small := range 20 {
		for large := small + 1; large <= 20; large++ {
			grown, shrunk := inspect.Changes(rows(small), rows(large)), inspect.Changes(rows(large), rows(small))
			if len(grown) == 0 || len(grown) > large-small || len(shrunk) != len(grown) {
				t.Fatalf("from %d to %d entries: %v\nand back: %v", small, large, grown, shrunk)
			}
		}
	}
}
