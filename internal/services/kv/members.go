package kv

import (
	"fmt"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/deadline"
	"eddy/internal/services/kv/internal/kvstore"
	"eddy/internal/services/kv/internal/membership"
	"eddy/internal/services/kv/internal/raftid"
)

// memberChange is a configuration change that a client requested.
type memberChange struct {
	place int // index of the node
	add   bool
	call  *rollCall // nil for an addition; see removal
}

func (r *replica) changeMembers(c *actor.Context[message], m node.Request[memberBody, node.None], add bool) {
	nodeIndex, known := r.node.Place(m.Body.Node)
	if !known {
		m.Fail(node.Errorf(maelstrom.MalformedRequest,
			"node %q is unknown: expected one of the %d nodes listed in init", m.Body.Node, len(r.node.IDs())))
		return
	}
	_, heard := r.members.Latest[nodeIndex]
	if add && !r.storage.HasDisk() && !heard {
		m.Fail(node.Errorf(maelstrom.TemporarilyUnavailable,
			"this node has received no message from %s since it started", m.Body.Node))
		return
	}

	reply := r.explain(replyTo(m, noFields))
	change := &memberChange{place: nodeIndex, add: add}
	if add {
		waitUntil := min(m.Deadline(), c.Elapsed()+promotionElections*r.config.electionTimeout())
		a := addition{nodeIndex, reply, waitUntil}
		reply = func(res kvstore.Result) { r.additions.applied(a, res) }
	} else {
		change.call = r.newRollCall(c.Rand())
	}

	r.expireAt(c, m.Deadline())
	r.requests.add(&request{change: change, reply: reply, deadline: m.Deadline()})
}

// additions holds the add_member requests whose node has become a learner. A reply waits briefly for the node to become
// a voter, so that the client's next change can rely on it. The request succeeds even if the node is slow or has not
// started, because the leader promotes a learner whenever it has caught up.
type additions []addition

type addition struct {
	place    int // index of the node
	reply    func(kvstore.Result)
	deadline time.Duration // time since the node's start at which the reply stops waiting
}

// promotionElections limits how long an add_member request waits for the promotion, in election timeouts.
const promotionElections = 3

// applied handles the result of the configuration change that a has requested.
func (all *additions) applied(a addition, res kvstore.Result) {
	if res.Failed || len(*all) >= limits.RaftRequests.Get() {
		a.reply(res)
		return
	}
	*all = append(*all, a)
}

func (a addition) Deadline() time.Duration { return a.deadline }

// expire replies to the requests that are due, and returns the next deadline.
func (all *additions) expire(due time.Duration) time.Duration {
	return deadline.Expire((*[]addition)(all), due, func(a addition) { a.reply(kvstore.Result{}) })
}

// tick replies to the requests that need not wait any longer.
func (all *additions) tick(now time.Duration, members *membership.State) {
	*all = slices.DeleteFunc(*all, func(a addition) bool {
		done := now >= a.deadline || len(raftid.At(members.Conf.GetLearners(), a.place)) == 0
		if done {
			a.reply(kvstore.Result{})
		}
		return done
	})
}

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
	voters := r.members.Conf.GetVoters()
	removed := raftid.At(voters, change.place)
	if change.add || len(removed) == 0 {
		return nil
	}

	for _, id := range voters {
		selfAvailable := id == r.id && !r.facts().Unavailable
		available := selfAvailable || change.call.isAvailable(id)
		if !available && raftid.NodeIndex(id) != change.place {
			absent = append(absent, raftid.NodeIndex(id))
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
	rejectAt := min(q.deadline, r.requests.now+removalElections*r.config.electionTimeout())
	r.removals = append(r.removals, removal{q, rejectAt})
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

// rejectRemoval fails a removal that would leave no majority, given the node indexes of the unavailable voters.
func (r *replica) rejectRemoval(q *request, absent []int) {
	reason := fmt.Sprintf("removing %s would stop the cluster, because the remaining members have no majority "+
		"without those that are unavailable (%s): start those and let them catch up, or remove them first",
		r.node.IDs()[q.change.place], raftid.Names(r.node.IDs(), absent...))
	res := kvstore.Failure(maelstrom.TemporarilyUnavailable, reason)
	if q.proposed { // another change has overtaken it
		res = kvstore.Failure(maelstrom.Timeout, because("proposed, but not known to be committed", res.Text))
	}

	r.requests.remove(q)
	q.finish(res)
}
