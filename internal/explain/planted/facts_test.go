//go:build check

package planted

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/internal/explain/claim"
)

// carelessLists keeps all lists in one key, and acknowledges a transaction whatever the result of its cas.
func carelessLists(n *node) func(*message) {
	return func(m *message) {
		n.read("root", func(old *message) {
			lists := decode[map[string][]any](old.Value)
			if lists == nil {
				lists = map[string][]any{}
			}
			for i, op := range m.Txn {
				if key := fmt.Sprint(op[1]); op[0] == "r" {
					m.Txn[i][2] = lists[key]
				} else {
					lists[key] = append(lists[key], op[2])
				}
			}
			cas := object{"type": "cas", "key": "root", "from": old.Value, "to": lists, "create_if_not_exists": true}
			n.call("lin-kv", cas, func(*message) { n.reply(m, object{"txn": m.Txn}) })
		})
	}
}

// firstWriteWins ignores a transaction's second write to a key.
func firstWriteWins(n *node) func(*message) {
	values := map[any]any{}
	return func(m *message) {
		written := map[any]bool{}
		for i, op := range m.Txn {
			if op[0] == "r" {
				m.Txn[i][2] = values[op[1]]
			} else if !written[op[1]] {
				values[op[1]], written[op[1]] = op[2], true
			}
		}
		n.reply(m, object{"txn": m.Txn})
	}
}

// downwards passes values along a line of nodes, but only in one direction.
func downwards(n *node) func(*message) {
	values := []int{}
	return func(m *message) {
		if m.Type == "read" {
			n.reply(m, object{"messages": values})
			return
		}
		values = append(values, m.Message)
		if next := slices.Index(n.nodes, n.id) + 1; next < len(n.nodes) {
			n.send(n.nodes[next], object{"type": "broadcast", "message": m.Message})
		}
		if m.MsgID != 0 {
			n.reply(m, object{})
		}
	}
}

// counting returns a counter that adds term(delta) for each add.
func counting(term func(delta int64) int64) program {
	return func(n *node) func(*message) {
		var total int64
		return func(m *message) {
			if m.Type == "read" {
				n.reply(m, object{"value": total})
				return
			}
			total += term(m.Delta)
			n.reply(m, object{})
		}
	}
}

// generating returns a node that replies with the result of id.
func generating(id func(n *node) any) program {
	return func(n *node) func(*message) {
		return func(m *message) { n.reply(m, object{"id": id(n)}) }
	}
}

func TestSimpleFactsAreStated(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	racy := func(n *node) func(*message) {
		last := 0
		return func(m *message) {
			id := last + 1
			n.after(time.Millisecond, func() { last = id; n.reply(m, object{"id": id}) })
		}
	}
	unlinked := func(n *node) func(*message) {
		return func(m *message) { n.send(m.src, object{"type": "echo_ok", "echo": m.Echo}) }
	}
	echoing := func(n *node) func(*message) {
		return func(m *message) { n.reply(m, object{"txn": m.Txn}) }
	}
	for _, c := range []struct {
		workload string
		nodes    int
		program  program
		want     want // zero if the facts only need to be true
	}{
		{"txn-list-append", 5, carelessLists, want{rule: "ignored rejection", mechanism: claim.RejectedCAS, key: `"root"`}},
		{"txn-list-append", 1, echoing, want{}},
		{"txn-rw-register", 1, firstWriteWins, want{}},
		{"pn-counter", 1, counting(func(v int64) int64 { return max(v, -v) }), want{}},
		{"g-counter", 1, counting(func(int64) int64 { return 1 }), want{}},
		{"pn-counter", 1, counting(func(v int64) int64 { return v + 100 }), want{facts: ` -?\d+ to \d+\.`}},
		{"unique-ids", 1, generating(func(n *node) any { return fmt.Sprint("t", 1735689600+int(n.now().Seconds())) }), want{}},
		{"unique-ids", 1, generating(func(n *node) any { return (n.now() % time.Second).Truncate(time.Millisecond) }), want{}},
		{"unique-ids", 1, generating(func(n *node) any { return n.id }), want{}},
		{"unique-ids", 1, generating(func(n *node) any { return fmt.Sprint("x", random.IntN(1000)) }), want{}},
		{"unique-ids", 1, racy, want{}},
		{"broadcast", 5, downwards, want{rule: "lost value", mechanism: claim.NotSent, facts: `: \D+ n\d(, n\d)*( and n\d)?\D+$`}},
		{"broadcast", 5, set{batch: true, garbage: 2 * time.Second}.program,
			want{rule: "lost value", mechanism: claim.NodeStopped, facts: `n0 .*debug: got a value`}},
		{"echo", 1, unlinked, want{facts: `"echo_ok"}.* in_reply_to`}},
	} {
		s := scenario{workload: c.workload, program: c.program, nodes: c.nodes}
		o := s.options(1)
		if o.Availability = "total"; c.workload == "unique-ids" {
			o.Rate, o.Concurrency, o.LatencyMs = 100, "2n", 0
		}
		if c.want == (want{}) {
			s.expectFacts(t, o)
			continue
		}
		both, _, _ := s.explanations(t, o)
		both[0].expect(t, c.want)
		both[1].expect(t, c.want)
	}
}

// collecting returns a counter in which each node stores its own total. For a read, it asks the given nodes for their
// stored totals, and returns what result makes of their sum.
func collecting(requested []string, result func(sum int64) int64) program {
	return func(n *node) func(*message) {
		var own int64
		n.every(100*time.Millisecond, func() { n.write(n.id, own, nil, func() {}) })
		return func(m *message) {
			switch m.Type {
			case "add":
				own += m.Delta
				n.reply(m, object{})
			case "total":
				n.read(n.id, func(r *message) { n.reply(m, object{"value": decode[int64](r.Value)}) })
			case "read":
				sum, left := int64(0), len(requested)
				for _, peer := range requested {
					n.call(peer, object{"type": "total"}, func(r *message) {
						sum += decode[int64](r.Value)
						if left--; left == 0 {
							n.reply(m, object{"value": result(sum)})
						}
					})
				}
			}
		}
	}
}
