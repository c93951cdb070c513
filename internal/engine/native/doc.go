// Package native runs unmodified Go programs as nodes of the simulator, on Linux.
//
// [Build.Load] builds a program with `go build -overlay`, which replaces files of the standard library for that build
// only. Each node is then a real process, but its clock, random numbers, goroutine order, standard streams, sockets and
// file syncs belong to the simulator, so the same seed gives the same run.
//
// # The patches
//
// The overlay has two parts. The files in the directory overlay are added to the packages runtime and syscall and hold
// the logic; all their names begin with "host". The edits in overlay.go and overlay_net.go are small text replacements
// that call those files:
//
//   - Scheduling. The program has one P and one thread, and is never preempted by the wall clock. When no
//     goroutine can run, the scheduler waits for the simulator (runtime/host.go).
//   - Time. The clock is the virtual one. Running code consumes it only in pauses, in file syncs, and in long
//     computations, for which package guest has the rule. Its readings increase strictly (runtime/clock.go). The clock
//     starts at 2025-01-01, but certificates issued after that date are accepted.
//   - Randomness. All generators, including those behind map iteration and select, are seeded by the simulator
//     (runtime/random.go). Creating a map draws a number too, so a seed can give other numbers after any change to the
//     program, even to the variables of a package that it only imports.
//   - Pauses. Channel operations, locks and map writes may pause a goroutine, to explore other interleavings
//     (runtime/pauses.go). Package points inserts further pause points into the program's own statements.
//   - Files. File changes are reported and syncs are simulated (syscall/disk.go). mirror.go replays them on a disk
//     from package crashmodel, and realfiles.go applies the losses from a power cut to the real files.
//   - System calls. The runtime executes socket calls, and calls that read the clock, wait, or signal the process
//     itself (syscall/calls.go, runtime/calls.go). TCP and UDP use the simulated network (runtime/net.go). A feature
//     that is not simulated fails through hostUnsupported, which names it in the report.
//   - Actors. A program that is built on Eddy reports its trace and its counters (runtime/observe.go).
//
// # What the machine can influence
//
// These sources of differences are removed:
//
//   - Clocks, timers and the time zone. The garbage collector is paced by the virtual clock too.
//   - Random numbers, hash seeds, the heap's base address and getrandom(2).
//   - The kernel's scheduling of threads. There is only one thread, and [runtime.LockOSThread] has no effect.
//   - The number of CPUs, the IDs of the process, its parent and its thread, the environment and descriptor numbers.
//   - The use of CPU time and memory: getrusage(2) and times(2) report none, and /proc/PID/stat is hidden.
//   - The network, its interfaces, the host name, name resolution and the duration of syncs.
//   - Other processes, kernel timers and io_uring, which fail with a warning.
//
// These remain, and the report warns about them (warnings.go):
//
//   - CPU time, if code without pause points runs for so long that a signal must preempt it.
//   - A second thread, which the CPU profiler needs.
//   - Files in /dev, /proc and /sys whose contents change, and writes outside the node's directory.
//
// These remain without a warning, because many programs see them and few depend on them. They are noticed only if a
// stored run with the same seed has different messages:
//
//   - The random digits in the path of the node's directory, and the length of the machine's temporary directory.
//   - File times, inode numbers, the order of unsorted directory listings, free disk space, and other files that are
//     read outside the node's directory.
//   - The addresses that mmap(2) returns, the CPU's features, the page size, the user, the kernel's version, resource
//     limits and sysinfo(2).
//   - Signals from other processes, and anything that assembly or C code gets from the CPU or the kernel directly.
//     C code (cgo) needs --race and runs outside the simulator, so any socket that it opens is real.
//
// # Limits
//
// A program that does not wait is stopped at the limits in process.go. The verdict is then unknown and names the limit.
// Only the limits on CPU time and on a blocked system call depend on the machine.
//
// "eddy help programs" (cli/help/topics/programs.txt) lists the calls that are not supported, and the differences from
// Linux.
//
// # The protocol
//
// The simulator and the process take turns on two pipes. The simulator grants a step: the current time, new input and
// network events. The process runs until all goroutines wait, sends records of its output and its system calls, and
// finishes with the time of its next timer. process.go and runtime/host.go implement the two ends.
// Only one side runs at a time, so package affinity keeps the simulator and all processes of a run on one CPU.
//
// # Supporting a new Go version
//
// A Go version that is not in supportedVersions (toolchain.go) is never patched, because edits that still apply do not
// prove that the new runtime is deterministic. Programs are built with fallbackToolchain instead, or with the later
// patch release that their module requires. A module that requires an unsupported version runs as WebAssembly. To add a
// version:
//
//  1. Add it to supportedVersions, and its first release to earlyToolchains (toolchain_test.go). Download that release;
//     TestOverlayAppliesToEverySupportedGo then names each edit whose text no longer occurs. Adapt the edit.
//  2. Compare runtime/rand.go, proc.go, time.go, lock_spinbit.go and netpoll*.go with the previous version. Look for
//     new sources of randomness, background threads and reads of the real clock, and for new callers of time_now,
//     which must not count as the program (runtime/clock.go; collector.go in package wasi). Compare each file that the
//     overlay replaces, too: a new declaration there must be added to ours.
//  3. Run `GOTOOLCHAIN=go1.N.0 EDDY_CHECK=deep go test -tags check ./internal/engine/native`. It runs every test
//     program twice for each seed and compares the messages, and it checks the behaviour of sockets.
//  4. Update fallbackToolchain, and the versions in docs/sim.md and docs/server.md.
package native
