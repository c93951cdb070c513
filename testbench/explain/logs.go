package explain

import (
	"slices"

	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/logs"
	"eddy/workload/history"
)

// wrongLogs proposes the first wrong reply of a kafka run, and the events behind it.
func (d *diagnosis) wrongLogs() []claim.Claim {
	if d.Run == nil || !slices.ContainsFunc(d.History, func(op history.Op) bool { return op.F == "send" }) {
		return nil
	}
	var anomalies []string
	for _, w := range d.out.Results.Witnesses {
		anomalies = append(anomalies, w.Kind)
	}
	claims, err := logs.Claims(d.Recording, anomalies)
	if err != nil {
		d.warn(err)
	}
	if len(claims) > 0 { // The reply may be another one than that of the first witness.
		d.Symptom.At = claims[0].Events[len(claims[0].Events)-1].At
	}
	return claims
}
