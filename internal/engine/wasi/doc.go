// Package wasi runs programs built for WASI (preview 1) as nodes in the simulator. These can be unmodified Rust or
// C programs, or Go programs built with GOOS=wasip1.
//
// A [Host] compiles each program once for all runs. A [Program] gives each node of a run a disk, which survives kills,
// and starts the node's incarnations, called guests. A guest is a coroutine of the simulator: the simulator resumes it
// when it has input or a timer is due, and it yields when it waits in poll_oneoff or for input. Only one guest runs at
// a time.
//
// The simulator provides everything that a guest can use: both clocks return virtual time (clock.go), random_get draws
// from the run's seed, the file system is in memory and starts empty, and the environment has only Eddy's own
// variables. A guest cannot reach the host's files, sockets, environment variables or clocks. Runs are therefore
// deterministic: the same seed and the same program give the same run, byte for byte.
//
// A Go package is built with Go's unchanged runtime, but with pause points in its own source (build.go). Through
// further host functions, its goroutines pause (pauses.go), and a program that is built on Eddy reports on its actors
// (observe.go). A prebuilt module has neither.
//
// Memory, line length and the work done in one step are limited. A guest that exceeds a limit is treated as crashed,
// and the report gives the reason.
//
// The package implements the WASI functions specified in
// https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md. It does not use wazero's implementation, which
// supports non-blocking standard input only from a host file. With it, a Go program would stop all of its goroutines
// and timers while waiting for a message.
package wasi
