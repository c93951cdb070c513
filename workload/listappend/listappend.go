// Package listappend defines the txn-list-append workload, whose transactions read lists and append to them. [New]
// returns it.
package listappend

import (
	"eddy/internal/workloadkit/txn"
	"eddy/internal/workloadkit/txn/analysis"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// New returns the txn-list-append workload.
func New() workload.Workload {
	w := txn.New("txn-list-append", "append", txn.Lists)
	w.Checker.Check = check
	w.Checker.OwnFinals = true

	// This challenge comes from Maelstrom's guide, not from Gossip Glomers.
	w.Challenges = []workload.Challenge{{
		Number: "list-append",
		Flags: []string{
			"node-count=5", "concurrency=4n", "time-limit=20", "rate=100", "latency=10",
			"consistency-models=strict-serializable", "nemesis=partition",
		},
	}}
	return w
}

func check(
	h history.History, _ history.Pairing, options checker.Options,
) (checker.WorkloadResults, []checker.Witness, error) {
	return txn.Check(h, analysis.Lists, options)
}
