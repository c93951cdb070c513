package diagnosis

import (
	"slices"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/kafkalogs"
	"eddy/internal/stored/model"
	"eddy/workload/history"
)

// commitsBefore returns the operations that show a committed offset going back: the one that listed the lower offset,
// the one with the higher offset, and the last commit of the lower offset in between, if there is one. A commit is the
// last request of a poll.
func (d *diagnosis) commitsBefore(list, higher operation) []operation {
	offsetIn := func(offsets []byte) string { return string(jsontext.Field(offsets, d.witness.Keys[0])) }
	listed := offsetIn(d.History[list.last].Extra)
	higher.byLast = true
	all := []operation{list, higher}

	commitsListed := func(q *model.Request, body []byte) bool {
		if q.Type != "commit_offsets" || q.Op == nil || listed == "" {
			return false
		}
		isBetween := q.Op.Last > higher.first && q.Sent <= list.end
		return isBetween && offsetIn(jsontext.Field(body, "offsets")) == listed
	}

	d.warn(d.model.Exchanges(commitsListed, func(x *model.Exchange) error {
		lower := *d.operationAt(x.Op.First)
		lower.byLast = true
		all = append(all[:2], lower)
		return nil
	}))
	return all
}

// wrongLogs proposes the first wrong reply in a kafka run as the cause, with
// the events that led to it.
func (d *diagnosis) wrongLogs() []claim.Claim {
	if !hasSends(d.History) {
		return nil
	}

	var anomalies []string
	for _, w := range d.out.Results.Witnesses {
		anomalies = append(anomalies, w.Kind)
	}
	claims := kafkalogs.Claims(d.Recording, anomalies)

	// A poll may lag behind, so one that misses a message explains less than the exit of the node that had the message.
	hasCause := slices.ContainsFunc(claims, func(c claim.Claim) bool { return c.Mechanism != "" })
	if !hasCause && len(d.exitedNode()) > 0 {
		return nil
	}

	if len(claims) > 0 { // The claim may concern a different reply than the first witness does.
		d.Symptom.At = claims[0].Events[len(claims[0].Events)-1].At
	}
	return claims
}

func hasSends(h history.History) bool {
	return slices.ContainsFunc(h, func(op history.Op) bool { return op.F == "send" })
}
