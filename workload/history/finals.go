package history

import (
	"slices"
	"time"
)

// waitingForRecovery is what Maelstrom logs between the main phase and the final reads.
const waitingForRecovery = "Waiting for recovery"

// setOps lists the operations of the workloads that end with a final read by every worker.
var setOps = []string{"add", "broadcast", "read"}

// markFinals marks the final reads in a history whose format does not mark them, relying on the fact that every worker
// reads once at the end of a run. If fewer reads follow the last write, some may belong to the main phase, and they are
// marked only if partial is true. It returns the number of marked reads, and applies = false for workloads without
// final reads.
func (h History) markFinals(partial bool) (marked int, applies bool) {
	start, marked, applies := h.findFinals(partial)
	invoked := map[int]bool{} // whether each process has invoked its final read
	for i := start; i < len(h); i++ {
		op := &h[i]
		invoked[op.Process] = invoked[op.Process] || op.Type == Invoke
		op.Final = op.Process != Nemesis && invoked[op.Process]
	}
	return marked, applies
}

// FinalReads returns the index at which the final reads of a set or a counter begin, or len(h) if there are none. It
// recognises them by their shape, because the history of g-set does not mark them.
func (h History) FinalReads() int {
	start, _, _ := h.findFinals(false)
	return start
}

// UnmarkedFinals returns the index from which all invocations belong to the final phase, even if [Op.Final] does not
// mark them, or len(h). Such a phase ends the histories of g-set, and Maelstrom's histories of kafka.
func (h History) UnmarkedFinals() int {
	if slices.ContainsFunc(h, func(op Op) bool { return op.Final }) {
		return h.finalPolls()
	}
	return min(h.finalPolls(), h.FinalReads())
}

// maelstromRecovery is how long Maelstrom's clients are idle before the final phase.
const maelstromRecovery = 10 * time.Second

// finalPolls returns the index at which the final phase of Maelstrom's kafka workload begins, or len(h) if there is
// none. Maelstrom does not mark that phase, so it is recognised by its shape: it follows the recovery period, begins
// with a crash of each client, and contains no sends.
func (h History) finalPolls() int {
	next := -1 // index of the client operation after the current one
	for i := len(h) - 1; i >= 0; i-- {
		op := &h[i]
		switch {
		case op.Process == Nemesis:
			continue
		case next >= 0 && beginsFinalPolls(&h[next], op):
			return next
		case !slices.Contains([]string{"crash", "assign", "poll"}, op.F):
			return len(h)
		}
		next = i
	}
	return len(h)
}

// beginsFinalPolls reports whether op is the invocation of a crash that comes at least a recovery period after the
// previous client operation.
func beginsFinalPolls(op, previous *Op) bool {
	return op.F == "crash" && op.Type == Invoke && op.Time-previous.Time >= maelstromRecovery
}

// findFinals returns the index of the first final read, or len(h), and the results of [History.markFinals].
func (h History) findFinals(partial bool) (start, count int, applies bool) {
	written := false
	for _, op := range h {
		if op.Process == Nemesis {
			continue
		}
		if !slices.Contains(setOps, op.F) {
			return len(h), 0, false
		}
		if op.F != "read" {
			written = true
		}
	}
	if !written {
		return len(h), 0, false
	}

	workers := h.workers()
	last := map[int]bool{} // the workers whose final read has been found
	start = len(h)
	for start > 0 && len(last) < workers {
		op := &h[start-1]
		if op.Process != Nemesis && op.Type == Invoke {
			if op.F != "read" || last[op.Process%workers] {
				break
			}
			last[op.Process%workers] = true
		}
		start--
	}

	enough := len(last) >= workers || partial
	if len(last) == 0 || !enough {
		return len(h), 0, true
	}
	return start, len(last), true
}

// workers infers the number of workers in a run. As in Jepsen, worker i starts as process i, and after each operation
// with an unknown outcome its process number increases by the number of workers.
func (h History) workers() int {
	processes := map[int]bool{}
	crashed := map[int]bool{}
	for _, op := range h {
		if op.Process != Nemesis {
			processes[op.Process] = true
			crashed[op.Process] = op.Type == Info
		}
	}

	fits := func(n int) bool {
		for process := range processes {
			if process >= n && !crashed[process-n] {
				return false
			}
		}
		return processes[n-1]
	}
	for n := 1; n < len(processes); n++ {
		if fits(n) {
			return n
		}
	}
	return max(len(processes), 1)
}
