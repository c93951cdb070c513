package testbench

import (
	"fmt"
	"time"

	"eddy/testbench/cluster/network"
	"eddy/workload"
)

// moment finds nodes that answer each other's messages for ever, at one time: virtual time does not advance then.
type moment struct {
	at      time.Duration
	count   int
	between map[string]int  // by the nodes and the type, once there are many
	endless func(err error) // ends the run
	ended   bool
}

// A moment has at most momentMax messages between nodes. The start of a cluster needs some for each of them.
const (
	momentMax    = 100_000
	momentCounts = momentMax / 10 // of the last messages, which are looked at
)

func (t *moment) sent(at time.Duration, m *network.Message) {
	if at != t.at || t.count == 0 {
		t.at, t.count, t.between = at, 0, nil
	}
	if t.count++; t.count <= momentMax-momentCounts || t.ended || t.endless == nil {
		return
	}
	if t.between == nil {
		t.between = make(map[string]int)
	}
	t.between[fmt.Sprintf("%s and %s have exchanged messages of type %q", min(m.Src, m.Dest), max(m.Src, m.Dest), workload.ParseReply(m.Body).Type)]++
	if t.count < momentMax {
		return
	}
	who := ""
	for text, n := range t.between {
		if n > t.between[who] || n == t.between[who] && text < who {
			who = text
		}
	}
	if t.between[who] < momentCounts/4 {
		t.count, t.between = 0, nil // many nodes send a little each
		return
	}
	t.ended = true
	t.endless(fmt.Errorf("%s for ever: %d messages at %.3f s. Without latency, virtual time cannot advance; use a latency of 1ms, or make the nodes send fewer replies", who, momentMax, at.Seconds()))
}
