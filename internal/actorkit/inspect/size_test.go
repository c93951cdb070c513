package inspect_test

import (
	"testing"

	"eddy/internal/actorkit/inspect"
)

func TestSizeCountsOmittedEntriesAndGrowingNamesTheField(t *testing.T) {
	type pair struct{ A, B int }
	type link struct {
		Peer  string
		queue []pair
		seen  map[int]bool
	}
	type state struct {
		Fixed [3]int
		link  *link
	}
	render := func(queued, seen int) []byte {
		l := &link{queue: make([]pair, queued), seen: map[int]bool{}}
		for i := range seen {
			l.seen[i] = true
		}
		return inspect.Append(nil, state{link: l}, inspect.Limits{Depth: 8, Elements: 10, Bytes: 1 << 16})
	}
	if got := inspect.Size(render(1000, 500)); got != 3+1+2*1000+500 {
		t.Errorf("the size is %d", got)
	}
	for want, after := range map[string][]byte{"link.queue": render(1000, 500), "link.seen": render(1, 500), "": render(1, 1)} {
		if got := inspect.Growing(render(1, 1), after); got != want {
			t.Errorf("the growing field is %q, want %q", got, want)
		}
	}
}
