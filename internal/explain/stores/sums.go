package stores

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// SumClaims proposes the store accesses that may have made a sum wrong. It is
// intended for package explain, which checks the claims. If there are both lost
// updates and rejected adds, the kind with the larger total comes first.
func SumClaims(r *model.Run) ([]claim.Claim, error) {
	lost, err1 := lostAdds(r)
	rejected, err2 := dropped(r)
	if totalOf(rejected).CmpAbs(totalOf(lost)) > 0 {
		return slices.Concat(rejected, lost), errors.Join(err1, err2)
	}
	return slices.Concat(lost, rejected), errors.Join(err1, err2)
}

// totalOf returns the combined effect of the claims whose size is known.
func totalOf(claims []claim.Claim) *big.Int {
	total := new(big.Int)
	for _, c := range claims {
		if c.Effect.Change != nil {
			total.Add(total, c.Effect.Change)
		}
	}
	return total
}

// Event returns the store's reply as an event. It is intended for package explain.
func (a *Access) Event() claim.Event {
	return claim.Event{
		Kind:  claim.Sent,
		At:    a.At,
		Src:   a.Store,
		Dest:  a.Node,
		Name:  a.Reply,
		Key:   a.Key,
		Value: a.Value,
	}
}

// withTotal adds the number and the combined effect of all outdated writes to the claim about each of them.
func withTotal(claims []claim.Claim) []claim.Claim {
	total := totalOf(claims)
	for i := range claims {
		claims[i].Effect.Total = total
		if len(claims) > 1 {
			others := report.Plural(len(claims)-1, "other write was", "other writes were")
			claims[i].Text += ". Eddy infers that at least " + others + " also based on an outdated value"
		}
	}
	return claims
}

// write is a write of an amount, linked to the earlier write from whose value the node computed it.
type write struct {
	*Access
	value, replaced *big.Int
	explained       bool   // whether the messages show how the value came about
	base            *write // nil if the node started from a missing key, or if the write is not explained
	evidence        string // a sentence that shows an outdated base; empty if the messages leave a doubt
}

// doubtful reports whether seq-kv may have applied this write, or the one that it seems to replace, to a past state.
func (w *write) doubtful() bool { return w.uncertain && w.Store == "seq-kv" }

func (w *write) amount() *big.Int {
	if w == nil {
		return new(big.Int)
	}
	return w.value
}

// lineage holds the writes of amounts to one key.
type lineage struct {
	writes []*write
	step   *big.Int // the first add by which the key was changed
	isSum  bool     // whether it was also changed by an add of another size, unlike a lock or a version number
}

// lostAdds returns the writes that lost adds permanently. It follows the ancestry of each key's final value backwards,
// and stops at the first write that the messages do not explain. A write in that ancestry lost the difference between
// the value that it replaced and the value that it was based on. Other writes may be harmless, however stale they were.
//
// A claim states only the messages that it rests on. The ancestry is a reconstruction, so the claim has a size only as
// part of the total, which the check compares with the error of the sum.
func lostAdds(r *model.Run) ([]claim.Claim, error) {
	adds, err := addsOf(r, true)
	if err != nil || len(adds) == 0 {
		return nil, err
	}

	growOnly := !slices.ContainsFunc(adds, func(a *add) bool { return a.delta.Sign() < 0 })
	var keys []*lineage
	byKey := make(map[key]*lineage)
	nodes := newHistories(adds)
	err = Replay(r, func(a *Access) {
		at := key{a.Store, a.Key}
		node := nodes.at(a)
		if !a.Wrote {
			return
		}

		if byKey[at] == nil {
			byKey[at] = new(lineage)
			keys = append(keys, byKey[at])
		}
		byKey[at].add(a, node, growOnly)
	})

	var claims, equal []claim.Claim // A write of the value that the key already has is a confusing example.
	for _, l := range keys {
		if !l.isSum {
			continue
		}

		for w := l.writes[len(l.writes)-1]; w != nil && w.explained; w = w.base {
			change := new(big.Int).Sub(w.base.amount(), w.replaced)
			if change.Sign() == 0 || w.evidence == "" || w.doubtful() {
				continue
			}

			c := claim.Claim{
				Mechanism: claim.LostUpdate,
				Events:    []claim.Event{w.Event()},
				Effect:    claim.OnSum(change),
				Text:      w.over() + ". " + w.evidence,
			}
			if w.Value == w.Held.Value {
				equal = append(equal, c)
			} else {
				claims = append(claims, c)
			}
		}
	}

	slices.SortStableFunc(claims, func(a, b claim.Claim) int { return int(a.Began() - b.Began()) })
	return withTotal(append(claims, equal...)), err
}

// add appends a write to the lineage, and finds its base.
func (l *lineage) add(a *Access, node *nodeHistory, growOnly bool) {
	value, isAmount := payload.Amount(a.Value)
	if !isAmount {
		*l = lineage{}
		return
	}

	// The candidates are the recent writes, latest first, and then the missing key.
	recent := append([]*write{nil}, l.writes[max(0, len(l.writes)-versionsMax):]...)
	slices.Reverse(recent)
	w := &write{Access: a, value: value, replaced: recent[0].amount()}
	l.writes = append(l.writes, w)

	reads := node.reads[key{a.Store, a.Key}]
	for i, base := range recent {
		read := node.unusedRead(a, base.amount())
		step := new(big.Int).Sub(value, base.amount())

		var included *add // the add that accounts for the step from the base to the value
		switch {
		case a.Type == "cas":
			// The store has compared the base with the current value. If that is not the value of the latest write,
			// seq-kv has applied that write to a past state, and it has replaced nothing.
			from, ok := payload.Amount(a.From)
			expectsOtherBase := ok && from.Cmp(base.amount()) != 0
			if expectsOtherBase && a.Store == "seq-kv" && a.Held != nil {
				continue
			}
			included = node.unwritten(step, a.At, a.At)
			w.replaced = base.amount()
		case read == nil:
			continue
		default:
			included = node.unwritten(step, read.at, a.At)
			rewritesLastRead := step.Sign() == 0 && read == reads[len(reads)-1]
			// If the node has itself replaced the value that it read, writing that value sets the key back; see below.
			hasReplacedIt := slices.ContainsFunc(recent[:i], func(later *write) bool { return later.Node == a.Node })
			isHarmless := rewritesLastRead && !(hasReplacedIt && growOnly)
			if included == nil && !isHarmless {
				continue
			}
			read.used = true
		}

		w.explained = true
		w.base = base
		if included != nil {
			l.count(included)
		}

		switch current := node.unusedRead(a, w.replaced); {
		case i == 0 || a.Held == nil || a.Type == "cas":
		case step.Sign() == 0 && a.Store == "seq-kv" && read.value != "":
			w.base = recent[0] // seq-kv may apply a write that changes nothing to a past state.
		case current == nil || current.at < a.Held.Since: // Otherwise the node may have used the current value.
			w.evidence = w.afterRead(read, included)
		}
		return
	}

	// No read and add explain the value, but it may be a copy of a recent one.
	copied := slices.IndexFunc(recent, func(e *write) bool { return e.amount().Cmp(value) == 0 })
	setsBack := growOnly && copied > 0 && value.Cmp(w.replaced) < 0
	if copied == 0 || setsBack {
		w.explained = true
		w.base = recent[copied]
		w.evidence = "That set the key back to an earlier value, although no add was negative"
	}
}

// count records that the key was changed by an add.
func (l *lineage) count(a *add) {
	a.written = true
	if a.delta.Sign() != 0 {
		l.step = cmp.Or(l.step, a.delta)
		l.isSum = l.isSum || l.step.Cmp(a.delta) != 0
	}
}

// afterRead returns a sentence about the outdated read that preceded a write, and about the add that the write
// includes, if any.
func (w *write) afterRead(read *reading, of *add) string {
	text := fmt.Sprintf("%s had read %s from that key at %s",
		w.Node, clip(read.value), report.Seconds(read.at, w.Held.Since))
	if of != nil {
		text += fmt.Sprintf(", and had been sent an add of %s", of.delta)
	}

	return text + fmt.Sprintf("; the %s was written at %s. Unlike a cas, a write succeeds even if the key has changed",
		clip(w.Held.Value), report.Seconds(w.Held.Since, read.at))
}
