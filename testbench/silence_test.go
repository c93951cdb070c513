package testbench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/cluster/action"
	"eddy/workload/checker"
)

// deafAfter returns a handler that makes each of the given nodes stop responding after the given number of requests.
func deafAfter(requests int, nodes ...string) func(n *fakeNode, src string, b body) bool {
	seen := make(map[string]int)
	return func(n *fakeNode, src string, b body) bool {
		if b.Type == "init" || b.Type == "topology" || len(nodes) > 0 && !strings.Contains(strings.Join(nodes, " "), n.id) {
			return false
		}
		seen[n.id]++
		return seen[n.id] > requests
	}
}

func TestNodeThatStopsAnsweringInvalidatesTheRun(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 20 * time.Second
	out := simulate(t, o, deafAfter(5, "n1")).check(t, o)
	if out.Results.Valid != checker.Invalid || len(out.Results.Problems) != 1 {
		t.Fatalf("verdict %v, problems %+v", out.Results.Valid, out.Results.Problems)
	}
	p := out.Results.Problems[0]
	if p.Node != "n1" || p.Kind != cluster.KindSilence || !strings.HasPrefix(p.Text, "stopped replying to clients at 0.") ||
		!strings.Contains(p.Text, ", the first of type ") || !strings.HasSuffix(p.Text, "although no fault was active at the end.") {
		t.Errorf("problem %+v", p)
	}
	if !slices.Equal(out.Run.Hang.Nodes, []string{"n1"}) {
		t.Errorf("the nodes with unanswered requests are %v", out.Run.Hang.Nodes)
	}
}

func TestIgnoredTypeOfRequestIsNotCalledAStop(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 60 * time.Second
	out := simulate(t, o, func(n *fakeNode, _ string, b body) bool { return b.Type == "read" }).check(t, o)
	if len(out.Results.Problems) == 0 {
		t.Fatalf("verdict %v without a problem", out.Results.Valid)
	}
	for _, p := range out.Results.Problems {
		if !strings.HasPrefix(p.Text, "never replied to a request of type read: ") {
			t.Errorf("problem %+v", p)
		}
	}
}

func TestIgnoredTypeIsCountedFromItsFirstUnansweredRequest(t *testing.T) {
	for served, phrase := range map[int]string{0: "never replied to a request", 1: "stopped replying to requests"} {
		o := smallOptions()
		o.TimeLimit = 60 * time.Second
		var reads []time.Duration
		var repliedLater bool
		out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			if n.id != "n1" || src[0] != 'c' {
				return false
			}
			if b.Type == "read" {
				reads = append(reads, n.run.clock.Now())
			}
			repliedLater = repliedLater || b.Type != "read" && len(reads) > served
			return b.Type == "read" && len(reads) > served
		}).check(t, o)
		if len(out.Results.Problems) != 1 || !repliedLater {
			t.Fatalf("problems %+v, later replies: %v", out.Results.Problems, repliedLater)
		}
		want := fmt.Sprintf("%s of type read: from %.3f s on, %d such requests ", phrase, reads[served].Seconds(), len(reads)-served)
		if got := out.Results.Problems[0].Text; !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestMoreClientsAreNotAdvisedIfRequestsHang(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 8 * time.Second
	warnings := strings.Join(simulate(t, o, deafAfter(5)).check(t, o).Run.Warnings, " ")
	if !strings.Contains(warnings, "every client was waiting") || strings.Contains(warnings, "Increase --concurrency") {
		t.Errorf("got %q, want a warning that every client was waiting, without the advice to increase --concurrency",
			warnings)
	}
}

func TestMoreClientsAreAdvisedUnlessRequestsTimeOut(t *testing.T) {
	const advice = "Increase --concurrency to sustain the rate."
	type handler = func(n *fakeNode, src string, b body)
	serve := (*fakeNode).handle
	giveUp := func(n *fakeNode, src string, b body) { n.reply(src, b, `"type":"error","code":0`) }

	// slowly returns nodes that respond to the requests of clients after a second.
	slowly := func(respond handler) func(*fakeNode, string, body) bool {
		return func(n *fakeNode, src string, b body) bool {
			if b.Type != "broadcast" && b.Type != "read" {
				return false
			}
			n.run.clock.At(n.run.clock.Now()+time.Second, func() { respond(n, src, b) })
			return true
		}
	}

	for _, c := range []struct {
		name, actions string
		nodes         func(*fakeNode, string, body) bool
		want          string // the end of the warning
	}{
		{"slow replies", "", slowly(serve), "reply. " + advice},
		{"slow replies and one timeout", "1.5s pause n0; 8s resume n0", slowly(serve), "reply. " + advice},
		{"timeouts during a fault", "1s pause n0,n1,n2; 12s resume n0,n1,n2", nil, "for 6 requests that timed out."},
		{"timeouts in the nodes", "", slowly(giveUp), "for 45 requests that timed out."},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := smallOptions()
			o.TimeLimit = 15 * time.Second
			var err error
			o.Actions, err = action.Parse(c.actions)
			if err != nil {
				t.Fatal(err)
			}

			warnings := simulate(t, o, c.nodes).Warnings
			i := slices.IndexFunc(warnings, func(w string) bool { return strings.HasPrefix(w, "The run reached") })
			if i < 0 {
				t.Fatalf("the warnings are %q, want one about the rate", warnings)
			}
			if !strings.HasSuffix(warnings[i], c.want) {
				t.Errorf("the warning is %q, want it to end with %q", warnings[i], c.want)
			}
		})
	}
}

func TestSilenceBeginsAfterTheLastReply(t *testing.T) {
	o := smallOptions()
	o.TimeLimit, o.Concurrency = 30*time.Second, "2n"
	dropped := false
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if n.id != "n1" || src[0] != 'c' || b.Type == "init" || b.Type == "topology" {
			return false
		}
		first := !dropped // The node ignores one request early, and all of them from 3 s on.
		dropped = true
		return first || n.run.clock.Now() > 3*time.Second
	}).check(t, o)
	if len(out.Results.Problems) != 1 {
		t.Fatalf("problems %+v", out.Results.Problems)
	}
	if p := out.Results.Problems[0]; p.First < 2*time.Second || p.First > 3*time.Second || !strings.HasPrefix(p.Text, "stopped replying to clients at 2.") {
		t.Errorf("problem %+v", p)
	}
}

func TestClusterThatAnswersNothingEndsTheRunEarlyAndIsInvalid(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 600 * time.Second
	out := simulate(t, o, deafAfter(7)).check(t, o)
	if out.Results.Valid != checker.Invalid || len(out.Results.Problems) != 1 || len(out.Results.Problems[0].Others) != 2 {
		t.Fatalf("verdict %v, problems %+v", out.Results.Valid, out.Results.Problems)
	}
	if out.Run.Elapsed > 20*time.Second || len(starting(out.Meta.Warnings, "The run ended early, after 1")) != 1 {
		t.Errorf("it took %v; warnings %q", out.Run.Elapsed, out.Meta.Warnings)
	}
}

// The run ends early because a user who is debugging has to wait for every run.
func TestARunEndsWithItsLastNode(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 20 * time.Second
	asked := make(map[string]int)
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if asked[n.id]++; asked[n.id] == 5 {
			n.run.Exited(n.id, "exit status 2", []string{"panic: out of luck"})
		}
		return asked[n.id] >= 5
	}).check(t, o)
	if out.Results.Valid != checker.Invalid || out.Run.Elapsed > 3*time.Second || len(starting(out.Meta.Warnings, "The run ended early")) != 1 {
		t.Errorf("verdict %v after %v; warnings %q", out.Results.Valid, out.Run.Elapsed, out.Meta.Warnings)
	}
}

// Silence during a fault is left to the checker, because a node may have to wait for its peers.
func TestSilenceDuringFaultsIsNoFinding(t *testing.T) {
	o := smallOptions()
	o.TimeLimit, o.Nemesis, o.NemesisInterval = 20*time.Second, []string{"partition"}, 100*time.Second
	var run *fakeNode
	on := func(n *fakeNode, src string, b body) bool {
		run = n
		return n.run.phase == phaseMain && n.id == "n1" && b.Type != "flood"
	}
	out := simulate(t, o, on).check(t, o)
	if run == nil || len(out.Results.Problems) != 0 {
		t.Errorf("problems %+v", out.Results.Problems)
	}
}

func TestNodeThatAnswersEverySecondRequestIsNotSilent(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 20 * time.Second
	asked := make(map[string]int)
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		asked[n.id]++
		return b.Type == "read" && asked[n.id]%2 == 0
	}).check(t, o)
	if len(out.Results.Problems) != 0 {
		t.Errorf("problems %+v", out.Results.Problems)
	}
	const missing = "requests were never answered although no fault was active; the first was read c"
	if found := out.Results.StrictFindings; len(found) != 1 || !strings.Contains(found[0], missing) {
		t.Errorf("findings %q", found)
	}
	o.Strict = true
	if strict := Check(o, out.Run, out.Meta); strict.Results.Valid != checker.Invalid || len(strict.Results.Problems) != 1 || !strings.Contains(strict.Results.Problems[0].Text, missing) {
		t.Errorf("strictly: %v, %+v", strict.Results.Valid, strict.Results.Problems)
	}
}

// linKVOptions returns the options of a run whose clients time out after a second, and that has no final reads.
func linKVOptions() Options {
	o := smallOptions()
	o.Workload, o.Concurrency, o.Rate, o.LatencyMs, o.TimeLimit = "lin-kv", "2n", 100, 0, 20*time.Second
	return o
}

const noSuchKey = `"type":"error","code":20`

func silentNodes(problems []checker.Problem) string {
	var nodes []string
	for _, p := range problems {
		if p.Kind == cluster.KindSilence {
			nodes = append(append(nodes, p.Node), p.Others...)
		}
	}
	return strings.Join(nodes, " ")
}

func TestReplyCountsForTheNodeThatReceivedTheRequest(t *testing.T) {
	for _, c := range []struct{ replier, deaf string }{{"n0", ""}, {"n0", "n1"}, {"n0", "n0"}, {"lin-kv", ""}} {
		out := simulate(t, linKVOptions(), func(n *fakeNode, src string, b body) bool {
			switch now := n.run.clock.Now(); {
			case b.Type == "init":
				return false
			case now < 4*time.Second, now > 8*time.Second && n.id == c.deaf:
			case c.replier == "lin-kv":
				n.run.FromNode(n.id, fmt.Appendf(nil, `{"src":%q,"dest":"lin-kv","body":{"type":"read","key":1,"msg_id":%d}}`, src, b.MsgID))
			default:
				leader := fakeNode{run: n.run, id: c.replier}
				leader.reply(src, b, noSuchKey)
			}
			return true
		})
		if silentNodes(out.Problems) != c.deaf {
			t.Errorf("%+v: problems %+v", c, out.Problems)
		}
		if isAbout(out.Tolerated, cluster.AboutForeignReply) != (c.replier == "n0") || strings.Contains(fmt.Sprint(out.Warnings), "ignores") {
			t.Errorf("%+v: warnings %q", c, out.Warnings)
		}
	}
}

func TestSilenceFailsARunOnlyIfTheNodeHadTimeToRecover(t *testing.T) {
	for _, c := range []struct {
		from, until time.Duration // when n1 ignores requests
		silent      string
	}{
		{12 * time.Second, 20600 * time.Millisecond, ""},
		{12 * time.Second, 26 * time.Second, ""},
		{12 * time.Second, time.Hour, "n1"},
		{2 * time.Second, 26 * time.Second, "n1"}, // The silence began long before the fault.
	} {
		o := linKVOptions()
		var err error
		o.Actions, err = action.Parse("12s cut n1 n0,n2; 18.6s heal")
		if err != nil {
			t.Fatal(err)
		}
		out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
			if b.Type == "init" {
				return false
			}
			if now := n.run.clock.Now(); n.id != "n1" || now < c.from || now > c.until {
				n.reply(src, b, noSuchKey)
			}
			return true
		}).check(t, o)
		if silentNodes(out.Results.Problems) != c.silent || len(out.Results.LaterProblems) > 0 {
			t.Errorf("%+v: problems %+v", c, out.Run.Problems)
		}
	}
}

// withSilence runs a test in which n1 is cut off from 5 s to 12 s, and ignores requests for a period.
func withSilence(t *testing.T, o Options, from, until time.Duration) Outcome {
	var err error
	o.Actions, err = action.Parse("5s cut n1 n0,n2; 12s heal")
	if err != nil {
		t.Fatal(err)
	}
	return simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if now := n.run.clock.Now(); b.Type != "init" && (n.id != "n1" || now < from || now > until) {
			n.reply(src, b, noSuchKey)
		}
		return b.Type != "init"
	}).check(t, o)
}

func TestSilenceThatTheFinalReadsOnlyConfirmFailsTheRun(t *testing.T) {
	o := linKVOptions()
	o.Workload, o.ConsistencyModels = "txn-rw-register", []string{"read-uncommitted"}
	for from, silent := range map[time.Duration]string{5 * time.Second: "n1", 19 * time.Second: ""} {
		if out := withSilence(t, o, from, time.Hour); silentNodes(out.Results.Problems) != silent {
			t.Errorf("from %v: problems %+v, findings %q", from, out.Results.Problems, out.Results.StrictFindings)
		}
	}
}

func TestRequestsMayGoUnansweredWhileANodeRecovers(t *testing.T) {
	o := linKVOptions()
	o.TimeLimit = 30 * time.Second
	for until, reported := range map[time.Duration]bool{15 * time.Second: false, 25 * time.Second: true} {
		if found := withSilence(t, o, 5*time.Second, until).Run.Unanswered; (found != "") != reported {
			t.Errorf("until %v: the finding is %q", until, found)
		}
	}
}

func TestFollowersAreNotBlamedForForwardingOrForTheReply(t *testing.T) {
	out := simulate(t, linKVOptions(), func(n *fakeNode, src string, b body) bool {
		switch {
		case b.Type == "init":
			return false
		case n.id == "n0":
			n.reply(src, b, `"type":"nonsense"`)
		default:
			n.run.FromNode(n.id, fmt.Appendf(nil, `{"src":%q,"dest":"n0","body":{"type":%q,"msg_id":%d}}`, src, b.Type, b.MsgID))
		}
		return true
	})
	all := slices.Concat(out.Problems, out.Tolerated)
	blamesFollower := func(p checker.Problem) bool { return p.Node != "n0" || len(p.Others) > 0 }
	if !strings.Contains(fmt.Sprint(all), "nonsense") || slices.ContainsFunc(all, blamesFollower) {
		t.Errorf("the findings are %+v", all)
	}
}
