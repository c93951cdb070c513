package report_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/overload"
	"eddy/workload"
	"eddy/workload/broadcast"
	"eddy/workload/checker"
	"eddy/workload/counter"
	"eddy/workload/history"
	"eddy/workload/report"
)

// rejectedRun returns the report, on one line, of a history in which process i, on node i mod 2, is rejected at i+1
// seconds for the ith cause. The report is made from stored results.
func rejectedRun(t *testing.T, w workload.Workload, f string, h history.History, meta report.Meta, causes ...overload.Cause) string {
	t.Helper()
	for i, cause := range causes {
		inv, at := workload.Invocation{F: f, Value: json.RawMessage(fmt.Sprint(i))}, time.Duration(i+1)*time.Second
		done := w.Complete(inv, workload.ParseReply(fmt.Appendf(nil, `{"type":"error","code":11,"text":%q}`, cause.Rejection())))
		h = append(h, history.Op{Index: len(h), Time: at, Type: history.Invoke, Process: i, F: f, Value: inv.Value},
			history.Op{Index: len(h) + 1, Time: at, Type: done.Type, Process: i, F: f, Value: done.Value, Error: done.Error})
	}
	r, err := w.Checker.Results(w.Name, h, checker.Options{NodeOf: func(process int) string { return fmt.Sprint("n", process%2) }})
	if err != nil {
		t.Fatal(err)
	}
	stored, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	if r, err = w.Decode(stored); err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := report.Terminal(&text, r, meta); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

func TestAReportBeginsWithTheOverload(t *testing.T) {
	busy, slow := overload.Cause{Actor: "gossip"}, overload.Cause{Type: "add"}
	fault := history.History{{Type: history.Info, Process: history.Nemesis, F: "start-partition"}}
	waited := report.Meta{Actors: []string{overload.WaitPrefix + "for 2s on n1."}}
	for _, c := range []struct{ got, want string }{
		{rejectedRun(t, broadcast.New(), "broadcast", fault, waited, busy, busy, busy),
			"OVERLOADED: 3 requests were rejected with error 11 between 1.000 s and 3.000 s. 2 by n0, 1 by n1: its actor gossip is busy. " +
				"Remedy: " + busy.Remedy() + ". INVALID"},
		{rejectedRun(t, counter.G(), "add", fault, report.Meta{}, slow),
			"OVERLOADED: 1 request was rejected with error 11 at 1.000 s. A rejected request has no effect, but this workload counts its " +
				"outcome as unknown. 1 by n0: its requests of type add are taking too long. Remedy: " + slow.Remedy() + ". Faults had been injected by then."},
		{rejectedRun(t, broadcast.New(), "broadcast", nil, report.Meta{}, slow, busy, busy),
			"OVERLOADED: 3 requests were rejected with error 11 between 1.000 s and 3.000 s. 1 by n1, 1 by n0: its actor gossip is busy. " +
				"Remedy: " + busy.Remedy() + ". 1 by n0: its requests of type add are taking too long. Remedy:"},
		{rejectedRun(t, broadcast.New(), "broadcast", nil, waited), "OVERLOADED: input waited for 2s on n1. UNKNOWN"},
		{rejectedRun(t, broadcast.New(), "broadcast", nil, report.Meta{}), "UNKNOWN"},
	} {
		if !strings.HasPrefix(c.got, c.want) || strings.Contains(c.got, "What the actors did") {
			t.Errorf(" got %s\nwant %s", c.got, c.want)
		}
	}
}
