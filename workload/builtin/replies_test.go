package builtin

import (
	"fmt"
	"strings"
	"testing"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// serial returns the history of one client. Each transaction consists of its request, its outcome and its reply.
func serial(t *testing.T, txns ...[3]string) history.History {
	t.Helper()
	var text strings.Builder
	for _, txn := range txns {
		fmt.Fprintf(&text, `{"type":"invoke","process":0,"f":"txn","value":%s}`+"\n", txn[0])
		fmt.Fprintf(&text, `{"type":%q,"process":0,"f":"txn","value":%s}`+"\n", txn[1], txn[2])
	}
	h, err := history.Read(strings.NewReader(text.String()), "history.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	return h
}

var transactional = []struct{ name, write, read string }{{"txn-list-append", "append", "[7]"}, {"txn-rw-register", "w", "7"}}

func TestTransactionsWithoutASuccessfulReadProveNothing(t *testing.T) {
	for _, c := range transactional {
		write, other := fmt.Sprintf(`[[%q,1,7]]`, c.write), fmt.Sprintf(`[[%q,2,7]]`, c.write)
		for outcome, want := range map[string]checker.Verdict{"ok": checker.Valid, "info": checker.Unknown, "fail": checker.Unknown} {
			h := serial(t, [3]string{write, "ok", write}, [3]string{other, "ok", other}, [3]string{`[["r",1,null]]`, outcome, `[["r",1,` + c.read + `]]`})
			r, err := named(t, c.name).Check(h, checker.Options{ConsistencyModels: []string{"strict-serializable"}})
			if err != nil || r.Valid != want || strings.Contains(report.Reasons(r), "no transaction with a read") != (want == checker.Unknown) {
				t.Errorf("%s, a read that ends with %s: %v (%s), error %v", c.name, outcome, r.Valid, report.Reasons(r), err)
			}
		}
	}
}

func TestAlteredTransactionIsOneProtocolViolation(t *testing.T) {
	for _, c := range transactional {
		w, request := named(t, c.name), fmt.Sprintf(`[[%q,1,7]]`, c.write)
		read := [3]string{`[["r",1,null]]`, "ok", `[["r",1,` + c.read + `]]`}
		for _, reply := range []string{fmt.Sprintf(`[[%q,1,[7]]]`, c.write), fmt.Sprintf(`[[%q,2,7]]`, c.write), `[]`} {
			h := serial(t, [3]string{request, "ok", reply}, read, read)
			seen := checker.Options{Problems: []checker.Problem{{Kind: checker.AlteredReply}}}
			for name, check := range map[string]func() (checker.Results, error){
				"Maelstrom's history": func() (checker.Results, error) { return w.Check(h, checker.Options{Strict: true}) },
				"Eddy's history":      func() (checker.Results, error) { return w.Check(w.MarkAltered(h), checker.Options{}) },
				"a run":               func() (checker.Results, error) { return w.Check(h, seen) },
			} {
				r, err := check()
				if err != nil || report.Reasons(r) != "1 protocol violation" || len(r.Witnesses) > 0 || r.Stats.InfoCount != 1 {
					t.Errorf("%s, reply %s, %s: %s, %+v, error %v", c.name, reply, name, report.Reasons(r), r.Stats.Counts, err)
				}
			}
			if h[1].Type != history.OK {
				t.Error("the check has modified the history")
			}
		}
	}
}

func TestStoredTransactionIsNotTakenForAltered(t *testing.T) {
	for _, read := range [][3]string{{`[[":r",1,null]]`, "ok", `[[":r",1,[7]]]`}, {`null`, "ok", `[["r",1,[7]]]`}} {
		h := serial(t, [3]string{`[["append",1,7]]`, "ok", `[["append",1,7]]`}, read)
		if r, err := named(t, "txn-list-append").Check(h, checker.Options{}); err != nil || r.Valid != checker.Valid {
			t.Errorf("%s: got the reasons %q and the error %v, want a valid history", read, report.Reasons(r), err)
		}
	}
}

func TestWriteWithoutItsValueIsAlteredAndAKeyAsAStringIsRemarkedOn(t *testing.T) {
	for _, c := range transactional {
		complete := func(txn string) workload.Completion {
			request := workload.Invocation{F: "txn", Value: fmt.Appendf(nil, `[["r",8,null],[%q,8,7]]`, c.write)}
			body := fmt.Appendf(nil, `{"type":"txn_ok","in_reply_to":1,"txn":%s}`, strings.ReplaceAll(txn, "WRITE", c.write))
			return named(t, c.name).Complete(request, workload.ParseReply(body))
		}
		if done := complete(`[["r",8,null],["WRITE",8]]`); done.Malformed == nil || !done.Malformed.Altered || !strings.Contains(string(done.Error), "operation 2 is ") {
			t.Errorf("%s, a write without its value: %s", c.name, done.Error)
		}
		for _, txn := range []string{`[["r",8],["WRITE",8,7]]`, `[7,[]]`, `null`} {
			if done := complete(txn); done.Malformed == nil || done.Malformed.Altered {
				t.Errorf("%s, %s: got %s, want a malformed reply that does not count as altered",
					c.name, txn, done.Error)
			}
		}
		if done := complete(`[["r","8",null],["WRITE","8",7]]`); done.Type != history.OK || !strings.Contains(done.Remark, `the string "8" for the key 8`) {
			t.Errorf("%s, keys as strings: %v, remark %q", c.name, done.Type, done.Remark)
		}
	}
}
