package kv

import (
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// A node must wait before it contacts its peers, because Maelstrom stops reading from a node that sends to a peer
// which has not started yet.
func TestNodeWithoutADiskIsQuietFirstAndRepliesToInitInTime(t *testing.T) {
	w := actor.NewSimulator(1)
	config := Config{}.filled()
	quiet := time.Duration(config.Election-1) * config.Latency
	var wrote []string
	var at []time.Duration
	n := node.Simulate(w, "n0", Service(Config{}), func(l node.Line) {
		wrote, at = append(wrote, string(l.Data)), append(at, w.Elapsed())
	}, node.Options{})
	n.Feed([]byte(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1","n2"]}}`))
	w.Run(9 * time.Second) // the node's peers never start
	if len(wrote) == 0 || at[0] < quiet {
		t.Fatalf("it wrote first at %v: %q", at, wrote)
	}
	for i, line := range wrote {
		if strings.Contains(line, "init_ok") {
			if at[i] > initDelayMax+config.Latency {
				t.Errorf("it replied to init at %v, want within %v", at[i], initDelayMax)
			}
			return
		}
	}
	t.Error("it did not reply to init")
}

func TestReplyToInitDoesNotDependOnTicks(t *testing.T) {
	w, repliedAt := actor.NewSimulator(1), time.Hour
	n := node.Simulate(w, "n0", Service(Config{}), func(l node.Line) {
		if strings.Contains(string(l.Data), "init_ok") {
			repliedAt = w.Elapsed()
		}
	}, node.Options{})
	n.Feed([]byte(`{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1","n2"]}}`))
	w.At(100*time.Millisecond, n.Pause)
	w.At(2900*time.Millisecond, n.Resume)
	if w.Run(9 * time.Second); repliedAt != initDelayMax {
		t.Errorf("it replied to init at %v, want %v", repliedAt, initDelayMax)
	}
}
