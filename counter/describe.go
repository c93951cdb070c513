package counter

import (
	"math/big"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/route"
)

// This file describes the messages and the decisions for traces; see package describe.

func (tick) View() string            { return "the interval has ended" }
func (timerHandshake) View() string  { return "reads no longer wait for the handshake" }
func (timerDeadline) View() string   { return "the deadline of a request may have passed" }
func (timerOverdue) View() string    { return "an acknowledgement is overdue" }
func (timerRetryLinks) View() string { return "retry the links whose mailboxes were full" }
func (timerRetrySave) View() string  { return "retry the failed journal writes" }
func (timerRetryFetch) View() string { return "retry the reads of the peers' shards" }
func (timerRetryWrite) View() string { return "retry the write of this node's shard" }
func (timerRetryRead) View() string  { return "retry the read of this node's shard" }
func (shardRequest) View() string    { return "a peer requests this node's shard" }

func (t replicaTimer) Describe(d *describe.Description) {
	if t.Timer == timerFlush {
		d.Add("pass on a new route, or the shards of other nodes")
	} else {
		d.Include(t.Timer)
	}
}

func (b *stateBody) Describe(d *describe.Description) {
	var names []string
	var states []wire.Raw
	jsontext.EachField(b.State, func(name string, state []byte) {
		names = append(names, name)
		states = append(states, state)
	})

	d.Each("state", len(names), func(i int) {
		var s shard
		if err := s.UnmarshalJSON(states[i]); err == nil {
			states[i] = s.number()
		}
		d.Add("shard {shard} = {value}", names[i], states[i])
	})
	b.header().Describe(d)
}

// number returns the shard's value as JSON.
func (s shard) number() wire.Raw { return wire.Raw(s.String()) }

func (h stateHeader) Describe(d *describe.Description) {
	d.AddIf(h.UpTo != 0, "changes up to #{last}", h.UpTo)
	d.AddIf(h.Ack != 0, "acknowledges #{ack}", h.Ack)
	d.AddIf(h.Hello, "[hello]")
	d.AddIf(h.Probe != 0, "[probe] for a hub")
	d.AddIf(h.Pong != 0, "[pong]")
	d.AddIf(h.Sketch != "", "[sketch] of all shards")
	d.AddIf(h.Stop != 0, "is [stopping]")
	route.DescribeAdvert(d, h.Advert)
	d.AddIf(d.Text() == "", "no changes")
}

func (b *savedBody) Describe(d *describe.Description) {
	d.Add("has saved the changes up to #{ack}", b.UpTo)
}

func (peerSilent) Describe(d *describe.Description) { d.Add("{report}", "peer is silent") }
func (handshake) Describe(d *describe.Description)  { d.Add("announce this node to the peer") }
func (flush) Describe(d *describe.Description) {
	d.Add("pass on the route and the other nodes' shards")
}
func (check) Describe(d *describe.Description)   { d.Add("ping the peer, and report if it is silent") }
func (routing) Describe(d *describe.Description) { d.Add("send the route, with any probe or reply") }
func (resync) Describe(d *describe.Description)  { d.Add("make up for the dropped commands") }
func (m batchDue) Describe(d *describe.Description) {
	d.Add("send any changes up to #{last}", m.state.lastChange)
}

func (m received) Describe(d *describe.Description) {
	d.Add("from the peer:")
	m.header.Describe(d)
}

func (m written) Describe(d *describe.Description) { d.Outcome(m.err, "write of this node's shard") }

func (m freshened) Describe(d *describe.Description) {
	d.Outcome(m.err, "write that makes the reads of round {round} current", m.round)
}

func (m ownLoaded) Describe(d *describe.Description) {
	d.Outcome(m.Err, "read of this node's shard")
	d.AddIf(m.Err == nil, "it is {value}", m.Value.number())
}

func (m shardFetched) Describe(d *describe.Description) {
	d.Outcome(m.Err, "read of the shard of {peer} in round {round}", m.peer, m.round)
	d.AddIf(m.Err == nil, "it is {value}", m.Value.number())
}

// LogDecisions implements [link.Decider].
func (l *crdtLink) LogDecisions(d *describe.Decisions, peer string) {
	switch {
	case !l.state.neighbour:
		d.Abandon(peer)
	case l.contact != contactConfirmed || l.transfer != transferWhole:
		d.CatchUp(peer, "sending")
	default:
		d.CatchUp(peer, describe.Idle)
	}
}

// traceSum records the sum with which the node would now reply to a read. Every strategy calls it.
func traceSum[M any](c *actor.Context[M], sum func() *big.Int) {
	if c.Traced() {
		c.Trace(actor.RecordState, actor.Fact{About: "sum", Value: sum().String()})
	}
}
