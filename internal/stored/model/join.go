package model

import (
	"slices"
	"time"
)

// The history names processes and the journal names clients, so this file joins the two by their times. A process
// executes one operation at a time, and sends all its requests through one client. Once a client's first request has
// been matched, its later ones therefore belong to the same process, until that process ends.

// skew covers the difference between the clocks of Maelstrom's history and journal.
const skew = 10 * time.Millisecond

// process holds the operations of one process.
type process struct {
	operations []*Operation // those that may have a request and that have not been passed yet
	hasClient  bool
}

type joiner struct {
	inexact   bool // the clients send their requests some time after the history has recorded the invocation
	processes map[int]*process
	isName    map[string]bool // the names of operations
	isType    map[string]bool // the types of requests
}

// mayHaveRequest is false for the operation with which a client of kafka crashes on purpose.
func mayHaveRequest(op *Operation) bool {
	if op.Invocation.F != "crash" {
		return true
	}
	return op.Completion != nil && op.Completion.Requested()
}

// join links requests and operations. Both must be in the order in which they began.
func join(requests []*Request, operations []Operation, inexact bool) {
	j := joiner{
		inexact:   inexact,
		processes: make(map[int]*process),
		isName:    make(map[string]bool),
		isType:    make(map[string]bool),
	}
	for i := range operations {
		if op := &operations[i]; mayHaveRequest(op) {
			j.addOperation(op)
		}
	}

	remaining := make(map[string][]*Request) // for each client, the requests that have not been linked yet
	for _, q := range requests {
		remaining[q.Client] = append(remaining[q.Client], q)
		j.isType[q.Type] = true
	}

	owners := make(map[string]*process)        // the process of each client
	unclaimed := make(map[string][]*Operation) // for each node, the operations of processes that have no client yet
	for _, q := range requests {
		for ; len(operations) > 0 && operations[0].Began <= q.Sent+j.slack(); operations = operations[1:] {
			if op := &operations[0]; mayHaveRequest(op) && !j.processes[op.Invocation.Process].hasClient {
				unclaimed[op.Node] = append(unclaimed[op.Node], op)
			}
		}

		if p := owners[q.Client]; p == nil || !j.link(p, q) {
			// Operations have no node if the run does not record which node a process used.
			for _, node := range [...]string{q.Node, ""} {
				unclaimed[node] = slices.DeleteFunc(unclaimed[node], func(op *Operation) bool {
					return j.processes[op.Invocation.Process].hasClient || op.Ended < q.Sent-j.slack()
				})
				if p := j.choose(unclaimed[node], remaining[q.Client]); p != nil && j.link(p, q) {
					p.hasClient = true
					owners[q.Client] = p
					break
				}
			}
		}
		remaining[q.Client] = remaining[q.Client][1:]
	}
}

// addOperation adds an operation to its process.
func (j *joiner) addOperation(op *Operation) {
	p := j.processes[op.Invocation.Process]
	if p == nil {
		p = new(process)
		j.processes[op.Invocation.Process] = p
	}
	p.operations = append(p.operations, op)
	j.isName[op.Invocation.F] = true
}

func (j *joiner) slack() time.Duration {
	if j.inexact {
		return skew
	}
	return 0
}

// mayBegin reports whether a request can be the first one of an operation. An operation usually has the name of its
// request, but kafka's assign sends list_committed_offsets.
func (j *joiner) mayBegin(op *Operation, q *Request) bool {
	if op.FirstRequest != nil {
		return false
	}
	name := op.Invocation.F
	if name == q.Type {
		return true
	}
	return !j.isName[q.Type] && !j.isType[name]
}

// find returns the index of the operation to which a request belongs, or -1. previous is the preceding request of the
// same client if that belongs to operations[0].
func (j *joiner) find(operations []*Operation, q, previous *Request) int {
	continues := previous != nil && previous.HasReply() && q.Sent <= operations[0].Ended
	if continues {
		// In virtual time, an operation can end and the next one begin at the very instant of a request.
		isWithin := q.Sent < operations[0].Ended && !j.isName[q.Type]
		commitsPoll := previous.Type == "poll" && q.Type == "commit_offsets"
		if isWithin || commitsPoll {
			return 0
		}
	}

	for i, op := range operations {
		if op.Began > q.Sent+j.slack() {
			break
		}
		isNew := i > 0 || previous == nil
		if isNew && q.Sent-j.slack() <= op.Ended && j.mayBegin(op, q) {
			return i
		}
	}

	// After an unknown outcome, the request belongs to the process that has taken over the client.
	if continues && (q.Sent < operations[0].Ended || operations[0].Outcome != Unknown) {
		return 0
	}
	return -1
}

// link adds a request to its operation in a process, and reports whether there is one.
func (j *joiner) link(p *process, q *Request) bool {
	i := j.find(p.operations, q, p.operations[0].LastRequest)
	if i < 0 {
		return false
	}

	p.operations = p.operations[i:]
	q.Op = p.operations[0]
	if q.Op.FirstRequest == nil {
		q.Op.FirstRequest = q
	}
	q.Op.LastRequest = q
	return true
}

// choose returns the process that has sent a client's requests, among those of some open operations. Eddy's own
// engines send requests in the order of their invocations. Under Maelstrom, the process whose times fit best is chosen.
func (j *joiner) choose(open []*Operation, requests []*Request) (best *process) {
	var least time.Duration
	for _, op := range open {
		if !j.mayBegin(op, requests[0]) {
			continue
		}
		p := j.processes[op.Invocation.Process]
		if !j.inexact {
			return p
		}
		if misfit := j.misfit(p.operations, requests); best == nil || misfit < least {
			best = p
			least = misfit
		}
	}
	return best
}

// requestsCompared is how many requests of a client identify its process.
const requestsCompared = 64

// misfit returns the mean difference between the times of some requests and those of their operations in a process.
func (j *joiner) misfit(operations []*Operation, requests []*Request) time.Duration {
	const impossible = time.Hour
	var sum, count time.Duration
	var previous *Request
	for _, q := range requests[:min(len(requests), requestsCompared)] {
		if last := operations[len(operations)-1]; count > 0 && last.Outcome == Unknown && q.Sent > last.Ended {
			break // The process has ended, and its successor has taken over the client.
		}

		count++
		i := j.find(operations, q, previous)
		if i < 0 {
			sum += impossible
			continue
		}
		if i > 0 || previous == nil {
			sum += (q.Sent - operations[i].Began).Abs()
		}
		operations = operations[i:]
		previous = q

		switch op := operations[0]; {
		case q.HasReply() && op.Ended != Forever && op.Ended+skew >= q.Received:
			sum += (op.Ended - q.Received).Abs()
		case q.HasReply() || op.Outcome == OK:
			sum += impossible
		}
	}
	return sum / count
}
