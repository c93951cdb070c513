package diagnosis

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/workloadkit/runfiles"
	"eddy/testbench"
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
	exchange := func(links ...string) (messages []string) {
		for i := range 2 * circulationCopies * len(links) {
			link := links[i%len(links)]
			messages = append(messages, fmt.Sprintf(`3 send %d %s {"type":"gossip","message":7}`, 10+i, link), fmt.Sprintf(`3 recv %d %s`, 10+i, link))
		}
		return messages
	}
	retries := missingOnN2(t, exchange("n0 n1")...)
	explained(t, retries).hasOrder("*")
	afterLoss := missingOnN2(t, append([]string{`3 send 9 n1 n2 {"type":"gossip","message":7}`, `3 lost 9 n1 n2 "partition"`},
		exchange("n0 n1", "n1 n0")...)...)
	explained(t, afterLoss).hasOrder("*")
	flood := missingOnN2(t, exchange("n0 n1", "n1 n0")...)
	explained(t, flood).hasOrder("*, circulation").states("7", "n0", "0.002 s", "n2", "20", "1 request")
}

func TestLostValueIsFollowedThroughAFloodOfAnother(t *testing.T) {
	messages := []string{
		`3 send 3 n0 n2 {"type":"gossip","message":7}`, `3 lost 3 n0 n2 "partition"`,
		`4 send 4 c2 n0 {"type":"broadcast","message":8,"msg_id":2}`, `4 recv 4 c2 n0`,
	}
	for i := range 4 * circulationCopies {
		link := []string{"n0 n1", "n1 n0"}[i%2]
		messages = append(messages,
			fmt.Sprintf(`5 send %d %s {"type":"gossip","message":8}`, 10+i, link), fmt.Sprintf(`5 recv %d %s`, 10+i, link))
	}

	out := missingOnN2(t, messages...)
	out.Results.Net = &checker.Net{Servers: checker.NetFigures{MsgCount: circulationMessagesMax + 1}}
	explained(t, out).claims("lost value", claim.LostMessage).hasOrder("*, circulation").follows("7")
}

func TestNodeWhoseOutputIsIgnoredMayHaveSentTheValue(t *testing.T) {
	var messages []string // n0 usually forwards a value within a millisecond.
	for i := 3; i < 7; i++ {
		messages = append(messages, fmt.Sprintf(`%d send %[1]d c2 n0 {"type":"broadcast","message":%[1]d,"msg_id":%[1]d}`, i),
			fmt.Sprintf(`%d send 1%[1]d n0 n2 {"type":"gossip","message":%[1]d}`, i))
	}
	out := missingOnN2(t, messages...)
	out.Results.Problems = []checker.Problem{{Node: "n0", Kind: "unknown address", Text: "replied too late.", First: 20 * time.Second}}
	if err := (&runfiles.Manifest{Values: []string{"message"}}).Write(out.Meta.Dir); err != nil {
		t.Fatal(err)
	}
	r := explained(t, out).claims("lost value", claim.NotSent)
	r.expect("claim has the time of the error", strings.Contains(r.Cause.Text, "20.000 s"), true)
}

func TestHugeRunawayIsSearchedOnlyForALostValue(t *testing.T) {
	out := missingOnN2(t, `3 send 3 n0 n2 {"type":"gossip","message":7}`, `3 lost 3 n0 n2 "partition"`)
	out.Run.Runaway = "nodes never stop sending"
	out.Results.Net = &checker.Net{Servers: checker.NetFigures{MsgCount: runawayMessagesMax + 1}}
	explained(t, out).states(out.Run.Runaway).claims("lost value", claim.LostMessage).hasOrder("*, runaway")

	out.Results.Witnesses = nil
	explained(t, out).states(out.Run.Runaway).claims("flood", claim.Miscounted).hasOrder("*")
}

func TestRunawayNamesItsMostRepeatedMessage(t *testing.T) {
	var messages []string
	for i := 100; i < 160; i++ {
		messages = append(messages, fmt.Sprintf(`%d send %[1]d n0 n1 {"type":"sync","known":[7],"msg_id":%[1]d}`, i))
	}
	out := missingOnN2(t, messages...)
	out.Run.Runaway = "nodes never stop sending"
	explained(t, out).hasOrder("*, runaway").
		states(out.Run.Runaway, "n0", "n1", "60", "0.100 s", "0.159 s", "n1", "60", `{"type":"sync","known":[7],"msg_id":149}`, "msg_id")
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
	if err := (&runfiles.Manifest{Values: []string{"message"}}).Write(out.Meta.Dir); err != nil {
		t.Fatal(err)
	}
	out.History = historyOf(`60000 1 invoke read null`, `60001 1 ok read []`)
	out.Results.Problems = []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 20001 * time.Millisecond}}
	explained(t, out).claims("lost value", claim.NotSent).states("n0", "n2", "20.000 s").omits("59.999 s")
}
