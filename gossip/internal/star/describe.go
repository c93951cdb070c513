package star

import (
	"eddy/internal/actorkit/describe"
	"eddy/internal/servicekit/route"
)

// This file describes the messages and the decisions for traces; see package describe.

func (timerBatch) View() string   { return "the batch for the hub is due" }
func (timerRetry) View() string   { return "an acknowledgement or a pong is due" }
func (timerAck) View() string     { return "the delayed acknowledgement is due" }
func (timerGap) View() string     { return "report a gap, unless it has closed" }
func (timerSendAll) View() string { return "the restarted hub may now get all values" }

func (t Timer) Describe(d *describe.Description) {
	if t == timerForward {
		d.Add("forward the values that just missed the window")
	} else {
		d.Include(route.Timer(t))
	}
}

func (b *Body) Describe(d *describe.Description) {
	d.AddIf(len(b.Values) > 0, "values {values} (up to #{last})", b.Values, b.To)
	b.describeControl(d)
}

func (b *Body) describeControl(d *describe.Description) {
	d.AddIf(b.Ack != 0, "acknowledges #{ack}", b.Ack)
	d.AddIf(b.Gap != 0, "reports a [gap]")
	d.AddIf(b.isProbe(), "[probe] for a hub")
	d.AddIf(b.Ping != 0 && !b.isProbe(), "[ping]")
	d.AddIf(b.Pong != 0, "[pong]")
	d.AddIf(b.WantsVersions != 0, "compares [versions]")
	route.DescribeAdvert(d, b.header().Advert)
	d.AddIf(d.Text() == "", "has received nothing yet")
}

func (r received) Describe(d *describe.Description) {
	d.Add("from the peer:")
	d.AddIf(r.body.To != 0, "values up to #{last}", r.body.To)
	r.body.describeControl(d)
}

func (u update) Describe(d *describe.Description) {
	d.AddIf(u.role == peerIsHub, "queue values up to #{last} for the hub", len(u.items))
	d.AddIf(u.role == peerIsLeaf, "the peer is now a [leaf]")
	d.AddIf(u.role == peerIsNeither, "the peer is no longer a neighbour")
}

func (f flush) Describe(d *describe.Description) {
	d.Add("send the batch, up to #{last}", len(f.items))
}
func (check) Describe(d *describe.Description)   { d.Add("ping the peer, and report if it is silent") }
func (routing) Describe(d *describe.Description) { d.Add("send a probe for a hub, or reply to one") }

// LogTo makes the coordinator log its decisions.
func (c *Coordinator) LogTo(d *describe.Decisions) { c.router.LogTo(d) }

// LogDecisions implements [link.Decider]. A catch-up ends when the peer has the history as of the exchange of versions.
func (l *Link) LogDecisions(d *describe.Decisions, peer string) {
	p := &l.progress
	switch {
	case l.snapshot.role == peerIsNeither:
		d.Abandon(peer) // a peer outside the tree gets its values from other nodes
	case !p.synced:
		l.catchUpTo = len(l.snapshot.items)
		d.CatchUp(peer, "comparing")
	default:
		// The link sends no message for skipped values alone, so acked need not reach catchUpTo.
		for i := p.acked; i < l.catchUpTo; i++ {
			if p.needs(i, &l.snapshot.items[i]) {
				d.CatchUp(peer, "sending")
				return
			}
		}
		l.catchUpTo = 0
		d.CatchUp(peer, describe.Idle)
	}
}
