package claim

import (
	"encoding/json"
	"math/big"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/workload/checker"
	"eddy/workload/history"
)

const ms = time.Millisecond

var (
	sent = Event{Kind: Sent, At: 1 * ms, Src: "n0", Dest: "n1"}
	lost = Event{Kind: Lost, At: 2 * ms, Src: "n0", Dest: "n1"}
	kill = Event{Kind: Killed, At: 5 * ms, Src: "n1"}
)

// newChecker returns a checker for a run in which a message is lost, n1 is killed, and n2 prints a malformed line.
func newChecker(t *testing.T) *Checker {
	return &Checker{Symptom: Symptom{At: 9 * ms}, Recording: &Recording{
		Run:     model.Of(tracetest.Untraced(t, `1 send 0 n0 n1 {"type":"gossip"}`, `2 lost 0 n0 n1 loss`)),
		History: history.History{{Process: history.Nemesis, F: "kill", Time: kill.At, Value: json.RawMessage(`{"n1":"killed"}`)}},
		Stops:   Stops([]checker.Problem{{Node: "n2", Kind: "malformed line", First: 3 * ms}}),
	}}
}

func expect(t *testing.T, name string, err error, want string) {
	t.Helper()
	if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
		t.Errorf("%s: got %v, want %q", name, err, want)
	}
}

func TestClaimMustAgreeWithTheRecording(t *testing.T) {
	send := func(node string) *Action { return &Action{Node: node, Peer: "n3", From: ms, Until: Forever} }
	for name, c := range map[string]struct {
		claim Claim
		want  string
	}{
		"true events":        {Claim{Events: []Event{sent, lost, kill}}, ""},
		"wrong order":        {Claim{Events: []Event{lost, sent}}, "order"},
		"invented delivery":  {Claim{Events: []Event{{Kind: Delivered, At: 2 * ms, Dest: "n1"}}}, "not in the recording"},
		"invented kill":      {Claim{Events: []Event{{Kind: Killed, At: 5 * ms, Src: "n0"}}}, "not in the recording"},
		"after the symptom":  {Claim{Events: []Event{{Kind: Sent, At: 10 * ms}}}, "after the symptom"},
		"omission":           {Claim{Omission: send("n0")}, ""},
		"omission if killed": {Claim{Omission: send("n1")}, "killed"},
		"omission if muted":  {Claim{Omission: send("n2")}, "ignored"},
		"unproven fault":     {Claim{Fault: &kill, Unproven: true}, "second run"},
	} {
		expect(t, name, newChecker(t).Check(&c.claim), c.want)
	}
}

func TestEffectMustMatchTheErrorOfASum(t *testing.T) {
	sum := WrongSum{Got: big.NewInt(7), Acknowledged: big.NewInt(10), Possible: func(s *big.Int) bool { return s.Int64() == 10 }}
	for change, want := range map[int64]Fit{-3: Exactly, -1: Partly, -4: Contradicts, 0: Contradicts, 3: Contradicts} {
		if got := sum.Fit(OnSum(big.NewInt(change))); got != want {
			t.Errorf("a change of %d has fit %d, want %d", change, got, want)
		}
	}
}

func TestBlamedFaultMustBeTheOneThatTheSymptomNeeds(t *testing.T) {
	for name, c := range map[string]struct {
		needed time.Duration
		budget int
		want   string
	}{
		"the blamed fault": {lost.At, 3, ""},
		"an earlier fault": {ms, 3, "also shows without"},
		"a later fault":    {kill.At, 3, "later fault"},
		"no budget":        {lost.At, 0, "does not tell"},
	} {
		k := newChecker(t)
		k.Rerun = &Rerun{Budget: &c.budget, Persists: func(from, until time.Duration) (bool, bool) {
			return c.needed < from || c.needed > until, true
		}}
		expect(t, name, k.Check(&Claim{Events: []Event{sent, lost}, Fault: &lost}), c.want)
	}
}

func TestForcedExitInARunOfAnEarlierReleaseIsAStop(t *testing.T) {
	stops := Stops([]checker.Problem{{Node: "n0", Kind: checker.Exit, First: ms, Stderr: []string{"started"},
		Text: "exited during the run with a goroutine that spins and never waits, at node/loop.go:71; the last message that it read: {}"}})
	if len(stops) != 1 || !stops[0].Exited || stops[0].Event() != (Event{Kind: Stopped, At: ms, Src: "n0"}) {
		t.Errorf("got %+v, want one exit of n0 at 1 ms", stops)
	}
}
