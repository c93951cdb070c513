package timeline_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// A packet's record holds its size but not its content, so a packet of 98 bytes
// is no evidence about the value 98.
func TestPacketsDoNotBringTheirSizeAsAValue(t *testing.T) {
	r := tracetest.Untraced(t, `1 send 0 n0 n1 {"type":"tcp 6222","bytes":98}`, `2 recv 0 n0 n1`,
		`3 send 1 c1 n0 {"type":"broadcast","message":98,"msg_id":1}`, `3 recv 1 c1 n0`)
	v, err := timeline.TraceValue(model.Of(r), "98")
	if err != nil || len(v.Transfers) != 0 || len(v.Requests) != 1 {
		t.Fatalf("got %+v, %v, want one request and no transfers", v, err)
	}
	cause, err := timeline.Explain(v, "n1")
	if err != nil || strings.Contains(cause.Text, "brought") || strings.Contains(cause.Text, "never sent") {
		t.Errorf(`got %+v, %v, want a cause without "brought" or "never sent"`, cause, err)
	}
}

// A filter matches packets by their port or by a message that they contain.
func TestFilterFindsWordsOfAType(t *testing.T) {
	r := tracetest.Untraced(t, `1 send 0 n0 n1 {"type":"tcp 2380 MsgVote+MsgApp","bytes":98}`, `2 recv 0 n0 n1`, `3 send 1 n0 n1 {"type":"tcp 2380 MsgAppResp","bytes":9}`)
	for filter, want := range map[string]int{"tcp 2380": 3, "MsgApp": 2, "tcp 2380 MsgVote+MsgApp": 2, "MsgVote,MsgAppResp": 3, "Msg": 0, "tcp": 3} {
		var out bytes.Buffer
		if err := timeline.List(&out, model.Of(r), trace.Filter{Type: filter}, 0, true); err != nil || strings.Count(out.String(), "\n") != want {
			t.Errorf("%s: %v, %d records, want %d:\n%s", filter, err, strings.Count(out.String(), "\n"), want, out.String())
		}
	}
}

func explainValue(t *testing.T, r *trace.Run, node string) timeline.Cause {
	t.Helper()
	v, err := timeline.TraceValue(model.Of(r), "77")
	if err != nil {
		t.Fatal(err)
	}
	cause, err := timeline.Explain(v, node)
	if err != nil {
		t.Fatal(err)
	}
	return cause
}

// request is a client's request with the value 77, in a cluster whose nodes have exchanged a message.
var request = []string{`0 send 0 n1 n0 {"type":"hello"}`, `0 send 1 n0 n1 {"type":"hello"}`,
	`1 send 2 c1 n0 {"type":"broadcast","message":77,"msg_id":1}`, `1 recv 2 c1 n0`}

func TestNoNodeIsBlamedIfNodesUseTheirOwnSockets(t *testing.T) {
	if cause := explainValue(t, tracetest.Untraced(t, request...), "n1"); cause.Src != "n0" || cause.Dest != "n1" {
		t.Errorf("without sockets: %+v", cause)
	}
	r := tracetest.Untraced(t, append(slices.Clone(request), `2 send 3 n0 n1 {"type":"tcp 8000","bytes":5}`)...)
	if cause := explainValue(t, r, "n1"); cause.Kind != "unknown" || strings.Contains(cause.Text, "n0") {
		t.Errorf("with sockets: %+v", cause)
	}
}

// A node that is deadlocked may still hold the value.
func TestValueOfAnUnansweredRequestIsNotCalledDropped(t *testing.T) {
	cause := explainValue(t, tracetest.Untraced(t, request...), "n1")
	if want := "n0 received it at 0.001 s, but never sent it to n1, and never replied to the client"; cause.Text != want {
		t.Errorf("got %q, want %q", cause.Text, want)
	}
}

func TestOrdinaryLogLineIsNotQuotedAsTheReasonForAnExit(t *testing.T) {
	r := tracetest.Untraced(t, request...)
	results := `{"problems":[{"node":"n0","kind":"exit","stderr":["listening"],"first_ns":3000000}]}`
	if err := os.WriteFile(filepath.Join(r.Dir, trace.ResultsFile), []byte(results), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{explainValue(t, r, "n1").Text, r.Crashes()[0].Text} {
		if !strings.Contains(text, `the last line of its log was "listening"`) {
			t.Errorf(`got %q, want "listening" to be quoted as the last line of the log`, text)
		}
	}
}

func TestNodeThatHasExitedDoesNotLearnAValue(t *testing.T) {
	for exit, has := range map[string]int{`"first_ns":5000000`: 1, `"first_ns":500000000`: 2} {
		r := tracetest.Untraced(t, `1 send 0 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `1 recv 0 c1 n0`,
			`100 send 1 n0 n1 {"type":"gossip","all":[7]}`, `100 recv 1 n0 n1`, `101 send 2 n1 n0 {"type":"gossip_ok"}`)
		results := `{"problems":[{"node":"n1","kind":"exit",` + exit + `}]}`
		if err := os.WriteFile(filepath.Join(r.Dir, trace.ResultsFile), []byte(results), 0o644); err != nil {
			t.Fatal(err)
		}
		s, err := timeline.Follow(model.Of(r), "7")
		if err != nil {
			t.Fatal(err)
		}
		learned := slices.ContainsFunc(s.Steps, func(step timeline.Step) bool { return step.Node == "n1" && step.Event == trace.State })
		if s.Has != has || learned != (has == 2) || has == 1 && s.Missing[0].Text != "n1 exited at 0.005 s, before the value arrived" {
			t.Errorf("%s: got %+v, want the value on %v nodes, and on n1 only if it arrived before the exit",
				exit, s, has)
		}
	}
}

func TestCopiesThatAreSentTogetherAreNotCalledRetransmissions(t *testing.T) {
	r := tracetest.Untraced(t, `0 send 0 n1 n0 {"type":"hello"}`, `1 send 1 c1 n0 {"type":"broadcast","message":77,"msg_id":1}`, `1 recv 1 c1 n0`,
		`2 send 2 n0 n1 {"type":"gossip","message":77}`, `2 lost 2 n0 n1 "partition"`,
		`2 send 3 n0 n1 {"type":"gossip","message":77}`, `2 lost 3 n0 n1 "partition"`)
	if text := explainValue(t, r, "n1").Text; !strings.Contains(text, "So was every copy that it sent at that time (2 in all). n0 did not send it") {
		t.Errorf("got %q, want the 2 copies to count as sent at one time", text)
	}
}

func TestCrashAfterLostRetransmissionsDoesNotDenyThem(t *testing.T) {
	r := tracetest.Untraced(t, `0 send 0 n1 n0 {"type":"hello"}`, `1 send 1 c1 n0 {"type":"broadcast","message":77,"msg_id":1}`, `1 recv 1 c1 n0`,
		`2 send 2 n0 n1 {"type":"gossip","message":77}`, `2 lost 2 n0 n1 "partition"`,
		`9 send 3 n0 n1 {"type":"gossip","message":77}`, `9 lost 3 n0 n1 "partition"`)
	results := `{"problems":[{"node":"n0","kind":"exit","first_ns":50000000}]}`
	if err := os.WriteFile(filepath.Join(r.Dir, trace.ResultsFile), []byte(results), 0o644); err != nil {
		t.Fatal(err)
	}
	if text := explainValue(t, r, "n1").Text; !strings.HasSuffix(text, "was lost too. n0 exited at 0.050 s, before it had retransmitted it to n1 again") {
		t.Errorf("got %q, want the lost retransmission, followed by the exit of n0 at 0.050 s", text)
	}
}
