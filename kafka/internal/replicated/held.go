package replicated

import (
	"time"

	"eddy/actor"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/protocol"
)

// heldSends holds the replies to sends with --acks all until every node has the entry.
type heldSends struct {
	sends    []heldSend // ordered by mark and by deadline
	timerSet bool       // a timerHeldSend is pending
}

// heldSend is a send whose reply is delayed until every peer has acknowledged its entry.
type heldSend struct {
	request  mailbox.Send
	offset   int64
	mark     int64 // a peer has the entry once its link reports this watermark
	deadline time.Duration
}

// timerHeldSend fires when the client of the oldest held send is about to time out.
type timerHeldSend struct{}

func (timerHeldSend) MessageType() string { return "kafka.timerHeldSend" }

func (h *heldSends) add(c *mailbox.Context, m mailbox.Send, offset, mark int64) {
	h.sends = append(h.sends, heldSend{m, offset, mark, c.Elapsed() + mailbox.RequestTimeout})
	h.setTimer(c)
}

// release replies to the sends whose marks every peer has reached.
func (h *heldSends) release(reached int64) {
	for len(h.sends) > 0 && h.sends[0].mark <= reached {
		h.sends[0].request.ReplyWith(protocol.Offset(h.sends[0].offset))
		h.sends = h.sends[1:]
	}
}

// expire fails the sends whose deadline has passed. Their entries have offsets, but some node may not have them.
func (h *heldSends) expire(c *mailbox.Context) {
	for len(h.sends) > 0 && h.sends[0].deadline <= c.Elapsed() {
		h.sends[0].request.Fail(actor.ErrTimeout)
		h.sends = h.sends[1:]
	}
	h.timerSet = false
	h.setTimer(c)
}

func (h *heldSends) setTimer(c *mailbox.Context) {
	if len(h.sends) > 0 && !h.timerSet {
		h.timerSet = true
		c.After(h.sends[0].deadline-c.Elapsed(), timerHeldSend{})
	}
}
