//go:build check

package planted

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"
)

// staleEcho answers every fifth request with the text of the previous one.
func staleEcho(n *node) func(*message) {
	requests, previous := 0, ""
	return func(m *message) {
		text := m.Echo
		if requests++; requests%5 == 0 {
			text = previous
			n.note(mixedUp, "", "")
		}
		previous = m.Echo
		n.reply(m, object{"echo": text})
	}
}

// volatileIDs generates IDs from a counter that a kill resets.
func volatileIDs(n *node) func(*message) {
	next := 0
	n.onKill = func() { n.note(killed, "", "") }
	return func(m *message) {
		next++
		n.reply(m, object{"id": fmt.Sprint(n.id, "-", next)})
	}
}

// collidingIDs generates IDs from a durable counter, but n1 soon reaches the range of n0. Kills are harmless.
func collidingIDs(n *node) func(*message) {
	next := durable(n, new(map[string]int{"n0": 10, "n2": 1000}[n.id]))
	return func(m *message) {
		*next++
		n.reply(m, object{"id": *next})
	}
}

// register serves a request of lin-kv from the key's current value. It calls set if the request changes the value.
func register(n *node, m *message, value json.RawMessage, set func(json.RawMessage)) {
	switch {
	case m.Type == "write":
		set(m.Value)
	case value == nil:
		n.fail(m, 20)
	case m.Type == "read":
		n.reply(m, object{"value": value})
	case string(value) != string(m.From):
		n.fail(m, 22)
	default:
		set(m.To)
	}
}

// twoStepCAS implements compare-and-set as a read of lin-kv and a write.
func twoStepCAS(n *node) func(*message) {
	return func(m *message) {
		n.read(string(m.Key), func(old *message) {
			register(n, m, old.Value, func(value json.RawMessage) {
				n.write(string(m.Key), value, with(old.Parts, string(m.Key)+"/"+addName(n)),
					func() { n.reply(m, object{}) })
			})
		})
	}
}

// asyncRegisters serves lin-kv from memory, and sends each write to the peers once, without waiting for them.
func asyncRegisters(n *node) func(*message) {
	values := map[string]json.RawMessage{}
	return func(m *message) {
		if m.Type == "put" {
			values[string(m.Key)] = m.Value
			return
		}
		register(n, m, values[string(m.Key)], func(value json.RawMessage) {
			values[string(m.Key)] = value
			n.replicate(m.Key, value)
			n.reply(m, object{})
		})
	}
}

func (n *node) replicate(key, value any) {
	n.note(late, "", "")
	for _, peer := range n.peers() {
		n.sending = []entry{n.entry(lostMessage, peer, "")}
		n.send(peer, object{"type": "put", "key": key, "value": value})
	}
}

// lyingRegisters is a single lin-kv node that applies every fourth write, but replies that it failed.
func lyingRegisters(n *node) func(*message) {
	values, writes := map[string]json.RawMessage{}, 0
	return func(m *message) {
		register(n, m, values[string(m.Key)], func(value json.RawMessage) {
			values[string(m.Key)] = value
			if writes++; writes%4 == 0 {
				n.note(aborted, "", "")
				n.fail(m, 11)
				return
			}
			n.reply(m, object{})
		})
	}
}

// kafka configures a node that keeps each log in a key of lin-kv.
type kafka struct {
	racy bool // mistake: it appends without compare-and-set
	skip bool // mistake: polls omit offset 2
}

func (c kafka) program(n *node) func(*message) {
	var handle func(m *message)
	handle = func(m *message) {
		switch m.Type {
		case "send":
			key := decode[string](m.Key)
			n.read("log-"+key, func(old *message) {
				log := append(decode[[]int](old.Value), m.Msg)
				done := func() {
					n.reply(m, object{"offset": len(log) - 1})
					c.touch(n, key)
				}
				if c.racy {
					n.write("log-"+key, log, with(old.Parts, fmt.Sprint(key, "/", m.Msg)), done)
					return
				}
				cas := object{"type": "cas", "key": "log-" + key, "from": log[:len(log)-1], "to": log,
					"create_if_not_exists": true}
				n.call("lin-kv", cas, func(reply *message) {
					if reply.Type == "error" {
						handle(m)
					} else {
						done()
					}
				})
			})
		case "poll":
			c.poll(n, m, slices.Sorted(maps.Keys(m.Offsets)), object{})
		case "commit_offsets":
			n.reply(m, object{})
		default:
			n.reply(m, object{"offsets": object{}})
		}
	}
	return handle
}

// touch updates a statistic in the store without compare-and-set. Nothing depends on it, so its lost updates are
// harmless.
func (kafka) touch(n *node, key string) {
	n.read("touched-"+key, func(*message) {
		n.after(150*time.Millisecond, func() { n.write("touched-"+key, n.now().String(), nil, func() {}) })
	})
}

func (c kafka) poll(n *node, m *message, keys []string, found object) {
	if len(keys) == 0 {
		n.reply(m, object{"msgs": found})
		return
	}
	n.read("log-"+keys[0], func(log *message) {
		entries := [][2]int{}
		for offset, msg := range decode[[]int](log.Value) {
			if c.skip && offset == 2 {
				n.note(skipped, "", "")
			} else if offset >= m.Offsets[keys[0]] {
				entries = append(entries, [2]int{offset, msg})
			}
		}
		found[keys[0]] = entries
		c.poll(n, m, keys[1:], found)
	})
}

// asyncTransactions runs register transactions in memory, and sends each write to the peers once.
func asyncTransactions(n *node) func(*message) {
	values := map[string]any{}
	return func(m *message) {
		if m.Type == "put" {
			values[string(m.Key)] = m.Value
			return
		}
		var written []any
		for i, op := range m.Txn {
			if key := fmt.Sprint(op[1]); op[0] == "r" {
				m.Txn[i][2] = values[key]
			} else if values[key] = op[2]; !slices.Contains(written, op[1]) {
				written = append(written, op[1])
			}
		}
		for _, key := range written {
			n.replicate(key, values[fmt.Sprint(key)])
		}
		n.reply(m, object{"txn": m.Txn})
	}
}

// racyLists keeps all lists in one key of lin-kv, which it updates without compare-and-set.
func racyLists(n *node) func(*message) {
	return func(m *message) {
		n.read("lists", func(old *message) {
			lists, parts := decode[map[string][]any](old.Value), old.Parts
			if lists == nil {
				lists = map[string][]any{}
			}
			for i, op := range m.Txn {
				if key := fmt.Sprint(op[1]); op[0] == "r" {
					m.Txn[i][2] = lists[key]
				} else {
					lists[key], parts = append(lists[key], op[2]), with(parts, fmt.Sprint(key, "/", op[2]))
				}
			}
			if len(parts) == len(old.Parts) {
				n.reply(m, object{"txn": m.Txn})
				return
			}
			n.write("lists", lists, parts, func() { n.reply(m, object{"txn": m.Txn}) })
		})
	}
}

// localLocks grants locks from the memory of each node.
func localLocks(n *node) func(*message) {
	type lease struct {
		token int
		until time.Duration
	}
	leases := map[string]lease{}
	if len(n.nodes) > 1 {
		n.note(isolated, "", "")
	}
	n.onKill = func() { n.note(killed, "", "") }
	return func(m *message) {
		const ttl = 2500 * time.Millisecond
		switch l := leases[m.Lock]; {
		case m.Type == "acquire" && l.until <= n.now():
			leases[m.Lock] = lease{l.token + 1, n.now() + ttl}
			n.reply(m, object{"token": l.token + 1})
		case m.Type == "release" && l.token == m.Token && l.until > n.now():
			leases[m.Lock] = lease{token: l.token}
			n.reply(m, object{})
		default:
			n.fail(m, 22)
		}
	}
}
