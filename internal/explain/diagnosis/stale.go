package diagnosis

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"

	"eddy/internal/base/prose"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/explain/stores"
	"eddy/workload/report"
)

// staleRead is a stale read of a store, and the amount by which it changes a sum.
type staleRead struct {
	access *stores.Access
	change *big.Int
}

// staleSum proposes as causes the stale values that a node read from a store
// while computing a sum, if the latest values would have given the right sum.
func (d *diagnosis) staleSum() (all []claim.Claim) {
	for _, x := range d.requests {
		var reads []staleRead
		for _, a := range d.staleDuring(&x) {
			read, _ := payload.Amount(a.Value)
			if latest, _ := payload.Amount(a.Held.Value); read != nil && latest != nil {
				reads = append(reads, staleRead{a, read.Sub(read, latest)})
			}
		}
		all = append(all, d.accountFor(reads)...)
	}
	return d.leadingToSymptom(all...)
}

// accountFor proposes each stale read that accounts for the wrong sum by itself, and then all of them together if they
// do. Any other read may belong to another request.
func (d *diagnosis) accountFor(reads []staleRead) (all []claim.Claim) {
	var accesses []*stores.Access
	total := new(big.Int)
	for _, r := range reads {
		if r.change.Sign() != 0 {
			all = append(all, staleClaim([]*stores.Access{r.access}, claim.OnSum(r.change)))
			accesses = append(accesses, r.access)
			total.Add(total, r.change)
		}
	}

	if len(accesses) > 1 {
		all = append(all, staleClaim(accesses, claim.OnSum(total)))
	}
	return slices.DeleteFunc(all, func(c claim.Claim) bool { return d.Symptom.Sum.Fit(c.Effect) != claim.Exactly })
}

// staleClaim describes stale reads that have the given effect together.
func staleClaim(reads []*stores.Access, effect claim.Effect) claim.Claim {
	const readsShown = 4
	c := claim.Claim{
		Mechanism: claim.StaleRead,
		Text:      reads[0].StaleText(),
		Events:    []claim.Event{reads[0].Event()},
		Effect:    effect,
	}
	for _, a := range reads[1:] {
		c.Events = append(c.Events, a.Event())
	}

	var others []string
	for _, a := range reads[1:min(len(reads), readsShown)] {
		others = append(others, fmt.Sprintf("%s instead of %s from key %s", report.Clip(cmp.Or(a.Value, "nothing")),
			report.Clip(a.Held.Value), report.Clip(a.Key)))
	}
	if more := len(reads) - readsShown; more > 0 {
		others = append(others, report.Plural(more, "more stale value", "more stale values"))
	}

	if len(others) > 0 {
		c.Text += fmt.Sprintf(". %s also read %s", reads[0].Node, prose.And(others))
	}
	return c
}
