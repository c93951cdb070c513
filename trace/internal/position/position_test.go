package position

import (
	"testing"
	"time"

	"eddy/trace/internal/plaintext"
)

// A node may log a message that it never sends. Without an ID, that looks like any later message to the same peer.
func TestOnlyAMessageWithAnIDSkipsOthers(t *testing.T) {
	sent := func(dest, body string) plaintext.Repeat {
		fingerprint := plaintext.FingerprintOf("n0", dest, []byte(body))
		return plaintext.Repeat{Direction: plaintext.Sent, Fingerprint: fingerprint}
	}
	request := plaintext.Repeat{Fingerprint: plaintext.FingerprintOf("c1", "n0", []byte(`{"msg_id":1}`))}

	for body, want := range map[string]Bounds{
		`{"type":"gossip"}`:            {Crossing{time.Second, 1}, Crossing{2 * time.Second, 1}, true},
		`{"type":"gossip","msg_id":7}`: {After: Crossing{9 * time.Second, 1}},
	} {
		var messages Messages
		messages.Add(request, time.Second)
		messages.Add(sent("c1", `{"in_reply_to":1}`), 2*time.Second)
		messages.Add(sent("n1", body), 9*time.Second)

		var tracker Tracker
		tracker.Add(request)
		tracker.Add(sent("n1", body))
		if got, known := tracker.Bounds(&messages); !known || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", body, got, known, want)
		}
	}
}
