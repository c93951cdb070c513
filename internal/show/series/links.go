package series

import (
	"cmp"
	"slices"

	"eddy/actor"
	"eddy/internal/show/picture"
)

// links shows how many items each link has in flight. If a node does not count them, it shows how many sequence numbers
// a link has sent beyond the last one that was acknowledged.
func (b *builder) links(t *topic) picture.Chart {
	rows := make(rowSet)
	allCount := true
	for _, h := range b.holders(t) {
		facts := append(b.factsOf(t, h), b.ends[h.node]...)
		slices.SortStableFunc(facts, func(x, y fact) int { return cmp.Compare(x.at, y.at) })

		counts := slices.ContainsFunc(facts, func(f fact) bool { return f.inFlight > 0 })
		sends := slices.ContainsFunc(facts, func(f fact) bool { return f.about == actor.FactSent })
		allCount = allCount && (counts || !sends)
		addLinks(rows, h, facts, counts)
	}

	busy := slices.DeleteFunc(rows.sorted(), func(r picture.Row) bool {
		most, _ := peak(&r)
		return most == 0
	})
	c := b.amounts("links: items sent, and not yet acknowledged", busy)
	if note, isSettled := b.noteBeforeFinalPhase(busy); isSettled {
		c.Note = note
	}
	if !allCount {
		c.Title = "links: sequence numbers sent, and not yet acknowledged"
		c.Note += " They may include items that a link has skipped because its peer had them."
	}
	if !t.any(func(f fact) bool { return f.about == actor.FactSent && !f.retry }) {
		c.Note += " These links record only their retransmissions."
	}
	abridge(&c)
	return c
}

// noteBeforeFinalPhase returns the note for links that were all idle before the final phase, but are not at the end.
// A run ends with its last reply, so the items that the final operations cause may never be acknowledged.
func (b *builder) noteBeforeFinalPhase(rows []picture.Row) (note string, isSettled bool) {
	final := int64(never)
	for _, op := range b.completed {
		if op.Final {
			final = min(final, op.Began.Microseconds())
		}
	}

	earlier := slices.Clone(rows)
	for i := range earlier {
		n := after(&earlier[i], final-1)
		earlier[i].At = earlier[i].At[:n]
		earlier[i].Values = earlier[i].Values[:n]
	}

	isBusy := func(v picture.Value) bool { return v != 0 }
	atEnd, _ := ending(rows)
	before, since := ending(earlier)
	if !slices.ContainsFunc(atEnd, isBusy) || slices.ContainsFunc(before, isBusy) {
		return "", false
	}
	return peakNote(rows) + " All are 0 from " + seconds(since) + " until the final phase, " +
		"and the run does not wait for the acknowledgements of that phase.", true
}

// addLinks adds a row for each link of a holder. counts is set if its facts have the number of items in flight.
func addLinks(rows rowSet, h holder, facts []fact, counts bool) {
	type progress struct {
		actor       string
		sent, acked int64
	}
	peers := make(map[string]progress)

	for _, f := range facts {
		if f.life != running {
			for peer, p := range peers {
				if f.life != actorEnded || f.actor == p.actor {
					set(rows.of(h, peer), f.at, 0)
					delete(peers, peer)
				}
			}
			continue
		}

		p := peers[f.peer]
		switch f.about {
		case actor.FactSent:
			p.sent = max(p.sent, f.last)
			p.acked = min(p.acked, f.first-1) // A link never sends what has been acknowledged, unless it has restarted.
		case actor.FactAcked:
			p.acked = f.last
		default:
			p = progress{}
		}
		p.actor = f.actor
		peers[f.peer] = p

		amount := max(0, p.sent-p.acked)
		if counts {
			amount = int64(f.inFlight)
		}
		set(rows.of(h, f.peer), f.at, picture.Value(amount))
	}
}
