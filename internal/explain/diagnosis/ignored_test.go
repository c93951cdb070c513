package diagnosis

import (
	"encoding/json"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/workload/checker"
	"eddy/workload/history"
)

func TestRejectedCASOfATransactionThatOnlyReadsIsNotQuoted(t *testing.T) {
	appends, reads := json.RawMessage(`[["append",9,6]]`), json.RawMessage(`[["r",4,null]]`)
	h := history.History{
		{Index: 0, Type: history.Invoke, F: "txn", Value: appends, Time: time.Millisecond},
		{Index: 1, Process: 1, Type: history.Invoke, F: "txn", Value: reads, Time: time.Millisecond},
		{Index: 2, Type: history.OK, F: "txn", Value: appends, Time: 9 * time.Millisecond},
		{Index: 3, Process: 1, Type: history.OK, F: "txn", Value: reads, Time: 9 * time.Millisecond},
	}
	w := checker.Witness{Kind: "lost-update", Events: []checker.Event{{Index: 2, Time: 9 * time.Millisecond}}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h,
		`2 send 1 n0 lin-kv {"type":"cas","key":"root","from":null,"to":{"9":[6]},"msg_id":1}`, `2 recv 1 n0 lin-kv`,
		`2 send 2 lin-kv n0 {"type":"error","code":22,"in_reply_to":1}`, `2 recv 2 lin-kv n0`,
		`3 send 3 n0 lin-kv {"type":"cas","key":"root","from":null,"to":{},"msg_id":2}`, `3 recv 3 n0 lin-kv`,
		`3 send 4 lin-kv n0 {"type":"error","code":22,"in_reply_to":2}`, `3 recv 4 lin-kv n0`)
	explained(t, out).claims("ignored rejection", claim.RejectedCAS).blames("n0", `"root"`, `{"9":[6]}`).
		states(`{"9":[6]}`, "0.002 s")
}
