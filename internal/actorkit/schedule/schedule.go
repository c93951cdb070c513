// Package schedule lets the test bench decide when the actors of a simulator run. It exists so that package actor need
// not export these controls.
package schedule

import (
	"time"

	"eddy/internal/actorkit/imbalance"
	"eddy/internal/actorkit/orders"
	"eddy/internal/actorkit/stdlog"
)

// Of returns the controls of an *actor.Simulator. Package actor sets it.
var Of func(simulator any) Control

// Control holds the controls of one simulator. Stall and Order must be called before any system is created.
type Control interface {
	// Stall makes the simulator ask for a delay before each step of an actor, and before each send of a step except the
	// first. The actor does nothing during the delay. The roots of systems and mailboxes with the policy Wait are
	// exempt.
	Stall(delay func(system, path string) time.Duration)

	// Order makes the caller choose every step, with the next three methods instead of Simulator.Step. The steps report
	// what they touch to search, which may be nil.
	Order(search *orders.Search)
	// Steps runs the events that are due and the actors whose mailboxes have the policy Wait. It then returns the steps
	// that can happen next, the default first. The result is valid until the next call.
	Steps() []Step
	// Take takes the step with that index.
	Take(i int)
	// PassTime advances the clock to the next event, and reports whether there is one.
	PassTime() bool
	// Close frees what Order has allocated. Handlers that were interrupted run to their end.
	Close()

	// CaptureLog passes the lines of package log to the nodes that write them. It must be called before the first step,
	// and the goroutine that takes steps must set the result as its sink.
	CaptureLog() stdlog.Sink
	// Confine declares that the calling goroutine takes all steps. The sends of goroutines that nodes have started then
	// arrive on the channel, and the caller must make them between steps. It requires CaptureLog.
	Confine() (sends <-chan func())
	// IsStray reports whether the caller is such a goroutine. Only then may it call Relay, which puts an operation on
	// that channel unless it is full, or RelaySend, which also reports the operation as a violation.
	IsStray() bool
	Relay(operation func())
	RelaySend(send func())

	// Inspect makes an invariant that fails after a step of that actor at that time list the fields that have changed.
	Inspect(at time.Duration, system, path string)
	// Waited reports whether any message from outside the actors has been queued behind another one.
	Waited() bool
	// TakesTime reports whether the simulator, or any actor that has been spawned in it, has a service time.
	TakesTime() bool
	// Loads returns the work of each actor of the latest system with that name. Stalls do not count as busy time.
	Loads(system string) []imbalance.Load
}

// Step is something that an actor can do next.
type Step struct {
	ID     orders.ID
	System string
	Path   string
	What   string // a predicate, such as "handles main.add"
}
