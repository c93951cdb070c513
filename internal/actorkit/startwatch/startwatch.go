// Package startwatch reports the position of code that starts a node and does not return. That code runs outside any
// actor, so the watchdog of the actors does not see it.
package startwatch

import (
	"slices"
	"time"

	"eddy/internal/actorkit/goroutine"
	"eddy/internal/actorkit/hosted"
)

// Timeout is how long the code that starts a node may run before its position is reported. It is half of the time
// for which Maelstrom waits for the reply to init.
const Timeout = 5 * time.Second

// Watch watches the calling goroutine until stop is called. After the timeout, it calls report once, in another
// goroutine, with the state and position of the watched one, such as "sleep at main.go:30". It reports nothing under a
// debugger, or if the watchdogs are switched off.
//
// The function stop must be called exactly once. It waits for a report in progress, and returns whether there was one.
func Watch(timeout time.Duration, report func(where string)) (stop func() (reported bool)) {
	number := goroutine.Number()
	outcome := make(chan bool, 1)
	timer := time.AfterFunc(timeout, func() {
		where, ok := locate(number)
		if ok {
			report(where)
		}
		outcome <- ok
	})

	return func() bool {
		if timer.Stop() {
			return false
		}
		return <-outcome
	}
}

// locate describes the goroutine with the given number. It returns false if there is nothing to report.
func locate(number uint64) (where string, ok bool) {
	isDelayedByDebugger := !hosted.Active && goroutine.Traced() // In the simulator, a debugger also stops the clock.
	if isDelayedByDebugger || goroutine.IsWatchdogOff() {
		return "", false
	}

	all := goroutine.All()
	i := slices.IndexFunc(all, func(s goroutine.Stack) bool { return s.Number == number })
	if i < 0 {
		return "", false
	}
	return all[i].State + goroutine.At(goroutine.Origin(all[i].Frames())), true
}
