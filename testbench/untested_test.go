package testbench

import (
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/partitions"
	"eddy/workload/checker"
	"eddy/workload/history"
)

func neverFails(*fakeNode, time.Duration) bool { return false }

func TestMembershipChangesAreOfferedToEveryNode(t *testing.T) {
	for _, leader := range []string{"", "n0", "n1", "n2"} {
		o := smallOptions()
		o.Nemesis, o.NemesisInterval = []string{"membership"}, 100*time.Millisecond
		out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			switch {
			case !strings.HasSuffix(b.Type, "_member"):
				return false
			case n.id == leader:
				n.reply(src, b, `"type":"`+b.Type+`_ok"`)
			default:
				n.reply(src, b, unavailable)
			}
			return true
		}).check(t, o)
		if warned := len(starting(out.Untested, "No node confirmed a remove_member")) == 1; warned != (leader == "") {
			t.Errorf("with the leader %q: %q", leader, out.Untested)
		}
		for _, op := range out.History {
			if leader != "" && strings.Contains(string(op.Value), "unavailable") {
				t.Errorf("%s would have made the change: %s %s", leader, op.F, op.Value)
			}
		}
	}
}

func TestKillsThatBlockEveryClientAreReportedUnlessTheyResetConnections(t *testing.T) {
	o := withActions(t, idOptions(), "1s kill n0; 1.5s restart n0")
	o.NodeCount, o.Concurrency, o.TimeLimit = 1, "2", 5*time.Second
	// The clients wait for five seconds, but only four seconds of the time limit remain after the kill.
	if out := simulate(t, o, idsUnless(neverFails)).check(t, o); len(starting(out.Untested, "For 3.8")) != 1 {
		t.Errorf("with a power cut: %q", out.Untested)
	}
	o.KillProcess = true
	out := simulate(t, o, idsUnless(neverFails)).check(t, o)
	resets := 0
	for _, op := range out.History {
		if op.Process != history.Nemesis && op.Type == history.Info {
			if resets++; string(op.Error) != `"connection-reset"` || op.Time < time.Second || op.Time > 1550*time.Millisecond { // A restart takes 50 ms.
				t.Errorf("an operation ended at %v with %s", op.Time, op.Error)
			}
		}
	}
	if resets == 0 || out.Results.Stats.OKCount < 70 || len(out.Untested) > 0 {
		t.Errorf("with KillProcess: %d resets, %+v, %q", resets, out.Results.Stats.Counts, out.Untested)
	}
}

func TestUnsupportedOperationsCanBeSkipped(t *testing.T) {
	o := smallOptions()
	o.Workload, o.NodeCount, o.Concurrency, o.Rate = "lin-kv", 1, "2", 100
	alwaysEmpty := func(n *fakeNode, src string, b body) bool {
		replies := map[string]string{"read": `"type":"read_ok","value":null`, "write": `"type":"write_ok"`, "cas": `"type":"error","code":10`}
		if replies[b.Type] != "" {
			n.reply(src, b, replies[b.Type])
		}
		return replies[b.Type] != ""
	}
	out := simulate(t, o, alwaysEmpty).check(t, o)
	if out.Results.Valid != checker.Invalid || len(out.Untested) != 1 || !strings.HasSuffix(out.Untested[0], "add --skip-operations cas.") {
		t.Errorf("with cas: %v, %q", out.Results.Valid, out.Untested)
	}
	o.SkipOperations = []string{"cas"}
	out = simulate(t, o, alwaysEmpty).check(t, o)
	if stats := out.Results.Stats; out.Results.Valid != checker.Valid || len(stats.ByF) != 2 || len(starting(out.Untested, "The run does not test cas")) != 1 {
		t.Errorf("without cas: %v, %+v, %q", out.Results.Valid, stats, out.Untested)
	}
	for _, skipped := range [][]string{{"swap"}, {"read", "write", "cas"}} {
		if o.SkipOperations = skipped; o.Validate() == nil {
			t.Errorf("skipping %q is accepted", skipped)
		}
	}
}

func TestActionsAfterTheLastOperationTakeEffect(t *testing.T) {
	o := withActions(t, idOptions(), "8s kill n0; 9s restart n0; 11s kill n1")
	o.Rate = 0.001
	run := simulate(t, o, idsUnless(neverFails))
	if out := run.check(t, o); run.nodes[0].restarts != 1 || len(out.Untested) != 1 || !strings.Contains(out.Untested[0], "kill n1") {
		t.Errorf("n0 restarted %d times; not tested: %q", run.nodes[0].restarts, out.Untested)
	}
}

func TestLongerRunIsSuggestedOnlyIfEveryCasGuessedWrong(t *testing.T) {
	for reply, suggested := range map[string]bool{`"type":"error","code":22`: true, unavailable: false} {
		o := smallOptions()
		o.Workload, o.Concurrency, o.Rate, o.TimeLimit = "lin-kv", "2n", 10, 2*time.Second
		o.SkipOperations = []string{"read"}
		out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			switch b.Type {
			case "cas":
				n.reply(src, b, reply)
			case "write":
				n.reply(src, b, `"type":"write_ok"`)
			}
			return b.Type != "init"
		}).check(t, o)
		warned := len(starting(out.Meta.Warnings, "Maelstrom requires a successful cas")) == 1
		if out.Results.Valid != checker.Invalid || warned != suggested {
			t.Errorf("%s: verdict %v, warnings %q", reply, out.Results.Valid, out.Meta.Warnings)
		}
	}
}

func TestPartitionMustLastAndEitherLoseMessagesOrSeparateNodesThatNeedNone(t *testing.T) {
	const hardly = "The run hardly tests --nemesis partition, which cut links for only 100ms of 10s. Try another --seed."
	chatty := func(n *fakeNode, src string, b body) bool {
		if b.Type == "generate" && n.id == "n1" {
			n.send("n2", `"type":"hello"`)
		}
		return idsUnless(neverFails)(n, src, b)
	}
	for _, c := range []struct {
		workload, actions, concurrency string
		on                             func(*fakeNode, string, body) bool
		want                           string
	}{
		{"unique-ids", "2s cut n0 n1,n2", "1n", idsUnless(neverFails), ""},
		{"unique-ids", "2s cut n0 n1,n2", "1", idsUnless(neverFails), partitions.Idle},
		{"unique-ids", "2s cut n0 n1", "1n", idsUnless(failsOnN1AfterAWhile), ""},
		{"unique-ids", "4s cut n0 n1", "1n", idsUnless(failsOnN1AfterAWhile), partitions.Idle},
		{"unique-ids", "2s cut n0 n1,n2", "1n", chatty, partitions.Idle},
		{"unique-ids", "9.9s cut n0 n1,n2", "1n", idsUnless(neverFails), hardly},
		{"broadcast", "2s cut n0 n1,n2", "1n", nil, ""},
		{"broadcast", "9.9s cut n0 n1,n2", "1n", nil, strings.Replace(hardly, "100ms", "94ms", 1)}, // The operations began earlier.
	} {
		o := withActions(t, idOptions(), c.actions)
		o.Workload, o.Concurrency, o.Rate, o.LatencyMs = c.workload, c.concurrency, 200, 0
		run := simulate(t, o, c.on)
		if got := untestedPartitions(&o, &run.Run); got != c.want {
			t.Errorf("%s, %s, --concurrency %s: got %q, want %q", c.workload, c.actions, c.concurrency, got, c.want)
		}
	}
}
