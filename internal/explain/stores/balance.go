package stores

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// balance compares the adds that one node was sent with the changes that it made to a store.
type balance struct {
	node           string
	added, changed big.Int
	// since holds the first adds and changes after the last moment at which the totals were equal.
	since []step
	// pending is the total of the adds since that moment, as long as the node has made no change.
	pending *big.Int
}

// step is an add or a change, as a clause without its time.
type step struct {
	at   time.Duration
	text string
}

// stepsShown is the number of steps that a claim lists.
const stepsShown = 5

// add records an add. It merges consecutive adds before the first change, of which there may be many.
func (b *balance) add(a *add) {
	b.added.Add(&b.added, a.delta)
	switch {
	case len(b.since) == 0:
		b.pending = new(big.Int).Set(a.delta)
	case b.pending != nil:
		b.pending.Add(b.pending, a.delta)
		if len(b.since) > 1 {
			b.since = b.since[:1]
			b.record(a.at, "was sent more adds, which brought their total to %s", b.pending)
			return
		}
	}
	b.record(a.at, "was sent an add of %s", a.delta)
}

// record notes a step that has just changed one of the totals.
func (b *balance) record(at time.Duration, format string, args ...any) {
	if b.added.Cmp(&b.changed) == 0 {
		b.since = nil
	} else if len(b.since) < stepsShown {
		b.since = append(b.since, step{at, fmt.Sprintf(format, args...)})
	}
}

// Unbalanced proposes that the nodes changed a store by other totals than the adds that they acknowledged, and shows
// where the totals of one node diverged permanently. It requires that all adds were acknowledged, and that keys are
// changed only by cas, whose amount is certain. It is intended for package explain, which checks the claims.
func Unbalanced(r *model.Run) ([]claim.Claim, error) {
	adds, err := addsOf(r, false)
	if err != nil || r.Files().Sampled > 0 || slices.ContainsFunc(adds, func(a *add) bool { return !a.acknowledged }) {
		return nil, err
	}

	var all []*balance
	of := func(node string) *balance {
		if i := slices.IndexFunc(all, func(b *balance) bool { return b.node == node }); i >= 0 {
			return all[i]
		}
		all = append(all, &balance{node: node})
		return all[len(all)-1]
	}
	addUntil := func(at time.Duration) {
		for ; len(adds) > 0 && adds[0].at <= at; adds = adds[1:] {
			if a := adds[0]; a.delta.Sign() != 0 {
				of(a.node).add(a)
			}
		}
	}

	swapped := make(map[key]bool)     // the keys that a cas has changed
	overwritten := make(map[key]bool) // the keys that were changed in another way
	err = Replay(r, func(a *Access) {
		addUntil(a.At)

		from, by, whole := a.change()
		if a.Wrote && a.Held == nil && whole { // A cas that creates its key ignores the old value.
			by.Add(by, from)
			from = new(big.Int)
		}

		b := of(a.Node)
		isUnchanged := whole && by.Sign() == 0
		switch {
		case !a.Wrote || isUnchanged:
		case a.Type != "cas" || !whole:
			overwritten[key{a.Store, a.Key}] = true
		default:
			swapped[key{a.Store, a.Key}] = true
			b.changed.Add(&b.changed, by)
			b.pending = nil
			b.record(a.At, "changed key %s from %s to %s", clip(a.Key), from, a.Value)
		}
	})
	addUntil(claim.Forever)

	for k := range overwritten {
		if swapped[k] {
			return nil, err
		}
	}

	total := new(big.Int)
	for _, b := range all {
		total.Add(total, &b.changed).Sub(total, &b.added)
	}

	all = slices.DeleteFunc(all, func(b *balance) bool { return len(b.since) == 0 })
	// If the differences have both signs, one node may have written the adds of another.
	opposite := func(b *balance) bool { return b.changed.Cmp(&b.added) != total.Sign() }
	if err != nil || len(all) == 0 || len(swapped) == 0 || slices.ContainsFunc(all, opposite) {
		return nil, err
	}

	first := slices.MinFunc(all, func(a, b *balance) int { return cmp.Compare(a.since[0].at, b.since[0].at) })
	return []claim.Claim{{
		Mechanism: claim.Miscounted,
		Effect:    claim.OnSum(total),
		Text:      first.describe() + describeTotals(all),
		Events:    []claim.Event{{Kind: claim.Sent, At: first.since[0].at, Dest: first.node}},
	}}, nil
}

// describe returns a sentence, followed by a space, about the steps with which the totals diverged.
func (b *balance) describe() string {
	var times []time.Duration
	for _, s := range b.since {
		times = append(times, s.at)
	}

	var steps []string
	for _, s := range b.since[1:] {
		steps = append(steps, s.text+" at "+report.Seconds(s.at, slices.Clone(times)...))
	}

	next := ""
	if len(steps) > 0 {
		next = " Next, it " + strings.Join(steps, "; ") + "."
	}

	return fmt.Sprintf("the changes that %s made to the store did not match its adds from %s on, when it %s.%s ",
		b.node, report.Seconds(b.since[0].at, times...), b.since[0].text, next)
}

// describeTotals returns a sentence, without its full stop, about the totals of the nodes on which they differ.
func describeTotals(all []*balance) string {
	const nodesShown = 5
	var totals []string
	for _, b := range all[:min(len(all), nodesShown)] {
		totals = append(totals,
			fmt.Sprintf("%s acknowledged adds of %s and made changes of %s", b.node, &b.added, &b.changed))
	}

	if more := len(all) - len(totals); more > 0 {
		totals = append(totals, "the totals also differ on "+report.Plural(more, "other node", "other nodes"))
	}
	return "In the whole run, " + strings.Join(totals, "; ")
}
