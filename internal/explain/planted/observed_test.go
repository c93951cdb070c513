//go:build check

package planted

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/test/testscale"
)

// replicatedTotal stores the whole total under a separate key for each node,
// and applies a retransmitted add again.
func replicatedTotal(n *node) func(*message) {
	var total int64
	var forward func(peer string, delta int64)
	forward = func(peer string, delta int64) {
		acked := false
		n.call(peer, object{"type": "copy", "delta": delta}, func(*message) { acked = true })
		n.after(200*time.Millisecond, func() {
			if !acked {
				forward(peer, delta)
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
				forward(peer, m.Delta)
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
func (s scenario) failures(t *testing.T, count int) (all [][2]explanation) {
	t.Helper()
	count = int(testscale.Seeds(1, 1, uint64(count)))
	for seed := uint64(1); len(all) < count; seed++ {
		if seed > 40 {
			t.Fatalf("only %d seeds fail", len(all))
		}
		if both, _, failed := s.explanations(t, s.options(seed)); failed {
			all = append(all, both)
		}
	}
	return all
}

func TestWriteOfAReplicaIsNotBlamed(t *testing.T) {
	for _, both := range (scenario{workload: "g-counter", program: replicatedTotal, faults: "loss"}).failures(t, 3) {
		both[0].expect(t, want{rule: "miscounted add", mechanism: claim.Miscounted, detail: "repeated", facts: `--p-loss`})
		if strings.Contains(both[0].Text+both[1].Text, "lin-kv") || !slices.Equal(both[0].Needs, []string{"--p-loss"}) {
			t.Errorf("with a seed: %s\nfrom files: %s", both[0], both[1])
		}
	}
}

func TestNecessaryKillIsNamed(t *testing.T) {
	for _, both := range (scenario{workload: "lock", program: localLocks, faults: "kill", nodes: 1}).failures(t, 3) {
		if !slices.Contains(both[0].Needs, "--nemesis kill") {
			both[0].expect(t, want{rule: "needed kill", mechanism: claim.Kill, facts: "n0"})
		}
		both[1].expect(t, want{facts: `Faults: \D+ n0 \D+ [\d.]+ s; .*not test`})
	}
}

func TestHarmlessKillIsNotNamed(t *testing.T) {
	for _, both := range (scenario{workload: "unique-ids", program: collidingIDs, faults: "kill"}).failures(t, 3) {
		if both[0].Cause.Rule != "" || both[0].Needs != nil || strings.Contains(both[0].Text, "kill") {
			t.Errorf("want no rule, no necessary fault and no mention of the kill, got: %v", both[0])
		}
	}
}

func TestUntestedKillIsMarkedAsInferred(t *testing.T) {
	for _, both := range (scenario{workload: "unique-ids", program: volatileIDs, faults: "kill"}).failures(t, 2) {
		for i, e := range both {
			e.expect(t, want{rule: "kill in between", mechanism: claim.Kill})
			if strings.Contains(e.Text, "inferred") != (i == 1) {
				t.Errorf(`%s: want "inferred" only in the mode %s, got: %s`, modes[i], modes[1], e)
			}
		}
	}
}

func TestAnomalyStartsWithTheAppendThatNoReadShows(t *testing.T) {
	for _, both := range (scenario{workload: "txn-list-append", program: forgetfulLists, nodes: 1}).failures(t, 3) {
		first := regexp.MustCompile(`^\D+ (\d+) \D+ (\d+),`).FindStringSubmatch(both[0].Text) // a value and a key
		steps := both[0].followed(t)
		if first == nil || steps == nil || !strings.Contains(steps[0].Body, `["append",`+first[2]+","+first[1]+"]") {
			t.Errorf("%+v is shown for: %s", steps, both[0])
		}
	}
}
