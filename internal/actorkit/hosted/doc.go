// Package hosted connects a node to the simulator that runs it as a program, as eddy sim --bin does. It defines what
// the node reports, and gives it access to the simulator: through the patches of Go's runtime (runtime.go), or through
// functions that the WebAssembly host provides (wasi.go). Package actor/internal/hosting makes the reports, and the
// simulator's engine reads them.
//
// The simulator builds programs with [BuildTag] or [WASIBuildTag]. In every other build, [Active] is the constant
// false, so the compiler removes the code that depends on it.
//
// Observing a node must not change its run, except that the additional statements move the simulator's pauses. Reports
// therefore bypass standard error and the goroutine that writes it, and the code that makes them runs in [Unobserved].
//
// The package imports only the standard library and package goroutine.
//
// # Fields of Go's runtime
//
// In a program that the simulator builds as WebAssembly, wasi_random.go writes the runtime's random generators through
// unsafe pointers, because a trace must not change a run's random numbers. Package eddypoints in the test bench writes
// the flag that a map is being written, because one thread never interrupts a map write. A field that cannot be
// found in a new version of Go is not touched: a trace may then change the run, or concurrent map writes go unnoticed.
package hosted

// One of these tags is set when the simulator builds a program: natively, or as WebAssembly.
const (
	BuildTag     = "eddysim"
	WASIBuildTag = "eddywasi"
)

// IncarnationVariable is the environment variable that holds the number of times that the node has been restarted. It
// may be missing if that is 0, or if the node is not traced.
const IncarnationVariable = "EDDY_INCARNATION"

// SlowStepsVariable is the environment variable that is set if the node is traced, and each step of its program takes a
// service time. A paused goroutine then continues only in the next step, which may begin long after its pause.
const SlowStepsVariable = "EDDY_SLOW_STEPS"

// NoPausesVariable is the environment variable that is set if the simulator pauses no goroutines; see [Peek].
const NoPausesVariable = "EDDY_NO_PAUSES"

// QueryNow asks a node for the states of its actors immediately, after which it exits. Any other query is the ID of a
// message, and asks for the states before and after its handler.
const QueryNow = "?"

// QueryBytesMax is the length of the longest query.
const QueryBytesMax = 256
