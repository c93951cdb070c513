package kv

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
)

// recovery holds the state with which a replica that has a disk returns to its cluster after a start, and helps its
// peers to return. See survey for the reasoning.
type recovery struct {
	phase   phase
	survey  survey
	marks   marks
	nonce   uint64   // identifies this start; it has the form of a raft ID, for legacy.go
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
	askAt int          // earliest tick of the next query
	held  *raftMessage // the last message that arrived before the replica could accept it
}

func newRecovery(self, nodes int, initial []int, config Config) *recovery {
	v := &recovery{survey: newSurvey(self, nodes, config), marks: marks{}, peers: make([]contact, nodes)}
	for _, place := range initial {
		v.initial = append(v.initial, raftID(place, 0))
	}
	return v
}

// isSettled reports whether the replica may serve clients. It returns true if v is nil.
func (v *recovery) isSettled() bool { return v == nil || v.phase == settled }

// accepts reports whether Raft messages from the given peer may reach the Raft library.
func (v *recovery) accepts(place int) bool {
	return (v.phase == joining || v.phase == settled) && v.survey.reports[place] != nil
}

// lose records evidence that the replica has lost data, and withdraws its raft ID from the cluster.
func (v *recovery) lose(evidence string) {
	v.loss = cmp.Or(v.loss, evidence)
	if v.phase == settled {
		v.phase = surveying
	}
}

// mayCampaign reports whether this replica keeps running, and an election could not contradict a promise that it has
// forgotten.
func (r *replica) mayCampaign() bool {
	if r.departure != nil {
		return false
	}
	v := r.recovery
	return v == nil || v.phase == joining ||
		v.phase == settled && v.survey.supports(v.survey.self, lastPosition(r.storage.log), r.storage.history, r.ticks)
}

// isOutside reports whether this node is not a member, according to the most recent configuration that it has seen.
func (r *replica) isOutside() bool {
	v := r.recovery
	if p := v.survey.newest(); p != nil && p.Commit.Index > r.state.applied {
		return len(p.membersAt(v.survey.self)) == 0
	}
	return v.phase == settled && r.state.applied > 0 && !r.members.isMember(r.id)
}

// announcedID returns the raft ID for queries and reports. It is raft.None while the replica may still become an
// initial member, because the peers would take its provisional ID as a sign that it has lost data.
func (r *replica) announcedID() uint64 {
	if v := r.recovery; v != nil && v.blank && v.phase == surveying && !r.members.excluded {
		return raft.None
	}
	return r.id
}

// ask sends a query to each of the given peers, unless it has sent one recently.
func (r *replica) ask(places ...int) {
	v := r.recovery
	for _, place := range places {
		if place == v.survey.self || v.phase == diverged || r.ticks < v.peers[place].askAt {
			continue
		}
		v.peers[place].askAt = r.ticks + r.config.Heartbeat
		r.sendQuery(&query{Nonce: v.nonce, ID: r.announcedID(), Starts: r.storage.starts.counts[v.survey.self]}, raftID(place, 0))
	}
}

// sendQuery sends a query to the node of the given raft ID. Only a peer that needs the legacyQuery must have that ID.
func (r *replica) sendQuery(q *query, to uint64) {
	q.Outline, q.Sample = r.storage.history.outline(nil), sampleOf(r.storage.log, r.storage.history.last().Index)
	r.node.Send(r.nameOf(to), raftType, raftBody{Query: q, Messages: [][]byte{legacyQuery(q.Nonce, to)}})
}

// reportFor returns the reply to a query from the node with the given index.
func (r *replica) reportFor(place int, q *query) *report {
	v, log := r.recovery, r.storage.log
	p := &report{Nonce: q.Nonce, ID: r.announcedID(), History: true}
	if v != nil && v.phase == diverged {
		return p
	}
	p.Term, p.Leads, p.Unavailable = r.term, r.leader != nil, r.isUnavailable()
	p.Last, p.Commit = lastPosition(log), positionAt(log, r.state.applied)
	p.Outline = r.storage.history.outline(q.Outline)
	p.Sample = sampleOf(log, min(q.Outline.last().Index, p.Outline.last().Index))
	p.Voters, p.Learners = r.members.conf.GetVoters(), r.members.conf.GetLearners()
	p.Changing = r.members.isJoint() || slices.ContainsFunc(entriesBetween(log, r.state.applied, p.Last.Index), func(e *pb.Entry) bool {
		return e.GetType() != pb.EntryNormal
	})
	if v == nil {
		return p
	}
	p.Mark = v.marks[q.ID]
	p.Starts, p.SeenStarts = r.storage.starts.counts[v.survey.self], r.storage.starts.counts[place]
	// The log of a new cluster ends at index 1. A replica without a log gets a term above 1 only from such a cluster.
	_, seen := v.marks[raftID(place, 0)]
	p.History = seen || v.loss != "" || p.Last.Index > 1 || p.Last.Index == 0 && p.Term > 1
	return p
}

// screen handles the parts of a peer's message that concern recovery, and reports whether to process the rest.
func (r *replica) screen(place int, m raftMessage) bool {
	v := r.recovery
	v.awake = true
	switch {
	case m.Body.Query != nil:
		r.members.announce(place, m.Body.Query.ID)
		foreign := r.isForeign(m.Body.Query.Outline, m.Body.Query.Sample)
		if !foreign {
			r.storage.starts.note(place, m.Body.Query.Starts)
		}
		if v.survey.reports[place] == nil || foreign {
			r.ask(place) // ask first, so that the peer has reported by the time that it replies to init
		}
		r.node.Send(m.From, raftType, raftBody{Report: r.reportFor(place, m.Body.Query)})
	case m.Body.Report != nil:
		r.receiveReport(place, m.Body.Report)
	case m.Body.Diverged:
		r.node.Log().Error(fmt.Sprintf("%s has committed entries that this cluster has lost: see its log", m.From))
	case m.Body.NotAMember && v.survey.foreign[place] == nil || v.accepts(place):
		return true
	default:
		r.postpone(place, m)
	}
	if v.survey.reports[place] == nil && (m.Body.Report == nil || v.survey.foreign[place] == nil) {
		r.ask(place)
	}
	return false
}

// postpone keeps a message that the replica cannot accept yet, so that it need not wait for a retransmission.
func (r *replica) postpone(place int, m raftMessage) {
	v := r.recovery
	for _, encoded := range m.Body.Messages {
		message := &pb.Message{}
		switch {
		case proto.Unmarshal(encoded, message) != nil:
		case message.GetTo() == v.nonce:
			r.receiveReport(place, v.legacyReport(message))
		default:
			v.peers[place].held = &m
			if isFromLeader(message) {
				v.ledUntil = r.ticks + r.config.Election + m.Body.Silence
			}
		}
	}
}

// disowns reports whether the sender of p could not send the given Raft message in its reported state. A postponed
// message may be from before the whole cluster was restored, and would then look like proof that both its sender and
// its receiver have lost data.
func (p *report) disowns(encoded []byte) bool {
	m := &pb.Message{}
	if p.legacy || proto.Unmarshal(encoded, m) != nil {
		return false
	}
	return isFromLeader(m) && !p.Leads || m.GetType() != pb.MsgPreVote && m.GetTerm() > p.Term
}

// misaddressed handles a Raft message for another raft ID of this node. Unless the message was delayed, the cluster
// does not know this replica's ID, and the sender's report will show that.
func (r *replica) misaddressed(place int, m *pb.Message) {
	v := r.recovery
	switch {
	case r.rollCallOf(m.GetTo()) != nil:
		r.notePresence(place, &report{Nonce: m.GetTo(), ID: m.GetFrom(), Term: m.GetTerm(), legacy: true})
	case v == nil:
	case m.GetTo() == v.nonce:
		r.receiveReport(place, v.legacyReport(m))
	case r.lead == raft.None && r.ticks >= v.peers[place].askAt:
		r.joinLegacy(place, m)
		r.ask(append(v.survey.missing(), place)...)
	}
}

func (r *replica) receiveReport(place int, p *report) {
	v, peer := r.recovery, r.node.IDs()[place]
	if p.Nonce != v.nonce || v.phase == diverged {
		return
	}
	p.Outline.add(p.Commit) // earlier releases report only this position
	if r.isForeign(p.Outline, p.Sample) {
		r.markForeign(place, p)
		return
	}
	r.members.announce(place, p.ID)
	r.storage.starts.note(place, p.Starts)
	r.storage.starts.seen = max(r.storage.starts.seen, p.SeenStarts)
	v.survey.add(place, p, r.ticks)
	if m := v.peers[place].held; m != nil && slices.ContainsFunc(m.Body.Messages, p.disowns) {
		v.peers[place].held = nil
	}
	own := p.membersAt(v.survey.self)
	isReplaced := p.Leads && p.Commit.Index >= r.state.applied && len(own) > 0 && !slices.Contains(own, r.id)
	switch {
	case v.phase == joining:
		if isReplaced && v.survey.vacancy(r.config.Recover) == raft.None {
			r.node.Send(peer, bootstrapType, bootstrapBody{Kind: bootstrapHello, ID: r.id})
		}
	case v.blank:
		if p.History {
			v.lose(fmt.Sprintf("its data directory is empty, but %s is in a cluster that has already started", peer))
		}
	case p.Mark.ID == r.id && p.Mark.isAheadOf(r.storage.log):
		v.lose(fmt.Sprintf("its journal is older than the messages that it sent to %s", peer))
	case isReplaced || r.mustTakeVacancy():
		v.lose("its journal is older than its current membership")
	case v.phase == settled:
		r.raiseTerm(v.survey.term)
	}
}

// mustTakeVacancy reports whether this replica's raft ID was replaced by one that it may continue as. Unlike rejoining,
// that needs no leader.
func (r *replica) mustTakeVacancy() bool {
	s := &r.recovery.survey
	p := s.newest()
	return s.vacancy(r.config.Recover) != raft.None && p.Commit.Index > r.state.applied && !slices.Contains(p.membersAt(s.self), r.id)
}

func (r *replica) tickRecovery(c *actor.Context[message]) {
	v := r.recovery
	v.awake = v.awake || r.ticks >= r.config.Election // Maelstrom fails a node that sends to one that has not started
	// A member that misses the first start must join later, so init waits briefly for the survey before faults start.
	if r.ticks >= 2*r.config.Election || time.Duration(r.ticks)*r.config.Latency >= initDelayMax {
		r.replyToInit()
	}
	if v.awake && v.phase == surveying {
		r.ask(v.survey.missing()...)
	}
	r.saveStarts(c)
	if r.ticks%r.config.Election == 0 {
		r.storage.saveCommit(c)
		r.reviewReports()
		if v.phase == surveying && (r.isDisputed() || r.needsRestored()) {
			r.askAll()
		}
	}
	if r.ticks%v.survey.timeout != 0 {
		return
	}
	trouble := r.lostMajority()
	if v.phase == surveying && (v.blank && v.survey.deadline == 0 || r.awaitsVoters()) {
		trouble = r.recoveryStatus()
	}
	if trouble != "" && !v.warned {
		r.node.Log().Warn(trouble)
	}
	v.warned = trouble != ""
}

// advanceRecovery enters the next phase if its conditions are met, and then delivers postponed messages.
func (r *replica) advanceRecovery(c *actor.Context[message]) {
	v := r.recovery
	if v == nil || r.storage.isBusy() { // the RawNode must not be replaced while it waits for the disk
		return
	}
	if v.phase == surveying {
		r.concludeSurvey(c)
	}
	if v.phase != surveying && !r.storage.isBusy() {
		r.replyToInit()
	}
	if v.phase == joining {
		r.advanceJoining(c)
	}
	for place := range v.peers {
		if m := v.peers[place].held; m != nil && v.accepts(place) {
			v.peers[place].held = nil
			m.handle(r, c)
		}
	}
}

func (r *replica) concludeSurvey(c *actor.Context[message]) {
	v, s := r.recovery, &r.recovery.survey
	founder := raftID(s.self, 0)
	if r.isDisputed() {
		return
	}
	if v.loss != "" {
		r.rejoin(c)
		return
	}
	if r.hasEnoughReports() {
		s.startTimeout(r.ticks)
	}
	switch {
	case !s.isOver(r.ticks) || r.awaitsVoters():
	case !v.blank:
		r.settle(c, len(s.missing()) > 0 && r.ticks >= v.ledUntil)
	case slices.Contains(v.initial, founder):
		r.id = founder
		must("initialize the log", r.begin(v.initial))
		must("start Raft", r.startRaft())
		r.assume(founder)
		r.settle(c, len(s.missing()) > 0)
		r.storage.save(c, record{}, func() {}) // otherwise a kill before the first election would look like a lost disk
	default:
		v.phase = joining // it waits for add_member
		r.assume(r.id)
	}
}

// hasEnoughReports reports whether the survey may end without the missing reports.
func (r *replica) hasEnoughReports() bool {
	v, s := r.recovery, &r.recovery.survey
	if !v.blank {
		return s.newest() != nil || len(r.members.peers(r.id)) == 0 || s.present(r.members.conf.GetVoters()) > 1
	}
	// A new cluster may start with a majority. If an absent member has data after all, it withdraws when it returns.
	return s.present(v.initial) > len(v.initial)/2
}

// latestVoters returns the voters of the most recent configuration that this replica has seen, if any.
func (r *replica) latestVoters() []uint64 {
	if p := r.recovery.survey.newest(); p != nil && p.Commit.Index > r.state.applied {
		return p.Voters
	}
	return r.members.conf.GetVoters()
}

// missingVoters returns the node indexes of the voters that have not reported.
func (r *replica) missingVoters() []int {
	voters := r.latestVoters()
	if len(voters) == 0 {
		voters = r.recovery.initial
	}
	return slices.DeleteFunc(r.recovery.survey.missing(), func(place int) bool { return len(idsAt(voters, place)) == 0 })
}

// awaitsVoters reports whether a missing voter may have a later backup, with which the cluster should continue. That is
// no longer possible once the cluster has a leader.
func (r *replica) awaitsVoters() bool {
	v := r.recovery
	return (r.config.Recover || v.phase == surveying && r.needsRestored()) && r.ticks >= v.ledUntil && len(r.missingVoters()) > 0
}

// rejoin gives up the replica's raft ID. The replica keeps its log, so that it needs only the entries that it is
// missing.
func (r *replica) rejoin(c *actor.Context[message]) {
	v := r.recovery
	v.phase, v.admitted = joining, false
	if v.blank {
		r.assume(r.id) // it drew this ID at its start
	} else {
		r.assume(randomID(v.survey.self, c.Rand().Uint64()))
	}
	if p := v.survey.newest(); p == nil || len(p.membersAt(v.survey.self)) > 0 {
		r.node.Log().Warn(fmt.Sprintf("%s must catch up before it votes or serves clients: %s", r.node.ID(), v.loss))
	}
}

func (r *replica) advanceJoining(c *actor.Context[message]) {
	v := r.recovery
	if r.members.isVoter(r.id) && !r.members.isJoint() {
		v.phase, v.loss, v.blank = settled, "", false
		return
	}
	v.admitted = v.admitted || r.lead != raft.None
	p := v.survey.newest()
	if v.admitted || p == nil {
		return
	}
	if !p.legacy {
		r.members.excluded = len(p.membersAt(v.survey.self)) == 0
	}
	switch id := v.survey.vacancy(r.config.Recover); {
	case id != raft.None && id != r.id:
		r.node.Log().Warn(fmt.Sprintf("%s continues as a voter, and accepts the most recent log of the members", r.node.ID()))
		r.assume(id)
		r.settle(c, true)
	case r.members.excluded:
		r.raiseTerm(1) // this saves the raft ID that add_member will use
	}
}

// termsSkipped bounds the random number of terms that settle skips.
const termsSkipped = 1 << 16

// settle lets the replica take part in Raft under its current ID.
//
// If skipTerms is true, the replica may have taken part in terms that it does not know of, or a leader may count on
// entries that it has lost. It then moves to a much later term, which deposes any leader.
func (r *replica) settle(c *actor.Context[message], skipTerms bool) {
	v := r.recovery
	v.phase, v.loss, v.blank = settled, "", false
	if missing := v.survey.missing(); len(missing) > 0 {
		r.node.Log().Info(fmt.Sprintf("%s continues without having checked its data against %s", r.node.ID(), r.namesOf(missing)))
	}
	if skipTerms {
		v.survey.term = skippedTerm(v.survey.term, r.term, c.Rand())
	}
	v.survey.protectLast(r.ticks)
	r.raiseTerm(v.survey.term)
}

// skippedTerm returns a random term that is far beyond the peers' and this replica's own.
func skippedTerm(peers, own uint64, random *rand.Rand) uint64 {
	return max(peers, own) + termsSkipped/2 + random.Uint64N(termsSkipped/2)
}

// raiseTerm makes the replica a follower in the given term, unless it has reached that term. The library does that for
// any message from a later term, and this message has no other effect.
func (r *replica) raiseTerm(term uint64) {
	status := r.raft.BasicStatus()
	if term <= status.GetTerm() {
		return
	}
	if r.config.Read == ReadLease && status.Lead != raft.None {
		r.election.noVotes = r.config.Election // the library forgets the leader, which may still hold a lease
	}
	_ = r.raft.Step(&pb.Message{Type: pb.MsgForgetLeader.Enum(), Term: proto.Uint64(term)})
}

// assume restarts the Raft library with the given raft ID, and announces the ID to the peers. The ID is saved with the
// next record, which precedes any promise that the replica makes under it.
func (r *replica) assume(id uint64) {
	r.id, r.storage.id = id, id
	r.role, r.lead, r.leader = raft.StateFollower, raft.None, nil
	r.outbox.clear()
	must("restart Raft", r.newRawNode())
	r.askAll()
}

// askAll sends a query to every peer.
func (r *replica) askAll() {
	for place := range r.recovery.peers {
		r.recovery.peers[place].askAt = 0
		r.ask(place)
	}
}

// explain returns a function like answer that adds the state of the recovery to an error 11.
func (r *replica) explain(answer func(result)) func(result) {
	if r.recovery == nil || r.hasLeader() {
		return answer
	}
	return func(res result) {
		if res.err && res.Code == maelstrom.TemporarilyUnavailable {
			res.Text = because(res.Text, r.recoveryStatus())
		}
		answer(res)
	}
}

func (r *replica) recoveryStatus() string {
	switch v := r.recovery; {
	case v.phase == diverged:
		return v.loss
	case r.dispute() != "":
		return r.dispute()
	case v.phase != settled && r.awaitsVoters():
		return fmt.Sprintf("%s is waiting for %s, which may have a more recent log, because a member was restored or --recover is set. "+
			"Start all members; if the files of one are lost, start it empty and with --recover", r.node.ID(), r.namesOf(r.missingVoters()))
	case r.lostMajority() != "":
		return r.lostMajority()
	case v.loss != "":
		return fmt.Sprintf("%s must catch up, because %s. This needs a majority of the members, not counting %[1]s", r.node.ID(), v.loss)
	case v.phase == surveying && v.blank:
		return fmt.Sprintf("%s has an empty data directory, and is waiting for %s, which may have the cluster's data. "+
			"A new cluster needs a majority of its members", r.node.ID(), r.namesOf(v.survey.missing()))
	case v.phase == surveying:
		return fmt.Sprintf("%s is waiting to check its data against %s", r.node.ID(), r.namesOf(v.survey.missing()))
	}
	return ""
}

// lostMajority returns the cause and the remedy if too many voters have lost their data for the others to elect a
// leader. Otherwise it returns "".
func (r *replica) lostMajority() string {
	v, voters := r.recovery, r.latestVoters()
	var lost []int
	for _, id := range voters {
		running, known := r.members.running[placeOf(id)]
		if known && running != id || placeOf(id) == v.survey.self && r.id != id {
			lost = append(lost, placeOf(id))
		}
	}
	if r.lead != raft.None || len(lost) == 0 || len(voters)-len(lost) > len(voters)/2 || r.announcedID() == raft.None {
		return ""
	}
	slices.Sort(lost)
	return fmt.Sprintf("too many members have lost their data (%s), so acknowledged writes may be gone. Put their current files back, "+
		"or restart them with --recover while all members are running, to continue with the most recent log that is left", r.namesOf(lost))
}

func (r *replica) namesOf(places []int) string {
	names := make([]string, len(places))
	for i, place := range places {
		names[i] = r.nameOf(raftID(place, 0))
	}
	return strings.Join(names, ", ")
}
