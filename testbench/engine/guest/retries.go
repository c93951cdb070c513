package guest

import (
	"bytes"
	"hash/fnv"
	"time"
)

const (
	// freeSteps is the number of steps at one instant after which a program's messages are compared.
	freeSteps = 64
	// retryTime is the time that a retry takes. It is of the order of a round trip between real processes.
	retryTime = 500 * time.Microsecond
	// retryingMax is longer than any pause of a goroutine. A loop that lasts longer takes no more time, so that the bound
	// on the run's work stops it and describes it.
	retryingMax = 250 * time.Millisecond
)

// retries lets virtual time pass while a program retries a request without sleeping. At latency 0, a round trip takes
// no time, so the loop would otherwise wait forever for a goroutine that is paused or asleep, such as a lock's holder.
type retries struct {
	since time.Duration   // when the current series of steps began
	next  time.Duration   // when the next step of that series is due
	steps int             // number of steps in the series
	sent  map[uint64]bool // hashes of its messages after the first freeSteps steps
}

// nextStep returns the earliest time for the step that follows one in which the program printed the given lines.
func (r *retries) nextStep(now time.Duration, lines [][]byte) time.Duration {
	if now > r.next {
		*r = retries{since: now, next: now}
	}
	r.steps++
	if r.steps <= freeSteps || now-r.since >= retryingMax {
		return now
	}
	if r.sent == nil {
		r.sent = make(map[uint64]bool)
	}
	for _, line := range lines {
		hash := hashWithoutID(line)
		if r.sent[hash] {
			r.next = now + retryTime
		}
		r.sent[hash] = true
	}
	return r.next
}

// hashWithoutID returns a hash of a message that ignores its msg_id.
func hashWithoutID(line []byte) uint64 {
	before, after, _ := bytes.Cut(line, []byte(`"msg_id"`))
	hash := fnv.New64a()
	_, _ = hash.Write(before)
	_, _ = hash.Write(bytes.TrimLeft(after, ": 0123456789"))
	return hash.Sum64()
}
