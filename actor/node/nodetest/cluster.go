// Package nodetest runs a cluster of simulated nodes whose network is controlled by a test. [New] starts a [Cluster] of
// nodes that run one service, [Cluster.Call] sends a client request and waits for the reply, and the fields Cut and
// Route decide which messages arrive. Everything runs in one goroutine and in virtual time, and is deterministic for a
// given seed.
//
//	c := nodetest.New(t, 1, gossip.Broadcast(gossip.Config{}), 3)
//	c.Cut = func(src, dest string) bool { return dest == "n2" }
//	reply := c.Call("n0", `"type":"broadcast","message":7`)
//
// A panic in an actor or a handler fails the test when it ends, unless the field AllowPanics is set.
//
// Use it for tests that drop one specific message. It has no workload and no checker; for those, use the test bench.
package nodetest

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/nodekit/disk"
	"eddy/internal/nodekit/kvservice"
	"eddy/internal/nodekit/nodestate"
)

// HopUsual is the default latency of a message between nodes, or between a node and a store; see [Cluster.Latency].
// Clients have no latency, as under Maelstrom.
const HopUsual = 10 * time.Millisecond

// callMax bounds the virtual time that [Cluster.Call] waits.
const callMax = 6 * time.Second

// Cluster is a set of simulated nodes and the network between them. Its fields may be changed between two steps of the
// simulator.
type Cluster struct {
	Simulator *actor.Simulator
	Service   node.Service
	IDs       []string
	// Options apply to each node that starts, except for their Disk.
	Options node.Options
	Nodes   map[string]*node.Simulated
	// Disks holds a simulated disk for each node that has started. A disk survives when its node is killed.
	Disks map[string]*disk.Simulated

	// Latency returns the latency of a message. If it is nil, the latency is [HopUsual].
	Latency func() time.Duration
	// Cut reports whether a message from src to dest is lost. It is called when the message is sent. If it is nil, no
	// message is lost.
	Cut func(src, dest string) bool
	// Route returns one delay for each copy of m that is to arrive: an empty slice drops the message, and two delays
	// duplicate it. If Route is nil or returns nil, Cut and Latency apply.
	Route func(m *Message) []time.Duration
	// OnMessage, if not nil, is called for every message that a node or a store sends, before Route and Cut.
	OnMessage func(m *Message)
	// OnReply, if not nil, is called for every reply to a client, with the number of the request.
	OnReply func(number int64, m *Message)
	// Stores holds key-value services by name, such as "lin-kv". Each of them is linearizable, whatever its name.
	Stores map[string]Store
	// Services holds services by name. It initially contains lin-kv, seq-kv, lww-kv and lin-tso, which behave like
	// Maelstrom's, so a read may be stale. A store or node with the same name takes precedence.
	Services map[string]Service

	// AllowPanics is for a test that makes actors or handlers panic on purpose. It applies to the panics that happen
	// while it is set.
	AllowPanics bool

	// Sent counts the messages between nodes, and between nodes and stores, including lost ones.
	Sent int

	t       testing.TB
	lastID  int64
	replies map[int64]*Message

	positions []string // the source positions of the panics that fail the test
}

// Store is the contents of a key-value service. It maps keys to JSON values.
type Store map[string]string

// Service replies to the requests that nodes send to its name.
type Service interface {
	// Handle executes a request from the node src, and returns the body of the reply, including in_reply_to. An error
	// fails the test.
	Handle(src string, body []byte, rng *rand.Rand) (reply []byte, err error)
}

// Message is one line of the protocol.
type Message struct {
	Src, Dest string
	Body      map[string]json.RawMessage
	Data      []byte // the encoded line
}

// Type returns the type field of the body.
func (m *Message) Type() string { return m.Text("type") }

// Text returns a field of the body as text, without quotes if it is a string. It returns "" if the field is missing.
func (m *Message) Text(field string) string {
	raw := m.Body[field]
	var s string
	if json.Unmarshal(raw, &s) == nil {
		return s
	}
	return string(raw)
}

// Int returns an integer field of the body, or 0 if the field is missing.
func (m *Message) Int(field string) int64 {
	var n int64
	_ = json.Unmarshal(m.Body[field], &n)
	return n
}

// Decode decodes the message's body into body, as [wire.Unmarshal] does.
func (m *Message) Decode(body any) error {
	text, _, err := wire.Member(m.Data, "body")
	if err != nil {
		return err
	}
	return wire.Unmarshal(text, body)
}

// New starts a cluster of size nodes, named n0, n1 and so on, that run the given service.
func New(t testing.TB, seed uint64, service node.Service, size int) *Cluster {
	t.Helper()
	c := Empty(t, seed, service)
	for i := range size {
		c.IDs = append(c.IDs, fmt.Sprint("n", i))
	}
	c.StartAll()
	return c
}

// Empty returns a cluster without nodes, for a test that must set fields before the first node starts. Set IDs, and
// then call [Cluster.StartAll].
func Empty(t testing.TB, seed uint64, service node.Service) *Cluster {
	debug.SetGCPercent(400) // runs are short and produce much garbage

	services := make(map[string]Service)
	for _, name := range kvservice.Names() {
		services[name] = kvservice.New(name)
	}

	return &Cluster{
		Simulator: actor.NewSimulator(seed),
		Service:   service,
		Nodes:     map[string]*node.Simulated{},
		Disks:     map[string]*disk.Simulated{},
		Stores:    map[string]Store{},
		Services:  services,
		t:         t,
		replies:   map[int64]*Message{},
	}
}

// StartAll starts a node for each of IDs.
func (c *Cluster) StartAll() {
	for _, id := range c.IDs {
		c.Start(id)
	}
}

// Start begins an incarnation of a node and sends it init.
func (c *Cluster) Start(id string) {
	if c.Disks[id] == nil {
		c.Disks[id] = &disk.Simulated{}
	}
	options := c.Options
	options.Disk = c.Disks[id].Open()
	c.Nodes[id] = node.Simulate(c.Simulator, id, c.Service, func(l node.Line) { c.carry(l.Data) }, options)
	nodestate.ObserversOf(c.Nodes[id]).Event = func(r *actor.Record) { c.observe(id, r) }

	const initFormat = `{"src":"c0","dest":%q,"body":{"type":"init","msg_id":0,"node_id":%q,"node_ids":%s}}`
	ids, _ := json.Marshal(c.IDs)
	c.Nodes[id].Feed(fmt.Appendf(nil, initFormat, id, id, ids))
}

// observe makes the test fail at its end if an event of a node is a panic. Failing later keeps the test's own messages
// first, and works wherever the simulator is running.
func (c *Cluster) observe(id string, r *actor.Record) {
	panicked, ok := errors.AsType[*actor.PanicError](r.Err)
	if r.Kind != actor.RecordPanic || !ok || c.AllowPanics || slices.Contains(c.positions, panicked.Place) {
		return
	}

	c.positions = append(c.positions, panicked.Place)
	c.t.Cleanup(func() {
		c.t.Errorf("%s: actor %s panicked at %s: %v\nIf the test causes that on purpose, set Cluster.AllowPanics.",
			id, panicked.Path, panicked.Place, panicked.Value)
	})
}

// Kill terminates a node as SIGKILL does. Messages to it are lost until it starts again, and its disk may lose data
// that was not synced.
func (c *Cluster) Kill(id string) {
	c.Nodes[id].Kill()
	c.Disks[id].Kill(c.Simulator.Rand())
	delete(c.Nodes, id)
}

// Restart kills a node and immediately starts its next incarnation.
func (c *Cluster) Restart(id string) {
	c.Kill(id)
	c.Start(id)
}

// Others returns the IDs of all running nodes except id.
func (c *Cluster) Others(id string) []string {
	return slices.DeleteFunc(slices.Clone(c.IDs), func(o string) bool { return o == id || c.Nodes[o] == nil })
}

// Run runs the simulator for d of virtual time.
func (c *Cluster) Run(d time.Duration) { c.Simulator.Run(d) }

func (c *Cluster) carry(line []byte) {
	m := &Message{Data: slices.Clone(line)}
	if err := json.Unmarshal(line, m); err != nil {
		c.t.Fatalf("a node wrote %s: %v", line, err)
	}

	if strings.HasPrefix(m.Dest, "c") {
		c.reply(m)
		return
	}
	c.send(m)
}

func (c *Cluster) reply(m *Message) {
	if _, replies := m.Body["in_reply_to"]; !replies {
		c.t.Errorf("a client was sent %s, which replies to nothing", m.Data)
		return
	}
	id := m.Int("in_reply_to")
	if id == 0 {
		return // init_ok
	}

	c.replies[id] = m
	if c.OnReply != nil {
		c.OnReply(id, m)
	}
}

func (c *Cluster) send(m *Message) {
	c.Sent++
	if c.OnMessage != nil {
		c.OnMessage(m)
	}
	for _, delay := range c.delays(m) {
		c.Simulator.At(c.Simulator.Elapsed()+delay, func() { c.arrive(m) })
	}
}

func (c *Cluster) delays(m *Message) []time.Duration {
	if c.Route != nil {
		if delays := c.Route(m); delays != nil {
			return delays
		}
	}
	if c.Cut != nil && c.Cut(m.Src, m.Dest) {
		return nil
	}
	if c.Latency != nil {
		return []time.Duration{c.Latency()}
	}
	return []time.Duration{HopUsual}
}

func (c *Cluster) arrive(m *Message) {
	if store, known := c.Stores[m.Dest]; known {
		c.serve(store, m)
	} else if to := c.Nodes[m.Dest]; to != nil {
		to.Feed(m.Data)
	} else if slices.Contains(c.IDs, m.Dest) {
		return // The node is down, so the message is lost.
	} else if s := c.Services[m.Dest]; s != nil {
		var request json.RawMessage
		_ = m.Decode(&request) // The line has been decoded before, so this cannot fail.
		reply, err := s.Handle(m.Src, request, c.Simulator.Rand())
		if err != nil {
			c.t.Errorf("%s: %v", m.Dest, err)
			return
		}
		c.replyTo(m, reply)
	} else {
		c.t.Errorf("%s sent a message to %s, which does not exist: %s", m.Src, m.Dest, m.Data)
	}
}

// serve executes a request against a store and sends the reply.
func (c *Cluster) serve(store Store, m *Message) {
	key := m.Text("key")
	held, exists := store[key]
	matches := exists && held == string(m.Body["from"])
	mayCreate := !exists && m.Text("create_if_not_exists") == "true"

	body := `"type":"error","code":22,"text":"another value"`
	switch typ := m.Type(); {
	case typ == "write":
		store[key] = string(m.Body["value"])
		body = `"type":"write_ok"`
	case typ == "read" && exists:
		body = `"type":"read_ok","value":` + held
	case typ == "cas" && (matches || mayCreate):
		store[key] = string(m.Body["to"])
		body = `"type":"cas_ok"`
	case !exists:
		body = `"type":"error","code":20,"text":"no such key"`
	}

	c.replyTo(m, fmt.Appendf(nil, `{%s,"in_reply_to":%d}`, body, m.Int("msg_id")))
}

func (c *Cluster) replyTo(m *Message, body []byte) {
	line := fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":%s}`, m.Dest, m.Src, body)
	reply := &Message{Data: line}
	if err := json.Unmarshal(line, reply); err != nil {
		c.t.Fatalf("%s: %v", line, err)
	}
	c.send(reply)
}

// Ask sends a client request to node id and returns the request's number. fields are the JSON members of its body, such
// as `"type":"read"`.
func (c *Cluster) Ask(id, fields string) int64 {
	c.lastID++
	c.AskAs("c1", id, c.lastID, fields)
	return c.lastID
}

// AskAs is like Ask, but the test chooses the client and the msg_id. A request to a killed node is dropped.
func (c *Cluster) AskAs(client, id string, msgID int64, fields string) {
	if n := c.Nodes[id]; n != nil {
		n.Feed(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{%s,"msg_id":%d}}`, client, id, fields, msgID))
	}
}

// Reply returns the reply to the request with the given number, or nil if there is none yet.
func (c *Cluster) Reply(number int64) *Message { return c.replies[number] }

// Replies returns the number of requests that have a reply.
func (c *Cluster) Replies() int { return len(c.replies) }

// Call sends a request with [Cluster.Ask] and waits for the reply with [Cluster.Await].
func (c *Cluster) Call(id, fields string) *Message { return c.Await(c.Ask(id, fields)) }

// Await runs the simulator until a request has a reply, for at most six seconds. It returns nil if no reply arrives.
func (c *Cluster) Await(number int64) *Message {
	until := c.Simulator.Elapsed() + callMax
	over := false
	c.Simulator.At(until, func() { over = true })
	c.Simulator.RunWhile(func() bool { return c.replies[number] == nil && !over })
	return c.replies[number]
}

// Must is like Call, but fails the test immediately unless the type of the reply ends in _ok.
func (c *Cluster) Must(id, fields string) *Message {
	c.t.Helper()
	m := c.Call(id, fields)
	switch {
	case m == nil:
		c.t.Fatalf("%s did not reply to %s within %v", id, fields, callMax)
	case !strings.HasSuffix(m.Type(), "_ok"):
		c.t.Fatalf("%s replied to %s with %s", id, fields, m.Data)
	}
	return m
}

// Healthy fails the test if a node has exited with an error or any of its actors has restarted, even with AllowPanics.
func (c *Cluster) Healthy() {
	c.t.Helper()
	for _, id := range c.IDs {
		n := c.Nodes[id]
		if n == nil {
			continue
		}
		if err := n.Err(); err != nil {
			c.t.Errorf("%s: %v", id, err)
		}
		for _, s := range n.Stats() {
			if s.Restarts > 0 {
				c.t.Errorf("%s: %s was restarted %d times", id, s.Path, s.Restarts)
			}
		}
	}
}
