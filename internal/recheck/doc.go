// Package recheck gives the verdict on every run of processes. [Conclude] combines a run with the evidence in its
// nodes' logs; the real-time engine calls it when a run ends, before it saves the results.
//
// The package checks a stored run with one function, [Checker.Check], which calls Conclude too. The commands and
// package maelstrom use that function whenever they compute a verdict from stored files. Package model opens the run.
//
// A [Checker] has one of three sources:
//
//	source                        options from         mistakes of the nodes from
//	a directory of Eddy           run.json             results.json (earlier.go)
//	a test in Maelstrom's store   jepsen.log, caller   jepsen.log and the journal (review.go)
//	a history on its own          the defaults         nowhere
//
// A new Checker reads only the options. Everything else is read when it is first needed, and only once:
//
//	history (history.go) ─────┬─▶ mistakes and exits ─▶ Check (check.go) ─▶ whose verdict counts (verdict.go)
//	journal (jepsenstore) ────┤                           ▲  ▲
//	                          ├─▶ warnings (warnings.go) ─┘  └── the nodes' logs (logs.go)
//	                          └─▶ Eddy's files (convert.go)
//
// Packages trace and model read only Eddy's files, so the views of a test in Maelstrom's store read the copy that
// [Checker.Convert] writes. The original is never modified. The warnings of a run are stored in its run.json, where the
// pages and a later check find them.
//
// Two callers can still reach different verdicts for one run. Each passes a [Rule] that determines whether Eddy's or
// Maelstrom's verdict counts, and a caller may change the options first, as the flags of eddy check do. The callers add
// the cause of a failure themselves, because package explain is above the engines, which use this package.
//
// # Endings
//
// A run has one ending, which package ending decides: it is still running, could not start, was interrupted, finished,
// or finished with a checker that threw. A report takes it from [Checker.Check], and other views from [EndingWarnings].
//
// A list of runs cannot afford a history or a journal for each row. It uses [stored.Store], which takes the ending and
// Maelstrom's results from the same packages. So it has the verdict of [ListedVerdict] whenever that needs no checker.
//
// # Exits
//
// Maelstrom does not record when a node exited. The time of such an exit is the node's last sign of life: its last
// successful operation, message or log line. It is marked as only the earliest that is possible. Maelstrom also names
// only one node, so the others whose last request has timed out are added to the problems: as exits if their logs show
// one, and otherwise as a silence. The exits are in order, starting with the earliest. Views read them through package
// exits.
package recheck
