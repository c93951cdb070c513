package node

import "eddy/actor"

// Overflow is a service setting that selects what a full mailbox does with a new message.
type Overflow string

// The overflow policies; see [actor.Overflow].
const (
	Reject     Overflow = "reject" // the sender retries later
	DropNewest Overflow = "drop-newest"
	DropOldest Overflow = "drop-oldest"
	Grow       Overflow = "grow"
)

// Option returns the actor option that selects this policy.
func (o Overflow) Option() actor.Option {
	policies := map[Overflow]actor.Overflow{
		DropNewest: actor.DropNewest,
		DropOldest: actor.DropOldest,
		Grow:       actor.Grow,
	}
	return actor.WhenFull(policies[o])
}
