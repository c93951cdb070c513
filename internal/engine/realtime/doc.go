// Package realtime is the engine that runs a test in real time. Each node is an operating system process: any program
// that speaks Maelstrom's protocol on stdin and stdout.
//
// [Run] starts the nodes, conducts the run with package testbench, kills the nodes, checks the history and writes the
// files of the run. One goroutine, the loop, owns the state of the run. Each pipe of each node has its own goroutine,
// the only one that blocks on it. A node that does not read its stdin delays only its own messages; a node that floods
// stderr fills only its own log.
//
// No node outlives the run. At the end, the engine kills each node's process group with SIGKILL, as Maelstrom does. On
// Linux the kernel also kills the nodes if the test bench itself dies. The first interrupt (Ctrl-C) stops the run early
// and checks what was measured so far; the second terminates the program immediately.
//
// The engine measures its own delays, in starting operations and in delivering messages, so that a slow machine is not
// mistaken for slow nodes.
package realtime
