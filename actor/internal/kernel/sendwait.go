package kernel

import (
	"runtime"
	"slices"
)

// This file holds the rules for a live handler that calls SendWait. That is a mistake, but it must not deadlock a
// pipeline. A handler that was throttled like a sender outside the actors would wait for its own mailbox, and for those
// upstream, which wait for it. So it waits for its receiver alone.
//
// SendWait has no Context, so only the stack shows who calls it. The stack is read only if the sender is about to wait.

const (
	// firstWaitsChecked is the number of waits in SendWait that a system checks before it begins to take a sample.
	firstWaitsChecked = 16
	// waitsPerCheck is the sampling interval. It is prime, so that senders which take turns are all checked.
	waitsPerCheck = 257
)

// waitSampler finds the handlers that wait in SendWait.
type waitSampler struct {
	report func(to *Actor) // nil without a watchdog
	waits  counter
}

// SampleWaits makes a sample of the handlers that are about to wait in SendWait call report first. It must be called
// before the system starts.
func (s *System) SampleWaits(report func(to *Actor)) {
	s.waitSampler = waitSampler{report, newCounter()}
}

// sample is called by a sender that is about to wait for an actor.
func (w *waitSampler) sample(to *Actor) {
	if w.report == nil || to.box.overflow == Wait { // With that policy, Send would wait too.
		return
	}

	w.waits.increment()
	n := len(w.waits)
	isChecked := n <= firstWaitsChecked || n%waitsPerCheck == 0
	if isChecked && callerRole() == inHandler {
		w.report(to)
	}
}

// holdSender calls wait, in which SendWait waits for space in the actor's mailbox. The watchdog looks for this function
// and its receiver in stack traces.
//
//go:noinline
func (a *Actor) holdSender(wait func()) {
	a.id.sys.waitSampler.sample(a)
	wait()
	runtime.KeepAlive(a) // A stack trace shows only the arguments that are still needed.
}

// throttleHandler makes a handler wait for this mailbox, if it is one of the congested ones.
func (q liveQueue) throttleHandler(congested []*overflowQueue) {
	i := slices.IndexFunc(congested, func(o *overflowQueue) bool { return o.queue == q })
	if i >= 0 {
		q.holdSender(func() { q.awaitCongested(congested[i:i+1], nil) })
	}
}
