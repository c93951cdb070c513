package node

import (
	"math/bits"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/nodelog"
	"eddy/actor/node/wire"
)

// ledger lists the requests that the node has passed to its actors, so that the log can name those that never get a
// reply, and the node can fail those that remain when it exits (exit_substitute.go). It belongs to the ingress, and
// learns of replies from [Node.replied].
type ledger struct {
	node *Node
	send func(Line) // sends a line to the stdout actor, and never blocks

	entries []ledgerEntry
	free    []int32       // the indexes of the entries that are not in use
	checked time.Duration // the time of the last call of check
	serial  uint32        // identifies the latest request
	logged  int           // the number of clients' requests that have timed out without a reply

	finished uint64 // the number of requests that have been removed
}

// ledgerEntry is a request that waits for its reply.
type ledgerEntry struct {
	tie       kernel.Tie // remains for the next request, unless this one may still get a reply
	serial    uint32     // 0 if the entry is not in use
	from, typ string
	msgID     int64
	receiver  string           // the path of the actor to which it was routed; empty for init
	arrived   time.Duration    // kernel.Never for init, which has a longer timeout than other requests
	quota     *admission.Quota // counts the request; nil unless it is from a client
	watch     *replyWatch      // may be nil
}

// entryID identifies a request in a ledger. The zero entryID identifies none.
type entryID struct {
	position int32 // the index plus one
	serial   uint32
}

const (
	// ledgerInterval is the shortest time between two searches for requests without a reply.
	ledgerInterval = 250 * time.Millisecond
	// maxLoggedWithoutReply is the number of such requests after which the log names only the 32nd, the 64th and so on.
	maxLoggedWithoutReply = 16
	// maxIdleEntries is the largest number of entries that an empty ledger retains.
	maxIdleEntries = 1024
)

// newLedger returns the ledger of a node whose output is stdout.
func newLedger(n *Node, stdout actor.Ref[Line]) *ledger {
	// A field with the type Ref would make every importer compile a mailbox.
	return &ledger{node: n, send: func(l Line) { stdout.SendFrom(l, admitted{}) }}
}

// add adds a request that waits for a reply. A nil ledger, which a replay has, only makes its tie. quota is nil
// for init, and for a route that the admitter has not seen yet. w is the route's watch, or nil.
func (l *ledger) add(o *origin, typ, receiver string, quota *admission.Quota, w *replyWatch) (entryID, kernel.Tie) {
	if l == nil {
		return entryID{}, kernel.NextTie(kernel.Tie{})
	}

	index := l.allocate()
	e := &l.entries[index]
	if l.node.recorded { // Use of a request after its reply must have the same effect in the replay.
		e.tie = kernel.Tie{}
	}

	l.serial = max(l.serial+1, 1) // It may wrap around, and 0 marks an unused entry.
	*e = ledgerEntry{
		tie:      kernel.NextTie(e.tie),
		serial:   l.serial,
		from:     o.from,
		typ:      typ,
		msgID:    o.id,
		receiver: receiver,
		arrived:  o.arrived,
		watch:    w,
	}
	if quota != nil && wire.IsClient(o.from) {
		e.quota = quota
		quota.Open++
	}
	return entryID{index + 1, l.serial}, e.tie
}

// allocate returns the index of an entry that is not in use.
func (l *ledger) allocate() int32 {
	// The entries of requests that have had their replies are reused before the ledger grows.
	if len(l.free) == 0 {
		l.collect()
	}
	if len(l.free) == 0 {
		l.entries = append(l.entries, ledgerEntry{})
		return int32(len(l.entries) - 1)
	}

	index := l.free[len(l.free)-1]
	l.free = l.free[:len(l.free)-1]
	return index
}

// collect removes the requests that have been reported.
func (l *ledger) collect() {
	select {
	case replied := <-l.node.replied:
		for _, id := range replied {
			l.remove(id)
		}
	default:
	}
}

// remove removes a request, unless it has already been removed. The zero entryID is ignored, even by a nil ledger.
func (l *ledger) remove(id entryID) {
	index := id.position - 1
	if index < 0 || int(index) >= len(l.entries) || l.entries[index].serial != id.serial {
		return
	}

	l.entries[index].serial = 0
	if quota := l.entries[index].quota; quota != nil {
		quota.Open--
	}
	l.finished++
	l.free = append(l.free, index)
}

func (l *ledger) isEmpty() bool { return len(l.free) == len(l.entries) }

// check logs the requests whose senders have timed out. After a gap, it logs only those that were overdue before it,
// which lets a node that has been paused catch up first.
func (l *ledger) check() {
	now := l.node.now()
	if now-l.checked < ledgerInterval {
		return
	}

	if now-l.checked <= 2*ledgerInterval {
		l.checked = now
	}
	l.expire(l.checked - kernel.Later(l.node.replyTimeout, replyMargin))
	l.checked = now
}

// expire removes the requests that arrived before the given time, and logs those of clients. A peer may retransmit a
// request and expect only one reply. A client's request does not expire unless clients have timeouts.
func (l *ledger) expire(before time.Duration) {
	for id, e := range l.open {
		if e.arrived >= before {
			continue
		}
		if wire.IsClient(e.from) {
			if !l.node.clientsWait() {
				continue
			}
			l.log(e)
		} else {
			e.watch.expire(l.node)
		}
		l.abandon(id)
	}

	// A burst must not leave its memory behind.
	if l.isEmpty() && len(l.entries) > maxIdleEntries {
		l.entries = nil
		l.free = nil
	}
}

// open iterates over the requests whose replies have not been reported.
func (l *ledger) open(yield func(entryID, *ledgerEntry) bool) {
	l.collect()
	for i := range l.entries {
		e := &l.entries[i]
		if e.serial != 0 && !yield(entryID{int32(i + 1), e.serial}, e) {
			return
		}
	}
}

// abandon removes an open request that an actor may still hold.
func (l *ledger) abandon(id entryID) {
	l.entries[id.position-1].tie = kernel.Tie{} // The next request must not share the tie with it.
	l.remove(id)
}

func (l *ledger) log(e *ledgerEntry) {
	l.logged++
	isPowerOfTwo := bits.OnesCount(uint(l.logged)) == 1
	if l.logged > maxLoggedWithoutReply && !isPowerOfTwo {
		return
	}

	remedy := "reply to every request before its Deadline"
	if kernel.SystemOf(l.node.System).HasLostState() {
		remedy += "; an actor of this node has failed, and Keep fails a stored request if its actor restarts or stops"
	}
	l.node.log.Warn("a request got no reply in time",
		zap.String("type", e.typ), zap.String("src", nodelog.Truncate(e.from)), zap.Int64("msg_id", e.msgID),
		zap.String("routed_to", e.receiver), zap.Int("count", l.logged), zap.String("remedy", remedy))
}
