package transcript

import (
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/wire"
)

// Env is an Env of package link that records a machine's messages and reports in a [Script]. It adds no jitter.
type Env[C, R any] struct {
	script *Script
	handle func(C)
	// FormatReport returns the text of a report. If it is nil, reports are formatted with %+v.
	FormatReport func(R) string
}

// NewEnv returns an Env that passes expired timers to handle.
func NewEnv[C, R any](s *Script, handle func(C)) *Env[C, R] {
	return &Env[C, R]{script: s, handle: handle}
}

// Now returns the script's time.
func (e *Env[C, R]) Now() time.Duration { return e.script.now }

// Send records a message.
func (e *Env[C, R]) Send(_ string, body wire.Appender) {
	e.script.Printf("send %s}", body.AppendFields([]byte("{")))
}

// SetTimer sets a timer in the script.
func (e *Env[C, R]) SetTimer(timer C, after time.Duration) {
	e.script.After(timer, after, func() { e.handle(timer) })
}

// SetJitteredTimer is the same as SetTimer.
func (e *Env[C, R]) SetJitteredTimer(timer C, after time.Duration, _ float64) {
	e.SetTimer(timer, after)
}

// StopTimer cancels a timer.
func (e *Env[C, R]) StopTimer(timer C) { e.script.Cancel(timer) }

// Report records a report.
func (e *Env[C, R]) Report(report R) {
	if e.FormatReport != nil {
		e.script.Printf("report %s", e.FormatReport(report))
	} else {
		e.script.Printf("report %+v", report)
	}
}

// Trace does nothing.
func (*Env[C, R]) Trace(actor.RecordKind, actor.Fact) {}

// Log returns a logger that discards its lines.
func (*Env[C, R]) Log() *zap.Logger { return zap.NewNop() }

// Decode returns the JSON object in a text as a T. It fails the test if the object does not fit.
func Decode[T any](in Input, text string) (body T) {
	if err := wire.Unmarshal([]byte(text), &body); err != nil {
		in.t.Fatalf("%s %s: %v", in.Verb, in.Rest, err)
	}
	return body
}
