package guest

import (
	"bytes"
	"hash/fnv"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
)

const (
	// freeSteps is the number of steps at one instant after which a program's messages are compared.
	freeSteps = 64
	// extraLines is the number of messages that take no time in a series that has been delayed, after a wait or a reply
	// to a client. They let a burst of requests that contend for one key finish.
	extraLines = 16
	// distinctStepsMax is the number of steps without a repeated message after which any message counts as a retry. A
	// loop may number its requests.
	distinctStepsMax = 10_000
	// rememberedMax limits the hashes of a series, which may last for the whole run.
	rememberedMax = 1 << 16
	// rejectedSteps is the number of steps after an error reply for which a loop counts as rejected.
	rejectedSteps = 4

	// retryTime is the time that a retry takes. It is of the order of a round trip between real processes.
	retryTime = 500 * time.Microsecond
	// longSeries is longer than any pause of a goroutine. In a series that lasts longer, a retry takes a quarter of the
	// time since the node's last progress, up to retryTimeMax. That keeps loops which poll in the background within the
	// bound on the run's work. While a client waits, the step may serve its request, so it takes at most retryTime for
	// each of its messages.
	longSeries   = 250 * time.Millisecond
	retryTimeMax = 8 * time.Millisecond
)

// pollingBench is implemented by benches that know the state of the clients, and report the delays of retries.
type pollingBench interface {
	TimedOut() bool           // a client's request has timed out since the node last replied to one
	ClientWaits() bool        // a client of any node is waiting for a reply
	RoundTrip() time.Duration // how long jitter may make a round trip at latency 0; 0 in other runs
	Polled(delay time.Duration)
}

// retries lets virtual time pass while a program polls or retries without sleeping. At latency 0, a round trip takes no
// time, so the loop would otherwise wait forever for a goroutine that is paused or asleep, such as a lock's holder.
//
// With jitter, time passes anyway. Only loops for which no client waits are delayed then, to save work.
//
// Clients with equal requests also cause equal messages, so this may delay a program that does not poll. The test bench
// therefore learns of each delay.
type retries struct {
	bench pollingBench // may be nil

	since    time.Duration // when the current series of steps began
	next     time.Duration // when the next step of that series is due
	survives time.Duration // until then, the series continues after a wait, because it has been delayed recently
	// progress is when the node last replied to a client in a long series or, while a client was waiting, sent a
	// message for the first time since such a reply.
	progress time.Duration
	replies  int            // number of steps with such replies
	steps    int            // number of steps in the series
	extra    int            // what remains of extraLines
	rejected int            // the loop counts as rejected until steps has this value
	distinct int            // number of compared steps in a row that had no retry
	sent     map[uint64]int // hashes of the messages of the compared steps, with the value of replies at their last use
}

// received notes a line of the program's input.
func (r *retries) received(line []byte) {
	if r.steps > freeSteps && string(jsontext.Field(jsontext.Field(line, "body"), "type")) == `"error"` {
		r.rejected = r.steps + rejectedSteps
	}
}

// nextStep returns the earliest time for the step that follows one in which the program printed the given lines.
//
// If a client has waited for the node in vain, a loop whose requests are rejected is probably the cause. It takes no
// more time, so that the bound on the run's work stops it and describes it.
func (r *retries) nextStep(now time.Duration, lines [][]byte) time.Duration {
	var roundTrip time.Duration
	if r.bench != nil {
		roundTrip = r.bench.RoundTrip()
	}

	r.countStep(now, roundTrip)
	if r.steps <= freeSteps {
		return now // Most series end before this, and their messages are never hashed.
	}

	long := now-r.since >= longSeries
	if long && slices.ContainsFunc(lines, isToClient) {
		r.progress = now
		r.extra = extraLines
		r.replies++
	}
	if r.extra > 0 {
		r.extra -= len(lines)
		return now // These lines may be the rest of a burst, so they are not remembered either.
	}

	repeated, fresh := r.compare(lines)
	awaited := r.bench != nil && r.bench.ClientWaits()
	if fresh && awaited {
		r.progress = now
	}

	// The remaining guards follow compare, because it must see the lines of steps that are not delayed too.
	if awaited && roundTrip > 0 {
		return now // Jitter lets time pass already, and a delay would add to the client's latency.
	}
	if !repeated {
		return now // Nothing suggests a loop.
	}
	keepsBeingRejected := long && r.steps <= r.rejected
	if keepsBeingRejected && r.bench != nil && r.bench.TimedOut() {
		return now
	}

	delay := r.delay(now, len(lines), long, awaited)
	if r.bench != nil {
		r.bench.Polled(delay)
	}
	r.next = now + delay
	r.survives = now + longSeries
	return r.next
}

// countStep adds a step at the time now to the current series, or begins a new series with it.
func (r *retries) countStep(now, roundTrip time.Duration) {
	switch {
	case now <= r.next+roundTrip:
		// Only the last delay and jitter have let time pass, so the program has not waited for anything.
		r.next = max(r.next, now)
	case now < r.survives:
		// The program has waited, but was in a loop shortly before. That loop does not get freeSteps again.
		r.next = now
		r.extra = extraLines
	default:
		*r = retries{bench: r.bench, since: now, next: now}
	}
	r.steps++
}

// delay returns the time that a retry with the given number of lines takes. long is set if the series has lasted for
// longSeries, which gives the reasons, and awaited if a client is waiting.
func (r *retries) delay(now time.Duration, lines int, long, awaited bool) time.Duration {
	delay := retryTime
	if long {
		delay = min(max(delay, (now-r.progress)/4), retryTimeMax)
	}
	if awaited {
		delay = min(delay, time.Duration(lines)*retryTime)
	}
	return delay
}

// compare notes the lines of a step. It reports whether they suggest that the program is in a loop, and whether one of
// them is new since the last reply to a client.
func (r *retries) compare(lines [][]byte) (repeated, fresh bool) {
	if len(lines) == 0 || r.distinct == distinctStepsMax {
		return len(lines) > 0, false
	}

	if r.sent == nil || len(r.sent) >= rememberedMax {
		r.sent = make(map[uint64]int)
	}
	for _, line := range lines {
		hash := hashWithoutID(line)
		replies, known := r.sent[hash]
		repeated = repeated || known
		fresh = fresh || !known || replies < r.replies
		r.sent[hash] = r.replies
	}

	r.distinct++
	if repeated {
		r.distinct = 0
	}
	return repeated, fresh
}

func isToClient(line []byte) bool { return bytes.HasPrefix(jsontext.Field(line, "dest"), []byte(`"c`)) }

// hashWithoutID returns a hash of a message that ignores its msg_id.
func hashWithoutID(line []byte) uint64 {
	before, after, _ := bytes.Cut(line, []byte(`"msg_id"`))
	hash := fnv.New64a()
	_, _ = hash.Write(before)
	_, _ = hash.Write(bytes.TrimLeft(after, ": 0123456789"))
	return hash.Sum64()
}
