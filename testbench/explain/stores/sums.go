package stores

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// SumClaims proposes the store accesses that may have made a sum wrong. It is
// intended for package explain, which checks the claims.
func SumClaims(r *trace.Run) ([]claim.Claim, error) {
	lost, err1 := lostAdds(r)
	rejected, err2 := dropped(r)
	return slices.Concat(lost, rejected), errors.Join(err1, err2)
}

func firstText(claims []claim.Claim, err error) (string, error) {
	if len(claims) == 0 {
		return "", err
	}
	return claims[0].Text, err
}

// event returns the store's reply as an event.
func (a *Access) event() claim.Event {
	return claim.Event{Kind: claim.Sent, At: a.At, Src: a.Store, Dest: a.Node}
}

// withTotal adds the combined effect of all claims to each of them.
func withTotal(claims []claim.Claim) []claim.Claim {
	total := new(big.Int)
	for i := range claims {
		total.Add(total, claims[i].Effect.Change)
		claims[i].Effect.Total = total
		if len(claims) > 1 {
			claims[i].Text += ". The same happened " + report.Plural(len(claims)-1, "other time", "other times")
		}
	}
	return claims
}

// write is a write of a number, linked to the earlier write from whose value
// the node computed it.
type write struct {
	*Access
	value, replaced *big.Int
	base            *write // nil if the node started from a missing key
}

// lostAdds returns the writes that lost adds permanently. It follows the
// ancestry of each key's final value backwards. A write in that ancestry lost
// the difference between the value that it replaced and the value that it was
// based on. Other writes are harmless, however stale they were.
func lostAdds(r *trace.Run) ([]claim.Claim, error) {
	adds, err := addsOf(r)
	if err != nil || len(adds) == 0 {
		return nil, err
	}
	writes, pending := make(map[key][]*write), make(map[string][]*add)
	reads := make(map[reader]*unusedReads)
	var keys []key
	var others []claim.Claim // for values that are not numbers, whose effect is unknown
	err = Replay(r, func(a *Access) {
		for ; len(adds) > 0 && adds[0].at <= a.At; adds = adds[1:] {
			recent := pending[adds[0].node]
			pending[adds[0].node] = append(recent[max(0, len(recent)-versionsMax):], adds[0])
		}
		value, isNumber := integer(a.Value)
		if !isNumber && len(others) == 0 && a.LosesUpdate() && a.Value != a.Held.Value {
			others = append(others, claim.Claim{Mechanism: claim.LostUpdate, Text: a.LostText(),
				Events: []claim.Event{a.event()}, Effect: claim.Effect{Sign: -1}})
		}
		by := reader{a.Node, key{a.Store, a.Key}}
		if reads[by] == nil {
			reads[by] = new(unusedReads)
		}
		if a.Type == "read" && (isNumber || a.Value == "") {
			*reads[by] = append((*reads[by])[max(0, len(*reads[by])-versionsMax):], a.Value)
		}
		if !a.Wrote || !isNumber {
			return
		}
		at, w := key{a.Store, a.Key}, &write{Access: a, value: value, replaced: new(big.Int)}
		if earlier := writes[at]; len(earlier) == 0 {
			keys = append(keys, at)
		} else {
			w.replaced = earlier[len(earlier)-1].value
		}
		w.base = w.findBase(writes[at], pending[a.Node], *reads[by])
		reads[by].use(w.base)
		writes[at] = append(writes[at], w)
	})
	var claims []claim.Claim
	for _, at := range keys {
		for w := writes[at][len(writes[at])-1]; w != nil; w = w.base {
			if change := new(big.Int).Sub(w.base.number(), w.replaced); change.Sign() != 0 && w.Held != nil {
				claims = append(claims, claim.Claim{
					Mechanism: claim.LostUpdate, Events: []claim.Event{w.event()}, Effect: claim.OnSum(change),
					Text: fmt.Sprintf("%s. Eddy infers that this write was based on the outdated value %s, and so lost adds of %s",
						w.over(), w.base.number(), new(big.Int).Neg(change)),
				})
			}
		}
	}
	slices.SortStableFunc(claims, func(a, b claim.Claim) int { return int(a.Began() - b.Began()) })
	return append(withTotal(claims), others...), err
}

func (w *write) number() *big.Int {
	if w == nil {
		return new(big.Int)
	}
	return w.value
}

// reader is a node that reads a key.
type reader struct {
	node string
	key  key
}

// unusedReads holds the values of a reader's recent reads on which it has not based a write. A missing key is "".
type unusedReads []string

// index returns the position of a read that returned the value of a write, or of a missing key if w is nil. It returns
// -1 if there is none.
func (reads unusedReads) index(w *write) int {
	if w == nil {
		return slices.Index(reads, "")
	}
	return slices.Index(reads, w.Value)
}

// use removes a read that returned the value of a write.
func (reads *unusedReads) use(w *write) {
	if i := reads.index(w); i >= 0 {
		*reads = slices.Delete(*reads, i, i+1)
	}
}

// findBase returns the earlier write on which w is based. adds holds the recent adds of its node. A value that is older
// than the last one that the node has seen counts only if the node has an unused read of it, and none of that last
// value.
func (w *write) findBase(earlier []*write, adds []*add, reads unusedReads) *write {
	recent := append([]*write{nil}, earlier[max(0, len(earlier)-versionsMax):]...)
	slices.Reverse(recent)
	withValue := func(text string) int {
		return slices.IndexFunc(recent, func(e *write) bool {
			return e == nil && text == "" || e != nil &&
				e.Value == text
		})
	}
	known := 0
	if w.Type == "write" && w.Knew != nil {
		known = max(0, withValue(w.Knew.Value))
	}
	// forAdd reports whether the write equals base plus the delta of a pending
	// add, and if so marks that add as written.
	forAdd := func(base *write) bool {
		delta := new(big.Int).Sub(w.value, base.number())
		i := slices.IndexFunc(adds, func(a *add) bool {
			return !a.written && a.delta.Cmp(delta) == 0 && (!a.answered || a.until >= w.At)
		})
		if i >= 0 {
			adds[i].written = true
		}
		return i >= 0
	}
	if forAdd(recent[known]) || w.Type == "cas" {
		return recent[known]
	}
	if copied := withValue(w.Value); copied >= 0 {
		if w.Store == "seq-kv" && copied == known { // seq-kv may apply a write that changes nothing to a past state.
			return recent[0]
		}
		return recent[copied]
	}
	if reads.index(recent[known]) >= 0 { // The write may be for something other than an add of a client.
		return recent[known]
	}
	for _, base := range recent[known:] { // Another request may have read the key since.
		if reads.index(base) >= 0 && forAdd(base) {
			return base
		}
	}
	return recent[known]
}
