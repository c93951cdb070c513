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
		x.checkKinds(l)
		x.checkDeadlines(l)
		x.checkCounters(l)
		x.checkCleanups(l)
		x.checkStopResult(l)
	}

	for _, it := range x.items {
		x.checkOutcome(it)
		x.checkStopAdmitsNothing(it)
		switch it.kind {
		case send:
			x.checkSend(it)
			x.checkFarewell(it)
		case ask, call:
			x.checkRequest(it)
		case watch:
			x.checkWatch(it)
			x.checkUnwatch(it)
			x.checkStopSendsNoEnded(it)
		case hop:
			x.checkHop(it)
		case await:
			x.checkAwait(it)
		case work:
			x.checkWork(it)
			x.checkWorkIsNotLost(it)
		case spawn, respawn:
			if i := it.first(returned); i != absent && x.events[i].err != nil {
				x.report(endedIsFinal, "Spawn panics although the name is free", i)
			}
		}
	}

	x.checkSystemStop()
	x.checkStopFinishesWork()
	return slices.Concat(x.violations, h.overdue)
}
