package logs

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/payload"
	"eddy/trace"
	"eddy/workload/report"
)

// This file follows a send from node to node. Many events have the same virtual time, so it orders them by their
// position in the journal.

// never is the position of an event that did not happen.
const never = math.MaxInt

// stay is the part of the journal during which a request was open on a node.
type stay struct {
	node        string
	from, until int
}

func (s stay) overlaps(other stay) bool { return s.from < other.until && other.from < s.until }

// handover is the first message in which the node that received a send passed it to another node.
type handover struct {
	stay                 // on the other node, until its reply to that message
	at     time.Duration // when the message was sent
	sent   int           // its position
	copied bool          // whether it has the offset, which was therefore chosen before
	// answered is set if the sender may have had a reply when it acknowledged the send. Any message counts that a node
	// sent after the handover had arrived.
	answered bool
	offset   string // the offset in the other node's reply to that message; empty if there was none
}

// handoverOf returns the handover of a send, or nil if none is recognised.
func (t *traffic) handoverOf(send *request) *handover {
	if h, known := t.handovers[send]; known || !t.betweenNodes {
		return h
	}
	var h *handover
	var firstID int64
	var msgID string
	copies, answers, arrived := make(map[int64]bool), make(map[int64]bool), false
	err := t.each(func(m *trace.Message) bool {
		switch {
		case t.position < send.stay.from || !wire.IsNode(m.Src) || m.Src == m.Dest:
		case m.Kind == trace.MessageReceived:
			if arrived = arrived || copies[m.ID]; h != nil && m.ID == firstID {
				h.from = t.position
			}
			if answers[m.ID] && t.position < send.stay.until {
				h.answered = true
			}
		case m.Kind != trace.MessageSent:
		case m.ID == send.replyID && h != nil && m.Src == h.node:
			h.until = t.position
		case !wire.IsNode(m.Dest):
		case m.Src == send.stay.node && jsontext.NonNull(m.Body, "in_reply_to") == nil:
			found, withOffset := passesOn(m.Body, send)
			if copies[m.ID] = found; found && h == nil {
				h = &handover{stay: stay{m.Dest, never, never}, at: m.At, sent: t.position, copied: withOffset}
				firstID, msgID = m.ID, string(jsontext.NonNull(m.Body, "msg_id"))
			}
		case arrived && m.Dest == send.stay.node:
			answers[m.ID] = true
			if m.Src == h.node && msgID != "" && string(jsontext.NonNull(m.Body, "in_reply_to")) == msgID {
				if t.position < h.until {
					h.until, h.offset = t.position, string(jsontext.Field(m.Body, "offset"))
				}
			}
		}
		return m.At-delayMax <= send.replied && (h == nil || t.position < send.stay.until)
	})
	t.err, t.handovers[send] = cmp.Or(t.err, err), h
	return h
}

// passesOn reports whether a JSON value has, at any depth, an object with the key and the message of a send, and whether
// that object also has its offset. Offsets and messages are similar numbers, so the field's name must suggest a message.
func passesOn(value []byte, send *request) (found, withOffset bool) {
	var key, message, otherOffset bool
	for field := jsontext.In(value); field.Next(); {
		name, text := strings.ToLower(string(field.Name)), string(field.Value)
		switch {
		case payload.IsContainer(text):
			if found, withOffset := passesOn(field.Value, send); found {
				return true, withOffset
			}
		case text == `"`+send.key+`"`:
			key = true
		case namesOffset(field.Name):
			withOffset, otherOffset = text == send.offsetText(), text != send.offsetText()
		case slices.Contains([]string{"msg", "message", "val", "value"}, name):
			message = text == send.message
		}
	}
	return key && message && !otherOffset, withOffset
}

// lastStay returns where a send was handled: on the node to which it was forwarded if that node replied in time, and
// otherwise on the node that received it.
func (t *traffic) lastStay(send *request) stay {
	if h := t.handoverOf(send); h != nil && !h.copied && h.from < h.until && h.until <= send.stay.until {
		return h.stay
	}
	return send.stay
}

// overlap returns a sentence if two sends were open on one node at the same time. Otherwise it returns "".
func (t *traffic) overlap(a, b *request) string {
	first, second := t.lastStay(a), t.lastStay(b)
	if first.node != second.node || !first.overlaps(second) {
		return ""
	}
	text := fmt.Sprintf(" The sends of messages %s and %s were open on %s at the same time", a.message, b.message, first.node)
	for _, send := range []*request{a, b} {
		if send.stay.node != first.node {
			text += fmt.Sprintf("; %s had forwarded message %s", send.stay.node, send.message)
		}
	}
	return text + "."
}

// notAwaited returns a sentence if a node passed a send to another node, but acknowledged it without a reply from
// there. Otherwise it returns "".
func (t *traffic) notAwaited(send *request) string {
	h := t.handoverOf(send)
	switch {
	case h == nil || h.answered || send.forwarded:
		return ""
	case h.sent > send.stay.until && !t.alone(send): // An earlier message may have passed it on in another form.
		return ""
	case h.sent > send.stay.until:
		return fmt.Sprintf(" %s acknowledged message %s before it passed it to %s, at %s.", send.node, send.message, h.node,
			report.Seconds(h.at, send.replied))
	}
	return fmt.Sprintf(" %s passed message %s to %s at %s, and acknowledged it before any reply to that could have arrived.",
		send.node, send.message, h.node, report.Seconds(h.at, send.replied))
}

// replacedOffset returns a sentence if a node forwarded a send, got an offset in reply, and acknowledged the send with a
// different one. Otherwise it returns "". It ignores a difference of one, which may be a convention between the nodes.
func (t *traffic) replacedOffset(send *request) string {
	h := t.handoverOf(send)
	if h == nil || h.copied || !h.answered || send.forwarded || h.until > send.stay.until {
		return ""
	}
	offset, err := strconv.ParseInt(h.offset, 10, 64)
	if err != nil || send.offset-1 <= offset && offset <= send.offset+1 {
		return ""
	}
	return fmt.Sprintf(" %s had forwarded message %s to %s, which answered with offset %d.", send.node, send.message, h.node, offset)
}

// uncoordinated describes how two sends with wrong offsets passed through the nodes.
func (t *traffic) uncoordinated(first, second *request) []claim.Claim {
	text, oneNode := t.overlap(first, second), t.lastStay(first).node == t.lastStay(second).node
	for _, send := range []*request{first, second} {
		// If one node chose both offsets, its copies to other nodes do not matter.
		if h := t.handoverOf(send); h != nil && (!oneNode || !h.copied && h.sent < send.stay.until) {
			text += t.notAwaited(send)
		}
	}
	if text == "" {
		return nil
	}
	return []claim.Claim{{Mechanism: claim.WrongReply, Text: text}}
}

// outOfTouch returns a sentence if the polled node received nothing from other nodes from a send elsewhere until the
// poll's reply, although it did later. Otherwise it returns "".
func (t *traffic) outOfTouch(send *request, p *poll) (text string) {
	if !t.betweenNodes || send.stay.node == p.node || send.stay.from > p.stay.until {
		return ""
	}
	err := t.each(func(m *trace.Message) bool {
		if m.Kind != trace.MessageReceived || t.position < send.stay.from || m.Dest != p.node || m.Src == m.Dest || !wire.IsNode(m.Src) {
			return m.At <= p.replied+delayMax
		}
		if t.position > p.stay.until {
			text = fmt.Sprintf(" No message from another node reached %s from the start of that send until the poll's reply."+
				" The next one arrived from %s at %s.", p.node, m.Src, report.Seconds(m.At, p.replied))
		}
		return false
	})
	t.err = cmp.Or(t.err, err)
	return text
}
