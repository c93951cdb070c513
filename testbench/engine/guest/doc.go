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
package guest
