package kv

import (
	"slices"
	"time"

	"eddy/internal/limits"
)

// additions holds the add_member requests whose node has become a learner. A reply waits briefly for the node to become
// a voter, so that the client's next change can rely on it. The request succeeds even if the node is slow or has not
// started, because the leader promotes a learner whenever it has caught up.
type additions []addition

type addition struct {
	place    int
	answer   func(result)
	deadline time.Duration // time since the node's start at which the reply stops waiting
}

// promotionElections limits how long an add_member request waits for the promotion, in election timeouts.
const promotionElections = 3

// applied handles the result of the configuration change that a has requested.
func (all *additions) applied(a addition, res result) {
	if res.err || len(*all) >= limits.RaftRequests.Get() {
		a.answer(res)
		return
	}
	*all = append(*all, a)
}

// tick replies to the requests that need not wait any longer.
func (all *additions) tick(now time.Duration, members *membership) {
	*all = slices.DeleteFunc(*all, func(a addition) bool {
		done := now >= a.deadline || len(idsAt(members.conf.GetLearners(), a.place)) == 0
		if done {
			a.answer(result{})
		}
		return done
	})
}
