package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/test/testscale"
	"eddy/kafka/internal/history"
)

const listFields = `"type":"list_committed_offsets","keys":["a"]`

// backups holds a disk for each node.
type backups map[string]*crashmodel.Disk

func (n *network) backUpAll() backups {
	n.Run(time.Second)
	all := backups{}
	for _, id := range n.IDs {
		all[id] = n.backUp(id)
	}
	return all
}

// rollBack kills all nodes, and starts those that have a backup.
func (n *network) rollBack(to backups) {
	for _, id := range n.Others("") {
		n.Kill(id)
	}
	for _, id := range n.IDs {
		if to[id] != nil {
			n.Disks[id].Replace(to[id])
			n.Start(id)
		}
	}
	n.Run(3 * time.Second)
}

func (n *network) expectForeign(id string) {
	n.t.Helper()
	for _, fields := range []string{pollFields("a", 0), commitFields("a", 99999), listFields, sendFields("a", "0")} {
		r := n.call(id, fields)
		if r.Code != unavailable {
			n.t.Fatalf("%s to %s: got %+v, want error %d", fields, id, r, unavailable)
		}
		if want := "another history"; !strings.Contains(r.Text, want) {
			n.t.Fatalf("%s to %s: got the error %q, want one with %q", fields, id, r.Text, want)
		}
	}

	if n.warnings.FilterLevelExact(zap.ErrorLevel).FilterMessageSnippet("rejecting requests").Len() == 0 {
		n.t.Errorf("the nodes logged %v, want an error about rejecting requests", n.warnings.All())
	}
}

func (n *network) expectNoErrors() {
	n.t.Helper()
	for _, line := range n.warnings.FilterLevelExact(zap.ErrorLevel).All() {
		n.t.Errorf("a node logged %q with %v, want no errors", line.Message, line.ContextMap())
	}
}

// expectExactly is like expectEverywhere, but allows no other entries.
func (n *network) expectExactly(want []string) {
	n.t.Helper()
	n.expectEverywhere(want)
	if got := n.contents(n.Others("")[0]); len(got) != len(want) {
		n.t.Fatalf("the nodes have %v, want %v", got, want)
	}
}

// withJournals runs a test for each strategy that replicates its journal. Segments are small, so that they are cleaned.
func withJournals(t *testing.T, name string, nodes int, test func(n *network)) {
	for _, strategy := range []Strategy{Leaderless, Owner} {
		config := withDisk(strategy)
		config.Journal.SegmentBytes = 2000
		t.Run(fmt.Sprint(name, "/", strategy), func(t *testing.T) { test(newNetwork(t, 1, nodes, config)) })
	}
}

// startOtherCluster empties all nodes, and returns backups of their former cluster.
func (n *network) startOtherCluster() backups {
	former := n.backUpAll()
	empty := backups{}
	for _, id := range n.IDs {
		empty[id] = crashmodel.New()
	}
	n.rollBack(empty)
	return former
}

func TestNodeFromAnAbandonedHistoryRejectsRequests(t *testing.T) {
	for name, abandoned := range map[string]func(n *network){
		"entries":       func(n *network) { n.sendToAllKeys("n0", "2") },
		"own commit":    func(n *network) { n.call("n2", commitFields("a", 7)) },
		"peer's commit": func(n *network) { n.call("n0", commitFields("a", 7)) },
		"restart": func(n *network) {
			n.rollBack(n.backUpAll())
			n.sendToAllKeys("n0", "2")
		},
		"without n1": func(n *network) {
			n.Kill("n1")
			n.Restart("n0")
			n.Run(3 * time.Second)
			n.call("n0", commitFields("a", 7))
		},
		"unused cluster": func(n *network) { n.startOtherCluster() },
		"larger cluster": func(n *network) {
			n.startOtherCluster()
			for range 4 {
				n.sendToAllKeys("n1", "2")
			}
		},
	} {
		for _, together := range []bool{false, true} {
			withJournals(t, fmt.Sprint(name, "/all start: ", together), 3, func(n *network) {
				want := n.sendToAllKeys("n0", "1")
				monday := n.backUpAll()
				abandoned(n)
				tuesday := n.backUpAll()

				n.rollBack(monday)
				want = append(want, n.sendToAllKeys("n1", "3")...)
				n.expectNoErrors()

				if together {
					n.rollBack(backups{"n0": n.backUp("n0"), "n1": n.backUp("n1"), "n2": tuesday["n2"]})
				} else {
					n.restore("n2", tuesday["n2"])
				}
				n.expectForeign("n2")

				n.Restart("n0")
				meanwhile := n.sendToAllKeys("n0", "4")
				if len(meanwhile) == 0 {
					n.t.Error("n0 accepted no sends, want some")
				}

				n.restore("n2", crashmodel.New())
				n.Run(3 * time.Second)
				n.expectExactly(slices.Concat(want, meanwhile, n.sendToAllKeys("n2", "5")))

				got := n.call("n0", listFields)
				if got.Code != 0 {
					n.t.Errorf("got %+v, want a list of committed offsets", got)
				}
				if len(got.Offsets) > 0 {
					n.t.Errorf("committed offsets = %v, want none", got.Offsets)
				}
			})
		}
	}
}

func TestRunningNodePrevailsOverTwoFromAnotherCluster(t *testing.T) {
	withJournals(t, "3 nodes", 3, func(n *network) {
		n.sendToAllKeys("n1", "1")
		other := n.startOtherCluster()
		want := n.sendToAllKeys("n1", "2")

		n.restore("n1", other["n1"])
		n.restore("n2", other["n2"])
		for _, id := range n.Others("n0") {
			n.expectForeign(id)
			n.restore(id, crashmodel.New())
			n.Run(5 * time.Second)
		}
		n.expectExactly(want)
	})
}

func TestNoNodeServesWhileNoHistoryHasAMajority(t *testing.T) {
	for _, nodes := range []int{2, 3} {
		withJournals(t, fmt.Sprint(nodes), nodes, func(n *network) {
			n.sendToAllKeys("n1", "1")
			other := n.startOtherCluster()
			want := n.sendToAllKeys("n1", "2")

			n.rollBack(backups{"n0": n.backUp("n0"), "n1": other["n1"], "n2": crashmodel.New()})
			for _, id := range n.IDs {
				n.expectForeign(id)
			}

			n.restore("n1", crashmodel.New())
			n.expectExactly(want)
		})
	}
}

// The node with the newest backup starts after the others have begun to serve. It conflicts with them only if both
// sides have writes.
func TestClusterStartsFromBackupsOfDifferentAges(t *testing.T) {
	for _, writes := range []string{"before", "after", "before and after"} {
		withJournals(t, writes, 3, func(n *network) {
			want := n.sendToAllKeys("n0", "1")
			older := n.backUpAll()
			n.rollBack(older)
			n.rollBack(n.backUpAll())

			var before, after []string
			if writes != "after" {
				before = n.sendToAllKeys("n0", "2")
			}
			n.rollBack(backups{"n0": older["n0"], "n1": older["n1"]})
			if writes != "before" {
				after = n.sendToAllKeys("n0", "3")
			}

			n.Start("n2")
			if before != nil && after != nil {
				n.expectForeign("n2")
				n.restore("n2", crashmodel.New())
				n.expectExactly(append(want, after...))
				return
			}
			n.expectEverywhere(slices.Concat(want, before, after))
			n.expectNoErrors()
		})
	}
}

// The only record of a write by n0 is superseded and cleaned on every node, but a backup still has it.
func TestCleaningKeepsTheHistory(t *testing.T) {
	withJournals(t, "2 nodes", 2, func(n *network) {
		n.Run(time.Second)
		n.call("n0", commitFields("a", 1))
		early := n.backUpAll()

		for i := range int64(150) {
			n.call("n1", commitFields("a", 2+i))
			n.Run(100 * ms)
		}

		n.rollBack(n.backUpAll())
		n.restore("n1", early["n1"])
		n.expectEverywhere(n.sendToAllKeys("n1", "1"))
		n.expectNoErrors()
	})
}

func TestManyRestartsOfOneNodeCauseNoConflict(t *testing.T) {
	testscale.CheckOnly(t)
	config := withDisk(Owner)
	config.Journal.SegmentBytes = 20_000
	n := newNetwork(t, 1, 3, config)
	n.sendToAllKeys("n2", "0")
	n.Restart("n1") // The history that n1 then announces includes a seal of n2.

	for range history.MaxSealed + 10 {
		n.Run(time.Second)
		n.Restart("n2")
	}
	n.expectEverywhere(n.sendToAllKeys("n2", "1"))
	n.expectNoErrors()
}

// Nodes are killed in the middle of their handshakes and writes, while messages are lost.
func TestKillsCauseNoConflict(t *testing.T) {
	const steps = 150
	for seed := range testscale.Seeds(2, 4, 8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			n := newNetwork(t, seed, 2+int(seed/2%4), withDisk([]Strategy{Leaderless, Owner}[seed%2]))
			random := n.Simulator.Rand()
			n.Cut = func(_, _ string) bool { return random.IntN(10) == 0 }

			var want []string
			var earlier backups
			for i := range int64(steps) {
				id := n.IDs[random.IntN(len(n.IDs))]
				key := testKeys[random.IntN(len(testKeys))]
				switch random.IntN(7) {
				case 0:
					n.Restart(id)
				case 1, 2:
					n.Ask(id, commitFields(key, i))
				default:
					n.callAsync(id, sendFields(key, fmt.Sprint(i)), func(r reply) {
						if r.Type == "send_ok" {
							want = append(want, fmt.Sprintf("%s/%d:%d", key, r.Offset, i))
						}
					})
				}
				n.Run(ms << random.IntN(11)) // from 1 ms to about 1 s
				if i == steps/2 {
					earlier = n.backUpAll()
				}
			}

			n.Cut = nil
			n.expectEverywhere(want)

			n.restore("n0", earlier["n0"])
			n.expectEverywhere(want)
			n.expectNoErrors()
		})
	}
}
