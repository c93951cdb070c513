package kv

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node/nodetest"
	"eddy/internal/actorkit/describe"
	"eddy/internal/nodekit/limits"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/test/testscale"
)

func TestOnlyLongMessagesTravelInParts(t *testing.T) {
	o := newOutbox(2, 1<<20)
	o.wholeMax, o.partSize = 500, 200
	for _, size := range []int{100, 1000, 10} {
		o.add(&pb.Message{Type: pb.MsgSnap.Enum(), To: new(raftid.New(1, 0)), Context: make([]byte, size)}, 0)
	}
	var whole, parts int
	o.flush(0, func(int, peerQueue) exchange.Body { return exchange.Body{} }, func(_ int, body exchange.Body) {
		whole += len(body.Messages)
		if body.Part != nil {
			parts++
		}
	})
	if whole != 2 || parts != 6 {
		t.Errorf("%d whole messages and %d parts, want 2 and 6", whole, parts)
	}
}

// The store is too large for its snapshot to fit in one message between nodes, so the snapshot must be split.
func TestFollowerGetsASnapshotThatIsLongerThanALine(t *testing.T) {
	config, size := Config{SnapshotEvery: 5, SnapshotBehind: 1, wholeMax: exchange.WholeBytesMax / 100}, 6<<20/100
	if testscale.Seeds(0, 0, 1) == 1 { // at the largest test scale, use the real size limit
		config.wholeMax, size = 0, 6<<20
	}
	c := newCluster(t, 1, 3, config)
	c.must("n1", write("0", "0"))
	away := c.Others(c.leads)[0]
	other := c.Others(away)[0]
	c.isolate(away)
	value := `"` + string(bytes.Repeat([]byte("x"), size)) + `"`
	for i := range 9 {
		c.must(other, write(fmt.Sprint(i), value))
	}
	for range 6 {
		c.must(other, write(`"last"`, "1"))
	}
	c.heal()
	c.Run(20 * time.Second)
	if got := c.must(away, read("8")); len(got.Value) != len(value) {
		t.Errorf("the follower reads %d bytes, want %d", len(got.Value), len(value))
	}
}

// Each node has one link for all its messages, as it has to a NATS server.
func TestMajorityServesWhileAFollowerGetsALargeSnapshot(t *testing.T) {
	const bytesPerMs, keys = 500, 20
	for _, loss := range []float64{0, 0.02} {
		c := newCluster(t, 1, 3, Config{SnapshotEvery: 5, SnapshotBehind: 20, Data: "simulated"})
		c.must("n1", write("0", "0"))
		leader, away := c.leads, c.Others(c.leads)[0]
		c.isolate(away)
		for i := range keys + 30 {
			c.must(leader, write(fmt.Sprint(i), `"`+strings.Repeat("x", 50_000*min(max(keys-i, 0), 1))+`"`))
		}
		random, freeAt := rand.New(rand.NewPCG(1, 0)), map[string]time.Duration{}
		c.Route = func(m *nodetest.Message) []time.Duration {
			freeAt[m.Src] = max(freeAt[m.Src], c.Simulator.Elapsed()) + time.Duration(len(m.Data))*time.Millisecond/bytesPerMs
			if (m.Dest == away || m.Src == away) && m.Dest[0] == 'n' && random.Float64() < loss {
				return []time.Duration{}
			}
			return []time.Duration{freeAt[m.Src] - c.Simulator.Elapsed() + 5*time.Millisecond}
		}
		c.heal()
		for end := c.Simulator.Elapsed() + 20*time.Second; c.Simulator.Elapsed() < end; c.Run(50 * time.Millisecond) {
			start := c.Simulator.Elapsed()
			if c.must(leader, write(`"small"`, "1")); c.Simulator.Elapsed()-start > 300*time.Millisecond {
				t.Fatalf("with a loss of %v, a write takes %v", loss, c.Simulator.Elapsed()-start)
			}
		}
		if got := c.must(away, read(fmt.Sprint(keys-1))); len(got.Value) < 50_000 {
			t.Errorf("the follower reads %d bytes", len(got.Value))
		}
	}
}

// leaveBehind returns a cluster with a follower that needs a snapshot of 1 MB, and can now reach the others again.
func leaveBehind(t *testing.T, seed uint64) (c *cluster, away string) {
	c = newCluster(t, seed, 3, Config{SnapshotEvery: 5, SnapshotBehind: 1})
	c.must("n1", write("0", "0"))
	leader, away := c.leads, c.Others(c.leads)[0]
	c.isolate(away)
	for i := range 20 {
		c.must(leader, write(fmt.Sprint(i), `"`+strings.Repeat("x", 50_000)+`"`))
	}
	c.heal()
	return c, away
}

// The bandwidth is unlimited. With the smallest chunks of a state machine, the transfer would take minutes.
func TestVaryingRoundTripsDoNotKeepChunksSmall(t *testing.T) {
	const mean = 100 * time.Millisecond
	for name, latency := range map[string]func(*rand.Rand) float64{
		"uniform":     func(r *rand.Rand) float64 { return 2 * r.Float64() },
		"exponential": (*rand.Rand).ExpFloat64,
	} {
		for seed := range uint64(3) {
			c, away := leaveBehind(t, seed)
			random, healed := rand.New(rand.NewPCG(seed, 0)), c.Simulator.Elapsed()
			c.Route = func(m *nodetest.Message) []time.Duration {
				if m.Src[0] == 'n' && m.Dest[0] == 'n' && (m.Src == away || m.Dest == away) {
					return []time.Duration{time.Duration(latency(random) * float64(mean))}
				}
				return nil
			}
			for c.do(away, read("19")).Type != "read_ok" {
				if c.Run(mean); c.Simulator.Elapsed()-healed > 10*time.Second {
					t.Fatalf("%s latencies, seed %d: the follower has not caught up in 10 s", name, seed)
				}
			}
			t.Logf("%s latencies, seed %d: the follower has caught up after %v", name, seed, c.Simulator.Elapsed()-healed)
		}
	}
}

// The other follower is cut off, so nothing is committed until the snapshot has arrived.
func TestFollowerThatTheMajorityNeedsCatchesUpDespiteLoss(t *testing.T) {
	for seed := range uint64(5) {
		c, _ := leaveBehind(t, seed)
		leader, other := c.leads, c.Others(c.leads)[1]
		random := rand.New(rand.NewPCG(seed, 0))
		c.Route = func(m *nodetest.Message) []time.Duration {
			if m.Src[0] == 'n' && m.Dest[0] == 'n' && (m.Src == other || m.Dest == other || random.Float64() < 0.1) {
				return []time.Duration{}
			}
			return nil
		}
		healed := c.Simulator.Elapsed()
		for c.do(leader, write(`"small"`, "1")).Type != "write_ok" {
			if c.Run(100 * time.Millisecond); c.Simulator.Elapsed()-healed > 10*time.Second {
				t.Fatalf("seed %d: no write has succeeded in 10 s", seed)
			}
		}
		t.Logf("seed %d: the first write has succeeded after %v", seed, c.Simulator.Elapsed()-healed)
	}
}

// The node without a disk returns as a new member, while the leader's snapshot is still from before that.
func TestNewMemberDownloadsOnlyOneSnapshot(t *testing.T) {
	const keys, valueBytes = 60, 50_000
	c := newCluster(t, 1, 0, Config{SnapshotEvery: 5, SnapshotBehind: 1})
	c.IDs, c.Options.Actors = []string{"n1", "n2", "n3"}, []string{"**/snapshotter:service-time=300ms"}
	c.StartAll()
	for i := range keys {
		c.must("n1", write(fmt.Sprint(i), `"`+strings.Repeat("x", valueBytes)+`"`))
	}
	c.Run(time.Second)
	away, downloaded := c.Others(c.leads)[0], 0
	c.OnMessage = func(m *nodetest.Message) {
		var body chunk
		if m.Type() == chunkType && m.Decode(&body) == nil {
			downloaded += len(body.Data)
		}
	}
	c.Restart(away)
	c.Run(10 * time.Second)
	c.must(away, read("0"))
	if size := keys * valueBytes; downloaded < size || downloaded > size*11/10 {
		t.Errorf("the member has downloaded %d bytes of a store with %d", downloaded, size)
	}
}

// Snapshots are due much more often than the follower can download one, and the first appends after each are lost.
func TestLeaderKeepsItsEntriesUntilTheFollowerHasThem(t *testing.T) {
	c := newCluster(t, 1, 3, Config{SnapshotEvery: 5, SnapshotBehind: 5, BatchBytes: 10_000})
	c.must("n1", write("0", "0"))
	leader, away := c.leads, c.Others(c.leads)[0]
	c.isolate(away)
	for i := range 20 {
		c.must(leader, write(fmt.Sprint(i), `"`+strings.Repeat("x", 20_000)+`"`))
	}
	c.heal()
	downloads, lastChunkAt := map[int64]bool{}, time.Duration(0)
	c.OnMessage = func(m *nodetest.Message) {
		if m.Type() == chunkRequestType {
			downloads[m.Int("index")], lastChunkAt = true, c.Simulator.Elapsed()
		}
	}
	c.drop = func(_ string, m *pb.Message) bool {
		isForAway := c.IDs[raftid.NodeIndex(m.GetTo())] == away
		return isForAway && m.GetType() == pb.MsgApp && c.Simulator.Elapsed() < lastChunkAt+300*time.Millisecond
	}
	for range 200 {
		c.ask(leader, write(`"small"`, "1"))
		c.Run(20 * time.Millisecond)
	}
	if got := c.do(away, read("19")); len(downloads) != 1 || got.Type != "read_ok" {
		t.Errorf("after %d downloads, the follower replies with %s", len(downloads), got.Type)
	}
}

// A read index request counts as a reply to a heartbeat, so it can make the leader send a snapshot.
func TestSnapshotThatAReadTriggersIsNotSentWhole(t *testing.T) {
	limits.RaftInflightMessages.Set(t, 2) // The leader stops appending, so it needs no rejection to send a snapshot.
	c, away := leaveBehind(t, 1)
	heads, longest := 0, 0
	c.Route = func(m *nodetest.Message) []time.Duration {
		longest = max(longest, len(m.Data))
		if m.Body["head"] != nil {
			heads++
		}
		if m.Body["downloads"] != nil && m.Src == away && heads == 0 {
			return []time.Duration{}
		}
		return nil
	}
	c.ask(away, read("0"))
	c.Run(3 * time.Second)
	if heads == 0 {
		t.Fatalf("the leader has sent no head, and its longest message has %d bytes", longest)
	}
	c.must(away, read("19"))
}

func TestTraceNamesASnapshotAndItsChunks(t *testing.T) {
	c, away := leaveBehind(t, 1)
	var texts []string
	c.OnMessage = func(m *nodetest.Message) {
		body := map[string]any{exchange.Type: new(exchange.Body), chunkRequestType: new(chunkRange), chunkType: new(chunk)}[m.Type()]
		if body != nil && m.Decode(body) == nil {
			d := describe.Description{Nodes: c.IDs, Limit: 1000}
			d.Set(body)
			texts = append(texts, d.Text())
		}
	}
	c.Run(3 * time.Second)
	c.must(away, read("0"))
	for _, want := range []string{
		`^snapshot up to index \d+ in term \d+. \d+ bytes to download$`,
		`^requests a chunk of the snapshot at index \d+, from byte 0 of block 0$`,
		`^chunk with 32768 bytes of the snapshot at index \d+, from byte 0 of block 0$`,
	} {
		if !slices.ContainsFunc(texts, regexp.MustCompile(want).MatchString) {
			t.Errorf("no message is described as %s", want)
		}
	}
}
