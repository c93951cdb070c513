package timeline_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

func TestValueIsFollowedAcrossNodesInTheOrderOfClocks(t *testing.T) {
	s, err := timeline.Follow(model.Of(tracetest.Story(t, tracetest.StoryJournal)), "7")
	if err != nil {
		t.Fatal(err)
	}
	var ways []string
	for i, step := range s.Steps {
		ways = append(ways, strings.TrimSpace(step.Node+" "+step.ID+" "+step.Fate))
		if i > 0 && step.Clock < s.Steps[i-1].Clock {
			t.Errorf("step %d has the clock %d after %d", i, step.Clock, s.Steps[i-1].Clock)
		}
		if step.ID == "n1/3" && step.Actor == trace.Stdin && step.Flight != 99 {
			t.Errorf("n1/3 flew for %d", step.Flight)
		}
	}
	want := "n1 c1/5|n1 c1/5|n1|n1 n1:1|n1 n1:2|n1 n1/1 dropped by the network|n1 n1/2 lost in a partition|n1 n1/3|n2 n1/3|n2 n1/3|n2"
	if got := strings.Join(ways, "|"); got != want {
		t.Errorf("followed %s\nexpected %s", got, want)
	}
	if s.Has != 2 || s.Nodes != 3 || len(s.Missing) != 1 || s.Missing[0].Kind != timeline.NotRepeated || s.Missing[0].Src != "n1" || s.Missing[0].Dest != "n3" {
		t.Errorf("on %d of %d nodes, missing %+v", s.Has, s.Nodes, s.Missing)
	}
}

func TestPrefixAloneCannotBeFollowed(t *testing.T) {
	for _, of := range []string{"value=", "key="} {
		if s, err := timeline.Follow(model.Of(tracetest.Story(t, tracetest.StoryJournal)), of); err == nil {
			t.Errorf("%s: got %+v, want an error", of, s)
		}
	}
}

func TestTimeInFlightIsByOneClock(t *testing.T) {
	late := make(map[string]string)
	for node, text := range tracetest.StoryRecords {
		// Put n2's clock 22 ns behind the journal's.
		late[node] = strings.ReplaceAll(text, `"time":2100,`, `"time":2078,`)
	}
	s, err := timeline.Follow(model.Of(tracetest.Told(t, late, tracetest.StoryJournal)), "7")
	if err != nil {
		t.Fatal(err)
	}
	flown := 0
	for _, step := range s.Steps {
		if step.ID == "n1/3" && step.Actor == trace.Stdin {
			flown = int(step.Flight)
		}
	}
	if flown != 99 {
		t.Errorf("n1/3 flew for %d ns, not 99", flown)
	}
}

func TestMessageIsFollowedToItsCausesAndItsEffects(t *testing.T) {
	s, err := timeline.Follow(model.Of(tracetest.Story(t, tracetest.StoryJournal)), "n1:1")
	if err != nil {
		t.Fatal(err)
	}
	ids := make(map[string]bool)
	for _, step := range s.Steps {
		ids[step.ID] = true
		if step.ID == "n1/1" && step.Fate != "dropped by the network" {
			t.Errorf("n1/1 was %q", step.Fate)
		}
	}
	for id, related := range map[string]bool{"c1/5": true, "n1:1": true, "n1/1": true, "n1:2": false, "n1/2": false, "n1:3": false, "n1/3": false} {
		if ids[id] != related {
			t.Errorf("%s is followed: %v", id, ids[id])
		}
	}
}

func TestValueIsFollowedWithoutTheNetworksJournal(t *testing.T) {
	s, err := timeline.Follow(model.Of(tracetest.Story(t, "")), "7")
	if err != nil || s.Has != 2 || len(s.Missing) != 1 || s.Missing[0].Node != "n3" {
		t.Errorf("got %+v, %v, want the value on 2 nodes, and missing on n3", s, err)
	}
}

// onLink returns a run of two nodes in which n1 sends n2 the value 7 with
// sequence number 2, and the message is lost. ofN1 and ofN2 are further records
// for each node.
func onLink(t *testing.T, ofN1, ofN2 string) *trace.Run {
	head := func(node, client string) string {
		return fmt.Sprintf(`{"time":1000,"event":"receive","node":%q,"actor":"stdin","type":"init","id":"%s/1","src":%q,"clock":1,"body":{}}`+"\n", node, client, client)
	}
	return tracetest.RunOf(t, map[string]string{
		"n1": head("n1", "c1") + `{"time":1100,"event":"spawn","node":"n1","actor":"gossip/link/n2"}
{"time":1100,"event":"state","node":"n1","actor":"gossip","cause":"c9/1","clock":3,"about":"learned","value":"7"}
{"time":1200,"event":"send","node":"n1","actor":"stdout","type":"gossip","id":"n1/1","dest":"n2","first":1,"last":2,"clock":6}
` + ofN1,
		"n2": head("n2", "c2") + ofN2,
	}, `{"time":0,"type":"send","id":0,"src":"c1","dest":"n1","body":{"type":"init","msg_id":1}}
{"time":0,"type":"recv","id":0,"src":"c1","dest":"n1"}
{"time":1,"type":"send","id":1,"src":"c2","dest":"n2","body":{"type":"init","msg_id":1}}
{"time":1,"type":"recv","id":1,"src":"c2","dest":"n2"}
{"time":200,"type":"send","id":2,"src":"n1","dest":"n2","body":{"type":"gossip","first":1,"values":[5,7],"eddy":"n1/1@6"}}
{"time":250,"type":"lost","id":2,"src":"n1","dest":"n2","why":"partition"}
`)
}

func record(at int, event, node, actor, fact string) string {
	return fmt.Sprintf(`{"time":%d,"event":%q,"node":%q,"actor":%q,"cause":"n9:1","clock":9,%s}`+"\n", at, event, node, actor, fact)
}

func TestLinkIsJudgedByWhatItsEndsSay(t *testing.T) {
	n1, n2 := "gossip/link/n2", "gossip/link/n1"
	for _, c := range []struct {
		name       string
		ofN1, ofN2 string
		want       timeline.Kind
		words      string
	}{
		{"nothing more", "", "", timeline.NotRepeated, "(message n1/1), but the message was lost in a partition. n1 never retransmitted it to n2"},
		{"the sender takes it for acknowledged", record(1300, "state", "n1", n1, `"about":"acked","peer":"n2","last":2`), "", timeline.AssumedAcked, "treated everything up to number 2 as acknowledged"},
		{"an acknowledgement of less", record(1300, "state", "n1", n1, `"about":"acked","peer":"n2","last":1`), "", timeline.NotRepeated, "never retransmitted it to n2"},
		{"the receiver acknowledges a gap", record(1400, "state", "n1", n1, `"about":"acked","peer":"n2","last":3`), record(1300, "state", "n2", n2, `"about":"has","peer":"n1","last":3`), timeline.WronglyAcked, "n2 acknowledged everything up to number 3"},
		{"a retry that begins behind it", record(1300, "retry", "n1", n1, `"about":"sent","peer":"n2","first":3,"last":4`), "", timeline.SkippedByRetry, "number was 2, and the retransmission at 0.000 s began at number 3"},
		{"a retry before it that stayed without an answer", record(1150, "retry", "n1", n1, `"about":"sent","peer":"n2","first":1,"last":1`), "", timeline.GaveUp, "did not send it to n2 again; its last retransmission on this link was at"},
		{"talk of another link", record(1300, "state", "n1", "gossip/link/n3", `"about":"acked","peer":"n3","last":9`), "", timeline.NotRepeated, "never retransmitted it to n2"},
		{"numbers of a time before n2 forgot", record(1120, "retry", "n1", n1, `"about":"sent","peer":"n2","first":1,"last":1`) + record(1150, "state", "n1", n1, `"about":"forgot","peer":"n2"`), "", timeline.NotRepeated, "never retransmitted it to n2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := onLink(t, c.ofN1, c.ofN2)
			d, err := timeline.TraceValue(model.Of(run), "7")
			if err != nil {
				t.Fatal(err)
			}
			cause, err := timeline.Explain(d, "n2")
			if err != nil || cause.Kind != c.want || !strings.Contains(cause.Text, c.words) || cause.Src != "n1" || cause.Dest != "n2" {
				t.Errorf("%q: %s (%v), expected %q", cause.Kind, cause.Text, err, c.want)
			}
		})
	}
}

func TestFiltersCombine(t *testing.T) {
	run := tracetest.Story(t, tracetest.StoryJournal)
	for _, c := range []struct {
		filter trace.Filter
		want   int
	}{
		{trace.Filter{Node: "n1"}, 13},
		{trace.Filter{Node: "n1,n2"}, 17},
		{trace.Filter{Actor: "gossip/link/*"}, 6},
		{trace.Filter{Actor: "gossip/link/*", Event: "receive"}, 2},
		{trace.Filter{Actor: "gossip", Event: "receive,state", Node: "n2"}, 2},
		{trace.Filter{Between: true, From: 1000, To: 1001}, 3},
		{trace.Filter{Between: true, From: 1000, To: 1001, Event: "retry"}, 1},
		{trace.Filter{Node: "n9"}, 0},
	} {
		var out bytes.Buffer
		if err := timeline.List(&out, model.Of(run), c.filter, 0, true); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(out.String(), "\n"); n != c.want {
			t.Errorf("%+v lets %d records through, expected %d", c.filter, n, c.want)
		}
		for line := range strings.Lines(out.String()) {
			if !json.Valid([]byte(line)) {
				t.Errorf("%s is no JSON", line)
			}
		}
	}
}

func TestDiffFindsTheFirstRecordThatDiffers(t *testing.T) {
	a, b := tracetest.Story(t, tracetest.StoryJournal), tracetest.Story(t, tracetest.StoryJournal)
	same, err := timeline.Diff(a, b)
	if err != nil || !same.Same {
		t.Fatalf("got %+v, %v, want no difference", same, err)
	}
	changed, err := os.ReadFile(b.Logs[0])
	if err != nil {
		t.Fatal(err)
	}
	changed = bytes.Replace(changed, []byte(`"first":1,"last":1`), []byte(`"first":1,"last":2`), 1)
	if err := os.WriteFile(b.Logs[0], changed, 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := timeline.Diff(a, b)
	if err != nil || p.Same || p.Node != "n1" || p.Records != 11 || p.At != 1000 || p.A[0].Text != "sent n2 1..1" || p.B[0].Text != "sent n2 1..2" || len(p.Before) == 0 {
		t.Errorf("got %+v, %v, want a difference on n1 after 11 records, at 1000, between sending 1..1 and 1..2, "+
			"with its context", p, err)
	}
	if err := os.WriteFile(b.Logs[0], changed[:bytes.Index(changed, []byte("\n"))+1], 0o644); err != nil {
		t.Fatal(err)
	}
	if p, err = timeline.Diff(a, b); err != nil || p.Records != 1 || len(p.B) != 0 || len(p.A) == 0 {
		t.Errorf("got %+v, %v, want a difference after 1 record, where only the first run continues", p, err)
	}
}

func TestTheActorThatHeldAValueIsNamed(t *testing.T) {
	records := map[string]string{
		"n1": strings.Join([]string{
			`"time":1000,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/5","src":"c1","clock":1,"body":{"type":"broadcast","msg_id":5,"message":7}`,
			`"time":400001000,"event":"receive","actor":"rpc","type":"node.rpcMessage","id":"n1:3","cause":"n1:2","from":"store/link/n2","clock":2`,
			`"time":400001000,"event":"send","actor":"stdout","type":"gossip","id":"n1/3","cause":"n1:3","from":"rpc","dest":"n2","clock":3,"body":{"type":"gossip","values":[7]}`,
		}, "\n"),
		"n2": `"time":401001000,"event":"receive","actor":"stdin","type":"gossip","id":"n1/3","src":"n1","clock":4,"body":{"type":"gossip","values":[7]}`,
	}
	const journal = `{"time":0,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"broadcast","msg_id":5,"message":7}}
{"time":0,"type":"recv","id":1,"src":"c1","dest":"n1"}
{"time":1000000,"type":"send","id":2,"src":"n1","dest":"n2","body":{"type":"gossip","values":[6],"eddy":"n1/2@1"}}
{"time":2000000,"type":"lost","id":2,"src":"n1","dest":"n2","why":"partition"}
{"time":400000000,"type":"send","id":3,"src":"n1","dest":"n2","body":{"type":"gossip","values":[7],"eddy":"n1/3@3"}}
{"time":401000000,"type":"recv","id":3,"src":"n1","dest":"n2"}
`
	s, err := timeline.Follow(model.Of(tracetest.Told(t, records, journal)), "7")
	if err != nil || len(s.Held) != 1 {
		t.Fatalf("got %+v, %v, want one hold", s, err)
	}
	if got, want := s.Held[0].String(), "n1 store/link/n2 held it for 400 ms before sending it to n2 at 0.400 s; meanwhile, 1 message was lost in a partition"; got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

func TestAHoldEndsWithTheFirstMessageThatIsNotLost(t *testing.T) {
	sends := []string{`0 send 8 n0 n1 {"type":"hello"}`, `0 send 9 n1 n0 {"type":"hello"}`,
		`0 send 1 c1 n0 {"type":"broadcast","message":45,"msg_id":1}`, `0 recv 1 c1 n0`,
		`0 send 2 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`,
		`400 send 3 n0 n1 {"type":"gossip","values":[45]}`, `500 send 4 n0 n1 {"type":"gossip","values":[45]}`}
	for name, lines := range map[string][]string{
		"both in flight": sends,
		"overtaken":      append(sends[:len(sends):len(sends)], `510 recv 4 n0 n1`, `520 recv 3 n0 n1`),
	} {
		s, err := timeline.Follow(model.Of(tracetest.Untraced(t, lines...)), "45")
		if err != nil {
			t.Fatal(err)
		}
		var text bytes.Buffer
		if err := s.WriteText(&text); err != nil || !strings.Contains(text.String(), "n0 held it for 400 ms before sending it to n1 at 0.400 s") {
			t.Errorf("%s: want n0 to hold the value for 400 ms, got the error %v and:\n%s", name, err, text.String())
		}
	}
}

func TestAValueThatDiedWithItsNodeNamesTheCrash(t *testing.T) {
	run := tracetest.Untraced(t, `0 send 0 n1 n0 {"type":"hello"}`, `0 send 1 n0 n1 {"type":"hello"}`, `0 send 2 n2 n0 {"type":"hello"}`, `0 send 3 n0 n2 {"type":"hello"}`,
		`1 send 4 c1 n0 {"type":"broadcast","message":45,"msg_id":1}`, `1 recv 4 c1 n0`, `2 send 5 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`)
	results := `{"problems":[{"node":"n0","kind":"exit","stderr":["panic: boom"],"first_ns":3000000}]}`
	if err := os.WriteFile(filepath.Join(run.Dir, trace.ResultsFile), []byte(results), 0o644); err != nil {
		t.Fatal(err)
	}
	s, err := timeline.Follow(model.Of(run), "45")
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := s.WriteText(&text); err != nil || !strings.Contains(text.String(), "\n  missing on n1, n2: n0 received it at 0.001 s. n0 panicked at 0.003 s (boom), before it had sent it to any node\n") {
		t.Errorf("want the panic of n0 as the reason why n1 and n2 are missing the value, got the error %v and:\n%s",
			err, text.String())
	}
}

func TestAnErrorCodeIsNotAValue(t *testing.T) {
	run := tracetest.Untraced(t, `1 send 1 c1 n0 {"type":"broadcast","message":11,"msg_id":1}`, `1 recv 1 c1 n0`,
		`2 send 2 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`, `3 send 3 n1 c2 {"type":"error","code":11,"in_reply_to":1}`)
	if s, err := timeline.Follow(model.Of(run), "11"); err != nil || s.Has != 1 || s.Nodes != 2 {
		t.Errorf("got %+v, %v, want the value on 1 of 2 nodes", s, err)
	}
}
