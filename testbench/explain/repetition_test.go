package explain

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/stored"
	"eddy/workload/checker"
)

// missingOnN2 returns a run in which n0 acknowledges the value 7, the given messages follow, and n2 misses the value.
func missingOnN2(t *testing.T, messages ...string) *testbench.Outcome {
	t.Helper()
	known, missed := checker.Event{Time: 2 * time.Millisecond, F: "broadcast"}, checker.Event{Process: 1, Time: time.Minute, F: "read"}
	r := checker.Results{Witnesses: []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage(`7`), Known: &known, LastMissed: &missed}}}
	out := outcomeOf(t, r, nil, append([]string{`1 send 1 c2 n0 {"type":"broadcast","message":7,"msg_id":1}`, `1 recv 1 c2 n0`,
		`2 send 2 n0 c2 {"type":"broadcast_ok","in_reply_to":1}`}, messages...)...)
	out.Meta.NodeOf = func(process int) string { return []string{"n0", "n2"}[process] }
	return out
}

func TestValueCirculatesOnlyIfItsSenderKeepsReceivingIt(t *testing.T) {
	const circulates = "kept passing that value on"
	exchange := func(links ...string) (messages []string) {
		for i := range 2 * circulationCopies * len(links) {
			link := links[i%len(links)]
			messages = append(messages, fmt.Sprintf(`3 send %d %s {"type":"gossip","message":7}`, 10+i, link), fmt.Sprintf(`3 recv %d %s`, 10+i, link))
		}
		return messages
	}
	retries := missingOnN2(t, exchange("n0 n1")...)
	if Of(retries.Meta.Dir, retries); strings.Contains(retries.Meta.Cause, circulates) {
		t.Errorf("retries on one link: %s", retries.Meta.Cause)
	}
	afterLoss := missingOnN2(t, append([]string{`3 send 9 n1 n2 {"type":"gossip","message":7}`, `3 lost 9 n1 n2 "partition"`},
		exchange("n0 n1", "n1 n0")...)...)
	if Of(afterLoss.Meta.Dir, afterLoss); strings.Contains(afterLoss.Meta.Cause, circulates) {
		t.Errorf("retries after a loss: %s", afterLoss.Meta.Cause)
	}
	flood := missingOnN2(t, exchange("n0 n1", "n1 n0")...)
	flood.Results.Net = &checker.Net{Servers: checker.NetFigures{MsgCount: circulationMessagesMax + 1}}
	const end = "n0 had received it 20 times from n1 alone, although clients had sent it in only 1 request. The checker found:" +
		" the value 7, acknowledged by n0 at 0.002 s, is missing from a read of n2 at 60.000 s."
	if follow := Of(flood.Meta.Dir, flood); !strings.HasSuffix(flood.Meta.Cause, end) || follow != "c2/1" {
		t.Errorf("a large flood: follow %q: %s", follow, flood.Meta.Cause)
	}
}

func TestNodeWhoseOutputIsIgnoredMayHaveSentTheValue(t *testing.T) {
	var messages []string // n0 usually forwards a value within a millisecond.
	for i := 3; i < 7; i++ {
		messages = append(messages, fmt.Sprintf(`%d send %[1]d c2 n0 {"type":"broadcast","message":%[1]d,"msg_id":%[1]d}`, i),
			fmt.Sprintf(`%d send 1%[1]d n0 n2 {"type":"gossip","message":%[1]d}`, i))
	}
	out := missingOnN2(t, messages...)
	out.Results.Problems = []checker.Problem{{Node: "n0", Kind: "unknown address", Text: "replied too late.", First: 20 * time.Second}}
	if err := (&stored.Manifest{Values: []string{"message"}}).Write(out.Meta.Dir); err != nil {
		t.Fatal(err)
	}
	if Of(out.Meta.Dir, out); !strings.Contains(out.Meta.Cause, ", as far as can be seen: the output of n0 was ignored from 20.000 s on.") {
		t.Error(out.Meta.Cause)
	}
}

func TestHugeRunawayIsNotSearched(t *testing.T) {
	out := missingOnN2(t, `3 send 3 n0 n2 {"type":"gossip","message":7}`, `3 lost 3 n0 n2 "partition"`)
	out.Run.Runaway = "nodes never stop sending"
	for count, searched := range map[int]bool{runawayMessagesMax: true, runawayMessagesMax + 1: false} {
		out.Results.Net = &checker.Net{Servers: checker.NetFigures{MsgCount: count}}
		if Of(out.Meta.Dir, out); strings.Contains(out.Meta.Cause, "lost in a partition") != searched ||
			strings.Count(out.Meta.Cause, "never stop sending") != 1 {
			t.Errorf("%d messages: %s", count, out.Meta.Cause)
		}
	}
}

func TestRunawayNamesItsMostRepeatedMessage(t *testing.T) {
	var messages []string
	for i := 100; i < 160; i++ {
		messages = append(messages, fmt.Sprintf(`%d send %[1]d n0 n1 {"type":"sync","known":[7],"msg_id":%[1]d}`, i))
	}
	out := missingOnN2(t, messages...)
	out.Run.Runaway = "nodes never stop sending"
	const want = `never stop sending. n0 sent the same sync to n1 at least 60 times between 0.100 s and 0.159 s, at regular` +
		` intervals. Since 0.000 s, n1 had sent back no reply for 60 requests of that type. The repeated message is` +
		` {"type":"sync","known":[7],"msg_id":149}, although its msg_id changes.`
	if Of(out.Meta.Dir, out); !strings.Contains(out.Meta.Cause, want) {
		t.Error(out.Meta.Cause)
	}
}

func TestTimeInWhichANodeDidNotSendAValueEndsWithItsExit(t *testing.T) {
	// Three other values establish that n0 normally forwards a value without delay.
	var others []string
	for value := 3; value <= 5; value++ {
		others = append(others, fmt.Sprintf(`%d send %[1]d0 c2 n0 {"type":"broadcast","message":%[1]d,"msg_id":%[1]d}`, value),
			fmt.Sprintf(`%d recv %[1]d0 c2 n0`, value),
			fmt.Sprintf(`%d send %[1]d1 n0 n2 {"type":"gossip","message":%[1]d}`, value), fmt.Sprintf(`%d recv %[1]d1 n0 n2`, value))
	}
	out := missingOnN2(t, others...)
	if err := (&stored.Manifest{Values: []string{"message"}}).Write(out.Meta.Dir); err != nil {
		t.Fatal(err)
	}
	out.History = historyOf(`60000 1 invoke read null`, `60001 1 ok read []`)
	out.Results.Problems = []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 20001 * time.Millisecond}}
	if Of(out.Meta.Dir, out); !strings.Contains(out.Meta.Cause, "s before it exited") {
		t.Error(out.Meta.Cause)
	}
}
