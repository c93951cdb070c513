package eventqueue

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// Events come by time, then by order, whatever was pushed, popped and deleted between.
func TestEventsComeInOrder(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var q Queue[int]
	var want []Event[int]
	for i := range 20_000 {
		switch n := r.IntN(100); {
		case n < 55 || len(want) == 0:
			e := Event[int]{At: time.Duration(r.IntN(50)), Order: uint64(i), Value: r.IntN(10)}
			Push(&q, e)
			at, _ := slices.BinarySearchFunc(want, e, func(a, b Event[int]) int {
				return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Order, b.Order))
			})
			want = slices.Insert(want, at, e)
		case n < 99:
			if got := Pop(&q); got != want[0] {
				t.Fatalf("step %d: %v, want %v", i, got, want[0])
			}
			want = want[1:]
		default:
			odd := func(e Event[int]) bool { return e.Value%2 == 1 }
			DeleteFunc(&q, odd)
			want = slices.DeleteFunc(want, odd)
		}
		if len(q) != len(want) {
			t.Fatalf("step %d: %d events, want %d", i, len(q), len(want))
		}
	}
}
