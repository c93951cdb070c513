package link

import (
	"slices"

	"eddy/internal/nodekit/limits"
)

const (
	maxChallenged = 4 // maximum number of peer incarnations with an outstanding challenge
)

// candidate is an unverified incarnation of the peer. It has been sent a challenge (a nonce), and has not echoed it
// yet.
type candidate struct {
	incarnation int64
	challenge   int64   // the number that the incarnation must echo
	buffered    []Frame // frames to handle once the challenge has been echoed
}

// incarnations tracks the current incarnation of the peer.
type incarnations struct {
	local         int64       // this node's incarnation
	current       int64       // the peer's current incarnation; 0 before its first message
	lastChallenge int64       // number of the last challenge
	candidates    []candidate // oldest first
}

// senderStatus describes how the sender of a frame relates to the peer's current incarnation.
type senderStatus uint8

const (
	senderUnproven  senderStatus = iota // an unknown incarnation, which must be challenged
	senderCurrent                       // the current incarnation
	senderFirst                         // the first incarnation of the peer
	senderSuccessor                     // an incarnation that has echoed its challenge, and replaces the current one
)

// classify returns the status of the sender of m. For senderSuccessor, it also returns the frames that were buffered
// while the sender was being challenged.
//
// When an incarnation echoes its challenge, all other challenges are cancelled. So the next successor must echo a
// challenge that is newer than the current incarnation, and cannot be its predecessor.
func (i *incarnations) classify(m *Frame) (senderStatus, []Frame) {
	switch {
	case m.From == i.current:
		return senderCurrent, nil
	case i.current == 0:
		// There is no incarnation whose state a late frame could destroy, so the first needs no challenge.
		i.current = m.From
		return senderFirst, nil
	}

	index := i.find(m.From)
	// Every incarnation of this node numbers its challenges from 1, so an echo counts only if it names this one.
	if index < 0 || m.To != i.local || m.Echo != i.candidates[index].challenge {
		return senderUnproven, nil
	}

	buffered := i.candidates[index].buffered
	i.current = m.From
	i.candidates = nil
	return senderSuccessor, buffered
}

// challenge returns the number that the sender of a message must echo, and buffers the message until then.
func (i *incarnations) challenge(m *Frame) int64 {
	index := i.find(m.From)
	if index < 0 {
		// A candidate keeps its number, so that a slow echo still matches. One that is dead never echoes, so the oldest
		// gives way. If it is alive after all, its next frame gets a new challenge.
		if len(i.candidates) == maxChallenged {
			i.candidates = slices.Delete(i.candidates, 0, 1)
		}
		i.lastChallenge++
		i.candidates = append(i.candidates, candidate{incarnation: m.From, challenge: i.lastChallenge})
		index = len(i.candidates) - 1
	}

	// Buffering only saves a retransmission, so a frame without items or beyond the limit can be dropped.
	if c := &i.candidates[index]; len(c.buffered) < limits.BufferedFrames.Get() && len(m.Items) > 0 {
		c.buffered = append(c.buffered, *m)
	}
	return i.candidates[index].challenge
}

// find returns the index of an incarnation among the candidates, or -1.
func (i *incarnations) find(incarnation int64) int {
	return slices.IndexFunc(i.candidates, func(c candidate) bool { return c.incarnation == incarnation })
}
