package relay

import (
	"eddy/gossip/internal/set"
	"eddy/internal/servicekit/link"
)

// Command is an input to a [Link].
type Command interface {
	apply(*Link)
	// MessageType returns the name of the command in traces.
	MessageType() string
}

// The commands from the store. Each carries a snapshot of the store's log.
type (
	// Offer notifies the link that the log has new values.
	Offer struct {
		Log set.Log `eddy:"-"`
	}
	// BatchDue ends a batch interval.
	BatchDue struct {
		Log set.Log `eddy:"-"`
	}
	// Handshake makes the link announce this node, which may have lost its memory.
	Handshake struct {
		Log set.Log `eddy:"-"`
	}
	// Resync carries everything that a link needs from the store. It is sent when one of its fields has changed, and
	// when the link has missed a command.
	Resync struct {
		Log          set.Log `eddy:"-"`
		Role         Role
		Greet        bool // the command includes a handshake
		PeerRestarts int  // number of restarts that the store's [RestartDetector] has found
		AuditUpTo    int  // the link must verify that the peer has the log before this position
	}
	// ReceivedFrame is a message from the peer with [AckCumulative], after the store has learned its values.
	ReceivedFrame struct {
		Log   set.Log `eddy:"-"`
		Frame link.Frame
	}
	// ReceivedBatch is like ReceivedFrame, for [AckEach] and [AckNone]; see [Body].
	ReceivedBatch struct {
		Log       set.Log `eddy:"-"`
		ID, Acked int64
		SenderID  int64
		Empty     bool // the message had no values
	}
	// ReceivedSummary is the peer's reply to a [Query].
	ReceivedSummary struct {
		Log     set.Log `eddy:"-"`
		Keys    Keys    `eddy:"-"`
		Summary Summary
	}
)

// timerBatch is a timer message. It signals that the queued values must be sent now to arrive before the peer sends its
// next batch; see [rhythm].
type timerBatch struct{}

// Users filter traces by these names, so they carry the name of the service rather than that of this package.

func (Offer) MessageType() string           { return "gossip.offer" }
func (BatchDue) MessageType() string        { return "gossip.batchDue" }
func (Handshake) MessageType() string       { return "gossip.handshake" }
func (Resync) MessageType() string          { return "gossip.resync" }
func (ReceivedFrame) MessageType() string   { return "gossip.receivedFrame" }
func (ReceivedBatch) MessageType() string   { return "gossip.receivedBatch" }
func (timerBatch) MessageType() string      { return "gossip.timerBatch" }
func (timerRetransmit) MessageType() string { return "gossip.timerRetransmit" }
func (timerRetryBatch) MessageType() string { return "gossip.timerRetryBatch" }
func (ReceivedSummary) MessageType() string { return "gossip.receivedSummary" }
func (timerRetryQuery) MessageType() string { return "gossip.timerRetryQuery" }
func (timerSecondPass) MessageType() string { return "gossip.timerSecondPass" }

// Report is a message from a [Link] to the store.
type Report string

// The reports of a link.
const (
	PeerSilent Report = "peer is silent" // a reply is long overdue
	PeerBack   Report = "peer is back"   // a silent peer has sent a message
)

// Env is the environment of a [Link].
type Env = link.Env[Command, Report]
