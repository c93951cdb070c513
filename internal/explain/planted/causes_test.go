//go:build check

package planted

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/traceview/timeline"
)

// floatIDs counts upwards from a large number, and sends each ID as a float64.
func floatIDs(n *node) func(*message) {
	id := int64(1) << 56
	return func(m *message) {
		id += 12
		n.reply(m, object{"id": float64(id)})
	}
}

// eagerRegisters applies each operation of a transaction to lin-kv on its own, slowly.
func eagerRegisters(n *node) func(*message) {
	var apply func(m *message, i int)
	apply = func(m *message, i int) {
		next := func() { n.after(100*time.Millisecond, func() { apply(m, i+1) }) }
		switch {
		case i == len(m.Txn):
			n.reply(m, object{"txn": m.Txn})
		case m.Txn[i][0] == "w":
			n.write(fmt.Sprint(m.Txn[i][1]), m.Txn[i][2], nil, next)
		default:
			n.read(fmt.Sprint(m.Txn[i][1]), func(reply *message) {
				if reply.Value != nil {
					m.Txn[i][2] = reply.Value
				}
				next()
			})
		}
	}
	return func(m *message) { apply(m, 0) }
}

// forgetfulLog gives every message the offset 0. It handles one send at a time,
// appending the entry to a list in lin-kv.
func forgetfulLog(n *node) func(*message) {
	var queue []*message
	var appendNext func()
	appendNext = func() {
		m := queue[0]
		key := decode[string](m.Key)
		n.read(key, func(old *message) {
			n.write(key, append(decode[[][2]int](old.Value), [2]int{0, m.Msg}), nil, func() {
				n.reply(m, object{"offset": 0})
				if queue = queue[1:]; len(queue) > 0 {
					appendNext()
				}
			})
		})
	}
	return func(m *message) {
		switch m.Type {
		case "send":
			if queue = append(queue, m); len(queue) == 1 {
				n.after(300*time.Millisecond, appendNext)
			}
		case "poll":
			n.reply(m, object{"msgs": object{}})
		default:
			n.reply(m, object{"offsets": object{}})
		}
	}
}

// sentTwice sends each value to its peers twice. The second message has a
// different type and encodes the value with form.
func sentTwice(form func(value int) any) program {
	return func(n *node) func(*message) {
		values := []int{}
		return func(m *message) {
			switch m.Type {
			case "broadcast":
				values = append(values, m.Message)
				n.reply(m, object{})
				for _, peer := range n.peers() {
					n.send(peer, object{"type": "copy", "message": m.Message})
					n.after(time.Millisecond, func() { n.send(peer, object{"type": "again", "key": form(m.Message)}) })
				}
			case "copy":
				values = append(values, m.Message)
			case "again":
				if m.Key[0] == '[' {
					values = append(values, decode[[]int](m.Key)...)
				}
			case "read":
				n.reply(m, object{"messages": append([]int{}, slices.Compact(slices.Sorted(slices.Values(values)))...)})
			case "topology":
				n.reply(m, object{})
			}
		}
	}
}

func TestExplanationsFollowTheMessages(t *testing.T) {
	inList := sentTwice(func(v int) any { return []int{v} })
	alone := sentTwice(func(v int) any { return v })
	for name, c := range map[string]struct {
		scenario
		want want
	}{
		"rounded IDs": {scenario{workload: "unique-ids", program: floatIDs, nodes: 1},
			want{rule: "rounded IDs", mechanism: claim.WrongReply, facts: `\b16\b`}},
		"read before each write": {scenario{workload: "kafka", program: forgetfulLog, nodes: 1},
			want{rule: "wrong log", detail: "wrong offset"}},
		"value in another list": {scenario{workload: "broadcast", program: inList, faults: "partition"},
			want{rule: "lost value", mechanism: claim.LostMessage, detail: string(timeline.GaveUp)}},
		"value in another field": {scenario{workload: "broadcast", program: alone, faults: "partition"},
			want{rule: "lost value", mechanism: claim.LostMessage, detail: string(timeline.NotRepeated), facts: ` 1 \D+ n\d\D+ 0 `}},
	} {
		t.Run(name, func(t *testing.T) {
			for _, both := range c.failures(t, 2) {
				both[0].expect(t, c.want)
			}
		})
	}
}
