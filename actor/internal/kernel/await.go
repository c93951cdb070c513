package kernel

import (
	"context"
	"time"
)

// Await blocks until the actor has terminated, and returns the reason. It returns [ErrTimeout] if the actor is still
// alive at the timeout, or when its system has stopped. It is for goroutines outside the actors.
func (a *Actor) Await(timeout time.Duration) error {
	ended, reason := a.awaitNotice(timeout)
	if !ended && !a.isAlive() {
		// The actor notifies its parent first, so the end of the system can overtake the notice. A second watch fires
		// immediately. Reading the reason directly would be wrong in a replay, which may not have reached it yet.
		_, reason = a.awaitNotice(0)
	}

	if ended && reason != nil && a.parent != nil {
		a.parent.inbox.Deliver(&Signal{action: childAwaited{&a.core}})
	}
	return reason
}

// childAwaited notifies a parent that Await has returned the failure of a child. A watch that finds the child's mailbox
// closed fires before the child has notified its parent. Without this signal, a stop that begins after Await could
// overtake that notice, and report the failure as its own.
type childAwaited struct{ child *core }

func (childAwaited) Name() string { return "child-awaited" }

func (e childAwaited) Apply(a *Actor) {
	if a.phase == Running {
		e.child.awaited = true
	}
}

// awaitNotice watches the actor on behalf of a [Caller].
func (a *Actor) awaitNotice(timeout time.Duration) (ended bool, reason error) {
	exec := a.id.sys.exec
	c := exec.BeginCall(context.Background(), a.id.sys, timeout)
	defer exec.EndCall(c)

	// The termination completes a request, so that the wait has the timeout and the wake-ups of any other call.
	w := &watch{target: a, call: &Request[struct{}]{}}
	c.begin(a, &w.call.head, w.call)
	a.Deliver(&Signal{action: w})

	outcome := exec.Await(c)
	if outcome == nil {
		// The call has expired. The actor would otherwise hold the watch for as long as it lives.
		w.cancel()
		return false, ErrTimeout
	}

	// The watch has fired, so the phase no longer changes. An actor that has terminated without starting was spawned
	// under a parent that was terminating.
	if a.phase == Starting {
		return true, ErrStopped
	}
	return true, w.call.err
}
