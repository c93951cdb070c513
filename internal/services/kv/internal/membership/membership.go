// Package membership tracks the cluster configuration and computes its next change. It has no clock and no I/O.
package membership

import (
	"cmp"
	"slices"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"eddy/internal/services/kv/internal/raftid"
)

// State holds this replica's view of the cluster configuration, and the incarnations that have asked to join.
type State struct {
	nodes      int // number of nodes listed in init; only they can be members
	Conf       *pb.ConfState
	Latest     map[int]uint64 // latest known raft ID of each node, by node index
	Joining    map[int]uint64 // raft IDs that have asked to join, by node index
	Running    map[int]uint64 // raft ID in the last message of each peer with a disk, by node index
	ProposedAt int            // tick at which the leader last proposed to admit a node
	ChangedAt  map[int]uint64 // index of the last applied change that names each node, by node index
	RestoredAt uint64         // index of the last snapshot that was restored, which may include any change

	// Raft does not tell a node that it was removed; the leader just stops sending to it. Members therefore notify a
	// removed node when it sends them a message. It then rejects client requests and does not campaign until a leader
	// contacts it again.
	Excluded bool        // this node is not a member
	notified map[int]int // tick at which each non-member was last notified, by node index
}

// New returns a state without members.
func New(nodes int) *State {
	return &State{
		nodes:     nodes,
		Conf:      &pb.ConfState{},
		Latest:    map[int]uint64{},
		Joining:   map[int]uint64{},
		Running:   map[int]uint64{},
		ChangedAt: map[int]uint64{},
		notified:  map[int]int{},
	}
}

// Set records a cluster configuration that has taken effect.
func (m *State) Set(conf *pb.ConfState) {
	m.Conf = proto.CloneOf(conf)
	m.Know(conf.GetVoters())
	m.Know(conf.GetLearners())
}

// Know records each ID as the latest of its node.
func (m *State) Know(ids []uint64) {
	for _, id := range ids {
		m.Latest[raftid.NodeIndex(id)] = id
	}
}

// Join records that an incarnation which is not a voter has asked to join the cluster.
func (m *State) Join(id uint64) {
	nodeIndex := raftid.NodeIndex(id)
	m.Joining[nodeIndex] = id
	if len(raftid.At(m.Conf.GetVoters(), nodeIndex)) == 0 {
		m.Latest[nodeIndex] = id
	}
}

// Announce records the raft ID that a peer with a disk is using.
func (m *State) Announce(nodeIndex int, id uint64) {
	if raftid.NodeIndex(id) == nodeIndex {
		m.Running[nodeIndex] = id
	}
}

// IsVoter reports whether a replica votes, ignoring the outgoing half of a joint configuration.
func (m *State) IsVoter(id uint64) bool { return slices.Contains(m.Conf.GetVoters(), id) }

// IsMember reports whether a replica receives the log, as either a voter or a learner.
func (m *State) IsMember(id uint64) bool {
	return m.IsVoter(id) || slices.Contains(m.Conf.GetLearners(), id) || slices.Contains(m.Conf.GetVotersOutgoing(), id)
}

// IsJoint reports whether the cluster is in joint consensus, during which decisions need two majorities.
func (m *State) IsJoint() bool { return len(m.Conf.GetVotersOutgoing()) > 0 }

// Peers returns the node indexes of the voters other than self.
func (m *State) Peers(self uint64) []int {
	var nodeIndexes []int
	for _, id := range slices.Concat(m.Conf.GetVoters(), m.Conf.GetVotersOutgoing()) {
		nodeIndex := raftid.NodeIndex(id)
		if id != self && nodeIndex < m.nodes && !slices.Contains(nodeIndexes, nodeIndex) {
			nodeIndexes = append(nodeIndexes, nodeIndex)
		}
	}
	return nodeIndexes
}

// Quorum returns how many peers form a majority together with the leader. In a joint configuration it returns the
// number of all peers.
func (m *State) Quorum(peers []int) int {
	if m.IsJoint() {
		return len(peers)
	}
	return min(len(m.Conf.GetVoters())/2, len(peers))
}

// MustNotify reports whether to tell a node that it is not a member. It returns true at most once per interval, which
// is given in ticks.
func (m *State) MustNotify(nodeIndex, tick, interval int) bool {
	last, notified := m.notified[nodeIndex]
	notifiedRecently := notified && tick-last < interval
	ids := slices.Concat(m.Conf.GetVoters(), m.Conf.GetVotersOutgoing(), m.Conf.GetLearners())
	if len(raftid.At(ids, nodeIndex)) > 0 || notifiedRecently {
		return false
	}

	m.notified[nodeIndex] = tick
	return true
}

// Change returns the configuration change that adds or removes the node with the given index. A new member is a
// learner, which does not count towards the majority, until admission promotes it.
func (m *State) Change(nodeIndex int, add bool) *pb.ConfChangeV2 {
	ids := raftid.At(slices.Concat(m.Conf.GetVoters(), m.Conf.GetLearners()), nodeIndex)
	if len(ids) == 0 {
		ids = []uint64{cmp.Or(m.Running[nodeIndex], m.Latest[nodeIndex], raftid.New(nodeIndex, 0))}
	}

	switch {
	case add && m.IsVoter(ids[0]):
		return confChange(pb.ConfChangeAddNode, ids[0], nil) // this changes nothing
	case add:
		return confChange(pb.ConfChangeAddLearnerNode, ids[0], nil)
	}
	return confChange(pb.ConfChangeRemoveNode, ids[0], ids[1:])
}

// ProposesChange reports whether m proposes a configuration change.
func ProposesChange(m *pb.Message) bool {
	return m.GetType() == pb.MsgProp && len(m.GetEntries()) == 1 && m.GetEntries()[0].GetType() == pb.EntryConfChangeV2
}

// IsOutdated reports whether a message proposes to change a node whose previous change the sender had not applied. The
// store does not deduplicate changes, so a delayed copy of a proposal could otherwise undo a later change. If the
// request is still pending, the sender proposes it again. A removal is outdated after a change to any node, because the
// sender has checked it against other voters; see removal.
//
// The proposal's Index is the sender's last applied entry. A proposal without one is not checked.
func (m *State) IsOutdated(proposal *pb.Message) bool {
	if !ProposesChange(proposal) || proposal.GetIndex() == 0 {
		return false
	}

	change := &pb.ConfChangeV2{}
	if err := proto.Unmarshal(proposal.GetEntries()[0].GetData(), change); err != nil {
		return true
	}

	return slices.ContainsFunc(change.GetChanges(), func(c *pb.ConfChangeSingle) bool {
		for _, index := range m.ChangedAt {
			if c.GetType() == pb.ConfChangeRemoveNode && proposal.GetIndex() < index {
				return true
			}
		}
		return proposal.GetIndex() < m.LastChange(c.GetNodeId())
	})
}

// LastChange returns a log index that is not before the last applied change to the node of the given raft ID.
func (m *State) LastChange(id uint64) uint64 {
	return max(m.RestoredAt, m.ChangedAt[raftid.NodeIndex(id)])
}

// Allows reports whether at least one voter remains after a change. Every replica evaluates this when it applies the
// change, so all reach the same result. The proposer cannot decide it, because it may not know the latest
// configuration.
func (m *State) Allows(change *pb.ConfChangeV2) bool {
	voters := slices.Clone(m.Conf.GetVoters())
	for _, c := range change.GetChanges() {
		if c.GetType() == pb.ConfChangeAddNode {
			voters = append(voters, c.GetNodeId())
		} else {
			voters = slices.DeleteFunc(voters, func(id uint64) bool { return id == c.GetNodeId() })
		}
	}
	return len(voters) > 0
}

// Admission returns the next configuration change needed to replace a killed incarnation with the running one, or nil
// if there is none. A new incarnation first becomes a learner. Once it has caught up it becomes a voter, and the same
// change removes the node's earlier incarnations (joint consensus; Raft paper, section 6).
//
// A node that has no incarnation among the members is not admitted automatically; that requires add_member.
func (m *State) Admission(caughtUp func(id uint64) bool) *pb.ConfChangeV2 {
	if m.IsJoint() {
		return nil // only one configuration change may be in progress
	}

	for nodeIndex := range m.nodes {
		voters := raftid.At(m.Conf.GetVoters(), nodeIndex)
		learners := raftid.At(m.Conf.GetLearners(), nodeIndex)
		for _, id := range learners {
			if caughtUp(id) {
				all := append(voters, learners...)
				earlier := slices.DeleteFunc(all, func(other uint64) bool { return other == id })
				return confChange(pb.ConfChangeAddNode, id, earlier)
			}
		}
		if len(learners) > 0 && slices.Contains(voters, m.Running[nodeIndex]) {
			return confChange(pb.ConfChangeRemoveNode, learners[0], nil) // the voter is back, so the learner is gone
		}

		id, asks := m.Joining[nodeIndex]
		isNew := !slices.Contains(voters, id) && !slices.Contains(learners, id)
		if asks && isNew && len(voters)+len(learners) > 0 {
			return confChange(pb.ConfChangeAddLearnerNode, id, learners)
		}
	}
	return nil
}

// confChange returns a change of the given kind to id that also removes other replicas.
func confChange(kind pb.ConfChangeType, id uint64, removed []uint64) *pb.ConfChangeV2 {
	change := &pb.ConfChangeV2{Changes: []*pb.ConfChangeSingle{{Type: kind.Enum(), NodeId: new(id)}}}
	for _, other := range removed {
		removal := &pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode.Enum(), NodeId: new(other)}
		change.Changes = append(change.Changes, removal)
	}
	return change
}

// IsJoining reports whether a replica has yet to become a voter in a completed change of the configuration.
func (m *State) IsJoining(id uint64) bool {
	if m.IsJoint() {
		return !slices.Contains(m.Conf.GetVotersOutgoing(), id)
	}
	return !m.IsVoter(id)
}
