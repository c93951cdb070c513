package planted

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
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
		want     string // empty if no rule applies
	}{
		{"txn-list-append", 5, carelessLists, `lin-kv rejected its cas of key "root"`},
		{"txn-list-append", 1, echoing, ""},
		{"txn-rw-register", 1, firstWriteWins, ""},
		{"pn-counter", 1, counting(func(v int64) int64 { return max(v, -v) }), ""},
		{"g-counter", 1, counting(func(int64) int64 { return 1 }), ""},
		{"pn-counter", 1, counting(func(v int64) int64 { return v + 100 }), "any selection of the adds sent until then has a sum from"},
		{"unique-ids", 1, generating(func(n *node) any { return fmt.Sprint("t", 1735689600+int(n.now().Seconds())) }), ""},
		{"unique-ids", 1, generating(func(n *node) any { return (n.now() % time.Second).Truncate(time.Millisecond) }), ""},
		{"unique-ids", 1, generating(func(n *node) any { return n.id }), ""},
		{"unique-ids", 1, generating(func(n *node) any { return fmt.Sprint("x", random.IntN(1000)) }), ""},
		{"unique-ids", 1, racy, ""},
		{"broadcast", 5, downwards, "and was never sent to any other node."},
		{"broadcast", 5, set{batch: true, garbage: 2 * time.Second}.program, "The violation was that n0 "},
		{"echo", 1, unlinked, "has no in_reply_to, so it is not a reply."},
	} {
		s := scenario{workload: c.workload, program: c.program, nodes: c.nodes}
		o := s.options(1)
		if o.Availability = "total"; c.workload == "unique-ids" {
			o.Rate, o.Concurrency, o.LatencyMs = 100, "2n", 0
		}
		if c.want == "" {
			s.expectFacts(t, o)
		} else if texts, _, _ := s.explanations(t, o); !strings.Contains(texts[0], c.want) || !strings.Contains(texts[1], c.want) {
			t.Errorf("%q is missing from:\n%s\n%s", c.want, texts[0], texts[1])
		}
	}
}

// collecting returns a counter in which each node stores its own total. For a read, it asks the given nodes for their
// stored totals, and returns what result makes of their sum.
func collecting(asked []string, result func(sum int64) int64) program {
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
				sum, left := int64(0), len(asked)
				for _, peer := range asked {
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
