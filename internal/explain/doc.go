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
// Package explain itself may import package testbench and the layers below it, but neither sweeps nor show.
//
// # The check of a cause
//
// The events must have happened in the stated order, and their effect must match the failure. If the cause is a kill or
// a lost message and the run was simulated, the failure must also disappear in a second run without that fault. Nodes
// that are not deterministic get no such test. If their failed run was not stored, as in a sweep, Eddy explains another
// run of that seed with the same failure, and says so.
//
// These phrases say how certain a statement is:
//
//   - "So …" and "That accounts for the difference": The cause matches the failure: it dropped the missing element,
//     or changed the sum by exactly the error.
//   - "This one accounts for 3 of the difference": The cause explains a part of the error. The rest may have the same
//     cause or another one.
//   - "The checker found": Both the events and the failure were observed, but nothing proves that one led to the other.
//   - "infers" and "is inferred" and "judging by": The statement is a conclusion from the observations.
//   - "While the request was open": The node did this between the request and its reply. It may have done so for
//     another request or a timer.
//   - "never sent" and "never reached": No recorded message carries the value between these nodes.
//   - "is deadlocked" and "hangs": The node left requests unanswered, and its goroutines wait at this line at the end
//     of a simulation. "Deadlocked" means that it stopped replying, and that their lock had been held for at least a
//     second.
//   - "Eddy could not confirm": A node had exited or violated the protocol before the failure, but the recording does
//     not connect the two.
//   - "Eddy could not determine the cause": No cause passed the check, so the text has only facts.
//
// The progress output shows the verdict before the search for its cause. In the simulator, Ctrl-C ends that search, and
// the report still follows.
//
// A crash or a deadlock comes first in an explanation. It follows only an earlier protocol error, or a failure that had
// shown before the crash and does not depend on it.
//
// # The summary
//
// The summary of eddy trace has these parts, in this order:
//
//   - The verdict and the cause, in the words of the run's report, and the name of the run. If the report has no cause,
//     its first problem takes that place. If the run has only missed targets, they come first: for a latency with the
//     slowest value and where it waited, and for the messages with their commonest type.
//   - What stands out: crashes, a bottleneck, rejected and dropped messages, calls that timed out, the errors and
//     warnings in the logs, operations without a result, values that are missing or that a fault delayed, and waits of
//     10 ms or more. A panic that ended several nodes is listed once, for the earliest; "similar" means that the errors
//     differ in their numbers. A count of missing values is the total for each node named, unless it says "some of".
//     The first such value is explained, unless the cause already explains that kind of loss.
//   - The faults.
//   - Tables of the actors, the nodes, the busiest links, and the requests that the nodes sent. Only the first needs a
//     trace.
//
// Nodes share a row, with a range in each column, if each of their counts differs by at most half, plus ten. A node
// that has exited, restarted or dropped messages does not share one with a node that has not. --json and --sql have
// every node.
//
// A worker of actor.Do counts as a bottleneck only if jobs queue up for it.
//
// # Similar log lines
//
// The summary and the page of a run group lines into kinds. Two lines are of one kind if they have the same level and
// the same words, apart from source positions and words with digits. So one row counts code 11 and code 13, and shows
// the first of those lines. In JSON, only the message and the field error count. If many kinds differ only in a few
// words, such as names, the summary counts them together as "similar lines".
//
// The summary shows the four commonest kinds of error and the rarest one, and the commonest warnings and other lines.
// The page has more kinds, with examples of each.
package explain
