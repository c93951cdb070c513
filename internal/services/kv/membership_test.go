package kv

import (
	"fmt"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node/nodetest"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
)

func TestRestartedNodeIsALearnerBeforeItReplacesTheKilledVoter(t *testing.T) {
	killed, other, next := raftid.New(0, 5), raftid.New(1, 6), raftid.New(0, 7)
	never := func(uint64) bool { return false }
	caughtUp := func(id uint64) bool { return id == next }
	both := []uint64{killed, other}
	for _, c := range []struct {
		name     string
		conf     *pb.ConfState
		caughtUp func(uint64) bool
		want     string
	}{
		{"it asks to join", &pb.ConfState{Voters: both}, never, fmt.Sprint("ConfChangeAddLearnerNode ", next, ";")},
		{"the learner lags", &pb.ConfState{Voters: both, Learners: []uint64{next}}, never, ""},
		{"the learner has caught up", &pb.ConfState{Voters: both, Learners: []uint64{next}}, caughtUp,
			fmt.Sprint("ConfChangeAddNode ", next, ";ConfChangeRemoveNode ", killed, ";")},
		{"a change is under way", &pb.ConfState{Voters: both, Learners: []uint64{next}, VotersOutgoing: []uint64{killed}}, caughtUp, ""},
		{"its node was removed", &pb.ConfState{Voters: []uint64{other}}, never, ""}, // needs add_member
	} {
		m := membership.New(2)
		m.Set(c.conf)
		m.Join(next)
		got := ""
		for _, change := range m.Admission(c.caughtUp).GetChanges() {
			got += fmt.Sprint(change.GetType(), " ", change.GetNodeId(), ";")
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestNodesAreAddedAndRemovedWhileRunning(t *testing.T) {
	c := newCluster(t, 1, 5, Config{Members: []string{"n1", "n2", "n3"}, SnapshotEvery: 10, SnapshotBehind: 2})
	for i := range 40 {
		c.must("n1", write(fmt.Sprint(i), "1"))
	}
	if got := c.do("n5", read("1")); got.Code != 40 {
		t.Errorf("a node that is no member yet answers %+v, want error 40", got)
	}
	c.Simulator.Run(time.Second)
	for _, id := range []string{"n4", "n5"} {
		c.must("n2", fmt.Sprintf(`"type":"add_member","node":%q`, id))
	}
	c.Simulator.Run(time.Second)
	if got := c.must("n5", read("7")); string(got.Value) != "1" {
		t.Errorf("a new member reads %s, want 1", got.Value)
	}
	c.Kill("n1")
	c.Kill("n2")
	c.must("n5", write(`"new"`, "2")) // three of the five members are a majority, and two of them are new
	c.must("n4", `"type":"remove_member","node":"n1"`)
	c.must("n4", `"type":"remove_member","node":"n2"`)
	c.Kill("n3")
	c.must("n4", write(`"last"`, "3"))
}

func TestLeaderThatIsRemovedIsFollowedByAnother(t *testing.T) {
	c := newCluster(t, 2, 5, Config{})
	c.must("n1", write("1", "1"))
	removed := c.leads
	c.must(removed, fmt.Sprintf(`"type":"remove_member","node":%q`, removed))
	for _, id := range c.Others(removed) {
		c.must(id, write("1", "2"))
	}
	if c.leads == removed {
		t.Errorf("%s leads after it was removed", removed)
	}
	c.must(c.leads, fmt.Sprintf(`"type":"add_member","node":%q`, removed))
	c.must(removed, write("1", "3"))
	if got := c.do("n1", `"type":"add_member","node":"n9"`); got.Code != 12 {
		t.Errorf("an unknown node was added: %+v", got)
	}
}

func TestARemovedNodeRefusesAsNoMemberUntilItIsAddedAgain(t *testing.T) {
	c := newCluster(t, 3, 5, Config{})
	c.must("n1", write("1", "1"))
	c.must("n1", `"type":"remove_member","node":"n5"`)
	c.do("n5", write("1", "5")) // this prompts the members to tell n5 that it was removed
	c.Simulator.Run(time.Second)
	for _, request := range []string{read("1"), write("1", "2"), cas("1", "1", "2")} {
		if got := c.do("n5", request); got.Code != 40 {
			t.Errorf("a removed node answers %s with %+v, want error 40", request, got)
		}
	}
	c.must("n2", `"type":"add_member","node":"n5"`)
	c.Simulator.Run(time.Second)
	if got := c.must("n5", read("1")); string(got.Value) != "1" && string(got.Value) != "5" {
		t.Errorf("added again, it reads %s", got.Value)
	}
}

func TestARemovedNodeThatRestartsRefusesAsNoMember(t *testing.T) {
	c := newCluster(t, 3, 5, Config{Data: "simulated"})
	c.must("n1", write("1", "1"))
	c.must("n1", `"type":"remove_member","node":"n5"`)
	c.must("n1", write("1", "2"))
	c.Run(time.Second)
	c.Restart("n5")
	c.Run(time.Second)
	for _, request := range []string{read("1"), write("1", "2")} {
		if got := c.do("n5", request); got.Code != 40 {
			t.Errorf("a removed node answers %s with %+v, want error 40", request, got)
		}
	}
	c.must("n2", `"type":"add_member","node":"n5"`)
	c.must("n5", write("1", "3"))
}

func TestDelayedDuplicateOfARemovalDoesNotUndoALaterAddition(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	proposer, removed := c.Others(c.leads)[0], c.Others(c.leads)[1]
	c.Route = func(m *nodetest.Message) []time.Duration {
		if m.Src == proposer {
			return []time.Duration{nodetest.HopUsual, time.Second}
		}
		return nil
	}
	c.must(proposer, fmt.Sprintf(`"type":"remove_member","node":%q`, removed))
	c.Route = c.inspect
	c.must(c.leads, fmt.Sprintf(`"type":"add_member","node":%q`, removed))
	c.expectValue("1", c.IDs...)
}

func TestLaggingMemberDoesNotExcludeANodeThatWasAddedAgain(t *testing.T) {
	for _, meetsAs := range []string{"leader", "candidate"} {
		t.Run(meetsAs, func(t *testing.T) {
			c := newDiskCluster(t, 1, 5)
			first, added, lagging := c.leads, c.Others(c.leads)[0], c.Others(c.leads)[1]
			c.must(lagging, fmt.Sprintf(`"type":"remove_member","node":%q`, added))
			c.isolate(lagging)
			c.must(first, fmt.Sprintf(`"type":"add_member","node":%q`, added))
			c.expectValue("1", added)
			c.Kill(first)
			c.drop = func(from string, m *pb.Message) bool { return m.GetType() == pb.MsgPreVote && from != added }
			if meetsAs == "candidate" {
				c.heal()
				c.isolate(added)
				c.cut[added+" "+lagging], c.cut[lagging+" "+added] = false, false
			}
			c.Run(2 * time.Second)
			c.heal()
			c.expectValue("1", c.Others(first)...)
		})
	}
}

func TestLastMemberTakesOverIfItMissedTheCommitOfTheLeadersRemoval(t *testing.T) {
	c := newDiskCluster(t, 1, 2)
	leader, last := c.leads, c.Others(c.leads)[0]
	c.drop = func(_ string, m *pb.Message) bool {
		if len(m.GetEntries()) > 0 {
			c.drop = func(from string, _ *pb.Message) bool { return from == leader }
		}
		return false
	}
	c.Latency = func() time.Duration { return 50 * time.Millisecond }
	removal := c.ask(leader, fmt.Sprintf(`"type":"remove_member","node":%q`, leader))
	c.Run(130 * time.Millisecond) // the roll call takes 100 ms
	c.do(leader, write("2", "2")) // this makes the leader's log the longer one
	if got := c.replied(removal); got.Type != "remove_member_ok" {
		t.Fatalf("the removal failed: %+v", got)
	}
	c.drop = nil
	c.expectValue("1", last)
}

func TestTheLastMemberCannotBeRemoved(t *testing.T) {
	c := newCluster(t, 1, 2, Config{})
	c.must("n1", write("1", "1"))
	c.must("n1", `"type":"remove_member","node":"n1"`)
	if got := c.do("n2", `"type":"remove_member","node":"n2"`); got.Code != 22 {
		t.Errorf("the last member is removed: %+v, want error 22", got)
	}
	if got := c.must("n2", read("1")); string(got.Value) != "1" {
		t.Errorf("the last member reads %s, want 1", got.Value)
	}
}

func TestMemberAddedBeforeItsStartDoesNotCostTheMajority(t *testing.T) {
	for _, initial := range [][]string{{"n1"}, {"n1", "n2"}, {"n1", "n2", "n3"}} {
		c := newCluster(t, 1, 4, Config{Data: "simulated", Members: initial})
		added := c.IDs[len(initial):]
		for _, id := range added {
			c.Kill(id)
		}
		c.Run(3 * time.Second)
		if len(initial) == 3 {
			c.Kill("n3")
			c.Run(time.Second)
		}
		for _, id := range added {
			c.must("n1", fmt.Sprintf(`"type":"add_member","node":%q`, id))
			c.must("n1", write("1", "1"))
		}
		for _, id := range added {
			c.Start(id)
		}
		c.expectValue("1", c.Others("")...)
		c.must("n4", `"type":"remove_member","node":"n3"`)
		c.Run(time.Second)
		c.Kill("n1")
		c.expectValue("1", "n2", "n4")
	}
}

func TestRunningNodeIsAVoterWhenItsAdditionIsAcknowledged(t *testing.T) {
	c := newCluster(t, 1, 2, Config{Data: "simulated", Members: []string{"n1"}})
	c.Run(time.Second)
	c.must("n1", write("1", "1"))
	c.must("n1", `"type":"add_member","node":"n2"`)
	c.must("n1", `"type":"remove_member","node":"n1"`)
	c.expectValue("1", "n2")
}

func remove(id string) string { return fmt.Sprintf(`"type":"remove_member","node":%q`, id) }

func TestRemovalThatLeavesNoReachableMajorityIsRejected(t *testing.T) {
	for _, config := range []Config{onDisk, {}} {
		c := newCluster(t, 1, 3, config)
		c.Run(time.Second)
		c.must("n1", write("1", "1"))
		down := c.Others(c.leads)[0]
		live := c.Others(down)
		c.Kill(down)
		for _, asked := range live {
			for _, removed := range live {
				if got := c.do(asked, remove(removed)); got.Code != 11 || !strings.Contains(got.Text, "unavailable ("+down+")") {
					t.Fatalf("%s replies %+v to the removal of %s, want error 11 that names %s", asked, got, removed, down)
				}
			}
		}
		c.expectValue("1", live...)
		c.must(live[0], remove(down))
		c.must(live[0], remove(live[1]))
		c.expectValue("1", live[0])
	}
}

// Each removal is safe by itself. The second one is delayed until the first has taken effect.
func TestConcurrentRemovalsKeepAReachableMajority(t *testing.T) {
	c := newDiskCluster(t, 1, 4)
	leader, others := c.leads, c.Others(c.leads)
	c.Kill(others[0])
	c.drop = func(_ string, m *pb.Message) bool { return membership.ProposesChange(m) }
	c.Route = func(m *nodetest.Message) []time.Duration {
		if c.inspect(m) != nil {
			return []time.Duration{150 * time.Millisecond}
		}
		return nil
	}
	c.ask(others[1], remove(others[1]))
	c.must(leader, remove(others[2]))
	c.expectValue("1", leader, others[1])
}
