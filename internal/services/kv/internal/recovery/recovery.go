package recovery

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"go.etcd.io/raft/v3"
	"go.uber.org/zap"

	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
)

// Machine is the state machine with which a replica that has a disk returns to its cluster after a start, and helps its
// peers to return. See survey for the reasoning.
type Machine struct {
	config  Config
	replica Facts    `eddy:"-"` // the input of the current call
	actions []Action // the output of the current call
	random  *rand.Rand

	starts  startCounts
	phase   phase
	survey  survey
	marks   marks
	nonce   uint64   // identifies this start; it has the form of a raft ID, for [Facts.Query]
	initial []uint64 // raft IDs of the cluster's initial members
	peers   []contact

	blank    bool   // the journal was empty, and the replica has yet to find its role
	loss     string // the evidence that this replica has lost data; "" if there is none, or if it has recovered
	admitted bool   // a leader has contacted the joining replica under its new raft ID
	awake    bool   // the peers have had time to start, so queries may be sent
	ledUntil int    // tick until which the last message from a leader shows that there is one
	warned   bool   // the current reason for rejecting requests has been logged
}

type phase int

const (
	surveying phase = iota // waits for reports, and takes no part in Raft
	joining                // has a new raft ID, and waits to become a voter, as a replica without a disk does
	settled                // takes part in Raft, unless it is not a member
	diverged               // has committed entries that the cluster has lost; see divergence.go
)

// contact holds a recovery's state about one peer.
type contact struct {
	askAt int            // earliest tick of the next query
	held  *exchange.Body // the last message that arrived before the replica could accept it
}

// Config describes a replica at its start.
type Config struct {
	Nodes   []string // the names of all nodes
	Self    int      // this node's index
	Initial []int    // node indexes of the cluster's initial members
	Blank   bool     // the journal is empty

	Heartbeat, Election int  // in ticks
	Recover             bool // see [eddy/internal/services/kv.Config]
}

// New returns a machine that starts with a survey. The argument starts holds the journal's start counts, which the
// machine updates in place.
func New(config Config, starts []uint64, random *rand.Rand) *Machine {
	v := &Machine{
		config: config,
		random: random,
		starts: startCounts{counts: starts},
		survey: newSurvey(config),
		marks:  marks{},
		nonce:  raftid.Random(config.Self, random.Uint64()),
		peers:  make([]contact, len(config.Nodes)),
		blank:  config.Blank,
	}
	for _, nodeIndex := range config.Initial {
		v.initial = append(v.initial, raftid.New(nodeIndex, 0))
	}
	return v
}

// IsSurveying reports whether the replica is waiting for reports.
func (v *Machine) IsSurveying() bool { return v.phase == surveying }

// IsSettled reports whether the replica may serve clients.
func (v *Machine) IsSettled() bool { return v.phase == settled }

// HasWithdrawn reports whether the replica has left the cluster until its next start.
func (v *Machine) HasWithdrawn() bool { return v.phase == diverged }

// HasOtherHistory reports whether the replica stays out of the cluster because of its history.
func (v *Machine) HasOtherHistory(f Facts) bool {
	v.replica = f
	if v.phase == surveying {
		return v.isDisputed()
	}
	return v.phase == diverged
}

// MayCampaign reports whether an election could not contradict a promise that the replica has forgotten.
func (v *Machine) MayCampaign(f Facts) bool {
	if v.phase == settled {
		return v.survey.supports(v.survey.self, raftlog.LastPosition(f.Log), f.History, f.Ticks)
	}
	return v.phase == joining
}

// accepts reports whether Raft messages from the given peer may reach the Raft library.
func (v *Machine) accepts(nodeIndex int) bool {
	takesPart := v.phase == joining || v.phase == settled
	return takesPart && v.survey.reports[nodeIndex] != nil
}

// lose records evidence that the replica has lost data, and withdraws its raft ID from the cluster.
func (v *Machine) lose(evidence string) {
	v.loss = cmp.Or(v.loss, evidence)
	if v.phase == settled {
		v.phase = surveying
	}
}

// IsOutside reports whether this node is not a member, according to the most recent configuration that it has seen.
func (v *Machine) IsOutside(f Facts) bool {
	v.replica = f
	if p := v.survey.newest(); p != nil && p.Commit.Index > v.replica.Applied {
		return len(p.MembersAt(v.survey.self)) == 0
	}
	return v.phase == settled && v.replica.Applied > 0 && !v.replica.Members.IsMember(v.replica.ID)
}

// Tick retransmits queries, and saves the state whose write no request waits for.
func (v *Machine) Tick(f Facts) []Action {
	v.replica = f

	// Maelstrom fails a node that sends to one that has not started.
	v.awake = v.awake || v.replica.Ticks >= v.config.Election
	if v.awake && v.phase == surveying {
		v.query(v.survey.missing()...)
	}
	v.saveStarts()

	if v.replica.Ticks%v.config.Election == 0 {
		v.do(SaveCommit{})
		v.reviewReports()
		if v.phase == surveying && (v.isDisputed() || v.needsRestored()) {
			v.queryAll()
		}
	}
	return v.take()
}

// ConcludeSurvey ends the survey if its conditions are met. The disk must be idle.
func (v *Machine) ConcludeSurvey(f Facts) []Action {
	v.replica = f
	if v.phase != surveying || v.isDisputed() {
		return nil
	}
	if v.loss != "" {
		v.rejoin()
		return v.take()
	}

	s := &v.survey
	if v.hasEnoughReports() {
		s.startTimeout(v.replica.Ticks)
	}

	founder := raftid.New(s.self, 0)
	switch {
	case !s.isOver(v.replica.Ticks) || v.awaitsVoters():
	case !v.blank:
		v.settle(len(s.missing()) > 0 && v.replica.Ticks >= v.ledUntil)
	case slices.Contains(v.initial, founder):
		v.do(Found{founder, v.initial})
		v.assume(founder)
		v.replica.Term = raftlog.FirstTerm
		v.settle(len(s.missing()) > 0)
		v.do(SaveLog{}) // otherwise a kill before the first election would look like a lost disk
	default:
		v.phase = joining // it waits for add_member
		v.assume(v.replica.ID)
	}
	return v.take()
}

// hasEnoughReports reports whether the survey may end without the missing reports.
func (v *Machine) hasEnoughReports() bool {
	s := &v.survey
	if !v.blank {
		isAlone := len(v.replica.Members.Peers(v.replica.ID)) == 0
		return s.newest() != nil || isAlone || s.present(v.replica.Members.Conf.GetVoters()) > 1
	}

	// A new cluster may start with a majority. If an absent member has data after all, it withdraws when it returns.
	return s.present(v.initial) > len(v.initial)/2
}

// latestVoters returns the voters of the most recent configuration that this replica has seen, if any.
func (v *Machine) latestVoters() []uint64 {
	if p := v.survey.newest(); p != nil && p.Commit.Index > v.replica.Applied {
		return p.Voters
	}
	return v.replica.Members.Conf.GetVoters()
}

// missingVoters returns the node indexes of the voters that have not reported.
func (v *Machine) missingVoters() []int {
	voters := v.latestVoters()
	if len(voters) == 0 {
		voters = v.initial
	}
	hasNoVoter := func(nodeIndex int) bool { return len(raftid.At(voters, nodeIndex)) == 0 }
	return slices.DeleteFunc(v.survey.missing(), hasNoVoter)
}

// awaitsVoters reports whether a missing voter may have a later backup, with which the cluster should continue. That is
// no longer possible once the cluster has a leader.
func (v *Machine) awaitsVoters() bool {
	mayBeRestored := v.config.Recover
	if !mayBeRestored && v.phase == surveying {
		mayBeRestored = v.needsRestored()
	}
	return mayBeRestored && v.replica.Ticks >= v.ledUntil && len(v.missingVoters()) > 0
}

// rejoin gives up the replica's raft ID. The replica keeps its log, so that it needs only the entries that it is
// missing.
func (v *Machine) rejoin() {
	v.phase = joining
	v.admitted = false
	if v.blank {
		v.assume(v.replica.ID) // it drew this ID at its start
	} else {
		v.assume(raftid.Random(v.survey.self, v.random.Uint64()))
	}

	if p := v.survey.newest(); p == nil || len(p.MembersAt(v.survey.self)) > 0 {
		v.logf(zap.WarnLevel, "%s must catch up before it votes or serves clients: %s", v.name(), v.loss)
	}
}

// AdvanceJoining settles a joining replica that has become a voter, or that may continue as one. The disk must be idle.
func (v *Machine) AdvanceJoining(f Facts) []Action {
	if v.phase != joining {
		return nil
	}

	v.replica = f
	if v.replica.Members.IsVoter(v.replica.ID) && !v.replica.Members.IsJoint() {
		v.markSettled()
		return nil
	}

	v.admitted = v.admitted || v.replica.Lead != raft.None
	p := v.survey.newest()
	if v.admitted || p == nil {
		return nil
	}

	excluded := len(p.MembersAt(v.survey.self)) == 0
	v.do(SetExcluded{excluded})

	switch id := v.survey.vacancy(v.config.Recover); {
	case id != raft.None && id != v.replica.ID:
		v.logf(zap.WarnLevel, "%s continues as a voter, and accepts the most recent log of the members", v.name())
		v.assume(id)
		v.settle(true)
	case excluded:
		v.do(RaiseTerm{1}) // this saves the raft ID that add_member will use
	}
	return v.take()
}

// termsSkipped bounds the random number of terms that settle skips.
const termsSkipped = 1 << 16

// settle lets the replica take part in Raft under its current ID.
//
// If skipTerms is true, the replica may have taken part in terms that it does not know of, or a leader may count on
// entries that it has lost. It then moves to a much later term, which deposes any leader.
func (v *Machine) settle(skipTerms bool) {
	v.markSettled()
	if missing := v.survey.missing(); len(missing) > 0 {
		v.logf(zap.InfoLevel, "%s continues without having checked its data against %s", v.name(), v.namesOf(missing))
	}

	if skipTerms {
		v.survey.term = skippedTerm(v.survey.term, v.replica.Term, v.random)
	}
	v.survey.protectLast(v.replica.Ticks)
	v.do(RaiseTerm{v.survey.term})
}

// markSettled enters the phase settled, and forgets the reasons for the recovery.
func (v *Machine) markSettled() {
	v.phase = settled
	v.loss = ""
	v.blank = false
}

// skippedTerm returns a random term that is far beyond the peers' and this replica's own.
func skippedTerm(peers, own uint64, random *rand.Rand) uint64 {
	return max(peers, own) + termsSkipped/2 + random.Uint64N(termsSkipped/2)
}

// assume continues under the given raft ID, and announces it to the peers.
func (v *Machine) assume(id uint64) {
	v.do(Assume{id})

	// The rest of this call must see the effects of the action.
	f := &v.replica
	f.ID = id
	f.Term = raftlog.SavedTerm(f.Log)
	f.Lead = raft.None
	f.Leads = false

	v.queryAll()
}
