// Package explain explains why a run failed, in a few sentences that begin with the first thing that went wrong.
//
//   - [Of] explains an invalid run from its results and files. The cause may be
//     a node that died, a dropped message that carried a value, a write that
//     overwrote another, or a request to a node and its reply. For kafka, it is
//     the first wrong reply, together with the store accesses that led to it;
//     see package kafkalogs.
//   - [OfSimulated] also reruns a counter workload with marked adds, to find the add that is missing from a sum or
//     counted twice.
//   - [FindInevitable] and [Decisions] find the moment after which a simulated run was bound to fail, and the events
//     that led to it.
//
// Every cause is a claim that must pass one final check against the recording and, if it blames a fault and the run has
// a seed, against a second run without that fault; see package claim. If no claim passes, the text gives the
// facts and says that the cause is unknown. Package planted tests this with nodes whose mistakes are known.
//
// Each sentence of an explanation either states what was observed or says that
// it is inferred. Package diagnosis has the rules.
//
// The subpackage stores finds what nodes read from and wrote to Maelstrom's key-value stores. The subpackage again is a
// layer above package explain: it repeats a failed run with a full trace, and explains it from that trace.
//
// The views of eddy trace, which describe a run whatever its verdict, are in internal/traceview. They share the
// packages claim and stores with this one.
//
// Package explain itself may import package testbench and the layers below it, but not bench, sweeps or show.
//
// # Wording
//
// "eddy help certainty" (cli/help/topics/certainty.txt) describes the check of a cause, and defines the phrases
// that say how certain a statement is. Change that page together with the rules.
package explain
