// Package sweeps executes many simulated runs and summarises their results. It prints nothing and defines no flags: its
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
// The package may import the simulator (engine/sim), its subpackage search, which plans runs, package explain, and
// internal/bench/ranking, which extracts the metrics of a run. It does not depend on how nodes are chosen or started,
// because each [sim.Simulation] supplies its own nodes.
//
// # Memory of a sweep
//
// Each core simulates one cluster, and GOMAXPROCS sets the number of cores. These are single measurements of the peak
// memory, with /usr/bin/time on Linux. WASM stands for --bin . --wasm --node-count 25 --time-limit 1, for the first
// such row in a node on Maelstrom's Go library, and for the second in the starter of eddy new.
//
//	cores  memory  command
//	16     0.5 GB  eddy sim broadcast --challenge 3d --seeds 32
//	16     0.7 GB  eddy sim kafka --challenge 5c --seeds 16
//	16     1.4 GB  eddy bench broadcast WASM --recovery 2s --vary rate=10,20 --seeds 8
//	8      2.8 GB  eddy sim broadcast WASM --seeds 24
//
// On Windows, under ulimit -v or -d, and without overcommit, WebAssembly's memory is in Go's heap, where it takes up to
// five times as much.
//
// A single run grows with its operations too. This one has 10,000, and takes 0.8 s and 120 MiB on two shared cores.
// With --rate 5000, it takes 2.7 s and 390 MiB:
//
//	eddy sim broadcast --node-count 10 --time-limit 20 --latency 10 --seed 1 --rate 500
package sweeps
