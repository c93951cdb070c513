package kafka

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/limits"
)

func commitFields(key string, offset int64) string {
	return fmt.Sprintf(`"type":"commit_offsets","offsets":{%q:%d}`, key, offset)
}

// Cleaning discards dropped entries. Whatever fails meanwhile, each node must be left with a suffix of the log.
func TestRetentionLeavesNoGapsOnFaultyDisks(t *testing.T) {
	const keep, maxKept = 3, 20
	for seed := range uint64(6) {
		limits.Shrink(t, seed)
		config := withDisk([]Strategy{Leaderless, Owner}[seed%2])
		config.Retention = keep
		config.Journal.SegmentBytes = 400
		n := newNetwork(t, seed, 3, config)
		r := rand.New(rand.NewPCG(seed, 0))

		var sent []string
		for i := range 60 {
			id := n.IDs[r.IntN(3)]
			s := n.Call(id, sendFields("a", fmt.Sprint(i)))
			if s == nil || s.Type() == "error" {
				continue
			}
			sent = append(sent, fmt.Sprintf("%d:%d", s.Int("offset"), i))
			n.Run(300 * ms)

			victim := n.IDs[r.IntN(3)]
			n.Disks[victim].Faults.Full = r.IntN(3) == 0
			n.Ask(victim, pollFields("a", 0))
			n.Call(id, commitFields("a", s.Int("offset")))
			n.Run(200 * ms)
			n.Disks[victim].Faults.Full = false

			if i%20 == 9 {
				n.restore(victim, crashmodel.New())
			} else if i%5 == 4 {
				n.Restart(victim)
			}
			n.Run(time.Second)
		}
		n.Run(10 * time.Second)

		for _, id := range n.IDs {
			left := n.pollAll(id, "a")
			if len(left) < keep || len(left) > maxKept {
				t.Errorf("seed %d: %s has %d entries, want %d to %d", seed, id, len(left), keep, maxKept)
			} else if !slices.Equal(left, sent[len(sent)-len(left):]) {
				t.Errorf("seed %d: %s has %v, want the end of %v", seed, id, left, sent)
			}
		}
		n.Healthy()
	}
}

// A peer retransmits a forwarded message to the owner's next incarnation, which has it in its journal.
func TestForwardedMessageIsAppendedOnceAcrossARestart(t *testing.T) {
	n := newNetwork(t, 1, 2, withDisk(Owner))
	n.sendToAllKeys("n0", "1")

	n.Cut = func(src, _ string) bool { return src == "n1" }
	var frames [][]byte
	n.OnMessage = func(m *nodetest.Message) {
		if m.Dest == "n1" {
			frames = append(frames, m.Data)
		}
	}
	for _, key := range testKeys {
		n.Ask("n0", sendFields(key, "2"))
	}
	n.Run(300 * ms)

	n.Restart("n1")
	n.Cut = nil
	n.OnMessage = nil
	for _, frame := range frames {
		n.Nodes["n1"].Feed(frame)
	}
	n.Run(10 * time.Second)

	if got := n.contents("n1"); len(got) != 2*len(testKeys) {
		t.Errorf("n1 has %v, want two entries for each key", got)
	}
}

// useStore sends to a key with short chunks and retention, commits, and polls from nodes that have just started.
func (n *network) useStore(rounds int) (last int64) {
	for i := range rounds {
		if s := n.Call("n0", sendFields("a", fmt.Sprintf(`"%0100d"`, i))); s != nil && s.Type() == "send_ok" {
			last = s.Int("offset")
		}
		if i%10 == 9 {
			n.Call("n0", commitFields("a", last/2))
			n.Restart("n1")
			n.Call("n1", pollFields("a", last))
			n.Call("n1", pollFields("a", last*2/3))
			n.Call("n1", pollFields("a", 0))
		}
	}
	return last
}

func TestRequestsToTheStoreMayFailAtAnyStep(t *testing.T) {
	const rounds = 120
	const busy = `{"src":"lin-kv","dest":%q,"body":{"type":"error","code":11,"text":"busy","in_reply_to":%d}}`
	for seed := range uint64(4) {
		n := newNetwork(t, seed, 2, Config{Strategy: CAS, ChunkBytes: 300, Retention: 5})
		n.Route = func(m *nodetest.Message) []time.Duration {
			if m.Dest != "lin-kv" || n.Simulator.Rand().IntN(4) > 0 {
				return nil
			}
			n.Nodes[m.Src].Feed(fmt.Appendf(nil, busy, m.Src, m.Int("msg_id")))
			return []time.Duration{}
		}

		last := n.useStore(rounds)
		n.Route = nil
		n.Run(5 * time.Second)

		for _, id := range n.IDs {
			left := n.pollAll(id, "a")
			if len(left) < rounds/2 {
				t.Errorf("seed %d: %s has %d entries, want at least %d", seed, id, len(left), rounds/2)
				continue
			}
			oldest := offsetIn(left[0])
			newest := offsetIn(left[len(left)-1])
			if newest < int(last) {
				t.Errorf("seed %d: the log of %s ends at offset %d, want at least %d", seed, id, newest, last)
			}
			if newest-oldest != len(left)-1 {
				t.Errorf("seed %d: %s has %d entries from offset %d to %d, want no gaps",
					seed, id, len(left), oldest, newest)
			}
		}
		n.Healthy()
	}
}

func TestInvalidDataInTheStoreIsLoggedAndNotServed(t *testing.T) {
	const minLogged = 3
	config := Config{Strategy: CAS, ChunkBytes: 300, Retention: 5}
	source := newNetwork(t, 1, 2, config)
	last := source.useStore(80)
	want := source.pollAll("n0", "a")

	logged := 0
	for _, key := range slices.Sorted(maps.Keys(source.Stores["lin-kv"])) {
		if strings.Contains(key, "committed") {
			continue
		}
		n := newNetwork(t, 1, 2, config)
		n.Stores["lin-kv"] = maps.Clone(source.Stores["lin-kv"])
		n.Stores["lin-kv"][key] = `"nonsense\n"`

		for _, from := range []int64{last, last * 2 / 3, 0} {
			for _, e := range entries(n.call("n0", pollFields("a", from)), "a") {
				if offsetIn(e) >= offsetIn(want[0]) && !slices.Contains(want, e) {
					t.Errorf("with invalid data at %s, a poll returned %s, want only entries that were sent", key, e)
				}
			}
		}
		logged += min(n.warnings.FilterMessageSnippet("invalid log data").Len(), 1)
		n.Healthy()
	}

	if logged < minLogged {
		t.Errorf("invalid data was logged for %d keys, want at least %d", logged, minLogged)
	}
}

func TestFullRequestTableOmitsNoLog(t *testing.T) {
	const keys = 4
	n := newNetwork(t, 1, 1, Config{Strategy: CAS})
	for i := range keys {
		n.send("n0", fmt.Sprint(i), "1")
	}

	n.Options.Actors = []string{"rpc:mailbox=1,overflow=reject"}
	n.Restart("n0")

	if r := n.call("n0", `"type":"poll","offsets":{`+eachKey(keys, `"%d":0`)+`}`); len(r.Msgs) != keys {
		t.Errorf("the poll returned %d logs, want %d", len(r.Msgs), keys)
	}
}

func TestSendsBeyondThePendingLimitAreRejected(t *testing.T) {
	limits.KafkaPendingWrites.Set(t, 1)
	n := newNetwork(t, 1, 1, Config{Strategy: CAS})

	n.Ask("n0", sendFields("a", "1"))
	r := n.call("n0", sendFields("a", "2"))
	n.Run(time.Second)

	if r.Code != unavailable {
		t.Errorf("the second send got %+v, want error %d", r, unavailable)
	}
	if got := n.pollAll("n0", "a"); len(got) != 1 {
		t.Errorf("the log has %v, want one entry", got)
	}
}

func TestOnlyFallbackForwardsToOwners(t *testing.T) {
	for strategy, want := range map[Strategy]bool{CAS: false, Fallback: true} {
		n := newNetwork(t, 1, 2, Config{Strategy: strategy})
		forwarded := false
		n.OnMessage = func(m *nodetest.Message) {
			if m.Src == "n0" && m.Dest == "n1" {
				forwarded = true
			}
		}

		n.sendToAllKeys("n0", "1")
		if forwarded != want {
			t.Errorf("%s: forwarded is %v, want %v", strategy, forwarded, want)
		}
	}
}

func TestFallbackNeverRejectsWhatTheOwnerHasAppended(t *testing.T) {
	limits.KafkaPendingWrites.Set(t, 1)
	n := newNetwork(t, 1, 2, Config{Strategy: Fallback})
	n.sendToAllKeys("n0", "0")

	n.Cut = func(_, dest string) bool { return dest == "n0" }
	rejected := map[string]bool{}
	for i := range 3 {
		for _, key := range testKeys {
			value := fmt.Sprintf(`"%s%d"`, key, i)
			n.callAsync("n0", sendFields(key, value), func(r reply) { rejected[value] = r.Code == unavailable })
		}
		n.Run(200 * ms)
	}
	n.Run(5 * time.Second)

	n.Cut = nil
	n.Run(10 * time.Second)
	for _, entry := range n.contents("n1") {
		if _, value, _ := strings.Cut(entry, ":"); rejected[value] {
			t.Errorf("%s is in the log, want it absent because its send was rejected", entry)
		}
	}
}
