package critical

import (
	"cmp"
	"strings"

	"eddy/internal/actorkit/actorpath"
	"eddy/trace"
)

// isTaskStep reports whether e is a message of package task whose type has the given suffix.
func isTaskStep(e *event, suffix string) bool {
	return e.actor == actorpath.Handlers && strings.HasSuffix(e.typ, suffix)
}

// interrupted takes the time of the wait that a handler's deadline has cut short, and returns the last event of that
// wait. start is the handler's first step, which has set the deadline. The handler did not wait for that timer, so the
// path continues through what it was doing instead.
func (w *walk) interrupted(start, deadline *event) *event {
	step := w.latestEffect(start, deadline, func(e *event) bool { return isTaskStep(e, actorpath.Resumed) })
	// Of the messages that leave the node, a handler waits only for requests, which the actor rpc sends.
	last := w.latestEffect(step, deadline, func(e *event) bool { return e.actor != trace.Stdout || e.from == "rpc" })
	if last.actor == trace.Stdout {
		w.take(Network, last.at, last.node+" to "+last.peer+", "+last.typ+", no reply before the deadline")
	} else {
		w.take(Timer, last.end(), deadline.node+" "+deadline.actor+", "+deadline.typ)
	}
	return last
}

// latestEffect returns the last wanted message that was sent before the deadline and that cause has led to, directly or
// indirectly, within its node. It returns cause if there is none.
func (w *walk) latestEffect(cause, deadline *event, wanted func(*event) bool) *event {
	latest := cause
	for _, e := range w.effectsUntil(cause.id, deadline, deadline.at-1) {
		if wanted(e) && cmp.Or(cmp.Compare(e.sent(), latest.sent()), cmp.Compare(e.clock, latest.clock)) > 0 {
			latest = e
		}
	}
	return latest
}
