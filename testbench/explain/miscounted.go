package explain

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/testbench"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// miscountedMessagesMax is the size, in messages, of the largest run that is
// repeated to find a miscounted add.
const miscountedMessagesMax = 30_000

// miscounted proposes an add that a wrong sum omits or includes more than once.
// It considers only adds that would change the sum in the direction of its
// error. The run must be repeatable.
func (d *diagnosis) miscounted() (all []claim.Claim) {
	w, sum := d.witness, d.Symptom.Sum
	if net := d.out.Results.Net; d.again == nil || w.Known == nil || d.NodeOf == nil || net != nil &&
		(net.All.MsgCount > miscountedMessagesMax || net.Packets > 0) {
		return nil
	}
	read, excess := w.Known.Index, sum.Got.Cmp(sum.Acknowledged)
	m, ok := markingOf(d.out, d.again)
	if !ok || !m.fit(read) {
		return nil
	}
	for _, tooMany := range []bool{excess > 0, excess < 0} { // Try positive adds first.
		adds := slices.DeleteFunc(slices.Clone(m.adds[:m.before(read)]),
			func(a add) bool { return (a.value > 0 == tooMany) != (excess > 0) })
		wrong, found := m.search(read, adds, tooMany)
		if !found {
			continue
		}
		seen, counts, same := m.follow(read, wrong)
		if !same || counts[read]%m.mark() != 0 {
			continue
		}
		story := miscount{diagnosis: d, seen: seen, counts: counts, add: wrong,
			acker: d.NodeOf(d.History[wrong.acked].Process), node: d.NodeOf(w.Known.Process)}
		switch times := counts[read] / m.mark(); {
		case times == 0 && !tooMany:
			missing := story.missing()
			if missing.Mechanism == claim.Miscounted { // Lost messages that account for the whole sum say more.
				all = slices.DeleteFunc(d.wrongShares(), func(c claim.Claim) bool { return c.Mechanism != claim.LostMessage })
			}
			return append(all, d.leadingToSymptom(missing)...)
		case times > 1 && tooMany:
			return d.leadingToSymptom(story.repeated(times))
		}
	}
	return nil
}

// miscount is an add that a read does not include exactly once.
type miscount struct {
	*diagnosis
	seen        *sightings
	counts      map[int]int64 // total of the marks in each read, keyed by history index
	add         add
	acker, node string // the node that acknowledged the add, and the node that answered the read
}

// missing claims that the add is missing from the node's sum, and includes a
// reason if one passes the check.
func (c *miscount) missing() claim.Claim {
	acked := c.History[c.add.acked].Time
	found := claim.Claim{Mechanism: claim.Miscounted, Events: []claim.Event{c.answered(c.acker, acked)},
		Effect: claim.OnSum(big.NewInt(-c.add.value))}
	found.Text = fmt.Sprintf("an add of %d, which %s acknowledged at %s, is missing from the sum of %s", c.add.value,
		c.acker, report.Seconds(acked), c.node)
	if why := c.whyMissing(); why != nil {
		found.Mechanism, found.Text = why.Mechanism, found.Text+": "+why.Text
	}
	return found
}

// whyMissing looks for the reason why the add is missing. It treats the marked
// add as a lost value in the rerun with marks, and checks the claims against
// that rerun.
func (c *miscount) whyMissing() *claim.Claim {
	run, err := trace.Held(c.seen.files.Texts(), nil)
	if err != nil {
		return nil
	}
	v, err := timeline.TraceValue(run, has)
	if err != nil {
		return nil
	}
	m := c.seen.marking
	k := &claim.Checker{Recording: &claim.Recording{Run: run, History: c.History, NodeOf: c.NodeOf, Stops: c.Stops},
		Symptom: claim.Symptom{At: c.Symptom.At}}
	k.Reads = func(node string) []claim.Read {
		return slices.DeleteFunc(k.Recording.Reads(node, func(i int) bool { return c.counts[i] != 0 }),
			func(r claim.Read) bool { return r.Ended > c.Symptom.At })
	}
	if c.Rerun != nil {
		k.Rerun = &claim.Rerun{Budget: c.Rerun.Budget, Persists: func(from, until time.Duration) (persists, ok bool) {
			o, _ := m.options(map[int]int64{c.add.nth: m.mark()})
			second := claim.Recording{History: c.again(spared(o, from, until), testbench.Discard{}).History,
				NodeOf: c.NodeOf}
			reads := second.Reads(c.node, func(i int) bool { return m.times(second.History[i].Value) > 0 })
			added := slices.ContainsFunc(second.History,
				func(op history.Op) bool { return op.F == "add" && op.Type == history.OK && m.times(op.Value) > 0 })
			return len(reads) > 0 && !reads[len(reads)-1].Has &&
				(added || from > c.History[c.add.acked].Time), len(reads) > 0
		}}
	}
	if c.seen.usesStore { // The add may travel through the store, where it cannot be traced.
		return nil
	}
	why := k.First(slices.Values(c.claimsOf(v, k, c.node)))
	if why != nil && why.Mechanism == claim.NotKept && why.Omission != nil && why.Omission.Peer == "" {
		why.Text += c.between(c.node, why.Omission.From, why.Omission.Until)
	}
	return why
}

// repeated claims that the node counted the add several times, and names the
// messages that delivered it.
func (c *miscount) repeated(times int64) claim.Claim {
	acked, often := c.History[c.add.acked].Time, "twice"
	if times > 2 {
		often = fmt.Sprintf("more than once (%d times)", times)
	}
	found := claim.Claim{Mechanism: claim.Miscounted, Events: []claim.Event{c.answered(c.acker, acked)},
		Effect: claim.OnSum(big.NewInt((times - 1) * c.add.value))}
	found.Text = fmt.Sprintf("%s counted an add of %d %s. %s had acknowledged it at %s", c.node, c.add.value, often,
		c.acker, report.Seconds(acked))
	first := slices.IndexFunc(c.seen.shown, func(s sighting) bool { return s.times > 1 })
	if first >= 0 && c.seen.shown[first].node != c.node && !c.seen.shown[first].read {
		wrong := c.seen.shown[first]
		found.Text += fmt.Sprintf(". A message of %s already included it more than once at %s", wrong.node,
			report.Seconds(wrong.at))
		return found
	}
	until := c.Symptom.At
	if own := slices.IndexFunc(c.seen.shown, func(s sighting) bool {
		return s.times > 1 &&
			s.node == c.node
	}); own >= 0 {
		until, times = c.seen.shown[own].at, c.seen.shown[own].times
	}
	arrivals := slices.DeleteFunc(slices.Clone(c.seen.received),
		func(d delivery) bool { return d.dest != c.node || !d.carries || d.at > until })
	// The deliveries explain the count only if there is one for each time. A store returns the add in every read.
	if int64(len(arrivals)) == times && !slices.ContainsFunc(arrivals, func(d delivery) bool { return wire.IsService(d.src) }) {
		a, b := arrivals[0], arrivals[len(arrivals)-1]
		found.Text += fmt.Sprintf(". %s received it in %s at %s, and again in %s at %s%s",
			c.node, words(a), report.Seconds(a.at, b.at), words(b), report.Seconds(b.at, a.at), c.lostReply(a))
		found.Events = []claim.Event{{Kind: claim.Delivered, At: a.at, Src: a.src, Dest: a.dest},
			{Kind: claim.Delivered, At: b.at, Src: b.src, Dest: b.dest}}
	}
	return found
}

// lostReply returns a clause stating that the reply to d was lost, or "" if it
// was not.
func (c *miscount) lostReply(d delivery) string {
	if d.request != "" && slices.ContainsFunc(c.seen.lost, func(r delivery) bool { return r.src == d.dest && r.dest == d.src && r.answeredTo == d.request }) {
		return "; its reply to the first message was lost"
	}
	return ""
}

// betweenShown is the maximum number of messages that are listed as possibly
// having changed a sum.
const betweenShown = 4

// between returns a sentence that lists the messages that a node received
// between two times. It returns "" if there are none or too many.
func (c *miscount) between(node string, from, to time.Duration) string {
	var all []string
	for _, d := range c.seen.received {
		if d.dest == node && d.at >= from && d.at <= to && d.typ != "read" {
			all = append(all, fmt.Sprintf("%s at %s", words(d), report.Seconds(d.at)))
		}
	}
	if len(all) == 0 || len(all) > betweenShown {
		return ""
	}
	return ". In between, it received " + strings.Join(all, ", ")
}
