package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/kafka/internal/exchange"
)

func TestListSeesCommitsThatPrecedeIt(t *testing.T) {
	const list = `"type":"list_committed_offsets","keys":["a"]`
	n := newNetwork(t, 1, 2, Config{Strategy: CAS})
	n.call("n0", `"type":"commit_offsets","offsets":{"a":1}`)

	n.Route = func(m *nodetest.Message) []time.Duration {
		if m.Dest == "n1" {
			return []time.Duration{300 * ms}
		}
		return nil
	}

	n.Ask("n1", list)
	n.Run(30 * ms)
	n.call("n0", `"type":"commit_offsets","offsets":{"a":5}`)
	if got := n.call("n1", list).Offsets["a"]; got != 5 {
		t.Errorf("committed offset = %d, want 5", got)
	}
}

func TestPollsOfManyKeysReadSomeAtATimeAndReachThemAll(t *testing.T) {
	const keys = 200
	n := newNetwork(t, 1, 2, Config{Strategy: CAS})
	var offsets []string
	for i := range keys {
		n.send("n0", fmt.Sprint("k", i), "1")
		offsets = append(offsets, fmt.Sprintf(`"k%d":0`, i))
	}
	poll := `"type":"poll","offsets":{` + strings.Join(offsets, ",") + "}"

	var reads int
	n.Route = func(m *nodetest.Message) []time.Duration {
		if m.Dest != "lin-kv" {
			return nil
		}
		reads++
		return []time.Duration{400 * ms}
	}
	n.Ask("n1", poll)
	n.Run(300 * ms)
	if reads == 0 || reads > keys/4 {
		t.Errorf("%d reads were sent before the first reply, want 1 to %d", reads, keys/4)
	}

	n.Run(2 * time.Second)
	if got := len(n.call("n1", poll).Msgs); got != keys {
		t.Errorf("the second poll returned %d keys, want %d", got, keys)
	}
}

func TestRestartedNodeSearchesALongLog(t *testing.T) {
	const maxRequests = 40
	for _, config := range []Config{{Strategy: CAS}, {Strategy: Fallback}, {Strategy: CAS, Retention: 10}} {
		for _, length := range []int{15, 16, 17, 18, 19, 20, 23, 600} {
			config.ChunkBytes = 100 // two messages
			n := newNetwork(t, 1, 1, config)
			var want []string
			send := func() {
				value := fmt.Sprint(1000 + len(want))
				want = append(want, fmt.Sprintf("%d:%s", n.send("n0", "a", value), value))
			}
			for range length {
				send()
			}

			n.Restart("n0")
			before := n.Sent
			send()
			middle := entries(n.call("n0", pollFields("a", int64(length/3))), "a")
			if requests := (n.Sent - before) / 2; requests > maxRequests {
				t.Errorf("%+v: a send and a poll needed %d requests for %d entries, want at most %d",
					config, requests, length, maxRequests)
			}

			if len(middle) == 0 {
				t.Errorf("%+v: a poll from %d returned nothing, want entries", config, length/3)
			}
			if rest := want[length/3:]; !slices.Equal(middle, rest[:len(middle)]) {
				t.Errorf("%+v: a poll from %d returned %v, want a prefix of %v", config, length/3, middle, rest)
			}
			if got := n.pollAll("n0", "a"); !slices.Equal(got, want) {
				t.Errorf("%+v: got %v, want %v", config, got, want)
			}
		}
	}
}

// The owner gets forwarded messages only after their sender has appended them itself, to chunks that the owner skips.
func TestMessageInASkippedChunkIsNotAppendedAgain(t *testing.T) {
	n := newNetwork(t, 1, 2, Config{Strategy: Fallback, ChunkBytes: 50})
	sender := "n0"
	if exchange.NewOwnership("n0", []string{"n1"}).Owner("a") == exchange.ThisNode {
		sender = "n1"
	}

	n.Cut = func(src, dest string) bool { return src != "lin-kv" && dest != "lin-kv" }
	const count = 50
	for i := range count {
		n.Ask(sender, sendFields("a", fmt.Sprint(i)))
	}
	n.Run(10 * time.Second)

	n.Cut = nil
	n.Run(10 * time.Second)
	if got := n.pollAll(sender, "a"); len(got) != count {
		t.Errorf("the log has %d entries, want %d", len(got), count)
	}
}

func TestPollOfSkippedChunksThatWereDroppedStartsAtTheFirstEntry(t *testing.T) {
	const committed, keep = 60, 5
	n := newNetwork(t, 1, 2, Config{Strategy: CAS, ChunkBytes: 100, Retention: keep})
	for range 100 {
		n.send("n0", "a", "1")
	}
	n.send("n1", "a", "2")

	n.call("n0", commitFields("a", committed))
	for range 6 {
		n.send("n0", "a", "3")
	}
	n.Run(5 * time.Second)

	got := entries(n.call("n1", pollFields("a", committed/2)), "a")
	if len(got) == 0 {
		t.Fatalf("a poll returned nothing, want the entries from about %d", committed)
	}
	if first := offsetIn(got[0]); first < committed-keep || first > committed+1 {
		t.Errorf("a poll begins at offset %d, want %d to %d", first, committed-keep, committed+1)
	}
}
