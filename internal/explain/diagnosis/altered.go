package diagnosis

import (
	"slices"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// This file describes replies that do not repeat the operations of their transaction.

func isAlteredReply(p checker.Problem) bool { return p.Kind == cluster.KindAlteredReply }

// alteredReply proposes a reply that echoed the requested operations incorrectly as the failure itself, if the
// workload's checker allows the anomalies that it found. Nothing connects such a reply with an anomaly, so in other
// runs it is only an [Incident].
func (d *diagnosis) alteredReply() []claim.Claim {
	r := &d.out.Results
	i := slices.IndexFunc(r.Problems, isAlteredReply)
	if i < 0 || r.Workload == nil || r.Workload.Verdict() != checker.Valid {
		return nil
	}

	p := &r.Problems[i]
	c := claim.Claim{Mechanism: claim.WrongReply, Text: d.explainProblem(p)}
	for _, op := range d.ops {
		isUnknownTxn := op.outcome == history.Info && op.f == "txn"
		if isUnknownTxn && op.node == p.Node && (op.end-p.First).Abs() <= replySlack {
			c.Request = d.requestName(op)
			break
		}
	}
	return []claim.Claim{c}
}

// replySlack is the longest time between the report of a reply and the end of its operation.
const replySlack = 2 * time.Millisecond
