package contract

import (
	"slices"

	"eddy/actor"
)

// This file checks the counters that actors report.

// checkCounters compares an actor's Stats with the history. The actor may still have been busy, so the counters must
// lie between what had certainly happened before and what has happened in all.
func (x *index) checkCounters(l *life) {
	if l.stats == absent || l.ticker {
		return
	}
	quiet := slices.IndexFunc(x.events, func(e *event) bool { return e.kind == settled })
	if l.spawn.kind == respawn && l.spawn.first(returned) > quiet {
		return // Counters are identified by a path, so these may have been read from the actor's predecessor.
	}

	stats := x.events[l.stats].stats
	late, asking := x.countRequests(l, quiet)
	restarts := span{x.restarts(l, l.stats), x.restarts(l, l.stats)}
	if !x.sequential { // A live actor may restart after it has reported its counters, and before they are logged.
		restarts.least = x.restarts(l, quiet)
	}
	if !late.contains(int(stats.Late)) || stats.Asking > asking || !restarts.contains(stats.Restarts) {
		x.report(requestsEnd, "Stats does not agree with the requests and restarts", l.path, *stats, late)
	}

	received, rejected := x.countMessages(l, quiet)
	if !received.contains(int(stats.Received)) || !rejected.contains(stats.Rejected) {
		x.report(noSilentLoss, "Stats does not agree with the history", l.path, *stats, received, rejected)
	}
}

// span is the range of the values that a counter may have.
type span struct{ least, most int }

func (s span) contains(n int) bool { return s.least <= n && n <= s.most }

// countMessages returns how many messages an actor had handled and rejected when its counters were read. That was
// after the position quiet.
func (x *index) countMessages(l *life, quiet int) (received, rejected span) {
	for _, i := range l.steps {
		if kind := x.events[i].kind; (kind == handled || kind == resolved) && i < l.stats {
			received.most++
			if i < quiet {
				received.least++
			}
		}
	}

	for _, it := range l.inbox {
		d, _ := x.delivery(it)
		isUnhandled := it.first(invoked) < l.stats && it.first(handled) > l.stats
		isLeftWithSender := it.tries && d == actor.Stopped
		if isUnhandled && !isLeftWithSender {
			rejected.most++
			if (d != actor.Accepted && it.first(returned) < quiet) || it.first(refused) < quiet {
				rejected.least++
			}
		}
	}
	return received, rejected
}

// countRequests returns how many late replies an actor had received when its counters were read, and the most requests
// that were outstanding then.
func (x *index) countRequests(l *life, quiet int) (late span, asking int) {
	// Only an actor that is running counts late replies.
	wasRunning := len(l.incarnations) > 0 && min(l.ended(0), x.mayStopAt(l)) > l.stats

	for _, it := range x.items {
		if it.kind != ask || it.from != l.spec {
			continue
		}

		at := it.first(resolved)
		if it.first(handled) != absent || at == absent || x.events[at].err == actor.ErrTimeout {
			late.most += 2 + len(it.route) // two replies and a panic on each hop, all after the timeout
		}
		hasLateReply := it.first(repeated) < quiet || (at < it.first(replying) && it.first(replied) < quiet)
		if wasRunning && !x.hasServiceTime(l) && at < quiet && hasLateReply {
			late.least++
		}
		if it.delay != forever && it.first(invoked) < l.stats && min(at, x.callerEnded(it)) > quiet {
			asking++
		}
	}
	return late, asking
}

// restarts returns the number of restarts of an actor before a position.
func (x *index) restarts(l *life, before int) (n int) {
	for _, i := range l.incarnations {
		if i.restarted < before {
			n++
		}
	}
	return n
}
