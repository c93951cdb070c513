package kafka

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/limits"
)

// eachKey joins count items, which are formatted with their numbers.
func eachKey(count int, format string) string {
	items := make([]string, count)
	for i := range items {
		items[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(items, ",")
}

func TestCommitOfMoreKeysThanTheJournalQueuesIsDurable(t *testing.T) {
	const keys = 100
	limits.JournalQueue.Set(t, 8)
	n := newNetwork(t, 1, 1, withDisk(Leaderless))
	n.Must("n0", `"type":"commit_offsets","offsets":{`+eachKey(keys, `"%d":7`)+`}`)
	n.Restart("n0")

	r := n.call("n0", `"type":"list_committed_offsets","keys":[`+eachKey(keys, `"%d"`)+`]`)
	if len(r.Offsets) != keys {
		t.Errorf("%d acknowledged offsets have survived a restart, want %d", len(r.Offsets), keys)
	}
}

func TestPollOfMoreKeysThanTheJournalReadsIsComplete(t *testing.T) {
	const keys = 20
	limits.JournalReads.Set(t, 2)
	n := newNetwork(t, 1, 1, withDisk(Leaderless))
	for i := range keys {
		n.Must("n0", sendFields(fmt.Sprint(i), "1"))
	}
	n.Restart("n0")

	poll := `"type":"poll","offsets":{` + eachKey(keys, `"%d":0`) + `}`
	first := n.Ask("n0", poll)
	second := n.Ask("n0", poll)

	if r := n.decode(n.Await(first)); len(r.Msgs) != keys {
		t.Errorf("the poll returned %d logs, want %d: %+v", len(r.Msgs), keys, r)
	}
	if r := n.decode(n.Await(second)); r.Code != unavailable && len(r.Msgs) != keys {
		t.Errorf("a poll behind it got %+v, want error %d or all %d logs", r, unavailable, keys)
	}
}

// If a promise overtook the entries that a full disk has rejected, the peer would not retransmit them after a restart.
func TestPromiseIsNotSavedBeforeFailedEntries(t *testing.T) {
	for delay := range 20 {
		n := newNetwork(t, uint64(delay), 2, withDisk(Leaderless))
		n.sendToAllKeys("n0", "1")

		n.Disks["n1"].Faults.Full = true
		n.Must("n0", sendFields("a", "2"))
		n.Run(time.Second + time.Duration(delay)*20*ms)

		n.Disks["n1"].Faults.Full = false
		n.Must("n0", sendFields("a", "3"))
		n.Run(50 * ms)

		n.Restart("n1")
		n.Run(5 * time.Second)
		if got := n.pollAll("n1", "a"); len(got) != 3 {
			t.Fatalf("delay %d: n1 has the entries %v, want three", delay, got)
		}
	}
}

// Both halves of a cluster could otherwise take their start to be the first.
func TestHalfOfTheNodesAssignNoOffsets(t *testing.T) {
	n := newNetwork(t, 1, 4, withDisk(Leaderless))
	n.Kill("n2")
	n.Kill("n3")
	n.Run(10 * time.Second)
	if r := n.call("n0", sendFields("a", "1")); r.Code != unavailable {
		t.Errorf("with two of four nodes, a send got %+v, want error %d", r, unavailable)
	}

	n.Start("n2")
	n.Run(10 * time.Second)
	n.Must("n0", sendFields("a", "1"))
}

func TestRequestsToASlowStoreSucceedAndAreSentOnce(t *testing.T) {
	n := newNetwork(t, 1, 1, Config{Strategy: CAS})
	n.Latency = func() time.Duration { return time.Second }
	n.Ask("n0", sendFields("a", "0"))
	for i := range 5 {
		n.Run(20 * time.Second)
		n.Ask("n0", sendFields("a", fmt.Sprint(i+1)))
	}
	n.Run(20 * time.Second)

	var requests []string
	n.OnMessage = func(m *nodetest.Message) {
		if m.Dest == "lin-kv" {
			requests = append(requests, m.Type())
		}
	}
	n.Must("n0", sendFields("a", "6"))
	n.Run(20 * time.Second)
	if len(requests) != 1 {
		t.Errorf("a send caused the requests %v, want one", requests)
	}
}

func TestEmptyNodeThatStartsCutOffIsSentEachEntryAboutOnce(t *testing.T) {
	const nodes, count = 7, 70
	n := newNetwork(t, 1, nodes, Config{Strategy: Leaderless})
	for i := range count {
		n.Must(n.IDs[i%nodes], sendFields("a", `"entry"`))
	}
	n.Run(time.Second)

	n.Kill("n2")
	n.Cut = func(from, to string) bool {
		betweenNodes := from[0] == 'n' && to[0] == 'n'
		return betweenNodes && (from == "n2" || to == "n2")
	}
	n.Start("n2")
	n.Run(5 * time.Second)

	sent := 0
	n.OnMessage = func(m *nodetest.Message) {
		if m.Dest == "n2" {
			sent += strings.Count(string(m.Data), `"entry"`)
		}
	}
	n.Cut = nil
	n.Run(20 * time.Second)

	if sent < count || sent > 2*count {
		t.Errorf("n2 was sent %d entries, want the %d that it was missing, and at most twice as many", sent, count)
	}
}
