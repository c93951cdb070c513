package builtin

import (
	"encoding/json"
	"strings"
	"testing"

	"eddy/internal/workloadkit/txn"
	"eddy/workload/checker"
	"eddy/workload/report"
)

func transactionsOf(t *testing.T, workload string, lines ...string) (checker.Results, *txn.Results) {
	t.Helper()
	r := checked(t, workload, checker.Options{Strict: true, Availability: checker.AvailabilityGoal{Total: true}, ConsistencyModels: []string{"read-uncommitted"}}, lines...)
	return r, r.Workload.(*txn.Results)
}

// Jepsen's long-fork test names its transactions "read" and "write" instead of "txn". They must still be accepted.
func TestTransactionIsOneUnderAnyName(t *testing.T) {
	_, w := transactionsOf(t, "txn-rw-register", compactLines([]string{
		`0 0 invoke write [["w",1,1]]`, `1 0 ok write [["w",1,1]]`, `2 1 invoke read [["r",1,null]]`, `3 1 ok read [["r",1,1]]`,
	})...)
	if w.Valid != checker.Valid {
		t.Errorf("got %+v, want a valid result", w)
	}
}

// Two nodes that never replicate their writes satisfy read-uncommitted, which is all that Maelstrom requires in
// challenge 6a. Only the reads after recovery reveal that they never communicated.
func TestNodesThatNeverTalkAreInvalid(t *testing.T) {
	lines := []string{
		`0 0 invoke txn [["w",1,1],["r",2,null]]`, `1 0 ok txn [["w",1,1],["r",2,null]]`,
		`2 1 invoke txn [["w",2,1],["r",1,null]]`, `3 1 ok txn [["w",2,1],["r",1,null]]`,
	}
	lines = compactLines(lines)
	r, w := transactionsOf(t, "txn-rw-register", lines...)
	if r.Valid != checker.Valid || w.ConvergedKeys != nil {
		t.Errorf("without reads after recovery: %v, %+v", r.Valid, w)
	}
	r, w = transactionsOf(t, "txn-rw-register", append(lines, compactLines([]string{
		`10 0 invoke txn [["r",1,null],["r",2,null]]!`, `11 0 ok txn [["r",1,1],["r",2,null]]!`,
		`10 1 invoke txn [["r",1,null],["r",2,null]]!`, `11 1 ok txn [["r",1,null],["r",2,1]]!`,
	})...)...)
	if r.Valid != checker.Invalid || w.DivergedCount != 2 || len(w.AnomalyTypes) != 0 || r.Stats.Count != 2 {
		t.Errorf("%v, %d diverged, %v, %d operations", r.Valid, w.DivergedCount, w.AnomalyTypes, r.Stats.Count)
	}
	if first := r.Witnesses[0]; first.Kind != checker.Diverged || string(first.Value) != "1" || first.Events[0].Did != "1" || first.Events[1].Did != "null" || first.Events[1].Process != 1 {
		t.Errorf("got %+v, want a divergence on key 1, with a read of 1 and a read of null by process 1", first)
	}
}

// An acknowledged write is lost if the key ends up with the value that its transaction had read.
func TestReplacedValueAfterRecoveryIsALostWrite(t *testing.T) {
	lines := compactLines([]string{
		`0 0 invoke txn [["w",1,1]]`, `1 0 ok txn [["w",1,1]]`,
		`2 1 invoke txn [["r",1,null],["w",1,2]]`, `3 1 ok txn [["r",1,1],["w",1,2]]`,
	})
	for final, lost := range map[string]int{"1": 1, "2": 0, "null": 0} {
		r, w := transactionsOf(t, "txn-rw-register", append(lines, compactLines([]string{`10 0 invoke txn [["r",1,null]]!`, `11 0 ok txn [["r",1,` + final + `]]!`})...)...)
		if w.LostWrites != lost || (r.Valid == checker.Valid) != (lost == 0) {
			t.Errorf("finally %s: %v, %d writes lost", final, r.Valid, w.LostWrites)
		}
		if lost > 0 && (w.FailureKind() != "lost-write" || r.Witnesses[0].Note != "key 1 is 1 after recovery, although a transaction had overwritten that value with 2") {
			t.Errorf("got %s with the witness %+v, want a lost-write in which key 1 is 1 again after 2",
				w.FailureKind(), r.Witnesses[0])
		}
	}
}

func TestReadOfOwnLaterWriteIsNoLostWrite(t *testing.T) {
	_, w := transactionsOf(t, "txn-rw-register", compactLines([]string{
		`0 0 invoke txn [["r",1,null],["w",1,1],["w",1,2]]`, `1 0 ok txn [["r",1,2],["w",1,1],["w",1,2]]`,
		`10 0 invoke txn [["r",1,null]]!`, `11 0 ok txn [["r",1,2]]!`,
	})...)
	if w.LostWrites != 0 {
		t.Errorf("%d writes lost", w.LostWrites)
	}
}

// Without strict, the verdict is Maelstrom's, and the report lists the findings that Maelstrom ignores.
func TestWhatMaelstromPassesOverIsToldAndDecidesOnlyStrictly(t *testing.T) {
	diverged := compactLines([]string{
		`0 0 invoke txn [["w",1,1],["r",2,null]]`, `1 0 ok txn [["w",1,1],["r",2,null]]`,
		`2 1 invoke txn [["w",2,1],["r",1,null]]`, `3 1 ok txn [["w",2,1],["r",1,null]]`,
		`10 0 invoke txn [["r",1,null]]!`, `11 0 ok txn [["r",1,1]]!`,
		`10 1 invoke txn [["r",1,null]]!`, `11 1 ok txn [["r",1,null]]!`,
	})
	unwritten := compactLines([]string{
		`0 0 invoke txn [["r",1,null]]`, `1 0 ok txn [["r",1,0]]`, `2 0 invoke txn [["r",1,null],["w",1,1]]`, `3 0 ok txn [["r",1,0],["w",1,1]]`,
		`4 1 invoke txn [["r",1,null]]`, `5 1 ok txn [["r",1,1]]`,
	})
	afterNil := compactLines([]string{
		`0 0 invoke txn [["w",1,1]]`, `1 0 ok txn [["w",1,1]]`, `2 0 invoke txn [["r",1,null],["r",1,null]]`, `3 0 ok txn [["r",1,null],["r",1,1]]`,
	})
	for _, c := range []struct {
		name, model string
		lines       []string
		want        string
	}{
		{"nodes differ", "read-uncommitted", diverged, "nodes disagree on 1 key after recovery"},
		{"a value that nobody wrote", "read-committed", unwritten, "unwritten-read: T1 read 0 from key 1, which no transaction wrote"},
		{"another value after nil", "snapshot-isolation", afterNil, "internal: T1 read key 1 = 1 after it had itself read or written"},
	} {
		// Only a forbidden anomaly fails a run by default. The workload does not promise that nodes converge.
		r := checked(t, "txn-rw-register", checker.Options{ConsistencyModels: []string{c.model}}, c.lines...)
		if want := checker.VerdictOf(c.name == "nodes differ"); r.Verdict() != want || r.Valid != checker.Valid {
			t.Errorf("%s: the verdicts are %v and %v, want %v and valid", c.name, r.Verdict(), r.Valid, want)
		}

		for _, strict := range []bool{false, true} {
			options := checker.Options{ConsistencyModels: []string{c.model}, Strict: strict, Lenient: true}
			r := checked(t, "txn-rw-register", options, c.lines...)
			findings := strings.Join(r.StrictFindings, "; ")
			if strict && (r.Valid != checker.Invalid || findings != "") || !strict && (r.Valid != checker.Valid || !strings.HasPrefix(findings, c.want)) {
				t.Errorf("%s, strict %v: %v, told %q; want %q", c.name, strict, r.Valid, findings, c.want)
			}
		}
	}
}

func TestNodesThatAgreeAfterRecoveryAreValid(t *testing.T) {
	r, w := transactionsOf(t, "txn-rw-register", compactLines([]string{
		`0 0 invoke txn [["w",1,1],["r",2,null]]`, `1 0 ok txn [["w",1,1],["r",2,null]]`,
		`2 1 invoke txn [["w",2,{"a":1,"b":2}]]`, `3 1 ok txn [["w",2,{"a":1,"b":2}]]`,
		`10 0 invoke txn [["r",1,null],["r",2,null]]!`, `11 0 ok txn [["r",1,1],["r",2,{"a":1,"b":2}]]!`,
		`10 1 invoke txn [["r",1,null],["r",2,null]]!`, `11 1 ok txn [["r",1,1],["r",2,{"b":2,"a":1}]]!`,
	})...)
	if r.Valid != checker.Valid || w.ConvergedKeys == nil || *w.ConvergedKeys != 2 || w.DivergedCount != 0 {
		t.Errorf("got %v, %+v, want a valid run with 2 converged keys and none diverged", r.Valid, w)
	}
}

// A key that could not be read has not converged, but the failed read does not count as an operation of the run.
func TestNodeThatDoesNotAnswerAfterRecoveryIsInvalid(t *testing.T) {
	r, w := transactionsOf(t, "txn-rw-register", compactLines([]string{
		`0 0 invoke txn [["w",1,1],["r",2,null]]`, `1 0 ok txn [["w",1,1],["r",2,null]]`,
		`2 1 invoke txn [["w",2,1]]`, `3 1 ok txn [["w",2,1]]`,
		`10 1 invoke txn [["r",1,null]]!`, `11 1 fail txn [["r",1,null]]!`,
	})...)
	if r.Valid != checker.Invalid || w.Unreadable != 1 || r.Availability.Valid != checker.Valid || r.Witnesses[0].Kind != checker.Unreadable {
		t.Errorf("got %v, %+v, want an invalid run with 1 unreadable node as its witness, and valid availability",
			r.Valid, w)
	}
}

func TestTransactionsThatHaveNothingInCommonProveNothing(t *testing.T) {
	for _, workload := range []string{"txn-rw-register", "txn-list-append"} {
		r, w := transactionsOf(t, workload, compactLines([]string{`0 0 invoke txn [["r",1,null]]`, `1 0 ok txn [["r",1,null]]`})...)
		if r.Valid != checker.Unknown || strings.Join(w.AnomalyTypes, " ") != "empty-transaction-graph" {
			t.Errorf("%s: got %v, %v, want the verdict unknown and only empty-transaction-graph",
				workload, r.Valid, w.AnomalyTypes)
		}
	}
}

func TestAnomaliesAreWrittenUnderMaelstromsNames(t *testing.T) {
	r, _ := transactionsOf(t, "txn-rw-register", compactLines([]string{
		`0 0 invoke txn [["w",1,1],["r",2,null],["w",2,1]]`, `5 0 ok txn [["w",1,1],["r",2,2],["w",2,1]]`,
		`0 1 invoke txn [["w",2,2],["r",1,null],["w",1,2]]`, `5 1 ok txn [["w",2,2],["r",1,1],["w",1,2]]`,
	})...)
	out, err := json.Marshal(r.Workload)
	if err != nil || !strings.HasPrefix(string(out), `{"valid?":false,"anomaly-types":["G0"],"anomalies":{"G0":[{"cycle":[{"index":`) ||
		!strings.Contains(string(out), `"not":["read-uncommitted"]`) {
		t.Errorf("got %s, %v, want an invalid result with the cycle of G0, which rules out read-uncommitted", out, err)
	}
	if len(r.Witnesses) != 1 || r.Witnesses[0].Kind != "G0" || len(r.Witnesses[0].Because) != 2 {
		t.Errorf("got %+v, want one witness of G0 with 2 reasons", r.Witnesses)
	}
}

// compactLines takes alternating invocation and completion lines and puts them in history order. Invocations with the
// same time are moved ahead of their completions.
func compactLines(lines []string) []string {
	var starts, ends []string
	var all []string
	flush := func() {
		all = append(append(all, starts...), ends...)
		starts, ends = nil, nil
	}
	for i, line := range lines {
		if strings.Contains(line, " invoke ") {
			if i > 0 && strings.Fields(line)[0] != strings.Fields(lines[i-2])[0] {
				flush()
			}
			starts = append(starts, line)
		} else {
			ends = append(ends, line)
		}
	}
	flush()
	return all
}

// In real-time order, a transaction precedes every transaction that begins after it completes. Unrelated transactions
// in between must therefore not appear in the witness.
func TestWitnessInRealTimeIsTheShortest(t *testing.T) {
	h := compactLines([]string{
		`0 0 invoke txn [["append",1,1]]`, `1 0 ok txn [["append",1,1]]`,
		`2 1 invoke txn [["r",1,null]]`, `3 1 ok txn [["r",1,[1]]]`,
		`4 2 invoke txn [["append",2,1]]`, `5 2 ok txn [["append",2,1]]`,
		`6 2 invoke txn [["append",2,2]]`, `7 2 ok txn [["append",2,2]]`,
		`8 0 invoke txn [["r",1,null]]`, `9 0 ok txn [["r",1,null]]`,
		`10 1 invoke txn [["r",2,null]]`, `11 1 ok txn [["r",2,[1,2]]]`,
	})
	r := checked(t, "txn-list-append", checker.Options{ConsistencyModels: []string{"strict-serializable"}}, h...)
	for _, w := range r.Witnesses {
		if w.Kind == "G-single-item-realtime" {
			if len(w.Because) != 2 || len(w.Events) != 2 {
				t.Errorf("shown are %d transactions for %q; two suffice", len(w.Events), w.Because)
			}
			return
		}
	}
	t.Errorf("%v: no G-single-item-realtime in %+v", r.Valid, r.Witnesses)
}

// The node in this history returns 0 for a key that was never written, as a lookup in a Go map would.
func TestReadOfWhatNobodyWroteIsNamedAndProvesSomething(t *testing.T) {
	h := compactLines([]string{
		`0 0 invoke txn [["r",1,null],["w",1,7]]`, `1 0 ok txn [["r",1,0],["w",1,7]]`,
		`2 1 invoke txn [["r",1,null]]`, `3 1 ok txn [["r",1,0]]`,
	})
	for model, want := range map[string]checker.Verdict{"read-uncommitted": checker.Valid, "strict-serializable": checker.Invalid} {
		r := checked(t, "txn-rw-register", checker.Options{ConsistencyModels: []string{model}}, h...)
		w := r.Workload.(*txn.Results)
		if r.Valid != want {
			t.Errorf("%s: got %v, %v, want the verdict %v", model, r.Valid, w.AnomalyTypes, want)
		}
		if model == "read-uncommitted" && !strings.Contains(strings.Join(w.Warnings(report.Locator{}), " "), "read 0 from key 1, which no transaction wrote") {
			t.Errorf("warnings: %q", w.Warnings(report.Locator{}))
		}
		if model == "strict-serializable" && !strings.Contains(strings.Join(w.AnomalyTypes, " "), "G-single-item-realtime") {
			t.Errorf("%s: got %v, want G-single-item-realtime among the anomalies", model, w.AnomalyTypes)
		}
	}
}
