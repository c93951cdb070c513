package kafka

// Bug is a deliberate bug, which tests must find.
type Bug string

// These are the deliberate bugs.
const (
	CommitGoesBack    Bug = "commit-goes-back"    // a committed offset is replaced by a lower one
	ClosedTooEarly    Bug = "closed-too-early"    // polls ignore the other nodes' promises
	EagerStart        Bug = "eager-start"         // a restarted node does not wait for its peers' clocks
	AckOneForAll      Bug = "ack-one-for-all"     // --acks all does not wait for the peers
	ForwardedTwice    Bug = "forwarded-twice"     // a message that is forwarded twice is appended twice
	BlindAppend       Bug = "blind-append"        // a chunk in lin-kv is written without compare-and-set
	PromiseInTransfer Bug = "promise-in-transfer" // promises are sent to a peer during a transfer
)
