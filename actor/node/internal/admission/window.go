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
// request takes a little longer than it does without load.
type window struct {
	open    int         // number of requests in progress
	cohorts [epochs]int // the same by the epoch of their admission, modulo epochs
	epoch   int64       // number of the current epoch
	current epochResult
	latency time.Duration // of the slowest success in the last epoch that had one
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
	size      int
	least     int           // the smallest size
	largest   int           // the largest size that a sample has supported
	reachedAt time.Duration // when the limit last held up a request
	healthyAt time.Duration // when size was last at least half of largest, or no request succeeded for long
	succeeded time.Duration // the end of the last epoch with a success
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
		w.limit = limit{size: maxLimit, least: minLimit, reachedAt: end, healthyAt: end}
		switch isSlow := e.sample.latency > budget; {
		case e.successes > 0 && w.climbs(e.sample, end, c), isSlow && e.isOverloaded:
		case isSlow && e.misses > 0 && w.open > outageLimit && w.isInOrder(e.sample, end, epoch):
			w.limit.least = outageLimit
		case w.misses >= collapseMisses:
			w.limit.size, w.limit.least, w.limit.largest = outageLimit, outageLimit, 4*outageLimit
		default:
			w.limit = limit{}
			return
		}
		w.climb, w.misses = climb{}, 0
	}
	w.limit.adjust(e, budget, end, c.timeout)
	switch {
	case end-w.limit.reachedAt > c.timeout:
		w.limit = limit{}
	case end-w.limit.healthyAt > c.timeout: // Requests stay slow although far fewer are in progress.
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
func (l *limit) adjust(e *epochResult, budget, now, timeout time.Duration) {
	switch {
	case e.sample != sample{}:
		// The additional request keeps a node from being starved by others that use the same queue.
		fitting := int64(e.sample.open)*int64(budget)/int64(e.sample.latency) + 1
		l.size = int(min(fitting, 2*int64(l.size)))
		l.largest = max(l.largest, min(l.size, e.sample.open))
	case e.misses > 0:
		l.size /= 2
	case e.successes > 0:
		l.size *= 2
	}
	l.size = min(max(l.size, l.least), maxLimit)
	if e.successes > 0 {
		l.succeeded = now
	}
	if 2*l.size >= l.largest || now-l.succeeded > timeout {
		l.healthyAt = now
	}
}
