package analysis

import (
	"bufio"
	"compress/gzip"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"eddy/workload/history"
)

// TestCountsAreJepsens compares the analysis with the counts from jepsen.tests.kafka in Jepsen 0.3.7, for 175 random
// runs of varying length. The runs avoid two cases that make Jepsen's checker fail: a polled message that was never
// sent, and a key whose polls were all empty.
func TestCountsAreJepsens(t *testing.T) {
	file, err := os.Open("testdata/jepsen.edn.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, 1<<20)
	runs, met := 0, map[string]int{}
	for lines.Scan() {
		raw, err := history.ReadResults(strings.NewReader(lines.Text()), "jepsen.edn")
		if err != nil {
			t.Fatal(err)
		}
		var c struct {
			History json.RawMessage
			Errors  map[string]int
			Lag     int64
		}
		if err := json.Unmarshal(raw, &c); err != nil {
			t.Fatal(err)
		}
		h, err := history.Read(strings.NewReader(string(c.History)), "jepsen.edn")
		if err != nil {
			t.Fatal(err)
		}
		pairs, err := h.Pair()
		if err != nil {
			t.Fatal(err)
		}
		found, err := Analyze(h, pairs, nil)
		if err != nil {
			t.Fatal(err)
		}
		runs++
		ours := map[string]int{}
		for kind, cases := range found.Cases {
			ours[kind] = len(cases)
		}
		for _, u := range found.Unseen {
			ours[Unseen] += len(u.Messages)
		}
		for kind, n := range c.Errors {
			met[kind]++
			switch {
			case kind == "strong-PL-2-cycle-exists": // Jepsen adds this whenever it finds a G1c-realtime
				if ours[FutureRead] == 0 {
					t.Errorf("run %d: %s, and no %s", runs, kind, FutureRead)
				}
			case kind == FutureRead: // Jepsen counts components rather than messages, so the counts may differ
				if ours[kind] == 0 {
					t.Errorf("run %d: no %s", runs, kind)
				}
			case ours[kind] != n && (c.Errors[InconsistentOffsets] == 0 || !ofOrder[kind]):
				t.Errorf("run %d: %d %s, Jepsen counts %d", runs, ours[kind], kind, n)
			}
		}
		for kind := range ours {
			if c.Errors[kind] == 0 && (c.Errors[InconsistentOffsets] == 0 || !ofOrder[kind]) {
				t.Errorf("run %d: %d %s, which Jepsen does not find", runs, ours[kind], kind)
			}
		}
		if lag := found.Lag; lag != nil && lag.LagNs != c.Lag || lag == nil && c.Lag != 0 {
			t.Errorf("run %d: the worst lag is %+v, Jepsen's %d ns", runs, lag, c.Lag)
		}
	}
	if err := lines.Err(); err != nil || runs != 175 {
		t.Errorf("%d runs, %v", runs, err)
	}
	for _, kind := range []string{Duplicate, AbortedRead, FutureRead, InconsistentOffsets, InternalNonmonotonicPoll, InternalPollSkip, LostWrite, NonmonotonicPoll, NonmonotonicSend, PollSkip, Unseen} {
		if met[kind] == 0 {
			t.Errorf("no run shows %s", kind)
		}
	}
}

// ofOrder holds the anomalies that depend on the order of a key's messages. If an offset has several messages, Jepsen
// picks an arbitrary one for that order.
var ofOrder = map[string]bool{InternalNonmonotonicPoll: true, InternalPollSkip: true, NonmonotonicPoll: true, NonmonotonicSend: true, PollSkip: true}
