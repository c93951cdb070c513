package contract

import "slices"

// Check returns the violations of the guarantees in the history.
func (h *History) Check() []Violation {
	x := h.index()

	for _, l := range x.actors {
		x.checkSteps(l)
		x.checkOrder(l)
		x.checkCapacity(l)
		x.checkTimers(l)
		x.checkWorkers(l)
		x.checkRestarts(l)
		x.checkRounds(l)
		x.checkStop(l)
		x.checkDeadlines(l)
		x.checkCounters(l)
		x.checkCleanups(l)
		x.checkStopResult(l)
	}

	for _, f := range x.items {
		x.checkOutcome(f)
		switch f.kind {
		case send:
			x.checkSend(f)
		case ask, call:
			x.checkRequest(f)
		case watch:
			x.checkWatch(f)
			x.checkUnwatch(f)
		case hop:
			x.checkHop(f)
		case await:
			x.checkAwait(f)
		case work:
			x.checkWork(f)
			x.checkWorkIsNotLost(f)
		case spawn, respawn:
			if i := f.first(returned); i != absent && x.events[i].err != nil {
				x.report(endedIsFinal, "Spawn panics although the name is free", i)
			}
		}
	}

	x.checkSystemStop()
	return slices.Concat(x.violations, h.overdue)
}
