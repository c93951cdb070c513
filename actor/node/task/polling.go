package task

import (
	"hash/fnv"
	"time"

	"eddy/actor"
	"eddy/actor/internal/method"
	"eddy/actor/node/wire"
	"eddy/internal/actorkit/inspect"
	"eddy/internal/base/jsontext"
)

// In a simulation, a call to an actor takes no time, and neither does a request at latency 0. A loop that polls would
// therefore stop the clock, and wait forever for whatever it polls. So calls that only repeat earlier ones take some
// virtual time. Other calls stay free, because a handler may make many thousands of them well within its deadline.

const (
	// freeCalls is the number of calls at one instant after which further ones are compared with each other. As many
	// repetitions in a row are free too.
	freeCalls = 64
	// maxDistinctCalls is the number of different calls after which all take time. A loop may count its attempts.
	maxDistinctCalls = 50_000

	// A delayed call first takes about as long as a live one, so that a finite loop ends in time. That is minPollDelay
	// for each strand that polls, because they share one actor. Later it takes a fraction of the time that its loop has
	// taken so far, up to maxPollDelay. That keeps the simulation of a long wait cheap.
	minPollDelay     = 5 * time.Microsecond
	maxPollDelay     = 5 * time.Millisecond
	pollDelayDivisor = 2048
)

// series describes the consecutive calls of a strand between which no time has passed, apart from their own delays.
type series struct {
	next    time.Duration   // the time at which a further call belongs to the series
	delayed time.Duration   // the sum of the delays
	calls   int             // the number of calls
	repeats int             // the number of calls in a row that were in seen
	seen    map[uint64]bool // the digests of the calls after the first freeCalls; steps share it with their caller
	request uint64          // the digest of the current call's request, unless that goes to a store
}

// add adds a call that has ended now, and returns its delay. others is the number of strands that are being delayed.
func (p *series) add(now time.Duration, others int, call func() uint64) (delay time.Duration) {
	if now != p.next {
		*p = series{next: now}
	}

	p.calls++
	if p.calls <= freeCalls {
		return 0
	}
	if len(p.seen) < maxDistinctCalls && !p.isRepetition(call()) {
		return 0
	}

	delay = min(max(p.delayed/pollDelayDivisor, time.Duration(others+1)*minPollDelay), maxPollDelay)
	p.next += delay
	p.delayed += delay
	return delay
}

// isRepetition notes a call, and reports whether it shows that the strand polls.
func (p *series) isRepetition(call uint64) bool {
	if p.seen[call] {
		p.repeats++
		return p.repeats > freeCalls || p.delayed > 0
	}

	if p.seen == nil {
		p.seen = make(map[uint64]bool)
	}
	p.seen[call] = true
	p.repeats = 0
	return false
}

// compares reports whether the next call may be compared with earlier ones.
func (p *series) compares() bool { return p.calls >= freeCalls }

// join continues the series of a caller of Each with that of a step, if the step has got further.
func (p *series) join(step *series) {
	if step.next > p.next || (step.next == p.next && step.calls > p.calls) {
		*p = *step
	}
}

// pace delays the calling strand in a simulation, if the call that has just ended with the given result is part of a
// loop that polls. Futile calls have a limit of their own.
func (s *strand) pace(result *resumption, describe func() string) {
	h := s.task.host
	if !h.simulated || s.futileCalls > 0 {
		return
	}

	call := func() uint64 {
		reply := result.Value
		if body, isJSON := reply.(wire.Raw); isJSON {
			reply = digestOfBody(body)
		}
		return digest([]any{describe(), s.series.request, reply, result.Err != nil})
	}
	delay := s.series.add(h.actor.System().Executor().Elapsed(), h.polling, call)
	s.series.request = 0

	if delay > 0 {
		h.polling++
		defer func() { h.polling-- }()
		s.sleep(delay, describe)
	}
}

// comparing returns a function that calls build, and notes the digest of its message for [strand.pace].
func comparing[M, A any](s *strand, build func(actor.Reply[A]) M) func(actor.Reply[A]) M {
	return func(r actor.Reply[A]) M {
		m := build(r)
		s.series.request = digest(method.Argument(m))
		return m
	}
}

// digestOfBody returns a hash of a JSON value. It leaves out the IDs in the header of a reply, which always differ.
func digestOfBody(body wire.Raw) uint64 {
	hash := fnv.New64a()
	isObject := jsontext.Fields(body, func(key, value []byte) bool {
		if string(key) != `"in_reply_to"` && string(key) != `"msg_id"` {
			_, _ = hash.Write(value)
		}
		return true
	})
	if !isObject {
		_, _ = hash.Write(body)
	}
	return hash.Sum64()
}

// digest returns a hash of the beginning of a value. It is the same in every run.
func digest(value any) uint64 {
	hash := fnv.New64a()
	_, _ = hash.Write(inspect.Append(nil, value, inspect.Limits{Depth: 6, Elements: 16, Bytes: 512}))
	return hash.Sum64()
}
