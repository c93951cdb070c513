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

// Option returns the actor option that selects this policy. The zero Overflow selects the default, [actor.Grow].
func (o Overflow) Option() actor.Option {
	switch o {
	case Reject:
		return actor.WhenFull(actor.Reject)
	case DropNewest:
		return actor.WhenFull(actor.DropNewest)
	case DropOldest:
		return actor.WhenFull(actor.DropOldest)
	}
	return actor.WhenFull(actor.Grow)
}
