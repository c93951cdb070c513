package kv

import (
	"fmt"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

// removal is a remove_member request that has left the queue of proposals until a majority of the remaining voters has
// replied to its roll call. Without that majority, the cluster could commit nothing after the removal, not even an
// add_member that undoes it. The node that received the request checks this, because only a request that was never
// proposed can be rejected with a definite error.
//
// The request stays pending in requests, whose limit therefore applies.
type removal struct {
	request  *request
	deadline time.Duration // time since the node's start at which the request is rejected
}

// removalElections limits how long a removal waits for its roll call, in election timeouts.
const removalElections = 2

// absentees returns the node indexes of the unavailable voters if a change would leave no majority without them.
// Otherwise it returns nil.
func (r *replica) absentees(change *memberChange) (absent []int) {
	voters := r.members.conf.GetVoters()
	removed := idsAt(voters, change.place)
	if change.add || len(removed) == 0 {
		return nil
	}
	for _, id := range voters {
		available := id == r.id && !r.isUnavailable() || change.call.isAvailable(id)
		if !available && placeOf(id) != change.place {
			absent = append(absent, placeOf(id))
		}
	}
	if 2*len(absent) < len(voters)-len(removed) {
		return nil
	}
	slices.Sort(absent)
	return absent
}

// postponeRemoval makes a dequeued request wait for its roll call.
func (r *replica) postponeRemoval(q *request) {
	q.queued = true // this keeps a timeout from requeuing it
	r.removals = append(r.removals, removal{q, min(q.deadline, r.requests.now+removalElections*r.config.electionTimeout())})
	r.callRoll(q.change.call)
}

// advanceRemovals requeues the removals that have turned out to be safe, and rejects those whose time is up.
func (r *replica) advanceRemovals(now time.Duration) {
	r.removals = slices.DeleteFunc(r.removals, func(m removal) bool {
		q := m.request
		switch absent := r.absentees(q.change); {
		case q.done:
		case len(absent) == 0:
			r.requests.putBack([]*request{q})
		case now < m.deadline:
			r.callRoll(q.change.call)
			return false
		default:
			r.rejectRemoval(q, absent)
		}
		return true
	})
}

func (r *replica) rejectRemoval(q *request, absent []int) {
	res := failed(maelstrom.TemporarilyUnavailable, fmt.Sprintf(
		"removing %s would stop the cluster, because the remaining members have no majority without those that are unavailable (%s): "+
			"start those and let them catch up, or remove them first", r.node.IDs()[q.change.place], r.namesOf(absent)))
	if q.proposed { // another change has overtaken it
		res = failed(maelstrom.Timeout, because("proposed, but not known to be committed", res.Text))
	}
	r.requests.remove(q)
	q.finish(res)
}
