// Package contract tests the guarantees that docs/decisions/contract.md lists.
//
// [Run] executes a random program on an executor. The program makes every call of package actor from every place where
// it is allowed, with random options, and writes a [History] of what it did and saw. [History.Check] then verifies each
// numbered guarantee. The checker sees only the history, so it holds all executors to the same rules.
//
// A history cannot show the moment at which a live actor takes a message, or a signal enters its mailbox. The checks of
// capacities allow for that, and each says by how much. The checks that nothing happens late need virtual time, so the
// live executor also runs under package testing/synctest.
//
// The package is not a test file because the program in testdata/node imports it. That program runs the live executor
// inside the simulator for Go programs, where a seed decides how the runtime's own goroutines interleave.
//
// # After a change to the runtime
//
// The gate runs only a sample of the programs, so run all of these:
//
//	go test ./actor/internal/contract -run Simulated -programs 10000
//	go test -race ./actor/internal/contract -run 'Live$|Observed|Recorded' -programs 1000
//	go test -tags check ./actor/internal/contract -run LiveInSimulator -eddy.seeds 1000
//
// A failure names the guarantee and the events that break it. -seed N repeats one program, and -all continues after a
// failure and counts the programs that break each rule.
//
// A change to what actors share inside the runtime must also tell Explore about it, in actor/internal/sim/ordering.go,
// and a change to what a parent does when a child terminates in actor/internal/kernel/notice.go. This compares its
// reduced search with the unreduced one on random programs:
//
//	go test ./actor -run ReducedSearch -programs 2000
package contract
