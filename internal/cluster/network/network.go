package network

import (
	"fmt"
	"math/rand/v2"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/saturate"
	"eddy/internal/logformat/tracemark"
	"eddy/trace"
	"eddy/workload"
)

// Clock provides the time of a run and schedules callbacks.
type Clock interface {
	// Now returns the time since the start of the run.
	Now() time.Duration
	// At schedules f on the owner's goroutine at time t, or as soon as possible
	// if t has passed. f never runs before At returns. Callbacks for the same
	// time run in the order in which they were scheduled.
	At(t time.Duration, f func())
}

// Message is one message in the network.
type Message struct {
	ID        int64         // sequence number in order of sending, starting at 0
	Src, Dest string        // ids of endpoints
	Body      []byte        // a JSON object; it does not change after it is sent
	Due       time.Duration // earliest delivery time
	Packet    bool          // whether this is a packet on a connection between nodes; see [Network.Carry]
	// Reply is the parsed body, or nil if the sender did not parse it.
	Reply *workload.Reply

	// jitter delays the delivery. It is not part of Due, so it does not reorder messages.
	jitter time.Duration
}

// InvolvesClient reports whether the message comes from or goes to a client.
func (m *Message) InvolvesClient() bool { return wire.IsClient(m.Src) || wire.IsClient(m.Dest) }

// Receiver receives the messages of an endpoint. It must not block. planned is the intended time of the delivery, which
// is later than Due if the message had to wait for an earlier one.
type Receiver func(m *Message, planned time.Duration)

// Observer is notified, on the owner's goroutine, whenever a message is sent,
// received or lost.
type Observer interface {
	Sent(at time.Duration, m *Message)
	Received(at time.Duration, m *Message)
	// Lost records that a message or a copy of it is lost. why is
	// [trace.LostInPartition], [trace.LostOnTheWay] or [trace.LostWithNode].
	Lost(at time.Duration, m *Message, why string)
}

// Config configures a network. With the zero value, the network delivers
// immediately and loses nothing.
type Config struct {
	Latency       Latency
	Loss          float64 // probability between 0 and 1 that a message between servers is lost
	Bandwidth     int64   // bytes per second in each direction of a link between servers; 0 for no limit
	IdealDelivery bool    // deliver each message when it is due, instead of one at a time as in Maelstrom
	Preemptions   []Preemption
	// Spared reports whether faults are suspended at the given time; see
	// [Network.Spares]. It may be nil.
	Spared func(at time.Duration) bool
	// OnFate, if not nil, is called for each message that a fault affects in
	// flight. which is the message's index, starting at 1, among those sent on
	// its link at the same instant.
	OnFate func(at time.Duration, m *Message, which int, f Fate)
	// Recycle lets the network reuse a [Message] from or to a client, and its Reply, after the delivery. The observer
	// and the receivers must not keep pointers to either.
	Recycle bool
}

// UnknownEndpointError reports a message from or to an endpoint that does not exist.
type UnknownEndpointError struct {
	Field string // "src" or "dest"
	ID    string
}

// Error names the field and the id.
func (e *UnknownEndpointError) Error() string {
	return fmt.Sprintf("%s %q is not a node, client or service of this run", e.Field, e.ID)
}

// Network delivers messages between endpoints. Only one goroutine at a time may call its methods.
type Network struct {
	config    Config
	clock     Clock
	rng       *rand.Rand
	journal   Observer
	endpoints map[string]*endpoint
	hold      *Hold // set by [Network.Hold]; otherwise nil
	nextID    int64
	stats     Stats
	cuts      int                         // number of links that are cut
	division  func(dest, src string) bool // reports whether [Network.Divide] cut a link; may be nil
	faults    Faults
	orders    []order // delivery outcomes that actions have assigned to future messages
	apart     *apart  // if nil, all messages share one random source
	changes   int     // number of times that the set of cut links has changed

	spareMessages []*Message
	spareReplies  []*workload.Reply
}

// New returns a network without endpoints. The journal may be nil.
func New(config Config, clock Clock, rng *rand.Rand, journal Observer) *Network {
	if journal == nil {
		journal = nobody{}
	}
	return &Network{config: config, clock: clock, rng: rng, journal: journal, endpoints: make(map[string]*endpoint)}
}

// Add registers an endpoint, which receives its messages through receive. Add panics if the id exists.
func (n *Network) Add(id string, receive Receiver) {
	if n.endpoints[id] != nil {
		panic(fmt.Sprintf("network: endpoint %q added twice", id))
	}
	n.endpoints[id] = newEndpoint(n, id, receive)
}

// Remove removes an endpoint and the messages in flight to it. It ignores unknown ids.
func (n *Network) Remove(id string) {
	if e := n.endpoints[id]; e != nil {
		e.removed = true
		e.queue = nil
		delete(n.endpoints, id)
	}
}

// Listen sets whether an endpoint receives messages. While it is not listening,
// like a client without a pending request, messages wait in its queue, and the
// journal records their receipt later. New endpoints listen by default.
func (n *Network) Listen(id string, listens bool) {
	e := n.endpoints[id]
	if e == nil || e.listens == listens {
		return
	}
	e.listens = listens
	e.arm()
}

// Send sends a message. It retains body, but not src or dest. If it returns an
// [UnknownEndpointError], it has neither sent nor counted anything.
func (n *Network) Send(src, dest string, body []byte) error { return n.send(src, dest, body, nil) }

// SendReply is like [Network.Send] for a body that has already been parsed,
// which saves the receiver from parsing it again.
func (n *Network) SendReply(src, dest string, r *workload.Reply) error {
	own := takeSpare(&n.spareReplies)
	*own = *r
	return n.send(src, dest, own.Body(), own)
}

func (n *Network) send(src, dest string, body []byte, reply *workload.Reply) error {
	from, ok := n.endpoints[src]
	if !ok {
		return &UnknownEndpointError{Field: "src", ID: src}
	}
	to, ok := n.endpoints[dest]
	if !ok {
		return &UnknownEndpointError{Field: "dest", ID: dest}
	}

	from.hasSent = from.hasInit
	now := n.clock.Now()
	m := takeSpare(&n.spareMessages)
	*m = Message{ID: n.newID(), Src: from.id, Dest: to.id, Body: body, Due: now, Reply: reply}
	client := from.client || to.client
	if n.hold != nil && !client {
		n.stats.sent(client, body)
		n.journal.Sent(now, m)
		n.hold.add(*m)
		return nil
	}

	var outcome Fate
	if !client {
		outcome = n.travel(m, to)
	}
	n.stats.sent(client, body)
	n.journal.Sent(now, m)

	switch {
	case client && to.hasInit && to.excludes(m.Src):
		// Behind a peer's message, the request could stay in the queue until the node is up.
		n.lose(m, trace.LostWithNode)
	case n.config.Bandwidth > 0 && !client:
		n.transmit(m, to, outcome)
	default:
		n.dispatch(m, to, outcome, now)
	}
	return nil
}

// dispatch passes a message that has left its sender at the given time to its receiver's queue, unless it is lost.
func (n *Network) dispatch(m *Message, to *endpoint, outcome Fate, left time.Duration) {
	if outcome.Lost {
		n.lose(m, trace.LostOnTheWay)
		return
	}

	to.push(m)
	if outcome.Twice {
		again := *m
		again.Due = saturate.Add(left, outcome.Again)
		to.push(&again)
	}
	to.arm()
}

// takeSpare removes a value from a list of unused ones, or allocates one.
func takeSpare[T any](spare *[]*T) *T {
	last := len(*spare) - 1
	if last < 0 {
		return new(T)
	}
	v := (*spare)[last]
	*spare = (*spare)[:last]
	return v
}

// recycle keeps a delivered message for reuse; see [Config.Recycle].
func (n *Network) recycle(m *Message) {
	n.spareMessages = append(n.spareMessages, m)
	if m.Reply != nil {
		n.spareReplies = append(n.spareReplies, m.Reply)
	}
}

func (n *Network) newID() int64 {
	n.nextID++
	return n.nextID - 1
}

func (n *Network) lose(m *Message, why string) {
	n.stats.lost(why)
	n.journal.Lost(n.clock.Now(), m, why)
}

// Cut makes dest drop messages from src, in that direction only, until [Network.Heal]. It ignores clients, because
// partitions do not affect them.
func (n *Network) Cut(dest, src string) {
	to := n.endpoints[dest]
	if to == nil || to.client || wire.IsClient(src) {
		return
	}

	if to.cut == nil {
		to.cut = make(map[string]bool)
	}
	if !to.cut[src] {
		to.cut[src] = true
		n.cuts++
		n.changes++
	}
}

// Divide cuts all links for which cut returns true, until [Network.Heal]. links
// is the number of such links. In a large cluster, Divide replaces many calls
// to [Network.Cut]. It does not affect messages from or to clients.
func (n *Network) Divide(cut func(dest, src string) bool, links int) {
	n.division = cut
	n.cuts += links
	n.changes++
}

// Heal ends every partition.
func (n *Network) Heal() {
	for _, e := range n.endpoints {
		e.cut = nil
	}
	n.division = nil
	n.cuts = 0
	n.changes++
}

// Spares reports whether faults are currently suspended. While they are, the
// network never loses a message to a node that is up.
func (n *Network) Spares() bool { return n.config.Spared != nil && n.config.Spared(n.clock.Now()) }

// Cuts returns the number of links that are cut, counting each direction
// separately.
func (n *Network) Cuts() int { return n.cuts }

// IsCut reports whether dest drops messages from src.
func (n *Network) IsCut(dest, src string) bool {
	to := n.endpoints[dest]
	if to == nil {
		return false
	}
	return to.cut[src] || (n.division != nil && n.division(dest, src))
}

// Changes returns the number of times that the set of cut links has changed.
func (n *Network) Changes() int { return n.changes }

// Stats returns the counts so far.
func (n *Network) Stats() Stats { return n.stats }

type nobody struct{}

func (nobody) Sent(time.Duration, *Message)         {}
func (nobody) Received(time.Duration, *Message)     {}
func (nobody) Lost(time.Duration, *Message, string) {}

// Counts counts messages of one kind.
type Counts struct {
	Sends, Receives int64
	Messages        int64 // distinct messages, including lost ones
}

// Stats holds the same counts as Maelstrom's net checker: all messages,
// messages that involve a client, and messages between servers.
type Stats struct {
	All, Clients, Servers Counts
	Packets               int64 // data packets on the nodes' own connections
	Harm                  Harm  // the impact of the faults
	ServerBytes           int64 // total length of the bodies of the messages in Servers, without the marks of a trace
}

// Harm is the impact of faults: it counts the messages that they affected. A message may count in several fields.
type Harm struct {
	LostInPartition, LostOnTheWay, LostWithNode int64 // lost copies, by reason
	Duplicated                                  int64 // duplicated messages, whether or not both copies arrived
	HeldBack                                    int64 // messages that later ones could overtake
	Slowed                                      int64 // messages sent during a latency spike
}

func (s *Stats) lost(why string) {
	switch why {
	case trace.LostInPartition:
		s.Harm.LostInPartition++
	case trace.LostOnTheWay:
		s.Harm.LostOnTheWay++
	case trace.LostWithNode:
		s.Harm.LostWithNode++
	}
}

func (s *Stats) sent(client bool, body []byte) {
	if !client {
		s.ServerBytes += int64(tracemark.Size(body))
	}
	for _, c := range []*Counts{&s.All, s.side(client)} {
		c.Sends++
		c.Messages++
	}
}

func (s *Stats) received(client bool) {
	s.All.Receives++
	s.side(client).Receives++
}

func (s *Stats) side(client bool) *Counts {
	if client {
		return &s.Clients
	}
	return &s.Servers
}
