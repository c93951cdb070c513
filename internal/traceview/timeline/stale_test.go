package timeline_test

import (
	"bytes"
	"strings"
	"testing"

	"eddy/internal/explain/stores"
	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
)

// In staleJournal, n0 writes 1 and then 3 to seq-kv, which then returns 1 to
// n1.
const staleJournal = `{"time":1000000,"type":"send","id":1,"src":"n0","dest":"seq-kv","body":{"type":"write","key":"sum","value":1,"msg_id":1}}
{"time":2000000,"type":"send","id":2,"src":"seq-kv","dest":"n0","body":{"type":"write_ok","in_reply_to":1}}
{"time":3000000,"type":"send","id":3,"src":"n0","dest":"seq-kv","body":{"type":"cas","key":"sum","from":1,"to":3,"msg_id":2}}
{"time":4000000,"type":"send","id":4,"src":"seq-kv","dest":"n0","body":{"type":"cas_ok","in_reply_to":2}}
{"time":5000000,"type":"send","id":5,"src":"c1","dest":"n1","body":{"type":"read","msg_id":7}}
{"time":5000000,"type":"recv","id":5,"src":"c1","dest":"n1"}
{"time":5000000,"type":"send","id":6,"src":"n1","dest":"seq-kv","body":{"type":"read","key":"sum","msg_id":9}}
{"time":5100000,"type":"recv","id":6,"src":"n1","dest":"seq-kv"}
{"time":5100000,"type":"send","id":8,"src":"seq-kv","dest":"n1","body":{"type":"read_ok","value":1,"in_reply_to":9}}
{"time":5200000,"type":"recv","id":8,"src":"seq-kv","dest":"n1"}
{"time":6000000,"type":"send","id":9,"src":"n0","dest":"seq-kv","body":{"type":"read","key":"sum","msg_id":3}}
{"time":6000000,"type":"send","id":10,"src":"seq-kv","dest":"n0","body":{"type":"read_ok","value":3,"in_reply_to":3}}
`

func TestRepliesOfSeqKVFromAnOldStateAreFound(t *testing.T) {
	r := tracetest.RunOf(t, nil, staleJournal)
	stale, err := stores.StaleReplies(model.Of(r))
	if err != nil || len(stale) != 1 || stale[0].Node != "n1" || stale[0].Value != "1" || stale[0].Held.Value != "3" {
		t.Fatalf("got %+v, %v, want one stale reply to n1, with 1 instead of 3", stale, err)
	}
	timeline, err := timeline.Follow(model.Of(r), "c1/7")
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := timeline.WriteText(&text); err != nil || !strings.Contains(text.String(), "read_ok from seq-kv 1, stale: held 3") {
		t.Errorf("want the read_ok to be marked as stale, got the error %v and:\n%s", err, text.String())
	}
}

func TestLinesThatServicesLogStandAfterTheirMessage(t *testing.T) {
	const log = `{"time":1000,"event":"receive","node":"n1","actor":"stdin","type":"read","id":"c1/7","src":"c1","clock":1,"body":{"type":"read","msg_id":7}}
{"time":1100,"event":"receive","node":"n1","actor":"greeter","type":"read","id":"n1:2","cause":"c1/7","clock":2}
{"level":"warn","time":1150,"event":"greeted","node":"n1","actor":"greeter","cause":"n1:2","by":"c1"}
{"level":"warn","time":1160,"event":"unrelated","node":"n1","actor":"greeter","cause":"n1:9"}
{"time":1200,"event":"send","node":"n1","actor":"stdout","type":"read_ok","id":"n1:3","cause":"n1:2","dest":"c1","clock":3}
`
	timeline, err := timeline.Follow(model.Of(tracetest.RunOf(t, map[string]string{"n1": log}, "")), "c1/7")
	if err != nil || len(timeline.Steps) != 4 || timeline.Steps[2].Text != `warn: greeted by="c1"` {
		t.Errorf("got %+v, %v, want 4 steps, the third being the logged warning", timeline, err)
	}
}
