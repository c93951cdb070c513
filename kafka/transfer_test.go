package kafka

import "testing"

// Another node may assign a lower offset than one that was sent already.
func TestTransferReturnsToAMissedEntry(t *testing.T) {
	s := &transfer{keys: []string{"a", "b"}, from: 1}
	if !s.includes("a", 5) || !s.includes("a", 4) || !s.includes("b", 2) || s.includes("c", 1) {
		t.Error("it takes the entries of other logs than those that it still sends")
	}
	s.advance([]entry{inMemory(3, nil), inMemory(6, nil)})
	if s.from != 4 || len(s.keys) != 2 {
		t.Errorf("after offset 6 it goes on with %d of %q, expected 4, which came meanwhile", s.from, s.keys)
	}
	s.advance([]entry{inMemory(4, nil), inMemory(5, nil), inMemory(6, nil)})
	if s.from != 7 {
		t.Errorf("it goes on with %d, expected 7", s.from)
	}
	if s.advance(nil); s.from != 1 || len(s.keys) != 1 || s.keys[0] != "b" {
		t.Errorf("after the end of a log it goes on with %d of %q", s.from, s.keys)
	}
}
