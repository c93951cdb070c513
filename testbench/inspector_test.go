package testbench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/workload/builtin"
	"eddy/workload/checker"
)

func lintOptions() Options {
	o := Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit = "echo", 2, 20, 2*time.Second
	return o
}

func TestReplyThatAnswersNoRequestIsToldWithItsLineOncePerKind(t *testing.T) {
	for _, c := range []struct {
		name, fields string
		want         string
	}{
		{"id as text", `"type":"echo_ok","in_reply_to":"%d"`, `replied to c5 with "in_reply_to": "1", which is not an integer and matches no request`},
		{"id as a fraction", `"type":"echo_ok","in_reply_to":%d.5`, `"in_reply_to": 1.5, which is not an integer`},
		{"id of no request", `"type":"echo_ok","in_reply_to":7%d`, `"in_reply_to": 71, but c5 sent no such request`},
		{"no id", `"type":"echo_ok","echo":%d`, `without in_reply_to to clients, which ignore them; the first went to c5`},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := lintOptions()
			out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
				if b.Type != "echo" || n.id != "n0" {
					return false
				}
				n.send(src, fmt.Sprintf(c.fields, b.MsgID))
				n.send(src, fmt.Sprintf(c.fields, b.MsgID))
				n.handle(src, b)
				return true
			})
			if len(starting(out.Warnings, "n0 ")) != 1 {
				t.Fatalf("warnings %q", out.Warnings)
			}
			warning := starting(out.Warnings, "n0 ")[0]
			if !strings.Contains(warning, c.want) || !strings.Contains(warning, "times, first at") || !strings.Contains(warning, `Line: {"src":"n0"`) {
				t.Errorf("got %q, want %q with a count, the first time and the line", warning, c.want)
			}
			if len(out.Problems) != 0 {
				t.Errorf("Maelstrom passes over such replies, yet they are problems: %+v", out.Problems)
			}
		})
	}
}

// starting returns the texts that have the given prefix.
func starting(texts []string, start string) []string {
	var found []string
	for _, text := range texts {
		if strings.HasPrefix(text, start) {
			found = append(found, text)
		}
	}
	return found
}

func TestSecondReplyIsToldWhicheverNodeSendsIt(t *testing.T) {
	out := simulate(t, lintOptions(), func(n *fakeNode, src string, b body) bool {
		if b.Type != "echo" {
			return false
		}
		n.handle(src, b)
		n.handle(src, b)
		if n.id == "n1" && b.MsgID == 5 { // This adds one to the 26 duplicates for n1's own client.
			n.send("c5", `"type":"echo_ok","in_reply_to":1`)
		}
		return true
	})
	warnings := strings.Join(out.Warnings, "\n")
	for _, want := range []string{" sent a duplicate reply to request 1 from c", "; the client used the first reply (27 times, first at 0.000 s); n0 did the same"} {
		if !strings.Contains(warnings, want) {
			t.Errorf("%q is missing in %s", want, warnings)
		}
	}
	if isAbout(out.Tolerated, cluster.AboutForeignReply) {
		t.Errorf("a duplicate is marked as an accepted reply: %+v", out.Tolerated)
	}
}

func TestMessageWithoutATypeIsQuotedInAWarning(t *testing.T) {
	for fields, warned := range map[string]bool{
		`"part":1`: true, `"type":""`: true, `"type":null,"in_reply_to":0`: true, `"type":"share"`: false, `"in_reply_to":3`: false,
	} {
		out := simulate(t, lintOptions(), func(n *fakeNode, _ string, b body) bool {
			if b.Type == "echo" && n.id == "n0" {
				n.send("n1", fields)
			}
			return false
		})
		found := starting(out.Warnings, "n0 sent n1 a message without a type: {"+fields+"}")
		if (len(found) == 1) != warned || len(out.Problems) > 0 {
			t.Errorf("%s: warnings %q, problems %+v", fields, out.Warnings, out.Problems)
		}
	}
}

func isAbout(problems []checker.Problem, about string) bool {
	return slices.ContainsFunc(problems, func(p checker.Problem) bool { return p.About == about })
}

func TestSecondReplyToInitIsCalledOne(t *testing.T) {
	o := lintOptions()
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if b.Type == "echo" && n.id == "n1" {
			n.send("c1", `"type":"init_ok","in_reply_to":1`)
		}
		return false
	}).check(t, o)
	if len(out.Results.Problems) != 1 || out.Results.Valid != checker.Invalid {
		t.Fatalf("verdict %v, problems %+v", out.Results.Valid, out.Results.Problems)
	}
	if text := out.Results.Problems[0].Text; !strings.Contains(text, `sent a duplicate reply to init after client c1 had closed; the first reply was {"type":"init_ok","in_reply_to":1}`) || strings.Contains(text, "5s") {
		t.Errorf("got %q, want a duplicate reply to init that quotes the first reply and names no timeout", text)
	}
}

// Maelstrom closes the client that sends init, but not the one that sends the topology.
func TestSecondReplyToTopologyIsOnlyAWarning(t *testing.T) {
	o := smallOptions()
	run := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if b.Type == "topology" {
			n.handle(src, b)
			n.run.clock.At(time.Second, func() { n.handle(src, b) })
		}
		return b.Type == "topology"
	})
	if out := run.check(t, o); out.Results.Valid != checker.Valid || !strings.Contains(strings.Join(run.Warnings, "\n"), "duplicate reply") {
		t.Errorf("verdict %v, problems %+v, warnings %q", out.Results.Valid, out.Results.Problems, run.Warnings)
	}
}

func TestErrorsThatNodesAnswerAreCountedWithTheirText(t *testing.T) {
	o := lintOptions()
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if b.Type != "echo" || n.id != "n1" {
			return false
		}
		n.reply(src, b, `"type":"error","code":11,"text":"busy"`)
		return true
	}).check(t, o)
	if len(out.Meta.Errors) != 1 || !strings.HasPrefix(out.Meta.Errors[0], "error 11 (temporarily-unavailable) ") || !strings.HasSuffix(out.Meta.Errors[0], `"busy"`) ||
		!strings.Contains(out.Meta.Errors[0], "times from n1, first at ") {
		t.Errorf(`got %q, want one entry for error 11 from n1, with its count and the text "busy"`, out.Meta.Errors)
	}
	reason := out.Results.Workload.Reason()
	if !strings.Contains(reason, "error replies") {
		t.Errorf("got %q, want a reason that mentions error replies", reason)
	}
}

func TestBrokenFirstLineEndsTheWaitForInitAtOnce(t *testing.T) {
	run := simulate(t, lintOptions(), func(n *fakeNode, src string, b body) bool {
		if b.Type == "init" && n.id == "n1" {
			n.run.FromNode("n1", []byte("listening"))
		}
		return b.Type == "init" && n.id == "n1"
	})
	if run.Err == nil || !strings.Contains(run.Err.Error(), "listening") || run.Elapsed >= initTimeout {
		t.Errorf("after %v: %v", run.Elapsed, run.Err)
	}
}

func TestMsgIDOfTwoMessagesIsToldAndOfCopiesIsNot(t *testing.T) {
	reuse := func(text func(i int) string) []string {
		sent := 0
		return simulate(t, lintOptions(), func(n *fakeNode, src string, b body) bool {
			if b.Type == "echo" && n.id == "n1" {
				sent++
				n.send("n0", text(sent))
				n.send("n0", text(sent))
			}
			return false
		}).Warnings
	}
	different := reuse(func(i int) string { return fmt.Sprintf(`"type":"x","msg_id":1,"value":%d`, i) })
	if warnings := starting(different, "n1 used msg_id 1 for two different messages"); len(warnings) != 1 {
		t.Errorf("warnings %q", different)
	}
	if none := reuse(func(i int) string { return fmt.Sprintf(`"type":"x","msg_id":null,"value":%d`, i) }); len(none) != 0 {
		t.Errorf("with a null msg_id: warnings %q", none)
	}
	if none := reuse(func(i int) string { return fmt.Sprintf(`"type":"x_ok","msg_id":1,"in_reply_to":%d`, i) }); len(none) != 0 {
		t.Errorf("with replies: warnings %q", none)
	}
	if none := reuse(func(i int) string { return fmt.Sprintf(`"type":"x","msg_id":1,"eddy":"n1/%d@1"`, i) }); len(none) != 0 {
		t.Errorf("with traced retransmissions: warnings %q", none)
	}
	if same := reuse(func(i int) string { return fmt.Sprintf(`"type":"x","msg_id":%d,"value":%d`, i, i) }); len(same) != 0 {
		t.Errorf("warnings %q", same)
	}
}

func TestReplyThatAnotherClientWaitsForMayHaveGoneToTheWrongClient(t *testing.T) {
	o := lintOptions()
	o.NodeCount, o.Concurrency = 1, "2"
	first, wronged, last := "", "", 0
	out := simulate(t, o, func(n *fakeNode, src string, b body) bool {
		if b.Type != "echo" || wronged != "" {
			return false
		}
		if first == "" {
			first = src
		}
		if src == first {
			last = b.MsgID
		}
		if src == first || b.MsgID >= last {
			return false
		}
		wronged, last = src, b.MsgID
		n.send(first, fmt.Sprintf(`"type":"echo_ok","in_reply_to":%d`, last))
		return true
	})
	warnings := strings.Join(out.Warnings, "\n")
	if !strings.Contains(warnings, fmt.Sprintf("; %s is waiting for a reply to its own request %d, so this reply may have the wrong dest", wronged, last)) {
		t.Errorf("want a warning that %q is waiting for a reply to its request %v, got:\n%s", wronged, last, warnings)
	}
}

func TestALineThatOnlyMaelstromAcceptsIsAWarning(t *testing.T) {
	run := twoNodes(t, &virtualClock{})
	run.FromNode("n0", []byte(`{"src":"n0","dest":"seq-kv","body":{"type":"read","key":1,"msg_id":1}} {"src":"n0"}`))
	warnings := strings.Join(run.cluster.Findings.Warnings(), "\n")
	if !strings.Contains(warnings, "a second message stands on the same line and is lost") ||
		!isAbout(run.cluster.Findings.Problems(true), cluster.AboutSharedLine) || len(run.cluster.Findings.Problems(false)) > 0 {
		t.Errorf("warnings %q, problems %+v", warnings, run.cluster.Findings.Problems(false))
	}
}

func TestAMessageToANodeThatMayNotRunYetIsAWarning(t *testing.T) {
	out := simulate(t, lintOptions(), func(n *fakeNode, _ string, b body) bool {
		if b.Type == "init" && n.id == "n0" {
			n.send("n1", `"type":"hello"`)
		}
		return b.Type == "hello"
	})
	if warnings := starting(out.Warnings, "n0 "); len(warnings) != 1 || !strings.Contains(warnings[0], "sent a message to n1 before n1 had replied to init") {
		t.Errorf("got %q, want one warning that n0 sent to n1 before n1 had replied to init", out.Warnings)
	}
}
