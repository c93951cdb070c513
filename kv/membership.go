package kv

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A raft ID combines a node's index (its "place") with a number for its incarnation. A node draws a new number whenever
// it has forgotten votes or entries: at each start if it has no disk, and otherwise if its journal turns out to be
// empty or outdated. From Raft's point of view, the old ID has then failed permanently, and the new ID is a different
// replica. Initial members with a disk have the number 0.

const placeBits = 20 // enough for a million nodes, and leaves 44 bits for the incarnation

func raftID(place int, incarnation uint64) uint64 { return incarnation<<placeBits | uint64(place+1) }

// randomID returns a new raft ID for a node, given a random number.
func randomID(place int, random uint64) uint64 { return raftID(place, max(random>>placeBits, 1)) }

// placeOf returns the zero-based index of the node that a raft ID belongs to.
func placeOf(id uint64) int { return int(id&(1<<placeBits-1)) - 1 }

// idsAt returns the IDs that belong to the node with the given index.
func idsAt(ids []uint64, place int) []uint64 {
	return slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return placeOf(id) != place })
}

// membership holds this replica's view of the cluster configuration, and the incarnations that have asked to join.
type membership struct {
	nodes      int // number of nodes listed in init; only they can be members
	conf       *pb.ConfState
	latest     map[int]uint64 // latest known raft ID of each node, by node index
	joining    map[int]uint64 // raft IDs that have asked to join, by node index
	running    map[int]uint64 // raft ID in the last message of each peer with a disk, by node index
	proposedAt int            // tick at which the leader last proposed to admit a node
	changedAt  map[int]uint64 // index of the last applied change that names each node, by node index
	restoredAt uint64         // index of the last snapshot that was restored, which may include any change

	// Raft does not tell a node that it was removed; the leader just stops sending to it. Members therefore notify a
	// removed node when it sends them a message. It then rejects client requests and does not campaign until a leader
	// contacts it again.
	excluded bool        // this node is not a member
	notified map[int]int // tick at which each non-member was last notified, by node index
}

func newMembership(nodes int) *membership {
	return &membership{
		nodes: nodes, conf: &pb.ConfState{}, latest: map[int]uint64{}, joining: map[int]uint64{},
		running: map[int]uint64{}, changedAt: map[int]uint64{}, notified: map[int]int{},
	}
}

// set records a cluster configuration that has taken effect.
func (m *membership) set(conf *pb.ConfState) {
	m.conf = proto.CloneOf(conf)
	m.know(conf.GetVoters())
	m.know(conf.GetLearners())
}

func (m *membership) know(ids []uint64) {
	for _, id := range ids {
		m.latest[placeOf(id)] = id
	}
}

// join records that an incarnation which is not a voter has asked to join the cluster.
func (m *membership) join(id uint64) {
	place := placeOf(id)
	m.joining[place] = id
	if len(idsAt(m.conf.GetVoters(), place)) == 0 {
		m.latest[place] = id
	}
}

// announce records the raft ID that a peer with a disk is using.
func (m *membership) announce(place int, id uint64) {
	if placeOf(id) == place {
		m.running[place] = id
	}
}

func (m *membership) isVoter(id uint64) bool { return slices.Contains(m.conf.GetVoters(), id) }

// isMember reports whether a replica receives the log, as either a voter or a learner.
func (m *membership) isMember(id uint64) bool {
	return m.isVoter(id) || slices.Contains(m.conf.GetLearners(), id) || slices.Contains(m.conf.GetVotersOutgoing(), id)
}

// isJoint reports whether the cluster is in joint consensus, during which decisions need two majorities.
func (m *membership) isJoint() bool { return len(m.conf.GetVotersOutgoing()) > 0 }

// peers returns the node indexes of the voters other than self.
func (m *membership) peers(self uint64) []int {
	var places []int
	for _, id := range slices.Concat(m.conf.GetVoters(), m.conf.GetVotersOutgoing()) {
		if place := placeOf(id); id != self && place < m.nodes && !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	return places
}

// quorum returns how many peers form a majority together with the leader. In a joint configuration it returns the
// number of all peers.
func (m *membership) quorum(peers []int) int {
	if m.isJoint() {
		return len(peers)
	}
	return min(len(m.conf.GetVoters())/2, len(peers))
}

// mustNotify reports whether to tell a node that it is not a member. It returns true at most once per interval, which
// is given in ticks.
func (m *membership) mustNotify(place, tick, interval int) bool {
	last, before := m.notified[place]
	ids := slices.Concat(m.conf.GetVoters(), m.conf.GetVotersOutgoing(), m.conf.GetLearners())
	if len(idsAt(ids, place)) > 0 || before && tick-last < interval {
		return false
	}
	m.notified[place] = tick
	return true
}

// change returns the configuration change that adds or removes the node with the given index. A new member is a
// learner, which does not count towards the majority, until admission promotes it.
func (m *membership) change(place int, add bool) *pb.ConfChangeV2 {
	ids := idsAt(slices.Concat(m.conf.GetVoters(), m.conf.GetLearners()), place)
	if len(ids) == 0 {
		ids = []uint64{cmp.Or(m.running[place], m.latest[place], raftID(place, 0))}
	}
	switch {
	case add && m.isVoter(ids[0]):
		return confChange(pb.ConfChangeAddNode, ids[0], nil) // this changes nothing
	case add:
		return confChange(pb.ConfChangeAddLearnerNode, ids[0], nil)
	}
	return confChange(pb.ConfChangeRemoveNode, ids[0], ids[1:])
}

func proposesChange(m *pb.Message) bool {
	return m.GetType() == pb.MsgProp && len(m.GetEntries()) == 1 && m.GetEntries()[0].GetType() == pb.EntryConfChangeV2
}

// isOutdated reports whether a message proposes to change a node whose previous change the sender had not applied. The
// store does not deduplicate changes, so a delayed copy of a proposal could otherwise undo a later change. If the
// request is still pending, the sender proposes it again. A removal is outdated after a change to any node, because the
// sender has checked it against other voters; see removal.
//
// The proposal's Index is the sender's last applied entry. Earlier releases neither set nor read it.
func (m *membership) isOutdated(proposal *pb.Message) bool {
	if !proposesChange(proposal) || proposal.GetIndex() == 0 {
		return false
	}
	change := &pb.ConfChangeV2{}
	err := proto.Unmarshal(proposal.GetEntries()[0].GetData(), change)
	return err != nil || slices.ContainsFunc(change.GetChanges(), func(c *pb.ConfChangeSingle) bool {
		for _, index := range m.changedAt {
			if c.GetType() == pb.ConfChangeRemoveNode && proposal.GetIndex() < index {
				return true
			}
		}
		return proposal.GetIndex() < m.lastChange(c.GetNodeId())
	})
}

// lastChange returns a log index that is not before the last applied change to the node of the given raft ID.
func (m *membership) lastChange(id uint64) uint64 { return max(m.restoredAt, m.changedAt[placeOf(id)]) }

// allows reports whether at least one voter remains after a change. Every replica evaluates this when it applies the
// change, so all reach the same result. The proposer cannot decide it, because it may not know the latest
// configuration.
func (m *membership) allows(change *pb.ConfChangeV2) bool {
	voters := slices.Clone(m.conf.GetVoters())
	for _, c := range change.GetChanges() {
		if c.GetType() == pb.ConfChangeAddNode {
			voters = append(voters, c.GetNodeId())
		} else {
			voters = slices.DeleteFunc(voters, func(id uint64) bool { return id == c.GetNodeId() })
		}
	}
	return len(voters) > 0
}

// admission returns the next configuration change needed to replace a killed incarnation with the running one, or nil
// if there is none. A new incarnation first becomes a learner. Once it has caught up it becomes a voter, and the same
// change removes the node's earlier incarnations (joint consensus; Raft paper, section 6).
//
// A node that has no incarnation among the members is not admitted automatically; that requires add_member.
func (m *membership) admission(caughtUp func(id uint64) bool) *pb.ConfChangeV2 {
	if m.isJoint() {
		return nil // only one configuration change may be in progress
	}
	for place := range m.nodes {
		voters, learners := idsAt(m.conf.GetVoters(), place), idsAt(m.conf.GetLearners(), place)
		for _, id := range learners {
			if caughtUp(id) {
				earlier := slices.DeleteFunc(append(voters, learners...), func(other uint64) bool { return other == id })
				return confChange(pb.ConfChangeAddNode, id, earlier)
			}
		}
		if len(learners) > 0 && slices.Contains(voters, m.running[place]) {
			return confChange(pb.ConfChangeRemoveNode, learners[0], nil) // the voter is back, so the learner is gone
		}
		id, asks := m.joining[place]
		if asks && len(voters)+len(learners) > 0 && !slices.Contains(voters, id) && !slices.Contains(learners, id) {
			return confChange(pb.ConfChangeAddLearnerNode, id, learners)
		}
	}
	return nil
}

func confChange(kind pb.ConfChangeType, id uint64, removed []uint64) *pb.ConfChangeV2 {
	change := &pb.ConfChangeV2{Changes: []*pb.ConfChangeSingle{{Type: kind.Enum(), NodeId: proto.Uint64(id)}}}
	for _, other := range removed {
		change.Changes = append(change.Changes, &pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode.Enum(), NodeId: proto.Uint64(other)})
	}
	return change
}

// isJoining reports whether a replica has yet to become a voter in a completed change of the configuration.
func (m *membership) isJoining(id uint64) bool {
	if m.isJoint() {
		return !slices.Contains(m.conf.GetVotersOutgoing(), id)
	}
	return !m.isVoter(id)
}
