// Package rwregister defines the txn-rw-register workload, whose transactions read and write keys. [New] returns it.
package rwregister

import (
	"encoding/json"

	"eddy/internal/workloadkit/txn"
	"eddy/internal/workloadkit/txn/analysis"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// New returns the txn-rw-register workload. In the final phase, every worker reads every key. Maelstrom has no such
// phase, and so accepts nodes that never replicate a write.
func New() workload.Workload {
	w := txn.New("txn-rw-register", "w", txn.Registers)
	w.Final = txn.ReadEveryKey
	w.Checker.Check = check
	w.Checker.OwnFinals = true

	w.Challenges = []workload.Challenge{
		{
			Number: "6a",
			Flags: []string{
				"node-count=1", "concurrency=2n", "time-limit=20", "rate=1000",
				"consistency-models=read-uncommitted", "availability=total",
			},
		},
		{
			Number: "6b",
			Flags: []string{
				"node-count=2", "concurrency=2n", "time-limit=20", "rate=1000",
				"consistency-models=read-uncommitted", "availability=total", "nemesis=partition",
			},
		},
		{
			Number: "6c",
			Flags: []string{
				"node-count=2", "concurrency=2n", "time-limit=20", "rate=1000",
				"consistency-models=read-committed", "availability=total", "nemesis=partition",
			},
		},
	}
	return w
}

func check(
	h history.History, _ history.Pairing, options checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	t, witnesses, err := txn.Check(h, analysis.Registers, options)
	if err != nil {
		return nil, nil, err
	}

	// Maelstrom includes these fields even if they are empty.
	if t.AnomalyTypes == nil {
		t.AnomalyTypes = []string{}
		t.Anomalies = json.RawMessage("null")
	}
	return t, witnesses, nil
}
