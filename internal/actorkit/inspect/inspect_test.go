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
