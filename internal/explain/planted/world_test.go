//go:build check

package planted

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"eddy/actor"
	"eddy/internal/cluster/network"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// cause is a kind of mistake or fault that can make a run fail.
type cause string

const (
	lostMessage cause = "lost message" // the only message that carried the subject was lost
	killed      cause = "kill"
	crashed     cause = "crash"
	violation   cause = "protocol violation"
	withheld    cause = "not sent"
	discarded   cause = "not kept"
	late        cause = "late"
	overwritten cause = "lost update"
	rejected    cause = "rejected cas"
	stale       cause = "stale read"
	repeated    cause = "counted twice"
	uncounted   cause = "not counted" // an add is missing from a sum, for any reason
	isolated    cause = "no communication"
	mixedUp     cause = "reply to another request"
	aborted     cause = "failed write took effect"
	skipped     cause = "poll skipped an entry"
)

// entry is an entry of the ledger: something that really went wrong.
type entry struct {
	cause   cause
	node    string // the node that is responsible, or that was hit by the fault
	victim  string // the affected node; empty means all nodes
	subject string // the value or the add that is affected
	at      time.Duration
	change  int64 // effect on a sum
}

// world is the state of one run that outlives the nodes. It is also the run's recorder.
type world struct {
	testbench.Recorder
	workload string
	nodes    []string
	ledger   []entry
	disks    map[string]any    // state that survives a kill, by node
	sending  []entry           // ledger entries to add if the message being sent is lost
	ifLost   map[int64][]entry // the same for earlier messages, by ID
	store    store
	sent     []sentMessage
	atEnd    []func() // functions that complete the ledger after the run
}

// program sets up an incarnation of a node, and returns its message handler.
type program func(n *node) func(m *message)

func (p program) config(o testbench.Options, to testbench.Recorder) (sim.Config, *world) {
	if to == nil {
		to = testbench.Discard{}
	}
	w := &world{Recorder: to, workload: o.Workload, nodes: o.Nodes(), disks: map[string]any{},
		ifLost: map[int64][]entry{}, store: newStore()}
	start := func(s *actor.Simulator, id string, out func([]byte)) sim.Process {
		n := &node{world: w, simulator: s, id: id, out: out, calls: map[int]func(*message){}}
		n.lastID = int(s.Elapsed().Milliseconds()) * 1000 // unique across incarnations
		n.handle = p(n)
		return n
	}
	return sim.Config{Start: start, Meta: report.Meta{NodeOf: o.NodeOf()}, Recorder: w}, w
}

func (p program) run(o testbench.Options, to testbench.Recorder) (testbench.Outcome, *world) {
	c, w := p.config(o, to)
	out := sim.Run(o, c)
	for _, complete := range w.atEnd {
		complete()
	}
	w.ledger = append(w.ledger, w.store.lostUpdates()...)
	return out, w
}

// Config and Identity implement [sim.Programs].
func (p program) Config(o *testbench.Options, _ []string, _ func(string, []byte)) sim.Config {
	c, _ := p.config(*o, nil)
	return c
}

func (program) Identity() string { return "" }

func (w *world) Sent(at time.Duration, m *network.Message) {
	w.ifLost[m.ID], w.sending = w.sending, nil
	w.sent = append(w.sent, sentMessage{at, m.Src, m.Dest, string(m.Body)})
	w.store.observe(at, m)
	w.Recorder.Sent(at, m)
}

func (w *world) Lost(at time.Duration, m *network.Message, why string) {
	w.ledger = append(w.ledger, w.ifLost[m.ID]...)
	w.Recorder.Lost(at, m, why)
}

type object = map[string]any

// message has the fields of all messages that the nodes receive.
type message struct {
	src       string
	Type      string
	MsgID     int `json:"msg_id"`
	InReplyTo int `json:"in_reply_to"`

	Message, Element int
	Values           []int
	Blob             string
	Delta            int64
	Add              string
	Key, Value       json.RawMessage
	From, To         json.RawMessage
	Echo             string
	Msg              int
	Offsets          map[string]int
	Txn              [][3]any
	Lock             string
	Token            int
	Parts            []string // see [store]
}

// node is one incarnation of a node.
type node struct {
	*world
	simulator *actor.Simulator
	bench     sim.Bench
	id        string
	out       func([]byte)
	handle    func(*message)
	calls     map[int]func(*message)
	lastID    int
	dead      bool
	onKill    func()
}

func (n *node) Feed(line []byte) {
	var in struct {
		Src  string
		Body message
	}
	if err := json.Unmarshal(line, &in); err != nil {
		panic(err)
	}
	m := &in.Body
	m.src = in.Src
	n.after(0, func() {
		switch done := n.calls[m.InReplyTo]; {
		case done != nil:
			delete(n.calls, m.InReplyTo)
			done(m)
		case m.Type == "init" || m.Type == "topology":
			n.reply(m, object{})
		case m.InReplyTo == 0:
			n.handle(m)
		}
	})
}

func (n *node) Kill() {
	if n.onKill != nil && !n.dead {
		n.onKill()
	}
	n.dead = true
}

func (n *node) Err() error             { return nil }
func (n *node) Pause()                 {}
func (n *node) Resume()                {}
func (n *node) SetClock(time.Duration) {}
func (n *node) Attach(b sim.Bench)     { n.bench = b }
func (n *node) Close()                 {}

func (n *node) now() time.Duration { return n.simulator.Elapsed() }

func (n *node) after(d time.Duration, f func()) {
	n.simulator.At(n.now()+d, func() {
		if !n.dead {
			f()
		}
	})
}

func (n *node) every(d time.Duration, f func()) {
	n.after(d, func() {
		f()
		n.every(d, f)
	})
}

func (n *node) peers() []string {
	return slices.DeleteFunc(slices.Clone(n.nodes), func(id string) bool { return id == n.id })
}

func (n *node) send(to string, body object) {
	n.out(encode(object{"src": n.id, "dest": to, "body": body}))
	n.sending = nil
}

func (n *node) call(to string, body object, done func(reply *message)) {
	n.lastID++
	body["msg_id"], n.calls[n.lastID] = n.lastID, done
	n.send(to, body)
}

func (n *node) reply(to *message, body object) {
	body["type"], body["in_reply_to"] = to.Type+"_ok", to.MsgID
	n.send(to.src, body)
}

func (n *node) fail(to *message, code int) {
	n.send(to.src, object{"type": "error", "code": code, "text": "no", "in_reply_to": to.MsgID})
}

func (n *node) entry(c cause, victim string, subject any) entry {
	return entry{cause: c, node: n.id, victim: victim, subject: fmt.Sprint(subject), at: n.now()}
}

// note adds a mistake of this node to the ledger.
func (n *node) note(c cause, victim string, subject any) {
	n.ledger = append(n.ledger, n.entry(c, victim, subject))
}

// durable returns state that survives kills.
func durable[T any](n *node, initial *T) *T {
	if n.disks[n.id] == nil {
		n.disks[n.id] = initial
	}
	return n.disks[n.id].(*T)
}

func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}

// decode unmarshals raw. It returns the zero value if raw is empty, as it is
// for a key that does not exist.
func decode[T any](raw json.RawMessage) (v T) {
	if len(raw) > 0 {
		if err := json.Unmarshal(raw, &v); err != nil {
			panic(err)
		}
	}
	return v
}
