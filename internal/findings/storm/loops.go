package storm

import (
	"cmp"

	"eddy/actor/node/wire"
)

// This file selects the messages that the description of a storm names.

// mostFrequent returns the content with the most copies among those that are accepted, or nil if there is none. It also
// returns the total number of their copies.
func (t *tally) mostFrequent(accept func(c *content) bool) (top *content, copies int) {
	for _, c := range t.contents {
		if !accept(c) {
			continue
		}
		copies += c.count
		if top == nil || cmp.Or(c.count-top.count, top.order-c.order) > 0 {
			top = c
		}
	}
	return top, copies
}

// repliesDrive reports whether replies far outnumber the other messages, as they do if nodes reply to replies.
// Otherwise a reply is merely the effect of a request, however often it repeats.
func (t *tally) repliesDrive() bool { return 4*t.requests < t.compared }

// leader returns the most frequent content. That is a reply only if replies drive the storm.
func (t *tally) leader() *content {
	top, _ := t.mostFrequent(func(c *content) bool { return !c.isReply || t.repliesDrive() })
	return top
}

// driver returns top, unless that is a request to a service from a node which was itself sent at least half as many
// repeated requests by nodes. In that case it returns the most frequent of those requests, because a node that uses a
// store for each message repeats its requests only as a side effect.
func (t *tally) driver(top *content) *content {
	if !wire.IsService(top.dest) {
		return top
	}

	cause, received := t.mostFrequent(func(c *content) bool {
		return c.dest == top.src && wire.IsNode(c.src) && c.count >= copiesMin && !c.isReply
	})
	if cause == nil || 2*received < top.count || cause.count <= t.operations+openMax {
		return top
	}
	return cause
}

// returned counts the copies of a message between nodes that other nodes sent to its sender. It also returns the period
// in which they were sent.
func (t *tally) returned(c *content) (copies int, during span) {
	during.first = t.now
	for _, other := range t.contents {
		if other.body == c.body && other.dest == c.src && other.src != c.src {
			copies += other.count
			during = span{min(during.first, other.span.first), max(during.last, other.span.last)}
		}
	}
	return copies, during
}

// earlierLoop returns the request to a store that began to repeat first, if that was before top and concerns another
// key. Nodes that wait for a lock can outnumber, with their requests, the one that fails to release it. A request
// qualifies only if it was still repeating halfway through top's copies, and is either frequent or mostly rejected.
// That excludes a loop that has ended, and a timer that merely polls the store.
func (t *tally) earlierLoop(top *content) (first *content) {
	if top.storeKey == "" {
		return nil
	}

	for _, c := range t.contents {
		repeats := c.count >= copiesMin && c.count > t.operations+openMax
		lasts := 2*c.span.last >= top.span.first+top.span.last
		harmless := 10*c.count < top.count && 2*c.rejected < c.count
		if c.storeKey == "" || !repeats || !lasts || harmless {
			continue
		}
		if first == nil || c.began < first.began {
			first = c
		}
	}

	if first == nil || first.began >= top.began {
		return nil
	}
	if first.dest == top.dest && first.storeKey == top.storeKey {
		return nil
	}
	return first
}

// isInstant reports whether a tenth of the messages in c's flow, or more, followed the previous one without any time
// passing. Messages that a timer sends one at a time do not.
func (t *tally) isInstant(c *content) bool {
	f := t.flows[c.flowKey]
	return f == nil || 10*f.instant >= f.count
}

// busiest returns the flow with the most messages or bytes, or nil if there is none.
func (t *tally) busiest(byBytes bool) (top *flow) {
	size := func(f *flow) int {
		switch {
		case byBytes:
			return f.bytes
		case wire.IsService(f.src), f.isReply && !t.repliesDrive():
			return 0 // The requests are more informative than their replies.
		}
		return f.count
	}

	for _, f := range t.flows {
		if top == nil || cmp.Or(size(f)-size(top), top.order-f.order) > 0 {
			top = f
		}
	}
	return top
}
