package counter

// Bug is a bug that can be enabled on purpose, to check that tests detect it.
type Bug string

// These are the deliberate bugs.
const (
	JoinAdds       Bug = "join-adds"        // two states of a shard are summed instead of joined
	TellsOnce      Bug = "tells-once"       // a state is never retransmitted
	HearsAll       Bug = "hears-all"        // a state that was sent counts as acknowledged
	AckBeforeStore Bug = "ack-before-store" // an add is acknowledged before it is stored
	RetryAddsAgain Bug = "retry-adds-again" // a compare-and-set whose reply was lost is applied twice
)
