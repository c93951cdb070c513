package admission

import "time"

// Ticket identifies a client's request that is in progress. The zero Ticket belongs to any other message.
type Ticket struct {
	admitted time.Duration
	route    int32 // the route's index plus one
	open     int32 // the number of requests in progress when this one was admitted, including it
}

// Reply describes the reply to a client's request. If it has no ticket, it describes a reply from a peer or a store
// that the node was no longer waiting for.
type Reply struct {
	Ticket Ticket
	At     time.Duration
	Failed bool // the reply is late, or is an error that overload can cause
}

// epochs is the number of spans into which the timeout is divided.
const epochs = 32

func (c clock) epoch() time.Duration { return max(c.timeout/epochs, 1) }

// counts describes the requests of one type in a span of time.
type counts struct {
	admitted  int
	quick     int           // successes within half an epoch, which have not passed through a long queue
	slow      int           // other successes
	slowTime  time.Duration // the sum of their latencies
	overtaken int           // those of them that finished after a slow success that was admitted later
	misses    int           // requests that have timed out, or have failed after more than half an epoch
	late      int           // late replies from peers and stores, whichever type of request has caused them
}

func (n *counts) add(m counts) {
	n.admitted += m.admitted
	n.quick += m.quick
	n.slow += m.slow
	n.slowTime += m.slowTime
	n.overtaken += m.overtaken
	n.misses += m.misses
	n.late += m.late
}

// epochResult is what a window learns from one epoch.
type epochResult struct {
	counts
	sample      sample // the fastest of the slow successes; zero if there is none
	isInOrder   bool   // few of the requests in progress are much older than the sample
	isRejecting bool   // the controller is rejecting requests of this type
}

// sample is a successful request.
type sample struct {
	latency time.Duration
	open    int // see Ticket
}

// progress follows the requests of one type from their admission until their reply or timeout, and passes the result of
// each epoch to their window.
type progress struct {
	window   window
	open     int           // number of requests in progress
	cohorts  [epochs]int   // the same by the epoch of their admission, modulo epochs
	expires  time.Duration // when the last of their timeouts has passed
	epoch    int64         // number of the current epoch
	current  epochResult
	latency  time.Duration // follows the latency of successes, immediately upwards and slowly downwards
	hasReply bool
	newest   time.Duration // the latest admission of a slow success
}

// passes reports whether the window lets another request start. If not, it returns when to ask again even if no reply
// has come. isRejecting is set if the controller is rejecting such requests, and byGate if a gate has caused that.
func (p *progress) passes(c clock, isRejecting, byGate bool) (ok bool, retry time.Duration) {
	p.advance(c)
	if isRejecting && (byGate || p.window.hasLimit()) { // The rejections of a past limit must not start the next one.
		p.current.isRejecting = true
		p.window.isMeasured = p.window.isMeasured || byGate
	}
	return p.window.allows(p.open), time.Duration(p.epoch+1) * c.epoch()
}

// admit counts a request that the node read at the given time.
func (p *progress) admit(route int, read time.Duration, c clock) Ticket {
	p.advance(c)
	p.open++
	p.current.admitted++
	p.cohorts[p.epoch%epochs]++
	p.expires = max(p.expires, read+c.timeout)
	return Ticket{admitted: c.now, route: int32(route + 1), open: int32(min(p.open, maxLimit))}
}

// replied counts a reply. c.now is the time of the reply.
func (p *progress) replied(r Reply, c clock) {
	p.advance(c)
	epoch := int64(r.Ticket.admitted / c.epoch())
	if p.epoch-epoch >= epochs || p.cohorts[epoch%epochs] == 0 {
		// The request has already been counted as timed out, or the controller has forgotten it.
		return
	}
	p.open--
	p.cohorts[epoch%epochs]--

	latency := r.At - r.Ticket.admitted
	if !r.Failed {
		p.latency = max(latency, (15*p.latency+latency)/16)
		p.hasReply = true
	}

	e := &p.current
	isQuick := latency < c.epoch()/2
	switch {
	case isQuick && r.Failed: // It has neither succeeded nor waited, so it says nothing about a queue.
	case isQuick:
		e.quick++
	case r.Failed:
		e.misses++
	default:
		// The sample is the fastest of the slow successes. A quick one has not passed through a long queue, and may
		// belong to a request that needs none.
		if e.slow == 0 || latency < e.sample.latency {
			e.sample = sample{latency, int(r.Ticket.open)}
		}
		// One queue serves its requests in order, so overtaking is evidence against it; see [counts.needsNoQueue].
		p.newest = max(p.newest, r.Ticket.admitted)
		if r.Ticket.admitted < p.newest {
			e.overtaken++
		}
		e.slow++
		e.slowTime += latency
	}
}

// advance ends the epochs that are over.
func (p *progress) advance(c clock) {
	now := c.now
	length := c.epoch()
	for time.Duration(p.epoch+1)*length <= now {
		c.now = time.Duration(p.epoch+1) * length

		// Count the requests in progress that are much older than the sample. One queue would have served those first,
		// so they must be waiting for something else.
		sampleEpoch := int64((c.now - p.current.sample.latency) / length)
		older := 0
		for i := max(p.epoch-epochs+1, 0); i < sampleEpoch-2; i++ {
			older += p.cohorts[i%epochs]
		}
		p.current.isInOrder = 4*older <= p.open
		p.window.endEpoch(&p.current, c)

		p.epoch++
		if p.open == 0 && !p.window.hasLimit() {
			// Nothing can time out or expire in the remaining epochs, so an idle route skips them.
			p.epoch = int64(now / length)
		}

		// The new epoch reuses the cohort of the requests that have now timed out.
		expired := p.cohorts[p.epoch%epochs]
		p.cohorts[p.epoch%epochs] = 0
		p.open -= expired
		p.current = epochResult{misses: expired}
	}
}

// expectedLatency returns how long the next request may take once it is admitted. Unless the window has found a queue,
// a long latency may have been a deliberate wait, which says little about the next request.
func (p *progress) expectedLatency(timeout time.Duration) time.Duration {
	if p.window.hasLimit() {
		return time.Duration(min(p.open+1, p.window.size)) * p.window.perRequest
	}
	return min(p.latency, timeout/2)
}

// isQuick reports whether the latest requests have passed through no long queue.
func (p *progress) isQuick(c clock) bool {
	return p.hasReply && p.latency < c.epoch()/8 && p.open == p.cohorts[p.epoch%epochs]
}
