package node

import (
	"time"

	"go.uber.org/zap"

	"eddy/actor/internal/kernel"
)

// patientExit extends the exit of a live node for which no client is waiting. It lets the actors finish the
// remaining requests, and a slow reader take the remaining output. [Options.Stop] ends both waits.
type patientExit struct {
	node    *Node
	output  *watchedOutput // nil if the options state a client timeout
	stop    <-chan struct{}
	timeout time.Duration // see Options.DrainFor

	polledAt time.Duration // the time of the last call of extend, or 0
	finished uint64        // the value of ledger.finished at that time

	// These fields begin anew with each reply.
	repliedAt       time.Duration // the time of that reply, plus the time for which the output has been blocked since
	hasAwaitedSleep bool
	hasWarned       bool
}

// A node cannot tell a slow request from one that will never get a reply, nor which actor works for which request. So
// its wait for the next reply has these limits, as multiples of [Options.DrainFor].
const (
	patientDrains = 3  // apart from the time in which actors are running, and from one sleep
	maxDrains     = 60 // in all, because an actor or its work may never end
)

// extend is called after each poll of the drain, and decides for how long the drain may go on.
func (p *patientExit) extend(d *drainer, in *ingress) {
	now := p.node.now()
	if isClosed(p.stop) {
		d.deadline = min(d.deadline, kernel.Later(now, p.timeout))
		d.awaitsTimers = false
		return
	}
	if p.node.clientsWait() {
		return
	}

	isWorking := in.isWorking()
	beginsAnew := p.polledAt == 0 || in.ledger.finished != p.finished
	switch {
	case beginsAnew:
		p.beginWait(d, now, isWorking)
	case p.output.isWriting():
		// The actors may be waiting for the reader, so this time does not count.
		d.deadline = kernel.Later(d.deadline, now-p.polledAt)
		p.repliedAt += now - p.polledAt
	case isWorking:
		p.awaitWork(d, now)
	}

	if (isWorking || beginsAnew) && d.warnAt != kernel.Never {
		// The drain's own warning is about actors that stay busy after the requests have ended.
		d.warnAt = now + drainWarningDelayFor(p.timeout)
	}
	d.awaitsTimers = in.hasOpenRequest()
	p.polledAt = now
	p.finished = in.ledger.finished
}

// beginWait begins the wait for the next reply. After the last one, the work that the requests have caused gets the
// usual time.
func (p *patientExit) beginWait(d *drainer, now time.Duration, isWorking bool) {
	p.repliedAt = now
	p.hasAwaitedSleep = false
	p.hasWarned = false

	wait := p.timeout
	if isWorking {
		wait = scale(wait, patientDrains)
	}
	d.deadline = kernel.Later(now, wait)
}

// awaitWork moves the deadline of the drain if the latest poll shows work that may lead to a reply.
func (p *patientExit) awaitWork(d *drainer, now time.Duration) {
	poll := &d.previous

	// A poll waits for each handler and each function of actor.Do that is running.
	d.deadline = kernel.Later(d.deadline, poll.took)

	// Only one sleep may outlast the deadline, because a handler may sleep in a loop that never ends.
	if !p.hasAwaitedSleep && kernel.Later(poll.sleepsUntil, replyMargin) > d.deadline {
		p.hasAwaitedSleep = true
		d.deadline = max(d.deadline, kernel.Later(poll.sleepsUntil, p.timeout))
	}

	limit := kernel.Later(p.repliedAt, scale(p.timeout, maxDrains))
	d.deadline = min(d.deadline, limit)

	isLong := now-p.repliedAt > scale(p.timeout, patientDrains) && d.deadline-now > p.timeout
	if isLong && !p.hasWarned {
		p.hasWarned = true
		actors := poll.activeActors()
		p.node.log.Warn("the exit is waiting for slow requests",
			zap.Strings("actors", actors[:min(len(actors), maxLoggedActors)]), zap.Int("count", len(actors)),
			zap.Int64("remaining_ns", int64(limit-now)))
	}
}

// hasOpenRequest reports whether a request is open. Init does not count, because a service holds it for peers, which
// can no longer reply.
func (in *ingress) hasOpenRequest() bool {
	for _, e := range in.ledger.open {
		if e.typ != "init" {
			return true
		}
	}
	return false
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
