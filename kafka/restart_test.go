package kafka

import (
	"fmt"
	"slices"
	"testing"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// No entry is lost when one node at a time loses its memory, and no offset is assigned twice.
func TestRestartPreservesEntriesAndOffsets(t *testing.T) {
	const firstSends, rounds, sendsPerRound = 60, 3, 30
	const sends = firstSends + rounds*sendsPerRound
	for name, config := range configs() {
		n := newNetwork(t, 3, 3, config)
		offsets := map[int64]int{}
		for i := range firstSends {
			offsets[n.send(n.IDs[i%3], "a", fmt.Sprint(i))]++
		}
		n.call("n0", `"type":"commit_offsets","offsets":{"a":7}`)
		n.Run(3 * time.Second)

		for round := range rounds {
			n.Restart(n.IDs[round])
			n.Run(10 * ms)
			for i := range sendsPerRound {
				offsets[n.send(n.IDs[(round+i)%3], "a", fmt.Sprint(1000*(round+1)+i))]++
			}
			n.Run(5 * time.Second)
		}

		want := n.pollAll("n0", "a")
		if len(want) != sends {
			t.Errorf("%s: n0 has %d entries, want %d", name, len(want), sends)
		}
		if len(offsets) != sends {
			t.Errorf("%s: the sends got %d different offsets, want %d", name, len(offsets), sends)
		}
		for _, on := range n.IDs {
			if got := n.pollAll(on, "a"); !slices.Equal(got, want) {
				t.Errorf("%s: %s has %v\nwant the entries of n0: %v", name, on, got, want)
			}
			if got := n.call(on, `"type":"list_committed_offsets","keys":["a"]`).Offsets["a"]; got != 7 {
				t.Errorf("%s: committed offset on %s = %d, want 7", name, on, got)
			}
		}
	}
}

// Polls skip no entries while the logs are being transferred to a restarted node.
func TestPollAfterRestartSkipsNothing(t *testing.T) {
	const sendsBefore, sendsAfter = 300, 100
	for name, config := range configs() {
		config.ChunkBytes = 0 // reading many small chunks would exceed a client's timeout
		n := newNetwork(t, 5, 3, config)
		for i := range sendsBefore {
			n.send(n.IDs[i%3], "a", fmt.Sprintf(`"%d-%01000d"`, i, 0))
		}
		n.Run(3 * time.Second)

		n.Restart("n1")
		var seen []string
		for i := range sendsAfter {
			n.send(n.IDs[i%3], "a", fmt.Sprint(i))
			next := int64(0)
			if len(seen) > 0 {
				next = int64(offsetIn(seen[len(seen)-1])) + 1
			}
			seen = append(seen, entries(n.call("n1", pollFields("a", next)), "a")...)
		}
		n.Run(5 * time.Second)

		whole := n.pollAll("n0", "a")
		if len(whole) != sendsBefore+sendsAfter {
			t.Errorf("%s: n0 has %d entries, want %d", name, len(whole), sendsBefore+sendsAfter)
		}
		if len(seen) > len(whole) || !slices.Equal(seen, whole[:len(seen)]) {
			t.Errorf("%s: polls showed %d entries, want a prefix of the log without gaps", name, len(seen))
		}
	}
}

// With --acks all a send waits for every node, but times out before its client does.
func TestAcksAllWaitsForPeers(t *testing.T) {
	const minWait, maxWait = 4 * time.Second, 4900 * ms
	n := newNetwork(t, 1, 3, Config{Strategy: Leaderless, Acks: AcksAll})
	n.send("n0", "a", "1")

	cut := true
	n.Cut = func(src, dest string) bool { return cut && (src == "n2" || dest == "n2") }
	start := n.Simulator.Elapsed()
	s := n.call("n0", sendFields("a", "2"))
	if s.Type != "error" {
		t.Errorf("a send during a partition got %+v, want an error", s)
	}
	if s.Code != maelstrom.Timeout {
		t.Errorf("a send during a partition got error %d, want %d", s.Code, maelstrom.Timeout)
	}
	if took := n.Simulator.Elapsed() - start; took < minWait || took > maxWait {
		t.Errorf("the reply took %v, want %v to %v", took, minWait, maxWait)
	}

	acknowledged := false
	n.callAsync("n0", sendFields("a", "3"), func(s reply) { acknowledged = s.Type == "send_ok" })
	n.Run(2 * time.Second)
	if acknowledged {
		t.Error("the send was acknowledged during the partition, want it to wait for every node")
	}

	cut = false
	n.Run(2 * time.Second)
	if !acknowledged {
		t.Error("the send is not acknowledged after the partition, want send_ok")
	}
	if got := n.pollAll("n2", "a"); len(got) != 3 {
		t.Errorf("n2 has %v, want three entries", got)
	}
}

// With --acks 1 a killed node loses the entries that it had not sent yet.
func TestKillLosesUnreplicatedEntries(t *testing.T) {
	n := newNetwork(t, 1, 2, Config{Strategy: Leaderless, Window: time.Second, Retry: 5 * time.Second})
	n.send("n0", "a", "1")
	n.Run(10 * time.Second)

	n.send("n0", "a", "2")
	n.send("n0", "a", "3")
	n.Restart("n0")
	n.Run(10 * time.Second)

	if got := n.pollAll("n1", "a"); len(got) == 3 {
		t.Errorf("n1 has all entries, want the kill to lose some: %v", got)
	}
}
