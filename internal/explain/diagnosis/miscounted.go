package diagnosis

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/traceview/timeline"
	"eddy/testbench"
	"eddy/workload/history"
	"eddy/workload/report"
)

// miscountedMessagesMax is the size, in messages, of the largest run that is
// repeated to find a miscounted add.
const miscountedMessagesMax = 30_000

// miscounted proposes an add that a wrong sum omits or includes more than once.
// It considers only adds that would change the sum in the direction of its
// error. The run must be repeatable.
//
// The evidence is a second run with the same events, in which that add has a recognisable amount; see [marking].
func (d *diagnosis) miscounted() (all []claim.Claim) {
	net := d.out.Results.Net
	isTooLarge := net != nil && net.All.MsgCount > miscountedMessagesMax
	if d.again == nil || d.usesSockets() || isTooLarge {
		return nil
	}

	w := d.witness
	read := w.Known.Index
	excess := d.Symptom.Sum.Got.Cmp(d.Symptom.Sum.Acknowledged)
	m, ok := markingOf(d)
	if !ok || !m.fit(read) {
		return nil
	}

	for _, tooMany := range []bool{excess > 0, excess < 0} { // Try positive adds first.
		adds := slices.DeleteFunc(slices.Clone(m.adds), func(a add) bool {
			// A sum rises if it counts a positive add too often, or omits a negative one.
			raisesSum := (a.delta > 0) == tooMany
			return a.first >= read || raisesSum != (excess > 0)
		})
		wrong, found := m.search(read, adds, tooMany)
		if !found {
			continue
		}

		seen, counts, same := m.follow(read, wrong)
		if !same || counts[read]%m.mark() != 0 {
			continue
		}

		story := miscount{diagnosis: d, seen: seen, counts: counts, add: wrong, node: d.NodeOf(w.Known.Process)}
		switch times := counts[read] / m.mark(); {
		case times == 0 && !tooMany:
			missing := d.leadingToSymptom(story.missing())[0]
			if missing.Mechanism == claim.Miscounted {
				// Lost messages that account for the whole sum are a better explanation, so they come first.
				all = slices.DeleteFunc(d.forwardedAdds(), func(c claim.Claim) bool {
					return c.Mechanism != claim.LostMessage
				})
				missing.Text += d.lastCalls()
			}
			return append(all, missing)
		case times > 1 && tooMany:
			return d.leadingToSymptom(story.repeated(times))
		}
	}
	return nil
}

// miscount is an add that a read does not include exactly once.
type miscount struct {
	*diagnosis
	seen   *sightings
	counts map[int]int64 // total of the marks in each read, keyed by history index
	add    add
	node   string // the node that replied to the read
}

// counted claims that the sum includes the add the given number of times. Its text only names the add.
func (c *miscount) counted(times int64) claim.Claim {
	a := c.add
	return claim.Claim{
		Mechanism: claim.Miscounted,
		Events:    []claim.Event{c.completion(a.node, a.end)},
		Effect:    claim.OnSum(big.NewInt((times - 1) * a.delta)),
		Request:   c.requestName(a.operation),
		Text:      fmt.Sprintf("an add of %d, which %s acknowledged at %s,", a.delta, a.node, report.Seconds(a.end)),
	}
}

// missing claims that the add is missing from the node's sum, and includes a reason if one passes the check.
func (c *miscount) missing() claim.Claim {
	found := c.counted(0)
	found.Detail = "missing"
	found.Text += " is missing from the sum of " + c.node
	if why := c.whyMissing(); why != nil {
		found.Reason = why
		found.Mechanism = why.Mechanism
		found.Text += ": " + why.Text
	}
	return found
}

// whyMissing looks for the reason why the add is missing. It treats the marked
// add as a lost value in the rerun with marks, and checks the claims against
// that rerun.
func (c *miscount) whyMissing() *claim.Claim {
	if c.seen.usesStore { // The add may travel through the store, where it cannot be traced.
		return nil
	}

	v, err := timeline.TraceValue(c.seen.run, has)
	if err != nil {
		return nil
	}

	c.useStoredNames(v.Transfers)

	k := &claim.Checker{
		Recording: &claim.Recording{Run: c.seen.run, History: c.History, NodeOf: c.NodeOf, Stops: c.Stops},
		Symptom:   claim.Symptom{At: c.Symptom.At},
	}
	k.Reads = func(node string) []claim.Read {
		reads := k.Recording.Reads(node, func(i int) bool { return c.counts[i] != 0 })
		return slices.DeleteFunc(reads, func(r claim.Read) bool { return r.Ended > c.Symptom.At })
	}
	if c.Rerun != nil {
		k.Rerun = &claim.Rerun{Budget: c.Rerun.Budget, Persists: c.staysMissing}
	}
	return k.First(slices.Values(c.claimsOf(v, k, c.node)))
}

// staysMissing repeats the marked run without the faults of a period, and reports whether the add is still missing from
// the node's last read. ok is false if the node replies to no read in that run.
func (c *miscount) staysMissing(from, until time.Duration) (persists, ok bool) {
	m := c.seen.marking
	o, _ := m.options(map[int]int64{c.add.nth: m.mark()})
	out := c.again(spared(o, from, until), testbench.Discard{})

	second := claim.Recording{History: out.History, NodeOf: c.NodeOf}
	reads := second.Reads(c.node, func(i int) bool { return m.times(second.History[i].Value) > 0 })
	if len(reads) == 0 {
		return false, false
	}

	added := slices.ContainsFunc(second.History, func(op history.Op) bool {
		return op.F == "add" && op.Type == history.OK && m.times(op.Value) > 0
	})
	return !reads[len(reads)-1].Has && (added || from > c.add.end), true
}
