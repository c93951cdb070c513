package kv

import (
	"slices"
	"time"

	"eddy/internal/nodekit/limits"
)

// flights lists a replica's proposals to the current leader since the last one that was applied, oldest first. A
// proposal stays in the list after its requests have expired, because it still occupies the links and the leader.
type flights []flight

type flight struct {
	serial uint64 // serial number of the last request in the proposal
	at     time.Duration
}

// add records a proposal. A full list forgets the oldest one.
func (f *flights) add(serial uint64, now time.Duration) {
	if len(*f) >= limits.RaftRequests.Get() {
		*f = (*f)[1:]
	}
	*f = append(*f, flight{serial, now})
}

// applied removes the first proposal that ends with the given request, and the proposals that it has overtaken.
func (f *flights) applied(serial uint64) {
	i := slices.IndexFunc(*f, func(p flight) bool { return p.serial == serial })
	*f = (*f)[i+1:] // removes nothing if there is no such proposal
}

// lag returns how long the oldest proposal has been in flight.
func (f flights) lag(now time.Duration) time.Duration {
	if len(f) == 0 {
		return 0
	}
	return now - f[0].at
}

// mayBeLost reports whether a later proposal has overtaken the one made at the given time, or none follows that could.
// Otherwise it may only be queued, and a retry would make that queue longer.
func (f flights) mayBeLost(proposedAt time.Duration) bool {
	return len(f) == 0 || proposedAt < f[0].at || proposedAt == f[len(f)-1].at
}
