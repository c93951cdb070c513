package exchange

import (
	"bytes"
	"testing"
)

func TestPartsInAnyOrderMakeTheMessage(t *testing.T) {
	message := []byte("a snapshot of a large store")
	parts := Split(message, 10)
	var a Assembly
	a.Add(&Split([]byte("another message, of which the rest was lost"), 10)[0])
	for _, i := range []int{2, 0, 2, 0} {
		if got := a.Add(&parts[i]); got != nil {
			t.Fatalf("%q without a part", got)
		}
	}
	if got := a.Add(&parts[1]); !bytes.Equal(got, message) {
		t.Errorf("%q, want %q", got, message)
	}
}

func TestDamagedPartsAreDiscarded(t *testing.T) {
	parts := Split([]byte("a message in two parts"), 12)
	var a Assembly
	if a.Add(&Part{Size: 1, Data: []byte("ab")}) != nil || a.Add(&Part{Size: 1}) != nil || a.Add(&parts[0]) != nil {
		t.Fatal("a message is complete without its parts")
	}
	parts[1].Data[0]++
	if got := a.Add(&parts[1]); got != nil {
		t.Errorf("got the damaged message %q", got)
	}
}
