package gossip

import (
	"fmt"
	"testing"
	"time"
)

// lateBatch describes the effects of delaying one of a leaf's batches.
type lateBatch struct {
	came    time.Duration // when the hub got it
	shown   time.Duration // when the last of its values became visible on the last node
	sent    int           // the number of batches from the hub, until a few windows later
	dropped int           // values that some node never returned
}

// delayOne runs a steady paced star in which one batch from n4 is delayed by the given time.
func delayOne(t *testing.T, longer time.Duration) lateBatch {
	k := newStarCluster(t, 1, 7)
	var out lateBatch
	var held []string
	k.delay = func(m sentPaced) time.Duration {
		if held != nil || m.at < 5*time.Second || m.from != 4 || m.to != 0 || len(m.body.Values) == 0 {
			return 0
		}
		for _, v := range m.body.Values {
			held = append(held, string(v))
		}
		out.came = m.at + hop + longer
		return longer
	}

	k.give(0, 8*time.Second, 35*time.Millisecond, allSeven...)
	k.simulator.Run(11 * time.Second)
	if len(held) == 0 {
		t.Fatal("no batch was held back, want one")
	}

	for _, value := range held {
		for i := range k.nodes {
			var n int
			if _, err := fmt.Sscan(value, &n); err != nil {
				t.Fatal(err)
			}
			at, shown := k.shown[i][n]
			out.shown = max(out.shown, at)
			if !shown {
				out.dropped++
			}
		}
	}

	for _, m := range k.sent {
		if m.from == 0 && m.at < 7*time.Second && m.body.Pong == 0 {
			out.sent++
		}
	}
	return out
}

func TestLateBatchDoesNotWaitForNextWindow(t *testing.T) {
	const allowance, gather = 12 * time.Millisecond, 15 * time.Millisecond // copied from package star
	const leaves = 6
	inTime := delayOne(t, 0)
	for late := 5 * time.Millisecond; late < defaultWindow/2; late += 55 * time.Millisecond {
		b := delayOne(t, allowance+late)
		if b.dropped > 0 {
			t.Errorf("late by about %v: %d of its values never became visible, want none", late, b.dropped)
		}
		if most := gather + hop + readEvery; b.shown-b.came > most {
			t.Errorf("late by about %v: its values became visible %v after it arrived, want at most %v",
				late, b.shown-b.came, most)
		}
		if more := b.sent - inTime.sent; more > leaves {
			t.Errorf("late by about %v: it cost %d more messages, want at most one for each leaf", late, more)
		}
	}
}
