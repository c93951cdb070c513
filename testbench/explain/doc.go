// Package explain explains why a run failed, in a few sentences that begin with the first thing that went wrong.
//
//   - [Of] explains an invalid run from its results and files. The cause may be
//     a node that died, a dropped message that carried a value, a write that
//     overwrote another, or a request to a node and its reply. For kafka, it is
//     the first wrong reply, together with the store accesses that led to it;
//     see package internal/logs.
//   - [OfSimulated] also reruns a counter workload with marked adds, to find the add that is missing from a sum or
//     counted twice.
//   - [FindInevitable] and [Decisions] find the moment after which a simulated run was bound to fail, and the events
//     that led to it.
//
// Every cause is a claim that must pass one final check against the recording and, if it blames a fault and the run has
// a seed, against a second run without that fault; see package internal/claim. If no claim passes, the text gives the
// facts and says that the cause is unknown. Package internal/planted tests this with nodes whose mistakes are known.
//
// Each sentence of an explanation either states what was observed or says that
// it is inferred. Package internal/diagnosis has the rules.
//
// Three subpackages read the records of a run, whatever its verdict. They do not import package testbench, and cannot
// start a run:
//
//   - stores: what nodes read from and wrote to Maelstrom's key-value stores
//   - timeline: the history of a value or a message in chronological order, and why a node is missing a value
//   - overview: the metrics of a run, and anything unusual about it
//
// Each of the three imports only those listed above it. A fourth subpackage, again, is a layer above package explain:
// it imports the test bench and the simulator, repeats a failed run with a full trace, and explains it from that trace.
//
// Package explain itself may import package testbench and the layers below it, but neither many nor show.
package explain
