package sketch

import (
	"fmt"
	"maps"
	"testing"
)

func TestDecodeReturnsTheExactDifferenceOrFails(t *testing.T) {
	const cells, shared = 256, 1000
	for different := range 2 * cells {
		key := func(i int) uint64 { return Key(fmt.Append(nil, different, i)) }
		sent, want := New(cells), make(map[uint64]bool)
		for i := range shared + different {
			sent.Toggle(key(i))
			want[key(i)] = true
		}
		received, err := Parse(sent.String())
		if err != nil {
			t.Fatal(err)
		}
		for i := range shared {
			received.Toggle(key(i))
			delete(want, key(i))
		}
		got, ok := received.Decode()
		if ok && !maps.Equal(got, want) || !ok && different <= cells/2 {
			t.Errorf("%d different keys: Decode returned %d keys and %v", different, len(got), ok)
		}
	}
}

func TestMalformedSketchesAreRejected(t *testing.T) {
	for _, text := range []string{"", "AAAA", "?", New(4).String()[CellBytes:]} {
		if _, err := Parse(text); err == nil {
			t.Errorf("Parse(%q) succeeded", text)
		}
	}
	s := New(4)
	s.Toggle(7)
	s[0] = cell{} // Removing the key from the other cells adds it to this one, and so on.
	if _, ok := s.Decode(); ok {
		t.Error("an inconsistent sketch was decoded")
	}
}
