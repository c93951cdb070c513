//go:build check

package planted

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"eddy/internal/explain/claim"
)

// bouncingCounter forwards every add, also one that it got from another node.
func bouncingCounter(n *node) func(*message) {
	var sum int64
	return func(m *message) {
		if m.Type == "read" {
			n.reply(m, object{"value": sum})
			return
		}
		sum += m.Delta
		n.after(10*time.Millisecond, func() { n.send(n.peers()[0], object{"type": "add", "delta": m.Delta}) })
		if m.MsgID != 0 {
			n.reply(m, object{})
		}
	}
}

// leaderCounter sends each add to n0 once. Only n0 has the sum, which it announces periodically.
func leaderCounter(n *node) func(*message) {
	var sum int64
	n.every(time.Second, func() {
		for _, peer := range n.peers() {
			if n.id == "n0" {
				n.send(peer, object{"type": "sum", "parts": []string{string(encode(sum))}})
			}
		}
	})
	return func(m *message) {
		switch {
		case m.Type == "read":
			n.reply(m, object{"value": sum})
		case m.Type == "sum":
			sum = decode[int64]([]byte(m.Parts[0]))
		case n.id == "n0":
			sum += m.Delta
		default:
			n.send("n0", object{"type": "forward", "delta": m.Delta})
		}
		if m.Type == "add" {
			n.reply(m, object{})
		}
	}
}

// totalsSentOnce sends its own total to the other nodes after each add, and at no other time.
func totalsSentOnce(n *node) func(*message) {
	totals := map[string]int64{}
	return func(m *message) {
		switch m.Type {
		case "read":
			var sum int64
			for _, total := range totals {
				sum += total
			}
			n.reply(m, object{"value": sum})
		case "add":
			totals[n.id] += m.Delta
			for _, peer := range n.peers() {
				n.send(peer, object{"type": "total", "blob": string(encode(totals[n.id]))})
			}
			n.reply(m, object{})
		default:
			totals[m.src] = decode[int64]([]byte(m.Blob))
		}
	}
}

// deltasSentTwice sends two copies of each add to the other nodes, which count it once.
func deltasSentTwice(n *node) func(*message) {
	var sum int64
	seen := map[string]bool{}
	return func(m *message) {
		switch {
		case m.Type == "read":
			n.reply(m, object{"value": sum})
		case m.Type == "add":
			sum += m.Delta
			body := object{"type": "copy", "delta": m.Delta, "add": m.src + "/" + strconv.Itoa(m.MsgID)}
			for _, peer := range n.peers() {
				n.send(peer, body)
				n.after(200*time.Millisecond, func() { n.send(peer, body) })
			}
			n.reply(m, object{})
		case !seen[m.Add]:
			seen[m.Add], sum = true, sum+m.Delta
		}
	}
}

// mergingCounter keeps a single total, which it sends periodically and merges with those of the other nodes.
func mergingCounter(merge func(own, received int64) int64) program {
	return func(n *node) func(*message) {
		var sum int64
		n.every(100*time.Millisecond, func() { n.send(n.peers()[0], object{"type": "total", "message": sum}) })
		return func(m *message) {
			switch m.Type {
			case "read":
				n.reply(m, object{"value": sum})
			case "add":
				sum += m.Delta
				n.reply(m, object{})
			default:
				sum = merge(sum, int64(m.Message))
			}
		}
	}
}

// forgetfulBatches collects adds, and writes them with a cas. It discards those that arrive during a successful cas.
func forgetfulBatches(n *node) func(*message) {
	var pending int64
	var flush func()
	flush = func() {
		n.read("sum", func(old *message) {
			from := decode[int64](old.Value)
			n.call("lin-kv", object{"type": "cas", "key": "sum", "from": from, "to": from + pending, "create_if_not_exists": true},
				func(reply *message) {
					if reply.Type != "error" {
						pending = 0
					}
					n.after(100*time.Millisecond, flush)
				})
		})
	}
	n.after(100*time.Millisecond, flush)
	return func(m *message) {
		if m.Type == "add" {
			pending += m.Delta
			n.reply(m, object{})
			return
		}
		n.read("sum", func(sum *message) { n.reply(m, object{"value": decode[int64](sum.Value)}) })
	}
}

// piecemealRegisters sends each write of a transaction to the other nodes before it makes the next one.
func piecemealRegisters(n *node) func(*message) {
	registers := map[any]any{}
	return func(m *message) {
		for i, op := range m.Txn {
			if op[0] == "r" {
				m.Txn[i][2] = registers[op[1]]
				continue
			}
			if registers[op[1]] = op[2]; m.Type == "txn" {
				n.after(time.Duration(i)*200*time.Millisecond, func() { n.send(n.peers()[0], object{"type": "copy", "txn": [][3]any{op}}) })
			}
		}
		if m.Type == "txn" {
			n.reply(m, object{"txn": m.Txn})
		}
	}
}

func TestMistakesInPassingUpdatesOnAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		scenario
		want want // zero if no rule applies
	}{
		"circulating adds": {scenario{workload: "g-counter", program: bouncingCounter, nodes: 2},
			want{rule: "circulating value", mechanism: claim.Miscounted, facts: `{"delta":\d,"type":"add"}`}},
		"adds lost on the way to a leader": {scenario{workload: "g-counter", program: leaderCounter, faults: "partition"}, want{}},
		"adds discarded after a cas": {scenario{workload: "g-counter", program: forgetfulBatches, nodes: 1},
			want{rule: "unbalanced store", mechanism: claim.Miscounted, facts: `\. \D+ n0 `}},
		"last totals lost": {scenario{workload: "g-counter", program: totalsSentOnce, faults: "partition"}, want{}},
		"retries that give up": {scenario{workload: "g-counter", program: deltasSentTwice, faults: "partition"},
			want{rule: "forwarded adds", mechanism: claim.LostMessage, detail: "all copies lost"}},
		"larger total kept":  {scenario{workload: "g-counter", program: mergingCounter(func(own, got int64) int64 { return max(own, got) })}, want{}},
		"total replaced":     {scenario{workload: "g-counter", program: mergingCounter(func(_, got int64) int64 { return got })}, want{}},
		"intermediate write": {scenario{workload: "txn-rw-register", program: piecemealRegisters, nodes: 2}, want{}},
	} {
		t.Run(name, func(t *testing.T) {
			o := c.options(1)
			o.TimeLimit, o.Recovery, o.LatencyMs = 4*time.Second, 3*time.Second, 10
			if c.workload == "g-counter" && c.nodes == 0 {
				o.Rate = 100
			}
			if c.workload == "txn-rw-register" {
				o.ConsistencyModels = []string{"read-committed"}
			}
			if c.want == (want{}) {
				c.expectFacts(t, o)
				return
			}
			both, truth, _ := c.explanations(t, o)
			both[1].expect(t, c.want) // It comes from the run's files alone, as for a run with real processes.
			if change := both[1].Cause.Effect.Change; c.want.rule != "circulating value" && (change == nil || change.Int64() != truth.excess) {
				t.Errorf("the claim accounts for %v of %d: %s", change, truth.excess, both[1])
			}
			if both[0].Cause.Mechanism == "" {
				t.Errorf("no cause is found with a seed: %s", both[0])
			}
		})
	}
}

// shardedCounter keeps each node's total in its own key of seq-kv, and reads all keys without a barrier.
func shardedCounter(n *node) func(*message) {
	var own int64
	return func(m *message) {
		if m.Type == "add" {
			own += m.Delta
			n.call("seq-kv", object{"type": "write", "key": n.id, "value": own}, func(*message) { n.reply(m, object{}) })
			return
		}
		sum, missing := int64(0), len(n.nodes)
		for _, key := range n.nodes {
			n.call("seq-kv", object{"type": "read", "key": key}, func(total *message) {
				if sum, missing = sum+decode[int64](total.Value), missing-1; missing == 0 {
					n.reply(m, object{"value": sum})
				}
			})
		}
	}
}

func TestStaleReadsThatAreSaidToAccountForASumDo(t *testing.T) {
	several := 0
	for seed := range uint64(20) {
		s := scenario{workload: "g-counter", program: shardedCounter, nodes: 3}
		both, truth, failed := s.explanations(t, s.options(seed+1))
		if !failed || both[0].Cause.Rule != "stale sum" {
			continue
		}
		named, total := both[0].Cause.Events, int64(0)
		for _, read := range named {
			var latest int64
			for _, op := range truth.record.completed(decode[string]([]byte(read.Key)), "add") {
				latest += decode[int64](op.Value)
			}
			total += decode[int64]([]byte(read.Value)) - latest
			both[0].expect(t, want{rule: "stale sum", mechanism: claim.StaleRead, key: read.Key, facts: fmt.Sprint(read.Value, " .* ", latest, " ")})
		}
		if total != truth.excess {
			t.Errorf("seed %d: the reads account for %d in: %s", seed+1, total, both[0])
		}
		if len(named) > 1 {
			several++
		}
	}
	if several == 0 {
		t.Error("no sum was wrong because of several stale reads")
	}
}
