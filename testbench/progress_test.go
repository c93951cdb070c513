package testbench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster/action"
	"eddy/workload/checker"
)

const unavailable = `"type":"error","code":11,"text":"stuck"`

// idOptions returns the options for a workload that has no final reads.
func idOptions() Options {
	o := smallOptions()
	o.Workload, o.TimeLimit, o.Rate = "unique-ids", 10*time.Second, 20
	return o
}

// idsUnless returns a handler that generates IDs, but replies with an error whenever fails returns true.
func idsUnless(fails func(n *fakeNode, now time.Duration) bool) func(*fakeNode, string, body) bool {
	last := 0
	return func(n *fakeNode, src string, b body) bool {
		switch {
		case b.Type != "generate":
			return false
		case fails(n, n.run.clock.Now()):
			n.reply(src, b, unavailable)
		default:
			last++
			n.reply(src, b, fmt.Sprintf(`"type":"generate_ok","id":%d`, last))
		}
		return true
	}
}

func withActions(t *testing.T, o Options, text string) Options {
	t.Helper()
	var err error
	if o.Actions, err = action.Parse(text); err != nil {
		t.Fatal(err)
	}
	return o
}

func TestNodeThatOnlyRepliesWithErrorsIsAFindingAndInvalidIfStrict(t *testing.T) {
	o := idOptions()
	run := simulate(t, o, idsUnless(func(n *fakeNode, now time.Duration) bool { return n.id == "n1" && now > 3*time.Second }))
	out := run.check(t, o)
	if found := starting(out.Results.StrictFindings, "no request succeeded on n1 after 2."); out.Results.Valid != checker.Valid ||
		len(found) != 1 || !strings.HasSuffix(found[0], `error 11 (temporarily-unavailable): "stuck"`) {
		t.Errorf("verdict %v, findings %q", out.Results.Valid, out.Results.StrictFindings)
	}
	o.Strict = true
	if r := run.check(t, o).Results; r.Valid != checker.Invalid || len(r.Problems) != 1 || r.Problems[0].Kind != checker.NoProgress {
		t.Errorf("with Strict: verdict %v, problems %+v", r.Valid, r.Problems)
	}
}

func TestProgressIsCheckedAfterTheFaultsHaveEnded(t *testing.T) {
	o := withActions(t, idOptions(), "3s cut n1 n0")
	isCut := func(n *fakeNode) bool { return n.run.IsCut(0, 1) }
	recovers := idsUnless(func(n *fakeNode, now time.Duration) bool {
		return n.id == "n1" && now > 3*time.Second && (isCut(n) || now < 25*time.Second)
	})
	run := simulate(t, o, recovers)
	if run.Stall.Text != "" || run.Elapsed < 25*time.Second || run.Elapsed > 28*time.Second {
		t.Errorf("a node that recovers after 25 s: the run took %v and found %q", run.Elapsed, run.Stall.Text)
	}
	o.NoProgressCheck = true
	plain := simulate(t, o, recovers)
	if plain.Elapsed > 11*time.Second || plain.Net != run.Net || !slices.Equal(plain.Errors, run.Errors) {
		t.Errorf("without probes the run took %v with %+v and %q; with probes: %+v and %q", plain.Elapsed, plain.Net, plain.Errors, run.Net, run.Errors)
	}
}

func TestRunWithoutFailingRequestsHasNoEpilogue(t *testing.T) {
	o := withActions(t, idOptions(), "3s cut n1 n0")
	run := simulate(t, o, idsUnless(func(_ *fakeNode, now time.Duration) bool { return now > 3*time.Second && now < 5*time.Second }))
	if last := run.History[len(run.History)-1]; run.Stall.Text != "" || last.F != "generate" || run.Elapsed != last.Time {
		t.Errorf("the run took %v, ended with %+v and found %q", run.Elapsed, last, run.Stall.Text)
	}
}

func TestWritesThatKeepFailingAreAFindingAlthoughReadsSucceed(t *testing.T) {
	o := smallOptions()
	o.TimeLimit, o.Rate = 10*time.Second, 20
	run := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		stuck := b.Type == "broadcast" && n.run.clock.Now() > 3*time.Second
		if stuck {
			n.reply(src, b, unavailable)
		}
		return stuck
	})
	if text := run.Stall.Text; !strings.HasPrefix(text, "no broadcast request succeeded on n") || !strings.Contains(text, "Requests also kept failing on n") {
		t.Errorf("found %q", text)
	}
}

func TestSilentNodesAreReportedWithTheirUnansweredRequests(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 20 * time.Second
	waiting := make(map[string]bool)
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		peer := map[string]string{"n0": "n1", "n1": "n0"}[n.id]
		switch {
		case b.Type == "ping":
			n.reply(src, b, `"type":"ping_ok"`)
		case b.Type == "broadcast" && peer != "" && !waiting[n.id]:
			waiting[n.id] = true
			n.send(peer, `"type":"ping","msg_id":1`)
			n.send(peer, `"type":"lock","msg_id":2`)
		}
		return waiting[n.id]
	}).check(t, o)
	text := out.Results.Problems[0].Text
	if !strings.Contains(text, `"lock" from n0 to n1 (msg_id 2`) || !strings.Contains(text, `"lock" from n1 to n0 (msg_id 2`) || strings.Contains(text, "ping") {
		t.Errorf("the problem is %q", text)
	}
}
