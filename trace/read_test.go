package trace_test

import (
	"strings"
	"testing"
	"time"

	"eddy/internal/test/tracetest"
	"eddy/trace"
)

const someRecords = `{"time":1000000100,"event":"receive","node":"n1","actor":"stdin","type":"init","id":"c0/1","src":"c0","clock":1,"body":{"type":"init","msg_id":1}}
{"time":1000000200,"event":"receive","node":"n1","actor":"gossip/link/n2","type":"gossip.offer","id":"n1:2","cause":"c0/1","from":"gossip","depth":3,"waited_ns":50,"took_ns":20,"clock":7,"text":"it \"says\""}
`

func TestRecordsAreReadFieldByField(t *testing.T) {
	r := tracetest.RunOf(t, map[string]string{"n1": someRecords}, "")
	var seen []trace.Record
	tally, err := r.Records(func(e *trace.Record) error {
		seen = append(seen, *e)
		return nil
	})
	if err != nil || len(seen) != 2 || tally.Records != 2 || tally.Foreign+tally.LogLines != 0 || tally.Cut != 0 {
		t.Fatalf("%d events, %+v, %v", len(seen), tally, err)
	}
	e := seen[1]
	if e.Kind != trace.Receive || e.Node != "n1" || e.Actor != "gossip/link/n2" || e.Type != "gossip.offer" || e.From != "gossip" ||
		e.Depth != 3 || e.Waited != 50 || e.Took != 20 || e.Clock != 7 || e.At != 100 {
		t.Errorf("read as %+v", e)
	}
}

func TestLogsAreTakenAsTheyAre(t *testing.T) {
	r := tracetest.RunOf(t, map[string]string{
		"n1": someRecords + "a line of somebody's print\n" + `{"level":"warn","time":3,"event":"rejected","actor":"gossip"}` + "\n{\"no\":\"record\"}\n" +
			`{"time":1000000300,"event":"receive","node":"n1","actor":"gos`,
		"n2": "",
		"n3": "\n\n",
	}, "")
	tally, err := r.Records(func(*trace.Record) error { return nil })
	if err != nil || tally.Records != 2 || tally.LogLines != 1 || tally.Foreign != 2 || tally.Cut != 1 || strings.Join(tally.Silent, " ") != "n2 n3" {
		t.Errorf("got %+v, %v, want 2 records, 1 log line, 2 foreign lines, 1 cut line, and the silent nodes n2 and n3",
			tally, err)
	}
}

func TestEveryPrefixOfALogIsRead(t *testing.T) {
	for cut := range len(someRecords) {
		r := tracetest.RunOf(t, map[string]string{"n1": someRecords[:cut], "n2": someRecords}, "")
		tally, err := r.Records(func(e *trace.Record) error {
			if e.Kind != trace.Receive {
				t.Errorf("cut at %d: %+v", cut, e)
			}
			return nil
		})
		whole := strings.Count(someRecords[:cut], "\n")
		if err != nil || tally.Records < int64(2+whole) || tally.Records > int64(3+whole) {
			t.Errorf("cut at %d: %+v, %v", cut, tally, err)
		}
	}
}

func TestTimesCountFromTheBeginningOfTheRunWhereTheNetworkTellsIt(t *testing.T) {
	r := tracetest.RunOf(t, map[string]string{"n1": someRecords}, `{"time":40,"type":"send","id":0,"src":"c0","dest":"n1","body":{"type":"init","msg_id":1}}
{"time":60,"type":"recv","id":0,"src":"c0","dest":"n1"}
{"time":70,"type":"lost","id":1,"src":"n1","dest":"n2","why":"partition"}
`)
	if r.Start() != 1000000040 {
		t.Errorf("began at %d", r.Start())
	}
	var kinds []trace.MessageKind
	err := r.EachMessage(func(m *trace.Message) error {
		kinds = append(kinds, m.Kind)
		if m.Kind == trace.MessageLost && (m.Why != "partition" || m.At != 70*time.Nanosecond || m.ID != 1 || m.Dest != "n2") {
			t.Errorf("read as %+v", m)
		}
		return nil
	})
	if err != nil || len(kinds) != 3 {
		t.Errorf("got %v, %v, want 3 kinds", kinds, err)
	}
}

func TestBothEndsNameAMessageAlike(t *testing.T) {
	for _, c := range []struct {
		src, dest, body string
		event           trace.Record
		want            string
	}{
		{"n1", "n2", `{"type":"gossip","values":[1],"eddy":"n1/17@93"}`, trace.Record{Actor: trace.Stdout, Node: "n1", Dest: "n2", ID: []byte("n1/17"), Body: []byte(`{"type":"gossip","values":[1]}`)}, "n1/17"},
		{"c5", "n1", `{"type":"read","msg_id":12}`, trace.Record{Actor: trace.Stdin, Node: "n1", Src: "c5", ID: []byte("c5/12")}, "c5/12"},
		{"n1", "c5", `{"type":"read_ok","in_reply_to":12}`, trace.Record{Actor: trace.Stdout, Node: "n1", Dest: "c5", ID: []byte("n1/3"), Body: []byte(`{"type":"read_ok","in_reply_to":12}`)}, "n1>c5-12"},
		{"n1", "c5", `{"type":"read_ok","in_reply_to":12,"messages":[1,2]}`, trace.Record{Actor: trace.Stdout, Node: "n1", Dest: "c5", ID: []byte("n1/3"), Body: []byte(`"{\"type\":\"read_ok\",\"in_reply_to\":12,\"mess"`)}, "n1>c5-12"},
		{"n1", "lin-kv", `{"type":"read","msg_id":40,"key":"a"}`, trace.Record{Actor: trace.Stdout, Node: "n1", Dest: "lin-kv", ID: []byte("n1/4"), Body: []byte(`{"type":"read","msg_id":40,"key":"a"}`)}, "n1>lin-kv/40"},
		{"lin-kv", "n1", `{"type":"read_ok","in_reply_to":40,"value":1}`, trace.Record{Actor: trace.Stdin, Node: "n1", Src: "lin-kv", ID: []byte("lin-kv/n1-40")}, "lin-kv/n1-40"},
	} {
		m := trace.Message{Src: c.src, Dest: c.dest, Body: []byte(c.body)}
		if m.Name() != c.want || c.event.Name() != c.want {
			t.Errorf("%s: named %q by the network and %q by the node, expected %q", c.body, m.Name(), c.event.Name(), c.want)
		}
	}
}

func TestRecordsOfTheFirstReleaseHaveTheirFactsInWords(t *testing.T) {
	r := tracetest.RunOf(t, map[string]string{"n1": `{"time":1000,"event":"state","node":"n1","actor":"gossip","clock":3,"text":"+value 7"}
{"time":1001,"event":"state","node":"n1","actor":"gossip/link/n2","clock":4,"text":"sent n2 1..3"}
{"time":1002,"event":"state","node":"n1","actor":"gossip/link/n2","clock":5,"text":"has n2 up to 4"}
`}, "")
	var facts []string
	_, err := r.Records(func(e *trace.Record) error {
		facts = append(facts, strings.TrimSpace(e.About+" "+e.Peer)+" "+string(e.Value))
		return nil
	})
	if got := strings.Join(facts, ", "); err != nil || got != "learned 7, sent n2 , has n2 " {
		t.Errorf(`got %q, %v, want the facts "learned 7", "sent n2" and "has n2"`, got, err)
	}
}
