package explain

import (
	"encoding/json"
	"fmt"
	"slices"

	"eddy/internal/text/jsontext"
	"eddy/testbench/cluster"
	"eddy/testbench/explain/internal/claim"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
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

// foreignWrite returns a sentence if an altered reply lists a write that was requested by exactly one transaction, and
// not by its own. Otherwise it returns "".
func (d *diagnosis) foreignWrite(p *checker.Problem) (text string) {
	end := d.alteredOperation(p)
	pairs, err := d.History.Pair()
	if end < 0 || err != nil || !json.Valid([]byte(p.Line)) { // A long reply has been shortened.
		return ""
	}
	begin, _ := pairs.Of(end)
	eachWrite(&history.Op{F: "txn", Value: jsontext.Field([]byte(p.Line), "txn")}, func(key, value json.RawMessage) {
		writers := d.writersOf(key, value, end)
		if text != "" || len(writers) != 1 || writers[0] == begin {
			return
		}
		other := &d.History[writers[0]]
		text = fmt.Sprintf(" The write of %s to key %s belongs to another transaction, which was sent to %s at %s.",
			value, key, d.NodeOf(other.Process), report.Seconds(other.Time, d.History[begin].Time))
		if done, ended := pairs.Of(writers[0]); !ended || done > begin {
			text += " Both were open at the same time."
		}
	})
	return text
}

// writersOf returns the indices of the invocations before the index end that write a value to a key.
func (d *diagnosis) writersOf(key, value json.RawMessage, end int) (all []int) {
	for i := range d.History[:end] {
		if op := &d.History[i]; op.Type == history.Invoke {
			eachWrite(op, func(k, v json.RawMessage) {
				if string(k) == string(key) && string(v) == string(value) {
					all = append(all, i)
				}
			})
		}
	}
	return all
}
