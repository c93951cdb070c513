package kafka

import "eddy/kafka/internal/replicated"

// Bug is a bug that can be enabled on purpose, to check that tests detect it.
type Bug string

// These are the deliberate bugs.
const (
	CommitGoesBack    Bug = "commit-goes-back"    // a committed offset is replaced by a lower one
	ClosedTooEarly    Bug = "closed-too-early"    // polls do not wait for other nodes' earlier entries
	EagerStart        Bug = "eager-start"         // a restarted node does not wait for its peers' clocks
	AckOneForAll      Bug = "ack-one-for-all"     // --acks all does not wait for the peers
	ForwardedTwice    Bug = "forwarded-twice"     // a message that is forwarded twice is appended twice
	BlindAppend       Bug = "blind-append"        // a chunk in lin-kv is written without compare-and-set
	PromiseInTransfer Bug = "promise-in-transfer" // a peer that is still catching up is told that it is up to date
)

func (b Bug) replicated() replicated.Bugs {
	return replicated.Bugs{
		CommitGoesBack:    b == CommitGoesBack,
		ClosedTooEarly:    b == ClosedTooEarly,
		EagerStart:        b == EagerStart,
		AckOneForAll:      b == AckOneForAll,
		ForwardedTwice:    b == ForwardedTwice,
		PromiseInTransfer: b == PromiseInTransfer,
	}
}
