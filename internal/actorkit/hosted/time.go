package hosted

import (
	"os"
	"time"
)

// ClockOrigin is the time of the monotonic clock at the start of a run. It is not 0, because some programs use 0 for
// "not set".
const ClockOrigin = time.Second

// Epoch is the simulator's time of day at the start of a run.
var Epoch = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

// Now returns the simulator's time of day. The node's own clock differs from it by a small offset, and by any skew.
func Now() time.Time {
	now, _ := Times()
	return Epoch.Add(now - ClockOrigin)
}

var hasNoPauses = Active && os.Getenv(NoPausesVariable) != ""

// Peek returns the result of read, which reads a clock for a trace, a metric or a log. In a run without pauses, that
// does not count as one of the program's own readings, each of which moves the clock.
//
// With pauses, a trace changes the run anyway, and each reading takes time. That gives consecutive records different
// times, which the reader of a trace needs to put the program's log lines between them.
func Peek[T any](read func() T) (now T) {
	if !hasNoPauses {
		return read()
	}
	Unobserved(func() { now = read() })
	return now
}

// clockReadsMax bounds the time that the simulator adds to one step of a program for reading the clock.
const clockReadsMax = 100 * time.Microsecond

var hasSlowSteps = Active && os.Getenv(SlowStepsVariable) != ""

// Split divides the period between two monotonic times into the program's own time and the simulator's pauses. The
// program is known to have needed the duration work. The rest counts as a pause as far as any goroutine was paused,
// since the caller may have been waiting for that goroutine.
func Split(from, until, work time.Duration) (own, paused time.Duration) {
	length := max(until-from, 0)
	work = min(work, length)

	anyPaused := pausedBefore(until) - pausedBefore(from)
	own = length - anyPaused
	mayAwaitStep := hasSlowSteps && anyPaused > 0 // see SlowStepsVariable
	if own < work+clockReadsMax || mayAwaitStep {
		own = work
	}
	return own, length - own
}
