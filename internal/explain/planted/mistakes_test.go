//go:build check

package planted

import (
	"testing"
	"time"

	"eddy/internal/explain/claim"
)

// countingIDs counts from 1 on every node.
func countingIDs(n *node) func(*message) {
	next := 0
	return func(m *message) {
		next++
		n.reply(m, object{"id": next})
	}
}

// slowRegisters applies each operation of a transaction to its own memory, with pauses in between.
func slowRegisters(n *node) func(*message) {
	values := map[any]any{}
	var apply func(m *message, i int)
	apply = func(m *message, i int) {
		if i == len(m.Txn) {
			n.reply(m, object{"txn": m.Txn})
			return
		}
		if op := &m.Txn[i]; op[0] == "w" {
			values[op[1]] = op[2]
		} else {
			op[2] = values[op[1]]
		}
		n.after(30*time.Millisecond, func() { apply(m, i+1) })
	}
	return func(m *message) { apply(m, 0) }
}

// blindCounter keeps an object in lin-kv. It always compares with the initial value, and ignores the result.
func blindCounter(n *node) func(*message) {
	return func(m *message) {
		if m.Type == "read" {
			n.read("sum", func(r *message) { n.reply(m, object{"value": decode[struct{ Sum int64 }](r.Value).Sum}) })
			return
		}
		cas := object{"type": "cas", "key": "sum", "from": object{}, "to": object{"sum": m.Delta}, "create_if_not_exists": true}
		n.call("lin-kv", cas, func(*message) { n.reply(m, object{}) })
	}
}

// unreleasedLock takes a lock in lin-kv for each transaction, and stops releasing it after a second. Clients
// read only null.
func unreleasedLock(n *node) func(*message) {
	var lock func(m *message, attempts int)
	lock = func(m *message, attempts int) {
		cas := object{"type": "cas", "key": "lock", "from": "free", "to": "taken", "create_if_not_exists": true}
		n.call("lin-kv", cas, func(reply *message) {
			switch {
			case reply.Type != "error":
				if n.now() < time.Second {
					n.write("lock", "free", nil, func() {})
				}
				n.reply(m, object{"txn": m.Txn})
			case attempts > 1:
				lock(m, attempts-1)
			default:
				n.fail(m, 11)
			}
		})
	}
	return func(m *message) { lock(m, 3) }
}

// ownOffsets appends entries to lists in lin-kv without losing any, but counts their offsets in memory.
func ownOffsets(n *node) func(*message) {
	next := map[string]int{}
	var add func(m *message, key string, offset int)
	add = func(m *message, key string, offset int) {
		n.read(key, func(old *message) {
			entries := decode[[][2]int](old.Value)
			cas := object{"type": "cas", "key": key, "from": entries, "to": append(entries, [2]int{offset, m.Msg}),
				"create_if_not_exists": true}
			n.call("lin-kv", cas, func(reply *message) {
				if reply.Type == "error" {
					add(m, key, offset)
				} else {
					n.reply(m, object{"offset": offset})
				}
			})
		})
	}
	return func(m *message) {
		switch m.Type {
		case "send":
			key := decode[string](m.Key)
			next[key]++
			add(m, key, next[key])
		case "poll":
			n.reply(m, object{"msgs": object{}})
		default:
			n.reply(m, object{"offsets": object{}})
		}
	}
}

// forwardingLog keeps the logs on n0. The other nodes forward each send the given number of times, and never answer it.
func forwardingLog(copies int) program {
	return func(n *node) func(*message) {
		logs := map[string][][2]int{}
		return func(m *message) {
			switch key := decode[string](m.Key); {
			case m.Type == "send" && n.id != "n0":
				for range copies {
					n.send("n0", object{"type": "append", "key": key, "msg": m.Msg})
				}
			case m.Type == "send" || m.Type == "append":
				if logs[key] = append(logs[key], [2]int{len(logs[key]), m.Msg}); m.Type == "send" {
					n.reply(m, object{"offset": len(logs[key]) - 1})
				}
			case m.Type == "poll":
				found := object{}
				for key, from := range m.Offsets {
					found[key] = append([][2]int{}, logs[key][min(from, len(logs[key])):]...)
				}
				n.reply(m, object{"msgs": found})
			case m.Type == "commit_offsets":
				n.reply(m, object{})
			default:
				n.reply(m, object{"offsets": object{}})
			}
		}
	}
}

// constantOffsets gives every message the offset 0, so slowly that the sends overlap.
func constantOffsets(n *node) func(*message) {
	return func(m *message) {
		switch m.Type {
		case "send":
			n.after(200*time.Millisecond, func() { n.reply(m, object{"offset": 0}) })
		case "poll":
			n.reply(m, object{"msgs": object{}})
		case "commit_offsets":
			n.reply(m, object{})
		default:
			n.reply(m, object{"offsets": object{}})
		}
	}
}

func TestCommonMistakesAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		scenario
		want want
	}{
		"IDs without the node": {scenario{workload: "unique-ids", program: countingIDs}, want{rule: "same IDs", mechanism: claim.WrongReply}},
		"ignored cas": {scenario{workload: "g-counter", program: blindCounter},
			want{rule: "ignored rejection", mechanism: claim.RejectedCAS, key: `"sum"`}},
		"adds 1": {scenario{workload: "g-counter", program: steppedCounter(func(old, _ int64) int64 { return old + 1 })},
			want{rule: "wrong steps", mechanism: claim.Miscounted, key: `"sum"`}},
		"stores the delta": {scenario{workload: "g-counter", program: steppedCounter(func(_, delta int64) int64 { return delta })},
			want{rule: "wrong steps", mechanism: claim.Miscounted, key: `"sum"`}},
		"deltas sent once, totals stored": {scenario{workload: "g-counter", program: storedOnce, faults: "partition"},
			want{rule: "miscounted add", mechanism: claim.LostMessage, facts: `n\d:\d+`}},
		"sum in a string": {scenario{workload: "g-counter", program: encodedCounter},
			want{rule: "stored sum", mechanism: claim.LostUpdate, key: `"sum"`}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, both := range c.failures(t, 2) {
				both[0].expect(t, c.want)
			}
		})
	}
}

func TestAnomalyOnOneNodeIsNotBlamedOnMissingMessages(t *testing.T) {
	s := scenario{workload: "txn-rw-register", program: slowRegisters, nodes: 2}
	o := s.options(1)
	o.Concurrency, o.Rate, o.ConsistencyModels = "4n", 100, []string{"read-committed"}
	both, _, _ := s.explanations(t, o)
	both[0].expect(t, want{rule: "interleaving", mechanism: claim.WrongReply})
}

func TestProbeDoesNotHideTheSendThatItRepeats(t *testing.T) {
	// The progress check repeats the last send that n1 forwarded. Only later does n0 append messages twice.
	s := scenario{workload: "kafka", nodes: 2, program: func(n *node) func(*message) {
		handle := forwardingLog(1)(n)
		return func(m *message) {
			switch late := m.Type == "send" && n.now() > 2*time.Second; {
			case late && n.id == "n1":
				n.fail(m, 10)
			case late && n.now() > 3*time.Second:
				handle(&message{Type: "append", Key: m.Key, Msg: m.Msg})
				handle(m)
			default:
				handle(m)
			}
		}
	}}
	o := s.options(1)
	o.ClientTimeout = 100 * time.Millisecond
	both, _, _ := s.explanations(t, o)
	both[0].expect(t, logCauses["other offset"])
}

func TestRejectionsOfAnUnreleasedLockAreQuoted(t *testing.T) {
	s := scenario{workload: "txn-rw-register", program: unreleasedLock, nodes: 1}
	o := s.options(1)
	o.ConsistencyModels, o.Availability = []string{"read-uncommitted"}, "total"
	both, _, _ := s.explanations(t, o)
	both[0].expect(t, want{facts: `"key":"lock".*"code":22`})
}
