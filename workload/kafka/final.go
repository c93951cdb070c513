package kafka

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/workload"
	"eddy/workload/history"
)

// finalScript polls all keys from the beginning until it has seen every known message. It first crashes the client, in
// case the client's state is wrong, and assigns all keys to the new client.
type finalScript struct {
	keys     []string
	awaited  map[string]int64 // the highest offset of each key that has not been polled to its end
	assigned bool
	crashed  bool
	pollDue  time.Duration
}

const finalPollMean = 200 * time.Millisecond

func finalPolls(of workload.Generator) workload.Script {
	awaited := make(map[string]int64)
	for _, known := range of.(interface{ knownOffsets() offsets }).knownOffsets().all {
		awaited[known.key] = known.offset
	}
	return &finalScript{keys: slices.SortedFunc(maps.Keys(awaited), compareKeys), awaited: awaited}
}

// Next returns a crash, then an assign, and then polls at an average interval of 0.2 s.
func (s *finalScript) Next(now time.Duration, rng *rand.Rand) (inv workload.Invocation, due time.Duration, more bool) {
	switch {
	case len(s.awaited) == 0:
		return workload.Invocation{}, 0, false
	case !s.crashed:
		s.crashed = true
		return workload.Invocation{F: "crash", Final: true}, now, true
	case !s.assigned:
		s.assigned = true
		s.pollDue = max(now, s.pollDue)
		return workload.Invocation{F: "assign", Value: keyList(s.keys), Final: true}, now, true
	}

	due = max(now, s.pollDue)
	s.pollDue = due + workload.Stagger(rng, finalPollMean)
	return workload.Invocation{F: "poll", Value: pollValue, Final: true}, due, true
}

// Ended stops waiting for the keys that have been polled to their end. After a poll with an unknown outcome, it
// arranges for the keys to be assigned again, because the new process has none. Jepsen's script instead continues to
// poll without any keys.
func (s *finalScript) Ended(inv workload.Invocation, done workload.Completion) {
	switch {
	case inv.F != "poll":
	case done.Type == history.Info:
		s.assigned = false
	case done.Type == history.OK:
		eachPolled(polledOf(done.Value), func(key string, offset int64, _ bool) {
			if s.awaited[key] <= offset {
				delete(s.awaited, key)
			}
		})
	}
}
