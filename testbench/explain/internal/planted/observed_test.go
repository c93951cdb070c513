package planted

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/testscale"
)

// replicatedTotal stores the whole total under a separate key for each node,
// and applies a retransmitted add again.
func replicatedTotal(n *node) func(*message) {
	var total int64
	var tell func(peer string, delta int64)
	tell = func(peer string, delta int64) {
		acked := false
		n.call(peer, object{"type": "copy", "delta": delta}, func(*message) { acked = true })
		n.after(200*time.Millisecond, func() {
			if !acked {
				tell(peer, delta)
			}
		})
	}
	return func(m *message) {
		if m.Type == "read" {
			n.reply(m, object{"value": total})
			return
		}
		total += m.Delta
		n.write(n.id, total, nil, func() {})
		for _, peer := range n.peers() {
			if m.Type == "add" {
				tell(peer, m.Delta)
			}
		}
		n.reply(m, object{})
	}
}

// forgetfulLists keeps lists in memory, and drops every append to a list of two elements.
func forgetfulLists(n *node) func(*message) {
	lists := map[string][]any{}
	return func(m *message) {
		for i, op := range m.Txn {
			if key := fmt.Sprint(op[1]); op[0] == "r" {
				m.Txn[i][2] = lists[key]
			} else if len(lists[key]) < 2 {
				lists[key] = append(lists[key], op[2])
			}
		}
		n.reply(m, object{"txn": m.Txn})
	}
}

// failures returns the explanations of the first count runs that fail. Each run
// is explained twice: with its seed, and from its files alone. Without EDDY_CHECK, it returns only the first.
func (s scenario) failures(t *testing.T, count int) (all [][2]string) {
	t.Helper()
	count = int(testscale.Seeds(1, 1, uint64(count)))
	for seed := uint64(1); len(all) < count; seed++ {
		if seed > 40 {
			t.Fatalf("only %d seeds fail", len(all))
		}
		if texts, _, failed := s.explanations(t, s.options(seed)); failed {
			all = append(all, texts)
		}
	}
	return all
}

func TestWriteOfAReplicaIsNotBlamed(t *testing.T) {
	for _, texts := range (scenario{workload: "g-counter", program: replicatedTotal, faults: "loss"}).failures(t, 3) {
		if both := texts[0] + texts[1]; strings.Contains(both, "lin-kv") || !strings.Contains(texts[0], "is in that sum") ||
			!strings.Contains(texts[0], "pass without --p-loss") {
			t.Errorf("with a seed: %s\nfrom files: %s", texts[0], texts[1])
		}
	}
}

func TestNecessaryKillIsNamed(t *testing.T) {
	for _, texts := range (scenario{workload: "lock", program: localLocks, faults: "kill", nodes: 1}).failures(t, 3) {
		if !strings.Contains(texts[0], "pass without --nemesis kill; the last kill") && !strings.Contains(texts[0], "The kill of n0") {
			t.Errorf("with a seed: %s", texts[0])
		}
		if !strings.Contains(texts[1], "hit n0 at") || !strings.Contains(texts[1], "did not test") {
			t.Errorf("from files: %s", texts[1])
		}
	}
}

func TestHarmlessKillIsNotNamed(t *testing.T) {
	for _, texts := range (scenario{workload: "unique-ids", program: collidingIDs, faults: "kill"}).failures(t, 3) {
		if strings.Contains(texts[0], "kill") {
			t.Error(texts[0])
		}
	}
}

func TestUntestedKillIsMarkedAsInferred(t *testing.T) {
	for _, texts := range (scenario{workload: "unique-ids", program: volatileIDs, faults: "kill"}).failures(t, 2) {
		if strings.Contains(texts[0], "inferred") || !strings.Contains(texts[1], "inferred from the order of events") {
			t.Errorf("with a seed: %s\nfrom files: %s", texts[0], texts[1])
		}
	}
}

func TestAnomalyStartsWithTheAppendThatNoReadShows(t *testing.T) {
	for _, texts := range (scenario{workload: "txn-list-append", program: forgetfulLists, nodes: 1}).failures(t, 3) {
		first, _, _ := strings.Cut(texts[0], ". ")
		if !strings.HasPrefix(first, "The append of ") || !strings.Contains(first, "is in no later read of that key") {
			t.Error(texts[0])
		}
	}
}
