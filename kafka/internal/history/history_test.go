package history

import (
	"bytes"
	"testing"
)

// transmit returns the copy of h that a peer would receive.
func transmit(t *testing.T, h History) History {
	received := History{}
	for _, part := range h.EncodeParts() {
		if err := received.Decode(part); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(received.Encode(), h.Encode()) {
		t.Fatalf("received %s, want %s", received.Encode(), h.Encode())
	}
	return received
}

func TestBackupIsRecognizedUpToTheLimit(t *testing.T) {
	own := History{}
	peer := History{}
	var backup History
	for incarnation := int64(1); incarnation <= MaxSealed+10; incarnation++ {
		own.Add("n0", incarnation)
		own.Seal("n0", incarnation)
		own.Observe("n0", Stamp{incarnation, 3})
		if incarnation == 1 {
			backup = transmit(t, own)
		}

		if own.Conflicts(peer) {
			t.Fatalf("incarnation %d conflicts with its peer, want no conflict", incarnation)
		}
		peer.Merge(own)

		want := incarnation > MaxSealed+2
		if got := peer.Conflicts(backup); got != want {
			t.Fatalf("incarnation %d: conflict with the backup = %v, want %v", incarnation, got, want)
		}
	}

	if rows := len(transmit(t, peer)["n0"].rows()); rows != MaxSealed+2 {
		t.Errorf("the history has %d incarnations, want %d", rows, MaxSealed+2)
	}
}
