package stores

import (
	"fmt"
	"math/big"
	"slices"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// course follows one key, and holds the writes that a sum of positive adds does not allow.
type course struct {
	raised   *Access  // the first write above the total of the adds sent until then; nil if there is none
	total    *big.Int // that total
	lowered  []*Access
	last     *big.Int // the amount that was written last
	lastRead *big.Int // the amount that the reader last got; nil if there is none
}

// ExcessWrite proposes the first write that raised a key above the total of all adds that clients had sent by then, and
// the first write that lowered it. sum is the wrong result that the reader returned at the given time, and must be the
// amount that it had last read from that key. ExcessWrite proposes nothing if an add is negative. It is intended for
// package explain, which checks the claims.
func ExcessWrite(r *model.Run, reader string, sum *big.Int, at time.Duration) ([]claim.Claim, error) {
	adds, err := addsOf(r, false)
	isNegative := func(a *add) bool { return a.delta.Sign() < 0 }
	if err != nil || len(adds) == 0 || r.Files().Sampled > 0 || slices.ContainsFunc(adds, isNegative) {
		return nil, err
	}

	var keys []*course
	byKey := make(map[key]*course)
	total := new(big.Int)
	err = ReplayUntil(r, at, func(a *Access) {
		for ; len(adds) > 0 && adds[0].at <= a.At; adds = adds[1:] {
			total.Add(total, adds[0].delta)
		}

		e := byKey[key{a.Store, a.Key}]
		if e == nil {
			e = new(course)
			byKey[key{a.Store, a.Key}] = e
			keys = append(keys, e)
		}

		switch value, isAmount := payload.Amount(a.Value); {
		case a.Type == "read" && a.Node == reader:
			e.lastRead = value
		case a.Wrote && isAmount:
			e.write(a, value, total)
		}
	})
	if err != nil {
		return nil, err
	}

	var claims []claim.Claim
	for _, e := range keys {
		if e.lastRead == nil || e.lastRead.Cmp(sum) != 0 {
			continue
		}

		if len(e.lowered) > 0 && e.last.Cmp(total) < 0 { // Otherwise the nodes have repaired the loss.
			claims = append(claims, e.lowering(total))
		}
		if e.raised != nil && !e.raised.uncertain {
			return append(claims, e.raising()), nil
		}
	}
	return claims, nil
}

// write records a write of an amount. total is the sum of the adds that clients have sent so far.
func (e *course) write(a *Access, value, total *big.Int) {
	if e.raised == nil && value.Cmp(total) > 0 {
		e.raised = a
		e.total = new(big.Int).Set(total)
	}

	lowers := e.last != nil && value.Cmp(e.last) < 0
	if lowers && a.LosesUpdate() && !a.uncertain {
		e.lowered = append(e.lowered, a)
	}
	e.last = value
}

// raising describes the first write that raised the key above the total of the adds.
func (e *course) raising() claim.Claim {
	w := e.raised
	text := fmt.Sprintf("the first write that raised key %s of %s above the total of all adds sent until then"+
		" was at %s: %s changed it from %s to %s, when clients had sent adds of %s in total",
		clip(w.Key), w.Store, report.Seconds(w.At), w.Node, clip(w.Replaced()), clip(w.Value), e.total)

	return claim.Claim{
		Mechanism: claim.Miscounted,
		Events:    []claim.Event{w.Event()},
		Effect:    claim.Effect{Sign: 1},
		Text:      text,
	}
}

// lowering describes the writes that lowered the key. total is the sum of all adds.
func (e *course) lowering(total *big.Int) claim.Claim {
	w := e.lowered[0]
	text := fmt.Sprintf("%s. Unlike a cas, a write succeeds even if the key has changed."+
		" No add was negative, but at least %s the key in this way, and it ended at %s after adds of %s in total",
		w.LostText(), report.Plural(len(e.lowered), "write lowered", "writes lowered"), e.last, total)

	return claim.Claim{
		Mechanism: claim.LostUpdate,
		Events:    []claim.Event{w.Event()},
		Effect:    claim.Effect{Sign: -1},
		Text:      text,
	}
}
