package kafka

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/test/testscale"
)

var testKeys = strings.Fields("a b c d e f g h")

func withDisk(strategy Strategy) Config {
	return Config{Strategy: strategy, Journal: journal.Options{Dir: "simulated"}}
}

func (n *network) backUp(id string) *crashmodel.Disk {
	backup := crashmodel.New()
	backup.CopyFrom(n.Disks[id].Files())
	return backup
}

func (n *network) restore(id string, backup *crashmodel.Disk) {
	n.Kill(id)
	n.Disks[id].Replace(backup)
	n.Start(id)
}

// isolate cuts all links of a node.
func (n *network) isolate(id string) {
	n.Cut = func(src, dest string) bool { return src == id || dest == id }
}

// sendToAllKeys sends a message to each key through a node, and returns the acknowledged ones as key/offset:value.
func (n *network) sendToAllKeys(id, value string) (acknowledged []string) {
	for _, key := range testKeys {
		if r := n.call(id, sendFields(key, value)); r.Type == "send_ok" {
			acknowledged = append(acknowledged, fmt.Sprintf("%s/%d:%s", key, r.Offset, value))
		}
	}
	n.Run(time.Second)
	return acknowledged
}

// contents returns all entries that a node shows, as key/offset:value.
func (n *network) contents(id string) (all []string) {
	for _, key := range testKeys {
		for _, e := range n.pollAll(id, key) {
			all = append(all, key+"/"+e)
		}
	}
	return all
}

// expectEverywhere checks that the running nodes show the same entries, which include want.
func (n *network) expectEverywhere(want []string) {
	n.t.Helper()
	n.Run(15 * time.Second)
	n.Healthy()

	running := n.Others("")
	first := n.contents(running[0])
	for _, e := range want {
		if !slices.Contains(first, e) {
			n.t.Fatalf("%s has %v, want %s among them", running[0], first, e)
		}
	}
	for _, id := range running[1:] {
		if got := n.contents(id); !slices.Equal(got, first) {
			n.t.Fatalf("%s has %v\nwant the entries of %s: %v", id, got, running[0], first)
		}
	}
}

// Disks are lost in the middle of the traffic while random links are cut, so some entries have reached only one peer.
func TestLossOfADiskDuringPartitions(t *testing.T) {
	for seed := range testscale.Sweep(4, 4, 20, 60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			n := newNetwork(t, seed, 3+random.IntN(3), withDisk([]Strategy{Leaderless, Owner}[seed%2]))

			assigned := map[string]bool{}
			sent := 0
			traffic := func() {
				cut := map[string]bool{}
				for range random.IntN(4) {
					cut[n.IDs[random.IntN(len(n.IDs))]+n.IDs[random.IntN(len(n.IDs))]] = true
				}
				n.Cut = func(src, dest string) bool { return cut[src+dest] || cut[dest+src] }

				for range 40 {
					key := testKeys[random.IntN(len(testKeys))]
					id := n.IDs[random.IntN(len(n.IDs))]
					sent++
					n.callAsync(id, sendFields(key, fmt.Sprint(sent)), func(r reply) {
						at := fmt.Sprint(key, "/", r.Offset)
						if r.Type == "send_ok" && assigned[at] {
							t.Errorf("%s was assigned twice, want once", at)
						}
						assigned[at] = true
					})
					n.Ask(id, pollFields(key, 0))
					n.Run(time.Duration(random.IntN(200)) * ms)
				}
			}

			for round := range 3 {
				victim := n.IDs[random.IntN(len(n.IDs))]
				backup := crashmodel.New()
				if random.IntN(2) == 0 {
					backup = n.backUp(victim)
				}

				want := n.sendToAllKeys(victim, fmt.Sprint(-1-round))
				traffic()
				for _, id := range n.Others(victim) {
					want = append(want, n.contents(id)...)
				}

				for range 2 {
					n.restore(victim, backup)
					traffic()
				}
				n.Cut = nil
				n.expectEverywhere(want)
			}
			n.expectNoErrors()
		})
	}
}

// n2 misses some entries, whose offsets and keys then belong to other nodes.
func TestRestartWithAnotherNodeListLosesNothing(t *testing.T) {
	for _, strategy := range []Strategy{Leaderless, Owner} {
		for _, list := range []string{"n0 n1 n2 n3", "n2 n0 n1", "n1 n2", "n3 n2 n1"} {
			t.Run(fmt.Sprint(strategy, " ", list), func(t *testing.T) {
				n := newNetwork(t, 1, 3, withDisk(strategy))
				want := n.sendToAllKeys("n2", "1")
				n.Cut = func(src, dest string) bool { return src+dest == "n0n2" || src+dest == "n1n2" }
				want = append(want, n.sendToAllKeys("n0", "2")...)

				for _, id := range n.IDs {
					n.Kill(id)
				}
				n.IDs = strings.Fields(list)
				n.Cut = nil
				n.StartAll()

				later := n.sendToAllKeys("n2", "3")
				if len(later) != len(testKeys) {
					t.Errorf("%v were acknowledged with the new list, want %d sends", later, len(testKeys))
				}
				n.expectEverywhere(append(want, later...))
			})
		}
	}
}

func TestEntriesOfALostNodeReachAllOthers(t *testing.T) {
	for _, strategy := range []Strategy{Leaderless, Owner} {
		n := newNetwork(t, 1, 3, withDisk(strategy))
		want := n.sendToAllKeys("n0", "1")
		n.isolate("n1")
		want = append(want, n.sendToAllKeys("n2", "2")...)

		n.Kill("n2")
		n.Cut = nil
		n.restore("n1", crashmodel.New())
		n.Run(15 * time.Second)
		n.Restart("n1")

		if strategy == Leaderless { // Its polls need a promise from every node.
			n.Disks["n2"].Replace(crashmodel.New())
			n.Start("n2")
		}
		n.expectEverywhere(want)
	}
}

// n0 has no requests, so it has no reason of its own to contact n2.
func TestIdleNodeGetsTheLastWritesOfALostNode(t *testing.T) {
	for _, strategy := range []Strategy{Leaderless, Owner} {
		for _, last := range []struct{ sends, commit bool }{
			{sends: true}, {commit: true}, {sends: true, commit: true},
		} {
			n := newNetwork(t, 1, 3, Config{Strategy: strategy})
			n.sendToAllKeys("n0", "1")
			n.Run(time.Minute)

			n.Cut = func(src, dest string) bool { return src+dest == "n2n0" }
			var want []string
			if last.sends {
				want = n.sendToAllKeys("n2", "2")
			}
			if last.commit {
				n.call("n2", `"type":"commit_offsets","offsets":{"a":7}`)
			}
			n.Run(300 * ms)

			n.Kill("n2")
			n.expectEverywhere(want)
			got := n.call("n0", listFields).Offsets["a"]
			if last.commit && got != 7 {
				t.Errorf("%s: committed offset = %d, want 7", strategy, got)
			}
		}
	}
}

func TestStoredEntryAboveALoweredLineLimitIsLogged(t *testing.T) {
	n := newNetwork(t, 1, 2, withDisk(Leaderless))
	n.sendToAllKeys("n0", `"`+strings.Repeat("x", 5000)+`"`)

	n.Options.LineMax = 4000
	n.Restart("n0")
	n.restore("n1", crashmodel.New())
	n.Run(5 * time.Second)

	if n.warnings.FilterMessageSnippet("raise --line-max").Len() != 1 {
		t.Errorf("the nodes logged %v, want one line that says to raise --line-max", n.warnings.All())
	}
}

func TestStartNeedsAMajorityOrAllNodesAfterALoss(t *testing.T) {
	n := newNetwork(t, 1, 3, withDisk(Leaderless))
	n.Kill("n2")
	n.send("n0", "a", "0")
	n.Start("n2")
	n.Run(3 * time.Second)

	n.sendToAllKeys("n0", "1")
	older := n.backUp("n0")
	n.sendToAllKeys("n0", "2")

	n.Kill("n2")
	n.Restart("n0")
	n.send("n0", "a", "3")

	for _, start := range []func(){
		func() {
			n.isolate("n0")
			n.Restart("n0")
		},
		func() {
			n.Cut = nil
			n.restore("n0", older)
		},
		func() { n.restore("n0", crashmodel.New()) },
	} {
		start()
		r := n.call("n0", sendFields("a", "4"))
		if r.Code != unavailable {
			t.Errorf("got %+v, want error %d", r, unavailable)
		}
		if !strings.Contains(r.Text, "n2") {
			t.Errorf("got %+v, want an error that names n2", r)
		}
	}

	n.Start("n2")
	n.send("n0", "a", "5") // It waits for the handshake, although earlier sends were rejected.
}

// Only n2 knows that the journal of n0 is out of date, and n2 is down when n0 starts.
func TestUndetectedOlderJournalIsLoggedLater(t *testing.T) {
	n := newNetwork(t, 1, 3, withDisk(Leaderless))
	n.sendToAllKeys("n0", "1")
	older := n.backUp("n0")

	n.isolate("n1")
	n.Restart("n0")
	n.sendToAllKeys("n0", "2")

	n.Kill("n2")
	n.Cut = nil
	n.restore("n0", older)
	n.sendToAllKeys("n0", "3")

	n.Restart("n0")
	n.Start("n2")
	n.Run(10 * time.Second)
	if n.warnings.FilterMessageSnippet("assigned twice").Len() == 0 {
		t.Errorf("the nodes logged %v, want a line about offsets that were assigned twice", n.warnings.All())
	}
}

func TestPeerThatHoldsUpPollsIsLoggedOnce(t *testing.T) {
	n := newNetwork(t, 1, 3, Config{})
	n.sendToAllKeys("n0", "1")
	n.Run(time.Minute)

	n.Kill("n2")
	for range 10 {
		n.sendToAllKeys("n0", "2")
	}

	named := n.warnings.FilterMessageSnippet("holds up polls").FilterField(zap.String("peer", "n2"))
	if named.Len() != 2 {
		t.Errorf("the nodes logged %v, want one warning about n2 from each other node", n.warnings.All())
	}
	if named.Len() != n.warnings.Len() {
		t.Errorf("the nodes logged %v, want only warnings about n2", n.warnings.All())
	}
}

func TestEntriesOfPeersAreSavedWhenTheDiskHasSpaceAgain(t *testing.T) {
	n := newNetwork(t, 1, 2, withDisk(Leaderless))
	want := n.sendToAllKeys("n0", "1")

	n.Disks["n1"].Faults.Full = true
	want = append(want, n.sendToAllKeys("n0", "2")...)
	n.Disks["n1"].Faults.Full = false
	n.Run(3 * time.Second)

	n.Restart("n1")
	n.restore("n0", crashmodel.New())
	n.expectEverywhere(want)
}

// The logs are in memory here, so the heap may grow by their size and the limit of the queue.
func TestQueueForAnAbsentPeerIsBoundedInBytes(t *testing.T) {
	testscale.CheckOnly(t)
	const size, count, maxQueuedBytes = 1 << 20, 40, 12 << 20
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}

	n := newNetwork(t, 1, 2, Config{})
	n.sendToAllKeys("n0", "1")
	n.isolate("n1")

	before := heap()
	var last int64
	for range count {
		last = n.send("n0", "long", `"`+strings.Repeat("x", size)+`"`)
		n.Run(200 * ms)
	}
	const maxGrowth = count*size + maxQueuedBytes + 4*size
	if grown := heap() - before; grown > maxGrowth {
		t.Errorf("%d MiB of entries take %d MiB, want at most %d", count, grown>>20, maxGrowth>>20)
	}

	received := 0
	n.Cut = nil
	n.OnMessage = func(m *nodetest.Message) { received += len(m.Data) }
	n.Run(20 * time.Second)
	if received < count*size {
		t.Errorf("the nodes sent %d bytes after the partition, want at least %d", received, count*size)
	}
	if got := len(n.call("n1", pollFields("long", last)).Msgs["long"]); got != 1 {
		t.Errorf("n1 has %d entries from the last offset, want 1", got)
	}
}
