package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/explain/stores"
	"eddy/trace"
	"eddy/workload/report"
)

// repeated claims that the sum includes the add several times. The node that returned the sum may only have read it,
// so the add is followed backwards, through the messages that already included it more than once, to the node or the
// store in which the copies met.
func (c *miscount) repeated(times int64) claim.Claim {
	often := "twice"
	if times > 2 {
		often = fmt.Sprintf("%d times", times)
	}

	found := c.counted(times)
	found.Detail = "repeated"
	found.Text += " is in that sum " + often

	var evidence []claim.Event
	var passed string // a sentence about the earliest message that included the add more than once
	node := c.node
	until := c.Symptom.At
	received := c.seen.received
	for {
		i := slices.IndexFunc(received, func(d delivery) bool { return d.dest == node && d.times > 1 && d.at <= until })
		if i < 0 || !wire.IsNode(received[i].src) {
			break
		}

		d := received[i]
		node = d.src
		until = d.sent
		times = d.times
		received = received[:i]

		evidence = c.sending(d)
		passed = fmt.Sprintf(". The %s, sent at %s, already included it more than once",
			c.words(d), report.Seconds(d.sent))
	}

	arrivals := slices.DeleteFunc(slices.Clone(received), func(d delivery) bool {
		return d.dest != node || d.at > until
	})
	switch {
	case slices.ContainsFunc(arrivals, func(d delivery) bool { return wire.IsService(d.src) }):
		if text, writes := c.describeWrites(c.writes(until, times)); text != "" {
			found.Text += text
			evidence = writes
		}
	case len(arrivals) == 1 && wire.IsClient(arrivals[0].src):
		found.Text += fmt.Sprintf(". %s had received it only once, from its client", node)
	case int64(len(arrivals)) == times: // The deliveries explain the count only if there is one for each time.
		last := arrivals[len(arrivals)-1]
		evidence = c.sending(last)
		found.Text += c.describeDeliveries(arrivals[0], last)
	}

	found.Text += passed
	found.Events = append(found.Events, evidence...)
	slices.SortStableFunc(found.Events, func(a, b claim.Event) int { return cmp.Compare(a.At, b.At) })
	if evidence == nil && c.Run.Files().Untraced() { // No record shows the second copy, so there is nothing to follow.
		found.Request = ""
	}
	return found
}

// describeDeliveries returns a sentence about the first and the last message that brought the add to one node.
func (c *miscount) describeDeliveries(first, last delivery) string {
	text := fmt.Sprintf(". %s received it in %s at %s, and again in %s at %s", first.dest,
		c.words(first), report.Seconds(first.at, last.at), c.words(last), report.Seconds(last.at, first.at))

	isReplyToFirst := func(r delivery) bool {
		return r.src == first.dest && r.dest == first.src && r.inReplyTo == first.request
	}
	if slices.ContainsFunc(c.seen.lost, isReplyToFirst) {
		text += "; its reply to the first message was lost"
	}
	return text
}

// sending looks up a message of the marked run in the original run.
func (c *miscount) sending(d delivery) []claim.Event {
	for m := range c.Messages(d.sent, d.sent) {
		if m.Kind == trace.MessageSent && m.ID == d.id {
			return []claim.Event{{Kind: claim.Sent, At: m.At, Src: m.Src, Dest: m.Dest, Name: m.Name()}}
		}
	}
	return nil
}

// markedWrite is a write of the marked run, and its index among all accesses. Unlike the name of a message, that
// index does not depend on whether a run is traced.
type markedWrite struct {
	*stores.Access
	index int
}

// writes returns the successful writes of the marked run that put the add into a key once more. These are the writes
// to the first key that held it several times or, if there is no such key, one write for each time that it counts.
func (c *miscount) writes(until time.Duration, times int64) (all []markedWrite) {
	count := func(value string) int64 {
		if amount, ok := payload.Amount(value); ok { // A list may have the add in several elements.
			value += " " + amount.String()
		}
		return c.seen.marking.times([]byte(value))
	}

	doubled := false // whether a key has held the add several times
	index := -1
	err := stores.ReplayUntil(c.seen.run, until, func(a *stores.Access) {
		index++
		if doubled || !a.Wrote || count(a.Value) <= count(a.Replaced()) {
			return
		}

		all = append(all, markedWrite{a, index})
		doubled = count(a.Value) > 1
		if doubled {
			all = slices.DeleteFunc(all, func(b markedWrite) bool { return b.Store != a.Store || b.Key != a.Key })
		}
	})

	if err != nil {
		return nil
	}
	if !doubled && int64(len(all)) != times {
		return nil
	}
	return all[max(0, len(all)-2):]
}

// describeWrites describes up to two writes of the marked run, with the values that they had in the original run. It
// returns "" unless the original run has them too.
func (c *miscount) describeWrites(marked []markedWrite) (text string, writes []claim.Event) {
	if len(marked) == 0 {
		return "", nil
	}

	index := -1
	err := stores.ReplayUntil(c.Run, marked[len(marked)-1].At, func(a *stores.Access) {
		index++
		same := func(b markedWrite) bool { return b.index == index && b.At == a.At && b.Node == a.Node }
		if !a.Wrote || !slices.ContainsFunc(marked, same) {
			return
		}

		how := ""
		if len(writes) > 0 {
			how = " again"
		} else if len(marked) == 1 {
			how = " more than once"
		}
		write := "a write of "
		if a.Type == "cas" {
			write = "a cas from " + report.Clip(a.From) + " to "
		}
		text += fmt.Sprintf(". %s applied it%s at %s, with %s%s in key %s of %s", a.Node, how, report.Seconds(a.At),
			write, report.Clip(a.Value), report.Clip(a.Key), a.Store)

		isReply := func(r delivery) bool {
			return r.src == a.Store && r.dest == a.Node && r.sent == a.At && r.typ == a.Type+"_ok"
		}
		if slices.ContainsFunc(c.seen.lost, isReply) {
			text += ", but the " + a.Type + "_ok was lost"
		}
		writes = append(writes, a.Event())
	})

	if err != nil || len(writes) != len(marked) {
		return "", nil
	}
	return text, writes
}
