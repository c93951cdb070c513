package node

import (
	"errors"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/internal/kernel"
)

// liveExit takes a live node through its exit. It never keeps the admitter in a field: each phase receives it from a
// channel or as an argument.
type liveExit struct {
	node    *Node
	output  *actor.System // the system of the stdout actor
	slot    admitterSlot
	signals *inputSignals
	timeout time.Duration // for each phase; see Options.DrainFor

	patient *patientExit
	drained chan *admitter // receives the admitter when the drain has ended
}

// await waits for a reason to exit, and then takes the node through the phases that the reason allows. read receives
// the result of [readInput]. The stopResult is zero unless the reason is [Options.Stop].
func (x *liveExit) await(o Options, read <-chan error) (stopped stopResult, err error) {
	select {
	case err = <-read:
		x.drain(x.slot.take(), afterInput)
	case <-o.Stop:
		stopped, err = x.stopInOrder(stopResult{o.Log, zapcore.WarnLevel, unconfirmedText}, read)
	case <-x.node.Done():
	case <-x.output.Done():
	}
	return stopped, errors.Join(err, x.stopActors())
}

// stuckMargin is how long after its deadlines an orderly stop is abandoned, because it is blocked by the output.
const stuckMargin = time.Second

// stopInOrder hands over the node's data and drains its actors. read receives the result of [readInput]. Another
// goroutine does the work, because a full output can block it. unconfirmed is the result if it does not get far enough.
func (x *liveExit) stopInOrder(unconfirmed stopResult, read <-chan error) (stopResult, error) {
	results := make(chan stopResult, 1)
	inputEnded := make(chan struct{})
	go func() {
		defer close(results)
		if a, result := x.handOver(inputEnded); a != nil {
			results <- result
			x.drain(a, afterStop)
		}
	}()

	result := unconfirmed
	stuckAfter := kernel.Later(x.timeout, stuckMargin)
	stuck := time.NewTimer(stuckAfter)
	defer stuck.Stop()

	for {
		select {
		case r, more := <-results:
			if !more { // The drain has ended, or the node has exited.
				return result, nil
			}
			result = r
			stuck.Reset(stuckAfter) // The hand-over has ended, and the drain has a timeout of its own.
		case err := <-read:
			if err != nil {
				return result, err
			}
			close(inputEnded) // The hand-over need not wait for peers that the node can no longer hear from.
		case <-stuck.C:
			return result, nil
		case <-x.node.Done():
			return result, nil
		case <-x.output.Done():
			return result, nil
		}
	}
}

// handOver takes the steps of an orderly stop. The node must go on reading meanwhile, so it borrows the admitter for
// each step. It keeps the admitter after the last one, and returns it. The admitter is nil if the node has exited.
func (x *liveExit) handOver(inputEnded <-chan struct{}) (*admitter, stopResult) {
	stop := newOrderlyStop(x.node.now(), x.timeout)
	for {
		a := x.slot.take()
		if a == nil {
			return nil, stopResult{}
		}

		x.signals.passReplies(a)
		done := stop.step(a)
		x.node.tracer.FlushInput()

		isAlone := isClosed(inputEnded) && stop.status != nil // Without input, no peer can confirm anything.
		if done || isAlone {
			a.serve()
			return a, stop.result(a.in)
		}

		x.slot.idle <- a // The next step checks the ledger.
		time.Sleep(stopInterval)
	}
}

// drain takes ownership of the admitter, runs a [drainer], and then leaves the admitter to [liveExit.stopActors].
func (x *liveExit) drain(a *admitter, cause drainCause) {
	if cause == afterInput || !x.node.clientsWait() {
		close(x.node.state().Finishing)
	}

	d := newDrainer(x.output, x.node.now(), x.timeout, cause)
	interval := 10 * time.Microsecond
	for !d.step(a, awaitActors) {
		x.patient.extend(d, a.in)
		time.Sleep(interval)
		interval = min(2*interval, maxDrainPollInterval)
	}
	x.drained <- a
}

// awaitActors calls f, which a slow actor may block, and meanwhile fails the requests that become overdue. f runs in
// another goroutine, so it must not use the ingress.
func awaitActors(in *ingress, f func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()

	ticker := time.NewTicker(maxDrainPollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-done:
			return
		case <-ticker.C:
			in.failOverdue()
		}
	}
}

// stopActors stops the node's actors, fails the requests that remain, and then flushes the output.
func (x *liveExit) stopActors() error {
	var err error
	stop := func() { err = terminate(x.node.System, x.timeout) }

	select {
	case a := <-x.drained:
		awaitActors(a.in, stop)
		x.drained <- a
	default: // An actor has failed, or the drain is stuck.
		stop()
	}

	x.failOpenRequests()
	x.patient.awaitReader()
	return errors.Join(err, terminate(x.output, x.timeout))
}

// terminate is [actor.System.Stop] without the wait for idle actors. A node has its own rules for that; see [drainer].
func terminate(sys *actor.System, timeout time.Duration) error {
	kernel.SystemOf(sys).Terminate(timeout)
	<-sys.Done()
	return sys.Err()
}

// failOpenRequests fails the requests that remain when the actors have stopped. It gives up if it is blocked by the
// output, or the owner of the admitter is.
func (x *liveExit) failOpenRequests() {
	done := make(chan struct{})
	go func() {
		defer close(done)

		// A drain leaves the admitter in drained. After the failure of an actor, there may have been none.
		select {
		case a := <-x.slot.idle:
			a.failRemaining()
		case a := <-x.drained:
			a.failRemaining()
		case <-x.slot.exited:
		}
	}()

	select {
	case <-done:
	case <-time.After(x.timeout):
	}
}
