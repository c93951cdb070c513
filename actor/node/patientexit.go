package node

import (
	"time"

	"eddy/actor/internal/kernel"
)

// patientExit extends the exit of a live node for which no client is waiting. It lets the actors finish the
// remaining requests, and a slow reader take the remaining output. [Options.Stop] ends both waits.
type patientExit struct {
	node    *Node
	output  *watchedOutput // nil if the options state a client timeout
	stop    <-chan struct{}
	timeout time.Duration // see Options.DrainFor

	polledAt time.Duration // the time of the last call of drainDeadline, or 0
	finished uint64        // the value of ledger.finished at that time
}

// patientDrains is how many times [Options.DrainFor] a drain without waiting clients waits for the next reply. The node
// cannot tell a slow request from one that will never get a reply.
const patientDrains = 3

// drainDeadline is called after each poll of the drain, and returns the drain's new deadline.
func (p *patientExit) drainDeadline(in *ingress, deadline time.Duration) time.Duration {
	now := p.node.now()
	if isClosed(p.stop) {
		return min(deadline, kernel.Later(now, p.timeout))
	}
	if p.node.clientsWait() {
		return deadline
	}

	isWorking := in.isWorking()
	isFirst := p.polledAt == 0
	if isFirst && isWorking || in.ledger.finished != p.finished {
		// After the last reply, the work that the requests have caused gets the usual time.
		wait := p.timeout
		if isWorking {
			wait = scale(wait, patientDrains)
		}
		deadline = kernel.Later(now, wait)
	} else if !isFirst && p.output.isWriting() {
		// The actors may be waiting for the reader, so this time does not count.
		deadline = kernel.Later(deadline, now-p.polledAt)
	}

	p.polledAt = now
	p.finished = in.ledger.finished
	return deadline
}

// isWorking reports whether a request that does not wait on purpose is open.
func (in *ingress) isWorking() bool {
	for _, e := range in.ledger.open {
		if e.typ != "init" && !in.node.declared.mayWait(e.typ) {
			return true
		}
	}
	return false
}

// awaitReader is called when the node has sent its last line. Unless clients are waiting, it returns when all lines
// have been written, or the reader has closed the output.
func (p *patientExit) awaitReader() {
	if p.output == nil || isClosed(p.stop) {
		return
	}

	stdout := kernel.ActorOf(p.node.output)
	stdout.RequestStop()
	written := make(chan struct{})
	go func() {
		defer close(written)
		_ = stdout.Await(kernel.Never) // The stop of the output's system returns a failure.
	}()

	// The output may have been blocked only just now, so [watchedOutput.watch] gets the time to notice that.
	select {
	case <-p.node.noTimeout:
	case <-time.After(min(p.timeout, 2*blockedTime)):
		return
	case <-written:
	case <-p.stop:
	}

	select {
	case <-written:
	case <-p.stop:
	}
}
