package testbench

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/actorkit/eventqueue"
	"eddy/internal/cluster/network"
	"eddy/workload/builtin"
	"eddy/workload/history"
	"eddy/workload/report"
	"eddy/workload/set"
)

// virtualClock is a clock whose time jumps to the next callback.
type virtualClock struct {
	now   time.Duration
	calls uint64
	due   eventqueue.Queue[func()]
}

func (c *virtualClock) Now() time.Duration { return c.now }

func (c *virtualClock) At(t time.Duration, f func()) {
	c.calls++
	eventqueue.Push(&c.due, eventqueue.Event[func()]{At: max(t, c.now), Order: c.calls, Value: f})
}

func (c *virtualClock) run(over *bool) {
	for !*over && len(c.due) > 0 {
		next := eventqueue.Pop(&c.due)
		c.now = next.At
		next.Value()
	}
}

// transcript is a recorder that stores each event as a line of text.
type transcript struct{ lines []string }

func (r *transcript) Op(op history.Op) { r.lines = append(r.lines, string(op.AppendJSON(nil))) }
func (r *transcript) KnowsLists()      {}
func (r *transcript) Sent(at time.Duration, m *network.Message) {
	body := m.Body
	if m.Reply != nil {
		body = m.Reply.Whole().Body()
	}
	r.note(at, "send", m, string(body))
}
func (r *transcript) Received(at time.Duration, m *network.Message) { r.note(at, "recv", m, "") }
func (r *transcript) Lost(at time.Duration, m *network.Message, why string) {
	r.note(at, "lost", m, why)
}
func (r *transcript) note(at time.Duration, what string, m *network.Message, more string) {
	r.lines = append(r.lines, fmt.Sprintf("%d %s %d %s>%s %s", at, what, m.ID, m.Src, m.Dest, more))
}

// body holds the fields of a message that fake nodes read.
type body struct {
	Type      string              `json:"type"`
	MsgID     int                 `json:"msg_id,omitempty"`
	InReplyTo int                 `json:"in_reply_to,omitempty"`
	NodeID    string              `json:"node_id,omitempty"`
	NodeIDs   []string            `json:"node_ids,omitempty"`
	Topology  map[string][]string `json:"topology,omitempty"`
	Message   json.RawMessage     `json:"message,omitempty"`
	Txn       [][3]any            `json:"txn,omitempty"`
	Element   json.RawMessage     `json:"element,omitempty"`
}

// fakeNode is an in-process node. It implements broadcast by flooding, unless its on function handles a message.
type fakeNode struct {
	run        *Runner
	id         string
	neighbours []string
	seen       []string
	on         func(n *fakeNode, src string, b body) (handled bool)

	dead, paused bool
	ahead        time.Duration
	disk         string   // the current disk fault
	waiting      [][]byte // lines that arrived during a pause
	restarts     int      // number of restarts after a kill
	queued       int      // number of lines that were queued
	met          int      // number of lines that arrived while the node was dead
}

func (n *fakeNode) Deliver(m *network.Message, _ time.Duration) { n.read(network.Line(m)) }

func (n *fakeNode) read(line []byte) {
	switch {
	case n.dead:
		n.met++
		return
	case n.paused:
		n.queued++
		n.waiting = append(n.waiting, line)
		return
	}
	var m struct {
		Src  string
		Body body
	}
	if err := json.Unmarshal(line, &m); err != nil {
		panic(err)
	}
	if n.on != nil && n.on(n, m.Src, m.Body) {
		return
	}
	n.handle(m.Src, m.Body)
}

func (n *fakeNode) handle(src string, b body) {
	switch b.Type {
	case "init":
		n.id = b.NodeID
		n.reply(src, b, `"type":"init_ok"`)
	case "topology":
		n.neighbours = b.Topology[n.id]
		n.reply(src, b, `"type":"topology_ok"`)
	case "broadcast":
		n.take(src, b.Message)
		n.reply(src, b, `"type":"broadcast_ok"`)
	case "flood":
		n.take(src, b.Message)
	case "read":
		n.reply(src, b, `"type":"read_ok","messages":[`+strings.Join(n.seen, ",")+`]`)
	case "echo":
		n.reply(src, b, `"type":"echo_ok","echo":"Please echo"`)
	}
}

func (n *fakeNode) take(from string, value json.RawMessage) {
	if slices.Contains(n.seen, string(value)) {
		return
	}
	n.seen = append(n.seen, string(value))
	for _, peer := range n.neighbours {
		if peer != from {
			n.send(peer, fmt.Sprintf(`"type":"flood","message":%s`, value))
		}
	}
}

func (n *fakeNode) reply(to string, b body, fields string) {
	n.send(to, fmt.Sprintf(`%s,"in_reply_to":%d`, fields, b.MsgID))
}

func (n *fakeNode) send(dest, fields string) {
	n.run.FromNode(n.id, fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{%s}}`, n.id, dest, fields))
}

// simulation is a run in virtual time with fake nodes.
type simulation struct {
	Run
	transcript []string
	nodes      []*fakeNode
}

// simulate executes a run. If on is not nil, it can handle messages in place of the nodes.
func simulate(t *testing.T, o Options, on func(n *fakeNode, src string, b body) bool) simulation {
	t.Helper()
	return simulateWith(t, o, on, func(*Runner, *virtualClock) {})
}

func simulateWith(t *testing.T, o Options, on func(n *fakeNode, src string, b body) bool, prepare func(*Runner, *virtualClock)) simulation {
	t.Helper()
	debug.SetGCPercent(400) // Runs are short and produce a lot of garbage.
	clock, recorder, over := &virtualClock{}, &transcript{}, false
	var s simulation
	var ports []Node
	for range o.Nodes() {
		s.nodes = append(s.nodes, &fakeNode{on: on})
		ports = append(ports, s.nodes[len(s.nodes)-1])
	}
	c, err := New(o, Environment{
		Clock: clock, Rand: rand.New(rand.NewPCG(o.Seed, 0)), Nodes: ports, Recorder: recorder,
		Ended: func() { over = true }, ProgressLimit: time.Minute,
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, n := range s.nodes {
		n.run, n.id = c, o.Nodes()[i]
	}
	prepare(c, clock)
	c.Start()
	clock.run(&over)
	if !over {
		t.Fatal("the run has nothing left to do and is not over")
	}
	s.Run, s.transcript = c.Run(), recorder.lines
	return s
}

func (s simulation) check(t *testing.T, o Options) Outcome {
	t.Helper()
	out := Check(o, s.Run, report.Meta{})
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	return out
}

func floodOptions() Options {
	o := Defaults(builtin.Workloads())
	o.NodeCount = 25
	o.Rate = 100
	o.TimeLimit = 10 * time.Second
	o.LatencyMs = 100
	o.Topology = "tree4"
	return o
}

func setFull(t *testing.T, out Outcome) *set.Results {
	t.Helper()
	set, ok := out.Results.Workload.(*set.Results)
	if !ok {
		t.Fatalf("results of a broadcast are %T", out.Results.Workload)
	}
	return set
}
