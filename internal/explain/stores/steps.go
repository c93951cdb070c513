package stores

import (
	"fmt"
	"math/big"
	"slices"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// stepsMin is the number of writes that must differ from their add before that is called a pattern.
const stepsMin = 5

// WrongSteps proposes that the writes for adds change a key by other amounts than the clients asked for. sum is the
// wrong result of a read of the given node. It is intended for package explain, which checks the claims.
//
// A write can be compared with an add only if the node had no other reason to write. WrongSteps therefore proposes
// nothing unless all changes of the key happen while their node has an open add, most of them do not match that add,
// and the key is one of those from which the reader computed its sum.
func WrongSteps(r *model.Run, reader string, sum *big.Int) ([]claim.Claim, error) {
	adds, err := addsOf(r, false)
	if err != nil || len(adds) == 0 {
		return nil, err
	}

	var keys []*steps
	byKey := make(map[key]*steps)
	nodes := newHistories(adds)
	err = Replay(r, func(a *Access) {
		at := key{a.Store, a.Key}
		node := nodes.at(a)
		if byKey[at] == nil {
			byKey[at] = new(steps)
			keys = append(keys, byKey[at])
		}

		switch value, isAmount := payload.Amount(a.Value); {
		case a.Type == "read" && a.Node == reader:
			byKey[at].lastRead = value
		case a.Wrote && isAmount:
			byKey[at].add(a, value, node)
		}
	})

	total := new(big.Int)
	for _, s := range keys {
		if s.lastRead != nil {
			total.Add(total, s.lastRead)
		}
	}

	var claims []claim.Claim
	for _, s := range keys {
		isPartOfSum := s.lastRead != nil && (s.lastRead.Cmp(sum) == 0 || total.Cmp(sum) == 0)
		isPattern := s.unexplained >= stepsMin && 2*s.unexplained > s.compared
		if !isPartOfSum || s.unprompted || !isPattern {
			continue
		}

		for _, c := range s.examples {
			c.Text += fmt.Sprintf(". Of %s such writes to that key,"+
				" %s changed it by a different amount than the add requested",
				report.Grouped(s.compared), report.Grouped(s.different))
			claims = append(claims, c)
		}
	}
	return claims, err
}

// steps compares the writes to one key with the adds that were open at the time.
type steps struct {
	lastRead    *big.Int      // the amount that the reader last got; nil if there is none
	unprompted  bool          // whether the key was changed by a node that had no open add
	compared    int           // number of writes by a node that had exactly one open add
	different   int           // number of those that changed the key by a different amount than the add requested
	unexplained int           // number of those that do not equal the add plus an outdated value either
	examples    []claim.Claim // the first write that is too low, and the first that is too high
}

// add compares a write of the given amount with the open adds of its node.
func (s *steps) add(a *Access, value *big.Int, node *nodeHistory) {
	before, isAmount := payload.Amount(a.Replaced())
	if !isAmount || value.Cmp(before) == 0 {
		return
	}

	open := slices.DeleteFunc(slices.Clone(node.adds), func(x *add) bool { return !x.open(a.At) })
	s.unprompted = s.unprompted || len(open) == 0
	if len(open) != 1 {
		return
	}

	s.compared++
	base := new(big.Int).Sub(value, open[0].delta)
	sign := base.Cmp(before)
	if sign == 0 {
		return
	}

	s.different++
	if node.hasRead(a, base, open[0].at) {
		return
	}

	s.unexplained++
	reads := node.reads[key{a.Store, a.Key}]
	hasReadSinceAdd := len(reads) > 0 && reads[len(reads)-1].at >= open[0].at
	if hasReadSinceAdd && !node.hasRead(a, before, open[0].at) {
		return // A write that follows an outdated read would be a confusing example.
	}
	hasExample := slices.ContainsFunc(s.examples, func(c claim.Claim) bool { return c.Effect.Sign == sign })
	if a.uncertain || hasExample {
		return
	}

	s.examples = append(s.examples, claim.Claim{
		Mechanism: claim.Miscounted,
		Events:    []claim.Event{a.Event()},
		Effect:    claim.Effect{Sign: sign},
		Text: fmt.Sprintf("%s was sent an add of %s at %s."+
			" While that was its only open add, it changed key %s of %s from %s to %s, at %s",
			a.Node, open[0].delta, report.Seconds(open[0].at, a.At),
			clip(a.Key), a.Store, clip(a.Replaced()), clip(a.Value), report.Seconds(a.At, open[0].at)),
	})
}
