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
// # The choice of an engine
//
//   - A message costs about 20 µs of CPU time in native Go, 300 µs in Go as WebAssembly, 20 µs in Rust and 7 µs in C.
//     go test -tags check ./internal/engine/native -run NONE -bench Message measures the first.
//   - If an unsupported Go version is installed on Linux, Eddy selects a supported one through GOTOOLCHAIN, or else
//     falls back to WebAssembly. It then rejects a program that listens on a socket, unless it gets --wasm. Sweeps on
//     other machines and stored runs from earlier releases use WebAssembly too.
//
// # What a program sees
//
//   - The seed determines select, map order, scheduling, math/rand and crypto/rand. It does not determine file times or
//     files outside the node's directory, and /proc/PID/stat is hidden. go doc eddy/internal/engine/native describes
//     how Eddy patches Go's runtime.
//   - Native Go delivers signals immediately, and fails to start a subprocess with "permission denied". WebAssembly
//     returns ENOSYS for sockets and subprocesses, and os/signal does nothing in the program's own packages.
//   - WebAssembly has goroutines, but no threads of C or Rust. Its goroutines have no priorities. They pause at the
//     statements of local modules, and within their map writes and updates such as n++, but not in Eddy's runtime. A C
//     program has a 64 KiB stack without an overflow check, so its large buffers must be static.
//   - go doc ./internal/nodekit/crashmodel describes what survives a power cut. Neither engine flips bits on disk,
//     or detects the syncs of C code or unix.Sync.
//
// # Time
//
//   - --service-time applies to the program as a whole, and the key service-time of --actor to its actors. A handler's
//     time.Sleep and its file syncs also count as its time. In WebAssembly, a sleep counts as a pause instead while
//     another goroutine is paused.
//   - At latency 0, each repeated round trip takes 0.5 ms, and up to 8 ms if it seems to serve no client. Tasks have
//     shorter delays. A loop that keeps getting errors is stopped once a client has timed out.
//   - In native Go, about 100 ms of work or 128 MiB of allocations count as 10 ms of virtual time. A run may not be
//     reproducible if a library computes for more than 5 s.
//
// # Clocks, pauses and the environment
//
// Each reading of a program's clock is at least a nanosecond later than the previous one, so IDs and versions may be
// built from nanoseconds. Readings in microseconds are often equal, because computing takes no virtual time. After a
// sleep, a timer or a tick of d, time.Since is at least d. As on Linux, a program may still measure less than d between
// two ticks: often with pauses, and occasionally in WebAssembly, where a timer can be up to 0.1 ms late.
//
// In a program that is built on actor/node, only the wall clock (UnixNano) increases strictly. Its monotonic clock,
// which time.Since and comparisons of times use, can return equal readings, and so can the times in the node's log.
// With --pauses never, a trace changes none of its readings, because those of the tracer and the garbage collector do
// not count. The program collects garbage while it is idle. If it allocates more than about 50 MiB without waiting (in
// WebAssembly, within 16 waits), it collects earlier, and a trace can then change the order of its goroutines.
//
// A trace subtracts pauses from the waits and handler times of actors, but not their consequences: messages pile up
// during a pause, so mailboxes get deeper.
//
// The native engine warns if a program reads an environment variable that the user has set. It ignores those that
// describe the terminal or the machine, such as TERM and LANG, and cannot tell what a program takes from os.Environ.
// WebAssembly, which macOS uses, gives no such warning.
//
// # Limits on work
//
//   - In native Go, a busy loop is limited to 50 of those slices of 10 ms, a million writes, or 10 s of CPU time
//     without waiting. WebAssembly allows 200,000,000 loop iterations or 20,000,000 host calls without waiting.
//     --max-work multiplies these limits. A loop that calls runtime.Gosched, or only repeats a select with an empty
//     default case, may poll forever on both engines.
//   - The bounds on storms count work, not CPU time, so a seed always stops at the same point, and a run within them
//     can still take minutes.
package guest
