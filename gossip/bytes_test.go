package gossip

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
)

// A node misses 2,000 values, which clients add through all other nodes in turn. The test counts the bytes of the whole
// messages that it is sent after its return.
func TestReturningNodeIsSentLittleMoreThanItIsMissing(t *testing.T) {
	const missed = 2000
	size := int(scale(1000, 5000, 100_000))
	for _, strategy := range []Dissemination{Paced, Batch} {
		t.Run(string(strategy), func(t *testing.T) {
			t.Parallel()
			config := Config{Dissemination: strategy, Journal: journal.Options{Dir: "simulated"}}
			c := nodetest.New(t, 1, Broadcast(config), 5)
			next := 1_000_000
			add := func(count int, to []string, every time.Duration) (bytes int) {
				for i := range count {
					next++
					c.Ask(to[i%len(to)], fmt.Sprintf(`"type":"broadcast","message":%d`, next))
					c.Run(every)
					bytes += len(strconv.Itoa(next)) + len(",")
				}
				c.Run(5 * time.Second)
				return bytes
			}

			add(size, c.IDs, time.Millisecond)

			for _, away := range []string{"n3", "n0"} {
				for _, fault := range []string{"partition", "restart"} {
					if fault == "restart" {
						c.Kill(away)
					} else {
						c.Cut = func(src, dest string) bool { return src == away || dest == away }
					}
					missing := add(missed, c.Others(away), 5*time.Millisecond)

					sent := 0
					c.Cut = nil
					c.OnMessage = func(m *nodetest.Message) {
						if m.Dest == away {
							sent += len(m.Data)
						}
					}
					if fault == "restart" {
						c.Start(away)
					}
					c.Run(20 * time.Second)
					c.OnMessage = nil

					ratio := float64(sent) / float64(missing)
					t.Logf("%s after a %s: %.2f times the missing bytes", away, fault, ratio)
					if ratio < 1 || ratio > 2 {
						t.Errorf("%s after a %s was sent %.2f times the missing bytes, want 1 to 2", away, fault, ratio)
					}
				}
			}
			expectValues(t, c, size+4*missed)
		})
	}
}

// n2 misses 2 MB of values, and returns over a link of limited bandwidth.
func TestBacklogCrossesASlowLinkAboutOnce(t *testing.T) {
	const values, size = 200, 10_000
	for _, bytesPerSecond := range []time.Duration{50e3, 200e3, 1e6, 100e6} {
		k := newStarCluster(t, 1, 3)
		k.unread = true
		k.give(0, 1, 1, 2)
		k.divide(2, 4*time.Second, 20*time.Second)
		k.simulator.Run(5 * time.Second)
		for i := range values {
			k.request(0, fmt.Sprintf(`"type":"broadcast","message":"%0*d"`, size, i))
		}
		k.simulator.Run(15 * time.Second)

		var busyUntil time.Duration
		sent := 0
		delivered := make(map[string]bool)
		k.delay = func(m sentPaced) time.Duration {
			if m.to != 2 {
				return 0
			}
			sent += m.bytes
			for _, v := range m.body.Values {
				delivered[string(v)] = true
			}
			busyUntil = max(busyUntil, m.at) + time.Duration(m.bytes)*time.Second/bytesPerSecond
			return busyUntil - m.at
		}
		k.simulator.Run(10*time.Second + 2*values*size*time.Second/bytesPerSecond)

		ratio := float64(sent) / (values * size)
		t.Logf("%d bytes per second: %.2f times the missing bytes", bytesPerSecond, ratio)
		if ratio > 2 {
			t.Errorf("%.2f times the missing bytes were sent, want at most 2", ratio)
		}
		if len(delivered) != values {
			t.Errorf("%d values were sent, want %d", len(delivered), values)
		}
	}
}

// The load exceeds the bandwidth for a while, so that round trips become much longer than the longest timeout.
func TestSmallMessagesDoNotKeepASlowLinkFull(t *testing.T) {
	const values = 200
	const slowLink, fastLink = 500, 1e6 // bytes per second
	sent := func(bytesPerSecond time.Duration) (bytes int) {
		c := nodetest.New(t, 1, Broadcast(Config{Dissemination: Detour}), 2)
		busyUntil := make(map[string]time.Duration)
		c.Route = func(m *nodetest.Message) []time.Duration {
			if !slices.Contains(c.IDs, m.Src) || !slices.Contains(c.IDs, m.Dest) {
				return nil
			}
			bytes += len(m.Data)
			now := c.Simulator.Elapsed()
			busyUntil[m.Src] = max(busyUntil[m.Src], now) + time.Duration(len(m.Data))*time.Second/bytesPerSecond
			return []time.Duration{busyUntil[m.Src] - now}
		}

		for i := range values {
			c.Ask("n0", fmt.Sprintf(`"type":"broadcast","message":%d`, i))
			c.Run(50 * time.Millisecond)
		}
		c.Run(5 * time.Minute)
		expectValues(t, c, values)
		return bytes
	}

	slow := sent(slowLink)
	fast := sent(fastLink)
	if slow > 3*fast {
		t.Errorf("%d bytes cross a slow link, want at most 3 times the %d of a fast one", slow, fast)
	}
}
