package exchange

import (
	"time"

	"eddy/actor"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/link"
)

// linkCommand is an input to a peerLink.
type linkCommand interface {
	actor.MessageTyper
	apply(*peerLink)
}

type (
	// batch ends a window. It holds all items for the peer that the link is not known to have taken, so it replaces
	// earlier batches that a full mailbox has dropped.
	batch struct {
		items []markedItem
		first int64      // number of items that the broker has produced for the peer before these
		gen   generation // the link's generation, as known to the broker when it produced the items
		greet bool       // announce this incarnation, and request the peer's clock
		clock int64      // this node's Lamport clock
		hurry bool       // this node is stopping
	}
	// receivedFrame is a message from the peer.
	receivedFrame struct {
		frame link.Frame
		clock int64 // this node's Lamport clock
	}
	// timerRetransmit fires when a retransmission or a delayed acknowledgement is due.
	timerRetransmit struct{}
)

func (batch) MessageType() string           { return "kafka.batch" }
func (receivedFrame) MessageType() string   { return "kafka.receivedFrame" }
func (timerRetransmit) MessageType() string { return "kafka.timerRetransmit" }

// generation changes whenever a link loses its items.
type generation struct {
	restarts int // number of times that the link actor has restarted
	losses   int // number of times that the link has reported a loss since then
}

// markedItem is an encoded item and its mark, a watermark that the link reports once the peer has acknowledged the
// item; see [link.Link.Push].
type markedItem struct {
	data []byte
	mark int64
}

// linkReport is a message from a peerLink to the broker.
type linkReport struct {
	// Received is the result of handling a frame from the peer's current incarnation. Without such a frame, Present is
	// false.
	link.Received
	peerClock       int64 // the Lamport clock in the peer's frame
	peerIncarnation int64 // the sender of that frame

	reached int64 // highest watermark (see markedItem) that the peer has acknowledged
	taken   int64 // the number of items that the link has taken from batches
	settled int64 // the number of items that have been acknowledged or discarded
	stalled bool  // the peer has not acknowledged a retransmission

	queuedBytes int // the size of the items that have been taken and are not settled
}

// peerLink is the state machine of a link actor. It delivers items to one peer exactly once and in order, and owns the
// acknowledgements and retransmissions.
//
// When the peer restarts or the queue overflows, the link discards its items and reports a loss. Until the broker has
// handled that report, it may produce items that depend on the discarded ones, such as a promise. The link therefore
// also discards every batch that was produced before the latest loss. A restart of the link actor is a loss too: the
// new link has a new incarnation, so both nodes bring each other up to date as after a restart.
//
// Every frame carries the sender's Lamport clock in [link.Frame.Note]. A restarted peer relies on it being at or above
// every offset that this node has received, so the link includes the clocks of frames that the broker has yet to see.
type peerLink struct {
	env      link.Env[linkCommand, linkReport]
	endpoint *link.Endpoint[linkCommand, linkReport]
	clock    int64 // the highest Lamport clock seen from the broker or the peer
	gen      generation
	taken    int64 // the number of items taken from batches so far
	known    bool  // the peer has acknowledged this node's incarnation
	stalled  bool  // the value of linkReport.stalled in the last report
	hurry    bool  // this node is stopping
}

// hurriedInterval is the [link.Frame.Every] of a stopping node, which has no windows. Other nodes omit that field. The
// receiver does not wait for its own window before it acknowledges such a frame.
const hurriedInterval = 1

func newPeerLink(
	env link.Env[linkCommand, linkReport], incarnation int64, restarts, batchBytes int, window, retry time.Duration,
) *peerLink {
	l := link.New(incarnation, link.Config{
		Retry:      retry,
		RetryMax:   2 * retry,
		AckDelay:   2 * window,
		Bytes:      batchBytes,
		QueueMax:   limits.KafkaQueueItems.Get(),
		QueueBytes: limits.KafkaQueueBytes.Get(),
	})
	return &peerLink{
		env:      env,
		endpoint: link.NewEndpoint[linkCommand](l, env, timerRetransmit{}, window),
		gen:      generation{restarts: restarts},
	}
}

// Handle implements [link.Machine].
func (l *peerLink) Handle(command linkCommand) { command.apply(l) }

// View implements [link.Machine].
func (l *peerLink) View() string { return l.endpoint.Describe(0) }

// InFlight implements [link.FlightCounter].
func (l *peerLink) InFlight() int { return l.endpoint.InFlight() }

func (b batch) apply(l *peerLink) {
	l.clock = max(l.clock, b.clock)

	repeated := max(l.taken-b.first, 0)
	l.taken = b.first + int64(len(b.items))
	if b.gen == l.gen {
		for _, it := range b.items[repeated:] {
			l.endpoint.Push(it.data, it.mark)
		}
	}

	l.hurry = b.hurry
	needsHandshake := b.greet && !l.known
	needsAckNow := b.hurry && l.endpoint.Queued() > 0
	if needsHandshake || needsAckNow {
		l.endpoint.StartHandshake()
	}
	l.endpoint.Flush(l.send)

	if repeated > 0 { // no frame from the peer has caused a report, and the broker still holds these items
		l.report(linkReport{})
	}
}

func (m receivedFrame) apply(l *peerLink) {
	l.clock = max(l.clock, m.clock)
	r := l.endpoint.Receive(&m.frame)
	l.endpoint.Schedule()
	if !r.Present {
		return
	}

	l.clock = max(l.clock, m.frame.Note)
	l.known = l.known || r.Known
	if r.Lost {
		l.gen.losses++
	}
	l.report(linkReport{Received: r, peerClock: m.frame.Note, peerIncarnation: m.frame.From})

	if m.frame.Every == hurriedInterval {
		l.endpoint.Flush(l.send)
	}
}

func (timerRetransmit) apply(l *peerLink) {
	l.endpoint.Expire(l.send)
	if l.endpoint.Stalled() != l.stalled {
		l.report(linkReport{})
	}
}

func (l *peerLink) send(o link.Outgoing) {
	o.Note = l.clock
	if l.hurry {
		o.Every = hurriedInterval
	}
	l.env.Send(FrameType, o)
}

// report adds the link's status to a report, and sends it.
func (l *peerLink) report(r linkReport) {
	l.stalled = l.endpoint.Stalled()

	r.reached = l.endpoint.Reached()
	r.taken = l.taken
	r.settled = l.taken - int64(l.endpoint.Queued())
	r.stalled = l.stalled
	r.queuedBytes = l.endpoint.QueuedBytes()
	l.env.Report(r)
}

// Invariant implements [link.Checked].
func (l *peerLink) Invariant(peer link.Peer) func() error {
	return l.endpoint.Invariant(peer.ID, func() *link.Link {
		if other, ok := peer.Machine().(*peerLink); ok {
			return other.endpoint.Link
		}
		return nil
	}, nil)
}
