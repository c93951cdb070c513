package explain

import (
	"slices"
	"testing"
	"time"

	"eddy/internal/cluster/network"
	"eddy/internal/findings/goroutines"
)

func TestPauseIsBetweenMessagesOfItsNode(t *testing.T) {
	var e Exchanges
	message := func(src, dest, body string) *network.Message {
		return &network.Message{Src: src, Dest: dest, Body: []byte(body)}
	}
	e.Received(1*time.Millisecond, message("c1", "n0", `{"type":"add","msg_id":1}`))
	e.Sent(1*time.Millisecond, message("n0", "lin-kv", `{"type":"read","msg_id":2}`))
	e.Received(2*time.Millisecond, message("lin-kv", "n0", `{"type":"error","in_reply_to":2,"code":20}`))
	e.Sent(5*time.Millisecond, message("n0", "lin-kv", `{"type":"write","msg_id":3}`))
	e.Received(6*time.Millisecond, message("c1", "n0", `{"type":"add","msg_id":2}`))
	e.Received(6*time.Millisecond, message("c2", "n0", `{"type":"add","msg_id":1}`))
	e.Received(5*time.Millisecond, message("c3", "n0", `{"type":"add","msg_id":1}`))
	e.Sent(5*time.Millisecond, message("n0", "c3", `{"type":"add_ok","in_reply_to":1}`))
	e.Received(7*time.Millisecond, message("c3", "n0", `{"type":"add","msg_id":1}`))
	e.Sent(8*time.Millisecond, message("n0", "c3", `{"type":"add_ok","in_reply_to":1}`))
	e.Sent(8*time.Millisecond, message("n0", "c1", `{"type":"add_ok","in_reply_to":2}`))
	got := e.Paused([]goroutines.Pause{
		{Node: "n0", Place: "main.go:34", For: 3 * time.Millisecond, At: 2 * time.Millisecond},
		{Node: "n0", Place: "main.go:40", For: 2 * time.Millisecond, At: 6 * time.Millisecond},
		{Node: "n0", For: time.Millisecond},
	})
	want := []string{
		"n0 paused for 3ms at main.go:34, between its read and its write",
		"n0 paused for 2ms at main.go:40, between add from c1 and its add_ok to c1",
		"n0 paused for 1ms, before its read",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the pause is described as %q, want %q", got, want)
	}
}
