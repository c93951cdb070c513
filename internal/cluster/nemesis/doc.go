// Package nemesis injects faults into a run.
//
// An [Injector] injects one kind of fault, and a [Nemesis] schedules the injectors of a run. Names and distributions
// follow Jepsen's nemesis packages, which Maelstrom uses. Each fault starts with the run, and then alternately stops
// and starts at intervals drawn uniformly between 0 and twice the given interval, unless it has a fixed duration. Every
// nemesis operation has two entries in the history, its invocation and its completion, and only one operation is in
// progress at a time.
//
// Injectors reach the nodes and the network only through [Cluster], so they do not depend on where nodes run. The
// package has no goroutines and no clock: the caller passes the time and asks what is due.
//
// # Adding a fault
//
// Add a file with the options and a [Fault], and list both in options.go. A message fault changes network.Faults, and a
// node fault calls a method on the engine's nodes. Package internal/workloadkit/faults reads it from the history, and
// puts it into words. Give the fault a colour in theme.css and theme.ts in internal/show/picture/page/src.
//
// # Corner cases
//
//   - A fault's intervals are up to twice --nemesis-interval. If it chooses a minority of a small cluster, that may be
//     no node at all. A sweep warns of a fault that affected no message only if that holds for at least half of its
//     seeds. For this warning, loss and --p-loss count as one fault.
//   - In a partition, a message is lost if its link is cut when the receiver takes it from the queue, as in Maelstrom.
//     The message that a node is already waiting for still arrives. Messages in flight to a killed node are lost.
//   - Maelstrom delivers to a restarted node as soon as its process runs, so a peer's message may even precede init.
//     Eddy delivers init first, and messages from nodes and services once the node has sent one itself. Clients reach
//     the node when it has replied.
//   - membership follows a proposal for Maelstrom (https://github.com/jepsen-io/maelstrom/pull/101). Services without
//     Raft reply with error 10. If a node rejects a change, Eddy tries the other nodes.
//   - In maintenance, a node stops in an orderly way and gets topology at its restart, as with --cluster. A --bin
//     program exits immediately. The history shows either exit as a kill. The actions of the same names happen at exact
//     times, without idle periods, so they can lose data.
package nemesis
