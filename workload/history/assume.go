package history

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"
)

// noProcess is the temporary process number of an operation that names no process. [assignProcesses] replaces it.
const noProcess = -2

// parts records which optional fields an operation has.
type parts struct {
	index, time, f, process bool
	list                    continued
}

// assumptions fills in the missing fields of a history, and records what it assumed.
type assumptions struct {
	count       int  // number of operations so far
	last        int  // index of the last operation
	unindexed   bool // no operation has an index
	untimed     bool // no operation has a time
	unsorted    bool // the operations are not in the order of their indices
	noProcesses bool // no client operation names its process
	clients     int
	unnamed     int  // number of operations that have no f field
	skipped     int  // number of log lines that are not operations
	only        bool // the history has only completions
	shifted     bool // the times did not count from the start of the run, and were shifted
}

// complete fills in the missing fields that do not depend on later operations.
func (a *assumptions) complete(op *Op, has parts) error {
	if op.Process != Nemesis {
		a.clients++
		switch {
		case a.clients == 1:
			a.noProcesses = !has.process
		case a.noProcesses == has.process:
			return fmt.Errorf("some operations have a process and others do not: set it on all operations or on none")
		}
	}

	switch {
	case a.count == 0:
		a.untimed = !has.time
		a.unindexed = !has.index
	case a.untimed != !has.time:
		return fmt.Errorf("some operations have a time and others do not: set it on all operations or on none")
	case a.unindexed != !has.index:
		return fmt.Errorf("some operations have an index and others do not: set it on all operations or on none")
	}

	if !has.f {
		a.unnamed++
	}
	if a.unindexed {
		op.Index = a.count
	}
	if a.untimed {
		op.Time = spaced(a.count)
	}

	if a.count > 0 && op.Index <= a.last {
		a.unsorted = true
	}
	a.last = op.Index
	a.count++
	return nil
}

// spaced returns the time to assume for the operation at the given position, in a history without timestamps.
// Consecutive operations are one millisecond apart.
func spaced(position int) time.Duration { return time.Duration(position) * time.Millisecond }

// sort puts the operations in the order of their indices.
func (a *assumptions) sort(h History) error {
	slices.SortStableFunc(h, func(a, b Op) int { return cmp.Compare(a.Index, b.Index) })
	for i := range h {
		if i > 0 && h[i].Index == h[i-1].Index {
			return fmt.Errorf("two operations have the index %d: indices must be unique", h[i].Index)
		}
		if a.untimed {
			h[i].Time = spaced(i)
		}
	}
	return nil
}

// startMax is the latest plausible time for the first operation. Later times are assumed to be wall-clock times, or to
// count from the boot of a machine.
const startMax = time.Hour

// whole fills in the remaining fields once all operations have been read, and returns sentences that describe what it
// assumed. Errors are prefixed with name.
func (a *assumptions) whole(h History, name string) (History, []string, error) {
	if a.unsorted {
		if err := a.sort(h); err != nil {
			return h, nil, fmt.Errorf("%s: %w", name, err)
		}
	}

	if len(h) > 0 && h[0].Time.Abs() > startMax {
		a.shifted = true
		start := h[0].Time
		for i := range h {
			h[i].Time -= start
		}
	}

	isInvocation := func(op Op) bool { return op.Process != Nemesis && op.Type == Invoke }
	a.only = a.clients > 0 && !slices.ContainsFunc(h, isInvocation)
	if a.noProcesses {
		if err := assignProcesses(h, a.only); err != nil {
			return h, nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if a.only {
		h = begun(h)
	}
	return h, a.sentences(), nil
}

// sentences returns one sentence for the user about each assumption that was made.
func (a *assumptions) sentences() []string {
	var all []string
	if a.skipped > 0 {
		all = append(all, fmt.Sprintf("Skipped lines that are not operations: %d.", a.skipped))
	}
	if a.count == 0 {
		return all
	}

	const inOrder = "they are assumed to be 1 ms apart, in file order, so latencies are meaningless."
	switch {
	case a.unindexed && a.untimed:
		all = append(all, "The operations have no indices and no times: they are numbered from 0, and "+inOrder)
	case a.unindexed:
		all = append(all, "The operations have no indices: they are numbered from 0.")
	case a.untimed:
		all = append(all, "The operations have no times: "+inOrder)
	}

	if a.shifted {
		all = append(all, "The times are not relative to the start of the run: "+
			"they are treated as relative to the first operation.")
	}
	if a.unsorted {
		all = append(all, "The operations are out of order: they have been sorted by index.")
	}
	if a.unnamed > 0 {
		all = append(all, fmt.Sprintf("%d operations without f are assumed to be txn, "+
			"because their values are lists of reads and writes.", a.unnamed))
	}

	if a.noProcesses && !a.only {
		all = append(all, "The operations have no processes: each invocation is assumed to have its own process, "+
			"and each completion is matched to the only pending invocation that is consistent with it.")
	} else if a.noProcesses {
		all = append(all, "The operations have no processes: each is assumed to have its own process.")
	}
	if a.only {
		all = append(all, "The history contains only completions: each operation is assumed to have started "+
			"right after the previous one of its process, so real-time order proves nothing.")
	}
	return all
}

// assignProcesses assigns a process to every client operation. The argument only is true if the history has no
// invocations.
func assignProcesses(h History, only bool) error {
	clients := 0
	var open []int // positions of the invocations that have not completed yet
	for i := range h {
		op := &h[i]
		switch {
		case op.Process == Nemesis:
			continue
		case only || op.Type == Invoke:
			op.Process = clients
			clients++
			if op.Type == Invoke {
				open = append(open, i)
			}
			continue
		}

		invoked, err := completedBy(h, i, open)
		if err != nil {
			return err
		}
		op.Process = h[invoked].Process
		open = slices.DeleteFunc(open, func(at int) bool { return at == invoked })
	}
	return nil
}

// completedBy returns the unique open invocation that matches a completion.
func completedBy(h History, completion int, open []int) (int, error) {
	op := &h[completion]
	var same, fits []int
	for _, at := range open {
		if h[at].F == op.F {
			same = append(same, at)
			if fitting(h[at].Value, op.Value) {
				fits = append(fits, at)
			}
		}
	}

	switch {
	case len(same) == 0:
		return 0, fmt.Errorf("operation %d completes %s, but no such operation is pending: "+
			"expected an earlier invocation, or a history that contains only completions", op.Index, op.F)
	case len(same) == 1:
		return same[0], nil
	case len(fits) == 1:
		return fits[0], nil
	}
	return 0, fmt.Errorf("operation %d completes %s, but it matches %d pending operations: "+
		"add a process to each operation", op.Index, op.F, max(len(fits), 2))
}

// fitting reports whether a completion's value matches an invocation's. The parts that the invocation specifies must be
// equal.
func fitting(invoked, completed json.RawMessage) bool {
	if len(invoked) == 0 || string(invoked) == "null" {
		return true
	}
	if invoked[0] != '[' || len(completed) == 0 || completed[0] != '[' {
		return Canonical(invoked) == Canonical(completed)
	}

	request := elements(Canonical(invoked))
	reply := elements(Canonical(completed))
	if len(request) != len(reply) {
		return false
	}
	for i := range request {
		if !fitting(json.RawMessage(request[i]), json.RawMessage(reply[i])) {
			return false
		}
	}
	return true
}

// begun adds an invocation for every completion, immediately after the previous operation of its process or at the
// start of the history. The invocation gets the same index as its completion.
func begun(h History) History {
	// next maps a position to the completions whose process had its previous operation there. The key -1 holds the
	// first completion of each process.
	next := map[int][]int{}
	last := map[int]int{}
	for i, op := range h {
		if op.Process == Nemesis {
			continue
		}
		before, seen := last[op.Process]
		if !seen {
			before = -1
		}
		next[before] = append(next[before], i)
		last[op.Process] = i
	}

	all := make(History, 0, 2*len(h))
	begin := func(before int) {
		for _, i := range next[before] {
			op := h[i]
			op.Type = Invoke
			op.Error = nil
			op.Time = h[max(before, 0)].Time
			all = append(all, op)
		}
	}

	begin(-1)
	for i, op := range h {
		all = append(all, op)
		begin(i)
	}
	return all
}

// isTransaction reports whether a value is a list of reads and writes in Elle's form.
func isTransaction(raw json.RawMessage) bool {
	if len(raw) == 0 || raw[0] != '[' {
		return false
	}

	ok := false // an empty list is not a transaction
	EachElement(raw, func(mop json.RawMessage) bool {
		ok = isReadOrWrite(mop)
		return ok
	})
	return ok
}

// isReadOrWrite reports whether mop is a list that begins with the name of one of Elle's micro-operations.
func isReadOrWrite(mop json.RawMessage) bool {
	if mop[0] != '[' {
		return false
	}

	ok := false
	EachElement(mop, func(f json.RawMessage) bool {
		ok = string(f) == `"r"` || string(f) == `"w"` || string(f) == `"append"`
		return false
	})
	return ok
}
