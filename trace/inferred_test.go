package trace_test

import (
	"slices"
	"testing"

	"eddy/trace"
)

func TestJournalCompletesTheRecordsOfActors(t *testing.T) {
	run, err := trace.Held(map[string][]byte{
		"node-logs/n1.log": []byte(`{"time":1000,"event":"spawn","node":"n1","actor":"set"}
{"time":1020,"event":"receive","node":"n1","actor":"set","type":"main.read","id":"n1:1.1"}
`),
		trace.MessagesFile: []byte(`{"time":5,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"read","msg_id":2}}
{"time":10,"type":"recv","id":1,"src":"c1","dest":"n1"}
{"time":30,"type":"send","id":2,"src":"n1","dest":"c1","body":{"type":"read_ok","in_reply_to":2}}
`),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if run.Untraced() || !run.Inferred() {
		t.Errorf("Untraced is %v and Inferred is %v", run.Untraced(), run.Inferred())
	}
	var got []string
	err = run.Merged(func(e *trace.Record) error {
		got = append(got, e.Actor+" "+e.Kind)
		return nil
	})
	want := []string{"set spawn", "stdin receive", "set receive", "stdout send"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
	tally, err := run.Records(func(*trace.Record) error { return nil })
	if err != nil || int(tally.Records) != len(want) {
		t.Errorf("got %d records and %v, want %d", tally.Records, err, len(want))
	}
}
