package diagnosis

import (
	"slices"

	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/logs"
	"eddy/workload/history"
)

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
	claims := logs.Claims(d.Recording, anomalies)
	// A poll may lag behind, so one that misses a message says less than the exit of the node that had the message.
	if !slices.ContainsFunc(claims, func(c claim.Claim) bool { return c.Mechanism != "" }) && len(d.exitedNode()) > 0 {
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
