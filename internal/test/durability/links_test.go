//go:build check

package durability

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/cli/service"
	"eddy/internal/nodekit/limits"
	"eddy/internal/test/testscale"
)

// throttle limits each link to a number of bytes per second, and returns the count of the bytes that are sent to a node.
// It loses the given number of long messages to that node first.
func (c *cluster) throttle(bandwidth float64, to string, losses int) *int {
	busyUntil, bytes := map[[2]string]time.Duration{}, new(int)
	c.Route = func(m *nodetest.Message) []time.Duration {
		if m.Dest == to {
			if len(m.Data) > 1000 && losses > 0 {
				losses--
				return []time.Duration{}
			}
			*bytes += len(m.Data)
		}
		link, now := [2]string{m.Src, m.Dest}, c.Simulator.Elapsed()
		busyUntil[link] = max(busyUntil[link], now) + seconds(float64(len(m.Data))/bandwidth)
		return []time.Duration{busyUntil[link] - now + nodetest.HopUsual}
	}
	return bytes
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// TestSlowLinks lets a node miss writes, and catch up over a link that needs 1 to 30 s for them. It must be sent at most
// about twice what it is missing. The services that store no long values only get the slow links.
func TestSlowLinks(t *testing.T) {
	eachSeed(t, testscale.Size(1, 1, 3, 6), func(t *testing.T, r row, built node.Service, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 3))
		if seed%3 != 0 { // The follower needs a snapshot. Otherwise it gets entries.
			limits.RaftSnapshotEntries.Set(t, 8)
		}
		const count = 130 // more than Raft keeps from before a snapshot
		size := 1000 + random.IntN(2000)
		takes := math.Pow(30, random.Float64())
		bandwidth := max(float64(count*size)/takes, 10_000)
		c := newCluster(t, seed, r, built)
		c.writeEverywhere()

		requests, hasValues := longValues[r.service]
		if !hasValues || strings.Contains(r.flags, "cas") || strings.Contains(r.flags, "fallback") || strings.Contains(r.flags, "chunks") {
			c.throttle(bandwidth, "", 0)
			c.writeEverywhere()
			c.replace("n2")
			c.settle()
			c.writeEverywhere()
			c.verify("over slow links")
			return
		}

		absence := random.IntN(3)
		t.Logf("%d values of %d bytes, %.0f bytes per second, absence %d", count, size, bandwidth, absence)
		if absence == 0 {
			c.isolate("n2")
		} else {
			c.Kill("n2")
		}
		c.Run(2 * time.Second)
		value := strings.Repeat("x", size)
		var stored []int
		for n := 100; n < 100+count; n++ {
			// With kafka's owner or --acks all, a send gets no reply while a node is absent.
			request := c.Ask("n0", fmt.Sprintf(requests[0], n, value))
			c.Run(45 * time.Millisecond)
			if m := c.Reply(request); m != nil && m.Type() != "error" {
				stored = append(stored, n)
			}
		}
		c.Run(time.Second)

		sent := c.throttle(bandwidth, "n2", random.IntN(2)*random.IntN(4))
		if c.Cut = nil; absence != 0 {
			c.Start("n2")
		}
		if absence == 2 && r.has(heartbeats) && r.has(disk) { // The leader now has a majority only with the slow node.
			c.Kill("n1")
		}
		missing := float64(count * size)
		if r.has(heartbeats) {
			missing *= 4.0 / 3 // base64
		}
		c.Run(seconds(2.5*missing/bandwidth) + c.row.settling())
		if limit := int(2.25*missing) + 50_000; *sent > limit {
			t.Errorf("n2 was missing %.0f bytes and was sent %d, want at most %d", missing, *sent, limit)
		}
		for i := len(stored) - 1; i >= 0; i -= 40 {
			if !strings.Contains(string(c.Must("n2", fmt.Sprintf(requests[1], stored[i])).Data), `"`+value+`"`) {
				t.Fatalf("n2 is missing value %d", stored[i])
			}
		}
		if !c.write("n2") {
			t.Errorf("n2 accepts no write: %s", c.failure)
		}
		c.Healthy()
	})
}

// Once a link has measured round trips that are longer than --retry, it must send each value only once.
func TestSteadyLatencyCausesNoRetransmissions(t *testing.T) {
	eachRow(t, func(t *testing.T, r row, s service.Service) {
		requests, hasValues := longValues[r.service]
		if !hasValues || r.has(heartbeats) {
			return
		}
		for _, latency := range []time.Duration{600 * time.Millisecond, 2500 * time.Millisecond} {
			c := newCluster(t, 1, r, r.build(t, s))
			c.Latency = func() time.Duration { return latency }
			const warmUp, count = 15, 25
			var seen []string
			c.OnMessage = func(m *nodetest.Message) {
				for n := warmUp; n < count; n++ {
					if key := fmt.Sprint(n, m.Src, m.Dest); strings.Contains(string(m.Data), fmt.Sprintf("value %d.", n)) {
						if slices.Contains(seen, key) {
							t.Fatalf("at a latency of %v, %s sent value %d to %s again: %s", latency, m.Src, n, m.Dest, m.Data)
						}
						seen = append(seen, key)
					}
				}
			}
			for n := range count {
				c.Ask("n1", fmt.Sprintf(requests[0], 0, fmt.Sprintf("value %d.", n)))
				c.Run(8 * latency)
			}
			if len(seen) < count-warmUp {
				t.Errorf("at a latency of %v, only %d values were sent", latency, len(seen))
			}
		}
	})
}
