package txn

import (
	"fmt"
	"testing"

	"eddy/internal/logformat/overload"
	"eddy/workload/history"
)

func TestARejectedFinalReadCountsOnlyIfItsNodeServedNoOther(t *testing.T) {
	failed := func(process int, text string) history.Op {
		return history.Op{Type: history.Fail, Process: process, Value: []byte(`[["r",1,null]]`), Error: fmt.Appendf(nil, `["temporarily-unavailable",%q]`, text)}
	}
	rejection := overload.Cause{Actor: "txn"}.Rejection()
	finals := history.History{
		failed(0, rejection), failed(1, rejection), failed(2, "no leader"), {Type: history.OK, Process: 4, Value: []byte(`[["r",1,7]]`)},
	}
	kept := withoutRedundantRejections(finals, func(process int) string { return fmt.Sprint("n", process%2) })
	if len(kept) != 3 || kept[0].Process != 1 {
		t.Errorf("kept %v", kept)
	}
}
