// Package maelstrom is the engine that runs a test under the real Maelstrom, as a child process, and reads its results.
//
// [Find] locates Maelstrom and [Run] runs it. Run translates the options into Maelstrom's flags, forwards its output,
// and converts results.edn and history.edn into a [testbench.Outcome]. Maelstrom runs in the run's directory and leaves
// its own store there. Run adds the files that every engine writes, and derives messages.jsonl from Maelstrom's message
// journal, which is in the Fressian format.
//
// [Import] and [Check] read a run that a user has started with Maelstrom's own command line. For a kafka run of 0.2.3,
// they need history.txt next to history.edn, which omits the results of the final polls. All three read and check a
// test with the same code, the internal package storedrun, and differ only in whose verdict counts.
//
// The history is checked by [testbench.Judge], as on every engine, and the worse of that verdict and Maelstrom's
// applies. An interrupted run has no verdict, and its metrics come from the operations in Maelstrom's log. Run returns
// an error if an option asks for something that Maelstrom cannot do.
//
// If one of Maelstrom's checkers throws an exception, for example because gnuplot is missing, a warning quotes it and
// the other checkers decide. If Maelstrom crashes after the last operation, Eddy's checker decides alone.
//
// Maelstrom's verdict leaves out most mistakes of nodes. A cluster.Review finds them afterwards: exits and rejected
// lines in Maelstrom's log, and requests without a reply in its journal. It accepts a late reply that follows the last
// operation. Maelstrom names only one node that has exited, so the others that have fallen silent are listed as
// suspected exits.
package maelstrom
