// Package bootstrap determines the initial members of a cluster whose nodes have no disk. It has no clock and no I/O.
package bootstrap

import (
	"cmp"
	"slices"

	"eddy/internal/services/kv/internal/raftid"
)

// Machine lets replicas without a disk agree on the initial members of their cluster, and lets a replica that was
// killed discover that the cluster already exists. It is a state machine whose inputs are messages and retries, and
// whose outputs are messages.
//
// A node cannot tell its first start from a restart after a kill, so it consults the other nodes before it votes or
// acknowledges anything. The first member acts as the proposer, and proposes the members by the raft IDs of their
// current incarnations. This is single-decree Paxos (Lamport, Paxos Made Simple) with quorums of different sizes
// (Howard, Malkhi and Spiegelman, Flexible Paxos), because a member that was killed has lost its promises:
//
//   - Every member must promise. A member that has promised a ballot accepts no lower one, and its promise includes the
//     proposal that it accepted last.
//   - A majority must accept.
//
// A proposer that restarts after a kill needs a promise from every other member, so it discovers the decision as long
// as one node that accepted or learned it has survived. A proposal that an earlier incarnation of the proposer may have
// decided is proposed again unchanged, never replaced.
//
// If every node that knew the decision has been killed, nothing remains of the cluster, and a new, empty cluster
// starts.
type Machine struct {
	Self    uint64 // this replica's raft ID; the caller sets it before the first step
	members []int  // node indexes of the members; the first is the proposer
	nodes   int

	promised ballot
	accepted proposal
	Decided  []uint64 // raft IDs of the initial members; nil until known

	// Only the proposer uses the following fields.
	ballot    ballot
	promises  map[int]promise // promises received, by node index
	proposed  []uint64        // the members that were proposed; nil until every member has promised
	earlier   []uint64        // members that an earlier incarnation of the proposer may have decided on
	acceptors map[int]bool    // members that accepted the proposal, by node index

	retries, retriesMax int // retries since the last hello, and how many to wait before the next
	Out                 []Message
}

// ballot is a Paxos ballot number, which totally orders proposals.
type ballot struct {
	Round    uint64 `json:"round,omitzero"`
	Proposer uint64 `json:"proposer,omitzero"` // raft ID of the proposer
}

func (b ballot) compare(o ballot) int {
	return cmp.Or(cmp.Compare(b.Round, o.Round), cmp.Compare(b.Proposer, o.Proposer))
}

type proposal struct {
	Ballot  ballot   `json:"ballot,omitzero"`
	Members []uint64 `json:"members,omitempty"`
}

// promise records the raft ID of a member that promised, and the proposal that it had accepted.
type promise struct {
	id       uint64
	accepted proposal
}

// These are the values of Body.Kind.
const (
	KindHello    = "hello"    // an incarnation that is not a voter asks to join
	kindPrepare  = "prepare"  // the proposer requests a promise
	kindPromise  = "promise"  // reply to prepare, with the last accepted proposal
	kindPropose  = "propose"  // the proposer proposes members
	kindAccepted = "accepted" // reply to propose
	kindRejected = "rejected" // a higher ballot was promised, or the proposal omits the sender
	kindDecided  = "decided"  // announces the decision
)

// Type is the type of the bootstrap's messages.
const Type = "raft_bootstrap"

// Body is the body of such a message.
type Body struct {
	Kind     string   `json:"kind" wire:"required"`
	ID       uint64   `json:"id" wire:"required"` // the sender's raft ID
	To       uint64   `json:"to,omitzero"`        // in replies, the receiver's raft ID
	Ballot   ballot   `json:"ballot,omitzero"`
	Members  []uint64 `json:"members,omitempty"`
	Accepted proposal `json:"accepted,omitzero"`
}

// Message is an outgoing message for the node with the index To.
type Message struct {
	To   int
	Body Body
}

// New returns a machine for the members with the given sorted node indexes.
func New(members []int, nodes int) *Machine {
	return &Machine{members: members, nodes: nodes, retriesMax: helloRetries}
}

// A node waits helloRetries retry periods between its first two hello messages. The wait then doubles up to
// helloRetriesMax, because a node that is not a member may never become one.
const (
	helloRetries    = 2
	helloRetriesMax = 32
)

func (b *Machine) isProposer() bool { return raftid.NodeIndex(b.Self) == b.members[0] }

// Tick starts the bootstrap once the other nodes have had time to start. After that, it retransmits messages that may
// have been lost, until the replica is a voter. The election timeout and the heartbeat interval are given in ticks.
func (b *Machine) Tick(tick, election, heartbeat int, isVoter bool) {
	switch {
	case tick == election:
		b.start()
	case tick > election && tick%heartbeat == 0 && !isVoter:
		b.retry()
	}
}

// start begins the first ballot, if this node is the proposer.
func (b *Machine) start() {
	if b.isProposer() {
		b.prepare(1)
	}
}

// retry retransmits the messages that may have been lost.
func (b *Machine) retry() {
	switch {
	case b.Decided == nil && b.isProposer():
		b.request()
		return
	case b.retries < b.retriesMax:
		b.retries++
		return
	}

	b.retries = 0
	b.retriesMax = min(2*b.retriesMax, helloRetriesMax)
	for nodeIndex := range b.nodes {
		b.send(nodeIndex, Body{Kind: KindHello})
	}
}

func (b *Machine) send(nodeIndex int, body Body) {
	if nodeIndex != raftid.NodeIndex(b.Self) {
		body.ID = b.Self
		b.Out = append(b.Out, Message{nodeIndex, body})
	}
}

// prepare begins a ballot with the given round.
func (b *Machine) prepare(round uint64) {
	b.ballot = ballot{round, b.Self}
	b.promises = map[int]promise{}
	b.acceptors = map[int]bool{}
	b.proposed = nil

	b.request()
	b.advance()
}

// request sends the request of the current phase to the members that have not replied to it.
func (b *Machine) request() {
	for _, nodeIndex := range b.members {
		_, promised := b.promises[nodeIndex]
		switch {
		case b.proposed == nil && !promised:
			b.send(nodeIndex, Body{Kind: kindPrepare, Ballot: b.ballot})
		case slices.Contains(b.proposed, b.promises[nodeIndex].id) && !b.acceptors[nodeIndex]:
			b.send(nodeIndex, Body{Kind: kindPropose, Ballot: b.ballot, Members: b.proposed})
		}
	}
}

// advance enters the next phase when enough members have replied.
func (b *Machine) advance() {
	if b.proposed == nil && len(b.promises) == len(b.members)-1 {
		b.choose()
		b.request()
	}
	if b.proposed == nil || b.Decided != nil || !b.isAccepted() {
		return
	}

	b.Decided = b.proposed
	for _, nodeIndex := range b.members {
		if p, promised := b.promises[nodeIndex]; promised {
			b.send(nodeIndex, Body{Kind: kindDecided, To: p.id, Members: b.Decided})
		}
	}
}

// isAccepted reports whether a quorum has accepted the proposal. The quorum is a majority, but it shrinks if most of
// the proposed incarnations have been killed.
func (b *Machine) isAccepted() bool {
	accepted := len(b.acceptors)
	alive := 0
	for _, p := range b.promises {
		if slices.Contains(b.proposed, p.id) {
			alive++
		}
	}
	if slices.Contains(b.proposed, b.Self) {
		accepted++
		alive++
	}

	return accepted >= min(alive, len(b.proposed)/2+1)
}

// choose picks the proposal once every member has promised.
func (b *Machine) choose() {
	var last proposal
	for _, nodeIndex := range b.members {
		// Skip this incarnation's own earlier proposals, which it knows were not decided.
		if a := b.promises[nodeIndex].accepted; a.Ballot.Proposer != b.Self && a.Ballot.compare(last.Ballot) > 0 {
			last = a
		}
	}

	if b.earlier == nil {
		b.earlier = last.Members
	}
	b.proposed = b.earlier
	if b.proposed != nil {
		return
	}

	b.proposed = []uint64{b.Self}
	for _, nodeIndex := range b.members[1:] {
		b.proposed = append(b.proposed, b.promises[nodeIndex].id)
	}
	slices.Sort(b.proposed)
}

// Step handles a message from the node with the given index.
func (b *Machine) Step(nodeIndex int, m Body) {
	if m.To != 0 && m.To != b.Self {
		return // the message is addressed to an earlier incarnation
	}

	reply := func(body Body) {
		body.To = m.ID
		b.send(nodeIndex, body)
	}
	if b.Decided != nil {
		switch m.Kind {
		case KindHello, kindPrepare, kindPropose:
			reply(Body{Kind: kindDecided, Members: b.Decided})
		}
		return
	}

	switch m.Kind {
	case kindDecided:
		if len(m.Members) > 0 {
			b.Decided = m.Members
			b.retriesMax = helloRetries
			b.retries = helloRetries
		}
	case kindPrepare:
		if m.Ballot.compare(b.promised) < 0 {
			reply(Body{Kind: kindRejected, Ballot: b.promised})
			return
		}
		b.promised = m.Ballot
		reply(Body{Kind: kindPromise, Ballot: m.Ballot, Accepted: b.accepted})
	case kindPropose:
		if m.Ballot.compare(b.promised) < 0 || !slices.Contains(m.Members, b.Self) {
			reply(Body{Kind: kindRejected, Ballot: b.promised})
			return
		}
		b.promised = m.Ballot
		b.accepted = proposal{m.Ballot, m.Members}
		reply(Body{Kind: kindAccepted, Ballot: m.Ballot})
	case kindPromise:
		if m.Ballot == b.ballot && b.proposed == nil && slices.Contains(b.members, nodeIndex) {
			b.promises[nodeIndex] = promise{m.ID, m.Accepted}
			b.advance()
		}
	case kindAccepted:
		if m.Ballot == b.ballot && b.proposed != nil && b.promises[nodeIndex].id == m.ID {
			b.acceptors[nodeIndex] = true
			b.advance()
		}
	case kindRejected:
		restarted := b.proposed != nil && b.promises[nodeIndex].id != m.ID
		if b.isProposer() && (restarted || m.Ballot.compare(b.ballot) > 0) {
			b.prepare(max(b.ballot.Round, m.Ballot.Round) + 1)
		}
	}
}
