package diagnosis

import (
	"encoding/json"
	"fmt"

	"eddy/internal/explain/claim"
	"eddy/workload/history"
	"eddy/workload/report"
)

// microOp is a step of a transaction: its function, its key and its value, each as JSON.
type microOp struct{ f, key, value string }

// microOpsOf returns the steps of a transaction, or nil if the value is not a transaction.
func microOpsOf(value []byte) (all []microOp) {
	var steps [][3]json.RawMessage
	if json.Unmarshal(value, &steps) != nil {
		return nil
	}
	for _, step := range steps {
		all = append(all, microOp{string(step[0]), history.Canonical(step[1]), history.Canonical(step[2])})
	}
	return all
}

// missingNull proposes that a node does not return null for a key without a value. The witness must have read a value
// that no transaction had sent for that key. Either that value is 0, or no transaction had sent any value for the key.
func (d *diagnosis) missingNull() claim.Claim {
	w := d.witness
	if w.Kind != "unwritten-read" || len(w.Events) == 0 {
		return claim.Claim{}
	}

	reader := w.Events[0]
	written := make(map[string]map[string]bool) // by key and value
	for _, op := range d.History {
		if op.Type != history.Invoke || op.Time > reader.Answered {
			continue
		}
		for _, m := range microOpsOf(op.Value) {
			if m.f == `"r"` {
				continue
			}
			if written[m.key] == nil {
				written[m.key] = make(map[string]bool)
			}
			written[m.key][m.value] = true
		}
	}

	for _, m := range microOpsOf([]byte(reader.Did)) {
		// An empty list is the value of a key without appends, so only registers need null.
		isList := len(m.value) > 0 && m.value[0] == '['
		switch {
		case m.f != `"r"` || m.value == "null" || isList || written[m.key][m.value]:
		case m.value == "0":
			return wrongReply(" A key without a value must read as null, not as 0." +
				" Eddy infers that the node returned the zero value of a missing entry.")
		case written[m.key] == nil:
			return wrongReply(fmt.Sprintf(" No transaction had written key %s by then,"+
				" and a key without a value must read as null, not as %s.", report.Clip(m.key), report.Clip(m.value)))
		}
	}
	return claim.Claim{}
}
