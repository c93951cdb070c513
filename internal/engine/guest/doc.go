// Package guest runs ordinary programs, with goroutines, locks and sleeps, as nodes of the simulator. The programs need
// no knowledge of the simulator.
//
// A [Guest] is one incarnation of a node. It runs the program whenever the program has input or one of its timers is
// due, and owns the program's standard streams, its pauses and its clock. A [Program] determines how the code is
// executed: package wasi provides one for WebAssembly, and package native provides one for Go programs built for this
// machine.
//
// A run is deterministic, byte for byte, provided that the program behaves the same way given the same input, times and
// random numbers.
//
// # Costs
//
// A message costs about 20 µs of CPU time in native Go, 300 µs in Go as WebAssembly, 20 µs in Rust and 7 µs in C.
// go test -tags check ./internal/engine/native -run NONE -bench Message measures the first.
//
// # Rules for programs
//
// "eddy help programs" (cli/help/topics/programs.txt) describes what a program sees of its clock, its files and its
// environment, and the limits on its work. Change that page together with the code. Package native describes how Eddy
// patches Go's runtime, and package crashmodel what survives a power cut.
package guest
