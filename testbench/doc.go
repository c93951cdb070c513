// Package testbench runs a test: it sends client requests to a cluster, injects faults, records the history and checks
// it. [Options] configures a run, a [Conductor] drives it, and [Judge] turns it into an [Outcome].
//
// A [Conductor] drives one run, from the first init to the final reads. It owns the cluster (package cluster), the
// faults (package nemesis) and the history. It is a state machine without goroutines, driven by the callbacks of a
// [Clock], and sees each node only as a [Node] that accepts lines. The same code therefore runs processes in real time
// (package realtime) and simulated nodes in virtual time (package sim), where the history is deterministic for a given
// seed.
//
//	conductor, err := testbench.New(options, testbench.Environment{
//		Clock: clock, Rand: rng, Nodes: nodes, Recorder: recording, Ended: stop,
//	})
//	conductor.Start()                 // from now on, callbacks of the clock drive the run
//	conductor.FromNode("n0", line)    // for each line that a node prints
//	outcome := testbench.Judge(options, conductor.Run(), meta)
//
// A run has the phases of a Maelstrom test: init, topology, operations and faults until the time limit, the end of the
// faults, recovery, final reads. Operations, errors, processes and the history follow Maelstrom's rules.
//
// The conductor advances through the phases (phases.go). Its parts, each in its own file, own the rest of the state:
//
//   - workers: what each worker's process is doing; threads: which worker is next
//   - entries: the history
//   - manual: the schedule of the actions from package action
//   - ordered: the steps of an ordered run
//   - traffic, rate: messages and operations per second
//   - progress, extension: the phases that Eddy adds after the history is complete
//
// # Layers
//
// The packages of the test bench form layers, listed here from the bottom up. No layer imports a later one. All may
// import packages workload and trace, which do not depend on the test bench.
//
//   - cluster: the nodes, the clients and the findings about them; the network, services and faults are subpackages
//   - stored: runs on disk; the only package that defines their file names and format version
//   - chart: SVG charts, including the chart of a single run
//   - goroutines: pauses and data races in Go programs
//   - delays: the test bench's own scheduling delays
//   - testbench itself: one run, from its options to its verdict
//   - engine: where the nodes run and how time passes
//   - explain: why a run failed
//   - many: sweeps of seeds, searches and comparisons
//   - show: charts, diagrams and web pages
//
// Protocol violations by nodes are reported and counted, but never stop a run. If the test bench itself is too slow,
// [Run] reports that.
package testbench
