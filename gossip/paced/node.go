package paced

import (
	"fmt"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/star"
	"eddy/gossip/set"
	"eddy/internal/peer/route"
)

// Config holds the timing and the limits of a node. Window, AckDelay, Retry and BatchBytes must be set.
type Config struct {
	Window        time.Duration // time between two batches of the hub
	LatencyTarget time.Duration // if not 0, the hub shortens its windows to keep latencies below this
	AckDelay      time.Duration // how long an acknowledgement waits to be piggybacked on another message
	Retry         time.Duration // time until unacknowledged values are retransmitted
	BatchBytes    int           // maximum size of the values in one message; a longer value is sent alone
	SkipRetries   bool          // disables retransmission; a deliberate bug for tests
}

// Host carries out the effects of a [Node]. Nodes are identified by their index in the cluster's node list.
type Host interface {
	Send(to int, m Outgoing)
	// SetTimer schedules t, replacing any pending timer that is equal to t. If vary is true, the host adds 5% of random
	// jitter to the delay, so that nodes that lost messages at the same time do not all retransmit at the same time.
	SetTimer(t Timer, after time.Duration, vary bool)
	// Learned is called for each value that is new to the node.
	Learned(value []byte)
	// Report adds an event that concerns a peer to the trace.
	Report(kind actor.RecordKind, about string, peer int, first, last int64)
}

// Timer identifies a timer of a [Node]. The host passes it to [Node.Expire] when it is due.
type Timer struct {
	coordinator star.Timer   // set for a timer of the coordinator
	link        star.Command // set for a timer of the link to peer
	peer        int
}

// IncarnationMax is the largest incarnation number, the random ID that a node chooses at each start. The limit keeps
// messages short, because each carries two such numbers.
const IncarnationMax = star.IncarnationMax

// WindowMax returns the longest batch interval that meets a latency target. It reserves 1/15 of the target as a safety
// margin.
func WindowMax(target time.Duration) time.Duration { return star.WindowMax(target) }

// Node implements the protocol for one node, as a deterministic state machine.
type Node struct {
	coordinator *star.Coordinator
	links       []*star.Link // by peer; nil until needed
	now         time.Duration
	timers      map[Timer]bool // the pending timers of links; a host cannot cancel one
	internal    []func()       // commands and reports that wait for delivery
	effects     []func(Host)
}

// New returns the node with index self in a cluster with the given number of nodes. The incarnation is a random number
// from 1 to [IncarnationMax].
func New(config Config, self, nodes int, incarnation int64) *Node {
	n := &Node{links: make([]*star.Link, nodes), timers: make(map[Timer]bool)}
	layout := route.Layout{Nodes: nodes}
	n.coordinator = star.NewCoordinator(coordinatorHost{n}, star.Config(config), layout, self, incarnation)
	return n
}

// Values returns the node's set.
func (n *Node) Values() *set.Set { return n.coordinator.Values() }

// Len returns the length of the node's history. It exceeds the size of the set if two clients added the same value.
func (n *Node) Len() int { return n.coordinator.Len() }

// History returns the node's history starting at index first, in parts of about bytesMax bytes.
func (n *Node) History(first, bytesMax int) (parts []Part) {
	for _, p := range n.coordinator.History(first, bytesMax) {
		parts = append(parts, Part(p))
	}
	return parts
}

// Recall restores a part of the history of an earlier incarnation. It must be called before any other method.
func (n *Node) Recall(p Part) { n.coordinator.Recall(star.Part(p)) }

// Greet starts the protocol. It must be called before the node handles its first message; later calls
// do nothing. topology reports whether that message is Maelstrom's topology, which shows that the whole cluster has
// just started. Otherwise the node may have been restarted, and asks its peers which values they have.
func (n *Node) Greet(now time.Duration, topology bool) {
	n.step(now, func() { n.coordinator.Start(topology) })
}

// Own assigns a unique ID to a client's value, and returns a Part to pass to [Node.Add].
func (n *Node) Own(v set.Value) Part { return Part(n.coordinator.Own(v)) }

// Disown undoes [Node.Own] for a value that could not be saved. It releases the ID of that value and all later IDs.
func (n *Node) Disown(p Part) { n.coordinator.Disown(star.Part(p)) }

// Add adds a client's value.
func (n *Node) Add(now time.Duration, p Part) {
	n.step(now, func() { n.coordinator.Add(star.Part(p)) })
}

// Receive handles a message from a peer. It ignores invalid messages, such as one that refers to an unknown node.
func (n *Node) Receive(now time.Duration, from int, b *Body) {
	n.step(now, func() { n.coordinator.Receive(from, (*star.Body)(b)) })
}

// Expire handles the expiry of timer t.
func (n *Node) Expire(now time.Duration, t Timer) {
	n.step(now, func() {
		if t.link == nil {
			n.coordinator.Expire(t.coordinator)
		} else if n.timers[t] {
			delete(n.timers, t)
			n.links[t.peer].Handle(t.link)
		}
	})
}

// step handles one input, and then delivers all resulting commands and reports between the coordinator and the links.
func (n *Node) step(now time.Duration, input func()) {
	n.now = now
	input()

	for i := 0; i < len(n.internal); i++ {
		n.internal[i]()
	}
	n.internal = nil
}

// Perform executes on h, in order, all side effects (such as sends and timers) queued since the last call.
func (n *Node) Perform(h Host) {
	effects := n.effects
	n.effects = nil
	for _, effect := range effects {
		effect(h)
	}
}

// View describes the hub, and what each peer has acknowledged. ids are the names of the nodes.
func (n *Node) View(ids []string) []string {
	lines := []string{"hub: " + ids[n.coordinator.Hub()]}
	for peer, l := range n.links {
		if l == nil {
			continue
		}
		if acked, contacted := l.Acknowledged(); contacted {
			lines = append(lines, fmt.Sprintf("%s has %d of %d", ids[peer], acked, n.Len()))
		}
	}
	return lines
}

func (n *Node) emit(effect func(Host)) { n.effects = append(n.effects, effect) }

// coordinatorHost is the environment of a Node's coordinator.
type coordinatorHost struct{ n *Node }

func (c coordinatorHost) Now() time.Duration   { return c.n.now }
func (c coordinatorHost) Learned(value []byte) { c.n.emit(func(h Host) { h.Learned(value) }) }

func (c coordinatorHost) SetTimer(t star.Timer, after time.Duration) {
	const vary = false // only the retransmissions of links have jitter
	c.n.emit(func(h Host) { h.SetTimer(Timer{coordinator: t}, after, vary) })
}

func (c coordinatorHost) SendToLink(peer int, command star.Command) {
	n := c.n
	if n.links[peer] == nil {
		n.links[peer] = star.NewLink(linkEnv{n, peer}, n.coordinator.LinkConfig(peer), 0)
	}
	n.internal = append(n.internal, func() { n.links[peer].Handle(command) })
}

// noLog discards the log lines of links, because a [Host] has no log.
var noLog = zap.NewNop()

// linkEnv is the environment of one of a Node's links.
type linkEnv struct {
	n    *Node
	peer int
}

func (e linkEnv) Now() time.Duration { return e.n.now }

func (linkEnv) Log() *zap.Logger { return noLog }

func (e linkEnv) Send(_ string, body wire.Appender) {
	m := body.(star.Outgoing)
	e.n.emit(func(h Host) { h.Send(e.peer, Outgoing{Body(m.Body), m}) })
}

func (e linkEnv) SetTimer(timer star.Command, after time.Duration) {
	e.SetJitteredTimer(timer, after, 0)
}

func (e linkEnv) SetJitteredTimer(timer star.Command, after time.Duration, fraction float64) {
	t := Timer{link: timer, peer: e.peer}
	e.n.timers[t] = true
	e.n.emit(func(h Host) { h.SetTimer(t, after, fraction != 0) })
}

func (e linkEnv) StopTimer(timer star.Command) { delete(e.n.timers, Timer{link: timer, peer: e.peer}) }

func (e linkEnv) Report(r star.Report) {
	e.n.internal = append(e.n.internal, func() { e.n.coordinator.Report(e.peer, r) })
}

func (e linkEnv) Trace(kind actor.RecordKind, f actor.Fact) {
	e.n.emit(func(h Host) { h.Report(kind, f.About, e.peer, f.First, f.Last) })
}
