package admission

import "time"

// Ticket identifies a request that a window counts. The zero Ticket belongs to any other message.
type Ticket struct {
	admitted time.Duration
	route    int32 // the route's index plus one
	open     int32 // the number of requests in progress when this one was admitted, including it
}

// Reply describes the reply to a request.
type Reply struct {
	Ticket Ticket
	At     time.Duration
	Failed bool // the reply is late, or is an error that overload can cause
}

const (
	// epochs is the number of spans into which a window divides the timeout. It adjusts its limit after each.
	epochs = 32
	// climbSteps is how often in a row the latency must rise, by half an epoch, for the window to assume a queue.
	climbSteps = 4
	// targetEpochs is how long the limit lets a request wait in that queue.
	targetEpochs = 4
	// collapseMisses is the number of requests that must miss their timeout, with no success between them, to start a
	// limit without a climb.
	collapseMisses = 64

	minLimit, maxLimit = 2, 1 << 24
	// outageLimit replaces minLimit if the only sign of a queue is that requests time out. A partition has the same
	// effect, and a few clients that wait for its end must not hold up each other.
	outageLimit = 32
)

// window limits the number of requests of one type that are in progress.
//
// A long latency alone does not show a queue, because a request may wait on purpose or for a distant store. So there is
// no limit until the latency climbs with the number of requests in progress while they finish in order, or until slow
// replies coincide with timeouts or rejections. The limit then follows from Little's law: it is the number at which a
// request takes nearly its whole timeout or, once requests fail, a little longer than it does without load.
type window struct {
	open    int         // number of requests in progress
	cohorts [epochs]int // the same by the epoch of their admission, modulo epochs
	epoch   int64       // number of the current epoch
	current epochResult
	latency time.Duration // the latency of the slowest success in the last epoch that had one
	misses  int           // number of requests that have missed their timeout since the last success

	base    time.Duration // the lowest latency of an epoch's sample; valid if hasBase is set
	hasBase bool

	climb climb
	limit limit
}

// epochResult describes the replies of one epoch.
type epochResult struct {
	successes, misses int
	slowest           time.Duration
	isOverloaded      bool // see window.passes
	// sample is the fastest success that took at least half an epoch. Faster ones have not passed through a long queue,
	// but may belong to requests that need none.
	sample sample
}

// sample is a successful request. The zero value means that there is none.
type sample struct {
	latency time.Duration
	open    int // see Ticket
}

// climb is a sequence of samples with rising latencies.
type climb struct {
	last  sample
	steps int
}

// limit is the state of a window that limits its requests. The zero value means that it does not.
type limit struct {
	size       int
	isStrict   bool          // requests have been rejected or have timed out
	least      int           // the smallest size
	perRequest time.Duration // what each request in progress adds to the latency
	reachedAt  time.Duration // when the limit last held up a request

	// These show whether the limit has any effect.
	worst       sample        // the highest latency, and the most requests in progress, of any sample
	futileSince time.Duration // since when requests have been nearly that slow with half as many in progress, or 0
}

// passes reports whether another request may start. If not, it returns when to ask again even if no reply has come.
// isOverloaded says whether the edge is rejecting such requests.
func (w *window) passes(c clock, isOverloaded bool) (ok bool, retry time.Duration) {
	w.advance(c)
	w.current.isOverloaded = w.current.isOverloaded || isOverloaded
	if w.limit.size == 0 || w.open < w.limit.size {
		return true, 0
	}
	w.limit.reachedAt = c.now
	return false, time.Duration(w.epoch+1) * epochLength(c)
}

// expectedLatency returns how long the next request may take once it is admitted.
func (w *window) expectedLatency() time.Duration {
	return max(w.latency, w.current.slowest, time.Duration(min(w.open+1, w.limit.size))*w.limit.perRequest)
}

func epochLength(c clock) time.Duration { return max(c.timeout/epochs, 1) }

// admit counts a request that passes has just allowed.
func (w *window) admit(route int, now time.Duration) Ticket {
	w.open++
	w.cohorts[w.epoch%epochs]++
	return Ticket{admitted: now, route: int32(route + 1), open: int32(min(w.open, maxLimit))}
}

// replied counts a reply. c.now is the time of the reply.
func (w *window) replied(r Reply, c clock) {
	w.advance(c)
	epoch, latency := int64(r.Ticket.admitted/epochLength(c)), r.At-r.Ticket.admitted
	if w.epoch-epoch >= epochs || w.cohorts[epoch%epochs] == 0 { // The request has already been counted.
		return
	}
	w.open--
	w.cohorts[epoch%epochs]--
	e, isSlow := &w.current, latency >= epochLength(c)/2
	if r.Failed {
		if isSlow {
			e.misses++
		}
		return
	}
	e.successes++
	e.slowest = max(e.slowest, latency)
	if isSlow && (e.sample == sample{} || latency < e.sample.latency) {
		e.sample = sample{latency, int(r.Ticket.open)}
	}
}

// advance ends the epochs that are over.
func (w *window) advance(c clock) {
	length := epochLength(c)
	if c.now < time.Duration(w.epoch+1)*length {
		return
	}
	for due := int64(c.now / length); w.epoch < due; {
		w.endEpoch(time.Duration(w.epoch+1)*length, c)
		if w.epoch++; w.open == 0 && w.limit.size == 0 {
			w.epoch = due
		}
		expired := &w.cohorts[w.epoch%epochs]
		w.open, w.current, *expired = w.open-*expired, epochResult{misses: *expired}, 0
	}
}

func (w *window) endEpoch(end time.Duration, c clock) {
	e := &w.current
	if w.misses += e.misses; e.successes > 0 {
		w.latency, w.misses = e.slowest, 0
		if !w.hasBase || e.sample.latency < w.base {
			w.base, w.hasBase = e.sample.latency, true
		}
	}
	epoch := epochLength(c)
	budget := min(w.base+targetEpochs*epoch, max(c.timeout*3/4, w.base+epoch))
	if w.limit.size == 0 {
		w.limit = limit{size: maxLimit, least: minLimit, reachedAt: end}
		switch isSlow := e.sample.latency > budget; {
		case e.successes > 0 && w.climbs(e.sample, end, c), isSlow && e.isOverloaded:
		case isSlow && e.misses > 0 && w.open > outageLimit && w.isInOrder(e.sample, end, epoch):
			w.limit.least = outageLimit
		case w.misses >= collapseMisses:
			w.limit.size, w.limit.least = outageLimit, outageLimit
		default:
			w.limit = limit{}
			return
		}
		w.climb, w.misses = climb{}, 0
	}
	// A climb may also come from a store that gets slower, so the limit at first holds up only what would be too late.
	if w.limit.isStrict = w.limit.isStrict || e.isOverloaded || 4*e.misses > e.successes; !w.limit.isStrict {
		budget = max(budget, c.timeout*7/8-deadlineMargin)
	}
	w.limit.adjust(e, budget, end)
	switch {
	case end-w.limit.reachedAt > c.timeout:
		w.limit = limit{}
	case e.successes > 0 && w.limit.futileSince > 0 && end-w.limit.futileSince > c.timeout:
		w.limit, w.hasBase = limit{}, false
	}
}

// climbs adds the sample of an epoch to the climb, and reports whether that shows a queue.
func (w *window) climbs(s sample, end time.Duration, c clock) bool {
	step := epochLength(c) / 2
	switch last := w.climb.last; {
	case s.latency < last.latency-step || !w.isInOrder(s, end, epochLength(c)):
		w.climb = climb{last: s}
	case s.latency < last.latency+step:
	case s.open > last.open || s.latency > c.timeout/2 && s.open > outageLimit:
		w.climb = climb{s, w.climb.steps + 1}
	default: // The latency has risen for another reason.
		w.climb = climb{last: s}
	}
	return w.climb.steps >= climbSteps
}

// isInOrder reports whether few of the requests in progress are much older than the sample.
func (w *window) isInOrder(s sample, end, epoch time.Duration) bool {
	older := 0
	for i := max(w.epoch-epochs+1, 0); i < int64((end-s.latency)/epoch)-2; i++ {
		older += w.cohorts[i%epochs]
	}
	return 4*older <= w.open
}

// adjust sets the size of a limit after an epoch. budget is how long a request should take.
func (l *limit) adjust(e *epochResult, budget, now time.Duration) {
	switch {
	case e.sample != sample{}:
		// The additional request keeps a node from being starved by others that use the same queue.
		fitting := int64(e.sample.open)*int64(budget)/int64(e.sample.latency) + 1
		l.size, l.perRequest = int(min(fitting, 2*int64(l.size))), e.sample.latency/time.Duration(e.sample.open)
	case e.misses > 0:
		l.size /= 2
	case e.successes > 0:
		l.size, l.perRequest = 2*l.size, 0
	}
	l.size = min(max(l.size, l.least), maxLimit)
	if e.successes == 0 {
		return
	}
	l.worst = sample{max(l.worst.latency, e.sample.latency), max(l.worst.open, e.sample.open)}
	if e.sample.latency <= max(budget, l.worst.latency*3/4) || 2*e.sample.open > l.worst.open && l.size > l.least {
		l.futileSince = 0
	} else if l.futileSince == 0 {
		l.futileSince = now
	}
}
