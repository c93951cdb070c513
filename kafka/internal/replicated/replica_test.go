package replicated

import (
	"slices"
	"testing"

	"eddy/kafka/internal/msglog"
)

func TestFlippedBitInAFetchedRecordIsAnError(t *testing.T) {
	m := item{Type: itemEntry, Key: "7", Offset: 44, Value: []byte("2")}
	text := m.Encode()
	var l log
	l.Put(recordOf(1, text).entry(m.Offset))
	entries := l.Read(0, m.Offset, msglog.Budget{Count: 1, Bytes: 1})

	if err := fillValues(entries, [][]byte{text}, nil); err != nil {
		t.Fatalf("the intact record gives the error %v, want none", err)
	}
	if got := string(entries[0].Value); got != "2" {
		t.Fatalf("the intact record gives the value %q, want 2", got)
	}

	for bit := range 8 * len(text) {
		damaged := slices.Clone(text)
		damaged[bit/8] ^= 1 << (bit % 8)
		if err := fillValues(entries, [][]byte{damaged}, nil); err == nil {
			t.Errorf("%q was accepted for %q, want an error", damaged, text)
		}
	}
}
