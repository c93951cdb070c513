package kv

import (
	"cmp"
	"slices"
)

// bootstrap lets replicas without a disk agree on the initial members of their cluster, and lets a replica that was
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
type bootstrap struct {
	self    uint64 // this replica's raft ID; the caller sets it before the first step
	members []int  // node indexes of the members; the first is the proposer
	nodes   int

	promised ballot
	accepted proposal
	decided  []uint64 // raft IDs of the initial members; nil until known

	// Only the proposer uses the following fields.
	ballot    ballot
	promises  map[int]promise // promises received, by node index
	proposed  []uint64        // the members that were proposed; nil until every member has promised
	earlier   []uint64        // members that an earlier incarnation of the proposer may have decided on
	acceptors map[int]bool    // members that accepted the proposal, by node index

	retries, retriesMax int // retries since the last hello, and how many to wait before the next
	out                 []bootstrapMessage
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

// These are the values of bootstrapBody.Kind.
const (
	bootstrapHello    = "hello"    // an incarnation that is not a voter asks to join
	bootstrapPrepare  = "prepare"  // the proposer requests a promise
	bootstrapPromise  = "promise"  // reply to prepare, with the last accepted proposal
	bootstrapPropose  = "propose"  // the proposer proposes members
	bootstrapAccepted = "accepted" // reply to propose
	bootstrapRejected = "rejected" // a higher ballot was promised, or the proposal omits the sender
	bootstrapDecided  = "decided"  // announces the decision
)

const bootstrapType = "raft_bootstrap"

type bootstrapBody struct {
	Kind     string   `json:"kind" wire:"required"`
	ID       uint64   `json:"id" wire:"required"` // the sender's raft ID
	To       uint64   `json:"to,omitzero"`        // in replies, the receiver's raft ID
	Ballot   ballot   `json:"ballot,omitzero"`
	Members  []uint64 `json:"members,omitempty"`
	Accepted proposal `json:"accepted,omitzero"`
}

type bootstrapMessage struct {
	to   int
	body bootstrapBody
}

func newBootstrap(members []int, nodes int) *bootstrap {
	return &bootstrap{members: members, nodes: nodes, retriesMax: helloRetries}
}

// A node waits helloRetries retry periods between its first two hello messages. The wait then doubles up to
// helloRetriesMax, because a node that is not a member may never become one.
const (
	helloRetries    = 2
	helloRetriesMax = 32
)

func (b *bootstrap) isProposer() bool { return placeOf(b.self) == b.members[0] }

// tick starts the bootstrap once the other nodes have had time to start. After that, it retransmits messages that may
// have been lost, until the replica is a voter.
func (b *bootstrap) tick(tick int, config Config, isVoter bool) {
	switch {
	case tick == config.Election:
		b.start()
	case tick > config.Election && tick%config.Heartbeat == 0 && !isVoter:
		b.retry()
	}
}

// start begins the first ballot, if this node is the proposer.
func (b *bootstrap) start() {
	if b.isProposer() {
		b.prepare(1)
	}
}

// retry retransmits the messages that may have been lost.
func (b *bootstrap) retry() {
	switch {
	case b.decided == nil && b.isProposer():
		b.request()
		return
	case b.retries < b.retriesMax:
		b.retries++
		return
	}
	b.retries, b.retriesMax = 0, min(2*b.retriesMax, helloRetriesMax)
	for place := range b.nodes {
		b.send(place, bootstrapBody{Kind: bootstrapHello})
	}
}

func (b *bootstrap) send(place int, body bootstrapBody) {
	if place != placeOf(b.self) {
		body.ID = b.self
		b.out = append(b.out, bootstrapMessage{place, body})
	}
}

func (b *bootstrap) prepare(round uint64) {
	b.ballot = ballot{round, b.self}
	b.promises, b.acceptors, b.proposed = map[int]promise{}, map[int]bool{}, nil
	b.request()
	b.advance()
}

// request sends the request of the current phase to the members that have not replied to it.
func (b *bootstrap) request() {
	for _, place := range b.members {
		_, promised := b.promises[place]
		switch {
		case b.proposed == nil && !promised:
			b.send(place, bootstrapBody{Kind: bootstrapPrepare, Ballot: b.ballot})
		case slices.Contains(b.proposed, b.promises[place].id) && !b.acceptors[place]:
			b.send(place, bootstrapBody{Kind: bootstrapPropose, Ballot: b.ballot, Members: b.proposed})
		}
	}
}

// advance enters the next phase when enough members have replied.
func (b *bootstrap) advance() {
	if b.proposed == nil && len(b.promises) == len(b.members)-1 {
		b.choose()
		b.request()
	}
	if b.proposed == nil || b.decided != nil {
		return
	}
	accepted, alive := len(b.acceptors), 0
	for _, p := range b.promises {
		if slices.Contains(b.proposed, p.id) {
			alive++
		}
	}
	if slices.Contains(b.proposed, b.self) {
		accepted, alive = accepted+1, alive+1
	}
	if accepted < min(alive, len(b.proposed)/2+1) {
		return // the quorum shrinks if most of the proposed incarnations have been killed
	}
	b.decided = b.proposed
	for _, place := range b.members {
		if p, promised := b.promises[place]; promised {
			b.send(place, bootstrapBody{Kind: bootstrapDecided, To: p.id, Members: b.decided})
		}
	}
}

// choose picks the proposal once every member has promised.
func (b *bootstrap) choose() {
	var last proposal
	for _, place := range b.members {
		// Skip this incarnation's own earlier proposals, which it knows were not decided.
		if a := b.promises[place].accepted; a.Ballot.Proposer != b.self && a.Ballot.compare(last.Ballot) > 0 {
			last = a
		}
	}
	if b.earlier == nil {
		b.earlier = last.Members
	}
	if b.proposed = b.earlier; b.proposed != nil {
		return
	}
	b.proposed = []uint64{b.self}
	for _, place := range b.members[1:] {
		b.proposed = append(b.proposed, b.promises[place].id)
	}
	slices.Sort(b.proposed)
}

func (b *bootstrap) step(place int, m bootstrapBody) {
	if m.To != 0 && m.To != b.self {
		return // the message is addressed to an earlier incarnation
	}
	reply := func(body bootstrapBody) {
		body.To = m.ID
		b.send(place, body)
	}
	if b.decided != nil {
		switch m.Kind {
		case bootstrapHello, bootstrapPrepare, bootstrapPropose:
			reply(bootstrapBody{Kind: bootstrapDecided, Members: b.decided})
		}
		return
	}
	switch m.Kind {
	case bootstrapDecided:
		if len(m.Members) > 0 {
			b.decided, b.retriesMax, b.retries = m.Members, helloRetries, helloRetries
		}
	case bootstrapPrepare:
		if m.Ballot.compare(b.promised) < 0 {
			reply(bootstrapBody{Kind: bootstrapRejected, Ballot: b.promised})
			return
		}
		b.promised = m.Ballot
		reply(bootstrapBody{Kind: bootstrapPromise, Ballot: m.Ballot, Accepted: b.accepted})
	case bootstrapPropose:
		if m.Ballot.compare(b.promised) < 0 || !slices.Contains(m.Members, b.self) {
			reply(bootstrapBody{Kind: bootstrapRejected, Ballot: b.promised})
			return
		}
		b.promised, b.accepted = m.Ballot, proposal{m.Ballot, m.Members}
		reply(bootstrapBody{Kind: bootstrapAccepted, Ballot: m.Ballot})
	case bootstrapPromise:
		if m.Ballot == b.ballot && b.proposed == nil && slices.Contains(b.members, place) {
			b.promises[place] = promise{m.ID, m.Accepted}
			b.advance()
		}
	case bootstrapAccepted:
		if m.Ballot == b.ballot && b.proposed != nil && b.promises[place].id == m.ID {
			b.acceptors[place] = true
			b.advance()
		}
	case bootstrapRejected:
		restarted := b.proposed != nil && b.promises[place].id != m.ID
		if b.isProposer() && (restarted || m.Ballot.compare(b.ballot) > 0) {
			b.prepare(max(b.ballot.Round, m.Ballot.Round) + 1)
		}
	}
}
