//go:build check

package planted

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
)

// This file has counters that use a store in unusual ways, in which a correct write can look like a mistake.

// steppedCounter returns a counter that computes each new sum with next, and stores it with a cas.
func steppedCounter(next func(old, delta int64) int64) program {
	return func(n *node) func(*message) {
		var handle func(m *message)
		handle = func(m *message) {
			n.read("sum", func(old *message) {
				sum := decode[int64](old.Value)
				if m.Type == "read" {
					n.reply(m, object{"value": sum})
					return
				}
				cas := object{"type": "cas", "key": "sum", "from": sum, "to": next(sum, m.Delta), "create_if_not_exists": true}
				n.call("lin-kv", cas, func(reply *message) {
					if reply.Type == "error" {
						handle(m)
					} else {
						n.reply(m, object{})
					}
				})
			})
		}
		return handle
	}
}

// ownKeyCounter keeps the adds of each node under its name, and reads only that key.
func ownKeyCounter(n *node) func(*message) {
	return func(m *message) {
		n.read(n.id, func(old *message) {
			if m.Type == "read" {
				n.reply(m, object{"value": decode[int64](old.Value)})
			} else {
				n.add(n.id, old, m)
			}
		})
	}
}

// storedOnce sends each add to its peers once, and stores its total under its name.
func storedOnce(n *node) func(*message) {
	var total int64
	return func(m *message) {
		if m.Type == "read" {
			n.reply(m, object{"value": total})
			return
		}
		total += m.Delta
		n.write(n.id, total, nil, func() {})
		if m.Type == "add" {
			for _, peer := range n.peers() {
				n.send(peer, object{"type": "copy", "delta": m.Delta})
			}
			n.reply(m, object{})
		}
	}
}

// encodedCounter keeps its sum in an object inside a string, and updates it without a cas.
func encodedCounter(n *node) func(*message) {
	return func(m *message) {
		n.read("sum", func(old *message) {
			var sum int64
			if old.Value != nil {
				sum = decode[struct{ Sum int64 }]([]byte(decode[string](old.Value))).Sum
			}
			if m.Type == "read" {
				n.reply(m, object{"value": sum})
			} else {
				n.write("sum", fmt.Sprintf(`{"sum":%d}`, sum+m.Delta), nil, func() { n.reply(m, object{}) })
			}
		})
	}
}

// withSideKey returns a counter whose only mistake is to acknowledge every fifth add without storing it. For each
// request, it also reads a key that is not part of the sum, and overwrites it with a value that depends on the old one.
func withSideKey(next func(n *node, old int64) any) program {
	return func(n *node) func(*message) {
		handle, adds := steppedCounter(func(old, delta int64) int64 { return old + delta })(n), 0
		return func(m *message) {
			n.read("side", func(old *message) {
				var number int64
				if old.Value != nil && old.Value[0] != '"' {
					number = decode[int64](old.Value)
				}
				n.write("side", next(n, number), nil, func() {
					if m.Type == "add" {
						if adds++; adds%5 == 0 {
							n.reply(m, object{})
							return
						}
					}
					handle(m)
				})
			})
		}
	}
}

// batchingCounter flushes its pending adds from a timer, while other adds are open. Its only mistake is to drop every
// fifth add.
func batchingCounter(n *node) func(*message) {
	var pending, stored int64
	adds := 0
	n.every(70*time.Millisecond, func() {
		stored, pending = stored+pending, 0
		n.write(n.id, stored, nil, func() {})
	})
	var sum func(m *message, keys []string, total int64)
	sum = func(m *message, keys []string, total int64) {
		if len(keys) == 0 {
			n.reply(m, object{"value": total})
			return
		}
		n.read(keys[0], func(part *message) { sum(m, keys[1:], total+decode[int64](part.Value)) })
	}
	return func(m *message) {
		if m.Type == "read" {
			sum(m, n.nodes, 0)
			return
		}
		n.after(100*time.Millisecond, func() {
			if adds++; adds%5 != 0 {
				pending += m.Delta
			}
			n.reply(m, object{})
		})
	}
}

func TestHarmlessWritesAreNotBlamed(t *testing.T) {
	blames := func(e explanation) bool {
		// A quoted message is no blame, so only a sentence about the key counts.
		return e.Cause.Mechanism == claim.LostUpdate || e.Cause.Rule == "wrong steps" || strings.Contains(e.Text, ` "side"`)
	}
	for name, p := range map[string]program{
		"a flag":           withSideKey(func(_ *node, old int64) any { return 1 - old }),
		"a version number": withSideKey(func(_ *node, old int64) any { return old + 1 }),
		"a token":          withSideKey(func(n *node, _ int64) any { return fmt.Sprint(n.id, n.now()) }),
		"batches":          batchingCounter,
	} {
		t.Run(name, func(t *testing.T) {
			for _, both := range (scenario{workload: "g-counter", program: p}).failures(t, 3) {
				if blames(both[0]) || blames(both[1]) {
					t.Errorf("with a seed: %s\nfrom files: %s", both[0], both[1])
				}
			}
		})
	}
}
