package timeline_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/trace/tracetest"
)

// withExit returns a run with the given messages, in whose results n2 has exited. fields holds the details as JSON.
func withExit(t *testing.T, fields string, messages ...string) *trace.Run {
	t.Helper()
	r := tracetest.Untraced(t, messages...)
	results := `{"problems":[{"node":"n2","kind":"exit",` + fields + `}]}`
	if err := os.WriteFile(filepath.Join(r.Dir, trace.ResultsFile), []byte(results), 0o644); err != nil {
		t.Fatal(err)
	}
	return r
}

func followText(t *testing.T, r *trace.Run, subject string) string {
	t.Helper()
	s, err := timeline.Follow(r, subject)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := s.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

func TestNothingReachesANodeAfterItsExit(t *testing.T) {
	messages := []string{
		`5 send 0 n2 n3 {"type":"hello"}`, `5 recv 0 n2 n3`, `6 send 1 n3 n2 {"type":"hello"}`,
		`10 send 2 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `10 recv 2 c1 n0`,
		`11 send 3 n0 n1 {"type":"gossip","message":7}`, `30 recv 3 n0 n1`,
		`31 send 4 n1 n2 {"type":"gossip","message":7}`, `50 recv 4 n1 n2`,
		`60 send 5 c2 n2 {"type":"broadcast","message":8,"msg_id":1}`, `60 recv 5 c2 n2`,
	}
	for fields, exit := range map[string]string{
		`"first_ns":5000000`:                  "n2 exited at 0.005 s",
		`"after_first":true`:                  "n2 exited some time after 0.005 s",
		`"after_first":true,"suspected":true`: "n2 may have exited some time after 0.005 s",
	} {
		r := withExit(t, fields, messages...)
		for subject, wanted := range map[string][]string{
			"7": {
				"is on 2 of 4 nodes", "missing on n2: " + exit, "to reach n1,",
				"missing on n3: it did not reach n2 either. " + exit,
			},
			"8":    {"a client sent it to n2 at 0.060 s (message c2/1), but " + exit},
			"n1:4": {"left n1 for n2 at 0.031 s: delivered after the receiver's last sign of life"},
		} {
			text := followText(t, r, subject)
			for _, want := range wanted {
				if !strings.Contains(text, want) {
					t.Errorf("%s: %q is missing from: %s", fields, want, text)
				}
			}
		}
	}
}

func TestNodeThatExitsSoonAfterALossIsNotBlamedForNotRetransmitting(t *testing.T) {
	for at, want := range map[string]string{
		"500000000":  "n2 exited at 0.500 s, before it had retransmitted it to n0",
		"3000000000": "n2 never retransmitted it to n0",
	} {
		r := withExit(t, `"first_ns":`+at, `0 send 0 n0 n2 {"type":"hello"}`,
			`1 send 1 c1 n2 {"type":"broadcast","message":77,"msg_id":1}`, `1 recv 1 c1 n2`,
			`2 send 2 n2 n0 {"type":"gossip","message":77}`, `2 lost 2 n2 n0 partition`)
		if text := explainValue(t, r, "n0").Text; !strings.HasSuffix(text, want) {
			t.Errorf("got %q, want the ending %q", text, want)
		}
	}
}
