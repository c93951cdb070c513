package kafka

import (
	"fmt"
	"math"

	"eddy/internal/base/jsontext"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Symptoms returns a sentence for the report of a stopped run if many polls succeeded and none returned a message,
// although many sends were acknowledged. That is not an anomaly in an unfinished run, but it makes the clients poll
// ever more keys. The sentence has no final full stop.
func (k *Results) Symptoms(h history.History) []string {
	const many = 100
	var polls, sends int
	lowest := int64(math.MaxInt64)
	highest := int64(math.MinInt64)

	for i := range h {
		switch op := &h[i]; {
		case op.Type != history.OK:
		case op.F == "poll":
			polls++
			if !isEmptyPoll(op.Value) {
				return nil
			}
		case op.F == "send":
			_, entry := sendOf(op.Value)
			if pair := jsontext.In(entry); pair.Next() {
				if offset, ok := offsetOf(pair.Value); ok {
					sends++
					lowest = min(lowest, offset)
					highest = max(highest, offset)
				}
			}
		}
	}
	if polls < many || sends < many {
		return nil
	}

	offsets := fmt.Sprintf("with offsets from %d to %d", lowest, highest)
	if lowest == highest {
		offsets = fmt.Sprintf("all with offset %d", lowest)
	}
	return []string{fmt.Sprintf("All %s successful polls were empty, although %s sends were acknowledged, %s",
		report.Grouped(polls), report.Grouped(sends), offsets)}
}

// isEmptyPoll reports whether the value of a completed poll contains no messages.
func isEmptyPoll(value []byte) bool {
	empty := true
	eachPolled(polledOf(value), func(_ string, _ int64, hasMessages bool) { empty = empty && !hasMessages })
	return empty
}
