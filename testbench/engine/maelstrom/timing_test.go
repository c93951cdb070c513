package maelstrom

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/cluster/network"
	"eddy/testbench/stored"
	"eddy/workload/history"
)

func TestAnnouncedStartStandsUnlessARequestWouldPrecedeItsInvocation(t *testing.T) {
	const ms = time.Millisecond
	zero := time.Unix(1_700_000_000, 0)
	announced := zero.Add(time.Hour)
	for latest, want := range map[time.Duration]origin{
		time.Hour + 2*ms: {announced, time.Hour},
		time.Hour - 7*ms: {announced.Add(-7 * ms), time.Hour - 7*ms},
		5 * time.Hour:    {announced, 5 * time.Hour}, // The journal uses a different clock.
	} {
		if got := originOf(announced, latest, zero); got != want {
			t.Errorf("latest %v: %v, want %v", latest, got, want)
		}
	}
}

func TestSlowFirstRequestDoesNotShiftTheJournal(t *testing.T) {
	const ms, start = time.Millisecond, time.Hour
	var h history.History
	var j journal
	for i, op := range []struct {
		f        string
		requests []string
		delay    time.Duration
	}{
		{"send", []string{"send"}, 60 * ms},
		{"poll", []string{"poll", "commit_offsets", "commit_offsets"}, 5 * ms},
		{"crash", nil, 0},
		{"send", []string{"send"}, 1 * ms},
		{"poll", []string{"poll"}, 9 * ms},
	} {
		invoked := time.Duration(i+1) * 100 * ms
		h = append(h, history.Op{Type: history.Invoke, F: op.f, Time: invoked})
		for _, typ := range op.requests {
			request := network.Message{Src: "c1", Dest: "n0", Body: []byte(`{"type":"` + typ + `"}`)}
			if err := j.survey(&journalEvent{at: start + invoked + op.delay, message: request}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := j.latestStart(h); got != start+ms {
		t.Errorf("the latest start is %v after the true one, want 1ms", got-start)
	}
}

func TestHeadOfLineWaitIsNotLateness(t *testing.T) {
	const ms = time.Millisecond
	for late, warns := range map[time.Duration]bool{ms: false, 80 * ms: true} {
		out := testbench.Outcome{Options: options("broadcast")}
		out.Options.LatencyMs, out.Meta.Dir = 100, t.TempDir()
		recording, err := stored.NewRecording(out.Meta.Dir, 0)
		if err != nil {
			t.Fatal(err)
		}
		for i := range int64(20) {
			at, body := time.Duration(i)*time.Second, []byte(`{"type":"x"}`)
			peer := &network.Message{ID: 2 * i, Src: "n1", Dest: "n0", Body: body}
			request := &network.Message{ID: 2*i + 1, Src: "c1", Dest: "n0", Body: body}
			recording.Sent(at, peer)
			recording.Sent(at+5*ms, request)
			recording.Received(at+100*ms, peer)
			recording.Received(at+100*ms+late, request)
			duplicate := &network.Message{ID: 100 + i, Src: "n0", Dest: "c1", Body: body} // It waits for the next request.
			recording.Sent(at+200*ms, duplicate)
			recording.Received(at+900*ms, duplicate)
		}
		if err := recording.Close(); err != nil {
			t.Fatal(err)
		}
		if warning := busyWarning(&out); strings.Contains(warning, "too busy") != warns {
			t.Errorf("%v late: warning %q", late, warning)
		}
	}
}

func TestLateDeliveriesCauseAWarning(t *testing.T) {
	for late, warns := range map[time.Duration]bool{2 * time.Millisecond: false, 80 * time.Millisecond: true} {
		out := testbench.Outcome{Options: options("broadcast")}
		out.Options.LatencyMs, out.Meta.Dir = 100, t.TempDir()
		var lines strings.Builder
		for id := range 20 {
			sent := time.Duration(id) * time.Second
			fmt.Fprintf(&lines, `{"time":%d,"type":"send","id":%d,"src":"n0","dest":"n1","body":{"type":"gossip"}}`+"\n", sent, id)
			fmt.Fprintf(&lines, `{"time":%d,"type":"recv","id":%d,"src":"n0","dest":"n1"}`+"\n",
				sent+100*time.Millisecond+late, id)
		}
		if err := os.WriteFile(filepath.Join(out.Meta.Dir, stored.MessagesFile), []byte(lines.String()),
			0o600); err != nil {
			t.Fatal(err)
		}
		if warning := busyWarning(&out); strings.Contains(warning, "too busy") != warns {
			t.Errorf("%v late: warning %q", late, warning)
		}
	}
}

func TestLaterOperationsDoNotCountAgainstTheLimitOfEarlierMessages(t *testing.T) {
	paths, _ := filepath.Glob("testdata/net-journal/*.fressian")
	dir := t.TempDir()
	recording, err := stored.NewRecording(dir, 1<<20)
	if err != nil || len(paths) == 0 {
		t.Fatal(err, paths)
	}
	long := []byte(`"` + strings.Repeat("x", 2<<20) + `"`)
	h := history.History{
		{Type: history.Invoke, F: "read"}, {Index: 1, Type: history.OK, F: "read", Time: time.Hour, Value: long},
	}
	if _, err := recordTest(recording, paths, h, 0, time.Time{}); err != nil || recording.Close() != nil {
		t.Fatal(err)
	}
	ops, _ := os.ReadFile(filepath.Join(dir, stored.HistoryFile))
	messages, _ := os.ReadFile(filepath.Join(dir, stored.MessagesFile))
	if warning := recording.Warning(); warning != "" || len(ops) < len(long) || len(messages) == 0 {
		t.Errorf("%d bytes of history and %d of messages: %s", len(ops), len(messages), warning)
	}
}

func TestForwardedRequestsDoNotShiftTheJournal(t *testing.T) {
	const start = time.Hour
	var h history.History
	var j journal
	for id := 1; id <= 3; id++ {
		invoked := time.Duration(id) * time.Second
		h = append(h, history.Op{Type: history.Invoke, F: "read", Time: invoked})
		for _, dest := range []string{"n1", "n0"} { // n1 forwards the request to the leader.
			request := network.Message{Src: "c1", Dest: dest, Body: fmt.Appendf(nil, `{"type":"read","msg_id":%d}`, id)}
			if err := j.survey(&journalEvent{at: start + invoked, message: request}); err != nil {
				t.Fatal(err)
			}
		}
	}

	if got := j.latestStart(h); got != start {
		t.Errorf("the latest start is %v from the true one", got-start)
	}
}
