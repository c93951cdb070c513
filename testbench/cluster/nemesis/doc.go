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
// node fault calls a method on the engine's nodes. Package internal/faults reads it from the history, and puts it
// into words. Give the fault a colour in theme.css and theme.ts in testbench/show/picture/page/src.
package nemesis
