package timeline_test

import (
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

// withExit returns a run with the given messages, in whose results n2 has exited. fields holds the details as JSON.
func withExit(t *testing.T, fields string, messages ...string) *trace.Run {
	t.Helper()
	return withProblem(t, `"kind":"exit",`+fields, messages...)
}

// withProblem is like withExit for any problem of n2.
func withProblem(t *testing.T, fields string, messages ...string) *trace.Run {
	t.Helper()
	r := tracetest.Untraced(t, messages...)
	results := `{"problems":[{"node":"n2",` + fields + `}]}`
	if err := os.WriteFile(filepath.Join(r.Dir, trace.ResultsFile), []byte(results), 0o644); err != nil {
		t.Fatal(err)
	}
	return r
}

func followText(t *testing.T, r *trace.Run, subject string) string {
	t.Helper()
	s, err := timeline.Follow(model.Of(r), subject)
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
		`7 send 6 c3 n2 {"type":"read","msg_id":1}`, `7 recv 6 c3 n2`, // This shows that n2 has gone.
		`10 send 2 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `10 recv 2 c1 n0`,
		`11 send 3 n0 n1 {"type":"gossip","message":7}`, `30 recv 3 n0 n1`,
		`31 send 4 n1 n2 {"type":"gossip","message":7}`, `50 recv 4 n1 n2`,
		`60 send 5 c2 n2 {"type":"broadcast","message":8,"msg_id":1}`, `60 recv 5 c2 n2`,
	}
	for fields, exit := range map[string]string{
		`"first_ns":5000000`:                  "n2 exited at 0.005 s",
		`"after_first":true`:                  "n2 exited some time after 0.005 s",
		`"after_first":true,"suspected":true`: "n2 exited some time after 0.005 s",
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

func expectPhrases(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, want := range phrases {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from: %s", want, text)
		}
	}
}

func TestListingMarksAllDeliveriesAfterAnExit(t *testing.T) {
	r := withExit(t, `"after_first":true`, `5 send 0 n2 n0 {"type":"hello"}`,
		`50 send 1 n0 n2 {"type":"gossip","message":7}`, `50 recv 1 n0 n2`,
		`60 send 2 c1 n2 {"type":"read","msg_id":1}`, `60 recv 2 c1 n2`)

	var text strings.Builder
	if err := timeline.List(&text, model.Of(r), trace.Filter{Node: "n2"}, 0, false); err != nil {
		t.Fatal(err)
	}
	const mark = "  RECEIVER EXITED"
	expectPhrases(t, text.String(), "n0:1 gossip from n0"+mark, "c1/1 read from c1"+mark)
}

func TestListingCountsMostDeliveriesAfterAnExit(t *testing.T) {
	messages := []string{`5 send 0 n2 n0 {"type":"hello"}`}
	for i := 50; i < 80; i++ {
		messages = append(messages,
			fmt.Sprintf(`%d send %[1]d n0 n2 {"type":"gossip","message":%[1]d}`, i), fmt.Sprintf(`%d recv %[1]d n0 n2`, i))
	}
	r := withExit(t, `"after_first":true`, messages...)

	for limit, want := range map[int]int{200: 5, 0: 30} {
		var text strings.Builder
		if err := timeline.List(&text, model.Of(r), trace.Filter{Node: "n2"}, limit, false); err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(text.String(), "RECEIVER EXITED"); got != want {
			t.Errorf("with the limit %d, %d deliveries are listed, want %d:\n%s", limit, got, want, &text)
		}
		if limit > 0 {
			expectPhrases(t, text.String(), "n2 never read 25 more messages", "from 0.055 s to 0.079 s: --list 0 shows all")
		}
	}
}

func TestNodeThatDiedWhileHandlingAValueIsNotKnownToHaveIt(t *testing.T) {
	const (
		request = `11 send 1 n0 n2 {"type":"gossip","message":7,"msg_id":4}`
		oneWay  = `11 send 1 n0 n2 {"type":"gossip","message":7}`
		reply   = `13 send 2 n2 n0 {"type":"gossip_ok","in_reply_to":4}`
		read    = `13 send 2 n2 c2 {"type":"read_ok","messages":[7],"in_reply_to":1}`
		other   = `13 send 2 n2 n0 {"type":"hello"}`
		later   = `90 send 2 n2 n0 {"type":"hello"}`
	)
	for _, c := range []struct {
		name, gossip, lastOutput string
		has                      bool
	}{
		{"acknowledged", request, reply, true},
		{"returned by a read", oneWay, read, true},
		{"survived", oneWay, later, true},
		{"not survived", oneWay, other, false},
		{"never acknowledged", request, later, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := withExit(t, `"after_first":true`,
				`10 send 0 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `10 recv 0 c1 n0`,
				c.gossip, `12 recv 1 n0 n2`, c.lastOutput)
			text := followText(t, r, "7")

			if c.has {
				expectPhrases(t, text, "value 7 is on 2 of 2 nodes")
				return
			}
			expectPhrases(t, text, "value 7 is known to be on 1 of 2 nodes",
				"not known to be on n2: it was delivered at 0.012 s (message n0:1)")
			if strings.Contains(text, "+value 7 because of n0:1") {
				t.Errorf("got a step in which n2 learns the value, want none: %s", text)
			}
		})
	}
}

func TestExitIsBlamedOnlyIfTheValueNeededItsNode(t *testing.T) {
	// n0 sends its values directly to both peers, but omits n1 for the value 8.
	r := withExit(t, `"first_ns":20000000`, `0 send 0 n2 n1 {"type":"hello"}`, `0 send 1 n1 n2 {"type":"hello"}`,
		`1 send 2 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `1 recv 2 c1 n0`,
		`2 send 3 n0 n1 {"type":"gossip","message":7}`, `2 recv 3 n0 n1`,
		`2 send 4 n0 n2 {"type":"gossip","message":7}`, `2 recv 4 n0 n2`,
		`50 send 5 c1 n0 {"type":"broadcast","message":8,"msg_id":2}`, `50 recv 5 c1 n0`,
		`51 send 6 n0 n2 {"type":"gossip","message":8}`, `51 recv 6 n0 n2`,
		`51 send 7 n0 c1 {"type":"broadcast_ok","in_reply_to":2}`)
	expectPhrases(t, followText(t, r, "8"), "missing on n1: n0 received it at 0.050 s, but never sent it to n1")
}

func TestOnlyHolderThatDiedIsBlamedRatherThanAnEarlierExit(t *testing.T) {
	r := withExit(t, `"first_ns":5000000,"others":["n0"],"others_first_ns":[50000000]`,
		`0 send 0 n0 n1 {"type":"hello"}`, `0 send 1 n0 n2 {"type":"hello"}`,
		`0 send 2 n2 n1 {"type":"hello"}`, `0 send 3 n1 n2 {"type":"hello"}`,
		`50 send 4 c1 n0 {"type":"broadcast","message":8,"msg_id":1}`, `50 recv 4 c1 n0`)
	expectPhrases(t, followText(t, r, "8"),
		"missing on n1, n2: n0 received it at 0.050 s. n0 exited at 0.050 s, before it had sent it to any node")
}

func TestDeliveryToAFailedNodeCountsOnlyAfterASignOfLife(t *testing.T) {
	const (
		oneWay  = `11 send 1 n0 n2 {"type":"gossip","message":7}`
		request = `11 send 1 n0 n2 {"type":"gossip","message":7,"msg_id":4}`
		before  = `12 send 2 n2 n0 {"type":"hello"}`
		later   = `30 send 2 n2 n0 {"type":"hello"}`
		reply   = `13 send 2 n2 n0 {"type":"gossip_ok","in_reply_to":4}`

		slowExit  = `"kind":"exit","first_ns":45000000`
		laterExit = `"kind":"exit","first_ns":500000000`
		silence   = `"kind":"silence","first_ns":200000000`
	)
	for _, c := range []struct{ name, problem, gossip, lastOutput, want string }{
		{"slow exit", slowExit, oneWay, before, "nothing shows that n2 kept it. n2 exited at 0.045 s"},
		{"output before the exit", slowExit, oneWay, later, "is on 2 of 2 nodes"},
		{"quiet long before the exit", laterExit, oneWay, before, "is on 2 of 2 nodes"},
		{"hung", silence, oneWay, before, "nothing shows that n2 kept it. n2 left requests unanswered from 0.200 s"},
		{"hung, but still sending", silence, request, later, "not known to be on n2"},
		{"acknowledged before the hang", silence, request, reply, "is on 2 of 2 nodes"},
		{"output before the hang", silence, oneWay, later, "is on 2 of 2 nodes"},
		{"quiet without failing", `"kind":"unusual reply"`, oneWay, before, "is on 2 of 2 nodes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := withProblem(t, c.problem,
				`10 send 0 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `10 recv 0 c1 n0`,
				c.gossip, `12 recv 1 n0 n2`, c.lastOutput)
			expectPhrases(t, followText(t, r, "7"), c.want)
		})
	}
}

// interrupt marks a run as interrupted.
func interrupt(t *testing.T, r *trace.Run) {
	t.Helper()
	manifest := `{"values":["message"],"interrupted":true}`
	if err := os.WriteFile(filepath.Join(r.Dir, trace.RunFile), []byte(manifest), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestInterruptedRunSaysHowFarAValueHadCome(t *testing.T) {
	r := tracetest.Untraced(t, `0 send 0 n2 n1 {"type":"hello"}`, `0 send 1 n3 n1 {"type":"hello"}`,
		`50 send 2 c1 n0 {"type":"broadcast","message":8,"msg_id":1}`, `50 recv 2 c1 n0`,
		`51 send 3 n0 n1 {"type":"gossip","message":8}`, `60 recv 3 n0 n1`,
		`61 send 4 n1 n2 {"type":"gossip","message":8}`)
	interrupt(t, r)
	expectPhrases(t, followText(t, r, "8"),
		"not yet on n2: n1 sent it at 0.061 s, and the recording ends while that message is in flight",
		"not yet on n3: n1 received it at 0.060 s, and the recording ends")
}

func TestValueThatWasAboutToBeSentInAnInterruptedRunIsNotMissing(t *testing.T) {
	r := tracetest.Untraced(t, `0 send 0 n0 n1 {"type":"hello"}`, `0 send 1 n1 n0 {"type":"hello"}`,
		`50 send 2 c1 n0 {"type":"broadcast","message":8,"msg_id":1}`, `50 recv 2 c1 n0`,
		`51 send 3 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`)
	expectPhrases(t, followText(t, r, "8"), "missing on n1: n0 received it at 0.050 s, but never sent it to n1")

	interrupt(t, r)
	expectPhrases(t, followText(t, r, "8"), "not yet on n1: n0 received it at 0.050 s, and the recording ends")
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
