package node

import (
	"time"

	"go.uber.org/zap"

	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
	"eddy/actor/node/internal/metrics"
	"eddy/internal/logformat/overload"
)

// This file explains to users why the input of a node waits: in a warning, in the metrics, and in each rejection.

// overloadReport holds the admitter's metrics, and the state of its warnings.
type overloadReport struct {
	metrics.Input                           // since they were last published
	rejected      int                       // since the node started
	warnsFrom     map[string]time.Duration  // by the cause's type of request, the time of the next warning
	texts         map[overload.Cause]string // the texts of rejections
}

const (
	// warningInterval is the shortest time between two warnings of overload. Each limited type of request has its own
	// warnings, because their remedy names it.
	warningInterval = 5 * time.Second
	// maxRejectionTexts is the number of texts that are cached.
	maxRejectionTexts = 256
)

// explain returns the cause that is shown to users.
func (a *admitter) explain(cause admission.Cause) overload.Cause {
	suspect := a.queues.suspect
	switch {
	case a.queues.isOutputBlocked():
		// Every actor that replies then waits for the output, so its own backlog is only a symptom.
		return overload.Cause{Actor: a.queues.stdout.Owner().Path()}
	case cause.Type == "":
		// A gate has measured this actor's backlog.
		return overload.Cause{Actor: cause.Actor}
	case suspect != nil && 2*suspect.Length() >= cause.Open:
		// A window knows only the type of request, but half of those in progress could be in this actor's mailbox.
		return overload.Cause{Actor: suspect.Owner().Path()}
	}
	return overload.Cause{Type: cause.Type}
}

// noteRejection counts the rejection of the current message, and returns the text of its error.
func (a *admitter) noteRejection(reason admission.Cause, now time.Duration) string {
	cause := a.explain(reason)
	r := &a.report
	r.rejected++
	r.Rejected++
	r.Cause = cause
	a.warn(cause, now-a.current.Read, now)

	// The text is cached, because an overloaded node can keep serving only if a rejection is cheap.
	if r.texts[cause] == "" {
		if r.texts == nil || len(r.texts) >= maxRejectionTexts {
			r.texts = make(map[overload.Cause]string)
		}
		r.texts[cause] = cause.Rejection()
	}
	return r.texts[cause]
}

// noteWait warns if a message has been waiting for long. Otherwise it returns the time at which that will be so.
func (a *admitter) noteWait(now time.Duration) (retry time.Duration) {
	read, reason := a.controller.Oldest()
	a.report.Cause = a.explain(reason)
	if long := kernel.Later(read, a.in.limits.timeout/4); now < long {
		return long
	}

	a.warn(a.report.Cause, now-read, now)
	return admission.Never
}

// warn logs a warning of overload, unless one with the same type of request was logged recently.
func (a *admitter) warn(cause overload.Cause, waited, now time.Duration) {
	r := &a.report
	if now < r.warnsFrom[cause.Type] {
		return
	}

	if r.warnsFrom == nil {
		r.warnsFrom = make(map[string]time.Duration)
	}
	r.warnsFrom[cause.Type] = now + warningInterval

	a.in.node.log.Warn(overload.Event, zap.Stringer("reason", cause), zap.String("remedy", cause.Remedy()),
		zap.Int("waiting", a.controller.Len()), zap.Int64("waited_ns", int64(waited)), zap.Int("rejected", r.rejected))
}
