package explain

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/payload"
	"eddy/testbench/explain/stores"
	"eddy/workload/history"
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
			accesses, total = append(accesses, r.access), total.Add(total, r.change)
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
	c := claim.Claim{Mechanism: claim.StaleRead, Text: reads[0].StaleText(), Events: []claim.Event{storeReply(reads[0])}, Effect: effect}
	var others []string
	for _, a := range reads[1:min(len(reads), readsShown)] {
		others = append(others, fmt.Sprintf("%s instead of %s from key %s", report.Clip(cmp.Or(a.Value, "nothing")),
			report.Clip(a.Held.Value), report.Clip(a.Key)))
	}
	if more := len(reads) - readsShown; more > 0 {
		others = append(others, report.Plural(more, "more stale value", "more stale values"))
	}
	if len(others) > 0 {
		c.Text += fmt.Sprintf(". %s also read %s", reads[0].Node, listed(others))
	}
	return c
}

// staleValues proposes a stale read of a store during the wrong read of a counter, whatever the form of the value. It
// requires either that the latest values of one field would have given the right sum, or that another final read was
// right, so that the store cannot have lost the adds.
func (d *diagnosis) staleValues() (all []claim.Claim) {
	if d.Run == nil || len(d.requests) == 0 {
		return nil
	}
	sum, stale := d.Symptom.Sum, d.lastStaleReads(&d.requests[0])
	byField := make(map[string][]staleRead)
	for _, a := range stale {
		read, latest := integerFields(a.Value), integerFields(a.Held.Value)
		for field, value := range latest {
			byField[field] = append(byField[field], staleRead{a, new(big.Int).Sub(cmp.Or(read[field], new(big.Int)), value)})
		}
	}
	for _, field := range slices.Sorted(maps.Keys(byField)) {
		all = append(all, d.accountFor(byField[field])...)
	}
	if len(all) == 0 && len(stale) > 0 && slices.ContainsFunc(d.History, func(op history.Op) bool {
		value, ok := integer(op.Value)
		return op.Final && op.Type == history.OK && ok && sum.Possible(value)
	}) {
		c := staleClaim(stale[:1], claim.Effect{Sign: sum.Got.Cmp(sum.Acknowledged)})
		c.Text = "While that read was open, " + c.Text
		all = append(all, c)
	}
	return d.leadingToSymptom(all...)
}

// lastStaleReads returns the stale reads of a node during a request, except those after which it accessed the key again.
func (d *diagnosis) lastStaleReads(x *request) (stale []*stores.Access) {
	err := stores.ReplayUntil(d.Run, x.replied, func(a *stores.Access) {
		if a.Node != x.node || a.At < x.sent {
			return
		}
		stale = slices.DeleteFunc(stale, func(b *stores.Access) bool { return b.Store == a.Store && b.Key == a.Key })
		if a.Stale() {
			stale = append(stale, a)
		}
	})
	if err != nil {
		d.warn(err)
	}
	return stale
}

// integerFields returns the fields of a stored object that are integers. The object may be encoded as a JSON string.
func integerFields(value string) map[string]*big.Int {
	if text, isText := jsontext.Text([]byte(value)); isText {
		value = text
	}
	fields := make(map[string]*big.Int)
	if !json.Valid([]byte(value)) {
		return fields
	}
	for field := jsontext.In([]byte(value)); field.Next(); {
		if n, ok := integer(field.Value); ok && field.Name != nil {
			fields[string(field.Name)] = n
		}
	}
	return fields
}
