// Package sim is the executor that runs actors in virtual time, in one goroutine. It owns the clock, the queue of
// events, the simulated mailboxes and the choice of the next step, and the checks that are possible only between steps.
// Of the runtime's packages, it imports only the kernel.
//
// Read the files in this order:
//
//  1. simulator.go, queue.go and events.go: a run whose steps a seed chooses.
//  2. call.go, throttle.go, host.go and outbox.go: callers that block, machines that pause, and handlers that stall.
//  3. rules.go, guard.go and invariant.go: the checks. log.go and strays.go: a node's own log lines and goroutines.
//  4. ordering.go and suspend.go: a run whose steps a search chooses. control.go offers that to the test bench.
//  5. explore.go, explore_run.go and explore_story.go: [Explore], one of its runs, and its report.
//  6. explore_search.go, explore_notices.go and explore_timers.go: which orders come first, which terminations it
//     leaves out, and how it varies an actor's timers.
//
// # Slow actors
//
// A live handler can be descheduled between two sends, but a simulated one is an ordinary function call. In a sweep, a
// stalled handler therefore runs to its end, and an outbox holds its later sends back. That is cheap, and the check for
// shared memory still sees whole steps, but the results of those sends are decided too early. actor.Explore claims to
// cover every order, so it runs handlers in coroutines and suspends them before each send. It executes the program
// again for each order instead of copying its state, which holds closures. Package internal/actorkit/orders skips
// equivalent orders, for actor.Explore and for the exhaustive search of clusters.
package sim
