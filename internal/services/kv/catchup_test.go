package kv

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/limits"
	"eddy/internal/test/testscale"
)

// catchUp describes a follower that returns to a cluster of three, and needs a snapshot.
//
// The settings stay within the limits that docs/lin-kv.md states, because no bound holds beyond them:
//
//   - Each pair of nodes has its own link. On a slow link that all of the leader's messages share, the entries after the
//     snapshot delay the heartbeats until the leader steps down.
//   - The link is fast enough for the log; see logShare.
//   - A download takes less time than passes between two snapshots.
type catchUp struct {
	storeBytes int
	writeBytes int           // the size of the steady writes
	latency    time.Duration // the mean latency of the follower's links
	jitter     float64       // the share of that by which a message may be earlier or later
	loss       float64
	bandwidth  float64 // bytes per second
	failure    string  // the other node that fails during the transfer: leader, follower or none
	hasDisk    bool
}

const (
	writeInterval = 40 * time.Millisecond
	// entryOverhead is more than a write's entry has in addition to its value.
	entryOverhead = 100
	// logShare is the share of the bandwidth that the steady writes may take. The leader sends missed entries at full
	// speed, and again after a lost or overtaken append. While that takes longer than an election timeout, a leader
	// that needs the follower keeps stepping down, and the writes must not add as much in the meantime.
	logShare = 1.0 / 16
)

func drawCatchUp(r *rand.Rand) catchUp {
	logUniform := func(low, high float64) float64 { return math.Round(low * math.Pow(high/low, r.Float64())) }
	s := catchUp{
		storeBytes: int(logUniform(50e3, float64(testscale.Size(500e3, 2e6, 2e6, 8e6)))),
		latency:    time.Duration(logUniform(2, 200)) * time.Millisecond,
		jitter:     []float64{0, 0.1, 1}[r.IntN(3)],
		loss:       []float64{0, 0, 0.02, 0.2}[r.IntN(4)],
		bandwidth:  logUniform(500e3, 100e6),
		failure:    []string{"none", "leader", "follower"}[r.IntN(3)],
		hasDisk:    r.IntN(2) == 0,
	}
	// The log takes at least twice as long to reach the size of the store as the store takes to download.
	logRate := min(float64(s.storeBytes)/(2*s.transferTime().Seconds()), s.bandwidth*logShare)
	s.writeBytes = int(r.Float64() * max(min(logRate*writeInterval.Seconds(), 10_000)-entryOverhead, 0))
	return s
}

// retryTime returns what a loss costs at most: the longest timeout, and the wait for the leader's next message.
func retryTime() float64 {
	config := Config{}.filled()
	return float64(maxRequestBackoff*config.electionTimeout() + time.Duration(config.Silence)*config.Latency)
}

// failureRate returns the probability that a request or its reply is lost.
func (s catchUp) failureRate() float64 { return 1 - (1-s.loss)*(1-s.loss) }

// roundTrip returns how long a request with a reply of the given size takes at most, including the expected time for
// retransmissions.
func (s catchUp) roundTrip(bytes float64) time.Duration {
	once := 2*float64(s.latency)*(1+s.jitter) + bytes*4/3/s.bandwidth*float64(time.Second)
	return time.Duration(once + s.failureRate()/(1-s.failureRate())*retryTime())
}

// transferTime returns how long one download takes. Chunks double until they take a quarter of an election timeout
// longer than the fastest one, and jitter counts towards that.
func (s catchUp) transferTime() time.Duration {
	config, smallest := Config{}.filled(), float64(dataChunkFactor*limits.BlindBytes.Get())
	spare := config.electionTimeout().Seconds()/4 - 4*s.jitter*s.latency.Seconds()
	largest := min(max(spare*s.bandwidth*3/4, smallest), float64(config.BatchBytes))
	// Until a chunk has been measured, the timeout doubles instead of the size, which takes up to two chunks.
	total, left := 2*s.roundTrip(smallest), float64(s.storeBytes)
	for size := smallest; left > 0; left, size = left-size, min(2*size, largest) {
		total += s.roundTrip(min(size, left))
	}
	return total
}

// bound returns the time within which the follower must serve. It may need two downloads, because the first snapshot
// may be replaced, and a third one from a new leader. The log after the snapshot is at most as large as the store.
// Finding the end of the follower's log, the head of each snapshot, an election and a read take a few round trips each.
// Beyond the expected losses, the bound allows for a series of them that has a probability of one in a million.
func (s catchUp) bound() time.Duration {
	const controlRoundTrips = 5
	transfers := time.Duration(2)
	if s.failure != "none" {
		transfers++
	}
	control := controlRoundTrips*s.roundTrip(0) + 2*Config{}.filled().electionTimeout()
	series := time.Duration(math.Log(1e-6) / math.Log(s.failureRate()) * retryTime())
	return transfers*(s.transferTime()+control) + s.roundTrip(float64(s.storeBytes)) + series
}

// route returns the function that delays and loses the messages of the follower's links.
func (s catchUp) route(c *cluster, follower string, r *rand.Rand) func(*nodetest.Message) []time.Duration {
	freeAt := make(map[[2]string]time.Duration)
	return func(m *nodetest.Message) []time.Duration {
		if m.Src != follower && m.Dest != follower {
			return c.inspect(m)
		}
		link, now := [2]string{m.Src, m.Dest}, c.Simulator.Elapsed()
		freeAt[link] = max(freeAt[link], now) + time.Duration(float64(len(m.Data))/s.bandwidth*float64(time.Second))
		if r.Float64() < s.loss {
			return []time.Duration{}
		}
		return []time.Duration{freeAt[link] - now + time.Duration(float64(s.latency)*(1+s.jitter*(2*r.Float64()-1)))}
	}
}

// run returns how long the follower takes to serve a read, or more than the bound.
func (s catchUp) run(t *testing.T, seed uint64, r *rand.Rand) time.Duration {
	const keys = 50
	// The election timeout is 20 times Latency, and so lasts for at least two round trips.
	config := Config{SnapshotBehind: 10, Latency: max(10*time.Millisecond, s.latency/5)}
	if s.hasDisk {
		config.Data = "simulated"
	}
	limits.RaftSnapshotEntries.Set(t, keys) // The usual value would only make the outage longer.
	c := newCluster(t, seed, 3, config)
	c.Run(100 * config.Latency) // The first election may take longer than a request may wait.
	c.must("n1", write("0", "0"))
	leader, follower, other := c.leads, c.Others(c.leads)[0], c.Others(c.leads)[1]
	text := func(bytes int) string { return `"` + strings.Repeat("x", bytes) + `"` }
	c.isolate(follower)
	for i := range keys + r.IntN(keys) + 5 {
		c.must(leader, write(fmt.Sprint(i%keys), text(s.storeBytes/keys)))
	}
	c.Run(time.Second)

	c.heal()
	c.Route = s.route(c, follower, r)
	start, hasSnapshot, hasServed := c.Simulator.Elapsed(), false, false
	failing, failsAtByte := map[string]string{"leader": leader, "follower": other}[s.failure], r.IntN(s.storeBytes*9/10)
	c.OnMessage = func(m *nodetest.Message) {
		if m.Type() != chunkRequestType || hasSnapshot || m.Int("byte")+m.Int("bytes") < int64(failsAtByte) {
			return
		}
		if hasSnapshot = true; failing != "" {
			c.Simulator.At(c.Simulator.Elapsed(), func() { c.Kill(failing) })
		}
	}
	c.onReply = func(_ int64, a reply) { hasServed = hasServed || len(a.Value) >= s.storeBytes/keys }
	for !hasServed && c.Simulator.Elapsed()-start <= s.bound() {
		c.ask(c.Others(follower)[0], write(`"steady"`, text(s.writeBytes)))
		c.ask(follower, read(fmt.Sprint(keys-1)))
		c.Run(writeInterval)
	}
	if !hasSnapshot {
		t.Error("the follower has downloaded no snapshot")
	}
	return c.Simulator.Elapsed() - start
}

func TestFollowerCatchesUpWithinABoundUnderSteadyWrites(t *testing.T) {
	for seed := range testscale.Sweep(3, 3, 24, 100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			s := drawCatchUp(r)
			took, bound := s.run(t, seed, r), s.bound()
			t.Logf("%+v: %v, which is %.2f of the bound", s, took, took.Seconds()/bound.Seconds())
			if took > bound {
				t.Errorf("the follower serves nothing within %v", bound)
			}
		})
	}
}
