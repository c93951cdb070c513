package explain

import (
	"encoding/json"
	"maps"
	"math/big"
	"slices"

	"eddy/internal/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/stores"
	"eddy/workload/history"
)

// staleValues proposes a stale read of a store during the wrong read of a counter, whatever the form of the value. It
// requires either that the latest values of one field would have given the right sum, or that another final read was
// right, so that the store cannot have lost the adds.
func (d *diagnosis) staleValues() (all []claim.Claim) {
	if d.Run == nil || len(d.requests) == 0 {
		return nil
	}
	sum, stale := d.Symptom.Sum, d.lastStaleReads(&d.requests[0])
	propose := func(a *stores.Access, effect claim.Effect) claim.Claim {
		return claim.Claim{Mechanism: claim.StaleRead, Text: a.StaleText(), Events: []claim.Event{storeReply(a)}, Effect: effect}
	}
	totals := make(map[string]*big.Int) // keyed by field
	for _, a := range stale {
		read, latest := integerFields(a.Value), integerFields(a.Held.Value)
		for _, field := range slices.Sorted(maps.Keys(latest)) {
			change := new(big.Int).Neg(latest[field])
			if read[field] != nil {
				change.Add(change, read[field])
			}
			if totals[field] == nil {
				totals[field] = new(big.Int)
			}
			effect := claim.OnSum(change)
			effect.Total = totals[field].Add(totals[field], change)
			all = append(all, propose(a, effect))
		}
	}
	all = slices.DeleteFunc(all, func(c claim.Claim) bool { return sum.Fit(c.Effect) != claim.Exactly })
	if len(all) == 0 && len(stale) > 0 && slices.ContainsFunc(d.History, func(op history.Op) bool {
		value, ok := integer(op.Value)
		return op.Final && op.Type == history.OK && ok && sum.Possible(value)
	}) {
		c := propose(stale[0], claim.Effect{Sign: sum.Got.Cmp(sum.Acknowledged)})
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
