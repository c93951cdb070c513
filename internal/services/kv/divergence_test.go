package kv

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/test/testscale"
)

// backUpAll kills all nodes, and returns a copy of each disk.
func (c *cluster) backUpAll() map[string]*crashmodel.Disk {
	backups := map[string]*crashmodel.Disk{}
	for _, id := range c.Others("") {
		c.Kill(id)
	}
	c.Run(time.Second) // no message stays in flight
	for _, id := range c.IDs {
		backups[id] = c.backUp(id)
	}
	return backups
}

// startFrom starts nodes that are not running from their backups.
func (c *cluster) startFrom(backups map[string]*crashmodel.Disk, ids ...string) {
	for _, id := range ids {
		c.Disks[id].Replace(backups[id])
		c.Start(id)
	}
}

// advance sets key 1 to a value, after a random number of elections and of writes, which may cause snapshots.
func (c *cluster) advance(rng *rand.Rand, value string) {
	c.t.Helper()
	for range rng.IntN(3) * 2 {
		c.Run(time.Second)
		for _, id := range c.Others("") {
			c.Restart(id)
		}
	}
	c.Run(3 * time.Second)
	for range []int{1, 4, 30}[rng.IntN(3)] {
		c.must("n1", write("1", value))
	}
	c.Run(time.Second)
}

func TestNodeWithAnotherHistoryRejectsRequestsAndHarmsNobody(t *testing.T) {
	for seed := range testscale.Seeds(6, 12, 36) {
		origin, startsFirst := []string{"rollback", "other cluster", "cluster of one"}[seed%3], seed%2 == 0
		t.Run(fmt.Sprint(origin, "/", seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			c := newDiskCluster(t, seed, 3)
			common := c.backUpAll()
			other := c
			switch origin {
			case "rollback":
				c.StartAll()
			case "other cluster":
				other = newCluster(t, ^seed, 3, onDisk)
			default:
				other = newCluster(t, ^seed, 3, Config{Data: "simulated", Members: []string{"n1"}})
			}
			other.advance(rng, "2")
			foreign := other.backUpAll()
			c.startFrom(common, c.IDs...)
			c.advance(rng, "3")

			core, logged := observer.New(zap.ErrorLevel)
			c.Options.Log = zap.New(core)
			if startsFirst {
				current := c.backUpAll()
				c.startFrom(foreign, "n1")
				for _, id := range c.IDs[1:] {
					c.Run(2 * time.Second)
					c.startFrom(current, id)
				}
			} else {
				c.Kill("n1")
				c.expectValue("3", "n2")
				c.drop = func(from string, m *pb.Message) bool {
					if m.GetType() == pb.MsgVote {
						t.Errorf("%s campaigns, although the majority had a leader", from)
					}
					return false
				}
				c.startFrom(foreign, "n1")
			}
			c.expectRejection("another history", "n1")
			c.expectValue("3", "n2", "n3")
			if logged.FilterMessageSnippet("n1 has another history").Len() == 0 {
				t.Error("n1 has logged no error")
			}

			c.drop, foreign["n1"] = nil, c.backUp("n1")
			c.restore("n1", nil)
			c.expectValue("3", c.IDs...)

			// The files that n1 has kept still hold its own history.
			c.backUpAll()
			foreign["n2"], foreign["n3"] = crashmodel.New(), crashmodel.New()
			c.setRecover(true)
			c.startFrom(foreign, c.IDs...)
			c.expectValue("2", "n1")
		})
	}
}

// The log of n3 ends before the rollback, so it would vote for either history.
func TestNodeWithAnotherHistoryIsNotElectedByALaggingPeer(t *testing.T) {
	for seed := range testscale.Seeds(2, 6, 20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c := newDiskCluster(t, seed, 3)
		common := c.backUpAll()
		c.StartAll()
		c.advance(rng, "2")
		foreign := c.backUpAll()
		c.startFrom(common, "n1", "n2")
		c.advance(rng, "3")
		c.restore("n2", foreign["n2"])
		c.startFrom(common, "n3")
		c.expectValue("3", "n1", "n3")
		c.expectRejection("another history", "n2")
	}
}

// forge returns a disk for a node of three, whose journal has the given records after the initial one.
func forge(t *testing.T, id string, records ...raftlog.Record) *crashmodel.Disk {
	c := newCluster(t, 1, 3, onDisk)
	c.backUpAll()
	c.Service = func(n *node.Node) error {
		r, err := newReplica(n, onDisk.filled())
		if err != nil {
			return err
		}
		must("initialize the log", r.begin([]uint64{raftid.New(0, 0), raftid.New(1, 0), raftid.New(2, 0)}))
		r.storage.Journal.OnWrite(func(*actor.Context[message]) {})
		actor.Spawn(n, "replica", func(c *actor.Context[message]) actor.Actor[message] {
			for _, record := range records {
				r.storage.Save(c, record, func() {})
			}
			return r
		})
		return nil
	}
	c.Start(id)
	c.Run(time.Second)
	return c.backUp(id)
}

// written returns a record whose entry sets key 1 to a value.
func written(at raftlog.Position, value string, commit uint64) raftlog.Record {
	data := kvstore.Encode([]kvstore.Command{{Op: kvstore.OpWrite, Key: "1", To: []byte(value)}})
	return raftlog.Record{
		Hard:    &pb.HardState{Term: &at.Term, Commit: &commit},
		Entries: []*pb.Entry{{Term: &at.Term, Index: &at.Index, Data: data}},
	}
}

// Earlier releases have written such logs.
func TestHistoriesWithEqualTermsAreToldApart(t *testing.T) {
	c := newCluster(t, 1, 3, onDisk)
	for i, value := range []string{"1", "1", "2"} {
		c.restore(c.IDs[i], forge(t, c.IDs[i], written(raftlog.Position{Term: 2, Index: 2}, value, 2)))
	}
	c.expectRejection("another history", "n3")
	c.expectValue("1", "n1", "n2")
}

func TestUncommittedEntryOfAnotherHistoryWinsNoElection(t *testing.T) {
	for seed := range testscale.Seeds(2, 4, 12) {
		c := newDiskCluster(t, seed, 3)
		backups := c.backUpAll()
		backups["n3"] = forge(t, "n3", written(raftlog.Position{Term: 100 * termsDrawn, Index: 2}, "2", 1))
		c.startFrom(backups, c.IDs...)
		c.expectValue("1", c.IDs...)
	}
}

// The leader has no entry left from before its current term, and has itself caught up from a snapshot.
func TestHistorySurvivesSnapshotsAndRestarts(t *testing.T) {
	foreign := forge(t, "n3", written(raftlog.Position{Term: 2, Index: 2}, "2", 2))
	c := newDiskCluster(t, 1, 3)
	for _, id := range c.IDs[:2] {
		for range 30 {
			c.must("n3", write("1", "1"))
		}
		c.restore(id, nil)
		c.expectValue("1", id)
	}
	backups := c.backUpAll()
	backups["n3"] = foreign
	c.startFrom(backups, c.IDs...)
	c.expectRejection("another history", "n3")
}

func TestRecoverWaitsForTheLatestBackup(t *testing.T) {
	for seed := range testscale.Seeds(2, 4, 12) {
		c := newDiskCluster(t, seed, 3)
		backups := map[string]*crashmodel.Disk{}
		for i, id := range c.IDs {
			if backups[id] = c.backUp(id); seed%2 == 1 { // the later backups have other raft IDs
				c.restore(id, nil)
				c.Run(2 * time.Second)
			}
			c.must(id, write("1", fmt.Sprint(i+2)))
			c.Run(time.Second)
		}
		c.backUpAll()
		c.setRecover(true)
		c.startFrom(backups, "n1", "n2")
		c.expectRejection("is waiting for n3", "n1", "n2")
		c.startFrom(backups, "n3")
		c.expectValue("3", c.IDs...)
	}
}

func TestBackupsOfStoppedNodesWaitForTheLatestWithoutRecover(t *testing.T) {
	for seed := range testscale.Seeds(2, 2, 8) {
		c := newDiskCluster(t, seed, 3+2*int(seed%2))
		backups := map[string]*crashmodel.Disk{}
		for i, id := range c.IDs {
			c.must(id, write("1", fmt.Sprint(i+1)))
			c.stop(id)
			backups[id] = c.backUp(id)
			c.Start(id)
			c.must(id, read("1"))
		}
		c.backUpAll()
		for _, id := range c.IDs {
			if id != "n1" {
				c.expectRejection(id, "n1")
			}
			c.startFrom(backups, id)
		}
		c.expectValue(fmt.Sprint(len(c.IDs)), c.IDs...)

		// The next restart is an ordinary one.
		majority := c.IDs[:len(c.IDs)/2+1]
		c.startFrom(c.backUpAll(), majority...)
		c.expectValue(fmt.Sprint(len(c.IDs)), majority...)
	}
}

// Both clusters have had one election, and the longer log has none of the entries of the shorter one left.
func TestCompactedLogOfAnotherClusterIsNotTakenForALaterOne(t *testing.T) {
	c, other := newDiskCluster(t, 1, 3), newDiskCluster(t, 2, 3)
	for range 30 {
		other.must("n1", write("1", "2"))
	}
	backups := c.backUpAll()
	backups["n1"] = other.backUp("n1")
	c.startFrom(backups, c.IDs...)
	c.expectValue("1", "n2", "n3")
	c.expectRejection("another history", "n1")
}
