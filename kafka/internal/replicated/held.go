package replicated

import (
	"time"

	"eddy/actor"
	"eddy/internal/servicekit/deadline"
	"eddy/kafka/internal/mailbox"
	"eddy/kafka/internal/protocol"
)

// heldSends holds the replies to sends with --acks all until every node has the entry.
type heldSends struct {
	sends []heldSend     // ordered by mark
	alarm deadline.Alarm `eddy:"-"`
}

// heldSend is a send whose reply is delayed until every peer has acknowledged its entry.
type heldSend struct {
	request mailbox.Send
	offset  int64
	mark    int64 // a peer has the entry once its link reports this watermark
}

func (s heldSend) Deadline() time.Duration { return s.request.Deadline() }

// timerHeldSend fires at the earliest deadline of a held send.
type timerHeldSend struct{}

func (timerHeldSend) MessageType() string { return "kafka.timerHeldSend" }
func (timerHeldSend) ForBroker()          {}

func (h *heldSends) add(c *mailbox.Context, m mailbox.Send, offset, mark int64) {
	h.sends = append(h.sends, heldSend{m, offset, mark})
	deadline.Set[mailbox.Message](c, &h.alarm, m.Deadline(), timerHeldSend{})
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
	due := h.alarm.Rang(c.Elapsed())
	next := deadline.Expire(&h.sends, due, func(s heldSend) { s.request.Fail(actor.ErrTimeout) })
	deadline.Set[mailbox.Message](c, &h.alarm, next, timerHeldSend{})
}
