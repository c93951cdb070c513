package kv

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/test/testscale"
)

var onDisk = Config{Data: "simulated", SnapshotEvery: 10, SnapshotBehind: 2}

// newDiskCluster returns an idle cluster whose key 1 holds 1.
func newDiskCluster(t *testing.T, seed uint64, size int) *cluster {
	c := newCluster(t, seed, size, onDisk)
	c.Run(time.Second)
	c.must("n1", write("1", "1"))
	c.Run(time.Second)
	return c
}

func (c *cluster) backUp(id string) *crashmodel.Disk {
	backup := crashmodel.New()
	backup.CopyFrom(c.Disks[id].Files())
	return backup
}

// restore restarts a node with the given files, or with an empty disk if files is nil.
func (c *cluster) restore(id string, files *crashmodel.Disk) {
	c.Kill(id)
	c.Disks[id].Replace(cmp.Or(files, crashmodel.New()))
	c.Start(id)
}

// setRecover sets Config.Recover for the nodes that start from now on.
func (c *cluster) setRecover(on bool) {
	c.config.Recover = on
	c.Service = Service(c.config)
}

// expectValue lets the cluster settle, and then checks the value of key 1 on the given nodes.
func (c *cluster) expectValue(want string, ids ...string) {
	c.t.Helper()
	c.Run(3 * time.Second)
	c.Healthy()
	for _, id := range ids {
		if got := c.must(id, read("1")); string(got.Value) != want {
			c.t.Fatalf("%s reads %s, want %s", id, got.Value, want)
		}
	}
}

// expectRejection lets the cluster settle, and then checks that the given nodes reject requests for the given reason.
func (c *cluster) expectRejection(reason string, ids ...string) {
	c.t.Helper()
	c.Run(3 * time.Second)
	c.Healthy()
	for _, id := range ids {
		for _, request := range []string{read("1"), write("1", "99")} {
			if got := c.do(id, request); got.Code != 11 || !strings.Contains(got.Text, reason) {
				c.t.Fatalf("%s replies %+v, want error 11 with %q", id, got, reason)
			}
		}
	}
}

// emptyAndOlder runs a test for several seeds, both with a backUp function that copies a disk and with one that
// returns an empty disk.
func emptyAndOlder(t *testing.T, size int, test func(c *cluster, backUp func(id string) *crashmodel.Disk)) {
	for seed := range testscale.Seeds(1, 3, 20) {
		t.Run(fmt.Sprint("empty/", seed), func(t *testing.T) {
			test(newDiskCluster(t, seed, size), func(string) *crashmodel.Disk { return nil })
		})
		t.Run(fmt.Sprint("older/", seed), func(t *testing.T) {
			c := newDiskCluster(t, seed, size)
			test(c, c.backUp)
		})
	}
}

func TestNodeThatLostDataRejoinsWithANewID(t *testing.T) {
	for _, wasLeader := range []bool{false, true} {
		emptyAndOlder(t, 3, func(c *cluster, backUp func(string) *crashmodel.Disk) {
			id := c.leads
			if !wasLeader {
				id = c.Others(id)[0]
			}
			backup := backUp(id)
			used := map[uint64]int{raftid.New(slices.Index(c.IDs, id), 0): 1}
			for round := 2; round <= 3; round++ { // the second time, the backup also has an outdated raft ID
				c.must(id, write("1", fmt.Sprint(round)))
				c.Run(time.Second)
				c.restore(id, backup)
				c.drop = func(from string, m *pb.Message) bool {
					if from == id && m.GetType() != pb.MsgPreVote {
						if earlier := used[m.GetFrom()]; earlier != 0 && earlier != round {
							c.t.Errorf("%s sent %v with a raft ID that it had used before", id, m.GetType())
						}
						used[m.GetFrom()] = round
					}
					return false
				}
				c.expectValue(fmt.Sprint(round), id)
			}
			c.Kill(c.Others(id)[0])
			c.Restart(id) // it keeps the new ID, and counts towards the majority
			c.expectValue("3", id)
		})
	}
}

func TestNextNodeCanBeReplacedAsSoonAsTheLastOneServes(t *testing.T) {
	for seed := range testscale.Seeds(4, 16, 60) {
		c := newCluster(t, seed, 3, []Config{onDisk, {}}[seed%2])
		c.Run(time.Second)
		c.must("n1", write("1", "1"))
		c.Run(time.Second)
		for _, id := range c.IDs {
			c.restore(id, nil)
			for tries := 0; c.do(id, read("1")).Type != "read_ok"; tries++ {
				if tries == 5 {
					t.Fatalf("seed %d: %s does not catch up", seed, id)
				}
			}
		}
		c.expectValue("1", c.IDs...)
	}
}

// writeWithoutOne sets key 1 to 2 while one of three nodes is isolated, and leaves that node isolated.
func (c *cluster) writeWithoutOne() (leader, follower, lagging string) {
	leader, others := c.leads, c.Others(c.leads)
	c.isolate(others[1])
	c.must(leader, write("1", "2"))
	return leader, others[0], others[1]
}

func TestEmptyNodeDoesNotElectALaggingPeer(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	leader, follower, lagging := c.writeWithoutOne()
	c.Kill(leader)
	c.restore(follower, nil)
	c.heal()
	c.expectRejection("its data directory is empty", follower)
	c.expectRejection("no leader", lagging)
	c.Start(leader)
	c.expectValue("2", c.IDs...)
}

// No peer has a mark, and the only node with the last write does not know that it was committed.
func TestLossThatNoPeerWitnessedLosesNoWrite(t *testing.T) {
	emptyAndOlder(t, 3, func(c *cluster, backUp func(string) *crashmodel.Disk) {
		backup := backUp(c.leads)
		leader, follower, lagging := c.writeWithoutOne()
		c.Kill(follower)
		c.Restart(lagging)
		c.restore(leader, backup)
		c.heal()
		c.Run(800 * time.Millisecond)
		c.Start(follower)
		c.expectValue("2", c.IDs...)
	})
}

func TestOneNodeOfTwoCatchesUp(t *testing.T) {
	emptyAndOlder(t, 2, func(c *cluster, backUp func(string) *crashmodel.Disk) {
		for i, id := range []string{c.Others(c.leads)[0], c.leads} {
			backup := backUp(id)
			c.must(id, write("1", fmt.Sprint(i+2)))
			c.restore(id, backup)
			c.expectValue(fmt.Sprint(i+2), c.IDs...)
		}
	})
}

func TestClusterThatLostAMajorityOfDisksRejectsRequestsUntilRecover(t *testing.T) {
	emptyAndOlder(t, 3, func(c *cluster, backUp func(string) *crashmodel.Disk) {
		survivor, lost := c.leads, c.Others(c.leads)
		backups := []*crashmodel.Disk{backUp(lost[0]), backUp(lost[1])}
		c.must(survivor, write("1", "2"))
		c.Run(2 * time.Second)
		c.restore(lost[0], backups[0])
		c.restore(lost[1], backups[1])
		c.expectRejection("--recover", c.IDs...)
		c.setRecover(true)
		c.Restart(lost[0])
		c.Restart(lost[1])
		c.expectValue("2", c.IDs...)
		c.Kill(survivor)
		c.expectValue("2", lost...)
	})
}

func TestAllNodesRestoredContinueFromTheLatestBackup(t *testing.T) {
	for seed := range testscale.Seeds(2, 8, 30) {
		c := newDiskCluster(t, seed, 3)
		backups := map[string]*crashmodel.Disk{}
		for i, id := range c.IDs {
			backups[id] = c.backUp(id)
			c.must(id, write("1", fmt.Sprint(i+2)))
			c.Run(time.Second)
		}
		for _, id := range c.IDs {
			c.restore(id, backups[id])
		}
		c.expectValue("3", c.IDs...)
	}
}

func TestBackupsFromBeforeAMajorityWasReplacedNeedRecover(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	first, second := c.backUp("n1"), c.backUp("n2")
	for _, id := range c.IDs[:2] {
		c.restore(id, nil)
		c.expectValue("1", id)
	}
	c.must("n3", write("1", "2"))
	c.Run(time.Second)
	c.Restart("n3")
	c.restore("n1", first)
	c.restore("n2", second)
	c.expectRejection("--recover", c.IDs...)
	c.setRecover(true)
	c.Restart("n1")
	c.Restart("n2")
	c.expectValue("2", c.IDs...)
}

func TestMajorityRestartsWithoutTheOthers(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	leader, follower, lagging := c.writeWithoutOne()
	c.Kill(leader)
	c.Restart(follower)
	c.Restart(lagging)
	c.heal()
	c.expectValue("2", follower, lagging)
	c.Start(leader)
	c.expectValue("2", leader)
}

// To the two running nodes, this looks exactly like a restart of a majority with intact disks.
func TestNodeWhoseCommittedEntriesTheClusterLostWithdraws(t *testing.T) {
	for _, writes := range []int{1, 30} { // after 30 writes, the leader sends a snapshot
		for _, keep := range []string{"2", "3"} {
			c := newDiskCluster(t, 1, 3)
			backup := c.backUp(c.Others(c.leads)[0])
			leader, follower, lagging := c.writeWithoutOne()
			c.Run(time.Second)
			c.Kill(leader)
			c.restore(follower, backup)
			c.heal()
			c.Run(3 * time.Second)
			for range writes {
				c.must(follower, write("1", "3"))
			}
			c.Start(leader)
			c.expectRejection("has committed entries that the leader", leader)
			if keep == "3" {
				c.restore(leader, nil)
			} else {
				c.setRecover(true)
				c.Restart(leader)
				c.restore(follower, nil)
				c.restore(lagging, nil)
			}
			c.expectValue(keep, c.IDs...)
		}
	}
}

func TestFirstStartNeedsAMajority(t *testing.T) {
	c := newCluster(t, 1, 3, onDisk)
	c.Kill("n2")
	c.Kill("n3")
	c.expectRejection("is waiting for n2", "n1")
	c.Start("n2")
	c.Run(2 * time.Second)
	c.must("n1", write("1", "1"))
	c.Start("n3")
	c.expectValue("1", c.IDs...)
}

// To the two empty nodes, this looks exactly like a first start.
func TestNodeWithdrawsIfAnEmptyMajorityStartedWithoutIt(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	c.Kill("n3")
	c.restore("n1", nil)
	c.restore("n2", nil)
	c.Run(3 * time.Second)
	c.must("n1", write("1", "2"))
	c.Start("n3")
	c.expectRejection("has committed entries that the leader", "n3")
}

func TestMemberKilledBeforeTheFirstElectionStillVotes(t *testing.T) {
	c := newCluster(t, 1, 3, onDisk)
	c.drop = func(_ string, m *pb.Message) bool { return m.GetTerm() > 1 }
	c.Run(time.Second)
	c.Kill("n3")
	c.drop = nil
	c.Run(time.Second)
	c.must("n1", write("1", "1"))
	c.Kill("n1")
	c.Start("n3")
	c.expectValue("1", "n2", "n3")
}

func TestClusterThatGrewFromOneMemberSurvivesLostDisks(t *testing.T) {
	for _, startsLate := range []bool{false, true} {
		c := newCluster(t, 1, 3, Config{Data: "simulated", Members: []string{"n1"}})
		if startsLate {
			c.Kill("n2")
			c.Kill("n3")
		}
		c.Run(2 * time.Second)
		c.must("n1", write("1", "1"))
		for _, id := range c.IDs[1:] {
			c.must("n1", fmt.Sprintf(`"type":"add_member","node":%q`, id))
			if startsLate {
				c.Start(id)
			}
			c.expectValue("1", id)
		}
		for _, id := range c.IDs {
			c.restore(id, nil)
			c.expectValue("1", id)
		}
		c.must("n1", `"type":"remove_member","node":"n3"`)
		c.restore("n3", nil)
		c.Run(time.Second)
		if got := c.do("n3", read("1")); got.Code != 40 {
			t.Errorf("a removed node with an empty disk replies %+v, want error 40", got)
		}
		c.must("n1", `"type":"add_member","node":"n3"`)
		c.expectValue("1", c.IDs...)
	}
}

// One node loses data again and again under load, while others restart, and messages are lost, delayed and duplicated.
func TestAcknowledgedWritesSurviveDiskLossUnderLoad(t *testing.T) {
	for seed := range testscale.Sweep(2, 4, 24, 100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			c := newDiskCluster(t, seed, 2+int(seed%4))
			anyNode := func() string { return c.IDs[rng.IntN(len(c.IDs))] }
			upTo := func(ms int) time.Duration { return time.Duration(rng.IntN(ms)) * time.Millisecond }
			c.Route = func(*nodetest.Message) []time.Duration {
				switch rng.IntN(20) {
				case 0:
					return []time.Duration{}
				case 1:
					return []time.Duration{upTo(100), upTo(1000)}
				}
				return nil
			}
			victim, backups := anyNode(), []*crashmodel.Disk{nil}
			var writes []int64
			for key := range 150 {
				writes = append(writes, c.ask(anyNode(), write(fmt.Sprint(key), "1")))
				c.Run(upTo(150))
				switch rng.IntN(30) {
				case 0, 1:
					backups = append(backups, c.backUp(victim))
				case 2:
					c.Restart(anyNode())
				case 3:
					c.isolate(anyNode())
				case 4, 5:
					c.heal()
				case 6:
					c.heal() // an older copy can be recognized only by peers that are reachable
					c.restore(victim, backups[rng.IntN(len(backups))])
					c.Run(upTo(1000))
				}
			}
			c.heal()
			c.Route = nil
			c.Run(3 * time.Second)
			c.expectValue("1", c.IDs...)
			for key, number := range writes {
				if c.replied(number).Type == "write_ok" {
					c.must(anyNode(), read(fmt.Sprint(key)))
				}
			}
		})
	}
}

type troubledJoiner struct{ joiner }

func (troubledJoiner) status(*replica) string { return "it is recovering" }

func TestRecoveryExplainsOnlyError11(t *testing.T) {
	r, want := &replica{joiner: troubledJoiner{}}, kvstore.Failure(22, "another value")
	var got kvstore.Result
	r.explain(func(res kvstore.Result) { got = res })(want)
	if got.Text != want.Text {
		t.Errorf("the text of error 22 has become %q", got.Text)
	}
}

// A replica that has a leader knows that the cluster has its ID, so a delayed message must not start a survey.
func TestDelayedMessageForAnotherIDIsIgnored(t *testing.T) {
	c := newCluster(t, 1, 3, Config{Data: "simulated"})
	c.must("n1", write(`"k"`, "1"))
	c.Run(5 * time.Second)
	c.OnMessage = func(m *nodetest.Message) {
		if m.Body["query"] != nil {
			t.Errorf("a survey has started: %s", m.Data)
		}
	}
	from, to := raftid.New(0, 0), raftid.New(1, 7)
	body, err := json.Marshal([][]byte{raftlog.Marshal(&pb.Message{Type: pb.MsgHeartbeat.Enum(), From: &from, To: &to})})
	if err != nil {
		t.Fatal(err)
	}
	c.Nodes["n2"].Feed(fmt.Appendf(nil, `{"src":"n1","dest":"n2","body":{"type":"raft","m":%s}}`, body))
	c.Run(time.Second)
}
