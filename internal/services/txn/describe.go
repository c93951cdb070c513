package txn

import (
	"strconv"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/servicekit/link"
)

// This file describes the messages and the decisions for traces; see package describe.

func (timerWindow) View() string    { return "the batch interval has ended" }
func (timerLinks) View() string     { return "a retransmission or an acknowledgement is due" }
func (timerAlone) View() string     { return "start the handshake, unless it has begun" }
func (timerRelay) View() string     { return "offer the writes that their origins have not confirmed" }
func (timerConfirm) View() string   { return "confirm to the peers that all have this node's writes" }
func (timerSource) View() string    { return "check the progress of the catch-up" }
func (timerRetrySave) View() string { return "retry the failed journal writes" }

// frameBody is a frame whose items are of type recordBody.
type frameBody link.Frame

var _ describe.Message = (*frameBody)(nil)

func (f *frameBody) Describe(d *describe.Description) {
	(*link.Frame)(f).DescribeItems(d, describeItem)
}

// itemTexts describes each kind of item, apart from its writes.
var itemTexts = map[int]string{
	itemWrites:    "[transaction]:",
	itemOffer:     "[offer] of a catch-up",
	itemHas:       "[request] for a catch-up",
	itemPart:      "[part] of a catch-up",
	itemState:     "[last] part of a catch-up",
	itemSync:      "is [stopping], and requests a confirmation",
	itemSaved:     "has [saved] all items",
	itemTransient: "has all items, but is [stopping] without a disk",
}

func describeItem(d *describe.Description, text wire.Raw) {
	var r recordBody
	if shapeOfRecord.Unmarshal(text, &r) != nil || itemTexts[r.Kind] == "" {
		d.Add("unknown item {item}", text)
		return
	}

	d.Add(itemTexts[r.Kind])
	var writes []wire.Raw // keys and values in turn
	for _, g := range r.Groups {
		writes = append(writes, g.Writes...)
	}
	d.Each("writes", len(writes)/2, func(i int) { d.Add("key {key} = {value}", writes[2*i], writes[2*i+1]) })
}

func (s *store) logDecisions() {
	for _, p := range s.peers {
		s.decisions.Suspect(p.id, p.link.Stalled())
		switch {
		case p.awaiting:
			s.decisions.CatchUp(p.id, "receiving")
		case p.transfer != nil:
			s.decisions.CatchUp(p.id, "sending")
		case p.held:
			s.decisions.CatchUp(p.id, "comparing")
		default:
			s.decisions.CatchUp(p.id, describe.Idle)
		}
	}
}

// traceTxns records that the registers include an incarnation's transactions in a range of Lamport times. For a
// transaction of this node, first is 0.
func traceTxns(c *actor.Context[message], incarnation, first, last int64) {
	if c.Traced() {
		fact := actor.Fact{About: "+txn", First: first, Last: last, Value: strconv.FormatInt(incarnation, 10)}
		c.Trace(actor.RecordState, fact)
	}
}

// traceArrivals records the transactions that a vector, in the form of [versions.list], adds to those in before.
func traceArrivals(c *actor.Context[message], before versions, list []int64) {
	for i := 0; c.Traced() && i+1 < len(list); i += 2 {
		if known := before[list[i]]; known < list[i+1] {
			traceTxns(c, list[i], known+1, list[i+1])
		}
	}
}
