package explain

import (
	"slices"

	"eddy/testbench/cluster"
	"eddy/testbench/explain/internal/claim"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// This file describes replies that do not repeat the operations of their transaction.

func isAlteredReply(p checker.Problem) bool { return p.Kind == cluster.KindAlteredReply }

// alteredReply proposes a reply that echoed the requested operations incorrectly as the failure itself, if the
// workload's checker allows the anomalies that it found. Nothing connects such a reply with an anomaly, so in other
// runs it is only an [incident].
func (d *diagnosis) alteredReply() []claim.Claim {
	r := &d.out.Results
	i := slices.IndexFunc(r.Problems, isAlteredReply)
	if i < 0 || r.Workload == nil || r.Workload.Verdict() != checker.Valid {
		return nil
	}
	c := claim.Claim{Mechanism: claim.WrongReply, Text: d.explainProblem(&r.Problems[i])}
	if requests := d.about("", []int{d.alteredOperation(&r.Problems[i])}).requests; len(requests) > 0 {
		c.Request = requests[0].name
	}
	return []claim.Claim{c}
}

// alteredOperation returns the index of the operation that the altered reply p ended, or -1.
func (d *diagnosis) alteredOperation(p *checker.Problem) int {
	if d.NodeOf == nil || !isAlteredReply(*p) {
		return -1
	}
	return slices.IndexFunc(d.History, func(op history.Op) bool {
		return op.Type == history.Info && op.F == "txn" && (op.Time-p.First).Abs() <= requestSlack && d.NodeOf(op.Process) == p.Node
	})
}
