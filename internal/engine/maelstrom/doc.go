// Package maelstrom is the engine that runs a test under the real Maelstrom, as a child process, and reads its results.
//
// [Find] locates Maelstrom and [Run] runs it. Run translates the options into Maelstrom's flags, forwards its output,
// and converts results.edn and history.edn into a [testbench.Outcome]. Maelstrom runs in the run's directory and leaves
// its own store there. Run adds the files that every engine writes, and derives messages.jsonl from Maelstrom's message
// journal, which is in the Fressian format.
//
// Run checks the test with [recheck.Checker], as the commands do for a run that a user has started with Maelstrom's
// own command line. For a kafka run of 0.2.3, that needs history.txt next to history.edn, which omits the results of
// the final polls.
//
// The history is checked by [testbench.Check], as on every engine, and the worse of that verdict and Maelstrom's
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
//
// # Runs that a user has started
//
// The commands of Eddy only read such runs, except that eddy runs prune deletes old ones. They report the endings like
// this:
//
//   - A node exited after the setup. Maelstrom has no results. The run is invalid in eddy runs, and eddy check also
//     names the node and the reason.
//   - A node exited or failed in the setup. Maelstrom has no history, eddy check says why the test could not run, and
//     eddy runs says "not judged".
//   - The run is still in its operations. Both commands say so, and eddy check has the metrics so far.
//   - It was interrupted during the operations. It is not judged, and eddy check has the metrics and the malformed
//     replies so far.
//   - It was interrupted during the analysis, or Maelstrom crashed after the last operation. It is not judged in eddy
//     runs, and eddy check has the verdict of the history.
//   - The workload's checker threw an exception. It is unknown in eddy runs, and eddy check has the verdict of the
//     history, with a warning.
//
// The list of eddy runs uses no checker, so that it stays quick. With --web, a row gets its cause, and any verdict that
// needs Eddy's checker, when you open the run's page. eddy runs compare has that verdict too. A test that was started
// with Maelstrom itself counts as running until its log has been silent for 30 s. If Maelstrom's checker throws an
// exception under eddy test, the run gets the verdict of Eddy's checker, also in the list.
//
// On the Linux machine that made a run, Eddy aligns the messages with the nodes' logs by that machine's clocks.
// Elsewhere, or after a reboot or a suspension, it uses the start time in jepsen.log, so times can differ by some
// milliseconds. Maelstrom stores the messages, which eddy trace --slowest needs, only when the operations are complete.
//
// # Suspected exits
//
// "eddy help views" (cli/help/topics/views.txt) has the rules by which Eddy infers the exits that Maelstrom does not
// name.
package maelstrom
