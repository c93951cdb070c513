package counter

import (
	"slices"

	"eddy/internal/servicekit/route"
)

// This file makes up for the commands that the mailbox of a link drops. That is not like the loss of a message in the
// network: when events keep their order, a mailbox drops the same command each time, so a retry does not help.
//
//	received                   every later command carries the neighbour's recent messages
//	handshake, check, routing  a resync has the same effect
//	flush, batchDue            the next batchDue sends the same changes
//	deliver                    a stopping node repeats it until the peer has confirmed

// linkHistory summarizes the commands that a link has been sent. Each snapshot repeats it.
type linkHistory struct {
	hasHandshake bool // one of them was a handshake
	checks       int
	messages     int
	// recent holds the neighbour's latest message, and any earlier one with a ping, a pong or an acknowledgement that
	// no later one replaces. If the command for every pong were lost, the node would suspect a healthy peer forever.
	// The messages are in the order of their arrival, and the slice is never modified.
	recent []received
}

// add records the command for a message, and returns its number.
func (h *linkHistory) add(latest received) int {
	h.messages++
	latest.number = h.messages
	latest.state.recent = nil

	recent := []received{latest}
	for _, old := range slices.Backward(h.recent) {
		if old.header.From == latest.header.From && kindsOf(old)&^kindsOf(recent...) != 0 {
			recent = append(recent, old)
		}
	}
	slices.Reverse(recent)

	h.recent = recent
	return h.messages
}

// kindsOf returns a set of bits for the parts of the messages on which a link acts.
func kindsOf(messages ...received) (kinds uint8) {
	for i := range messages {
		h := &messages[i].header
		for bit, isSet := range [...]bool{h.Hello, h.WantsAck, h.Ack != 0, h.Pong != 0} {
			if isSet {
				kinds |= 1 << bit
			}
		}
	}
	return kinds
}

func (r *replica) historyOf(peer int) *linkHistory {
	if r.histories[peer] == nil {
		r.histories[peer] = new(linkHistory)
	}
	return r.histories[peer]
}

// resync makes up for the commands that a link has missed, or for the state that it has lost.
func (r *replica) resync(peer int) { r.host.sendToLink(peer, resync{r.snapshot(peer)}) }

// update applies the recent messages whose commands the link has missed, and adopts the node's position in the tree.
func (l *crdtLink) update(s snapshot) {
	l.receiveMissed(s)
	l.move(s)
}

func (l *crdtLink) receiveMissed(s snapshot) {
	for _, m := range s.recent {
		if m.number > l.messages {
			m.apply(l)
		}
	}
}

func (m resync) apply(l *crdtLink) {
	l.update(m.state)
	if l.signalled != m.state.signals && m.state.signals != (route.Signals{}) {
		routing(m).apply(l)
	}
	if l.checks != m.state.checks {
		check(m).apply(l)
	}
	if m.state.hasHandshake {
		handshake(m).apply(l)
	}
}
