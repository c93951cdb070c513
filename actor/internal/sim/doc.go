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
package sim
