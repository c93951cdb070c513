//go:build check

package planted

import (
	"encoding/base64"
	"slices"
	"time"
)

// set configures a node for broadcast and g-set. With the zero value the node is correct: it sends each value to its
// peers until they acknowledge it, and its state survives kills.
type set struct {
	line     bool          // relay values along a line of nodes, instead of sending them to all
	batch    bool          // values wait for the next tick
	opaque   bool          // messages encode their values
	once     bool          // mistake: no retransmission
	volatile bool          // mistake: a kill loses the state
	withhold bool          // mistake: every fifth value from a client is not sent
	discard  bool          // mistake: n1 acknowledges but drops every fifth value from a peer
	noTimer  bool          // mistake: values wait for the next client request
	garbage  time.Duration // mistake: from this time on, n0 prints a debug line to stdout after a request
	crash    time.Duration // mistake: from this time on, n0 panics after a request
}

type setState struct {
	values  []int
	pending map[string][]int // keyed by peer
}

type setNode struct {
	*node
	set
	*setState
	muted bool
}

func (c set) program(base *node) func(*message) {
	n := &setNode{node: base, set: c, setState: &setState{values: []int{}, pending: map[string][]int{}}}
	if c.volatile {
		n.onKill = func() {
			n.notePending(killed)
			for _, v := range n.values {
				n.note(killed, n.id, v)
			}
		}
	} else {
		n.setState = durable(base, n.setState)
	}
	if !c.noTimer {
		n.every(200*time.Millisecond, n.flush)
	}
	return n.receive
}

func (n *setNode) receive(m *message) {
	switch m.Type {
	case "read":
		field := map[bool]string{true: "messages", false: "value"}[n.workload == "broadcast"]
		n.reply(m, object{field: n.values})
	case "gossip":
		for _, v := range n.unpack(m) {
			if n.discard && n.id == "n1" && v%5 == 3 {
				n.note(discarded, n.id, v)
			} else {
				n.learn(v, m.src)
			}
		}
		n.reply(m, object{})
	default:
		n.learn(m.Message+m.Element, m.src)
		n.reply(m, object{})
		n.misbehave()
	}
	switch {
	case n.noTimer && m.Type == "read":
		n.notePending(late)
		n.flush()
	case !n.noTimer && !n.batch && m.Type != "read":
		n.flush()
	}
}

func (n *setNode) misbehave() {
	switch {
	case n.id != "n0" || n.muted:
	case n.garbage > 0 && n.now() >= n.garbage:
		n.notePending(violation)
		n.out([]byte("debug: got a value"))
		n.muted = true
	case n.crash > 0 && n.now() >= n.crash:
		n.notePending(crashed)
		n.bench.Exited("exit status 2", []string{"panic: boom"})
		n.dead = true
	}
}

func (n *setNode) notePending(c cause) {
	for _, peer := range n.peers() {
		for _, v := range n.pending[peer] {
			n.note(c, peer, v)
		}
	}
}

func (n *setNode) learn(v int, from string) {
	if slices.Contains(n.values, v) {
		return
	}
	n.values = append(n.values, v)
	me := slices.Index(n.nodes, n.id)
	for i, peer := range n.nodes {
		switch {
		case peer == n.id || peer == from:
		case n.line && i != me-1 && i != me+1:
		case !n.line && slices.Contains(n.nodes, from):
		case n.withhold && v%5 == 3:
			n.note(withheld, "", v)
		default:
			n.pending[peer] = append(n.pending[peer], v)
		}
	}
}

func (n *setNode) flush() {
	for _, peer := range n.peers() {
		values := slices.Clone(n.pending[peer])
		if len(values) == 0 {
			continue
		}
		if n.once {
			n.pending[peer] = nil
			for _, v := range values {
				n.sending = append(n.sending, n.entry(lostMessage, map[bool]string{false: peer}[n.line], v))
			}
		}
		n.call(peer, n.pack("gossip", values), func(*message) {
			n.pending[peer] = slices.DeleteFunc(n.pending[peer], func(v int) bool { return slices.Contains(values, v) })
		})
	}
}

func (c set) pack(typ string, values []int) object {
	if c.opaque {
		return object{"type": typ, "blob": base64.StdEncoding.EncodeToString(encode(values))}
	}
	return object{"type": typ, "values": values}
}

func (c set) unpack(m *message) []int {
	if !c.opaque {
		return m.Values
	}
	text, err := base64.StdEncoding.DecodeString(m.Blob)
	if err != nil {
		panic(err)
	}
	return decode[[]int](text)
}

// centralSet is a g-set in the memory of n0. The other nodes have no state, and forward requests in an opaque form.
func centralSet(n *node) func(*message) {
	values, form := []int{}, set{opaque: true}
	n.onKill = func() {
		for _, v := range values {
			n.note(killed, "", v)
		}
	}
	return func(m *message) {
		if m.Type == "merge" {
			values = append(values, form.unpack(m)...)
			n.reply(m, form.pack("", values))
			return
		}
		var more []int
		if m.Type == "add" {
			more = []int{m.Element}
		}
		n.call("n0", form.pack("merge", more), func(reply *message) {
			if m.Type == "add" {
				n.reply(m, object{})
			} else {
				n.reply(m, object{"value": form.unpack(reply)})
			}
		})
	}
}

// storedSet is a g-set in lin-kv that is updated without compare-and-set.
func storedSet(n *node) func(*message) {
	return func(m *message) {
		n.read("set", func(old *message) {
			values := append([]int{}, decode[[]int](old.Value)...)
			if m.Type == "read" {
				n.reply(m, object{"value": values})
				return
			}
			n.write("set", append(values, m.Element), with(old.Parts, m.Element), func() { n.reply(m, object{}) })
		})
	}
}
