package recovery

import (
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"eddy/internal/services/kv/internal/raftid"
)

// Warn logs why the replica rejects requests, if only an operator can change that. It is called after each tick.
func (v *Machine) Warn(f Facts) []Action {
	v.replica = f
	if v.replica.Ticks%v.survey.timeout != 0 {
		return nil
	}

	trouble := v.lostMajority()
	awaitsMajority := v.blank && v.survey.deadline == 0
	if v.phase == surveying && (awaitsMajority || v.awaitsVoters()) {
		trouble = v.Status(f)
	}

	if trouble != "" && !v.warned {
		v.do(Log{zap.WarnLevel, trouble})
	}
	v.warned = trouble != ""
	return v.take()
}

// Status returns the reason why the replica cannot serve clients, or "" if it knows of none.
func (v *Machine) Status(f Facts) string {
	v.replica = f
	switch {
	case v.phase == diverged:
		return v.loss
	case v.dispute() != "":
		return v.dispute()
	case v.phase != settled && v.awaitsVoters():
		return fmt.Sprintf("%s is waiting for %s, which may have a more recent log, "+
			"because a member was restored or --recover is set. "+
			"Start all members; if the files of one are lost, start it empty and with --recover",
			v.name(), v.namesOf(v.missingVoters()))
	case v.lostMajority() != "":
		return v.lostMajority()
	case v.loss != "":
		return fmt.Sprintf("%s must catch up, because %s. This needs a majority of the members, not counting %[1]s",
			v.name(), v.loss)
	case v.phase == surveying && v.blank:
		return fmt.Sprintf("%s has an empty data directory, and is waiting for %s, which may have the cluster's data. "+
			"A new cluster needs a majority of its members", v.name(), v.namesOf(v.survey.missing()))
	case v.phase == surveying:
		return fmt.Sprintf("%s is waiting to check its data against %s", v.name(), v.namesOf(v.survey.missing()))
	}
	return ""
}

// lostMajority returns the cause and the remedy if too many voters have lost their data for the others to elect a
// leader. Otherwise it returns "".
func (v *Machine) lostMajority() string {
	voters := v.latestVoters()
	var lost []int
	for _, id := range voters {
		nodeIndex := raftid.NodeIndex(id)
		running, known := v.replica.Members.Running[nodeIndex]
		peerHasNewID := known && running != id
		selfHasNewID := nodeIndex == v.survey.self && v.replica.ID != id
		if peerHasNewID || selfHasNewID {
			lost = append(lost, nodeIndex)
		}
	}

	majorityRemains := len(voters)-len(lost) > len(voters)/2
	if v.replica.Lead != raft.None || len(lost) == 0 || majorityRemains || v.announcedID() == raft.None {
		return ""
	}

	slices.Sort(lost)
	return fmt.Sprintf("too many members have lost their data (%s), so acknowledged writes may be gone. "+
		"Put their current files back, or restart them with --recover while all members are running, "+
		"to continue with the most recent log that is left", v.namesOf(lost))
}

func (v *Machine) name() string { return v.config.Nodes[v.config.Self] }

func (v *Machine) senderOf(m *pb.Message) string {
	return v.config.Nodes[raftid.NodeIndex(m.GetFrom())]
}

func (v *Machine) namesOf(nodeIndexes []int) string {
	return raftid.Names(v.config.Nodes, nodeIndexes...)
}
