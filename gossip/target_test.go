package gossip

import (
	"testing"
	"time"
)

// The fault makes every message ten times slower, as --nemesis latency does.
func TestWindowRecoversAfterLatencyFault(t *testing.T) {
	const from, until = 10 * time.Second, 20 * time.Second
	k := newStarClusterOf(t, 1, 25, Config{Dissemination: Paced, LatencyTarget: 600 * time.Millisecond})
	k.unread = true
	k.delay = func(m sentPaced) time.Duration {
		if m.at >= from && m.at < until {
			return 9 * hop
		}
		return 0
	}

	var everyone []int
	for i := range k.nodes {
		everyone = append(everyone, i*7%len(k.nodes))
	}
	k.give(0, 30*time.Second, 20*time.Millisecond, everyone...)
	k.simulator.Run(30 * time.Second)

	windowAt := func(at time.Duration) (window time.Duration) {
		for _, m := range k.sent {
			if m.from == 0 && m.at <= at && m.body.Window != 0 {
				window = time.Duration(m.body.Window) * time.Microsecond
			}
		}
		return window
	}
	before := windowAt(from)
	if during := windowAt(until); during >= before {
		t.Errorf("during the fault the window is %v, want less than the %v before it", during, before)
	}
	if after := windowAt(until + 10*before); after < before*99/100 {
		t.Errorf("ten windows after the fault the window is %v, want %v as before", after, before)
	}
}
