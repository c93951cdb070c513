package testbench

import (
	"strings"
	"testing"
	"time"

	"eddy/workload/checker"
)

// floodAgain returns a handler that sends every message back to its sender, so that messages circulate forever.
func floodAgain() func(n *fakeNode, src string, b body) bool {
	return func(n *fakeNode, src string, b body) bool {
		if b.Type == "flood" && len(n.seen) > 3 {
			n.run.clock.At(n.run.clock.Now()+10*time.Millisecond, func() {
				n.run.FromNode(n.id, []byte(`{"src":"`+n.id+`","dest":"`+src+`","body":{"type":"flood","message":`+string(b.Message)+`}}`))
			})
		}
		return false
	}
}

func TestClusterThatSendsWithoutEndIsTold(t *testing.T) {
	o := smallOptions()
	o.TimeLimit = 2 * time.Second
	run := simulate(t, o, floodAgain())
	out := run.check(t, o)
	if out.Results.Valid != checker.Valid || len(out.Results.StrictFindings) != 1 {
		t.Fatalf("verdict %v, stricter %q", out.Results.Valid, out.Results.StrictFindings)
	}
	if text := out.Results.StrictFindings[0]; !strings.HasPrefix(text, "nodes never stop sending: ") || !strings.Contains(text, `mostly of type "flood", and at least half that rate since second`) {
		t.Errorf("got %q, want a finding that the nodes never stop sending messages of type flood", text)
	}
	o.Strict = true
	out = run.check(t, o)
	if out.Results.Valid != checker.Invalid || len(out.Results.Problems) != 1 || out.Results.Problems[0].Kind != "runaway" {
		t.Errorf("with --strict: verdict %v, problems %+v", out.Results.Valid, out.Results.Problems)
	}
}

func TestNodesThatAnswerEachOtherForEverAreToldWithoutARecovery(t *testing.T) {
	for perSecond, wantWarning := range map[int]string{
		600: `nodes send very many messages: 600 per second, and 600 per operation, mostly of type "ping"`,
		400: "", // plausible for heartbeats
	} {
		traffic := traffic{noRecovery: true}
		for s := range 3 {
			traffic.at(time.Duration(s)*time.Second).operations++
			for range perSecond {
				traffic.message(time.Duration(s)*time.Second, []byte(`{"type":"ping"}`))
			}
		}
		if got := traffic.finding(2, 0, 3*time.Second); got != wantWarning {
			t.Errorf("%d messages per second: %q", perSecond, got)
		}
	}
}

func TestMessagesThatGrowWithTimeAreTold(t *testing.T) {
	var traffic traffic
	for s := range 20 {
		for range 10 {
			traffic.at(time.Duration(s)*time.Second).operations++
		}
		for range 10 * (s*s + 1) * 4 {
			traffic.message(time.Duration(s)*time.Second, []byte(`{"type":"sync"}`))
		}
	}
	got := traffic.finding(5, 0, 20*time.Second)
	if !strings.HasPrefix(got, "messages per operation grow over time: 28 in the first quarter of the run, 1") || !strings.Contains(got, `"sync"`) {
		t.Errorf("got %q, want a finding that the sync messages per operation grow from 28", got)
	}
	if got := traffic.finding(200, 0, 20*time.Second); got != "" {
		t.Errorf("in a cluster of 200 nodes: %s", got)
	}
}

func TestFloodWithoutFaultsDoesNotRunAway(t *testing.T) {
	o := floodOptions()
	if out := simulate(t, o, nil).check(t, o); len(out.Results.StrictFindings) != 0 {
		t.Errorf("got %v, want no findings", out.Results.StrictFindings)
	}
}
