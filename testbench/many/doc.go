// Package many executes many simulated runs and summarises their results. It prints nothing and defines no flags: its
// functions return values, which a command prints.
//
// [Runs] is the common loop. It runs simulations on all cores, or on a [Pool], and returns a [Verdict] for each. The
// other entry points choose which runs it executes:
//
//   - [Sweep]: consecutive seeds, or the runs that a strategy from package search plans from them
//   - [Orders]: every ordering of messages, within bounds
//   - [Shrink]: smaller runs that fail in the same way
//
// [Grouped] groups the failures of a sweep by their reasons, and [File] is the format in which --json writes a sweep.
//
// The package may import the simulator (engine/sim) and its own subpackages: search, which plans runs, and sweep, which
// compares metrics. It does not depend on how nodes are chosen or started, because each [sim.Simulation] supplies its
// own nodes.
package many
