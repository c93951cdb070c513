package slowest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/trace"
)

func TestLatenciesUnderMaelstromAreThoseOfTheHistory(t *testing.T) {
	const ms = int64(time.Millisecond)
	var history, messages []string
	op := func(at int64, typ string, process int) {
		history = append(history, fmt.Sprintf(`{"index":%d,"time":%d,"type":%q,"process":%d,"f":"echo","value":1}`, len(history), at*ms, typ, process))
	}
	request := func(client string, id int, sent, received int64) {
		n := len(messages)
		messages = append(messages,
			fmt.Sprintf(`{"time":%d,"type":"send","id":%d,"src":%q,"dest":"n0","body":{"type":"echo","msg_id":%d}}`, sent*ms, n, client, id),
			fmt.Sprintf(`{"time":%d,"type":"recv","id":%d,"src":%q,"dest":"n0"}`, sent*ms, n, client),
			fmt.Sprintf(`{"time":%d,"type":"send","id":%d,"src":"n0","dest":%q,"body":{"type":"echo_ok","in_reply_to":%d}}`, received*ms, n+1, client, id),
			fmt.Sprintf(`{"time":%d,"type":"recv","id":%d,"src":"n0","dest":%q}`, received*ms, n+1, client))
	}
	// The first request of c7 would fit either operation. Only its later ones show that it belongs to process 0.
	op(100, "invoke", 0)
	op(110, "invoke", 1)
	request("c7", 1, 120, 130)
	request("c8", 1, 131, 151)
	op(160, "ok", 1)
	op(200, "ok", 0)
	op(300, "invoke", 0) // An operation with two requests does not say how long each took in the client.
	request("c7", 2, 301, 306)
	request("c7", 3, 307, 310)
	op(390, "ok", 0)
	op(500, "invoke", 1)
	request("c8", 2, 501, 531)
	op(532, "ok", 1)
	dir := t.TempDir()
	for name, lines := range map[string][]string{
		trace.HistoryFile: history, trace.MessagesFile: messages, trace.RunFile: {`{"engine":"Maelstrom","nodes":1,"concurrency":"2"}`},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run, err := trace.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	report, err := Find(model.Of(run), 4, trace.Filter{})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range report.Requests {
		var sum time.Duration
		for _, took := range r.Parts {
			sum += took
		}
		if got = append(got, fmt.Sprint(r.ID, " ", r.At, " ", r.Latency)); sum != r.Latency {
			t.Errorf("%s took %v, with the parts %v", r.ID, r.Latency, r.Parts)
		}
	}
	if want := "c7/1 100ms 100ms, c8/1 110ms 50ms, c8/2 500ms 32ms, c7/2 301ms 5ms"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func TestPathEndsAtTheNodeThatReplied(t *testing.T) {
	run := tracetest.Untraced(t,
		`1 send 0 c1 n1 {"type":"read","msg_id":1}`, `1 recv 0 c1 n1`,
		`8 send 1 n2 c1 {"type":"read_ok","in_reply_to":1}`, `9 recv 1 n2 c1`,
	)
	report, err := Find(model.Of(run), 1, trace.Filter{})
	if err != nil {
		t.Fatal(err)
	}
	if r := report.Requests[0]; r.Node != "n1" || r.Path[len(r.Path)-1].Where != "n2 to the client" {
		t.Errorf(`got %+v, want a request to n1 whose path ends with "n2 to the client"`, r)
	}
}
