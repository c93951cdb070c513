package node

import (
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor/internal/kernel"
)

// stuckMargin is how long after its deadlines an orderly stop is abandoned, because it is blocked by the output.
const stuckMargin = time.Second

// stopInOrder hands over the node's data and drains its actors. read receives the result of [liveInput.readAll].
func (l *liveInput) stopInOrder(o Options, read <-chan error, outputDone <-chan struct{}) (stopResult, error) {
	result := stopResult{o.Log, zapcore.WarnLevel, unconfirmedText}
	results, inputEnded := make(chan stopResult, 1), make(chan struct{})
	go func() {
		defer close(results)
		if r, ok := l.handOver(o.DrainFor, inputEnded); ok {
			results <- r
			l.drain(o.DrainFor, afterStop)
		}
	}()
	stuck := time.NewTimer(kernel.Later(o.DrainFor, stuckMargin))
	defer stuck.Stop()
	for {
		select {
		case r, more := <-results:
			if !more {
				return result, nil
			}
			result = r
			stuck.Reset(kernel.Later(o.DrainFor, stuckMargin))
		case err := <-read:
			if err != nil {
				return result, err
			}
			close(inputEnded)
		case <-stuck.C:
			return result, nil
		case <-l.edge.in.node.Done():
			return result, nil
		case <-outputDone:
			return result, nil
		}
	}
}

// handOver takes the steps of an orderly stop. A read of the input cannot be interrupted, so it borrows the edge for each
// step while the input's goroutine is blocked, and keeps it after the last one. ok is false if the node has exited.
func (l *liveInput) handOver(timeout time.Duration, inputEnded <-chan struct{}) (r stopResult, ok bool) {
	stop := newOrderlyStop(l.edge.in, l.record, timeout)
	for l.takeEdge() {
		l.countReplies()
		done := stop.step()
		l.edge.in.node.tracer.FlushInput()
		if done || isClosed(inputEnded) && stop.status != nil { // Without input, no peer can confirm anything.
			l.edge.serve()
			return stop.result(), true
		}
		raise(l.idle)
		time.Sleep(stopInterval)
	}
	return r, false
}

// drain runs a [drainer]. The caller must own the edge, which it leaves to [liveInput.stopActors].
func (l *liveInput) drain(timeout time.Duration, cause drainCause) {
	d := newDrainer(l.edge.in, l.record, l.await, timeout, cause)
	for interval := 10 * time.Microsecond; !d.step(); interval = min(2*interval, maxDrainPollInterval) {
		time.Sleep(interval)
	}
	close(l.drained)
}

// await calls f, which a slow actor may block, and meanwhile fails the requests that become overdue. The caller must
// own the edge, and f must not use it.
func (l *liveInput) await(f func()) {
	done, ticker := make(chan struct{}), time.NewTicker(maxDrainPollInterval)
	defer ticker.Stop()
	go func() {
		defer close(done)
		f()
	}()
	for n := l.edge.in.node; ; n.ledger.failOverdue(n) {
		select {
		case <-done:
			return
		case <-ticker.C:
		}
	}
}

// stopActors stops the node's actors, and then fails the requests that remain.
func (l *liveInput) stopActors(timeout time.Duration) (err error) {
	stop := func() { err = l.edge.in.node.Stop(timeout) }
	if isClosed(l.drained) {
		l.await(stop)
	} else {
		stop()
	}
	l.failOpenRequests(timeout)
	return err
}

// failOpenRequests fails the requests that remain when the actors have stopped. It gives up if it is blocked by the
// output, or the owner of the edge is.
func (l *liveInput) failOpenRequests(timeout time.Duration) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-l.idle:
		case <-l.drained:
		case <-l.stop:
			return
		}
		l.edge.failRemaining()
	}()
	select {
	case <-done:
	case <-time.After(timeout):
	}
}
