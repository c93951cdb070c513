package kafka

import (
	"time"

	"eddy/internal/link"
)

// linkCommand is an input to a peerLink.
type linkCommand interface{ apply(*peerLink) }

type (
	// batch holds the items that the broker has produced for the peer in one window.
	batch struct {
		items  []markedItem
		losses int   // number of reports of discarded items that the broker had handled before this batch
		greet  bool  // announce this incarnation, and request the peer's clock
		clock  int64 // this node's Lamport clock
	}
	// receivedFrame is a message from the peer.
	receivedFrame struct {
		frame link.Frame
		clock int64 // this node's Lamport clock
	}
	// timerRetransmit fires when a retransmission or a delayed acknowledgement is due.
	timerRetransmit struct{}
)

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
	peerClock int64 // the Lamport clock in the peer's frame

	reached int64 // highest watermark (see markedItem) that the peer has acknowledged
	settled int64 // the number of items that have been acknowledged or discarded
	stalled bool  // the peer has not acknowledged a retransmission
}

const (
	// maxQueuedItems limits the number of items queued for an unresponsive peer. A peer that misses more gets them from
	// the logs; see transfer.go.
	maxQueuedItems = 1 << 16
	// maxBatchBytes limits the total size of the items in one message.
	maxBatchBytes = 64 << 10
)

// peerLink is the state machine of a link actor. It delivers items to one peer exactly once and in order, and owns the
// acknowledgements and retransmissions.
//
// When the peer restarts or the queue overflows, the link discards its items and reports a loss. Until the broker has
// handled that report, it may produce items that depend on the discarded ones, such as a promise. The link therefore
// also discards every batch that was produced before the latest loss.
//
// Every frame carries the sender's Lamport clock in [link.Frame.Note]. A restarted peer relies on it being at or above
// every offset that this node has received, so the link includes the clocks of frames that the broker has yet to see.
type peerLink struct {
	env      link.Env[linkCommand, linkReport]
	endpoint *link.Endpoint[linkCommand, linkReport]
	clock    int64 // the highest Lamport clock seen from the broker or the peer
	losses   int   // number of times the link has reported discarding its items
	items    int64 // the number of items in all batches so far
	known    bool  // the peer has acknowledged this node's incarnation
	stalled  bool  // the value of linkReport.stalled in the last report
}

func newPeerLink(env link.Env[linkCommand, linkReport], incarnation int64, window, retry time.Duration) *peerLink {
	l := link.New(incarnation, link.Config{
		Retry: retry, RetryMax: 2 * retry, AckDelay: 2 * window, Bytes: maxBatchBytes, QueueMax: maxQueuedItems,
	})
	return &peerLink{env: env, endpoint: link.NewEndpoint[linkCommand](l, env, timerRetransmit{}, window)}
}

// Handle implements [link.Machine].
func (l *peerLink) Handle(command linkCommand) { command.apply(l) }

// View implements [link.Machine].
func (l *peerLink) View() string { return l.endpoint.Describe(0) }

func (b batch) apply(l *peerLink) {
	l.clock = max(l.clock, b.clock)
	l.items += int64(len(b.items))
	if b.losses == l.losses {
		for _, it := range b.items {
			l.endpoint.Push(it.data, it.mark)
		}
	}
	if b.greet && !l.known {
		l.endpoint.Greet()
	}
	l.endpoint.Flush(l.send)
}

func (m receivedFrame) apply(l *peerLink) {
	l.clock = max(l.clock, m.clock)
	r := l.endpoint.Receive(&m.frame)
	l.endpoint.Schedule()
	if !r.Present {
		return
	}
	l.clock, l.known = max(l.clock, m.frame.Note), l.known || r.Known
	if r.Lost {
		l.losses++
	}
	l.report(linkReport{Received: r, peerClock: m.frame.Note})
}

func (timerRetransmit) apply(l *peerLink) {
	l.endpoint.Expire(l.send)
	if l.endpoint.Stalled() != l.stalled {
		l.report(linkReport{})
	}
}

func (l *peerLink) send(o link.Outgoing) {
	o.Note = l.clock
	l.env.Send(peerType, o)
}

// report adds the link's status to a report, and sends it.
func (l *peerLink) report(r linkReport) {
	l.stalled = l.endpoint.Stalled()
	r.reached, r.settled, r.stalled = l.endpoint.Reached(), l.items-int64(l.endpoint.Queued()), l.stalled
	l.env.Report(r)
}
