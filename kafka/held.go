package kafka

import (
	"math"
	"time"

	"eddy/actor"
)

// heldSends holds the replies to sends with --acks all until every node has the entry.
type heldSends struct {
	sends    []heldSend // ordered by mark and by deadline
	timerSet bool       // a timerHeldSend is pending
}

// heldSend is a send whose reply is delayed until every peer has acknowledged its entry.
type heldSend struct {
	request  send
	offset   int64
	mark     int64 // a peer has the entry once its link reports this watermark
	deadline time.Duration
}

// timerHeldSend fires when the client of the oldest held send is about to time out.
type timerHeldSend struct{}

func (timerHeldSend) isMessage() {}

func (h *heldSends) add(c *actor.Context[message], m send, offset, mark int64) {
	h.sends = append(h.sends, heldSend{m, offset, mark, c.Elapsed() + requestTimeout})
	h.setTimer(c)
}

// release replies to the sends whose entries every peer has acknowledged.
func (h *heldSends) release(peers []*peer) {
	reached := int64(math.MaxInt64)
	for _, p := range peers {
		reached = min(reached, p.reached)
	}
	for len(h.sends) > 0 && h.sends[0].mark <= reached {
		h.sends[0].request.ReplyWith(offsetField(h.sends[0].offset))
		h.sends = h.sends[1:]
	}
}

// expire fails the sends whose deadline has passed. Their entries have offsets, but some node may not have them.
func (h *heldSends) expire(c *actor.Context[message]) {
	for len(h.sends) > 0 && h.sends[0].deadline <= c.Elapsed() {
		h.sends[0].request.Fail(actor.ErrTimeout)
		h.sends = h.sends[1:]
	}
	h.timerSet = false
	h.setTimer(c)
}

func (h *heldSends) setTimer(c *actor.Context[message]) {
	if len(h.sends) > 0 && !h.timerSet {
		h.timerSet = true
		c.After(h.sends[0].deadline-c.Elapsed(), timerHeldSend{})
	}
}
