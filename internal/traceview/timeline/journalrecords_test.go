package timeline_test

import (
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

func TestMessagesOfAnUntracedRunHaveCauses(t *testing.T) {
	r := tracetest.Gossiped(t)
	causes := make(map[string]string)
	if err := r.Merged(func(e *trace.Record) error {
		if e.Kind == trace.Send {
			causes[string(e.ID)] = string(e.Cause)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	want := map[string]string{"n3:3": "c3/1", "n1:5": "c4/9", "n1:6": "c4/9", "n1:7": "c4/9", "n2:8": "n1:6", "n1:9": ""}
	for id, cause := range want {
		if got, known := causes[id]; got != cause || !known {
			t.Errorf("%s was caused by %q, want %q", id, got, cause)
		}
	}
	story, err := timeline.Follow(model.Of(r), "c4/9")
	if err != nil || len(story.Steps) != 9 {
		t.Errorf("%d steps, %v", len(story.Steps), err)
	}
}

func TestFilterAndRawRecordsOfAnUntracedRun(t *testing.T) {
	var text strings.Builder
	if err := timeline.List(&text, model.Of(tracetest.Gossiped(t)), trace.Filter{Node: "n2", Event: trace.Receive}, 0, true); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	if len(lines) != 3 || lines[1] != `{"time":31000000,"event":"receive","node":"n2","actor":"stdin","type":"sync","id":"n1:6","src":"n1","clock":5,"body":{"type":"sync","state":{"77":{"at":3}}},"at_s":0.031}` {
		t.Errorf("%d lines: %q", len(lines), lines)
	}
}

func TestUntracedRunsPartAtTheFirstMessageThatDiffers(t *testing.T) {
	a := tracetest.Gossiped(t)
	same, err := timeline.Diff(a, tracetest.Gossiped(t))
	if err != nil || !same.Same || same.Records == 0 {
		t.Errorf("of the same run: %+v, %v", same, err)
	}
	b := tracetest.Untraced(t, `1 send 0 c1 n1 {"type":"init","msg_id":1,"node_id":"n1"}`, `1 recv 0 c1 n1`,
		`1 send 1 c2 n2 {"type":"init","msg_id":1,"node_id":"n2"}`, `2 recv 1 c2 n2`)
	apart, err := timeline.Diff(a, b)
	if err != nil || apart.Same || apart.Node != "n2" || apart.Records != 1 || len(apart.A) != 4 || len(apart.B) != 1 {
		t.Errorf("got %+v, %v, want a difference on n2 after 1 record, with 4 and 1 further records", apart, err)
	}
}

func TestValueThatChangedItsTypeIsToldAsThat(t *testing.T) {
	r := tracetest.Untraced(t,
		`1 send 0 c1 n1 {"type":"broadcast","message":7,"msg_id":1}`, `1 recv 0 c1 n1`,
		`2 send 1 n1 n2 {"type":"gossip","all":["7"]}`, `3 recv 1 n1 n2`,
		`4 send 2 c2 n2 {"type":"read","msg_id":1}`, `4 recv 2 c2 n2`, `5 send 3 n2 c2 {"type":"read_ok","messages":["7"],"in_reply_to":1}`,
	)
	d, err := timeline.TraceValue(model.Of(r), "7")
	if err != nil {
		t.Fatal(err)
	}
	c, err := timeline.Explain(d, "n2")
	if err != nil || c.Kind != timeline.Altered || c.Text != `n2 received it from n1 at 0.003 s (message n1:1) as "7", which is a string, although the client had sent a number` {
		t.Errorf("got %+v, %v, want a value that was altered from a number to a string on its way from n1 to n2",
			c, err)
	}
}

func TestNoMatchHasAReason(t *testing.T) {
	for filter, want := range map[trace.Filter]string{
		{Node: "n9,n2", Event: trace.Drop}: "No record matches. The run has no node n9; it has n1, n2, n3.\n",
		{Actor: "gossip/link/*"}:           "No record matches. The nodes recorded nothing, so there are only messages at stdin and stdout. If the nodes are built on Eddy, repeat the run with --trace full.\n",
		{Between: true, From: 1e12}:        "No record matches.\n",
		{Type: "gossip"}:                   "No record matches. The run has no message type gossip; it has ack, init, sync, init_ok, broadcast, heartbeat, broadcast_ok.\n",
	} {
		var text strings.Builder
		if err := timeline.List(&text, model.Of(tracetest.Gossiped(t)), filter, 0, false); err != nil || text.String() != want {
			t.Errorf("%+v: got %q, %v, want %q", filter, text.String(), err, want)
		}
	}
}

func TestOnlyTheCausesOfAnUntracedRunAreMarkedAsInferred(t *testing.T) {
	for of, r := range map[string]*trace.Run{"c4/9": tracetest.Gossiped(t), "n1:1": tracetest.Story(t, tracetest.StoryJournal)} {
		story, err := timeline.Follow(model.Of(r), of)
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		if err := story.WriteText(&text); err != nil || strings.Contains(text.String(), "is inferred") != (of == "c4/9") {
			t.Errorf("%s: want \"is inferred\" only for c4/9, got the error %v and:\n%s", of, err, &text)
		}
	}
}

func TestRequestIsFollowedToTheReplyOfAnotherNode(t *testing.T) {
	r := tracetest.Untraced(t,
		`1 send 0 c1 n1 {"type":"read","msg_id":1}`, `1 recv 0 c1 n1`,
		`1 send 1 n1 n2 {"type":"forward"}`, `2 recv 1 n1 n2`,
		`90 send 2 n2 c1 {"type":"read_ok","in_reply_to":1}`, `90 recv 2 n2 c1`,
	)
	story, err := timeline.Follow(model.Of(r), "c1/1")
	if err != nil {
		t.Fatal(err)
	}
	if last := story.Steps[len(story.Steps)-1]; last.Type != "read_ok" || last.Node != "n2" || last.Cause != "c1/1" {
		t.Errorf("the last step is %+v", last)
	}
}
