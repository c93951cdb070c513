package relay

import "eddy/internal/actorkit/describe"

// This file describes the messages and the decisions for traces; see package describe.

func (Handshake) View() string       { return "announce this node to the peer" }
func (timerBatch) View() string      { return "the batch is due" }
func (timerRetransmit) View() string { return "a retransmission or an acknowledgement is due" }
func (timerRetryQuery) View() string { return "the query for a sketch has no reply yet" }
func (timerSecondPass) View() string { return "compare the sets a second time" }

func (b *Body) Describe(d *describe.Description) {
	d.AddIf(len(b.Values) > 0, "values {values}", b.Values)
	d.AddIf(b.Returned != 0, "[returned] after a comparison")
	d.AddIf(b.IsHello(), "[hello]")
	d.AddIf(b.ID != 0, "batch {id}", b.ID)
	d.AddIf(b.Acked != 0, "acknowledges batch {ack}", b.Acked)
}

func (q Query) Describe(d *describe.Description) {
	d.Add("requests a sketch of the first {count} values, in {cells} cells", q.Count, q.Cells)
}

func (s Summary) Describe(d *describe.Description) {
	d.Encoded = true
	d.Add("sketch of the first {count} values", s.Count)
}

func (m Offer) Describe(d *describe.Description) {
	d.Add("the set has grown to {size} values", m.Log.Len())
}

func (m BatchDue) Describe(d *describe.Description) {
	d.Add("send the batch; the set has {size} values", m.Log.Len())
}

func (m Resync) Describe(d *describe.Description) {
	d.Add("the set has {size} values", m.Log.Len())
	d.AddIf(m.Role.Neighbour, "the peer is a [neighbour]")
	d.AddIf(m.PeerRestarts > 0, "restarts of the peer: {restarts}", m.PeerRestarts)
	d.AddIf(m.AuditUpTo > 0, "verify that it has the first {audit}", m.AuditUpTo)
}

func (m ReceivedFrame) Describe(d *describe.Description)   { m.Frame.Describe(d) }
func (m ReceivedSummary) Describe(d *describe.Description) { m.Summary.Describe(d) }

func (m ReceivedBatch) Describe(d *describe.Description) {
	d.Add("from the peer:")
	d.AddIf(!m.Empty, "values")
	d.AddIf(m.ID != 0, "batch {id}", m.ID)
	d.AddIf(m.Acked != 0, "acknowledges batch {ack}", m.Acked)
}

func (t timerRetryBatch) Describe(d *describe.Description) {
	d.Add("batch {id} is not acknowledged yet", t.id)
}

// LogDecisions implements [link.Decider]. A routine audit is no catch-up.
func (l *Link) LogDecisions(d *describe.Decisions, peer string) {
	d.Suspect(peer, l.silent)
	switch c := &l.comparison; {
	case c.finished():
		d.CatchUp(peer, describe.Idle)
	case len(c.missing) > 0:
		d.CatchUp(peer, "sending")
	case !c.auditing || c.postponed:
		d.CatchUp(peer, "comparing")
	}
}
