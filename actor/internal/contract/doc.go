// Package contract tests the guarantees that docs/actors.md lists.
//
// [Run] executes a random program on an executor. The program makes every call of package actor from every place where
// it is allowed, with random options, and writes a [History] of what it did and saw. [History.Check] then verifies each
// numbered guarantee. The checker sees only the history, so it holds all executors to the same rules.
//
// The package is not a test file because the program in testdata/node imports it. That program runs the live executor
// inside the simulator for Go programs, where a seed decides how the runtime's own goroutines interleave.
package contract
