//go:build check

package planted

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/workload/report"
)

// addName returns a unique name for an add. The part before the # identifies
// the add as a report does, by the acknowledging node and the time.
func addName(n *node) string {
	n.lastID++
	return fmt.Sprint(n.id, " ", report.Seconds(n.now()), "#", n.lastID)
}

// counter configures a counter whose nodes send each add to all peers. With the zero value the node is correct.
type counter struct {
	once     bool // mistake: no retransmission
	repeat   bool // mistake: a retransmitted add is counted again
	forget   bool // mistake: every third add is acknowledged and dropped
	volatile bool // mistake: a kill loses the state
}

type counterState struct {
	sum     int64
	adds    int
	counted map[string]int
	pending map[[2]string]int64 // keyed by peer and add
}

func (c counter) program(n *node) func(*message) {
	s := &counterState{counted: map[string]int{}, pending: map[[2]string]int64{}}
	if c.volatile {
		n.disks[n.id] = s // used only by noteUncounted
		n.onKill = func() {
			for add := range s.counted {
				n.note(killed, "", add)
			}
		}
	} else {
		s = durable(n, s)
	}
	send := func(peer, add string) {
		delta := s.pending[[2]string{peer, add}]
		if c.once {
			delete(s.pending, [2]string{peer, add})
			n.sending = []entry{n.entry(lostMessage, peer, add)}
		}
		n.call(peer, object{"type": "apply", "add": add, "delta": delta},
			func(*message) { delete(s.pending, [2]string{peer, add}) })
	}
	n.every(300*time.Millisecond, func() {
		for _, to := range slices.SortedFunc(maps.Keys(s.pending),
			func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
			send(to[0], to[1])
		}
	})
	count := func(add string, delta int64) {
		s.sum += delta
		if s.counted[add]++; s.counted[add] > 1 {
			n.ledger = append(n.ledger, entry{cause: repeated, node: n.id, victim: n.id, subject: add, change: delta})
		}
	}
	return func(m *message) {
		switch m.Type {
		case "read":
			n.reply(m, object{"value": s.sum})
			return
		case "apply":
			if c.repeat || s.counted[m.Add] == 0 {
				count(m.Add, m.Delta)
			}
		case "add":
			add := addName(n)
			n.atEnd = append(n.atEnd, func() { noteUncounted(n.world, add, m.Delta) })
			if s.adds++; c.forget && s.adds%3 == 0 {
				n.note(discarded, "", add)
				break
			}
			count(add, m.Delta)
			for _, peer := range n.peers() {
				s.pending[[2]string{peer, add}] = m.Delta
				send(peer, add)
			}
		}
		n.reply(m, object{})
	}
}

func noteUncounted(w *world, add string, delta int64) {
	for _, id := range w.nodes {
		if s, _ := w.disks[id].(*counterState); s == nil || s.counted[add] == 0 {
			w.ledger = append(w.ledger, entry{cause: uncounted, victim: id, subject: add, change: -delta})
		}
	}
}

// storedCounter is a counter in lin-kv that is updated without compare-and-set.
func storedCounter(n *node) func(*message) {
	return func(m *message) {
		n.read("sum", func(old *message) {
			if m.Type == "read" {
				n.reply(m, object{"value": decode[int64](old.Value)})
				return
			}
			n.add("sum", old, m)
		})
	}
}

// add writes the sum of an old value and a client's add, and acknowledges the add.
func (n *node) add(key string, old, request *message) {
	parts, part := old.Parts, addName(n)
	if request.Delta != 0 {
		parts = with(parts, part)
	}
	n.write(key, decode[int64](old.Value)+request.Delta, parts, func() {
		missing := entry{cause: uncounted, subject: addName(n), change: -request.Delta}
		n.atEnd = append(n.atEnd, func() {
			if !slices.Contains(n.store.parts[strconv.Quote(key)], part) {
				n.ledger = append(n.ledger, missing)
			}
		})
		n.reply(request, object{})
	})
}

// copyingCounter has a key for each node. Nodes send each other their totals,
// and the receiver writes the total to the sender's key. Most of these writes
// change nothing, but a late one loses an add.
func copyingCounter(n *node) func(*message) {
	n.every(100*time.Millisecond, func() {
		n.read(n.id, func(mine *message) {
			for _, peer := range n.peers() {
				if mine.Type == "read_ok" {
					n.send(peer, object{"type": "total", "value": mine.Value, "parts": mine.Parts})
				}
			}
		})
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
		switch m.Type {
		case "total":
			n.write(m.src, m.Value, m.Parts, func() {})
		case "read":
			sum(m, n.nodes, 0)
		case "add":
			n.read(n.id, func(old *message) { n.add(n.id, old, m) })
		}
	}
}

// casCounter returns a counter that is updated with compare-and-set. If it does
// not retry, it loses adds. If it retries, its only mistake is to trust the
// reads of seq-kv.
func casCounter(store string, retry bool) program {
	return func(n *node) func(*message) {
		var handle func(m *message)
		handle = func(m *message) {
			n.call(store, object{"type": "read", "key": "sum"}, func(old *message) {
				sum := decode[int64](old.Value)
				if m.Type == "read" {
					if store == "seq-kv" {
						n.note(stale, "", "")
					}
					n.reply(m, object{"value": sum})
					return
				}
				cas := object{"type": "cas", "key": "sum", "from": sum, "to": sum + m.Delta,
					"create_if_not_exists": true}
				n.call(store, cas, func(reply *message) {
					if reply.Type == "error" && retry {
						handle(m)
						return
					}
					if reply.Type == "error" {
						n.ledger = append(n.ledger, entry{cause: rejected, node: n.id, change: -m.Delta})
					}
					n.reply(m, object{})
				})
			})
		}
		return handle
	}
}

// racyCounter is a counter in seq-kv that has two mistakes: it updates the sum without compare-and-set, and it trusts
// its reads.
func racyCounter(n *node) func(*message) {
	return func(m *message) {
		n.call("seq-kv", object{"type": "read", "key": "sum"}, func(old *message) {
			sum := decode[int64](old.Value)
			if m.Type == "read" {
				n.reply(m, object{"value": sum})
				return
			}
			n.call("seq-kv", object{"type": "write", "key": "sum", "value": sum + m.Delta},
				func(*message) { n.reply(m, object{}) })
		})
	}
}

// wrappedCounter returns a counter in seq-kv that is updated with compare-and-set, and trusts its reads. wrap encodes
// the sum and a version number, and unwrap decodes them.
func wrappedCounter(wrap func(sum, version int64) any, unwrap func(json.RawMessage) (sum, version int64)) program {
	return func(n *node) func(*message) {
		var handle func(m *message)
		handle = func(m *message) {
			n.call("seq-kv", object{"type": "read", "key": "sum"}, func(old *message) {
				sum, version := unwrap(old.Value)
				if m.Type == "read" {
					n.reply(m, object{"value": sum})
					return
				}
				cas := object{"type": "cas", "key": "sum", "from": wrap(sum, version), "to": wrap(sum+m.Delta, version+1),
					"create_if_not_exists": true}
				n.call("seq-kv", cas, func(reply *message) {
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

func TestStaleValueOfAnyFormIsQuoted(t *testing.T) {
	type versioned struct{ Sum, Version int64 }
	for want, p := range map[string]program{
		`{"Sum":\d+,"Version":\d+}`: wrappedCounter(
			func(sum, version int64) any { return versioned{sum, version} },
			func(value json.RawMessage) (int64, int64) {
				v := decode[versioned](value)
				return v.Sum, v.Version
			}),
		`"\d+/\d+"`: wrappedCounter(
			func(sum, version int64) any { return fmt.Sprint(sum, "/", version) },
			func(value json.RawMessage) (sum, version int64) {
				_, _ = fmt.Sscanf(decode[string](value), "%d/%d", &sum, &version) // A missing key leaves both at 0.
				return sum, version
			}),
	} {
		for _, both := range (scenario{workload: "g-counter", program: p}).failures(t, 2) {
			if !regexp.MustCompile(want).MatchString(both[1].Text) {
				t.Errorf("want a match for %q, got: %v", want, both[1])
			}
		}
	}
}

// echoingCounter sends its total to its peers after each add. Later it sends an old total again, which they accept.
func echoingCounter(n *node) func(*message) {
	totals := map[string]int{}
	return func(m *message) {
		switch m.Type {
		case "totals":
			maps.Copy(totals, m.Offsets)
		case "add":
			totals[n.id] += int(m.Delta)
			body := object{"type": "totals", "offsets": object{n.id: totals[n.id]}}
			for _, peer := range n.peers() {
				n.send(peer, body)
				if n.now() < 3*time.Second {
					n.after(2*time.Second, func() { n.send(peer, body) })
				}
			}
			n.reply(m, object{})
		case "read":
			sum := 0
			for _, total := range totals {
				sum += total
			}
			n.reply(m, object{"value": sum})
		}
	}
}

// resharingCounter returns a counter that applies each add to a shared key, and then sends it to its peers, which apply
// it to that key again during the first second. The message has the amount multiplied by scale.
func resharingCounter(scale int64) program {
	return func(n *node) func(*message) {
		var apply func(delta int64, done func())
		apply = func(delta int64, done func()) {
			n.read("sum", func(old *message) {
				sum := decode[int64](old.Value)
				cas := object{"type": "cas", "key": "sum", "from": sum, "to": sum + delta, "create_if_not_exists": true}
				n.call("lin-kv", cas, func(reply *message) {
					if reply.Type == "error" {
						apply(delta, done)
					} else {
						done()
					}
				})
			})
		}
		return func(m *message) {
			switch m.Type {
			case "read":
				n.read("sum", func(sum *message) { n.reply(m, object{"value": decode[int64](sum.Value)}) })
			case "share":
				if n.now() < time.Second {
					apply(decode[int64](m.Value)/scale, func() {})
				}
			case "add":
				apply(m.Delta, func() {
					for _, peer := range n.peers() {
						n.send(peer, object{"type": "share", "value": m.Delta * scale})
					}
					n.reply(m, object{})
				})
			}
		}
	}
}

func TestFirstWriteAboveAllAddsIsNamed(t *testing.T) {
	for _, scale := range []int64{1, 1000} {
		s := scenario{workload: "g-counter", program: resharingCounter(scale)}
		o := s.options(1)
		o.LatencyMs = 1 // Each add is complete before the next one begins.
		both, _, _ := s.explanations(t, o)
		// With a seed, further runs find the add that was counted again, so only the text from the files has the write.
		both[1].expect(t, want{rule: "excess write", mechanism: claim.Miscounted, key: `"sum"`, facts: `lin-kv .* n\d \D+ \d+ \D+ \d+\D+ \d+`})
	}
}
