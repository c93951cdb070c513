package analysis

import (
	"math"
	"sort"
)

// tail records how the highest known offset of a log grows over time.
type tail struct{ steps []step }

// step records the earliest time at which a log is known to have reached an offset.
type step struct {
	offset int64
	ns     int64
}

func (t *tail) reaches(offset, ns int64) {
	if n := len(t.steps); offset >= 0 && (n == 0 || t.steps[n-1].offset < offset) {
		t.steps = append(t.steps, step{offset, ns})
	}
}

// since returns the time at which the log first had a message beyond offset, or math.MaxInt64 if it never had one.
func (t *tail) since(offset int64) int64 {
	i := sort.Search(len(t.steps), func(i int) bool { return t.steps[i].offset > offset })
	if i == len(t.steps) {
		return math.MaxInt64
	}
	return t.steps[i].ns
}

// highest returns the highest offset among the messages, or -1 if there are none.
func highest(messages []message) int64 {
	top := int64(-1)
	for _, m := range messages {
		top = max(top, m.offset)
	}
	return top
}

// measure computes the lag of a poll. The argument keys holds the process's progress on each key after the poll.
func (a *analyzer) measure(poll int32, keys []progress) {
	if len(keys) == 0 {
		return
	}

	o := &a.ops[poll]
	began := int64(a.history[a.begin(poll)].Time)
	o.lagging = keys[0].log
	for _, p := range keys {
		if lag := began - p.log.tail.since(p.offset); lag > o.lagNs {
			o.lagging = p.log
			o.lagNs = lag
		}
	}
}

// lags copies the lag of each poll into the results, and finds the largest.
func (a *analyzer) lags() {
	worst := -1
	for i := range a.ops {
		o := &a.ops[i]
		if o.lagging == nil {
			continue
		}
		if worst < 0 || o.lagNs > a.found.Lags[worst].LagNs {
			worst = len(a.found.Lags)
		}

		op := &a.history[o.at]
		a.found.Lags = append(a.found.Lags, Lag{
			TimeNs:  int64(a.history[a.begin(int32(i))].Time),
			Process: op.Process,
			Key:     o.lagging.key,
			LagNs:   o.lagNs,
			Final:   op.Final,
		})
	}

	if worst >= 0 {
		largest := a.found.Lags[worst]
		a.found.Lag = &largest
	}
}
