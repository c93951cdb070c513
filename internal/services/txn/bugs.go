package txn

import "eddy/internal/servicekit/link"

// Bug names a deliberate bug, which tests are expected to detect.
type Bug string

// These are the deliberate bugs.
const (
	SkipRetries    Bug = Bug(link.SkipRetries) // nothing is ever retransmitted
	LastComeStays  Bug = "last-come-stays"     // the write that arrives last wins, whatever its timestamp
	TiesStay       Bug = "ties-stay"           // if two writes have the same time, the first to arrive wins
	ForgetsTheRest Bug = "forgets-the-rest"    // only the first write of another node's transaction is applied
	ClockStays     Bug = "clock-stays"         // the Lamport clock ignores timestamps from other nodes
)
