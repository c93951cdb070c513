package model

import (
	"fmt"
	"time"

	"eddy/internal/base/lazy"
	"eddy/workload/history"
	"eddy/workload/report"
)

// timeoutText does not match the description of a malformed or altered reply, which may quote any text.
var timeoutText = lazy.Regexp(`(?i)^("net-|\[|"indeterminate: (no reply|error)).*(timed?[ -]?out|deadline)`)

// TimedOut reports whether a completion says that its client gave up, or that its node reported a timeout.
func TimedOut(op *history.Op) bool {
	return len(op.Error) > 0 && (timeoutText().Match(op.Error) || ErrorName(op.Error) == Timeout)
}

// WaitForTimeouts looks at the time before the final phase in which all the given clients were waiting. If they spent
// most of it on operations that timed out, more clients would not help, and it returns a phrase such as "12 requests
// that timed out". Otherwise it returns "".
func WaitForTimeouts(h history.History, clients int) string {
	var blocked time.Duration           // for how long all clients have been waiting so far
	var previous time.Duration          // the time of the previous entry
	open := make(map[int]time.Duration) // by process, the value of blocked when its operation began

	var onTimeouts, onOthers time.Duration
	timeouts := 0
	for i := range h.UnmarkedFinals() {
		op := &h[i]
		if op.Process == history.Nemesis || op.Final {
			continue
		}

		if len(open) >= clients {
			blocked += op.Time - previous
		}
		previous = op.Time

		if op.Type == history.Invoke {
			open[op.Process] = blocked
			continue
		}

		waited := blocked - open[op.Process]
		delete(open, op.Process)
		if TimedOut(op) {
			timeouts++
			onTimeouts += waited
		} else {
			onOthers += waited
		}
	}

	if onTimeouts <= onOthers {
		return ""
	}
	return fmt.Sprint(report.Plural(timeouts, "request", "requests"), " that timed out")
}
