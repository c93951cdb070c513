package kafkalogs

import (
	"fmt"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/explain/stores"
	"eddy/trace"
)

// unshared proposes that a message stayed on the node that received it, although that node did communicate, for example
// to get the offset. That is the message of the send, or the one at which the poll should have begun, since a poll may
// stop at a gap.
func (t *traffic) unshared(send *request, p *poll) []claim.Claim {
	const kept = "Until the poll's reply, %s had not sent that message to another node or to a store."
	if t.stayed(send, p) {
		return []claim.Claim{{Mechanism: claim.Isolation, Text: " " + fmt.Sprintf(kept, send.node)}}
	}

	first := t.log(send.key).byOffset[p.from]
	isGap := len(p.entries) == 0 && first != nil && first != send && first.replied <= p.Sent
	if isGap && t.stayed(first, p) {
		text := fmt.Sprintf(" The poll also missed offset %d, which %s had acknowledged. ", first.offset, first.node)
		return []claim.Claim{{Mechanism: claim.Isolation, Text: text + fmt.Sprintf(kept, first.node)}}
	}
	return nil
}

// stayed reports whether the message of a send never left its node, which is not the polled one. The formats of other
// programs are unknown, so the result is false if anything might hold the message.
func (t *traffic) stayed(send *request, p *poll) bool {
	if send.node == p.node || send.forwarded || len(t.contacts[send.node]) == 0 {
		return false
	}
	until := max(p.replied, send.replied) + DelayMax
	if !t.Covers(p.replied) || t.StopOf(send.node, send.Sent, until) != nil {
		return false
	}

	for m := range t.Messages(send.Sent, until) {
		if m.Kind != trace.MessageSent || !wire.IsNode(m.Src) || !wire.IsNode(m.Dest) {
			continue
		}
		// If the polled node queries the sender, the sender's reply is the mistake.
		queriesSender := m.Src == p.node && m.Dest == send.node && p.open(m.At)
		mayCarry := m.Src == send.node && bodyMayHold(m.Body, send)
		if queriesSender || mayCarry {
			return false
		}
	}

	mayBeStored := false
	t.replay(send.Sent, until, func(a *stores.Access) {
		if a.Node == send.node && a.Type != "read" && writeMayHold(a, send) {
			mayBeStored = true
		}
	})
	return !mayBeStored
}

// bodyMayHold reports whether a message between nodes might hold the message of a send.
func bodyMayHold(body []byte, send *request) bool {
	for field := jsontext.In(body); field.Next(); {
		if !trace.IsProtocolField(field.Name) && mayHold(field.Value, send) {
			return true
		}
	}
	return false
}

// writeMayHold reports whether a write or a cas, successful or not, might hold the message of a send. Offsets often
// equal messages, so it ignores a number that replaces another one, is one more than a cas expects, or is the send's
// offset.
func writeMayHold(a *stores.Access, send *request) bool {
	if value, err := strconv.Atoi(a.Value); err == nil {
		isIncrement := a.From == strconv.Itoa(value-1)
		if a.Replaced() != "" || isIncrement || counts(a.Key, a.Value, send) {
			return false
		}
	}

	// The key itself may hold the message, next to the log's key or the offset.
	inKey := numbersIn(a.Key)
	keyHolds := len(inKey) > 1 && slices.Contains(inKey, send.message)
	return keyHolds || mayHold([]byte(a.Value), send)
}

// mayHold reports whether a JSON value contains the message of a send, or a string that might be an encoding of it.
func mayHold(value []byte, send *request) bool {
	return slices.ContainsFunc(payload.Scalars(value), func(scalar string) bool {
		text, isText := jsontext.Text([]byte(scalar))
		if isText && !jsontext.IsWhole([]byte(text)) {
			return true
		}
		return scalar == send.message || text == send.message
	})
}
