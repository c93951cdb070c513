package relay

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/servicekit/link"
)

// The types of the messages of a [HandOver]. They are independent of the nodes' ordinary links.
const (
	handOverSuffix = "_handover"

	HandOverValuesType  = MessageType + handOverSuffix  // a [Body] with an ID
	HandOverAckType     = "gossip_ack" + handOverSuffix // acknowledges that ID
	HandOverQueryType   = QueryType + handOverSuffix
	HandOverSummaryType = SummaryType + handOverSuffix
)

const (
	handOverRetry      = 250 * time.Millisecond
	handOverRetryMax   = time.Second
	handOverBatchBytes = 64 << 10
	noOrigin           = -2 // a [Config.Index] from which no value comes
)

// HandOver is the state machine with which a stopping node makes sure that one peer has its whole log. It is a [Link]
// that compares the sets and sends the difference, so it trusts no earlier acknowledgement. The peer only replies, and
// keeps no state. A HandOver reports the length of the log whenever the peer has confirmed all of it.
type HandOver struct {
	*Link
	owner     link.Env[Command, int]
	confirmed int
}

// NewHandOver returns the machine for a log of the given length. Its commands may carry a longer one.
func NewHandOver(env link.Env[Command, int], logLen, messageBytes int, incarnation int64) *HandOver {
	config := &Config{
		Rules:        Rules{Forwards: true},
		Index:        noOrigin,
		Role:         Role{Neighbour: true},
		Restored:     logLen,
		MessageBytes: messageBytes,
		Ack:          AckEach,
		Retry:        handOverRetry,
		RetryMax:     handOverRetryMax,
		BatchBytes:   min(handOverBatchBytes, messageBytes),
	}

	l := NewLink(handOverEnv{env}, config, incarnation, false)
	l.identified = true // A hand-over has no handshake.
	return &HandOver{Link: l, owner: env}
}

// Handle implements [link.Machine].
func (h *HandOver) Handle(command Command) {
	h.Link.Handle(command)
	isIdle := h.comparison.finished() && !h.sender.pending() && !h.sender.awaitsReply()
	if isIdle && h.selected > h.confirmed {
		h.confirmed = h.selected
		h.owner.Report(h.confirmed)
	}
}

// handOverEnv is the environment of the link in a HandOver.
type handOverEnv struct{ link.Env[Command, int] }

func (e handOverEnv) Send(typ string, body wire.Appender) { e.Env.Send(typ+handOverSuffix, body) }
func (handOverEnv) Report(Report)                         {}
