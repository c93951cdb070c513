package kv

import (
	"fmt"
	"slices"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor"
	"eddy/actor/node/journal"
	"eddy/internal/services/kv/internal/bootstrap"
	"eddy/internal/services/kv/internal/exchange"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/services/kv/internal/raftlog"
	"eddy/internal/services/kv/internal/recovery"
)

// joiner finds a replica's role in its cluster after a start, and keeps the replica from breaking a promise that it has
// forgotten. Each implementation connects a state machine to the replica: memoryJoiner if the node has no disk, and
// diskJoiner if it has one. Peers are given by their node index.
type joiner interface {
	// start chooses the replica's first raft ID.
	start(r *replica, c *actor.Context[message], incarnation uint64)
	tick(r *replica, c *actor.Context[message])
	// advance is called after every message and every completed write.
	advance(r *replica, c *actor.Context[message])

	// stepBootstrap handles a peer's message of the bootstrap protocol.
	stepBootstrap(r *replica, nodeIndex int, m bootstrap.Body)
	// screen handles queries and reports, and reports whether to process the rest of a peer's message.
	screen(r *replica, c *actor.Context[message], nodeIndex int, m exchange.Body) bool
	// verify reports whether the Raft library, whose status is given, may process m.
	verify(r *replica, c *actor.Context[message], m *pb.Message, in exchange.Body, status raft.BasicStatus) bool
	// misaddressed handles a Raft message for another raft ID of this node.
	misaddressed(r *replica, c *actor.Context[message], nodeIndex int)
	// maySend reports whether Raft messages may be sent to a peer.
	maySend(r *replica, c *actor.Context[message], nodeIndex int) bool

	// The remaining methods are described at their counterparts in [recovery.Machine].
	mayCampaign(r *replica) bool
	isOutside(r *replica) bool
	isSettled() bool
	hasWithdrawn() bool
	hasOtherHistory(r *replica) bool
	status(r *replica) string
}

func (m bootstrapRequest) handle(r *replica, _ *actor.Context[message]) {
	nodeIndex, known := r.node.Place(m.From)
	if !known || raftid.NodeIndex(m.Body.ID) != nodeIndex {
		return
	}
	if m.Body.Kind == bootstrap.KindHello {
		r.members.Join(m.Body.ID)
	}
	r.joiner.stepBootstrap(r, nodeIndex, m.Body)
}

func (r *replica) facts() recovery.Facts {
	return recovery.Facts{
		Ticks:       r.ticks,
		ID:          r.id,
		Term:        r.term,
		Lead:        r.lead,
		Leads:       r.leader != nil,
		Unavailable: r.departure != nil || r.storage.IsStalled(),
		Log:         r.storage.Log,
		History:     r.storage.History,
		Applied:     r.state.applied,
		Members:     r.members,
		Unchecked:   r.config.Bug == NoTruncation,
	}
}

// explain returns a function like reply that adds the state of the recovery to an error 11.
func (r *replica) explain(reply func(kvstore.Result)) func(kvstore.Result) {
	if r.hasLeader() {
		return reply
	}
	return func(res kvstore.Result) {
		if res.Failed && res.Code == maelstrom.TemporarilyUnavailable {
			res.Text = because(res.Text, r.joiner.status(r))
		}
		reply(res)
	}
}

// memoryJoiner gives every incarnation a new raft ID, which has made no promises. The replica has no log until the
// bootstrap has determined the initial members, and needs no further checks from then on.
type memoryJoiner struct {
	machine *bootstrap.Machine
	begun   bool   // the replica has been given the initial members
	trouble string // why the bootstrap cannot finish; "" if no reason is known
}

// bootstrapElections is the number of election timeouts after which a replica looks for peers that have a disk, and
// therefore ignore its bootstrap.
const bootstrapElections = 10

func (j *memoryJoiner) start(r *replica, _ *actor.Context[message], incarnation uint64) {
	r.id = raftid.Random(raftid.NodeIndex(r.id), incarnation)
	j.machine.Self = r.id
	must("start Raft", r.startRaft())
}

func (j *memoryJoiner) tick(r *replica, _ *actor.Context[message]) {
	j.machine.Tick(r.ticks, r.config.Election, r.config.Heartbeat, r.members.IsVoter(r.id))
	j.flush(r)

	if j.begun || j.trouble != "" || r.ticks%(bootstrapElections*r.config.Election) != 0 {
		return
	}
	for _, peer := range r.node.IDs() {
		if peer != r.node.ID() {
			r.node.Send(peer, exchange.Type, exchange.Body{Query: &exchange.Query{Nonce: r.id}})
		}
	}
}

func (j *memoryJoiner) stepBootstrap(r *replica, nodeIndex int, m bootstrap.Body) {
	j.machine.Step(nodeIndex, m)
	j.flush(r)
}

// flush sends the bootstrap's outgoing messages, and starts Raft once the initial members are known.
func (j *memoryJoiner) flush(r *replica) {
	for _, m := range j.machine.Out {
		r.node.Send(r.node.IDs()[m.To], bootstrap.Type, m.Body)
	}
	j.machine.Out = nil

	members := j.machine.Decided
	if members == nil || j.begun {
		return
	}

	j.begun = true
	j.trouble = ""
	wasReplaced := !slices.Contains(members, r.id) && len(raftid.At(members, raftid.NodeIndex(r.id))) > 0
	if wasReplaced {
		r.node.Log().Warn(fmt.Sprintf("%s was killed and has no disk, so its votes, its log and its store are gone. "+
			"It will rejoin the cluster as a learner and become a voter once it has caught up", r.node.ID()))
	}

	r.replyToInit()
	must("initialize the log", r.begin(members))
	must("start Raft", r.startRaft())
	r.election.reset(0)
}

func (j *memoryJoiner) screen(r *replica, _ *actor.Context[message], nodeIndex int, m exchange.Body) bool {
	peerHasJournal := m.Report != nil && m.Report.Starts > 0 // only a journal counts starts
	if !j.begun && j.trouble == "" && peerHasJournal {
		j.trouble = fmt.Sprintf("%s runs without a journal, so it cannot join through %s, which has one: "+
			"restart %[1]s with --data, or in a cluster without --in-memory", r.node.ID(), r.node.IDs()[nodeIndex])
		r.node.Log().Error(j.trouble)
	}

	if !j.begun {
		return false
	}
	if m.Report != nil && r.notePresence(nodeIndex, m.Report) {
		return false
	}

	if m.Query != nil {
		p := r.facts().Report(m.Query)
		p.Transient = r.departure != nil
		r.node.Send(r.node.IDs()[nodeIndex], exchange.Type, exchange.Body{Report: p})
	}
	return m.Query == nil // The Raft message beside a query must be ignored; see [recovery.Facts.Query].
}

func (*memoryJoiner) verify(*replica, *actor.Context[message], *pb.Message, exchange.Body, raft.BasicStatus) bool {
	return true
}

func (*memoryJoiner) advance(*replica, *actor.Context[message])           {}
func (*memoryJoiner) misaddressed(*replica, *actor.Context[message], int) {}
func (*memoryJoiner) maySend(*replica, *actor.Context[message], int) bool { return true }

func (*memoryJoiner) mayCampaign(*replica) bool     { return true }
func (*memoryJoiner) isOutside(*replica) bool       { return false }
func (*memoryJoiner) isSettled() bool               { return true }
func (*memoryJoiner) hasWithdrawn() bool            { return false }
func (*memoryJoiner) hasOtherHistory(*replica) bool { return false }
func (j *memoryJoiner) status(*replica) string      { return j.trouble }

// diskJoiner passes facts to the recovery, and carries out its actions. If the journal is empty, the replica has a
// provisional raft ID and no log until the survey is over.
type diskJoiner struct {
	config  recovery.Config
	machine *recovery.Machine
}

func (j *diskJoiner) start(r *replica, c *actor.Context[message], incarnation uint64) {
	j.machine = recovery.New(j.config, r.storage.Starts, c.Rand())
	if j.config.Blank {
		r.id = raftid.Random(raftid.NodeIndex(r.id), incarnation)
	}
}

func (j *diskJoiner) tick(r *replica, c *actor.Context[message]) {
	// A member that misses the first start must join later, so init waits briefly for the survey before faults start.
	if r.ticks >= 2*r.config.Election {
		r.replyToInit()
	}
	j.perform(r, c, j.machine.Tick(r.facts()))
	j.perform(r, c, j.machine.Warn(r.facts()))
}

// advance enters the next phase if its conditions are met, and then delivers postponed messages.
func (j *diskJoiner) advance(r *replica, c *actor.Context[message]) {
	if r.storage.IsBusy() { // the RawNode must not be replaced while it waits for the disk
		return
	}

	j.perform(r, c, j.machine.ConcludeSurvey(r.facts()))
	if !j.machine.IsSurveying() && !r.storage.IsBusy() {
		r.replyToInit()
	}
	j.perform(r, c, j.machine.AdvanceJoining(r.facts()))

	for nodeIndex := range j.config.Nodes {
		if m := j.machine.Release(nodeIndex); m != nil {
			r.receive(c, nodeIndex, *m)
		}
	}
}

func (*diskJoiner) stepBootstrap(*replica, int, bootstrap.Body) {}

func (j *diskJoiner) screen(r *replica, c *actor.Context[message], nodeIndex int, m exchange.Body) bool {
	if m.Report != nil && r.notePresence(nodeIndex, m.Report) {
		return false
	}
	proceed, actions := j.machine.Screen(r.facts(), nodeIndex, m)
	j.perform(r, c, actions)
	return proceed
}

func (j *diskJoiner) verify(
	r *replica, c *actor.Context[message], m *pb.Message, in exchange.Body, status raft.BasicStatus,
) bool {
	valid, actions := j.machine.Verify(r.facts(), m, in, status)
	j.perform(r, c, actions)
	return valid
}

func (j *diskJoiner) misaddressed(r *replica, c *actor.Context[message], nodeIndex int) {
	j.perform(r, c, j.machine.Misaddressed(r.facts(), nodeIndex))
}

func (j *diskJoiner) maySend(r *replica, c *actor.Context[message], nodeIndex int) bool {
	allowed, actions := j.machine.MaySend(r.facts(), nodeIndex)
	j.perform(r, c, actions)
	return allowed
}

func (j *diskJoiner) mayCampaign(r *replica) bool     { return j.machine.MayCampaign(r.facts()) }
func (j *diskJoiner) isOutside(r *replica) bool       { return j.machine.IsOutside(r.facts()) }
func (j *diskJoiner) isSettled() bool                 { return j.machine.IsSettled() }
func (j *diskJoiner) hasWithdrawn() bool              { return j.machine.HasWithdrawn() }
func (j *diskJoiner) hasOtherHistory(r *replica) bool { return j.machine.HasOtherHistory(r.facts()) }
func (j *diskJoiner) status(r *replica) string        { return j.machine.Status(r.facts()) }

// perform carries out the recovery's actions in order.
func (j *diskJoiner) perform(r *replica, c *actor.Context[message], actions []recovery.Action) {
	for _, a := range actions {
		switch a := a.(type) {
		case recovery.Send:
			r.node.Send(r.node.IDs()[a.To], exchange.Type, a.Body)
		case recovery.RequestJoin:
			r.node.Send(r.node.IDs()[a.To], bootstrap.Type, bootstrap.Body{Kind: bootstrap.KindHello, ID: r.id})
		case recovery.Log:
			r.node.Log().Log(a.Level, a.Text)
		case recovery.Found:
			r.id = a.ID
			must("initialize the log", r.begin(a.Members))
			must("start Raft", r.startRaft())
		case recovery.Assume:
			r.assume(a.ID)
		case recovery.RaiseTerm:
			r.raiseTerm(a.Term)
		case recovery.SetExcluded:
			r.members.Excluded = a.Excluded
		case recovery.Announce:
			r.members.Announce(a.Peer, a.ID)
		case recovery.Forget:
			delete(r.members.Running, a.Peer)
		case recovery.Offer:
			r.storage.Offer(a.Snapshot)
		case recovery.SaveLog:
			r.storage.Save(c, raftlog.Record{}, func() {})
		case recovery.SaveCommit:
			r.storage.SaveCommit(c)
		case recovery.SaveStarts:
			j.saveStarts(r, c, a)
		default:
			panic(fmt.Sprintf("kv: unknown action %T", a))
		}
	}
}

// saveStarts writes the start counts to the journal, and notifies the recovery when they are durable.
func (j *diskJoiner) saveStarts(r *replica, c *actor.Context[message], a recovery.SaveStarts) {
	record := raftlog.Record{Starts: a.Counts}.Encode()
	r.storage.Writer.Background(c, record, func(_ journal.Position, err error) {
		if err == nil {
			j.perform(r, c, j.machine.StartsSaved(r.facts(), a.Counts))
		}
	})
}

// assume restarts the Raft library as a follower with the given raft ID.
func (r *replica) assume(id uint64) {
	r.id = id
	r.storage.ID = id

	r.role = raft.StateFollower
	r.lead = raft.None
	r.leader = nil
	r.outbox.clear()
	must("restart Raft", r.newRawNode())
}
