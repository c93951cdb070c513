package testbench

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
)

// nodeFailures are things that go wrong in a node, each with a part of the text that reports it.
var nodeFailures = map[string]func(n *fakeNode){
	"exited during the run":  func(n *fakeNode) { n.run.Exited(n.id, "exit status 2", nil) },
	"that is not a message":  func(n *fakeNode) { n.run.FromNode(n.id, []byte("hello")) },
	"the run was stopped at": func(n *fakeNode) { n.send(n.id, `"type":"again"`) },
}

// expectOnlyAFinding runs nodes that suffer each failure on a request for which isEddys is true.
func expectOnlyAFinding(t *testing.T, o Options, serve func(*fakeNode, string, body) bool, isEddys func(n *fakeNode) bool) {
	t.Helper()
	for text, fail := range nodeFailures {
		run := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			if isEddys(n) {
				fail(n)
				return true
			}
			return serve(n, src, b)
		})
		if r := run.check(t, o).Results; r.Valid != checker.Valid || !strings.Contains(strings.Join(r.StrictFindings, " "), text) {
			t.Errorf("%s: verdict %v, problems %+v, findings %q", text, r.Valid, r.Problems, r.StrictFindings)
		}
		if r := run.check(t, o).Results; text == "exited during the run" && (len(r.LaterProblems) != 1 || r.LaterProblems[0].Kind != checker.Exit) {
			t.Errorf("the results keep the exit as %+v", r.LaterProblems)
		}
		strict := o
		strict.Strict = true
		if r := run.check(t, strict).Results; r.Valid != checker.Invalid || len(r.Problems) == 0 || r.LaterProblems != nil {
			t.Errorf("%s, with Strict: verdict %v, problems %+v", text, r.Valid, r.Problems)
		}
	}
}

func failsOnN1AfterAWhile(n *fakeNode, now time.Duration) bool {
	return n.id == "n1" && now > 3*time.Second
}

func TestMishapDuringTheProgressCheckIsAFinding(t *testing.T) {
	expectOnlyAFinding(t, idOptions(), idsUnless(failsOnN1AfterAWhile), func(n *fakeNode) bool { return n.run.Probing() })
}

func registerOptions() Options {
	o := smallOptions()
	o.Workload, o.NodeCount, o.Concurrency, o.TimeLimit = "txn-rw-register", 1, "1", 5*time.Second
	return o
}

// serveRegisters returns a handler that runs the transactions of a single node.
func serveRegisters() func(*fakeNode, string, body) bool {
	store := make(map[any]any)
	return func(n *fakeNode, src string, b body) bool {
		if b.Type == "init" {
			clear(store)
			return false
		}
		for i, op := range b.Txn {
			if op[0] == "w" {
				store[op[1]] = op[2]
			}
			b.Txn[i][2] = store[op[1]]
		}
		txn, _ := json.Marshal(b.Txn)
		n.reply(src, b, `"type":"txn_ok","txn":`+string(txn))
		return true
	}
}

func TestMishapDuringEddysOwnFinalReadsIsAFinding(t *testing.T) {
	expectOnlyAFinding(t, registerOptions(), serveRegisters(), func(n *fakeNode) bool { return n.run.phase == phaseFinal })
}

func TestExitInTheRecoveryOfTransactionsIsAFindingUnlessItFollowsTheLastOperation(t *testing.T) {
	o := registerOptions()
	for delay, want := range map[time.Duration]checker.Verdict{100 * time.Millisecond: checker.Invalid, 5 * time.Second: checker.Valid} {
		r := simulateWith(t, o, serveRegisters(), func(c *Runner, clock *virtualClock) {
			clock.At(o.TimeLimit+delay, func() { c.Exited("n0", "exit status 2", nil) })
		}).check(t, o).Results
		if found := strings.Contains(strings.Join(r.StrictFindings, " "), "n0 exited"); r.Valid != want || found != (want == checker.Valid) {
			t.Errorf("after %v: verdict %v, findings %q", delay, r.Valid, r.StrictFindings)
		}
	}
}

func TestExitJustAfterTheLastOperationDecidesTheVerdict(t *testing.T) {
	o := idOptions()
	run := simulateWith(t, o, idsUnless(failsOnN1AfterAWhile), func(c *Runner, clock *virtualClock) {
		clock.At(o.TimeLimit+100*time.Millisecond, func() { c.Exited("n1", "exit status 2", nil) })
	})
	if r := run.check(t, o).Results; !run.probed || r.Valid != checker.Invalid || len(r.Problems) != 1 || r.Problems[0].Kind != checker.Exit {
		t.Errorf("verdict %v, problems %+v", r.Valid, r.Problems)
	}
}
